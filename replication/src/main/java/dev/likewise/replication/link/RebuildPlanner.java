package dev.likewise.replication.link;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.replication.link.DecisionTable.Decision;
import dev.likewise.replication.link.DecisionTable.Fact;
import dev.likewise.replication.link.DecisionTable.Lineage;
import dev.likewise.replication.link.DecisionTable.State;
import dev.likewise.replication.link.Encounters.Encounter;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.MembershipStatus.Conflict;
import dev.likewise.replication.link.MembershipStatus.Obstacle;
import dev.likewise.replication.link.Refusal.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides from its {@link Encounters} how a retired replica continues, and what an operator has to resolve (ADR 0074).
 *
 * <p>A node gives up its store in two phases. It first retires itself and says so in its Hellos, and then waits until a
 * <i>donor</i> responds to such a Hello: a member that is complete, serving and not retired, and that has verified its
 * files since. The last node to retire itself therefore never finds a donor. Once it has heard from all members, it
 * keeps its store under a new replica id.
 *
 * <p>A node with a damaged store takes the same two phases, but without a donor it waits for an operator (ADR 0056).
 */
final class RebuildPlanner {
    private final Links links;
    private final Encounters encounters;

    /** The donor on the other side of a conflict, if this node is to join that side. */
    private Optional<NodeSummary> chosen = Optional.empty();

    /** Whether the operator has accepted that joining that side undoes removals. */
    private boolean isForced;

    private String reason;
    private boolean damaged;

    RebuildPlanner(ReplicaId self, Links links, Encounters encounters) {
        this.links = links;
        this.encounters = encounters;
        reason = "this replica, " + self + ", is retired";
    }

    /** Records why this node retires itself. */
    void begin(String why) {
        reason = damaged ? reason : why;
    }

    /** Records an operator's choice of a donor. */
    void join(NodeSummary donor, boolean force) {
        begin("an operator has told this node to join " + donor.id().fullName());
        chosen = Optional.of(donor);
        isForced = force;
    }

    void damaged(String why) {
        begin(why);
        damaged = true;
    }

    boolean isDamaged() {
        return damaged;
    }

    /** Ends an operator's join once its donor is gone, or once a purge that was under way has made it unsafe. */
    void tick(Supplier<NodeSummary> own) {
        chosen = chosen.flatMap(encounters::of)
                .map(Encounter::peer)
                .filter(donor -> !donor.isRetired() && mayTake(own.get(), donor));
    }

    private boolean mayTake(NodeSummary own, NodeSummary donor) {
        return isForced || !own.hasPurgedBeyond(donor);
    }

    /** Returns the facts about a peer that do not depend on a connection. */
    Set<Fact> factsAbout(NodeSummary own, NodeSummary peer) {
        Set<Fact> facts = own.factsAbout(peer);
        chosen.ifPresent(donor -> {
            // Any member of another cluster will do. The id of this cluster cannot tell its two sides apart.
            boolean isOfSameCluster = own.hasOtherClusterId(peer)
                    && peer.cluster().equals(donor.cluster())
                    && peer.forks(donor).isEmpty()
                    && !own.hasPurgedBeyond(peer);
            facts.add(Fact.JOIN_ORDERED);
            NodeSummary.addIf(
                    facts,
                    Fact.CHOSEN,
                    mayTake(own, peer)
                            && (isOfSameCluster || (peer.id().equals(donor.id()) && peer.run() == donor.run())));
        });
        return facts;
    }

    Decision decide(NodeSummary own, NodeSummary peer) {
        return DecisionTable.decide(own.lineageOf(peer), own.state(), peer.state(), factsAbout(own, peer));
    }

    // ---- how a retired replica continues ----

    /** The successor takes the donor's table, because this node's may retire the very members that it is to join. */
    Successor joining(NodeSummary own, NodeSummary donor) {
        MemberTable members = donor.members();
        Lineage lineage = own.lineageOf(donor);
        if (lineage == Lineage.SAME) {
            members = members.with(own.id(), own.members().get(own.id()));
        } else if (lineage == Lineage.COPY) {
            // A consumer's cursor may name them, and would otherwise wait for their writes forever.
            for (ReplicaId member : own.members().asMap().keySet()) {
                members = members.asMap().containsKey(member) ? members : members.withRetired(member);
            }
        }
        boolean keepsPurges = lineage == Lineage.SAME && !own.hasPurgedBeyond(donor);
        return new Successor(reason, members, keepsPurges ? Successor.Mode.REBUILD : Successor.Mode.JOIN);
    }

    /** Returns a successor that keeps the store, if all members have shown that they have no better one. */
    Optional<Successor> lastCopy(NodeSummary own) {
        boolean isLast = own.state() == State.RETIRED
                && chosen.isEmpty()
                && !isCopy(own)
                && awaited(own).isEmpty()
                && ofSameLineage(own)
                        .noneMatch(peer -> peer.state() == State.RETIRED
                                ? NodeSummary.BY_PROGRESS.compare(peer, own) > 0
                                : decide(own, peer) == Decision.REBUILD);
        return isLast ? Optional.of(new Successor(reason, own.members(), Successor.Mode.KEEP)) : Optional.empty();
    }

    /** Returns the members from which a retired node has not heard. A copy counts only at the member's address. */
    private List<ReplicaId> awaited(NodeSummary own) {
        return knownMembers(own).active().stream()
                .filter(member -> encounters
                        .all()
                        .noneMatch(met -> met.peer().id().equals(member)
                                && (met.dialed() || own.lineageOf(met.peer()) == Lineage.SAME)))
                .toList();
    }

    /** Returns the addresses that a retired node dials. It has no links, so its own table does not grow. */
    Stream<String> addresses(NodeSummary own) {
        MemberTable known = knownMembers(own);
        // A donor of another cluster may stop dialing before it has verified its files.
        Stream<String> ofDonor = chosen.stream().flatMap(donor -> donor.members().get(donor.id()).gossip().stream());
        Stream<String> ofMembers = Stream.concat(
                        known.active().stream(), ofSameLineage(own).map(NodeSummary::id))
                .flatMap(member -> known.get(member).gossip().stream());
        return Stream.concat(ofDonor, ofMembers);
    }

    private MemberTable knownMembers(NodeSummary own) {
        return ofSameLineage(own).map(NodeSummary::members).reduce(own.members(), MemberTable::merge);
    }

    private Stream<NodeSummary> ofSameLineage(NodeSummary own) {
        return encounters.peers().filter(peer -> own.lineageOf(peer) == Lineage.SAME);
    }

    // ---- status ----

    /**
     * See {@link Gossip#membershipStatus}.
     *
     * @param isAccepted whether a peer has accepted this process
     */
    MembershipStatus membershipStatus(NodeSummary own, boolean isAccepted, boolean isNameTaken) {
        List<ReplicaId> damagedMembers = encounters
                .peers()
                .filter(peer -> isDamagedMember(own, peer))
                .map(NodeSummary::id)
                .distinct()
                .toList();
        List<Conflict> conflicts =
                conflicting(own).map(met -> describe(own, met)).toList();
        Obstacle obstacle = isNameTaken ? Obstacle.NAME_TAKEN : obstacle(own, isAccepted, conflicts);
        List<ReplicaId> awaited = own.isRetired()
                ? awaited(own)
                : own.members().active().stream()
                        .filter(member -> obstacle == Obstacle.NO_DONOR && !member.equals(own.id()))
                        .filter(member -> !links.peers().contains(member) && !damagedMembers.contains(member))
                        .toList();
        return new MembershipStatus(obstacle, awaited, conflicts, donors(own), damagedMembers);
    }

    /** Whether a peer has a damaged store of this cluster, or of one that it has replaced, and is not a copy. */
    private static boolean isDamagedMember(NodeSummary own, NodeSummary peer) {
        return peer.isDamaged() && own.continues(peer) && !peer.isCopyOf(own);
    }

    private Obstacle obstacle(NodeSummary own, boolean isAccepted, List<Conflict> conflicts) {
        if (own.isRetired() && (damaged || chosen.isPresent() || !isCopy(own))) {
            return damaged ? Obstacle.DAMAGED : Obstacle.RETIRED;
        }
        if (lacksDonor(own)) {
            return Obstacle.NO_DONOR;
        }
        if (isCopy(own)
                && (!isAccepted || own.isRetired() || own.runsOf(own.id()).isDetached())) {
            return Obstacle.COPY;
        }
        boolean hasToJoin = own.isSoleFounder() && conflicts.stream().anyMatch(one -> one.dialed() && one.shouldJoin());
        return hasToJoin ? Obstacle.OTHER_CLUSTER : Obstacle.NONE;
    }

    /** Whether this node has met its original, or a member that knows more of this replica's past than its store has. */
    private boolean isCopy(NodeSummary own) {
        RunHistory runs = own.runsOf(own.id());
        return runs.isDetached()
                || encounters
                        .peers()
                        .anyMatch(peer -> !own.hasOtherClusterId(peer)
                                && own.forks(peer).contains(own.id())
                                && own.hasCopyOf(own.id(), peer)
                                && (runs.branchesOff(peer.runsOf(own.id())) || !peer.isCopyOf(own)));
    }

    private boolean lacksDonor(NodeSummary own) {
        return IntStream.range(0, own.shards().size())
                .anyMatch(shard -> own.shards().get(shard).awaitsFirstSnapshot()
                        && links.up().stream()
                                .map(link -> link.peerReports.view(shard))
                                .allMatch(view -> view.awaitsFirstSnapshot()
                                        || !view.applied()
                                                .covers(own.shards().get(shard).purged())));
    }

    /** A node that is joining without a donor may also need one that it would otherwise reject. */
    private Stream<Encounter> conflicting(NodeSummary own) {
        boolean needsAnyDonor = own.state() == State.JOINING && lacksDonor(own);
        return encounters
                .all()
                .filter(met -> met.peer().state() != State.RETIRED)
                .filter(met -> !isDamagedMember(own, met.peer()) || met.peer().hasPurgedBeyond(own))
                .filter(met -> {
                    Set<Fact> facts = own.factsAbout(met.peer());
                    return DecisionTable.decide(
                                            own.lineageOf(met.peer()),
                                            own.state(),
                                            met.peer().state(),
                                            facts)
                                    == Decision.CONFLICT
                            || (needsAnyDonor && facts.containsAll(Set.of(Fact.PEER_BEHIND, Fact.CAN_DONATE)));
                });
    }

    private static Conflict describe(NodeSummary own, Encounter met) {
        NodeSummary peer = met.peer();
        Conflict.Kind kind = Conflict.Kind.DIVERGED;
        if (own.hasOtherClusterId(peer)) {
            kind = Conflict.Kind.OTHER_CLUSTER;
        } else if (!own.forks(peer).isEmpty()) {
            kind = own.isCopyOf(peer) && !peer.isCopyOf(own) ? Conflict.Kind.OWN_IS_COPY : Conflict.Kind.PEER_IS_COPY;
        }
        return new Conflict(
                kind,
                peer.id(),
                met.address(),
                peer.cluster(),
                met.dialed(),
                !own.isInAnotherCellThan(peer),
                own.shouldJoin(peer),
                own.hasPurgedBeyond(peer));
    }

    /** A damaged node also counts on an intact store that is retired, because that continues as the last copy. */
    private List<ReplicaId> donors(NodeSummary own) {
        return encounters
                .peers()
                .filter(peer -> decide(own, peer) == Decision.REBUILD
                        || (damaged
                                && peer.state() == State.RETIRED
                                && peer.isComplete()
                                && own.lineageOf(peer) == Lineage.SAME
                                && !own.hasPurgedBeyond(peer)))
                .map(NodeSummary::id)
                .distinct()
                .toList();
    }

    // ---- commands ----

    /** See {@link Gossip#requestRetirement}. */
    void checkRetirement(NodeSummary own, ReplicaId replica) {
        if (damaged) {
            throw new Refusal(Reason.DAMAGED, replica);
        }
        boolean leavesCopy = own.isComplete()
                || links.up().stream()
                        .anyMatch(link -> !link.peer().equals(replica)
                                && link.summary(link.peer()).isComplete());
        if (!leavesCopy && !own.cluster().isNone() && !own.members().isRetired(replica)) {
            throw new Refusal(Reason.LAST_COPY, replica);
        }
    }

    /** See {@link Gossip#join}. Refuses before the node gives up its store, if it could not serve afterward. */
    NodeSummary chooseDonor(NodeSummary own, ClusterId cluster, boolean force) {
        List<NodeSummary> side = conflicting(own)
                .map(Encounter::peer)
                .filter(peer -> peer.cluster().equals(cluster))
                .toList();
        for (NodeSummary peer : side) {
            if (own.ownsCellOf(peer)) {
                throw new Refusal(Reason.OWNS_CELL, peer.id());
            }
            if (own.hasNameOf(peer) && !peer.isCopyOf(own)) {
                throw new Refusal(Reason.NAME_TAKEN, peer.id());
            }
        }
        NodeSummary donor = side.stream()
                .filter(peer -> peer.canDonateTo(own) && !own.hasNameOf(peer))
                .min(Comparator.comparing(own::hasPurgedBeyond).thenComparing(peer -> peer.isCopyOf(own)))
                .orElseThrow(() -> new Refusal(Reason.NO_DONOR, own.id()));
        if (own.hasPurgedBeyond(donor) && !force) {
            throw new Refusal(
                    donor.ownsCellOf(own) ? Reason.UNDOES_REMOVALS_IN_CELL : Reason.UNDOES_REMOVALS, donor.id());
        }
        return donor;
    }
}
