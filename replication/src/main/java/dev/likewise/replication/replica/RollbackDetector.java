package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Outcome.Fault;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRecord;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the own log with the positions that peers know of it. A peer may know a record after the end, or another
 * chain at the same number. Then this disk was rolled back or copied, and the node must start over.
 *
 * <p>The class also tracks how much of the own log each member has with the right chain. It cannot compare positions
 * whose records are trimmed.
 */
final class RollbackDetector {
    /** The chains of this many recent own records are kept in memory. */
    private static final int RECENT = 1 << 9;

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private final long[] chains = new long[RECENT];

    /** The last position of each peer that matched the own log. */
    private final Map<ReplicaId, LogPosition> agreed = new TreeMap<>();

    private Set<ReplicaId> others = Set.of();
    private LogPosition end;
    private long firstRecent;

    /** The cached result of {@link #shared()}. */
    private long shared;

    /**
     * @param end where the own log ends in the store
     */
    RollbackDetector(ReplicaId self, Rules rules, ShardReader store, LogPosition end) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.firstRecent = end.seq();
        sealed(end);
    }

    /** Takes a new member table. */
    void members(MemberTable table) {
        others = new TreeSet<>(table.active());
        others.remove(self);
        share();
    }

    private void share() {
        shared = rules.shared(others.stream().mapToLong(this::agreedSeq));
    }

    /** Notes a new own record. */
    void sealed(LogPosition position) {
        chains[slot(position.seq())] = position.chain();
        end = position;
        firstRecent = Math.max(firstRecent, position.seq() - RECENT + 1);
    }

    private static int slot(long seq) {
        return (int) (seq % RECENT);
    }

    /** A peer has the own log up to this position. */
    void has(StepState step, ReplicaId peer, LogPosition position) {
        if (position.seq() > 0 && !position.equals(agreed.get(peer)) && agrees(step, peer, position)) {
            agreed.put(peer, position);
            share();
        }
    }

    /** A peer knows of this position in the own log, but may not have its record. */
    void heard(StepState step, ReplicaId peer, LogPosition position) {
        if (position.seq() > 0) {
            agrees(step, peer, position);
        }
    }

    /** Whether the position is in the own log; false if its record is trimmed. A contradiction is a fault. */
    private boolean agrees(StepState step, ReplicaId peer, LogPosition known) {
        if (known.seq() > end.seq()) {
            if (rules.isBeyond(known.seq(), end.seq())) {
                lost(step, peer, "it has record " + known.seq() + " of this replica's log, which ends at " + end.seq());
            }
            return false;
        }
        OptionalLong chain = chainAt(known.seq());
        if (chain.isPresent() && rules.contradicts(known.chain(), chain.getAsLong())) {
            String here = "here is " + new LogPosition(known.seq(), chain.getAsLong());
            lost(step, peer, "it has " + known + " of this replica's log, " + here);
            return false;
        }
        return chain.isPresent();
    }

    private OptionalLong chainAt(long seq) {
        if (seq >= firstRecent) {
            return OptionalLong.of(chains[slot(seq)]);
        }
        return store.records(self, seq - 1, 1).stream()
                .limit(1)
                .mapToLong(StoredRecord::chain)
                .findFirst();
    }

    private void lost(StepState step, ReplicaId peer, String detail) {
        step.fault(Fault.Kind.LOG_LOST, peer, self, detail);
    }

    /** The last own record that at least one other active member has. Without other members: the end of the log. */
    long someoneHas() {
        return others.isEmpty()
                ? end.seq()
                : others.stream().mapToLong(this::agreedSeq).max().getAsLong();
    }

    /** The last own record that all other active members have. Without other members: the end of the log. */
    long everyoneHas() {
        return others.isEmpty()
                ? end.seq()
                : others.stream().mapToLong(this::agreedSeq).min().getAsLong();
    }

    private long agreedSeq(ReplicaId other) {
        return agreed.getOrDefault(other, LogPosition.START).seq();
    }

    /** The last own record that all other active members have. Without other members: 0. */
    long shared() {
        return shared;
    }
}
