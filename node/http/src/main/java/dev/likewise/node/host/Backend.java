package dev.likewise.node.host;

import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.WriteSubmitter;
import java.time.Clock;
import java.util.function.LongSupplier;

/**
 * The data behind the ports: the local engine on a node, and the cells on a gateway.
 *
 * @param clock the wall clock, as in the {@code Date} header; never used for timestamps of writes
 * @param nanos a monotonic clock
 */
public record Backend(
        ServerView view,
        Reads reads,
        WriteSubmitter writes,
        Observability observability,
        Clock clock,
        LongSupplier nanos) {}
