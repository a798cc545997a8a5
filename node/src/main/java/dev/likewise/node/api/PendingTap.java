package dev.likewise.node.api;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.concurrent.Executor;

/** A tap that waits for its answer. The node calls either {@link #complete} or {@link #fail}, once, on the tap's executor. */
public abstract class PendingTap extends Input.Tap {
    private final TapRequest request;

    protected PendingTap(TapRequest request) {
        super(
                request.key(),
                request.like(),
                request.lastTap() == null
                        ? HybridTimestamp.ZERO
                        : request.lastTap().time(),
                request.age().micros());
        this.request = request;
    }

    /** A tap that an earlier replica of this node took and then lost. */
    protected PendingTap(LostTaps.Tap lost) {
        super(lost);
        this.request = TapRequest.plain(lost.key(), lost.present(), TapRequest.Age.now());
    }

    public final TapRequest request() {
        return request;
    }

    /** The event loop that sends the answer. The node hands over all answers for one executor together. */
    public abstract Executor executor();

    /** The result is durable. */
    public abstract void complete(TapResult result);

    /** The tap may or may not be durable: the store failed, or the node stops. The client should try again. */
    public abstract void fail(String reason);
}
