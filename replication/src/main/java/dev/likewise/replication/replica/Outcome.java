package dev.likewise.replication.replica;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Receipt;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a step: one commit, and effects that must wait until it is durable. See
 * {@link dev.likewise.replication.store}.
 *
 * @param commit the changes to write; empty if there are none
 * @param receipts of this step's taps and from siblings' records; the driver writes them atomically with the commit
 * @param replies the answers to the taps, in their order
 * @param sends messages to peers; the driver may drop them and must not block on them
 * @param counts the columns of the changed subjects, to publish
 * @param recount whether all published counts of the shard must be read again, because a snapshot was merged
 * @param ahead changed values of the count lane, to show with the columns; an empty vector removes a subject's values
 * @param view the shard's new state, for peers and operators
 * @param faults the problems that the step has found
 * @param tally numbers for metrics
 * @param unfinished whether long work remains; the driver should soon send an {@link Input.Proceed}
 */
public record Outcome(
        Optional<Commit> commit,
        List<Receipt> receipts,
        List<Reply> replies,
        List<Send> sends,
        Map<Subject, PnVector> counts,
        boolean recount,
        Map<Subject, PnVector> ahead,
        ShardView view,
        List<Fault> faults,
        Tally tally,
        boolean unfinished) {

    /**
     * The numbers of one step, for metrics.
     *
     * @param corrections changes of the own column that remote registers caused
     * @param served snapshots whose last chunk was sent; a repeated last chunk counts again
     * @param leftServing snapshots that the peer stopped fetching
     * @param merged snapshots that were completely merged
     * @param leftFetching snapshots that this shard stopped fetching
     */
    public record Tally(int corrections, int served, int leftServing, int merged, int leftFetching) {
        /** All zeros. */
        public static final Tally NONE = new Tally(0, 0, 0, 0, 0);
    }

    /** The answer to one tap. */
    public record Reply(Input.Tap tap, TapResult result) {}

    /** A message to one peer, for the same shard there. */
    public record Send(ReplicaId to, Message message) {}

    /** A problem with data from the peer {@code from}. It concerns the log or the data of {@code origin}. */
    public record Fault(Fault.Kind kind, ReplicaId from, ReplicaId origin, String detail) {
        /** What was wrong. */
        public enum Kind {
            /** A record does not continue the chain of its log. */
            CHAIN_BROKEN,
            /** A record that cannot be read. */
            RECORD_UNREADABLE,
            /** A stamp too far in the future to follow. */
            CLOCK_AHEAD,
            /**
             * A peer knows more or other records of this replica's log. An older disk was put back, or two nodes run on
             * copies of one disk.
             */
            LOG_LOST,
            /** A peer has purged tombstones that this replica never received, so it did not know this replica. */
            PURGED_BEYOND,
            /** A peer has another branch of the origin's log. The origin wrote both, and must be retired. */
            FORKED,
            /** A chunk of a snapshot that cannot be read. */
            SNAPSHOT_UNREADABLE,
            /** A peer has applied the same records but has different registers. */
            DIGEST_DIFFERS;

            /** Whether this replica cannot trust its disk any more and must start over. */
            public boolean isDoubt() {
                return this == LOG_LOST || this == PURGED_BEYOND;
            }
        }
    }

    /**
     * The result of a tap.
     *
     * @param kind what the tap did
     * @param register the register after the tap
     * @param before the register before the tap
     * @param columns the subject's columns in this shard right after the tap, with the values of the count lane
     */
    public record TapResult(TapResult.Kind kind, Register register, Register before, PnVector columns) {

        /** What a tap did. */
        public enum Kind {
            /** The tap changed the presence or the kind in the local register. */
            CHANGED,
            /** Presence and kind were already as wanted. Only the stamp or the body changed. */
            UNCHANGED,
            /** The register or the session has a newer tap, or the tap's change does not apply. Nothing was written. */
            SUPERSEDED,
            /**
             * The wall clock is outside 2020 to 2100, or no timestamp is left. Nothing was written. This also covers a
             * register whose credits are at their limit, which normal use never reaches.
             */
            CLOCK_REFUSED,
            /** The tap cannot be stamped within its {@link Fence}. Nothing was written. */
            FENCED
        }
    }
}
