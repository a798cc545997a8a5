package dev.likewise.node.cells.link;

import dev.likewise.node.telemetry.MetricWriter;
import java.util.concurrent.atomic.LongAdder;

/**
 * Metrics of the load that gateways put on a node.
 *
 * @param links the gateways that are currently connected
 * @param messages the messages from gateways, each of which carries one or more calls
 * @param calls all calls from gateways
 * @param parts the parts of counts and flags that calls have requested, excluding pushed ones
 * @param subscribedPosts the current subscriptions to posts, summed over all gateways
 */
public record GatewayCounters(
        LongAdder links, LongAdder messages, LongAdder calls, LongAdder parts, LongAdder subscribedPosts) {

    GatewayCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    void writeMetrics(MetricWriter out) {
        out.gauge("likewise_linked_gateways", "Gateways that are connected to this node.")
                .is(links().sum());
        out.counter(
                        "likewise_linked_gateway_messages_total",
                        "Messages from gateways to this node. The calls of concurrent requests share a message.")
                .is(messages().sum());
        out.counter("likewise_linked_gateway_calls_total", "Calls from gateways to this node.")
                .is(calls().sum());
        out.gauge(
                        "likewise_linked_gateway_subscriptions",
                        "Posts that gateways subscribe to on this node, summed over the gateways.")
                .is(subscribedPosts().sum());
    }
}
