package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the local delta log with the positions that peers report for it. If a peer knows a delta beyond the end, or
 * a different chain at the same sequence number, this disk was rolled back or copied, and the node must re-bootstrap.
 *
 * <p>The class also tracks how much of the local log each member has with a matching chain. It cannot compare positions
 * whose deltas are trimmed.
 */
final class RollbackDetector {
    /** The chains of this many recent local deltas are kept in memory. */
    private static final int RECENT = 1 << 9;

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private final long[] chains = new long[RECENT];

    /** The last position of each peer that matched the local log. */
    private final Map<ReplicaId, LogPosition> agreed = new TreeMap<>();

    private Set<ReplicaId> others = Set.of();
    private LogPosition end;
    private long firstRecent;

    /**
     * @param end the end of the local log in the store
     */
    RollbackDetector(ReplicaId self, Rules rules, ShardReader store, LogPosition end) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.firstRecent = end.seq();
        sealed(end);
    }

    /** Handles a new member table. */
    void members(MemberTable table) {
        others = new TreeSet<>(table.active());
        others.remove(self);
    }

    /** Records a new local delta. */
    void sealed(LogPosition position) {
        chains[slot(position.seq())] = position.chain();
        end = position;
        firstRecent = Math.max(firstRecent, position.seq() - RECENT + 1);
    }

    private static int slot(long seq) {
        return (int) (seq % RECENT);
    }

    /** Checks and records the position up to which a peer has the local log. */
    void peerApplied(StepState step, ReplicaId peer, LogPosition position) {
        if (position.seq() > 0 && !position.equals(agreed.get(peer)) && agrees(step, peer, position)) {
            agreed.put(peer, position);
        }
    }

    /** Checks a position in the local log that a peer knows of, but whose delta it may not have. */
    void peerKnows(StepState step, ReplicaId peer, LogPosition position) {
        if (position.seq() > 0) {
            agrees(step, peer, position);
        }
    }

    /** Whether the position is in the local log; false if its delta is trimmed. A conflict is reported as a fault. */
    private boolean agrees(StepState step, ReplicaId peer, LogPosition known) {
        if (known.seq() > end.seq()) {
            if (rules.isBeyond(known.seq(), end.seq())) {
                reportLostLog(
                        step,
                        peer,
                        "it has delta " + known.seq() + " of this replica's log, which ends at " + end.seq());
            }
            return false;
        }
        OptionalLong chain = chainAt(known.seq());
        if (chain.isPresent() && rules.contradicts(known.chain(), chain.getAsLong())) {
            String here = "here is " + new LogPosition(known.seq(), chain.getAsLong());
            reportLostLog(step, peer, "it has " + known + " of this replica's log, " + here);
            return false;
        }
        return chain.isPresent();
    }

    private OptionalLong chainAt(long seq) {
        if (seq >= firstRecent) {
            return OptionalLong.of(chains[slot(seq)]);
        }
        return store.deltas(self, seq - 1, 1).stream()
                .limit(1)
                .mapToLong(StoredDelta::chain)
                .findFirst();
    }

    private void reportLostLog(StepState step, ReplicaId peer, String detail) {
        step.fault(ReplicaFault.Kind.LOG_LOST, peer, self, detail);
    }

    /** Returns the last local delta that any other active member has, or the end of the log if there is no other. */
    long ackedByAny() {
        return others.isEmpty()
                ? end.seq()
                : others.stream().mapToLong(this::agreedSeq).max().getAsLong();
    }

    /** Returns the last local delta that all other active members have, or the end of the log if there is no other. */
    long ackedByAll() {
        return others.isEmpty()
                ? end.seq()
                : others.stream().mapToLong(this::agreedSeq).min().getAsLong();
    }

    private long agreedSeq(ReplicaId other) {
        return agreed.getOrDefault(other, LogPosition.START).seq();
    }
}
