package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader;
import java.util.List;

/**
 * Erases the beginning of each origin's log: records that all active members have, and records beyond the limits of
 * size and age.
 *
 * <p>Invariant: an own record that no other active member has is never erased. The records of all origins also stay
 * for consumers of events, so that each node can serve the changes of the whole cluster.
 */
final class Trimming {
    private final ReplicaId self;
    private final RetentionSettings settings;
    private final Rules rules;
    private final ShardReader store;
    private final Peers peers;
    private final RollbackDetector rollbacks;
    private long dueAt;

    Trimming(
            ReplicaId self,
            RetentionSettings settings,
            Rules rules,
            ShardReader store,
            Peers peers,
            RollbackDetector rollbacks) {
        this.self = self;
        this.settings = settings;
        this.rules = rules;
        this.store = store;
        this.peers = peers;
        this.rollbacks = rollbacks;
    }

    /** Trims all logs if the pause is over. */
    void tick(StepState step) {
        if (step.now.ticks() < dueAt) {
            return;
        }
        dueAt = step.now.ticks() + settings.everyMillis();
        for (ReplicaId origin : step.applied.asMap().keySet()) {
            LogExtent extent = store.logExtent(origin);
            if (extent.firstSeq() > 0) {
                Log log = new Log(origin, extent, step.applied.seq(origin), step.now.wallMicros());
                long last = origin.equals(self) ? ownLast(log) : othersLast(step, log);
                if (last >= extent.firstSeq()) {
                    step.trims.put(origin, last);
                }
            }
        }
    }

    private long othersLast(StepState step, Log log) {
        long everyoneHas = log.end;
        for (ReplicaId member : step.members.active()) {
            if (!member.equals(self)) {
                everyoneHas = Math.min(everyoneHas, peers.acked(member).seq(log.origin));
            }
        }
        return last(log, everyoneHas, log.end);
    }

    /** Counts only members that were seen to have this log, with the same chain; another branch does not count. */
    private long ownLast(Log log) {
        return last(log, rollbacks.everyoneHas(), rules.mayTrimOwn(rollbacks.someoneHas(), log.end));
    }

    /**
     * The last record that neither consumers of events nor members need.
     *
     * @param atLimits the last record that may go although a member lacks it
     */
    private long last(Log log, long everyoneHas, long atLimits) {
        long needless =
                Math.max(everyoneHas, Math.min(atLimits, log.beyond(settings.logBytes(), settings.logMillis())));
        return Math.min(needless, log.beyond(settings.eventBytes(), settings.eventMillis()));
    }

    /** One origin's log during one trim. */
    private final class Log {
        private final ReplicaId origin;
        private final LogExtent extent;
        private final long end;
        private final long wallMicros;

        private Log(ReplicaId origin, LogExtent extent, long end, long wallMicros) {
            this.origin = origin;
            this.extent = extent;
            this.end = end;
            this.wallMicros = wallMicros;
        }

        /**
         * The number of the last record beyond one of two limits; the number before the first record if there is none.
         */
        private long beyond(long bytes, long millis) {
            return Math.max(beyondBytes(bytes), beyondAge(millis));
        }

        /** Assumes that all records have the same size. The next trim corrects the error. */
        private long beyondBytes(long bytes) {
            long surplus = extent.bytes() - bytes;
            if (surplus <= 0) {
                return extent.firstSeq() - 1;
            }
            long records = end - extent.firstSeq() + 1;
            return extent.firstSeq() - 1 + (long) ((double) records * surplus / extent.bytes());
        }

        /** Binary search, as the times of records rise. */
        private long beyondAge(long millis) {
            long cutMicros = wallMicros - 1_000 * millis;
            long old = extent.firstSeq() - 1;
            long young = end + 1;
            if (young - old > 1 && !isOlder(extent.firstSeq(), cutMicros)) {
                return old;
            }
            while (young - old > 1) {
                long middle = old + (young - old) / 2;
                if (isOlder(middle, cutMicros)) {
                    old = middle;
                } else {
                    young = middle;
                }
            }
            return old;
        }

        /** An unreadable record counts as old as the next readable one, so that it is trimmed with its neighbors. */
        private boolean isOlder(long seq, long cutMicros) {
            for (long next = seq; next <= end; next++) {
                List<StoredRecord> found = store.records(origin, next - 1, 1);
                try {
                    return !found.isEmpty()
                            && RecordReader.read(found.get(0)).committedAt().micros() < cutMicros;
                } catch (IllegalArgumentException unreadable) {
                    // Whoever needs the record's content reports it.
                }
            }
            return false;
        }
    }
}
