package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.Stamp;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Counters of the engine, for metrics and for draining at shutdown. Thread-safe. */
final class EngineCounters implements Monitored {
    final LongAdder writesAccepted = new LongAdder();
    final EnumCounters<Durability> writesDurable = new EnumCounters<>(Durability.class);
    final LongAdder writesFailed = new LongAdder();
    final LongAdder writesShed = new LongAdder();
    final LongAdder commits = new LongAdder();
    final LongAdder syncs = new LongAdder();
    final LongAdder countLookups = new LongAdder();
    final LongAdder countMisses = new LongAdder();

    /** A prefetch counts a miss before its lookup is counted, which must not make the hits decrease. */
    private final AtomicLong countHits = new AtomicLong();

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

    EngineCounters(int shards) {

        comparedAt = new AtomicLongArray(shards);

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
        StepOutcome.Counts counts = outcome.tally();
        if (!counts.equals(StepOutcome.Counts.NONE)) {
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
        return result.kind() == WriteResult.Kind.CHANGED
                && !result.before().stamp().equals(Stamp.NEVER);
    }

    /** Writes that completed with a result. */
    long writesAcknowledged() {
        return writesDurable.total();
    }

    /** When the shard that has waited longest completed its last anti-entropy pass; empty if none needs one. */
    private Optional<Instant> comparedAt() {
        return IntStream.range(0, comparedAt.length())
                .mapToLong(comparedAt::get)
                .filter(millis -> millis != 0)
                .mapToObj(Instant::ofEpochMilli)
                .min(Comparator.naturalOrder());
    }

    /** Returns whether every accepted write has completed. Reliable only while new writes are rejected. */
    boolean allWritesCompleted() {
        // Read the completions first, so that a write that arrives between the two reads counts as in flight.
        long completed = writesAcknowledged() + writesFailed.sum();
        return writesAccepted.sum() <= completed;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        long misses = countMisses.sum();
        out.cache("counts", countHits.accumulateAndGet(countLookups.sum() - misses, Math::max), misses);
        out.counter("likewise_toggles_total", "Taps that reversed the same user's earlier tap on the same post.")
                .is(toggles.sum());
        MetricWriter.Metric taps =
                out.counter("likewise_shard_writes_total", "Writes that were made durable, by shard.");
        for (int shard = 0; shard < shardWrites.length; shard++) {
            taps.is(shardWrites[shard].sum(), "shard", Integer.toString(shard));
        }
        out.counter(
                        "likewise_corrections_total",
                        "Credits that this replica corrected because two regions counted the same like.")
                .is(corrections.sum());
        out.counter(
                        "likewise_snapshots_total",
                        "Shard snapshots sent to peers (source) or received from them (sink), by outcome.")
                .is(snapshotsServed.sum(), "role", "source", "outcome", "done")
                .is(snapshotsAbortedServing.sum(), "role", "source", "outcome", "abandoned")
                .is(snapshotsMerged.sum(), "role", "sink", "outcome", "done")
                .is(snapshotsAbortedFetching.sum(), "role", "sink", "outcome", "abandoned");
        MetricWriter.Metric durable = out.counter(
                "likewise_taps_durable_total", "Taps that this node accepted, by the durability in their response.");
        for (Durability level : Durability.values()) {
            durable.is(writesDurable.get(level), "durability", level.label());
        }
        out.counter("likewise_anti_entropy_rows_total", "Registers that anti-entropy has hashed.")
                .is(hashed.sum());
        out.gauge(
                        "likewise_anti_entropy_age_seconds",
                        "Longest time for which a shard has not completed a comparison with its peers.")
                .is(Math.max(0, comparedAt().map(out::secondsSince).orElse(0.0)));
    }

    @Override
    public void checkHealth(HealthCheck check) {
        List<MetricSample> writes = check.metrics().all("likewise_shard_writes_total");
        if (writes.stream().mapToDouble(check.metrics()::rate).sum()
                > Threshold.SHARD_IMBALANCE_TAPS_PER_SECOND.value()) {
            List<MetricSample> shards = writes.stream()
                    .sorted(Comparator.comparingDouble(check.metrics()::rate))
                    .toList();
            MetricSample busiest = shards.get(shards.size() - 1);
            // An idle shard means that too few posts are active to spread evenly.
            if (check.metrics().rate(shards.get(0)) > 0
                    && check.metrics().rate(busiest)
                            > Threshold.SHARD_IMBALANCE_FACTOR.value()
                                    * check.metrics().rate(shards.get(shards.size() / 2))) {
                String detail = check.machine().admin() + "/v1/trending lists the hottest posts.";
                check.raise(
                        Alert.SHARD_IMBALANCE,
                        detail,
                        List.of(check.latencyStep()),
                        busiest.label("shard"),
                        check.node());
            }
        }
    }
}
