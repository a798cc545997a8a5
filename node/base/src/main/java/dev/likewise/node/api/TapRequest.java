package dev.likewise.node.api;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A tap as plain data. It contains everything that the engine needs to build the tap's {@link IdempotencyRecord}.
 *
 * @param key the register of the like
 * @param like {@code false} for an unlike
 * @param strict whether an unlike is rejected if there is no like
 * @param lastTap the user's last tap on this post according to the session, or {@code null} if there is none
 * @param idempotencyKey the hashed idempotency key; empty if the response is not stored
 * @param fence bounds the timestamp of a forwarded tap
 * @param reaction the kind that the like must have, or {@link #NO_REACTION} to keep its current kind
 * @param reactionImplied whether the reaction comes from an earlier line of a batch, instead of from this request
 */
public record TapRequest(
        RegisterKey key,
        boolean like,
        boolean strict,
        Session.Tap lastTap,
        Age age,
        Optional<IdempotencyKey> idempotencyKey,
        Fence fence,
        int reaction,
        boolean reactionImplied) {
    /** The {@link #reaction} of a like that does not specify one. */
    public static final int NO_REACTION = -1;

    /** Creates a tap that has not been forwarded and has no reaction. */
    public TapRequest(
            RegisterKey key,
            boolean like,
            boolean strict,
            Session.Tap lastTap,
            Age age,
            Optional<IdempotencyKey> idempotencyKey) {
        this(key, like, strict, lastTap, age, idempotencyKey, Fence.NONE, NO_REACTION, false);
    }

    /**
     * The age of a tap and the time of its arrival. Both times are values of {@link System#nanoTime}.
     *
     * @param micros the age of the tap when it left the client, or 0 for a new tap
     * @param arrivedAfter the earliest time at which the tap can have arrived; it may have waited unread since then
     * @param readAt the time at which the node read the tap from its connection
     * @param predecessor see {@link PendingWrite#predecessor}
     * @param statedMicros see {@link PendingWrite#statedMicros}; if it is not 0, {@code micros} is not 0 either
     * @param held see {@link PendingWrite#wasHeld}
     */
    public record Age(
            long micros, long arrivedAfter, long readAt, HybridTimestamp predecessor, long statedMicros, boolean held) {
        public Age(long micros, long arrivedAfter, long readAt) {
            this(micros, arrivedAfter, readAt, HybridTimestamp.ZERO, 0, false);
        }

        /** Returns when the user tapped, by {@link System#nanoTime}. */
        public long tappedAt() {
            return readAt - TimeUnit.MICROSECONDS.toNanos(micros);
        }

        /** Returns the age of a new tap that has not waited. */
        public static Age now() {
            long now = System.nanoTime();
            return new Age(0, now, now);
        }

        /** Returns the age of a tap that states its time. Both arguments are microseconds since the Unix epoch. */
        public static Age stated(long tappedMicros, long nowMicros) {
            long now = System.nanoTime();
            return new Age(Math.max(1, nowMicros - tappedMicros), now, now, HybridTimestamp.ZERO, tappedMicros, false);
        }

        /** Returns a copy with the age that the client has reported. */
        public Age withMillis(long millis) {
            return new Age(TimeUnit.MILLISECONDS.toMicros(millis), arrivedAfter, readAt, predecessor, 0, held);
        }

        /** Returns the age of a tap that has been held back until now, since a {@link System#nanoTime}. */
        public Age heldSince(long nanos) {
            return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - nanos) > PendingWrite.NEGLIGIBLE_WAIT_MICROS
                    ? new Age(micros, arrivedAfter, nanos, predecessor, statedMicros, true)
                    : this;
        }
    }

    /** Returns a tap without a session or an idempotency key. */
    public static TapRequest plain(RegisterKey key, boolean like, Age age) {
        return new TapRequest(key, like, false, null, age, Optional.empty());
    }

    /**
     * Returns a copy that overrides an earlier tap of the same register, but not a newer one that has superseded it.
     *
     * @param outcome that of the earlier tap, or {@code null} if it is not written
     */
    public TapRequest after(TapRequest earlier, TapOutcome outcome) {
        HybridTimestamp written = outcome == null || outcome.kind() == TapOutcome.Effect.SUPERSEDED
                ? HybridTimestamp.ZERO
                : outcome.version().time();
        Age ordered = new Age(
                age.micros,
                age.arrivedAfter,
                age.readAt,
                HybridTimestamp.max(earlier.age.predecessor, written),
                age.statedMicros,
                age.held);
        return new TapRequest(key, like, strict, lastTap, ordered, idempotencyKey, fence, reaction, reactionImplied);
    }

    /** Returns a copy that leaves the same reaction as an earlier tap of the same register followed by this one. */
    public TapRequest replacing(TapRequest earlier) {
        int inherited = earlier.like ? earlier.reaction : 0;
        return like && reaction == NO_REACTION
                ? new TapRequest(key, true, strict, lastTap, age, idempotencyKey, fence, inherited, true)
                : this;
    }

    /** Returns a copy with a different fence. */
    public TapRequest withFence(Fence other) {
        return new TapRequest(key, like, strict, lastTap, age, idempotencyKey, other, reaction, reactionImplied);
    }

    /** Returns a copy with a different reaction, which may be {@link #NO_REACTION}. */
    public TapRequest withReaction(int kind) {
        return kind == reaction && !reactionImplied
                ? this
                : new TapRequest(key, like, strict, lastTap, age, idempotencyKey, fence, kind, false);
    }

    /**
     * Returns the change that a like makes to its register's kind. A like without a reaction keeps the reaction that
     * the user sees, which may be known only from the session.
     */
    Optional<RegisterMutator> change() {
        if (!like
                || (reaction == NO_REACTION && lastTap == null)
                || !key.subject().relation().isLike()) {
            return Optional.empty();
        }
        return Optional.of((old, stamp) -> {
            int kind = reaction == NO_REACTION ? SessionOverlay.of(old, lastTap).reaction() : reaction;
            return CountingRule.put(kind, Body.NONE).apply(old, stamp);
        });
    }

    public String user() {
        return key.element();
    }

    /**
     * Returns whether only the idempotency record keeps a retry of this tap from overriding a later tap. A tap with an
     * age or a time loses to later taps in every region.
     */
    public boolean dependsOnKey() {
        return idempotencyKey.isPresent() && age.micros() == 0;
    }

    /**
     * Returns a hash that distinguishes different requests that use the same idempotency key. It excludes the age,
     * because a retry is older than the first attempt.
     */
    public long fingerprint() {
        String liking = reaction == NO_REACTION || reactionImplied ? "like " : "react " + reaction + " ";
        return SubjectHash.of((like ? liking : strict ? "strict unlike " : "unlike ") + Session.hashOf(key.subject()));
    }

    /**
     * Returns the outcome of this tap as the user sees it. If the user's previous tap has not reached this node yet,
     * the earlier state is taken from the session.
     *
     * @param result the replica's result, which must not be a rejection
     * @param entries the post's counter after the tap
     */
    public TapOutcome outcome(WriteResult result, PnVector entries) {
        SessionOverlay before = SessionOverlay.of(result.before(), lastTap);
        if (result.kind() == WriteResult.Kind.SUPERSEDED) {
            Stamp version = before.bySession() ? Stamp.NEVER : result.register().stamp();
            return new TapOutcome(TapOutcome.Effect.SUPERSEDED, before.liked(), version, before.count(entries));
        }
        if (strict && !before.liked()) {
            return TapOutcome.NOT_LIKED;
        }
        boolean reacted = like && before.reaction() != result.register().kind();
        TapOutcome.Effect kind = before.liked() != like
                ? TapOutcome.Effect.CHANGED
                : reacted ? TapOutcome.Effect.REACTED : TapOutcome.Effect.UNCHANGED;
        return new TapOutcome(kind, like, result.register().stamp(), entries.count());
    }

    /** Returns the idempotency record for an outcome of this tap, or empty if the tap has no idempotency key. */
    public Optional<IdempotencyRecord> idempotencyRecord(TapOutcome outcome) {
        return idempotencyKey.map(hashed -> new IdempotencyRecord(user(), hashed, fingerprint(), outcome));
    }
}
