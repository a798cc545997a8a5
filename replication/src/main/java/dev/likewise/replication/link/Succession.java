package dev.likewise.replication.link;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.Standing.Conflict;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Remembers the nodes with which a link was refused, and decides from them how a retired replica continues (ADR 0055).
 *
 * <p>A node gives up its store in two phases. It first retires itself and says so in its Hellos, and then waits until a
 * <i>donor</i> responds to such a Hello: a member that is complete, serving and not retired. The last node to retire
 * itself therefore never finds a donor. Once it has heard from all members, it keeps its store under a new replica id.
 */
final class Succession {
    /** Bounds memory, because any number of strangers can connect. */
    private static final int ENCOUNTERS_MAX = 256;

    private record Encounter(Party peer, String address, boolean dialed, long ticks) {}

    private final long memoryMillis;
    private final Map<ReplicaId, Encounter> encounters = new TreeMap<>();

    /** The donor on the other side of a conflict, if this node is to join that side. */
    private Optional<ReplicaId> chosenDonor = Optional.empty();

    private String reason;

    Succession(ReplicaId self, GossipSettings settings) {
        // A node that is still there is met again with every redial.
        memoryMillis = 3 * settings.redialMaxMillis() + 2 * settings.heartbeatMillis() + 2_000;
        reason = "this replica, " + self + ", is retired";
    }

    /** Records why this node retires itself. */
    void begin(String why, Optional<ReplicaId> donor) {
        reason = why;
        chosenDonor = donor;
    }

    void met(Party peer, Links.Link link, long ticks) {
        Encounter last = encounters.get(peer.id());
        if (last != null && last.dialed() && !link.dialled) {
            encounters.put(peer.id(), new Encounter(peer, last.address(), true, ticks));
        } else if (last != null || encounters.size() < ENCOUNTERS_MAX) {
            // The source port changes with every connection.
            String address = link.dialled ? link.address : link.address.replaceFirst(":[0-9]+$", "");
            encounters.put(peer.id(), new Encounter(peer, address, link.dialled, ticks));
        }
    }

    void linked(ReplicaId peer) {
        encounters.remove(peer);
    }

    void tick(long ticks) {
        encounters.values().removeIf(encounter -> ticks - encounter.ticks() > memoryMillis);
        chosenDonor = chosenDonor.filter(donor ->
                encounters.containsKey(donor) && !encounters.get(donor).peer().isRetired());
    }

    /** @param lacksDonor whether this node is joining without a donor, so that it may need one that it has retired */
    List<Conflict> conflicts(Party own, boolean lacksDonor) {
        return encounters.values().stream()
                .filter(met -> !met.peer().isRetired())
                .filter(met -> own.isStrangerTo(met.peer())
                        || (!own.isRetired() && own.hasDivergedFrom(met.peer()))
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
                .orElseThrow(() -> new IllegalStateException(node + " is not refusing any node of cluster " + cluster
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

    /** Refuses before the node gives up its store, if it could not serve afterward. */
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
        if (!own.isComplete()) {
            return "Restore its quarantined store with --only-member";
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
                        .orElseGet(() -> !own.isStrangerTo(peer) && !own.hasPurgedBeyond(peer));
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
                false);
    }

    /** Returns a successor that keeps the store, if all members have shown that they have no better one. */
    Optional<Successor> lastCopy(Party own) {
        boolean isLast = chosenDonor.isEmpty()
                && awaited(own).isEmpty()
                && ofOwnCluster(own)
                        .noneMatch(peer ->
                                peer.isRetired() ? Party.BY_PROGRESS.compare(peer, own) > 0 : isDonor(own, peer));
        return isLast ? Optional.of(new Successor(reason, own.members(), true)) : Optional.empty();
    }

    /** Returns the members from which a retired node has not heard. */
    List<ReplicaId> awaited(Party own) {
        return knownMembers(own).active().stream()
                .filter(member -> !encounters.containsKey(member))
                .toList();
    }

    /** Returns the addresses that a retired node dials. It has no links, so its own table does not grow. */
    Stream<String> addresses(Party own) {
        MemberTable known = knownMembers(own);
        return known.asMap().keySet().stream()
                .filter(member -> known.isActive(member) || encounters.containsKey(member))
                .flatMap(member -> known.get(member).gossip().stream());
    }

    private MemberTable knownMembers(Party own) {
        return ofOwnCluster(own).map(Party::members).reduce(own.members(), MemberTable::merge);
    }

    private Stream<Party> ofOwnCluster(Party own) {
        return encounters.values().stream().map(Encounter::peer).filter(peer -> !own.isStrangerTo(peer));
    }
}
