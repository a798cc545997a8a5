package dev.likewise.replication.replica;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a step: one commit, and effects that must wait until it is durable. See
 * {@link dev.likewise.replication.store}.
 *
 * @param commit the changes to write; empty if there are none
 * @param idempotencyRecords from this step's writes and from siblings' deltas; the driver writes them atomically with
 *     the commit
 * @param replies the responses to the writes, in order
 * @param sends messages to peers; the driver may drop them and must not block on them
 * @param counts the PN-counters of the changed subjects, whose watchers must be notified
 * @param recount whether watchers must read all counts of the shard again, because a snapshot was merged
 * @param laneEntries changed count lane values, to overlay on the counters; an empty vector removes a subject's values
 * @param view the shard's new state, for peers and operators
 * @param faults the problems that the step has detected
 * @param tally statistics for metrics
 * @param unfinished whether background work remains, so that the driver should soon send an {@link Input.Proceed}
 */
public record StepOutcome(
        Optional<Commit> commit,
        List<IdempotencyRecord> idempotencyRecords,
        List<WriteReply> replies,
        List<Send> sends,
        Map<Subject, PnVector> counts,
        boolean recount,
        Map<Subject, PnVector> laneEntries,
        ShardView view,
        List<ReplicaFault> faults,
        Counts tally,
        boolean unfinished) {

    /**
     * The statistics of one step, for metrics.
     *
     * @param corrections changes of a local counter entry that were caused by remote registers
     * @param served snapshots whose last chunk was sent; a repeated last chunk counts again
     * @param abortedServing snapshots that the peer stopped fetching
     * @param merged snapshots that were completely merged
     * @param abortedFetching snapshots that this shard stopped fetching
     * @param hashed registers that anti-entropy has hashed
     */
    public record Counts(int corrections, int served, int abortedServing, int merged, int abortedFetching, int hashed) {
        /** All zeros. */
        public static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0);
    }

    /** The response to one write. */
    public record WriteReply(Input.LocalWrite write, WriteResult result) {}

    /** A message to the same shard of one peer. */
    public record Send(ReplicaId to, Message message) {}

    /** A problem with data from the peer {@code from}. It concerns the log or the data of {@code origin}. */
    public record ReplicaFault(ReplicaFault.Kind kind, ReplicaId from, ReplicaId origin, String detail) {
        /** What was wrong. */
        public enum Kind {
            /** A delta does not extend the hash chain of its log. */
            CHAIN_BROKEN,
            /** A delta cannot be decoded. */
            DELTA_UNREADABLE,
            /** A timestamp exceeds the maximum clock drift. */
            CLOCK_AHEAD,
            /**
             * A peer knows of more or different deltas in this replica's log. Either the disk was rolled back, or two
             * nodes run on copies of one disk.
             */
            LOG_LOST,
            /** A peer has purged tombstones that this replica never received, so it did not know of this replica. */
            PURGED_BEYOND,
            /** A peer has a different branch of the origin's log. The origin wrote both, and must be retired. */
            FORKED,
            /** A snapshot chunk cannot be decoded. */
            SNAPSHOT_UNREADABLE,
            /** Anti-entropy found a peer that has applied the same deltas but has different registers. */
            DIGEST_DIFFERS,
            /** A counter entry was wrong, here or on the peer, and has been repaired. */
            COUNT_REPAIRED;

            /** Whether this replica can no longer trust its store, and must quarantine it and re-bootstrap. */
            public boolean requiresQuarantine() {
                return this == LOG_LOST || this == PURGED_BEYOND;
            }
        }
    }

    /**
     * The result of a write.
     *
     * @param kind what the write did
     * @param register the register after the write
     * @param before the register before the write
     * @param counterEntries the subject's PN-counter in this shard right after the write, including count lane values
     */
    public record WriteResult(
            WriteResult.Kind kind, LwwRegister register, LwwRegister before, PnVector counterEntries) {

        /** What a write did. */
        public enum Kind {
            /** The write changed the presence or the kind of the local register. */
            CHANGED,
            /** Presence and kind already had the requested values. Only the stamp or the body changed. */
            UNCHANGED,
            /** The register or the session has a newer write, or the change does not apply. Nothing was written. */
            SUPERSEDED,
            /** The wall clock is outside 2020 to 2100. Nothing was written. */
            CLOCK_REJECTED,
            /** The stated time is so old that a newer unlike may have been purged. Nothing was written. */
            EXPIRED,
            /** The register's credits or timestamp are at their limit, which normal use never reaches. Nothing was written. */
            REGISTER_FULL,
            /** The write cannot be stamped within its {@link Fence}. Nothing was written. */
            FENCED,
            /** The register belongs to another cell. Nothing was written. */
            MISDIRECTED;

            /** Whether the replica has rejected the write, so that its idempotency key is not recorded. */
            public boolean isRejection() {
                return this != CHANGED && this != UNCHANGED && this != SUPERSEDED;
            }
        }
    }
}
