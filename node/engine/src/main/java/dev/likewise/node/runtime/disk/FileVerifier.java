package dev.likewise.node.runtime.disk;

import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the store's table files with their checksums in the background, so that damage is found while another member
 * still has an intact copy. Thread-safe.
 */
public final class FileVerifier implements Monitored, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FileVerifier.class);

    private static final long BYTES_PER_SECOND = 16L << 20;
    /** For a pass that a peer is waiting for, or that follows an I/O error. */
    private static final long URGENT_BYTES_PER_SECOND = 128L << 20;

    private static final Duration INTERVAL_MAX = Duration.ofHours(1);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final Supplier<RocksNodeStore> store;
    private final long intervalMillis;
    private final LongSupplier ticks;
    private final Worker worker;
    private final Runnable wake;

    /** An urgent pass must begin at or after this tick. */
    private final AtomicLong wantedSince = new AtomicLong(Long.MIN_VALUE);
    /** When the last successful pass began. */
    private volatile long intactSince = Long.MIN_VALUE;

    private volatile long completedTicks;

    /**
     * @param store supplies the current store, which records the damage that is found
     * @param intervalMillis the time from one pass to the next, which is capped at an hour; 0 for urgent passes only
     * @param ticks monotonic milliseconds
     */
    public FileVerifier(
            Supplier<RocksNodeStore> store, long intervalMillis, LongSupplier ticks, Supervisor supervisor) {
        this.store = store;
        this.intervalMillis = Math.min(intervalMillis, INTERVAL_MAX.toMillis());
        this.ticks = ticks;
        this.completedTicks = ticks.getAsLong();
        this.worker = supervisor.worker("file-verifier");
        this.wake = worker.repeatOnDemand(Duration.ZERO, () -> {
            verifyIfDue();
            return false;
        });
    }

    /** Begins with a pass, because the files may have changed while the node was stopped. */
    public void start() {
        worker.repeat(Duration.ZERO, POLL_INTERVAL, this::verifyIfDue);
    }

    /** Returns whether a pass that began at or after this tick has found no damage, or else starts one. Never blocks. */
    public boolean isIntactSince(long since) {
        if (intactSince >= since) {
            return true;
        }
        wantedSince.accumulateAndGet(since, Math::max);
        wake.run();
        return false;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge(
                        "likewise_verification_age_seconds",
                        "Time since all table files last matched their checksums, or since startup.")
                .is(TimeUnit.MILLISECONDS.toSeconds(ticks.getAsLong() - completedTicks));
        out.gauge(
                        "likewise_verification_interval_seconds",
                        "The longest normal time between two verifications at the store's size; 0 if disabled.")
                .is(expectedInterval().toSeconds());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        double interval =
                check.metrics().value("likewise_verification_interval_seconds").orElse(0);
        double age = check.metrics().value("likewise_verification_age_seconds").orElse(0);
        if (interval > 0 && age > Threshold.VERIFICATION_AGE_INTERVALS.value() * interval) {
            check.raise(
                    Alert.VERIFICATION_OVERDUE,
                    "",
                    List.of(check.diskErrorStep()),
                    check.node(),
                    Formats.duration(age));
        }
    }

    /** Returns the longest normal time between passes at the store's current size, or zero if there are no regular ones. */
    private Duration expectedInterval() {
        return Duration.ofMillis(
                intervalMillis == 0
                        ? 0
                        : Math.max(INTERVAL_MAX.toMillis(), 1_000 * (store.get().diskBytes() / BYTES_PER_SECOND)));
    }

    private boolean isUrgent() {
        if (store.get().pollSuspicion()) {
            wantedSince.accumulateAndGet(ticks.getAsLong(), Math::max);
        }
        return wantedSince.get() > intactSince;
    }

    private void verifyIfDue() throws IOException {
        boolean urgent = isUrgent();
        long begun = ticks.getAsLong();
        try {
            boolean due = urgent || (intervalMillis > 0 && begun - intervalMillis >= intactSince);
            if (due && store.get().files().verify(bytes -> pause(bytes, urgent))) {
                intactSince = begun;
                completedTicks = ticks.getAsLong();
            }
        } catch (IllegalStateException e) {
            LOG.debug("The pass has given way to an urgent one, or the store is closed", e);
        }
    }

    private void pause(int bytes, boolean urgent) {
        if (!urgent && isUrgent()) {
            throw new CancellationException();
        }
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(bytes) / (urgent ? URGENT_BYTES_PER_SECOND : BYTES_PER_SECOND));
    }

    @Override
    public void close() {
        worker.cancel();
    }
}
