package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.Stamp;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Counters of the engine, for metrics and for draining at shutdown. Thread-safe. */
public final class EngineCounters {
    final LongAdder writesAccepted = new LongAdder();
    final LongAdder writesDurableOnNode = new LongAdder();
    final LongAdder writesDurableInRegion = new LongAdder();
    final LongAdder writesFailed = new LongAdder();
    final LongAdder writesShed = new LongAdder();
    final LongAdder commits = new LongAdder();
    final LongAdder syncs = new LongAdder();
    final LongAdder countHits = new LongAdder();
    final LongAdder countMisses = new LongAdder();
    private final LongAdder toggles = new LongAdder();
    private final LongAdder corrections = new LongAdder();
    private final LongAdder snapshotsServed = new LongAdder();
    private final LongAdder snapshotsAbortedServing = new LongAdder();
    private final LongAdder snapshotsMerged = new LongAdder();
    private final LongAdder snapshotsAbortedFetching = new LongAdder();
    private final LongAdder[] shardWrites;
    private final LongAdder hashed = new LongAdder();

    /** For each shard, the wall time at which its last anti-entropy pass ended; 0 if it has nothing to compare. */
    private final AtomicLongArray comparedAt;

    final StepObserver observer;

    EngineCounters(int shards, StepObserver observer) {

        comparedAt = new AtomicLongArray(shards);
        this.observer = observer;
        shardWrites = Stream.generate(LongAdder::new).limit(shards).toArray(LongAdder[]::new);
    }

    /** Records the durable step of one shard. Called only by the group commit. */
    void recordStep(StepOutcome outcome) {
        shardWrites[outcome.view().shard()].add(outcome.replies().size());
        for (StepOutcome.WriteReply reply : outcome.replies()) {
            if (isToggle(reply.result())) {
                toggles.increment();
            }
        }
        StepOutcome.StepCounts counts = outcome.tally();
        if (!counts.equals(StepOutcome.StepCounts.NONE)) {
            corrections.add(counts.corrections());
            snapshotsServed.add(counts.served());
            snapshotsAbortedServing.add(counts.abortedServing());
            snapshotsMerged.add(counts.merged());
            snapshotsAbortedFetching.add(counts.abortedFetching());
            hashed.add(counts.hashed());
        }
        outcome.commit()
                .ifPresent(commit ->
                        comparedAt.set(commit.shard(), commit.state().pass().endedMillis()));
    }

    private static boolean isToggle(WriteResult result) {
        return result.kind() == WriteResult.WriteResultKind.CHANGED
                && !result.before().stamp().equals(Stamp.NEVER);
    }

    /** Writes that were accepted into a mailbox. */
    public long writesAccepted() {
        return writesAccepted.sum();
    }

    /** Writes that completed with a result. */
    public long writesAcknowledged() {
        return writesDurableOnNode.sum() + writesDurableInRegion.sum();
    }

    /** Writes that completed with this durability. */
    public long writesAcknowledged(Durability durability) {
        return (durability == Durability.REGION ? writesDurableInRegion : writesDurableOnNode).sum();
    }

    /** Writes that were accepted but then failed. */
    public long writesFailed() {
        return writesFailed.sum();
    }

    /** Writes that were rejected because a mailbox was full or overloaded. */
    public long writesShed() {
        return writesShed.sum();
    }

    /** The number of shards. */
    public int shards() {
        return shardWrites.length;
    }

    /** Durable writes in one shard, regardless of their result. */
    public long shardWrites(int shard) {
        return shardWrites[shard].sum();
    }

    /** Writes that changed a register that had been written before, such as an unlike after a like. */
    public long toggles() {
        return toggles.sum();
    }

    /** Changes that this replica made to a credit without a local write. */
    public long corrections() {
        return corrections.sum();
    }

    /** Snapshots sent to peers; see {@link StepOutcome.StepCounts}. */
    public long snapshotsServed() {
        return snapshotsServed.sum();
    }

    /** Outgoing snapshots that the peer stopped fetching. */
    public long snapshotsAbortedServing() {
        return snapshotsAbortedServing.sum();
    }

    /** Incoming snapshots that were merged. */
    public long snapshotsMerged() {
        return snapshotsMerged.sum();
    }

    /** Incoming snapshots that were aborted before they were complete. */
    public long snapshotsAbortedFetching() {
        return snapshotsAbortedFetching.sum();
    }

    /** When the shard that has waited longest completed its last anti-entropy pass; empty if none needs one. */
    public Optional<Instant> comparedAt() {
        return IntStream.range(0, comparedAt.length())
                .mapToLong(comparedAt::get)
                .filter(millis -> millis != 0)
                .mapToObj(Instant::ofEpochMilli)
                .min(Comparator.naturalOrder());
    }

    /** Registers that anti-entropy has hashed. */
    public long hashedRegisters() {
        return hashed.sum();
    }

    /** Counter reads that were served from memory. */
    public long countHits() {
        return countHits.sum();
    }

    /** Counter reads that went to the store. */
    public long countMisses() {
        return countMisses.sum();
    }

    /** Commits to the store. One commit covers all shards of a writer's step. */
    public long commits() {
        return commits.sum();
    }

    /** Syncs of the store. */
    public long syncs() {
        return syncs.sum();
    }

    /** Returns whether every accepted write has completed. Reliable only while new writes are rejected. */
    boolean allWritesCompleted() {
        // Read the completions first, so that a write that arrives between the two reads counts as in flight.
        long completed = writesAcknowledged() + writesFailed.sum();
        return writesAccepted.sum() <= completed;
    }

    /** Receives the latencies of the write path. Called by the writers, so it must not block. */
    public interface StepObserver {

        /**
         * Called when a writer has committed a step to the store.
         *
         * @param nanos the duration of the commit
         * @param writes the number of writes in the step, which may be 0
         */
        void committed(long nanos, int writes);

        /**
         * Called when the group commit has made commits durable.
         *
         * @param nanos the duration of the sync
         */
        void synced(long nanos);
    }
}
