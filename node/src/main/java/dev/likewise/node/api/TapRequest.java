package dev.likewise.node.api;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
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
 * @param fence bounds the stamp of a tap that was forwarded
 * @param reaction the kind that the like must have; {@link #NO_REACTION} if the like keeps its kind
 */
public record TapRequest(
        RegisterKey key,
        boolean like,
        boolean strict,
        Session.Tap lastTap,
        Age age,
        Optional<ReceiptKey> receiptKey,
        Fence fence,
        int reaction) {
    /** A like without a reaction. */
    public static final int NO_REACTION = -1;

    /** A tap that has not been forwarded. */
    public TapRequest(
            RegisterKey key,
            boolean like,
            boolean strict,
            Session.Tap lastTap,
            Age age,
            Optional<ReceiptKey> receiptKey) {
        this(key, like, strict, lastTap, age, receiptKey, Fence.NONE, NO_REACTION);
    }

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

    /** This tap with another fence. */
    public TapRequest within(Fence other) {
        return new TapRequest(key, like, strict, lastTap, age, receiptKey, other, reaction);
    }

    /** This tap with a reaction, or with {@link #NO_REACTION}. */
    public TapRequest reacting(int kind) {
        return new TapRequest(key, like, strict, lastTap, age, receiptKey, fence, kind);
    }

    /**
     * What a like does beside making its register present. Without a reaction it keeps the one that the user sees,
     * and only the session may know that one.
     */
    Optional<Change> change() {
        if (!like || (reaction == NO_REACTION && lastTap == null)) {
            return Optional.empty();
        }
        return Optional.of((old, stamp) -> {
            int kind = reaction == NO_REACTION ? SessionOverlay.of(old, lastTap).reaction() : reaction;
            return CountingRule.put(kind, Body.NONE).apply(old, stamp);
        });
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
        String liking = reaction == NO_REACTION ? "like " : "react " + reaction + " ";
        return SubjectHash.of((like ? liking : strict ? "strict unlike " : "unlike ") + post());
    }

    /**
     * The outcome of this tap, after a replica took it. It describes the change as the user sees it. If the user's last
     * tap has not arrived here yet, the session gives the earlier state.
     *
     * @param result not a refusal
     * @param columns the columns of the post after the tap
     */
    public TapOutcome outcome(TapResult result, PnVector columns) {
        SessionOverlay before = SessionOverlay.of(result.before(), lastTap);
        if (result.kind() == TapResult.Kind.SUPERSEDED) {
            Stamp version = before.bySession() ? Stamp.NEVER : result.register().stamp();
            return new TapOutcome(TapOutcome.Kind.SUPERSEDED, before.liked(), version, before.count(columns));
        }
        if (strict && !before.liked()) {
            return TapOutcome.NOT_LIKED;
        }
        boolean reacted = like && before.reaction() != result.register().kind();
        TapOutcome.Kind kind = before.liked() != like
                ? TapOutcome.Kind.CHANGED
                : reacted ? TapOutcome.Kind.REACTED : TapOutcome.Kind.UNCHANGED;
        return new TapOutcome(kind, like, result.register().stamp(), columns.count());
    }

    /** The receipt for an outcome of this tap; empty if the tap has no idempotency key. */
    public Optional<Receipt> receipt(TapOutcome outcome) {
        return receiptKey.map(hashed -> new Receipt(user(), hashed, fingerprint(), outcome));
    }
}
