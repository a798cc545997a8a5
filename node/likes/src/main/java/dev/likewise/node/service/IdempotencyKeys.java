package dev.likewise.node.service;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Manages the idempotency keys of taps. While a tap is in flight, its key is <i>claimed</i> in memory and a retry waits
 * for it. Once the tap is durable, its outcome is in an {@link IdempotencyRecord}. Thread-safe.
 */
public final class IdempotencyKeys {
    private static final int KEY_CHARACTERS_MAX = 128;

    /** How long a tap waits for an earlier tap with the same key. */
    private static final Duration WAIT = Duration.ofSeconds(1);

    private final IdempotencyRecords records;
    private final LongSupplier nanos;

    /** The server's limit on pending requests bounds the number of claims. */
    private final Map<Claim, CompletableFuture<Void>> claims = new ConcurrentHashMap<>();

    IdempotencyKeys(IdempotencyRecords records, LongSupplier nanos) {
        this.records = records;
        this.nanos = nanos;
    }

    /**
     * Runs {@code work} as soon as the tap's key is unclaimed, or rejects the tap after waiting for one second.
     *
     * @param work receives the callback to respond through, which releases the key
     */
    public void claim(TapRequest tap, TapCallback callback, Consumer<TapCallback> work) {
        claim(tap, callback, work, Deadline.after(WAIT, nanos));
    }

    private void claim(TapRequest tap, TapCallback callback, Consumer<TapCallback> work, Deadline deadline) {
        Claim claim = new Claim(tap);
        CompletableFuture<Void> released = new CompletableFuture<>();
        CompletableFuture<Void> holder = claims.putIfAbsent(claim, released);
        if (holder == null) {
            TapCallback releasing = callback.releasing(() -> release(claim, released));
            releasing.guard(() -> work.accept(releasing));
            return;
        }
        deadline.limit(holder.copy())
                .whenCompleteAsync(
                        (done, timeout) -> {
                            if (timeout == null) {
                                claim(tap, callback, work, deadline);
                            } else {
                                callback.reject(keyInFlight(callback.keyName()));
                            }
                        },
                        callback.executor());
    }

    /** Returns the record stored under a tap's key. Blocks. */
    public Optional<IdempotencyRecord> find(TapRequest tap) {
        return records.find(tap);
    }

    /** Returns true if memory alone proves that a tap's key has no record. Never blocks. */
    boolean isDefinitelyNew(TapRequest tap) {
        return records.isKnownAbsent(tap.user(), tap.idempotencyKey().orElseThrow());
    }

    /**
     * Validates and hashes an idempotency key.
     *
     * @param name the field or header, for the error message
     * @throws ServiceException 400 if the string is not a valid key
     */
    public static IdempotencyKey parse(String name, String text) {
        boolean printable = !text.isEmpty() && text.length() <= KEY_CHARACTERS_MAX;
        for (int i = 0; printable && i < text.length(); i++) {
            printable = text.charAt(i) >= ' ' && text.charAt(i) <= '~';
        }
        if (!printable) {
            throw ServiceException.field(
                    name,
                    name + ": invalid idempotency key (expected: 1 to " + KEY_CHARACTERS_MAX
                            + " printable ASCII characters)");
        }
        return IdempotencyKey.of(text);
    }

    /**
     * A user's key. It excludes the fingerprint, because a different request with the same key must also wait before it
     * is rejected.
     */
    private record Claim(String user, IdempotencyKey key) {
        Claim(TapRequest tap) {
            this(tap.user(), tap.idempotencyKey().orElseThrow());
        }
    }

    /**
     * Claims a tap's key without waiting.
     *
     * @return an action that releases the key, or empty if another tap holds it
     */
    public Optional<Runnable> tryClaim(TapRequest tap) {
        Claim claim = new Claim(tap);
        CompletableFuture<Void> released = new CompletableFuture<>();
        return claims.putIfAbsent(claim, released) == null
                ? Optional.of(() -> release(claim, released))
                : Optional.empty();
    }

    private void release(Claim claim, CompletableFuture<Void> released) {
        claims.remove(claim);
        released.complete(null);
    }

    /**
     * Returns the error for a key that was already used for a different request.
     *
     * @param name the field or header that carries the key
     */
    public static ServiceException keyReused(String name) {
        return ServiceException.field(
                ErrorCode.IDEMPOTENCY_KEY_REUSED, name, name + ": already used for another request");
    }

    public static ServiceException keyInFlight(String name) {
        return ServiceException.field(ErrorCode.TAP_IN_FLIGHT, name, name + ": a tap with this key is still in flight")
                .retryAfter(1);
    }
}
