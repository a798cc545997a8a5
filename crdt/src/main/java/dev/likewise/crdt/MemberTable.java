package dev.likewise.crdt;

import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** All replicas that this node knows, also retired ones. Entries are never removed. Immutable, sorted by id. */
public final class MemberTable {
    /** No members. */
    public static final MemberTable EMPTY = new MemberTable(new TreeMap<>());

    private final NavigableMap<ReplicaId, Member> members;

    private MemberTable(NavigableMap<ReplicaId, Member> members) {
        this.members = members;
    }

    /** This table with one member merged in. */
    public MemberTable with(ReplicaId id, Member member) {
        NavigableMap<ReplicaId, Member> changed = new TreeMap<>(members);
        changed.merge(id, member, Member::merge);
        return new MemberTable(changed);
    }

    /** Merges the entries of each replica by {@link Member#merge}. */
    public static MemberTable merge(MemberTable a, MemberTable b) {
        NavigableMap<ReplicaId, Member> merged = new TreeMap<>(a.members);
        b.members.forEach((id, member) -> merged.merge(id, member, Member::merge));
        return new MemberTable(merged);
    }

    /** One member, {@link Member#UNKNOWN} if it is not in the table. */
    public Member get(ReplicaId id) {
        return members.getOrDefault(id, Member.UNKNOWN);
    }

    public boolean isRetired(ReplicaId id) {
        return get(id).retired();
    }

    /** Whether a replica is in the table and not retired. */
    public boolean isActive(ReplicaId id) {
        Member member = members.get(id);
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

    /** How many other active members have a replica's region and its cell. Only these keep its taps for good. */
    public long siblingsInCell(ReplicaId id) {
        return active().stream()
                .filter(other -> other.isSiblingOf(id) && get(other).cell().equals(get(id).cell()))
                .count();
    }

    /** The replicas that are not retired, sorted. */
    public Set<ReplicaId> active() {
        return ids(false);
    }

    /** The other active replicas with the region and the node name of this one, sorted. */
    public List<ReplicaId> namesakes(ReplicaId id) {
        return active().stream()
                .filter(other -> !other.equals(id)
                        && other.region().equals(id.region())
                        && other.node().equals(id.node()))
                .toList();
    }

    /**
     * The replica that finishes what this one has begun: itself, or the first active member if it is retired. Nodes
     * with different tables may disagree for a while, so the work must do no harm when it is done twice.
     */
    public ReplicaId heirOf(ReplicaId id) {
        return isRetired(id) ? active().stream().findFirst().orElse(id) : id;
    }

    /** Whether a cell has left this cluster in a division. */
    public boolean hasLeft(String cell) {
        return members.values().stream()
                .anyMatch(member -> member.left() && member.cell().equals(cell));
    }

    /** This table after a cell has left: all its members are retired here, at once. */
    public MemberTable without(String cell) {
        NavigableMap<ReplicaId, Member> changed = new TreeMap<>(members);
        changed.replaceAll((id, member) -> member.cell().equals(cell) ? member.asLeft() : member);
        return new MemberTable(changed);
    }

    /** The retired replicas, sorted. */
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

    /** All members; cannot be changed. */
    public NavigableMap<ReplicaId, Member> asMap() {
        return Collections.unmodifiableNavigableMap(members);
    }

    void writeTo(Canonical.Output out) {
        out.count(members.size());
        members.forEach((id, member) -> {
            out.replica(id);
            member.writeTo(out);
        });
    }

    static MemberTable readFrom(Canonical.Input in) {
        NavigableMap<ReplicaId, Member> read = new TreeMap<>();
        int n = in.count();
        for (int i = 0; i < n; i++) {
            ReplicaId id = in.replica();
            in.require(read.isEmpty() || read.lastKey().compareTo(id) < 0, "members out of order");
            read.put(id, Member.readFrom(in));
        }
        return new MemberTable(read);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MemberTable that && members.equals(that.members);
    }

    @Override
    public int hashCode() {
        return members.hashCode();
    }

    @Override
    public String toString() {
        return members.toString();
    }
}
