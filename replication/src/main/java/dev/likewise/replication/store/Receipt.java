package dev.likewise.replication.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The answer to a tap with an idempotency key. Each node of the region stores it in the same commit as the tap, and
 * gives the same answer when the tap comes again.
 *
 * @param user the owner of the key; two users may have equal keys
 * @param fingerprint tells apart two requests under the same key
 */
public record Receipt(String user, ReceiptKey key, long fingerprint, TapOutcome outcome) {
    /**
     * Whether this receipt wins over another one for the same key. After a failover two nodes may have taken the tap.
     * The client got the answer of the second one, which has the later version.
     */
    public boolean replaces(Receipt held) {
        return outcome.version().isAfter(held.outcome.version());
    }

    /** The first 128 bits of the SHA-256 of an idempotency key. Collisions are not expected. */
    public record ReceiptKey(long high, long low) {
        /** @param text the client's key, in ASCII */
        public static ReceiptKey of(String text) {
            try {
                ByteBuffer digest = ByteBuffer.wrap(
                        MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
                return new ReceiptKey(digest.getLong(), digest.getLong());
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("SHA-256 is a part of every Java", e);
            }
        }
    }
}
