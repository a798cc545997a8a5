package dev.likewise.node.redis;

import dev.likewise.node.telemetry.MetricWriter;
import java.util.concurrent.atomic.LongAdder;

/**
 * The metrics of the Redis port.
 *
 * @param connections currently open connections
 * @param subscriptions current channel and pattern subscriptions
 * @param dropped connections that were closed because of a limit or a protocol error
 */
public record RedisCounters(LongAdder connections, LongAdder subscriptions, LongAdder commands, LongAdder dropped) {

    RedisCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    void writeMetrics(MetricWriter out) {
        out.gauge("likewise_redis_connections", "Open connections of the Redis protocol.")
                .is(connections().sum());
        out.gauge("likewise_redis_subscriptions", "Channels and patterns that Redis clients subscribe to.")
                .is(subscriptions().sum());
        out.counter("likewise_redis_commands_total", "Commands of the Redis protocol.")
                .is(commands().sum());
        out.counter("likewise_redis_dropped_total", "Redis connections closed for a limit or a protocol error.")
                .is(dropped().sum());
    }
}
