package dev.likewise.node.http.limit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.node.http.limit.RateSettings.Rate;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.github.bucket4j.TimeMeter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A token bucket for each key; a call takes one token. The number of buckets is bounded, and the least used are
 * evicted. A new bucket is full, so an eviction gives a client an extra burst and never takes one away. A bucket also
 * expires when it would be full again. Safe for all threads; never blocks.
 *
 * @param <K> a user or a network
 */
final class Buckets<K> {
    private final String whose;
    private final Bandwidth bandwidth;
    private final TimeMeter meter;
    private final Cache<K, Bucket> cache;

    /**
     * @param whose "user" or "address", for the problem's text
     * @param nanos a monotonic clock
     */
    Buckets(String whose, Rate rate, int bucketsMax, LongSupplier nanos) {
        this(whose, rate.perSecond(), Duration.ofSeconds(1), rate.burst(), bucketsMax, nanos);
    }

    /** Buckets that hold {@code burst} tokens, and get {@code tokens} more in each period. */
    Buckets(String whose, int tokens, Duration period, int burst, int bucketsMax, LongSupplier nanos) {
        this.whose = whose;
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
     * Takes one token.
     *
     * @throws ProblemException 429 if there is none
     */
    void take(K key) {
        int seconds = tryTake(key);
        if (seconds > 0) {
            throw new ProblemException(
                            ProblemType.TOO_MANY_REQUESTS,
                            "too many requests of this " + whose + " (expected: " + bandwidth.getRefillTokens()
                                    + " a second, up to " + bandwidth.getCapacity() + " at once)")
                    .retryAfter(seconds)
                    .shed(ShedReason.RATE);
        }
    }

    /** Takes one token and returns 0. If there is none, returns the seconds until the next one, at least 1. */
    int tryTake(K key) {
        return tryTake(key, 1);
    }

    /** As {@link #tryTake(Object)}, for several tokens. More tokens than a bucket holds need a full bucket. */
    int tryTake(K key, int tokens) {
        ConsumptionProbe probe = cache.get(key, missing -> full())
                .tryConsumeAndReturnRemaining(Math.min(tokens, bandwidth.getCapacity()));
        if (probe.isConsumed()) {
            return 0;
        }
        // Round up, so that a client that waits this long finds a token.
        long nanos = probe.getNanosToWaitForRefill() + TimeUnit.SECONDS.toNanos(1) - 1;
        return (int) Math.max(1, TimeUnit.NANOSECONDS.toSeconds(nanos));
    }

    private Bucket full() {
        return Bucket.builder()
                .addLimit(bandwidth)
                .withCustomTimePrecision(meter)
                .build();
    }

    /** The number of buckets. */
    long size() {
        cache.cleanUp();
        return cache.estimatedSize();
    }
}
