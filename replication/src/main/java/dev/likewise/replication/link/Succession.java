package dev.likewise.replication.link;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.Standing.Conflict;
import dev.likewise.replication.link.Standing.Obstacle;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Remembers the nodes with which a link was rejected, and decides from them how a retired replica continues (ADR 0055).
 *
 * <p>A node gives up its store in two phases. It first retires itself and says so in its Hellos, and then waits until a
 * <i>donor</i> responds to such a Hello: a member that is complete, serving and not retired, and that has verified its
 * files since. The last node to retire itself therefore never finds a donor. Once it has heard from all members, it
 * keeps its store under a new replica id.
 *
 * <p>A node with a damaged store takes the same two phases, but without a donor it waits for an operator (ADR 0056).
 */
final class Succession {
    /** Bounds memory, because any number of strangers can connect. */
    private static final int ENCOUNTERS_MAX = 256;

    private record Encounter(Party peer, String address, boolean dialed, long ticks, long askingSince) {}

    private final long memoryMillis;
    private final Map<ReplicaId, Encounter> encounters = new TreeMap<>();

    /** The donor on the other side of a conflict, if this node is to join that side. */
    private Optional<ReplicaId> chosenDonor = Optional.empty();

    private String reason;
    private boolean damaged;

    Succession(ReplicaId self, GossipSettings settings) {
        // A node that is still there is met again with every redial.
        memoryMillis = 3 * settings.redialMaxMillis() + 2 * settings.heartbeatMillis() + 2_000;
        reason = "this replica, " + self + ", is retired";
    }

    /** Records why this node retires itself. */
    void begin(String why, Optional<ReplicaId> donor) {
        reason = damaged ? reason : why;
        chosenDonor = donor;
    }

    void damaged(String why) {
        begin(why, chosenDonor);
        damaged = true;
    }

    boolean isDamaged() {
        return damaged;
    }

    void met(Party peer, Links.Link link, long ticks) {
        Encounter last = encounters.get(peer.id());
        long since = last != null && last.peer().isRetired() ? last.askingSince() : ticks;
        if (last != null && last.dialed() && !link.dialed) {
            encounters.put(peer.id(), new Encounter(peer, last.address(), true, ticks, since));
        } else if (last != null || encounters.size() < ENCOUNTERS_MAX) {
            // The source port changes with every connection.
            String address = link.dialed ? link.address : link.address.replaceFirst(":[0-9]+$", "");
            encounters.put(peer.id(), new Encounter(peer, address, link.dialed, ticks, since));
        }
    }

    /** Records a retired peer's request for a snapshot, and returns the tick of its first one. */
    Optional<Long> askingSince(Party peer, Links.Link link, long ticks) {
        met(peer, link, ticks);
        return Optional.ofNullable(encounters.get(peer.id())).map(Encounter::askingSince);
    }

    void linked(ReplicaId peer) {
        encounters.remove(peer);
        encounters
                .values()
                .removeIf(met ->
                        met.peer().isDamaged() && met.peer().id().fullName().equals(peer.fullName()));
    }

    void tick(long ticks) {
        encounters.values().removeIf(encounter -> ticks - encounter.ticks() > memoryMillis);
        chosenDonor = chosenDonor.filter(donor ->
                encounters.containsKey(donor) && !encounters.get(donor).peer().isRetired());
    }

    /** See {@link Gossip#standing}. */
    Standing standing(Party own, Links links, boolean isNameTaken, boolean mayFound) {
        List<ReplicaId> damagedMembers = peers().filter(peer -> peer.isDamaged() && own.continues(peer))
                .map(Party::id)
                .toList();
        if (own.isRetired()) {
            return new Standing(
                    damaged ? Obstacle.DAMAGED : Obstacle.RETIRED,
                    awaited(own),
                    conflicts(own, false),
                    donors(own),
                    damagedMembers);
        }
        if (isNameTaken) {
            return new Standing(Obstacle.NAME_TAKEN, List.of(), List.of(), List.of(), List.of());
        }
        boolean lacksDonor = (!mayFound || !own.cluster().isNone())
                && IntStream.range(0, own.shards().size())
                        .anyMatch(shard -> own.shards().get(shard).awaitsFirstSnapshot()
                                && links.up().stream()
                                        .allMatch(link ->
                                                link.peerReports.view(shard).awaitsFirstSnapshot()));
        List<ReplicaId> awaited = own.members().active().stream()
                .filter(member -> lacksDonor && !member.equals(own.id()))
                .filter(member -> !links.peers().contains(member) && !damagedMembers.contains(member))
                .toList();
        return new Standing(
                lacksDonor ? Obstacle.NO_DONOR : Obstacle.NONE,
                awaited,
                conflicts(own, lacksDonor),
                List.of(),
                damagedMembers);
    }

    /** See {@link Gossip#requestRetirement}. */
    void checkRetirement(Party own, Links links, ReplicaId replica) {
        if (damaged) {
            throw new IllegalStateException(
                    own.id().fullName() + " cannot retire " + replica
                            + ", because its own store is damaged. Run the command on an intact member, or see 'likewise status'");
        }
        boolean leavesCopy = own.isComplete()
                || links.up().stream()
                        .anyMatch(link -> !link.peer().equals(replica)
                                && link.party(link.peer()).isComplete());
        if (!leavesCopy && !own.cluster().isNone() && !own.members().isRetired(replica)) {
            throw new IllegalStateException(
                    own.id().fullName() + " is still joining, so " + replica
                            + " may have the only complete copy of cluster " + own.cluster()
                            + ". Repeat the command once this node is ready; if it does not become ready, see 'likewise status'");
        }
    }

    /** @param lacksDonor whether this node is joining without a donor, so that it may need one that it has retired */
    private List<Conflict> conflicts(Party own, boolean lacksDonor) {
        return encounters.values().stream()
                .filter(met -> !met.peer().isRetired() || (met.peer().isDamaged() && !own.continues(met.peer())))
                .filter(met -> own.isStrangerTo(met.peer())
                        || (!own.isRetired() && own.hasDivergedFrom(met.peer()))
                        || (damaged && met.peer().canDonateTo(own) && isOlder(met.peer(), own))
                        || (lacksDonor
                                && own.members().isRetired(met.peer().id())
                                && met.peer().canDonateTo(own)))
                .map(met -> new Conflict(
                        met.peer().id(),
                        met.address(),
                        met.peer().cluster(),
                        met.dialed(),
                        !own.isInAnotherCellThan(met.peer()),
                        own.shouldJoin(met.peer()),
                        own.mayUndoRemovalsByJoining(met.peer())))
                .toList();
    }

    /** See {@link Gossip#donorIn}. */
    ReplicaId chooseDonor(Party own, List<Conflict> conflicts, ClusterId cluster, boolean force) {
        String node = own.id().fullName() + " of cluster " + own.cluster();
        conflicts.stream()
                .filter(conflict -> conflict.cluster().equals(cluster))
                .forEach(conflict -> requireAdmissible(
                        node, own, encounters.get(conflict.peer()).peer()));
        Conflict donor = conflicts.stream()
                .filter(conflict -> conflict.cluster().equals(cluster)
                        && encounters.get(conflict.peer()).peer().canDonateTo(own))
                .min(Comparator.comparing(Conflict::undoesRemovals))
                .orElseThrow(() -> new IllegalStateException(node + " is not rejecting any node of cluster " + cluster
                        + " that has a complete copy of its cell's data. Check the id with 'likewise status', and give"
                        + " this node a running --peer in that cluster"));
        if (donor.undoesRemovals() && !force) {
            throw new IllegalStateException(node + " may have purged unlikes that "
                    + donor.peer().fullName()
                    + " of cluster " + cluster
                    + " never received, so joining can undo them. "
                    + howToKeep(own, encounters.get(donor.peer()).peer())
                    + " instead, or add --force to keep only those that are still in the change feed");
        }
        return donor.peer();
    }

    /** Rejects before the node gives up its store, if it could not serve afterward. */
    private static void requireAdmissible(String node, Party own, Party peer) {
        if (own.ownsCellOf(peer)) {
            throw new IllegalStateException(node + " serves its cell, and gateways do not use cluster " + peer.cluster()
                    + ". Run 'likewise cluster join " + own.cluster() + "' on "
                    + peer.id().fullName() + " of that cluster instead");
        }
        if (own.isStrangerTo(peer) && own.hasNameOf(peer)) {
            throw new IllegalStateException(
                    node + " cannot join cluster " + peer.cluster()
                            + " while a node with its name is running there. To take its place, give this node another member of that"
                            + " cluster as a --peer (add one if there is none), stop the node with the same name, and repeat the command");
        }
    }

    private static String howToKeep(Party own, Party donor) {
        if (own.isDamaged()) {
            return "Restore its data directory";
        }
        if (!own.isComplete()) {
            return "Restore its quarantined store";
        }
        return donor.ownsCellOf(own)
                ? "Stop the other side and run 'likewise cells recover' on this one"
                : "Run 'likewise cluster join " + own.cluster() + "' on the other side";
    }

    /** Whether a retired node may give up its store for a peer's. On its own, it never accepts an older copy. */
    boolean isDonor(Party own, Party peer) {
        return peer.canDonateTo(own)
                && chosenDonor
                        .map(donor -> donor.equals(peer.id()) || canStandIn(own, peer, donor))
                        .orElseGet(() -> !own.isStrangerTo(peer) && !isOlder(peer, own));
    }

    /** A store that cannot be opened does not say what it has purged. */
    private static boolean isOlder(Party peer, Party own) {
        return own.isDamaged() ? own.mayUndoRemovalsByJoining(peer) : own.hasPurgedBeyond(peer);
    }

    /** A damaged node also counts on an intact store that is retired, because that continues as the last copy. */
    private List<ReplicaId> donors(Party own) {
        return peers().filter(peer -> isDonor(own, peer)
                        || (damaged
                                && peer.isRetired()
                                && peer.isComplete()
                                && !peer.isDamaged()
                                && !own.isStrangerTo(peer)
                                && !isOlder(peer, own)))
                .map(Party::id)
                .toList();
    }

    /** Any member of another cluster will do. Two sides of one cluster share its id, which cannot tell them apart. */
    private boolean canStandIn(Party own, Party peer, ReplicaId donor) {
        return own.isStrangerTo(peer)
                && !own.mayUndoRemovalsByJoining(peer)
                && encounters.containsKey(donor)
                && encounters.get(donor).peer().cluster().equals(peer.cluster());
    }

    /** The successor takes the donor's table, because this node's may retire the very members that it is to join. */
    Successor joining(Party own, Party donor) {
        return new Successor(
                reason,
                own.isStrangerTo(donor)
                        ? donor.members()
                        : donor.members().with(own.id(), own.members().get(own.id())),
                Successor.Mode.JOIN);
    }

    /** See {@link Gossip#acceptLoss}. */
    Successor founding(Party own, boolean force) {
        String node = own.id().fullName() + " of cluster " + own.cluster();
        if (!damaged) {
            throw new IllegalStateException(
                    node
                            + " has found no damage in its store, so there is no loss to accept. Run the command on a node whose 'likewise status' advises it");
        }
        if (!donors(own).isEmpty()) {
            throw new IllegalStateException(
                    node + " can be rebuilt from " + names(donors(own))
                            + ". Wait until that node has verified its files, and see 'likewise status' there if it does not accept writes");
        }
        Optional<Party> other = peers().filter(peer -> peer.canDonateTo(own) && peer.continues(own))
                .findFirst();
        if (!force && other.isPresent()) {
            throw new IllegalStateException(
                    other.get().id().fullName() + " already continues with a copy of the data of " + node
                            + ". Run 'likewise cluster join " + other.get().cluster()
                            + "' to add this node's readable writes to it, or add --force to found a separate cluster");
        }
        if (!force && !awaited(own).isEmpty()) {
            throw new IllegalStateException(
                    node + " has not heard from " + names(awaited(own))
                            + ", which may have an intact copy. Start that node or repair the network, or add --force if its disk is permanently lost");
        }
        return new Successor(reason, own.members(), Successor.Mode.FOUND);
    }

    private static String names(List<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::fullName).distinct().collect(Collectors.joining(" or "));
    }

    /** Returns a successor that keeps the store, if all members have shown that they have no better one. */
    Optional<Successor> lastCopy(Party own) {
        boolean isLast = !damaged
                && chosenDonor.isEmpty()
                && awaited(own).isEmpty()
                && ofOwnCluster(own)
                        .filter(peer -> !peer.isDamaged())
                        .noneMatch(peer ->
                                peer.isRetired() ? Party.BY_PROGRESS.compare(peer, own) > 0 : isDonor(own, peer));
        return isLast ? Optional.of(new Successor(reason, own.members(), Successor.Mode.KEEP)) : Optional.empty();
    }

    /** Returns the members from which a retired node has not heard. */
    private List<ReplicaId> awaited(Party own) {
        return knownMembers(own).active().stream()
                .filter(member -> !encounters.containsKey(member))
                .toList();
    }

    /** Returns the addresses that a retired node dials. It has no links, so its own table does not grow. */
    Stream<String> addresses(Party own) {
        MemberTable known = knownMembers(own);
        // A donor of another cluster may stop dialing before it has verified its files.
        Stream<String> ofDonor = chosenDonor.map(encounters::get).map(Encounter::peer).stream()
                .flatMap(donor -> donor.members().get(donor.id()).gossip().stream());
        Stream<String> ofMembers = known.asMap().keySet().stream()
                .filter(member -> known.isActive(member) || encounters.containsKey(member))
                .flatMap(member -> known.get(member).gossip().stream());
        return Stream.concat(ofDonor, ofMembers);
    }

    private MemberTable knownMembers(Party own) {
        return ofOwnCluster(own).map(Party::members).reduce(own.members(), MemberTable::merge);
    }

    private Stream<Party> peers() {
        return encounters.values().stream().map(Encounter::peer);
    }

    private Stream<Party> ofOwnCluster(Party own) {
        return peers().filter(peer -> !own.isStrangerTo(peer));
    }
}
