package dev.likewise.node.metrics;

import dev.likewise.node.api.NodeView;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import java.util.Locale;

/** The metrics about the other nodes of this region. */
final class RegionMetrics {
    private final NodeMetrics.Sources sources;

    RegionMetrics(NodeMetrics.Sources sources) {
        this.sources = sources;
    }

    void write(MetricWriter out) {
        NodeView view = sources.view();
        out.gauge("likewise_region_nodes", "Active members of this node's region, with this node.")
                .is(1
                        + view.members().active().stream()
                                .filter(view.self()::isSiblingOf)
                                .count());
        out.gauge("likewise_siblings_in_sync", "Other nodes of the region that keep up with this node's taps.")
                .is(view.region().siblings().stream()
                        .filter(Region.SiblingStatus::inSync)
                        .count());
        out.gauge("likewise_acks_region", "1 if answers wait for the other nodes of the region, else 0.")
                .is(view.region().acks().equals(Durability.REGION.label()) ? 1 : 0);
        MetricWriter.Counter taps = out.counter(
                "likewise_taps_durable_total", "Taps that this node took, by the durability of their answer.");
        for (Durability durability : Durability.values()) {
            taps.is(sources.engine().counters().tapsAnswered(durability), "durability", durability.label());
        }
        MetricWriter.Counter forwards =
                out.counter("likewise_forwards_total", "Tries to forward a request to its user's home, by outcome.");
        for (Region.Forwarded outcome : Region.Forwarded.values()) {
            forwards.is(
                    sources.siblings().forwards(outcome),
                    "outcome",
                    outcome.name().toLowerCase(Locale.ROOT));
        }
    }
}
