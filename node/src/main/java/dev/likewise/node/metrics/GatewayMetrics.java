package dev.likewise.node.metrics;

import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.budget.Usage;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import dev.likewise.node.work.Supervisor;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/** All metrics of one gateway. Safe for all threads; ends with {@link #close}. */
public final class GatewayMetrics extends ProcessMetrics {
    /**
     * What a gateway says of itself at a scrape.
     *
     * @param repeats calls that went to another node, because the one before did not serve them
     * @param countHits counts that needed no call
     * @param countMisses parts of counts that a cell was asked for
     * @param subscriptions the posts that the gateway follows at each cell
     * @param unusableFiles how many sets of changed key or certificate files are unusable
     */
    public record Figures(
            GatewayStatus status,
            long calls,
            long repeats,
            long countHits,
            long countMisses,
            long subscriptions,
            List<CertificateTerm> certificates,
            int unusableFiles) {}

    /** Registers all metrics. Their values are read at each scrape. */
    public GatewayMetrics(
            HttpCounters counters,
            Supplier<List<Usage>> budgets,
            Clock clock,
            Supervisor supervisor,
            Supplier<Figures> figures) {
        super(counters);
        TrafficMetrics traffic = new TrafficMetrics(counters, budgets);
        MultiCollector collector = () -> {
            Figures now = figures.get();
            MetricWriter out = new MetricWriter();
            traffic.write(out, now.countHits(), now.countMisses());
            UpkeepMetrics.keys(out, clock.instant(), now.certificates(), now.unusableFiles());
            UpkeepMetrics.workers(out, supervisor);
            cells(out, now.status());
            out.counter("likewise_gateway_calls_total", "Calls to cells: first attempts, and repeats at another node.")
                    .is(now.calls(), "attempt", "first")
                    .is(now.repeats(), "attempt", "repeat");
            out.gauge("likewise_gateway_subscriptions", "Posts that this gateway follows at each cell.")
                    .is(now.subscriptions());
            return new MetricSnapshots(out.snapshots());
        };
        registry.getPrometheusRegistry().register(collector);
    }

    private static void cells(MetricWriter out, GatewayStatus status) {
        // Not likewise_build_info: the alerts take that as the sign of a running node.
        out.info(
                "likewise_gateway_build_info",
                "This gateway and its version.",
                "version",
                ReplicaMetrics.version(),
                "region",
                status.region(),
                "gateway",
                status.gateway());
        out.gauge("likewise_gateway_map_version", "The version of this gateway's map of the cells; 0 without a map.")
                .is(status.mapVersion());
        MetricWriter.Gauge users = out.gauge("likewise_gateway_users_ratio", "A cell's part of all users, by the map.");
        MetricWriter.Gauge links = out.gauge(
                "likewise_gateway_links",
                "Links to a cell's nodes. A link is up if its node serves reads for the cell.");
        for (GatewayStatus.Cell cell : status.cells()) {
            users.is(cell.share(), "cell", cell.name());
            links.is(cell.linksUp(), "cell", cell.name(), "state", "up");
            links.is(cell.links().size() - cell.linksUp(), "cell", cell.name(), "state", "down");
        }
    }
}
