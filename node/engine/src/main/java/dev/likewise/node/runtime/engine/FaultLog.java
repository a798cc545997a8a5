package dev.likewise.node.runtime.engine;

import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.LogThrottle;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the faults of peers. Logs at most one line per kind every ten seconds, because a peer with a wrong
 * clock causes thousands of faults. One thread reports faults, and any thread may read the counts.
 */
final class FaultLog implements Monitored {
    private static final Logger LOG = LoggerFactory.getLogger(FaultLog.class);

    private final LogThrottle<ReplicaFault.Kind> throttle;
    private final EnumCounters<ReplicaFault.Kind> counts = new EnumCounters<>(ReplicaFault.Kind.class);
    private final Map<ReplicaFault.Kind, Long> suppressed = new EnumMap<>(ReplicaFault.Kind.class);

    FaultLog(SystemClock clock) {
        throttle = new LogThrottle<>(Duration.ofSeconds(10), () -> TimeUnit.MILLISECONDS.toNanos(clock.ticks()));
    }

    void report(int shard, ReplicaFault fault) {
        counts.count(fault.kind());
        if (!throttle.shouldLog(fault.kind())) {
            suppressed.merge(fault.kind(), 1L, Long::sum);
            return;
        }
        Long skipped = suppressed.remove(fault.kind());
        LOG.warn(
                "{} in shard {} from {}, log of {}: {}{}",
                fault.kind(),
                shard,
                fault.from(),
                fault.origin(),
                fault.detail(),
                skipped == null ? "" : " (and " + skipped + " more since the last message)");
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.counter(
                        "likewise_digest_mismatches_total",
                        "Buckets of registers that differed from a peer's after applying the same deltas.")
                .is(counts.get(ReplicaFault.Kind.DIGEST_DIFFERS));
        out.counter(
                        "likewise_count_repairs_total",
                        "Repairs of wrong counter entries. One repair may cover many posts.")
                .is(counts.get(ReplicaFault.Kind.COUNT_REPAIRED));
        out.counter("likewise_peer_faults_total", "Protocol violations by peers that this node rejected.")
                .each("kind", counts);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        Step audit = check.machine().likewise("check all data:", "cluster audit");
        if (check.metrics().hasIncreased("likewise_count_repairs_total", Alert.DIGEST_MISMATCH_WINDOW)) {
            check.raise(Alert.COUNT_REPAIRED, "Search the log for COUNT_REPAIRED.", List.of(audit), check.node());
        }
        if (check.metrics().hasIncreased("likewise_digest_mismatches_total", Alert.DIGEST_MISMATCH_WINDOW)) {
            check.raise(
                    Alert.DIGEST_MISMATCH,
                    "Search the log for DIGEST_DIFFERS to find the peer.",
                    List.of(audit),
                    check.node());
        }
    }
}
