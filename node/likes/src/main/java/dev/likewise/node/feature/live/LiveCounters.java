package dev.likewise.node.feature.live;

import dev.likewise.node.telemetry.MetricWriter;
import java.util.concurrent.atomic.LongAdder;

/**
 * The metrics of live connections. Thread-safe.
 *
 * @param sockets currently open WebSockets
 * @param streams currently open event streams
 * @param pushes counts that were sent to clients
 * @param conflations changes that a newer one replaced before they were sent
 */
public record LiveCounters(LongAdder sockets, LongAdder streams, LongAdder pushes, LongAdder conflations) {
    LiveCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    void writeMetrics(MetricWriter out) {
        out.gauge("likewise_live_sockets", "WebSockets that are open.").is(sockets.sum());
        out.gauge("likewise_live_streams", "Open event streams of counts.").is(streams.sum());
        out.counter("likewise_live_pushes_total", "Counts pushed to watching clients.")
                .is(pushes.sum());
        out.counter(
                        "likewise_live_conflated_total",
                        "Changes of watched posts that a newer change replaced before the push.")
                .is(conflations.sum());
    }
}
