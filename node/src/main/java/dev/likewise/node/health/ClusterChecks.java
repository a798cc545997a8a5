package dev.likewise.node.health;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.Health.Danger;
import dev.likewise.node.api.Health.Level;
import dev.likewise.node.api.Health.NodeHealth;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.Health.Trouble;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.health.Note.Machine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts the notes of all nodes together, and finds the nodes and links that are missing. One object judges one moment.
 *
 * <p>One cause makes one trouble: a dead node is not also a broken link at each of its peers.
 */
final class ClusterChecks {
    /** Of equal levels, a missing node comes first, because it is often the cause of the other troubles. */
    static final Comparator<Trouble> WORST_FIRST = Comparator.comparing(Trouble::level)
            .thenComparing(trouble -> trouble.alert().equals(Alert.NODE_DOWN.title()))
            .thenComparing(Trouble::danger)
            .reversed();

    private final ReplicaId self;
    private final MemberTable members;
    private final List<PeerStatus> peers;
    private final Map<ReplicaId, Note> notes;
    private final Map<ReplicaId, Machine> machines;
    private final Machine here;
    private final List<Trouble> found = new ArrayList<>();

    /**
     * @param notes of this node, and of the linked peers that have sent one
     * @param machines what each member has told last, also if it is gone now
     */
    ClusterChecks(
            ReplicaId self,
            MemberTable members,
            List<PeerStatus> peers,
            Map<ReplicaId, Note> notes,
            Map<ReplicaId, Machine> machines) {
        this.self = self;
        this.members = members;
        this.peers = peers;
        this.notes = new TreeMap<>(notes);
        this.machines = machines;
        this.here = notes.get(self).machine();
    }

    Health judge() {
        notes.values().forEach(note -> found.addAll(note.troubles()));
        members.active().stream()
                .filter(member -> !isAlive(member))
                .collect(Collectors.groupingBy(ReplicaId::region, TreeMap::new, Collectors.toList()))
                .forEach(this::missing);
        List<ReplicaId> alive = members.active().stream().filter(this::isAlive).toList();
        for (int i = 0; i < alive.size(); i++) {
            silence(alive.get(i));
            for (ReplicaId other : alive.subList(i + 1, alive.size())) {
                pair(alive.get(i), other);
            }
        }
        found.sort(WORST_FIRST);
        List<NodeHealth> nodes = members.active().stream()
                .map(this::row)
                .sorted(Comparator.comparing(NodeHealth::level).reversed())
                .toList();
        Danger danger = found.stream()
                .map(Trouble::danger)
                .max(Comparator.naturalOrder())
                .orElse(Danger.SAFE);
        Level level = found.isEmpty() ? Level.RIGHT : found.get(0).level();
        return new Health(
                self.fullName(), level, headline(), danger, data(danger), List.copyOf(found), nodes, here.start());
    }

    private String headline() {
        if (found.isEmpty()) {
            return "Everything is right";
        }
        int more = found.size() - 1;
        return found.get(0).summary()
                + (more == 0 ? "" : ", and " + more + (more == 1 ? " more trouble" : " more troubles"));
    }

    private static String data(Danger danger) {
        return switch (danger) {
            case SAFE -> "No data is in danger.";
            case AT_RISK -> "Data is at risk: one more failure can lose likes.";
            case DAMAGED -> "Data is damaged, and needs a repair.";
        };
    }

    private boolean links(ReplicaId from, ReplicaId to) {
        return notes.containsKey(from) && notes.get(from).linked().contains(to.toString());
    }

    /** Whether this node or one of its peers has a link to the member. */
    private boolean isAlive(ReplicaId member) {
        return member.equals(self) || notes.keySet().stream().anyMatch(witness -> links(witness, member));
    }

    private boolean isReplaced(ReplicaId member) {
        return members.namesakes(member).stream().anyMatch(this::isAlive);
    }

    private void missing(String region, List<ReplicaId> gone) {
        boolean served =
                members.active().stream().anyMatch(member -> member.region().equals(region) && isAlive(member));
        if (!served) {
            List<Step> steps = new ArrayList<>();
            gone.forEach(member -> steps.add(start(member)));
            gone.forEach(member -> steps.addAll(retire(member)));
            found.add(
                    Alert.REGION_DOWN.of(gone.stream().map(ReplicaId::fullName).toList(), why(gone), steps, region));
            return;
        }
        for (ReplicaId member : gone) {
            found.add(
                    isReplaced(member)
                            ? Alert.troubleWithoutAlert(
                                    member.fullName(),
                                    member.fullName() + " has a new disk, and its former replica is still a member",
                                    "Counts and purging wait for the former replica. The new node usually retires it"
                                            + " within a minute.",
                                    retire(member),
                                    "a-disk-is-lost")
                            : Alert.NODE_DOWN.of(
                                    List.of(member.fullName()),
                                    why(List.of(member)),
                                    Stream.concat(Stream.of(start(member)), retire(member).stream())
                                            .toList(),
                                    member.fullName()));
        }
    }

    /** It is likelier that this node is cut off than that two others have died at once. */
    private boolean isCutOff() {
        return notes.get(self).linked().isEmpty() && members.active().size() > 2;
    }

    private String why(List<ReplicaId> gone) {
        String reasons =
                gone.stream().flatMap(member -> reason(member).stream()).collect(Collectors.joining(" "));
        return isCutOff()
                ? self.fullName() + " reaches no other node, so it may be the one that is cut off. " + reasons
                : reasons;
    }

    /** Why this node has no link to a member. */
    private Optional<String> reason(ReplicaId member) {
        return peers.stream()
                .filter(peer -> peer.replica().equals(member.toString()) && !peer.isUp())
                .findFirst()
                .map(peer -> member.fullName() + " at " + peer.address() + ": " + peer.reason() + ".");
    }

    /** A node that has started after the member was gone does not know how to start the member. */
    private Step start(ReplicaId member) {
        return machines.containsKey(member)
                ? machines.get(member).start()
                : here.likewise("see the address of " + member.fullName() + ", and start it there:", "members");
    }

    /** Two sides of a cut that retire each other are two clusters for ever. So a node that is cut off offers nothing. */
    private List<Step> retire(ReplicaId member) {
        String why = "only if the disk of " + member.fullName() + " is lost for good (you cannot undo this):";
        return isCutOff() ? List.of() : List.of(here.likewise(why, "retire " + member));
    }

    /** A linked peer without a note may have any trouble, so nobody may say that everything is right. */
    private void silence(ReplicaId member) {
        if (links(self, member) && !notes.containsKey(member)) {
            found.add(Alert.troubleWithoutAlert(
                    member.fullName(),
                    member.fullName() + " has not said how it is",
                    "It has just connected, or it runs a newer version. If this stays, open its own admin port.",
                    List.of(),
                    "rolling-upgrade"));
        }
    }

    private void pair(ReplicaId one, ReplicaId other) {
        if (one.fullName().equals(other.fullName())) {
            found.add(Alert.troubleWithoutAlert(
                    one.fullName(),
                    "two running nodes have the name " + one.fullName(),
                    "Stop one, retire it, and start it with another name and an empty directory.",
                    List.of(here.likewise("see their addresses:", "members")),
                    "one-disk-was-copied"));
        }
        // This node's own links are newer than any note.
        ReplicaId from = other.equals(self) || !notes.containsKey(one) ? other : one;
        ReplicaId to = from.equals(one) ? other : one;
        if (!notes.containsKey(from) || links(from, to) || (!from.equals(self) && links(to, from))) {
            return;
        }
        List<Step> steps = new ArrayList<>(List.of(notes.get(from).machine().likewise("see the reason:", "peers")));
        String detail = to.fullName() + " runs: other nodes reach it.";
        if (from.equals(self)) {
            detail += " Its own troubles are not known here. " + reason(to).orElse("");
            Optional.ofNullable(machines.get(to))
                    .ifPresent(machine -> steps.add(machine.likewise("see its own troubles:", "status")));
        }
        found.add(Alert.LINK_DOWN.of(
                List.of(from.fullName(), to.fullName()), detail.strip(), steps, from.fullName(), to.fullName()));
    }

    private NodeHealth row(ReplicaId member) {
        List<Trouble> own = found.stream()
                .filter(trouble -> trouble.nodes().contains(member.fullName()))
                .toList();
        return new NodeHealth(
                member.fullName(),
                member.toString(),
                own.isEmpty() ? Level.RIGHT : own.get(0).level(),
                state(member, own),
                notes.containsKey(member),
                machines.containsKey(member) ? machines.get(member).admin() : "");
    }

    private String state(ReplicaId member, List<Trouble> own) {
        if (!isAlive(member)) {
            return isReplaced(member) ? "former replica" : "cannot be reached";
        }
        if (!notes.containsKey(member)) {
            return links(self, member) ? "linked" : "only others reach it";
        }
        Set<String> alerts = own.stream().map(Trouble::alert).collect(Collectors.toSet());
        String taps = alerts.contains(Alert.NOT_WRITABLE.title()) ? "takes no taps" : "takes taps";
        return own.isEmpty() ? taps : taps + ", " + own.size() + (own.size() == 1 ? " trouble" : " troubles");
    }
}
