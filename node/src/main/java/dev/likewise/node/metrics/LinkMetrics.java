package dev.likewise.node.metrics;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.ShardView;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Metrics of links and replication lag. A peer's label is {@code region/node}, so it survives a new incarnation. A peer
 * that was never met has its address as label; the settings bound the number of those.
 */
final class LinkMetrics {
    private static final double MICROS = TimeUnit.SECONDS.toMicros(1);

    private final NodeView view;
    private final LongSupplier wallMicros;

    /** @param wallMicros the time of day that stamps are compared with */
    LinkMetrics(NodeView view, LongSupplier wallMicros) {
        this.view = view;
        this.wallMicros = wallMicros;
    }

    void write(MetricWriter out) {
        Collection<Peer> peers = peers().values();
        links(out, peers);
        lag(out, peers);
    }

    private record Peer(String name, PeerStatus status) {
        boolean isUp() {
            return status.state().equals("up");
        }
    }

    /** The peers by label. If a node has several replicas, the connected one counts. */
    private SortedMap<String, Peer> peers() {
        SortedMap<String, Peer> peers = new TreeMap<>();
        for (PeerStatus status : view.peers()) {
            Peer peer = new Peer(name(status.replica()), status);
            peers.merge(peer.name(), peer, (one, other) -> one.isUp() ? one : other);
        }
        return peers;
    }

    private static String name(String replica) {
        return replica.indexOf('/') < 0 ? replica : ReplicaId.parse(replica).fullName();
    }

    private static void links(MetricWriter out, Collection<Peer> peers) {
        MetricWriter.Gauge up = out.gauge("likewise_link_up", "Whether the link to a peer is up: 1 or 0.");
        MetricWriter.Gauge offset = out.gauge(
                "likewise_clock_offset_seconds",
                "A peer's wall clock minus this one's, by the fastest of the last pings; 0 while the link is down.");
        MetricWriter.Gauge roundTrip = out.gauge(
                "likewise_link_round_trip_seconds", "The fastest of the last pings; absent before the first.");
        MetricWriter.Counter bytes = out.counter("likewise_link_bytes_total", "Bytes on the link to a peer.");
        MetricWriter.Counter registers = out.counter(
                "likewise_link_edges_total",
                "Taps in log records on the link to a peer; one that was sent again counts again.");
        for (Peer peer : peers) {
            PeerStatus status = peer.status();
            up.is(peer.isUp() ? 1 : 0, "peer", peer.name());
            offset.is(status.clockOffsetMicros() / MICROS, "peer", peer.name());
            if (status.roundTripMicros() >= 0) {
                roundTrip.is(status.roundTripMicros() / MICROS, "peer", peer.name());
            }
            bytes.is(status.bytesIn(), "peer", peer.name(), "direction", "in")
                    .is(status.bytesOut(), "peer", peer.name(), "direction", "out");
            registers
                    .is(status.edgesIn(), "peer", peer.name(), "direction", "in")
                    .is(status.edgesOut(), "peer", peer.name(), "direction", "out");
        }
    }

    private void lag(MetricWriter out, Collection<Peer> peers) {
        MetricWriter.Gauge records = out.gauge(
                "likewise_replication_lag_records",
                "Records of the origin's log that the peer is not known to have. One of the two is this node.");
        MetricWriter.Gauge seconds = out.gauge(
                "likewise_replication_lag_seconds",
                "Approximate age of the oldest record that the peer lacks; 0 if it lacks none.");
        String self = view.self().fullName();
        for (Peer peer : peers) {
            records.is(peer.status().lagRecords(), "peer", peer.name(), "origin", self);
            seconds.is(peer.status().lagSeconds(), "peer", peer.name(), "origin", self);
        }
        lacking().forEach((origin, lacking) -> {
            records.is(lacking.records(), "peer", self, "origin", origin);
            seconds.is(lacking.seconds(), "peer", self, "origin", origin);
        });
    }

    private record Lacking(long records, double seconds) {
        static Lacking both(Lacking one, Lacking other) {
            return new Lacking(one.records + other.records, Math.max(one.seconds, other.seconds));
        }
    }

    private SortedMap<String, Lacking> lacking() {
        List<ShardView> shards = view.shards();
        SortedMap<String, Lacking> all = new TreeMap<>();
        for (ReplicaId origin : view.members().active()) {
            if (!origin.fullName().equals(view.self().fullName())) {
                all.merge(origin.fullName(), lacking(origin, shards), Lacking::both);
            }
        }
        return all;
    }

    private Lacking lacking(ReplicaId origin, List<ShardView> shards) {
        long records = 0;
        double seconds = 0;
        for (ShardView shard : shards) {
            long lacks = Math.max(0, shard.heard().seq(origin) - shard.applied().seq(origin));
            if (lacks > 0) {
                HybridTimestamp until = shard.heardUntil().getOrDefault(origin, HybridTimestamp.ZERO);
                seconds = Math.max(seconds, (wallMicros.getAsLong() - until.micros()) / MICROS);
            }
            records += lacks;
        }
        return new Lacking(records, seconds);
    }

    /** The metrics about the other nodes of this region. */
    void writeRegion(MetricWriter out, NodeMetrics.Sources sources) {

        out.gauge("likewise_region_nodes", "Active members of this node's region and cell, with this node.")
                .is(1 + view.members().siblingsInCell(view.self()));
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
