package dev.likewise.replication.store;

import dev.likewise.crdt.Stamp;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The stored outcome of a tap with an idempotency key. Each node of the region stores it in the same commit as the tap,
 * and replays it when the request is retried.
 *
 * @param user the owner of the key; two users may have equal keys
 * @param fingerprint distinguishes different requests that use the same key
 */
public record IdempotencyRecord(String user, IdempotencyKey key, long fingerprint, TapOutcome outcome) {
    /**
     * Returns the record of a write that is not a tap, of which a retry needs only the version. All records share one
     * encoding, so the rest of its outcome is constant.
     */
    public static IdempotencyRecord ofVersion(String user, IdempotencyKey key, long fingerprint, Stamp version) {
        TapOutcome outcome = new TapOutcome(TapOutcome.Effect.CHANGED, true, version, TapOutcome.COUNT_UNKNOWN);
        return new IdempotencyRecord(user, key, fingerprint, outcome);
    }

    /** Returns the version of the write. */
    public Stamp version() {
        return outcome.version();
    }

    /**
     * Whether this record wins over another one for the same key. After a failover, two nodes may have applied the tap,
     * and the client received the response of the second one, which has the later version.
     */
    public boolean replaces(IdempotencyRecord stored) {
        return version().isAfter(stored.version());
    }

    /** The first 128 bits of the SHA-256 of an idempotency key. Collisions are not expected. */
    public record IdempotencyKey(long high, long low) {
        /** @param text the client's key, in ASCII */
        public static IdempotencyKey of(String text) {
            try {
                ByteBuffer digest = ByteBuffer.wrap(
                        MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
                return new IdempotencyKey(digest.getLong(), digest.getLong());
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java runtime provides SHA-256", e);
            }
        }
    }
}
