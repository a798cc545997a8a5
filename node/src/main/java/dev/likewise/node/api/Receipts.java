package dev.likewise.node.api;

import dev.likewise.replication.replica.Outcome.TapResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;

/**
 * The receipts of this node. They stay here: no other node gets them. Each is kept for at least the setting
 * {@code receipt-ttl}. Safe for all threads; both methods may block for the disk.
 */
public interface Receipts {
    /**
     * Finds a receipt. It is durable unless a tap with this key is under way.
     *
     * @throws dev.likewise.replication.store.StoreException if the store cannot tell
     */
    Optional<Receipt> find(String user, ReceiptKey key);

    /**
     * Writes a receipt without a tap; durable on return.
     *
     * @throws dev.likewise.replication.store.StoreException if it may not be durable
     */
    void save(Receipt receipt);

    /**
     * The answer to a tap with an idempotency key. The node writes it in the same commit as the tap, and gives the same
     * answer when the tap comes again.
     *
     * @param user the owner of the key; two users may have equal keys
     * @param fingerprint {@link TapRequest#fingerprint} of the tap
     */
    record Receipt(String user, ReceiptKey key, long fingerprint, TapOutcome outcome) {
        /** The receipt of a tap; empty if the tap has no idempotency key. */
        public static Optional<Receipt> of(TapRequest tap, TapOutcome outcome) {
            return tap.receiptKey().map(key -> new Receipt(tap.user(), key, tap.fingerprint(), outcome));
        }

        /**
         * The receipt of a tap that a replica took; empty if the tap has no idempotency key, or may be tried again
         * because the clock refused it.
         *
         * @param spread whether the post is in several shards
         */
        public static Optional<Receipt> of(TapRequest tap, TapResult result, boolean spread) {
            if (tap.receiptKey().isEmpty() || result.kind() == TapResult.Kind.CLOCK_REFUSED) {
                return Optional.empty();
            }
            TapOutcome outcome = TapOutcome.of(tap, result, result.columns());
            return of(
                    tap,
                    spread && outcome.kind() != TapOutcome.Kind.NOT_LIKED
                            ? new TapOutcome(
                                    outcome.kind(), outcome.liked(), outcome.version(), TapOutcome.COUNT_UNKNOWN)
                            : outcome);
        }
    }

    /** The first 128 bits of the SHA-256 of an idempotency key. Collisions are not expected. */
    record ReceiptKey(long high, long low) {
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
