package dev.likewise.node.ops.metrics;

import dev.likewise.node.runtime.engine.EngineListener;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Records the duration of commits and syncs, and the number of taps per commit. Thread-safe. */
final class StepTimers implements EngineListener {
    private static final double[] TAPS = {1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000};

    private final Timer commits;
    private final Timer syncs;
    private final DistributionSummary taps;

    StepTimers(MeterRegistry registry) {
        commits = timer("likewise.commit.duration", "Duration of one step's write to the store, for all its shards.")
                .register(registry);
        syncs = timer("likewise.sync.duration", "Duration of a sync, which makes writes durable.")
                .register(registry);
        taps = DistributionSummary.builder("likewise.commit.taps")
                .description("Number of taps per commit.")
                .serviceLevelObjectives(TAPS)
                .register(registry);
    }

    private static Timer.Builder timer(String name, String description) {
        Duration[] bounds = LongStream.of(
                        50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 1_000_000)
                .mapToObj(micros -> Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)))
                .toArray(Duration[]::new);
        return Timer.builder(name).description(description).serviceLevelObjectives(bounds);
    }

    @Override
    public void committed(long nanos, int count) {
        commits.record(nanos, TimeUnit.NANOSECONDS);
        taps.record(count);
    }

    @Override
    public void synced(long nanos) {
        syncs.record(nanos, TimeUnit.NANOSECONDS);
    }

    Optional<Double> meanCommitSeconds() {
        return meanSeconds(commits);
    }

    Optional<Double> meanSyncSeconds() {
        return meanSeconds(syncs);
    }

    private static Optional<Double> meanSeconds(Timer timer) {
        return timer.count() == 0 ? Optional.empty() : Optional.of(timer.mean(TimeUnit.SECONDS));
    }
}
