package dev.likewise.node.feature.viewers;

import dev.likewise.node.telemetry.MetricWriter;
import java.util.concurrent.atomic.LongAdder;

/**
 * The metrics of post views.
 *
 * @param dropped views that did not fit in memory or could not be written
 * @param writtenBytes the total size of the sketches written
 */
public record ViewCounters(LongAdder accepted, LongAdder dropped, LongAdder writtenBytes) {

    ViewCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder());
    }

    void writeMetrics(MetricWriter out) {
        out.counter("likewise_views_total", "Post views that this node has accepted into memory.")
                .is(accepted().sum());
        out.counter("likewise_views_dropped_total", "Views dropped because memory was full or a write failed.")
                .is(dropped().sum());
        out.counter("likewise_views_written_bytes_total", "Bytes of viewer sketches that this node has written.")
                .is(writtenBytes().sum());
    }
}
