package dev.likewise.replication.link;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The member table that this node reports. Only this node may change its own addresses and runs in it. */
final class Membership {
    private final ReplicaId self;
    private final ClusterMember addresses;
    private final long run;
    private MemberTable table;
    private MemberTable announced;

    /**
     * @param addresses the addresses of this replica; this class chooses their version
     * @param durable the table in the store, in which the current run has begun
     */
    Membership(ReplicaId self, ClusterMember addresses, MemberTable durable) {
        this.self = self;
        this.addresses = addresses;
        this.run = durable.get(self).runs().current();
        this.announced = durable;
        this.table = withOwnEntry(durable);
    }

    MemberTable table() {
        return table;
    }

    /** Replaces the table with one into which the current table has already been merged. Members of other cells are retired. */
    void update(MemberTable merged) {
        // Each tick calls this with an unchanged table.
        if (!merged.equals(table)) {
            table = withOwnEntry(merged);
            for (ReplicaId member : table.active()) {
                if (table.hasLeft(member) && !member.equals(self)) {
                    table = table.with(member, table.get(member).asRetired());
                }
            }
        }
    }

    /** Makes this run the successor of everything that a peer knows of this replica, which is more than its store has. */
    void claim(NodeSummary peer, HybridTimestamp now) {
        RunHistory latest = table.with(self, peer.members().get(self)).get(self).runs();
        table = table.withRuns(self, latest.supersededBy(run, HybridTimestamp.max(now, peer.heardUntil(self))));
    }

    /** Records that this store is a copy, so that no member takes it for the original, even after a restart. */
    void detach() {
        table = table.withRuns(self, table.get(self).runs().detached());
    }

    /** The cell of this node. */
    String cell() {
        return addresses.cell();
    }

    /** Returns the addresses of the members whose cells have left. */
    Stream<String> separatedAddresses() {
        return table.retired().stream().filter(table::hasLeft).flatMap(member -> table.get(member).gossip().stream());
    }

    /** Returns the table if it has changed since the last call, or since startup. */
    Optional<MemberTable> pollChange() {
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

    private MemberTable withOwnEntry(MemberTable received) {
        RunHistory runs = received.get(self).runs();
        // A peer that has accepted this run may remember one that started later, by a clock that was ahead.
        MemberTable running =
                runs.current() == run ? received : received.withRuns(self, runs.then(run, HybridTimestamp.ZERO));
        return running.with(self, withCurrentAddresses(received.get(self), addresses));
    }

    /** Returns this node's entry, with an incremented version if its addresses changed and the version can grow. */
    private static ClusterMember withCurrentAddresses(ClusterMember known, ClusterMember now) {
        boolean same = known.gossip().equals(now.gossip())
                && known.http().equals(now.http())
                && known.cell().equals(now.cell());
        if (same || known.addressVersion() == Long.MAX_VALUE) {
            return known;
        }
        return new ClusterMember(known.addressVersion() + 1, now.gossip(), now.http(), known.retired(), now.cell());
    }
}
