package dev.likewise.node.budget;

import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The budgets of all resources for one group of clients. Thread-safe. */
public final class Budgets implements Monitored {
    private final Map<Resource, Budget> budgets = new EnumMap<>(Resource.class);
    private final Map<Executor, CpuBudget> loops = new ConcurrentHashMap<>();
    private final Rejections unservedConnections = new Rejections(Resource.EVENT_LOOP_TIME);
    private final boolean hasShares;
    private final Predicate<InetAddress> isTrustedProxy;
    private final LongSupplier nanos;

    /**
     * @param limits the limit of each resource except CPU time
     * @param sharePercent see {@link Budget#Budget}; with 0, CPU time is not divided either
     * @param nanos the CPU time of the calling thread
     */
    public Budgets(
            Map<Resource, Long> limits, int sharePercent, Predicate<InetAddress> isTrustedProxy, LongSupplier nanos) {
        limits.forEach((resource, limit) -> budgets.put(resource, new Budget(resource, limit, sharePercent)));
        this.hasShares = sharePercent > 0;
        this.isTrustedProxy = isTrustedProxy;
        this.nanos = nanos;
    }

    public Budget of(Resource resource) {
        return budgets.get(resource);
    }

    /** Returns the budget for a client's work on an executor; empty if it has no share, or that is no event loop. */
    public Optional<CpuBudget> cpu(Client client, Executor executor) {
        if (!hasShares || client.isTrusted() || !(executor instanceof ScheduledExecutorService loop)) {
            return Optional.empty();
        }
        return Optional.of(loops.computeIfAbsent(loop, first -> new CpuBudget(afterNextPoll(loop), nanos)));
    }

    /** Netty runs a scheduled task after the event loop's next poll, and a plain one before it. */
    public static Executor afterNextPoll(ScheduledExecutorService loop) {
        return task -> loop.schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    /** Counts a new connection that was closed because its address had no CPU time for it. */
    public void countUnservedConnection(Client client) {
        unservedConnections.add(client, Rejection.Cause.SHARE);
    }

    /** Returns the client that a connection from this address is charged to. A proxy's connections have no share. */
    public Client clientOf(InetAddress peer) {
        return isTrustedProxy.test(peer) ? Client.TRUSTED : Client.of(peer);
    }

    public List<Usage> usage() {
        return Stream.concat(budgets.values().stream().map(Budget::usage), Stream.of(unservedConnections.usage(0, 0)))
                .toList();
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        MetricWriter.Metric used =
                out.gauge("likewise_budget_used", "How much of a resource all clients hold together.");
        MetricWriter.Metric limit =
                out.gauge("likewise_budget_limit", "How much of a resource all clients may hold together.");
        MetricWriter.Metric rejections = out.counter(
                "likewise_budget_rejections_total",
                "Rejections because a budget was exhausted (limit), or because an address held its share (share).");
        for (Usage usage : usage()) {
            String resource = usage.resource().label();
            if (usage.limit() > 0) {
                used.is(usage.used(), "resource", resource);
                limit.is(usage.limit(), "resource", resource);
            }
            rejections.is(usage.rejectedByLimit(), "resource", resource, "cause", Rejection.Cause.LIMIT.label());
            rejections.is(usage.rejectedByShare(), "resource", resource, "cause", Rejection.Cause.SHARE.label());
        }
    }

    @Override
    public void checkHealth(HealthCheck check) {
        for (MetricSample rejections : check.metrics().all("likewise_budget_rejections_total")) {
            if (check.metrics().rate(rejections) > 0) {
                Alert alert = rejections.label("cause").equals("limit")
                        ? Alert.BUDGET_EXHAUSTED
                        : Alert.ADDRESS_SHARE_EXCEEDED;
                check.raise(alert, "", List.of(), check.node(), rejections.label("resource"));
            }
        }
    }
}
