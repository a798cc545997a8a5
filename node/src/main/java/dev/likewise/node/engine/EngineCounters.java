package dev.likewise.node.engine;

import dev.likewise.crdt.Stamp;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counters of the write path, for metrics and for the drain at the stop. Safe for all threads. */
public final class EngineCounters {
    final LongAdder tapsTaken = new LongAdder();
    final LongAdder tapsOnNode = new LongAdder();
    final LongAdder tapsInRegion = new LongAdder();
    final LongAdder tapsFailed = new LongAdder();
    final LongAdder tapsShed = new LongAdder();
    final LongAdder commits = new LongAdder();
    final LongAdder syncs = new LongAdder();
    final LongAdder countHits = new LongAdder();
    final LongAdder countMisses = new LongAdder();
    private final LongAdder toggles = new LongAdder();
    private final LongAdder corrections = new LongAdder();
    private final LongAdder snapshotsServed = new LongAdder();
    private final LongAdder snapshotsLeftServing = new LongAdder();
    private final LongAdder snapshotsMerged = new LongAdder();
    private final LongAdder snapshotsLeftFetching = new LongAdder();
    private final LongAdder[] shardTaps;
    volatile StepObserver observer = StepObserver.NONE;

    /** @param shards the number of shards */
    EngineCounters(int shards) {
        shardTaps = Stream.generate(LongAdder::new).limit(shards).toArray(LongAdder[]::new);
    }

    /** Counts a durable step of one shard. Only the sync stage uses this. */
    void durable(Outcome outcome) {
        shardTaps[outcome.view().shard()].add(outcome.replies().size());
        for (Outcome.Reply reply : outcome.replies()) {
            if (isToggle(reply.result())) {
                toggles.increment();
            }
        }
        Outcome.Tally tally = outcome.tally();
        if (!tally.equals(Outcome.Tally.NONE)) {
            corrections.add(tally.corrections());
            snapshotsServed.add(tally.served());
            snapshotsLeftServing.add(tally.leftServing());
            snapshotsMerged.add(tally.merged());
            snapshotsLeftFetching.add(tally.leftFetching());
        }
    }

    private static boolean isToggle(TapResult result) {
        return result.kind() == TapResult.Kind.CHANGED
                && !result.before().stamp().equals(Stamp.NEVER);
    }

    /** Taps that were taken. */
    public long tapsTaken() {
        return tapsTaken.sum();
    }

    /** Taps that were answered with a result. */
    public long tapsAnswered() {
        return tapsOnNode.sum() + tapsInRegion.sum();
    }

    /** Taps that were answered with this durability. */
    public long tapsAnswered(Durability durability) {
        return (durability == Durability.REGION ? tapsInRegion : tapsOnNode).sum();
    }

    /** Taps that were answered with a failure. */
    public long tapsFailed() {
        return tapsFailed.sum();
    }

    /** Taps that were refused because a mailbox was full. */
    public long tapsShed() {
        return tapsShed.sum();
    }

    /** The number of shards. */
    public int shards() {
        return shardTaps.length;
    }

    /** Durable taps of a shard, whatever their result. */
    public long shardTaps(int shard) {
        return shardTaps[shard].sum();
    }

    /** Taps that changed an earlier tap of the same user on the same post. */
    public long toggles() {
        return toggles.sum();
    }

    /** How often this replica changed a credit without a tap. */
    public long corrections() {
        return corrections.sum();
    }

    /** Snapshots sent to peers, see {@link Outcome.Tally}. */
    public long snapshotsServed() {
        return snapshotsServed.sum();
    }

    /** Snapshots that peers stopped asking for. */
    public long snapshotsLeftServing() {
        return snapshotsLeftServing.sum();
    }

    /** Snapshots of peers that were merged. */
    public long snapshotsMerged() {
        return snapshotsMerged.sum();
    }

    /** Snapshots of peers that were abandoned before they were complete. */
    public long snapshotsLeftFetching() {
        return snapshotsLeftFetching.sum();
    }

    /** Reads of a subject's columns that found them in memory. */
    public long countHits() {
        return countHits.sum();
    }

    /** Reads of a subject's columns that went to the store. */
    public long countMisses() {
        return countMisses.sum();
    }

    /** Writes to the store, each for all shards of a step. */
    public long commits() {
        return commits.sum();
    }

    /** Syncs of the store. */
    public long syncs() {
        return syncs.sum();
    }

    /** Whether every tap is answered; reliable only while no new taps are taken. */
    boolean allAnswered() {
        // Sum the answers first: a tap between the two sums then counts as unanswered.
        long answered = tapsAnswered() + tapsFailed.sum();
        return tapsTaken.sum() <= answered;
    }

    /** Measures the write path. Called by writers and the sync stage, so it must not block. */
    public interface StepObserver {
        /** Measures nothing. */
        StepObserver NONE = new StepObserver() {
            @Override
            public void committed(long nanos, int taps) {}

            @Override
            public void synced(long nanos) {}
        };

        /**
         * A writer committed a step to the store.
         *
         * @param nanos the duration
         * @param taps the number of taps in the step, 0 or more
         */
        void committed(long nanos, int taps);

        /**
         * The sync stage made commits durable.
         *
         * @param nanos the duration
         */
        void synced(long nanos);
    }
}
