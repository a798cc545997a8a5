package dev.likewise.node.api;

import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Takes taps. Never blocks; safe for all threads. */
public interface Taps {
    /**
     * Gives a tap to the writer of its shard.
     *
     * @return {@link Accepted#TAKEN} if the node will answer the tap; otherwise nothing happened and no answer comes
     */
    Accepted submit(PendingTap tap);

    /**
     * Gives taps to their writers, in order, up to the first one that is not taken. Does not keep the list.
     *
     * @return how many taps the node will answer
     */
    default int submit(List<? extends PendingTap> taps) {
        int taken = 0;
        while (taken < taps.size() && submit(taps.get(taken)) == Accepted.TAKEN) {
            taken++;
        }
        return taken;
    }

    /** Whether a mailbox is more than half full. Clients with many taps should come later then. */
    boolean isBusy();

    /** False if the process stood still while a tap may have waited. Such a tap is refused (ADR 0015). */
    boolean knowsAge(TapRequest.Age age);

    /** Why this node takes no taps now, in a sentence; empty if it takes them. */
    Optional<String> refusal();

    /** The users whose taps are taken. A tap of another user is {@link Accepted#MISDIRECTED}. */
    default UserRange range() {
        return UserRange.ALL;
    }

    /** Whether a tap was taken. */
    enum Accepted {
        /** The answer comes. */
        TAKEN,
        /** The shard's mailbox is full: 503 with {@code Retry-After}. */
        OVERLOADED,
        /** {@link #refusal} says why: 503. */
        NOT_WRITABLE,
        /** The register belongs to another cell: 421. */
        MISDIRECTED
    }

    /**
     * A tap that waits for its answer. The node calls either {@link #complete} or {@link #fail}, once, on the tap's
     * executor.
     */
    abstract class PendingTap extends Input.Tap {
        private final TapRequest request;
        private final boolean isData;
        private boolean foreignAllowed;

        protected PendingTap(TapRequest request) {
            this(request, request.change(), true);
        }

        /** @param change makes the register, if there is one */
        protected PendingTap(TapRequest request, Optional<Change> change) {
            this(request, change, change.isEmpty());
        }

        private PendingTap(TapRequest request, Optional<Change> change, boolean isData) {
            super(
                    request.key(),
                    request.like(),
                    request.lastTap() == null
                            ? HybridTimestamp.ZERO
                            : request.lastTap().time(),
                    request.age().micros(),
                    change);
            this.request = request;
            this.isData = isData;
        }

        /** A tap that an earlier replica of this node took and then lost. */
        protected PendingTap(LostTaps.Tap lost) {
            super(lost);
            this.request = TapRequest.plain(lost.key(), lost.present(), TapRequest.Age.now());
            this.isData = false;
        }

        /** A tap that another system took. */
        protected PendingTap(Input.Dated imported) {
            super(imported);
            this.request = TapRequest.plain(imported.key(), imported.weight() > 0, TapRequest.Age.now());
            this.isData = imported.weight() <= 1 && imported.body().size() == 0;
        }

        /** Whether the request and the date say all of this tap. A gateway can send only such a tap to a cell. */
        public final boolean isData() {
            return isData;
        }

        public final TapRequest request() {
            return request;
        }

        /** Lets this tap write a register of another cell. Call this before the tap is submitted. */
        public final void allowForeign() {
            foreignAllowed = true;
        }

        /** Whether a node with this range may take this tap. */
        public final boolean fits(UserRange range) {
            return range.has(key()) || foreignAllowed;
        }

        @Override
        public final Fence fence() {
            return request.fence();
        }

        /** The event loop that sends the answer. The node hands over all answers for one executor together. */
        public abstract Executor executor();

        /** The result is durable, on this node or also on a sibling. */
        public abstract void complete(TapResult result, Durability durability);

        /** The tap may or may not be durable: the store failed, or the node stops. The client should try again. */
        public abstract void fail(String reason);
    }
}
