package dev.likewise.node.host;

import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.work.Supervisor;
import java.time.Clock;
import java.util.function.LongSupplier;

/**
 * What a process gives its {@link FeatureHost}. The data is that of the local engine on a node, and that of the cells on
 * a gateway.
 *
 * @param supervisor provides all threads, and records their failures
 * @param requests is notified of every response
 * @param clock the wall clock, as in the {@code Date} header; never used for timestamps of writes
 * @param nanos a monotonic clock
 */
public record Backend(
        ServerView view,
        Reads reads,
        WriteSubmitter writes,
        Supervisor supervisor,
        HttpCounters counters,
        RequestObserver requests,
        Clock clock,
        LongSupplier nanos) {}
