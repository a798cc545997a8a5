package dev.likewise.node.telemetry;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps a recurring message from flooding the log. Thread-safe.
 *
 * @param <K> what makes two messages the same
 */
public final class LogThrottle<K> {
    /** Bounds memory, because hostile peers can cause many different messages. */
    private static final int KEYS_MAX = 1_000;

    private final Map<K, Boolean> logged;

    /** @param nanos a monotonic clock */
    public LogThrottle(Duration interval, LongSupplier nanos) {
        logged = Caffeine.newBuilder()
                .maximumSize(KEYS_MAX)
                .expireAfterWrite(interval)
                .ticker(nanos::getAsLong)
                .executor(Runnable::run)
                .<K, Boolean>build()
                .asMap();
    }

    /** Returns true at most once per interval for each key. */
    public boolean shouldLog(K key) {
        return logged.putIfAbsent(key, true) == null;
    }

    /** Lets some messages be logged again immediately. */
    public void reset(Predicate<K> keys) {
        logged.keySet().removeIf(keys);
    }
}
