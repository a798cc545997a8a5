package dev.likewise.node.budget;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.github.bucket4j.Bucket;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the CPU time that each address takes from the event loops. Request rate limits cannot do that, because TLS
 * handshakes, protocol frames and rejected requests cost time too. Measuring the time covers all of these, including
 * the kinds that nobody has thought of. Thread-safe.
 */
public final class CpuBudget {
    /** Covers the first requests after a start, which load classes and run in the interpreter. */
    private static final long BURST_MICROS = TimeUnit.SECONDS.toMicros(2);

    private static final int ADDRESSES_MAX = 10_000;

    private final long microsPerSecond;
    private final LongSupplier threadCpuNanos;
    private final LoadingCache<Client, Bucket> buckets;
    private final Rejections rejections = new Rejections(Resource.EVENT_LOOP_TIME);
    private final ThreadLocal<Boolean> measuring = ThreadLocal.withInitial(() -> false);

    /** @param microsPerSecond the sustained CPU time of one address; 0 for no limit */
    public CpuBudget(long microsPerSecond) {
        this(microsPerSecond, ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime);
    }

    /** @param threadCpuNanos the CPU time of the calling thread */
    public CpuBudget(long microsPerSecond, LongSupplier threadCpuNanos) {
        this.microsPerSecond = microsPerSecond;
        this.threadCpuNanos = threadCpuNanos;
        this.buckets = Caffeine.newBuilder()
                .maximumSize(ADDRESSES_MAX)
                .executor(Runnable::run)
                .build(client -> Bucket.builder()
                        .addLimit(limit -> limit.capacity(Math.max(BURST_MICROS, microsPerSecond))
                                .refillGreedy(microsPerSecond, Duration.ofSeconds(1)))
                        .build());
    }

    /** Whether a client's time is limited at all. */
    public boolean appliesTo(Client client) {
        return microsPerSecond > 0 && !client.isTrusted();
    }

    /** Tests whether a client has time left. A rejection is counted. */
    public Optional<Rejection> check(Client client) {
        Bucket bucket = appliesTo(client) ? buckets.getIfPresent(client) : null;
        return bucket == null || bucket.getAvailableTokens() > 0
                ? Optional.empty()
                : rejections.add(client, Rejection.Cause.SHARE);
    }

    /**
     * Runs work on this thread, and charges its CPU time to a client. Of nested calls, only the outermost charges.
     *
     * @return a rejection if the client has now exceeded its share, in which case the caller disconnects it
     */
    public Optional<Rejection> run(Client client, Runnable work) {
        if (!appliesTo(client) || measuring.get()) {
            work.run();
            return Optional.empty();
        }
        long start = threadCpuNanos.getAsLong();
        measuring.set(true);
        try {
            work.run();
        } finally {
            measuring.set(false);
        }
        long micros = Math.max(1, TimeUnit.NANOSECONDS.toMicros(threadCpuNanos.getAsLong() - start));
        return buckets.get(client).consumeIgnoringRateLimits(micros) == 0
                ? Optional.empty()
                : rejections.add(client, Rejection.Cause.SHARE);
    }

    Usage usage() {
        return rejections.usage(0, 0);
    }
}
