package dev.likewise.crdt;

import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * All replicas known to this node, including retired ones, with the {@link ClusterId} and the {@link CellState} of
 * their cluster. The table is a grow-only map CRDT whose entries are merged by {@link ClusterMember#merge}. Immutable,
 * and sorted by id.
 */
public final class MemberTable {
    /** No members. */
    public static final MemberTable EMPTY = new MemberTable(ClusterId.NONE, new TreeMap<>(), CellState.NONE);

    private final ClusterId cluster;
    private final NavigableMap<ReplicaId, ClusterMember> members;
    private final CellState cell;

    private MemberTable(ClusterId cluster, NavigableMap<ReplicaId, ClusterMember> members, CellState cell) {
        this.cluster = cluster;
        this.members = members;
        this.cell = cell;
    }

    /** Returns a copy with one member merged in. */
    public MemberTable with(ReplicaId id, ClusterMember member) {
        NavigableMap<ReplicaId, ClusterMember> changed = new TreeMap<>(members);
        changed.merge(id, member, ClusterMember::merge);
        return new MemberTable(cluster, changed, cell);
    }

    /** Returns a copy with a cluster's identity merged in. */
    public MemberTable with(ClusterId id) {
        return new MemberTable(ClusterId.merge(cluster, id), members, cell);
    }

    /** Returns a copy in which a replica is retired. */
    public MemberTable withRetired(ReplicaId id) {
        return with(id, get(id).asRetired());
    }

    /**
     * Returns the table of a new cluster that starts with a copy of this one's data. All earlier members are retired,
     * and lose their addresses, because the new cluster has not contacted any of them.
     */
    public MemberTable foundedBy(ReplicaId founder) {
        NavigableMap<ReplicaId, ClusterMember> former = new TreeMap<>(members);
        former.replaceAll((id, member) -> new ClusterMember(
                member.addressVersion(), List.of(), List.of(), true, member.cell(), member.synced(), member.runs()));
        former.put(founder, ClusterMember.UNKNOWN);
        return new MemberTable(ClusterId.foundedBy(founder), former, cell);
    }

    /** Returns a copy in which a replica's history is replaced instead of merged. Only that replica may do this. */
    public MemberTable withRuns(ReplicaId id, RunHistory runs) {
        NavigableMap<ReplicaId, ClusterMember> changed = new TreeMap<>(members);
        changed.put(id, get(id).with(runs));
        return new MemberTable(cluster, changed, cell);
    }

    /** Returns a copy in which a replica has completed its initial sync. */
    public MemberTable withSynced(ReplicaId id) {
        return with(id, get(id).asSynced());
    }

    /** Returns a copy with a cell state merged in. */
    public MemberTable with(CellState state) {
        return new MemberTable(cluster, members, CellState.merge(cell, state));
    }

    /**
     * Returns a member's table with a cell map of the same installation merged in; the cluster must be a cell. If the
     * map commits a split that this table knows and in which the member has voted, this is the member's cutover, after
     * which it holds only its own half.
     */
    public MemberTable withMap(CellMap map, ReplicaId self) {
        CellState next = cell.with(map);
        UserRange held = cell.held();
        return with(cell.receiver()
                .filter(receiver -> hasNodeOfNewCell(receiver.name()))
                .flatMap(receiver -> next.map().entry(next.nameOf(receiver.name())))
                .filter(entry -> entry.from() == held.middle() && entry.voters().contains(self.toString()))
                .map(entry -> entry.name().equals(get(self).cell())
                        ? next.narrowedTo(entry.name(), held.halfWith(held.middle()))
                        : next.narrowedTo(cell.name(), held.halfWith(held.from())))
                .orElse(next));
    }

    /**
     * Returns whether a node has joined this cluster in order to become another cell. No map makes a member drop users
     * without one, because gateways relay maps and could invent them, whereas only an operator can start a node.
     */
    public boolean hasNodeOfNewCell(String name) {
        return !name.equals(cell.name())
                && active().stream()
                        .map(this::get)
                        .anyMatch(member ->
                                member.addressVersion() > 0 && member.cell().equals(name));
    }

    public ClusterId cluster() {
        return cluster;
    }

    /** Returns the founder of this cluster, or of a cluster from whose backup it descends; empty for any other. */
    public Optional<ReplicaId> founderOf(ClusterId id) {
        return members.keySet().stream()
                .filter(member -> ClusterId.foundedBy(member).equals(id))
                .findFirst();
    }

    public CellState cell() {
        return cell;
    }

    /** Returns whether this cluster is a cell, and the one that its map names. A restored copy of a cell is not. */
    public boolean ownsCell() {
        return !cell.isNone() && cell.owner().equals(cluster);
    }

    /** Merges the entries of each replica by {@link ClusterMember#merge}, and the cell states. */
    public static MemberTable merge(MemberTable a, MemberTable b) {
        NavigableMap<ReplicaId, ClusterMember> merged = new TreeMap<>(a.members);
        b.members.forEach((id, member) -> merged.merge(id, member, ClusterMember::merge));
        return new MemberTable(ClusterId.merge(a.cluster, b.cluster), merged, CellState.merge(a.cell, b.cell));
    }

    /** Returns one member, or {@link ClusterMember#UNKNOWN} if it is not in the table. */
    public ClusterMember get(ReplicaId id) {
        return members.getOrDefault(id, ClusterMember.UNKNOWN);
    }

    public boolean isRetired(ReplicaId id) {
        return get(id).retired();
    }

    /** Whether a replica is in the table and not retired. */
    public boolean isActive(ReplicaId id) {
        ClusterMember member = members.get(id);
        return member != null && !member.retired();
    }

    /** Whether a replica's region has another active member. */
    public boolean hasSiblingOf(ReplicaId id) {
        for (ReplicaId other : members.keySet()) {
            if (other.isSiblingOf(id) && isActive(other)) {
                return true;
            }
        }
        return false;
    }

    /** Counts the active members on other nodes of a replica's region and cell. Only these store its writes permanently. */
    public long siblingsInCell(ReplicaId id) {
        return active().stream()
                .filter(other -> !other.node().equals(id.node()))
                .filter(other -> other.isSiblingOf(id) && get(other).cell().equals(get(id).cell()))
                .count();
    }

    /** Returns the replicas that are not retired, sorted. */
    public Set<ReplicaId> active() {
        return ids(false);
    }

    /** Returns the other active replicas that have the same region, node name and cell, sorted. */
    public List<ReplicaId> otherIncarnations(ReplicaId id) {
        return active().stream()
                .filter(other -> !other.equals(id)
                        && other.fullName().equals(id.fullName())
                        && get(other).cell().equals(get(id).cell()))
                .toList();
    }

    /**
     * Returns the replica responsible for this one's unfinished work: itself, or the first active member if it is
     * retired. Nodes with different tables may temporarily disagree, so the work must be idempotent.
     */
    public ReplicaId successorOf(ReplicaId id) {
        return isRetired(id) ? active().stream().findFirst().orElse(id) : id;
    }

    /**
     * Whether a member belongs to another cell, normally since a split. It is retired here but remains active in its
     * own cluster, so it must not be told to re-bootstrap.
     */
    public boolean hasLeft(ReplicaId id) {
        return members.containsKey(id) && cell.isElsewhere(get(id).cell());
    }

    /** Returns the retired replicas, sorted. */
    public Set<ReplicaId> retired() {
        return ids(true);
    }

    private Set<ReplicaId> ids(boolean retired) {
        Set<ReplicaId> ids = new TreeSet<>();
        members.forEach((id, member) -> {
            if (member.retired() == retired) {
                ids.add(id);
            }
        });
        return Collections.unmodifiableSet(ids);
    }

    /** Returns an unmodifiable view of all members. */
    public NavigableMap<ReplicaId, ClusterMember> asMap() {
        return Collections.unmodifiableNavigableMap(members);
    }

    void writeTo(Canonical.Output out) {
        out.u64(cluster.value());
        out.varint(members.size());
        members.forEach((id, member) -> {
            out.replica(id);
            member.writeTo(out);
        });
        if (!cell.isNone()) {
            cell.writeTo(out);
        }
    }

    static MemberTable readFrom(Canonical.Input in) {
        ClusterId cluster = new ClusterId(in.u64());
        NavigableMap<ReplicaId, ClusterMember> read = new TreeMap<>();
        int n = in.count();
        for (int i = 0; i < n; i++) {
            ReplicaId id = in.replica();
            in.require(read.isEmpty() || read.lastKey().compareTo(id) < 0, "members out of order");
            read.put(id, ClusterMember.readFrom(in));
        }
        if (!in.hasMore()) {
            return new MemberTable(cluster, read, CellState.NONE);
        }
        CellState cell = CellState.readFrom(in);
        in.require(!cell.isNone(), "a cell without a name");
        return new MemberTable(cluster, read, cell);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MemberTable that
                && cluster.equals(that.cluster)
                && members.equals(that.members)
                && cell.equals(that.cell);
    }

    @Override
    public int hashCode() {
        return Objects.hash(cluster, members, cell);
    }

    @Override
    public String toString() {
        return members + " in cluster " + cluster + (cell.isNone() ? "" : " of " + cell);
    }
}
