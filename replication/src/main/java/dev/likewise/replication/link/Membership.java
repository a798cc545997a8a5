package dev.likewise.replication.link;

import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The member table that this node reports. Only this node decides about its own addresses in it. */
final class Membership {
    private final ReplicaId self;
    private final Member addresses;
    private MemberTable table;
    private MemberTable announced;

    /**
     * @param addresses the addresses of this replica; this class chooses their version
     * @param durable the table in the store
     */
    Membership(ReplicaId self, Member addresses, MemberTable durable) {
        this.self = self;
        this.addresses = addresses;
        this.announced = durable;
        this.table = withOwn(durable);
    }

    MemberTable table() {
        return table;
    }

    /** Takes a table into which the current one is already merged. */
    void take(MemberTable merged) {
        // Each tick calls this with an unchanged table.
        if (!merged.equals(table)) {
            table = withOwn(merged);
            // A member may become known after its cell has left.
            table.asMap().values().stream()
                    .filter(Member::left)
                    .map(Member::cell)
                    .distinct()
                    .forEach(cell -> table = table.without(cell));
        }
    }

    /** The cell of this node. */
    String cell() {
        return addresses.cell();
    }

    /** The addresses of the members whose cells have left. */
    Stream<String> ofThoseWhoLeft() {
        return table.asMap().values().stream().filter(Member::left).flatMap(member -> member.gossip().stream());
    }

    /** The table, if it has changed since the last call or since the start. */
    Optional<MemberTable> news() {
        if (table.equals(announced)) {
            return Optional.empty();
        }
        announced = table;
        return Optional.of(table);
    }

    /** The addresses of all other active members, sorted. */
    NavigableSet<String> dialable() {
        NavigableSet<String> dialable = new TreeSet<>();
        table.asMap().forEach((replica, member) -> {
            if (!replica.equals(self) && !member.retired()) {
                dialable.addAll(member.gossip());
            }
        });
        return dialable;
    }

    private MemberTable withOwn(MemberTable heard) {
        return heard.with(self, aged(heard.get(self), addresses));
    }

    /** The own entry. If the table has other addresses, raises the version, unless it is already the largest. */
    private static Member aged(Member known, Member now) {
        boolean same = known.gossip().equals(now.gossip())
                && known.http().equals(now.http())
                && known.cell().equals(now.cell());
        if (same || known.addressVersion() == Long.MAX_VALUE) {
            return known;
        }
        return new Member(
                known.addressVersion() + 1, now.gossip(), now.http(), known.retired(), now.cell(), known.left());
    }
}
