package dev.likewise.node.telemetry;

import dev.likewise.replication.region.Durability;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.sdk.common.Clock;
import java.util.concurrent.TimeUnit;

/**
 * The spans of one write: its commit, and its wait for other nodes. The writer thread and the links only note the time,
 * and the spans are created when the write completes. Used by one thread at a time.
 */
public final class WriteSpans {
    private final RequestContext request;
    private final long submitted = Clock.getDefault().now();

    /** Nanoseconds since the epoch, or 0 before the event. */
    private long durable;

    private long released;

    WriteSpans(RequestContext request) {
        this.request = request;
    }

    /** Notes that the write is on this node's disk. */
    public void durable() {
        durable = Clock.getDefault().now();
    }

    /** Notes that other nodes have acknowledged the write, or that the node has stopped waiting for them. */
    public void released() {
        released = Clock.getDefault().now();
    }

    public void completed(Durability durability) {
        start("commit", submitted).end(durable, TimeUnit.NANOSECONDS);
        if (released != 0) {
            start("wait for acks", durable)
                    .setAttribute("likewise.durability", durability.label())
                    .end(released, TimeUnit.NANOSECONDS);
        }
    }

    /** @param error see {@link RequestContext#end} */
    public void failed(String error) {
        RequestContext.markFailed(start("commit", submitted), error).end();
    }

    private Span start(String name, long epochNanos) {
        return request.child(name)
                .setStartTimestamp(epochNanos, TimeUnit.NANOSECONDS)
                .startSpan();
    }
}
