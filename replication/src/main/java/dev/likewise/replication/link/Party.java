package dev.likewise.replication.link;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One of the two nodes in a handshake, as its Hello describes it. The methods compare two parties without merging
 * anything (ADR 0047).
 *
 * @param members its table, which includes its own entry
 * @param shards its shards, by number
 * @param isDamaged whether its store is damaged. If it cannot even be opened, the shards look like a joining node's.
 */
record Party(ReplicaId id, MemberTable members, List<PeerView> shards, boolean isDamaged) {
    /** Orders stores by how much would be lost with them. Purges come first, because they cannot be recovered. */
    static final Comparator<Party> BY_PROGRESS = Comparator.comparing(Party::isComplete)
            .thenComparingLong(party -> party.sum(PeerView::purged))
            .thenComparingLong(party -> party.sum(PeerView::applied))
            .thenComparing(Party::id);

    static Party local(ReplicaId self, MemberTable members, List<ShardView> views, boolean isDamaged) {
        return new Party(
                self,
                members,
                views.stream()
                        .map(view -> new PeerView(
                                view.applied(), view.purged(), view.includedUntil(), view.pending(), Set.of(), false))
                        .toList(),
                isDamaged);
    }

    ClusterId cluster() {
        return members.cluster();
    }

    /** The node's {@code cell} setting. */
    String cell() {
        return members.get(id).cell();
    }

    /** Whether its initial sync is over. */
    boolean isComplete() {
        return shards.stream().noneMatch(PeerView::awaitsFirstSnapshot);
    }

    /** Whether it has accepted its own retirement, and is looking for a donor. */
    boolean isRetired() {
        return members.isRetired(id);
    }

    private long sum(Function<PeerView, VersionVector> vector) {
        return shards.stream()
                .flatMap(shard -> vector.apply(shard).asMap().values().stream())
                .mapToLong(LogPosition::seq)
                .sum();
    }

    boolean isStrangerTo(Party other) {
        return cluster().conflictsWith(other.cluster());
    }

    boolean isInAnotherCellThan(Party other) {
        return members.cell().isElsewhere(other.cell()) || other.members.cell().isElsewhere(cell());
    }

    /** Whether the cell map, as both know it, gives this node's cluster the cell of which the other's is a copy. */
    boolean ownsCellOf(Party other) {
        CellMap theirs = other.members.cell().map();
        return isStrangerTo(other)
                && isComplete()
                && !isDamaged
                && members.ownsCell()
                && members.cell().map().installation().equals(theirs.installation())
                && members.cell().with(theirs).owner().equals(cluster());
    }

    /** Names need to be unique only within a cell. */
    boolean hasNameOf(Party other) {
        return id.fullName().equals(other.id.fullName()) && cell().equals(other.cell());
    }

    private boolean isEmpty() {
        return !isDamaged && sum(PeerView::applied) == 0;
    }

    private boolean sharesDataWith(Party other) {
        return !isStrangerTo(other)
                || IntStream.range(0, shards.size())
                        .anyMatch(shard -> !Collections.disjoint(
                                shards.get(shard).applied().asMap().keySet(),
                                other.shards.get(shard).applied().asMap().keySet()));
    }

    /**
     * A cluster that was founded on a damaged store has the data of its predecessor, but none of its logs. The purges
     * of a related cluster have reached it only if they have waited for that store.
     */
    private boolean hasLeftBehind(Party other) {
        Set<ReplicaId> theirs = other.members.asMap().keySet();
        String founder = other.members
                .founderOf(other.cluster())
                .map(ReplicaId::fullName)
                .orElse("");
        return !Collections.disjoint(members.asMap().keySet(), theirs)
                && members.active().stream()
                        .noneMatch(member ->
                                theirs.contains(member) && member.fullName().equals(founder));
    }

    /** Whether this is the other's cluster, or one that was founded on a backup or a damaged store of it. */
    boolean continues(Party other) {
        return !isStrangerTo(other) || isRestoredFrom(other);
    }

    private boolean isRestoredFrom(Party other) {
        return members.founderOf(other.cluster()).isPresent();
    }

    /**
     * Whether this node has purged tombstones that the other never received. The other may then still have the removed
     * writes, which would return if this node took its snapshot.
     */
    boolean hasPurgedBeyond(Party other) {
        return isComplete()
                && other.isComplete()
                && (sharesDataWith(other) || hasLeftBehind(other))
                && IntStream.range(0, shards.size())
                        .anyMatch(shard -> !other.shards
                                .get(shard)
                                .applied()
                                .covers(shards.get(shard).purged()));
    }

    /** A joining node's own purges are in a quarantined store, and have not waited for the members that it had retired. */
    boolean mayUndoRemovalsByJoining(Party other) {
        return isComplete()
                ? hasPurgedBeyond(other)
                : members.isRetired(other.id) || (isDamaged && hasRetiredNodeOf(other));
    }

    /** A retired replica that finds only damaged members keeps its old store under an id that they do not know. */
    private boolean hasRetiredNodeOf(Party other) {
        List<ReplicaId> incarnations = members.asMap().keySet().stream()
                .filter(member -> member.fullName().equals(other.id.fullName()))
                .toList();
        return !incarnations.isEmpty() && incarnations.stream().allMatch(members::isRetired);
    }

    /** Whether each of two members has gone on without the other, so that neither can be told to start over. */
    boolean hasDivergedFrom(Party other) {
        return isComplete() && other.isComplete() && isAheadOf(other) && other.isAheadOf(this);
    }

    private boolean isAheadOf(Party other) {
        return members.isRetired(other.id) || hasPurgedBeyond(other) || isForgottenBy(other);
    }

    /** A peer can purge without knowing a member only if it has retired that member's donor, or was rolled back. */
    private boolean isForgottenBy(Party other) {
        return other.hasPurgedBeyond(this)
                && !other.members.asMap().containsKey(id)
                && members.retired().containsAll(other.members.retired());
    }

    /** Whether this node has a complete and current copy of the users that the other is to hold. */
    boolean canDonateTo(Party other) {
        return isComplete()
                && !isRetired()
                && !isInAnotherCellThan(other)
                && !other.ownsCellOf(this)
                && (isStrangerTo(other)
                        || other.members.cell().held().encloses(members.cell().held()));
    }

    /** Returns the other's earlier incarnations in this node's table that have announced an address. */
    Stream<ReplicaId> namesakesAt(String address, Party other) {
        return members.asMap().keySet().stream()
                .filter(member -> !member.equals(other.id)
                        && member.fullName().equals(other.id.fullName())
                        && members.get(member).gossip().contains(address));
    }

    /**
     * Whether this node has founded a cluster only because it lost its disk and had no peer to ask. It is the only
     * replica that this cluster ever had, which rules out a restore, and the other has reached it by dialing a member of
     * the same name. Once that member is retired, the machine may have been reused on purpose, so the node must also be
     * empty, and must have founded the other's cluster. A restored backup retires all members and has a new founder.
     */
    boolean hasLostItsDiskIn(Party other, String dialedAddress) {
        return members.asMap().size() == 1
                && cluster().equals(ClusterId.foundedBy(id))
                && members.cell().isNone()
                && !other.isRestoredFrom(this)
                && other.namesakesAt(dialedAddress, this)
                        .anyMatch(member -> other.members.isActive(member) || (isEmpty() && hasFounded(other)));
    }

    private boolean hasFounded(Party other) {
        return other.members
                .founderOf(other.cluster())
                .filter(founder -> founder.fullName().equals(id.fullName()) && other.members.isRetired(founder))
                .isPresent();
    }

    /** Whether to advise an operator that this side of a conflict joins the other. Never true of both sides. */
    boolean shouldJoin(Party other) {
        if (!other.canDonateTo(this) || !isComplete() || isDamaged || other.ownsCellOf(this)) {
            return other.canDonateTo(this);
        }
        if (isStrangerTo(other) && isEmpty() != other.isEmpty()) {
            return isEmpty();
        }
        if (isStrangerTo(other)) {
            return isRestoredFrom(other) != other.isRestoredFrom(this)
                    ? isRestoredFrom(other) && (!hasPurgedBeyond(other) || other.hasPurgedBeyond(this))
                    : isReinstalledIn(other) && !other.isReinstalledIn(this);
        }
        if (isForgottenBy(other) != other.isForgottenBy(this)) {
            return other.isForgottenBy(this);
        }
        if (hasPurgedBeyond(other) != other.hasPurgedBeyond(this)) {
            return other.hasPurgedBeyond(this);
        }
        // The smaller side, so that the advice stays the same while its nodes move one by one.
        return Comparator.<Set<ReplicaId>>comparingInt(Set::size)
                        .thenComparing(Object::toString)
                        .compare(members.active(), other.members.active())
                < 0;
    }

    private boolean isReinstalledIn(Party other) {
        return members.get(id).gossip().stream()
                .anyMatch(address -> other.namesakesAt(address, this).findAny().isPresent());
    }
}
