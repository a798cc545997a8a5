package dev.likewise.replication.link;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.link.DecisionTable.Fact;
import dev.likewise.replication.link.DecisionTable.Lineage;
import dev.likewise.replication.link.DecisionTable.State;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ForkTips;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One of the two nodes in a handshake, as its Hello describes it. The methods derive the inputs of the {@link
 * DecisionTable} from two summaries, without merging anything.
 *
 * @param members its table, which includes its own entry
 * @param shards its shards, by number
 * @param isDamaged whether its store is damaged. If that cannot be opened, the shards have applied nothing.
 */
record NodeSummary(ReplicaId id, MemberTable members, List<PeerView> shards, boolean isDamaged) {
    /** Orders stores by how much would be lost with them. Purges come first, because they cannot be recovered. */
    static final Comparator<NodeSummary> BY_PROGRESS = Comparator.comparing(NodeSummary::isComplete)
            .thenComparingLong(node -> node.sum(PeerView::purged))
            .thenComparingLong(node -> node.sum(PeerView::applied))
            .thenComparing(NodeSummary::id);

    static NodeSummary local(ReplicaId self, MemberTable members, List<ShardView> views, boolean isDamaged) {
        List<PeerView> shards = views.stream()
                .map(view -> new PeerView(
                        view.applied(),
                        view.purged(),
                        view.includedUntil(),
                        view.pending(),
                        VersionVector.EMPTY,
                        ForkTips.NONE,
                        Set.of(),
                        false,
                        Set.of(),
                        view.receivedUntil()))
                .toList();
        return new NodeSummary(self, members, shards, isDamaged);
    }

    ClusterId cluster() {
        return members.cluster();
    }

    /** The node's {@code cell} setting. */
    String cell() {
        return members.get(id).cell();
    }

    /** The id of its process. */
    long run() {
        return runsOf(id).current();
    }

    RunHistory runsOf(ReplicaId member) {
        return members.get(member).runs();
    }

    State state() {
        if (cluster().isNone()) {
            return State.EMPTY;
        }
        if (isRetired()) {
            return isDamaged ? State.DAMAGED : State.RETIRED;
        }
        return isComplete() ? State.ACTIVE : State.JOINING;
    }

    /** Whether its initial sync is over. */
    boolean isComplete() {
        return shards.stream().noneMatch(PeerView::awaitsFirstSnapshot);
    }

    /** Whether it is looking for a donor, which includes a damaged node. */
    boolean isRetired() {
        return members.isRetired(id);
    }

    /** Whether it has founded its cluster, and has never had another member. */
    boolean isSoleFounder() {
        return cluster().equals(ClusterId.foundedBy(id))
                && members.asMap().keySet().stream()
                        .allMatch(member -> member.equals(id)
                                || members.get(member).gossip().isEmpty());
    }

    boolean hasData() {
        return sum(PeerView::applied) > 0;
    }

    private long sum(Function<PeerView, VersionVector> vector) {
        return shards.stream()
                .flatMap(shard -> vector.apply(shard).asMap().values().stream())
                .mapToLong(LogPosition::seq)
                .sum();
    }

    /** Returns the latest time at which it knows a member to have been running. */
    HybridTimestamp heardUntil(ReplicaId member) {
        return shards.stream()
                .map(shard -> member.equals(id)
                        ? shard.includedUntil()
                        : shard.receivedUntil().getOrDefault(member, HybridTimestamp.ZERO))
                .reduce(HybridTimestamp.ZERO, HybridTimestamp::max);
    }

    // ---- lineage ----

    Lineage lineageOf(NodeSummary other) {
        if (hasOtherClusterId(other)) {
            return Lineage.OTHER_CLUSTER;
        }
        if (!cluster().isNone() && !other.cluster().isNone() && !forks(other).isEmpty()) {
            return Lineage.COPY;
        }
        return CellHandshake.between(this, other).checkCells().isPresent() ? Lineage.OTHER_CELL : Lineage.SAME;
    }

    boolean hasOtherClusterId(NodeSummary other) {
        return cluster().conflictsWith(other.cluster());
    }

    /** Returns the members of whose history the two nodes know different branches. */
    List<ReplicaId> forks(NodeSummary other) {
        return members.asMap().keySet().stream()
                .filter(member -> !isUpToDate(member, other) && !other.isUpToDate(member, this))
                .toList();
    }

    /** Whether this node's history of a member continues the other's. Nobody knows a later run than the running one. */
    private boolean isUpToDate(ReplicaId member, NodeSummary other) {
        return member.equals(other.id)
                ? runsOf(member).current() == other.run()
                : runsOf(member).continues(other.runsOf(member), other.heardUntil(member));
    }

    /** Whether this is a later run of the other's replica, on a store with everything that the other has reported. */
    boolean isRestartOf(NodeSummary other) {
        return id.equals(other.id)
                && run() != other.run()
                && runsOf(id).continues(other.runsOf(id), other.heardUntil(id));
    }

    /** Whether this node runs on an older copy of a member's store, or has accepted a node that does. */
    boolean isCopyOf(NodeSummary other) {
        return forks(other).stream().anyMatch(member -> hasCopyOf(member, other));
    }

    /** If neither branch is older, the member is the one that a peer has accepted first. */
    boolean hasCopyOf(ReplicaId member, NodeSummary other) {
        return runsOf(member).branchesOff(other.runsOf(member))
                || (member.equals(id)
                        && !member.equals(other.id)
                        && !other.runsOf(member).branchesOff(runsOf(member)));
    }

    /** Whether this is the other's cluster, or one that was restored from it. */
    boolean continues(NodeSummary other) {
        return !hasOtherClusterId(other) || isRestoredFrom(other);
    }

    boolean isRestoredFrom(NodeSummary other) {
        return members.founderOf(other.cluster()).isPresent();
    }

    /** Names need to be unique only within a cell, so the nodes of a future cell may have those of their host. */
    boolean hasNameOf(NodeSummary other) {
        return id.fullName().equals(other.id.fullName()) && cell().equals(other.cell());
    }

    // ---- progress ----

    /** Returns the facts that do not depend on the connection or on an operator. */
    Set<Fact> factsAbout(NodeSummary peer) {
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        addIf(facts, Fact.OWN_OLDER, peer.hasPurgedBeyond(this));
        addIf(facts, Fact.PEER_OLDER, hasPurgedBeyond(peer));
        addIf(facts, Fact.OWN_BEHIND, isBehind(peer));
        addIf(facts, Fact.PEER_BEHIND, peer.isBehind(this));
        addIf(facts, Fact.CAN_DONATE, peer.canDonateTo(this));
        addIf(
                facts,
                Fact.SPLITTING,
                CellHandshake.between(this, peer).checkHello().isPresent());
        return facts;
    }

    static void addIf(Set<Fact> facts, Fact fact, boolean isTrue) {
        if (isTrue) {
            facts.add(fact);
        }
    }

    private boolean isBehind(NodeSummary other) {
        return other.hasPurgedBeyond(this)
                || other.members.isRetired(id)
                || hasForgotten(other)
                || CellHandshake.between(this, other).hasMissedCutover();
    }

    /** A node can purge without knowing a member only if it has retired that member's donor, or was rolled back. */
    boolean hasForgotten(NodeSummary other) {
        return hasPurgedBeyond(other)
                && !members.asMap().containsKey(other.id)
                && other.members.retired().containsAll(members.retired());
    }

    /**
     * Whether this node has purged tombstones that the other never received. The other may then still have the removed
     * writes, which would return if this node took its snapshot. A copy reuses sequence numbers, so they prove nothing.
     */
    boolean hasPurgedBeyond(NodeSummary other) {
        boolean isRelated = !hasOtherClusterId(other)
                || !Collections.disjoint(
                        members.asMap().keySet(), other.members.asMap().keySet());
        return isRelated
                && other.isComplete()
                && sum(PeerView::purged) > 0
                && (other.isCopyOf(this)
                        || IntStream.range(0, shards.size())
                                .anyMatch(shard -> !other.shards
                                        .get(shard)
                                        .applied()
                                        .covers(shards.get(shard).purged())));
    }

    // ---- cells ----

    boolean isInAnotherCellThan(NodeSummary other) {
        return members.cell().isElsewhere(other.cell()) || other.members.cell().isElsewhere(cell());
    }

    /** Whether the cell map, as both know it, gives this node's cluster the cell of which the other's is a copy. */
    boolean ownsCellOf(NodeSummary other) {
        CellMap theirs = other.members.cell().map();
        return hasOtherClusterId(other)
                && isComplete()
                && !isDamaged
                && members.ownsCell()
                && members.cell().map().installation().equals(theirs.installation())
                && members.cell().with(theirs).owner().equals(cluster());
    }

    /** Whether this node has a complete and current copy of the users that the other is to hold. */
    boolean canDonateTo(NodeSummary other) {
        return state() == State.ACTIVE
                && !isInAnotherCellThan(other)
                && !other.ownsCellOf(this)
                && (hasOtherClusterId(other)
                        || other.members.cell().held().encloses(members.cell().held()));
    }

    // ---- advice ----

    /** Whether to advise an operator that this side of a conflict joins the other. Never true of both sides. */
    boolean shouldJoin(NodeSummary other) {
        if (!other.canDonateTo(this)) {
            return false;
        }
        if (isDamaged) {
            return !hasPurgedBeyond(other) && !other.isCopyOf(this);
        }
        if (!isComplete() || other.ownsCellOf(this)) {
            return true;
        }
        if (isCopyOf(other) != other.isCopyOf(this)) {
            return isCopyOf(other);
        }
        return hasOtherClusterId(other)
                ? shouldJoinCluster(other)
                : forks(other).isEmpty() && shouldJoinSide(other);
    }

    /** Two unrelated clusters with data may well be meant to be separate. */
    private boolean shouldJoinCluster(NodeSummary other) {
        if (hasData() != other.hasData()) {
            return other.hasData();
        }
        if (isRestoredFrom(other) != other.isRestoredFrom(this)) {
            return isRestoredFrom(other) && (!hasPurgedBeyond(other) || other.hasPurgedBeyond(this));
        }
        return other.knowsNameOf(this) && !knowsNameOf(other);
    }

    private boolean knowsNameOf(NodeSummary other) {
        return members.asMap().keySet().stream()
                .anyMatch(member -> member.fullName().equals(other.id.fullName()));
    }

    private boolean shouldJoinSide(NodeSummary other) {
        if (hasForgotten(other) != other.hasForgotten(this)) {
            return hasForgotten(other);
        }
        if (hasPurgedBeyond(other) != other.hasPurgedBeyond(this)) {
            return other.hasPurgedBeyond(this);
        }
        // The smaller side, so that the advice stays the same while its nodes move one by one.
        return Comparator.<NodeSummary>comparingInt(
                                node -> node.members.active().size())
                        .thenComparing(node -> node.members.active().toString())
                        .thenComparing(NodeSummary::id)
                        .compare(this, other)
                < 0;
    }
}
