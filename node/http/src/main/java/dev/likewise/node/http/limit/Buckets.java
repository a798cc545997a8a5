package dev.likewise.node.http.limit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.github.bucket4j.TimeMeter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * One token bucket per key, from which each call consumes a token. The number of buckets is bounded, and the least used
 * are evicted. A new bucket is full, so an eviction can only give a client an extra burst. A bucket also expires once
 * it would be full again. Thread-safe and non-blocking.
 *
 * @param <K> a user or a network
 */
final class Buckets<K> {
    private final String message;
    private final Bandwidth bandwidth;
    private final TimeMeter meter;
    private final Cache<K, Bucket> cache;

    /**
     * Creates buckets that hold {@code burst} tokens and are refilled with {@code tokens} per period.
     *
     * @param what completes "too many" in the error message
     * @param period a second, a minute or an hour
     * @param nanos a monotonic clock
     */
    Buckets(String what, int tokens, Duration period, int burst, int bucketsMax, LongSupplier nanos) {
        String unit = period.toHours() > 0 ? "an hour" : period.toMinutes() > 0 ? "a minute" : "a second";
        this.message = "too many " + what + " (expected: " + tokens + " " + unit + ", up to " + burst + " at once)";
        this.bandwidth =
                Bandwidth.builder().capacity(burst).refillGreedy(tokens, period).build();
        this.meter = new TimeMeter() {
            @Override
            public long currentTimeNanos() {
                return nanos.getAsLong();
            }

            @Override
            public boolean isWallClockBased() {
                return false;
            }
        };
        this.cache = Caffeine.newBuilder()
                .maximumSize(bucketsMax)
                .expireAfterAccess(period.multipliedBy(1L + burst / tokens))
                .ticker(nanos::getAsLong)
                .executor(Runnable::run)
                .build();
    }

    /**
     * Consumes tokens. A request for more than the capacity needs a full bucket.
     *
     * @throws ServiceException 429 if the bucket has too few
     */
    void consume(K key, int tokens) {
        ConsumptionProbe probe = cache.get(key, missing -> newBucket())
                .tryConsumeAndReturnRemaining(Math.min(tokens, bandwidth.getCapacity()));
        if (!probe.isConsumed()) {
            // Round up, so that a client that waits this long finds the tokens.
            long nanos = probe.getNanosToWaitForRefill() + TimeUnit.SECONDS.toNanos(1) - 1;
            throw new ServiceException(ErrorCode.TOO_MANY_REQUESTS, message)
                    .retryAfter((int) Math.max(1, TimeUnit.NANOSECONDS.toSeconds(nanos)))
                    .shed(ShedReason.RATE);
        }
    }

    private Bucket newBucket() {
        return Bucket.builder()
                .addLimit(bandwidth)
                .withCustomTimePrecision(meter)
                .build();
    }

    /** Returns the number of buckets. */
    long size() {
        cache.cleanUp();
        return cache.estimatedSize();
    }
}
