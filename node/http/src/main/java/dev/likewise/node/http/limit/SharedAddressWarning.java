package dev.likewise.node.http.limit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.node.budget.Client;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Warns the operator if a rate-limited address stands for many people, as that of a proxy, a CDN or an office does.
 * Thread-safe.
 */
final class SharedAddressWarning {
    private static final int ADDRESSES_MAX = 100;
    private static final Duration TRACKING_TTL = Duration.ofMinutes(1);

    /** Any client can forge the evidence, so the warning must not outlast its cause for long. */
    private static final Duration WARNING_TTL = Duration.ofMinutes(10);

    /** An address with this many callers is probably not a household. */
    private static final int CALLERS_MIN = 10;

    /** @param callers the hashes of whatever distinguishes them */
    private record Limited(ClientAddress address, String setting, Set<Integer> callers) {}

    private record Warning(String text, long nanos) {}

    private final LongSupplier nanos;
    private final Cache<Client, Limited> limited;
    private volatile Warning latest;

    SharedAddressWarning(LongSupplier nanos) {
        this.nanos = nanos;
        this.limited = Caffeine.newBuilder()
                .maximumSize(ADDRESSES_MAX)
                .expireAfterWrite(TRACKING_TTL)
                .ticker(nanos::getAsLong)
                .executor(Runnable::run)
                .build();
    }

    /** Records that a setting has rejected a request. The caller is as in {@link #observe}. */
    void rejected(ClientAddress address, String setting, Object caller) {
        limited.asMap()
                .computeIfAbsent(
                        address.client(), first -> new Limited(address, setting, ConcurrentHashMap.newKeySet()));
        observe(address.client(), caller);
    }

    /** @param caller anything that distinguishes people, such as a user id; {@code null} if there is nothing */
    void observe(Client address, Object caller) {
        Limited entry = caller == null ? null : limited.getIfPresent(address);
        if (entry != null
                && entry.callers().add(caller.hashCode())
                && entry.callers().size() >= CALLERS_MIN) {
            limited.invalidate(address);
            latest = new Warning(entry.address().advice(entry.setting()), nanos.getAsLong());
        }
    }

    Optional<String> text() {
        return Optional.ofNullable(latest)
                .filter(warning -> nanos.getAsLong() - warning.nanos() < WARNING_TTL.toNanos())
                .map(Warning::text);
    }
}
