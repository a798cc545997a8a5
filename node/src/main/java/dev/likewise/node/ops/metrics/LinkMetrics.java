package dev.likewise.node.ops.metrics;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.telemetry.MetricWriter;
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
 * Metrics of links and replication lag. A peer is labelled {@code region/node}, so that its series survive a new
 * incarnation. A peer that has never connected is labelled with its address; the configuration bounds their number.
 */
final class LinkMetrics {
    private static final double MICROS = TimeUnit.SECONDS.toMicros(1);

    private final NodeView view;
    private final LongSupplier wallMicros;

    /**
     * @param wallMicros the wall clock with which timestamps are compared
     */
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
            return status.isUp();
        }
    }

    /** Returns the peers by label. If a node has several replicas, the connected one is used. */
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
                "A peer's wall clock minus this node's, from the fastest recent ping; 0 while the link is down.");
        MetricWriter.Gauge roundTrip = out.gauge(
                "likewise_link_round_trip_seconds",
                "Round-trip time of the fastest recent ping; absent before the first.");
        MetricWriter.Counter bytes = out.counter("likewise_link_bytes_total", "Bytes on the link to a peer.");
        MetricWriter.Counter registers = out.counter(
                "likewise_link_registers_total",
                "Registers in deltas on the link to a peer, including retransmissions.");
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
                    .is(status.registersIn(), "peer", peer.name(), "direction", "in")
                    .is(status.registersOut(), "peer", peer.name(), "direction", "out");
        }
    }

    private void lag(MetricWriter out, Collection<Peer> peers) {
        MetricWriter.Gauge deltas = out.gauge(
                "likewise_replication_lag_deltas",
                "Deltas of the origin that the peer is not known to have. Either of the two is this node.");
        MetricWriter.Gauge seconds = out.gauge(
                "likewise_replication_lag_seconds",
                "Approximate age of the oldest delta that the peer is missing; 0 if there is none.");
        String self = view.self().fullName();
        for (Peer peer : peers) {
            deltas.is(peer.status().lagDeltas(), "peer", peer.name(), "origin", self);
            seconds.is(peer.status().lagSeconds(), "peer", peer.name(), "origin", self);
        }
        localLag().forEach((origin, localLag) -> {
            deltas.is(localLag.deltas(), "peer", self, "origin", origin);
            seconds.is(localLag.seconds(), "peer", self, "origin", origin);
        });
    }

    private record Lag(long deltas, double seconds) {
        static Lag combine(Lag one, Lag other) {
            return new Lag(one.deltas + other.deltas, Math.max(one.seconds, other.seconds));
        }
    }

    private SortedMap<String, Lag> localLag() {
        List<ShardView> shards = view.shards();
        SortedMap<String, Lag> all = new TreeMap<>();
        for (ReplicaId origin : view.members().active()) {
            if (!origin.fullName().equals(view.self().fullName())) {
                all.merge(origin.fullName(), localLag(origin, shards), Lag::combine);
            }
        }
        return all;
    }

    private Lag localLag(ReplicaId origin, List<ShardView> shards) {
        long deltas = 0;
        double seconds = 0;
        for (ShardView shard : shards) {
            long missing =
                    Math.max(0, shard.unapplied().seq(origin) - shard.applied().seq(origin));
            if (missing > 0) {
                HybridTimestamp until = shard.receivedUntil().getOrDefault(origin, HybridTimestamp.ZERO);
                seconds = Math.max(seconds, (wallMicros.getAsLong() - until.micros()) / MICROS);
            }
            deltas += missing;
        }
        return new Lag(deltas, seconds);
    }

    /** Writes the metrics about this node's siblings. */
    void writeRegion(MetricWriter out, NodeMetrics.MetricSources sources) {

        out.gauge("likewise_region_nodes", "Active members of this node's region and cell, including this node.")
                .is(1 + view.members().siblingsInCell(view.self()));
        out.gauge("likewise_siblings_in_sync", "Siblings that keep up with this node's writes.")
                .is(view.region().siblings().stream()
                        .filter(Region.SiblingStatus::inSync)
                        .count());
        out.gauge("likewise_acks_region", "1 if responses wait for the siblings' acknowledgements, else 0.")
                .is(view.region().acks().equals(Durability.REGION.label()) ? 1 : 0);
        MetricWriter.Counter taps = out.counter(
                "likewise_taps_durable_total", "Taps that this node accepted, by the durability in their response.");
        for (Durability durability : Durability.values()) {
            taps.is(sources.engine().counters().writesAcknowledged(durability), "durability", durability.label());
        }
        MetricWriter.Counter forwards = out.counter(
                "likewise_forwards_total", "Attempts to forward a request to its user's home node, by outcome.");
        for (Region.Forwarded outcome : Region.Forwarded.values()) {
            forwards.is(
                    sources.siblings().forwards(outcome),
                    "outcome",
                    outcome.name().toLowerCase(Locale.ROOT));
        }
    }
}
