package dev.likewise.node.api;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Receipts.Receipt;
import dev.likewise.node.api.Receipts.ReceiptKey;
import java.util.Optional;

/**
 * What a tap asks for, as plain data. The engine needs no more than this to make the tap's {@link Receipt}.
 *
 * @param key the register of the like
 * @param like {@code false} for an unlike
 * @param strict whether an unlike without a like is refused
 * @param lastTap the user's last tap on this post, as the client's session knows it; {@code null} without one
 * @param age how old the tap is
 * @param receiptKey the hashed idempotency key; empty if the answer is not kept
 */
public record TapRequest(
        RegisterKey key, boolean like, boolean strict, Session.Tap lastTap, Age age, Optional<ReceiptKey> receiptKey) {
    /**
     * The age of a tap, and when the node got it. Both moments are values of {@link System#nanoTime}.
     *
     * @param micros age when the tap left its client, 0 for just now
     * @param arrivedAfter a moment before which the tap cannot have arrived; it may have waited unread since then
     * @param readAt when the node read the tap from its connection
     */
    public record Age(long micros, long arrivedAfter, long readAt) {
        /** The age of a new tap that has not waited. */
        public static Age now() {
            long now = System.nanoTime();
            return new Age(0, now, now);
        }
    }

    /** A tap without a session or an idempotency key. */
    public static TapRequest plain(RegisterKey key, boolean like, Age age) {
        return new TapRequest(key, like, false, null, age, Optional.empty());
    }

    public String user() {
        return key.member();
    }

    public String post() {
        return key.subject().id();
    }

    /**
     * Tells apart two requests of one user under the same idempotency key. The age is no part of it, because a retry is
     * older than the first try.
     */
    public long fingerprint() {
        return SubjectHash.of((like ? "like " : strict ? "strict unlike " : "unlike ") + post());
    }
}
