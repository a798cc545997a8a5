package dev.likewise.node.ops.health;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Health;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Level;
import dev.likewise.node.telemetry.Health.NodeHealth;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.region.Durability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Combines the reports of all nodes and detects missing nodes and links. An instance performs one evaluation.
 *
 * <p>Each cause is reported once. For example, a dead node is not also reported as a broken link at each of its peers.
 */
final class ClusterChecks {
    /** How this node sees a member, from best to worst. */
    enum MemberState {
        SELF,
        SERVING,
        NOT_WRITABLE,
        /** Only other nodes have a link to it. */
        UNLINKED,
        UNREACHABLE
    }

    /** These put data at risk only if no second node is left to hold a copy. */
    private static final Set<String> RISKS_TO_ONLY_COPY = Stream.of(
                    Alert.NODE_DOWN, Alert.CLUSTER_CONFLICT, Alert.BACKUP_FAILED, Alert.BACKUP_OLD)
            .map(Alert::title)
            .collect(Collectors.toUnmodifiableSet());

    private static final String ACKS = "acks";

    private final ReplicaId self;
    private final MemberTable members;
    private final List<PeerStatus> peers;
    private final MembershipStatus membership;
    private final Map<ReplicaId, HealthReport> reports;
    private final Map<ReplicaId, Machine> machines;
    private final Machine localMachine;
    private final List<HealthIssue> issues = new ArrayList<>();

    /**
     * @param reports the reports of this node and of the connected peers that have sent one
     * @param machines the last known details of each member, including those that are now unreachable
     */
    ClusterChecks(
            ReplicaId self,
            MemberTable members,
            List<PeerStatus> peers,
            MembershipStatus membership,
            Map<ReplicaId, HealthReport> reports,
            Map<ReplicaId, Machine> machines) {
        this.self = self;
        this.members = members;
        this.peers = peers;
        this.membership = membership;
        this.reports = new TreeMap<>(reports);
        this.machines = machines;
        this.localMachine = reports.get(self).machine();
    }

    Health evaluate() {
        reports.values().forEach(report -> issues.addAll(report.issues()));
        membership.damaged().forEach(this::reportDamaged);
        members.active().stream()
                .filter(member -> !isAlive(member) && !respondsWithoutLink(member))
                .collect(Collectors.groupingBy(ReplicaId::region, TreeMap::new, Collectors.toList()))
                .forEach(this::reportMissing);
        List<ReplicaId> alive = members.active().stream().filter(this::isAlive).toList();
        for (int i = 0; i < alive.size(); i++) {
            checkReported(alive.get(i));
            for (ReplicaId other : alive.subList(i + 1, alive.size())) {
                checkLink(alive.get(i), other);
            }
        }
        checkCells(alive);
        checkSettings();
        if (alive.size() == 1) {
            issues.replaceAll(issue -> RISKS_TO_ONLY_COPY.contains(issue.alert())
                    ? issue.withImpact(
                            Danger.AT_RISK,
                            (acks().isStrict()
                                            ? "The only copy within reach is on the disk of "
                                            : "New likes exist only on the disk of ")
                                    + self.fullName() + ". " + issue.data())
                    : issue);
        }
        issues.sort(HealthCheck.MOST_SEVERE_FIRST);
        List<NodeHealth> nodes = Stream.concat(members.active().stream(), Stream.of(self))
                .distinct()
                .map(this::row)
                .sorted(Comparator.comparing(NodeHealth::level).reversed())
                .toList();
        Optional<String> doubt = missingEvidence();
        Danger danger = issues.stream()
                .map(HealthIssue::danger)
                .reduce(
                        doubt.isEmpty() ? Danger.SAFE : Danger.UNKNOWN,
                        BinaryOperator.maxBy(Comparator.naturalOrder()));
        Level level = issues.isEmpty() ? Level.HEALTHY : issues.get(0).level();
        return new Health(
                self.fullName(),
                level,
                headline(),
                danger,
                data(danger, doubt),
                List.copyOf(issues),
                nodes,
                localMachine.start());
    }

    /** Returns the state of each node. Of several incarnations, it has only the one with the best state. */
    Map<ReplicaId, MemberState> memberStates() {
        Map<ReplicaId, MemberState> states = new TreeMap<>();
        Set<String> names = new HashSet<>();
        Stream.concat(Stream.of(self), members.active().stream())
                .sorted(Comparator.comparing(this::stateOf))
                .filter(member -> names.add(member.fullName()))
                .forEachOrdered(member -> states.put(member, stateOf(member)));
        return states;
    }

    private MemberState stateOf(ReplicaId member) {
        if (member.equals(self)) {
            return MemberState.SELF;
        }
        if (!isAlive(member)) {
            return respondsWithoutLink(member) ? MemberState.NOT_WRITABLE : MemberState.UNREACHABLE;
        }
        if (!links(self, member)) {
            return MemberState.UNLINKED;
        }
        boolean rejectsWrites = reports.containsKey(member)
                && reports.get(member).issues().stream()
                        .anyMatch(issue -> issue.alert().equals(Alert.NOT_WRITABLE.title()));
        return rejectsWrites ? MemberState.NOT_WRITABLE : MemberState.SERVING;
    }

    private String headline() {
        if (issues.isEmpty()) {
            return "Healthy";
        }
        int more = issues.size() - 1;
        String summary = issues.get(0).summary();
        // A node's name must keep its case.
        return (summary.matches("[^ ]+/.*")
                        ? "Node " + summary
                        : Character.toUpperCase(summary.charAt(0)) + summary.substring(1))
                + (more == 0 ? "" : ", and " + more + (more == 1 ? " more issue" : " more issues"));
    }

    /** Returns why the data cannot be called safe, even if no check has found a risk. */
    private Optional<String> missingEvidence() {
        List<String> silent = members.active().stream()
                .filter(member -> !reports.containsKey(member))
                .map(member -> (isReplaced(member) ? "another incarnation of " : "") + member.fullName())
                .toList();
        if (!silent.isEmpty()) {
            return Optional.of("there is no report from " + String.join(", ", silent));
        }
        if (!hasServingCopy()) {
            return Optional.of("no member is known to serve a complete copy");
        }
        return issues.stream()
                .filter(issue -> issue.danger() == Danger.UNKNOWN)
                .map(HealthIssue::summary)
                .findFirst();
    }

    private boolean hasServingCopy() {
        return members.active().stream()
                .anyMatch(member ->
                        reports.containsKey(member) && reports.get(member).serving());
    }

    private String data(Danger danger, Optional<String> doubt) {
        return switch (danger) {
            case SAFE ->
                members.active().size() == 1
                        ? "No data is at risk while the only node's disk is intact."
                        : "No data is at risk.";
            case UNKNOWN -> "Whether data is at risk is unknown: " + doubt.orElseThrow() + ".";
            case AT_RISK -> "Data is at risk: one more failure can lose likes.";
            case DAMAGED -> "Data is damaged and needs repair.";
        };
    }

    private boolean links(ReplicaId from, ReplicaId to) {
        return reports.containsKey(from) && reports.get(from).linked().contains(to.toString());
    }

    /** Returns whether the member is this node, or has a link to this node or one of its peers. */
    private boolean isAlive(ReplicaId member) {
        return member.equals(self) || reports.keySet().stream().anyMatch(reporter -> links(reporter, member));
    }

    /** A damaged node has no links, but still exchanges Hellos. */
    private boolean respondsWithoutLink(ReplicaId member) {
        return membership.damaged().contains(member)
                || (membership.obstacle() == MembershipStatus.Obstacle.DAMAGED
                        && !membership.awaited().contains(member));
    }

    private void reportDamaged(ReplicaId member) {
        List<Step> steps = Stream.ofNullable(machines.get(member))
                .map(machine -> machine.likewise("check what it is waiting for:", "status"))
                .toList();
        issues.add(Alert.STORE_DAMAGED
                .issue(List.of(member.fullName()), "", steps, member.fullName())
                .withAdvice("Follow 'likewise status' on that node."));
    }

    private boolean isReplaced(ReplicaId member) {
        return members.otherIncarnations(member).stream().anyMatch(this::isAlive);
    }

    private void reportMissing(String region, List<ReplicaId> gone) {
        boolean served =
                members.active().stream().anyMatch(member -> member.region().equals(region) && isAlive(member));
        if (!served) {
            HealthIssue issue = Alert.REGION_DOWN.issue(
                    gone.stream().map(ReplicaId::fullName).toList(), why(gone), checkThenStart(gone), region);
            boolean isCopied = acks() == Durability.TWO_REGIONS || (acks().isStrict() && gone.size() == 1);
            issues.add(isCopied ? withCopyElsewhere(issue) : issue);
            return;
        }
        for (ReplicaId member : gone) {
            issues.add(
                    isReplaced(member)
                            ? Notice.DISK_REPLACED.issue(member.fullName(), retire(member))
                            : Alert.NODE_DOWN.issue(
                                    List.of(member.fullName()),
                                    why(List.of(member)),
                                    checkThenStart(List.of(member)),
                                    member.fullName()));
        }
    }

    /** Returns the weakest value of {@code acks} among the nodes that report. */
    private Durability acks() {
        return acksOfNodes().min(Comparator.naturalOrder()).orElseThrow();
    }

    private Stream<Durability> acksOfNodes() {
        return reports.values().stream()
                .map(report -> Durability.ofLabel(report.settings().get(ACKS)));
    }

    /** Adapts the issue of a missing region that cannot acknowledge a write on its own. */
    private HealthIssue withCopyElsewhere(HealthIssue issue) {
        long regionsLeft = members.active().stream()
                .filter(this::isAlive)
                .map(ReplicaId::region)
                .distinct()
                .count();
        return issue.withImpact(
                        regionsLeft > 1 ? Danger.UNKNOWN : Danger.AT_RISK,
                        "With acks " + acks().label() + ", every like that it has acknowledged is also in another"
                                + " region. Keep its disks nevertheless.")
                .withAdvice("It accepts no writes during a partition, so send its clients to a region that does, if"
                        + " there is one. If its nodes are running, repair their links. Otherwise start them.");
    }

    /** It is more likely that this node is partitioned than that two others have failed at the same time. */
    private boolean isPartitioned() {
        return reports.get(self).linked().isEmpty() && members.active().size() > 2;
    }

    private String why(List<ReplicaId> gone) {
        List<String> sentences = new ArrayList<>();
        if (isPartitioned()) {
            sentences.add(self.fullName() + " cannot reach any other node, so it may be partitioned itself.");
        }
        for (ReplicaId member : gone) {
            reason(member).ifPresent(sentences::add);
            // The member may still be accepting writes, which as_of must not claim to include.
            sentences.add("The counts' as_of cannot advance until " + member.fullName() + " is reachable.");
        }
        return String.join(" ", sentences);
    }

    /** Returns why this node has no link to a member. */
    private Optional<String> reason(ReplicaId member) {
        return peers.stream()
                .filter(peer -> peer.replica().equals(member.toString()) && !peer.isUp())
                .findFirst()
                .map(peer -> member.fullName() + " at " + peer.address() + ": " + peer.reason() + ".");
    }

    /** An outage and a network partition look the same from here, so the operator must ask the members themselves. */
    private List<Step> checkThenStart(List<ReplicaId> gone) {
        List<Step> checks = new ArrayList<>();
        List<Step> starts = new ArrayList<>();
        for (ReplicaId member : gone) {
            Machine machine = machines.get(member);
            if (machine == null) {
                // This node started after the member had disappeared.
                checks.add(localMachine.likewise(
                        "look up the address of " + member.fullName() + ", and check there whether it is running:",
                        "cluster members"));
            } else {
                checks.add(machine.likewise("check whether it is running and ready:", "status"));
                starts.add(machine.start());
            }
        }
        return Stream.concat(checks.stream(), starts.stream()).toList();
    }

    /** Retirement cannot be undone, so it is suggested only for a replaced disk whose data another member has. */
    private List<Step> retire(ReplicaId member) {
        String reason = "only if the disk of " + member.fullName() + " is permanently lost (this cannot be undone):";
        return isPartitioned() || !hasServingCopy()
                ? List.of()
                : List.of(localMachine.likewise(reason, "cluster retire " + member));
    }

    /** Gateways select nodes by their {@code cell} setting, so a ready node with another setting serves nobody. */
    private void checkCells(List<ReplicaId> alive) {
        CellState state = members.cell();
        if (state.isNone() || state.hasMissedCutover()) {
            return;
        }
        Set<String> unserved = new TreeSet<>(Set.of(state.name()));
        state.receiver().ifPresent(receiver -> unserved.add(receiver.name()));
        for (ReplicaId member : alive) {
            String cell = members.get(member).cell();
            unserved.remove(cell);
            if (state.map().rangeOf(cell).isEmpty()) {
                String advice = "It has --cell " + cell + " and the data of cell " + state.name()
                        + ", so gateways do not use it. Unless you are preparing a split into " + cell
                        + " or recovering that cell, restart it with --cell " + state.name() + ".";
                issues.add(Notice.CELL_WITHOUT_USERS.issue(member.fullName(), advice, List.of()));
            }
        }
        List<String> nodes = alive.stream().map(ReplicaId::fullName).toList();
        unserved.forEach(cell -> issues.add(Alert.cellNotServed(nodes, cell)));
    }

    /** Reports each shared setting that has several values, with the nodes that have each. */
    private void checkSettings() {
        Map<String, Map<String, List<String>>> nodesByValue = new TreeMap<>();
        reports.forEach((node, report) -> report.settings()
                .forEach((name, value) -> nodesByValue
                        .computeIfAbsent(name, first -> new TreeMap<>())
                        .computeIfAbsent(value, first -> new ArrayList<>())
                        .add(node.fullName())));
        nodesByValue.forEach((name, values) -> {
            if (values.size() > 1) {
                String found = values.entrySet().stream()
                        .map(each -> each.getKey() + " on " + String.join(", ", each.getValue()))
                        .collect(Collectors.joining(" but "));
                String advice = name + " is " + found + ". Make it the same on all nodes and gateways.";
                HealthIssue issue = Notice.SETTINGS_DIFFER.issue(self.fullName(), advice, List.of());
                issues.add(
                        name.equals(ACKS) && acksOfNodes().anyMatch(Durability::isStrict)
                                ? issue.withImpact(
                                        Danger.AT_RISK,
                                        "Some nodes acknowledge likes without the second copy that the others require.")
                                : issue);
            }
        });
    }

    /** A connected peer without a report could have any issue, so the cluster must not be reported as healthy. */
    private void checkReported(ReplicaId member) {
        if (links(self, member) && !reports.containsKey(member)) {
            issues.add(Notice.NO_REPORT.issue(member.fullName(), List.of()));
        }
    }

    private void checkLink(ReplicaId one, ReplicaId other) {
        if (one.fullName().equals(other.fullName())) {
            issues.add(Notice.DUPLICATE_NAME.issue(
                    one.fullName(), List.of(localMachine.likewise("show their addresses:", "cluster members"))));
        }
        // Prefer this node's own link state, which is newer than any report.
        ReplicaId from = other.equals(self) || !reports.containsKey(one) ? other : one;
        ReplicaId to = from.equals(one) ? other : one;
        if (!reports.containsKey(from) || links(from, to) || (!from.equals(self) && links(to, from))) {
            return;
        }
        List<Step> steps =
                new ArrayList<>(List.of(reports.get(from).machine().likewise("show the reason:", "cluster peers")));
        String detail = to.fullName() + " is running, and other nodes can reach it."
                + " The counts' as_of cannot advance on either node until the link is up.";
        if (from.equals(self)) {
            detail += " Its own issues are not known here. " + reason(to).orElse("");
            Optional.ofNullable(machines.get(to))
                    .ifPresent(machine -> steps.add(machine.likewise("show its own issues:", "status")));
        }
        issues.add(Alert.LINK_DOWN.issue(
                List.of(from.fullName(), to.fullName()), detail.strip(), steps, from.fullName(), to.fullName()));
    }

    private NodeHealth row(ReplicaId member) {
        List<HealthIssue> own = issues.stream()
                .filter(issue -> issue.nodes().contains(member.fullName()))
                .toList();
        return new NodeHealth(
                member.fullName(),
                member.toString(),
                own.isEmpty() ? Level.HEALTHY : own.get(0).level(),
                state(member, own),
                reports.containsKey(member),
                machines.containsKey(member) ? machines.get(member).admin() : "");
    }

    private String state(ReplicaId member, List<HealthIssue> own) {
        if (own.stream().anyMatch(issue -> issue.alert().equals(Alert.STORE_DAMAGED.title()))) {
            return "damaged, not accepting writes";
        }
        if (!isAlive(member) && respondsWithoutLink(member)) {
            return "not linked";
        }
        if (!isAlive(member)) {
            return isReplaced(member) ? "previous incarnation" : "cannot be reached";
        }
        if (!reports.containsKey(member)) {
            return links(self, member) ? "linked" : "reachable only by other nodes";
        }
        Set<String> alerts = own.stream().map(HealthIssue::alert).collect(Collectors.toSet());
        String taps = alerts.contains(Alert.NOT_WRITABLE.title()) ? "not accepting writes" : "accepting writes";
        return own.isEmpty() ? taps : taps + ", " + own.size() + (own.size() == 1 ? " issue" : " issues");
    }
}
