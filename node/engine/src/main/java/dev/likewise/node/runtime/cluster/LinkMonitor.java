package dev.likewise.node.runtime.cluster;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.replication.replica.ShardView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The metrics and health of links, replication lag and clocks. A peer is labeled {@code region/node}, so that its series
 * survive a new incarnation. A peer that has never connected is labeled with its address; the configuration bounds their
 * number.
 */
public record LinkMonitor(NodeConfig config, Engine engine, PeerLinks links) implements Monitored {
    private static final double MICROS = TimeUnit.SECONDS.toMicros(1);

    @Override
    public void writeMetrics(MetricWriter out) {
        Collection<Peer> peers = peers().values();
        writeLinks(out, peers);
        writeLag(out, peers);
        MetricWriter.Metric staleness = out.gauge(
                "likewise_view_staleness_seconds",
                "Age of the latest point in time up to which this node has all writes of a region.");
        engine.freshness()
                .stalenessMillis()
                .forEach((region, millis) -> staleness.is(millis / 1_000.0, "region", region));
        out.gauge(
                        "likewise_anti_entropy_interval_seconds",
                        "Interval between comparisons of a shard, as set by anti-entropy-interval.")
                .is(config.replica().digestMillis() / 1_000.0);
        out.gauge(
                        "likewise_log_limit_bytes",
                        "Size limit of all delta logs. Above it, deltas are deleted even if a peer still needs them.")
                .is(logBytesMax());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        checkLogs(check);
        checkUnreplicated(check);
        checkAntiEntropy(check);
        checkOtherRegions(check);
        checkClocks(check);
    }

    /** Returns the size limit of all members' delta logs. */
    private long logBytesMax() {
        return config.settings().replication().logRetentionBytes()
                * Math.max(1, engine.members().active().size());
    }

    private record Peer(String name, PeerStatus status) {
        boolean isUp() {
            return status.isUp();
        }
    }

    /** Returns the peers by label. If a node has several replicas, the connected one is used. */
    private SortedMap<String, Peer> peers() {
        SortedMap<String, Peer> peers = new TreeMap<>();
        for (PeerStatus status : links.status()) {
            Peer peer = new Peer(name(status.replica()), status);
            peers.merge(peer.name(), peer, (one, other) -> one.isUp() ? one : other);
        }
        return peers;
    }

    private static String name(String replica) {
        return replica.indexOf('/') < 0 ? replica : ReplicaId.parse(replica).fullName();
    }

    private static void writeLinks(MetricWriter out, Collection<Peer> peers) {
        MetricWriter.Metric up = out.gauge("likewise_link_up", "Whether the link to a peer is up: 1 or 0.");
        MetricWriter.Metric offset = out.gauge(
                "likewise_clock_offset_seconds",
                "A peer's wall clock minus this node's, from the fastest recent ping; 0 while the link is down.");
        MetricWriter.Metric roundTrip = out.gauge(
                "likewise_link_round_trip_seconds",
                "Round-trip time of the fastest recent ping; absent before the first.");
        MetricWriter.Metric bytes = out.counter("likewise_link_bytes_total", "Bytes on the link to a peer.");
        MetricWriter.Metric registers = out.counter(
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

    private void writeLag(MetricWriter out, Collection<Peer> peers) {
        MetricWriter.Metric deltas = out.gauge(
                "likewise_replication_lag_deltas",
                "Deltas of the origin that the peer is not known to have. Either of the two is this node.");
        MetricWriter.Metric seconds = out.gauge(
                "likewise_replication_lag_seconds",
                "Approximate age of the oldest delta that the peer is missing; 0 if there is none.");
        String self = engine.self().fullName();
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
        List<ShardView> shards = engine.views();
        SortedMap<String, Lag> all = new TreeMap<>();
        for (ReplicaId origin : engine.members().active()) {
            if (!origin.fullName().equals(engine.self().fullName())) {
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
                seconds = Math.max(seconds, (engine.clock().wallMicros() - until.micros()) / MICROS);
            }
            deltas += missing;
        }
        return new Lag(deltas, seconds);
    }

    private static void checkLogs(HealthCheck check) {
        double limit = check.metrics().value("likewise_log_limit_bytes").orElse(Double.MAX_VALUE);
        boolean needed = check.metrics().all("likewise_replication_lag_seconds").stream()
                .anyMatch(lag -> lag.value() > Threshold.LOG_LAG_SECONDS.value());
        if (needed
                && check.metrics().value("likewise_log_bytes").orElse(0) > Threshold.LOG_USED_SHARE.value() * limit) {
            check.raise(Notice.LOG_NEAR_LIMIT.issue(check.node(), lagSteps(check)));
        }
    }

    /**
     * Without any link, the cause is a missing member, which the cluster's health reports. A node that requires a second
     * copy has not acknowledged such writes.
     */
    private void checkUnreplicated(HealthCheck check) {
        double leastLag = check.metrics().all("likewise_replication_lag_seconds").stream()
                .filter(lag -> lag.label("origin").equals(check.node())
                        && lag.label("peer").contains("/"))
                .mapToDouble(MetricSample::value)
                .min()
                .orElse(0);
        if (leastLag > Threshold.UNREPLICATED_SECONDS.value()
                && !links.linked().isEmpty()
                && !engine.lifecycle().has(Lifecycle.Fault.NO_SECOND_COPY)
                && check.metrics().value("likewise_unsent_deltas").orElse(0) > 0) {
            check.raise(Notice.WRITES_UNREPLICATED.issue(check.node(), lagSteps(check)));
        }
    }

    private static List<Step> lagSteps(HealthCheck check) {
        return List.of(check.machine().likewise("check which peers are behind:", "cluster peers"));
    }

    private static void checkAntiEntropy(HealthCheck check) {
        double interval =
                check.metrics().value("likewise_anti_entropy_interval_seconds").orElse(0);
        double age = check.metrics().value("likewise_anti_entropy_age_seconds").orElse(0);
        double pass =
                check.metrics().value("likewise_anti_entropy_pass_seconds").orElse(Double.NaN);
        if (age > Threshold.ANTI_ENTROPY_AGE_INTERVALS.value() * (interval + pass)
                && age > Threshold.ANTI_ENTROPY_AGE_SECONDS.value()) {
            Step peers = check.machine().likewise("check its links:", "cluster peers");
            check.raise(Alert.ANTI_ENTROPY_OVERDUE, "", List.of(peers), check.node(), Formats.duration(age));
        }
    }

    /** Stale counts are expected, and not reported, while a link to that region is down or this node is not ready. */
    private void checkOtherRegions(HealthCheck check) {
        MemberTable members = engine.members();
        List<Step> peers = List.of(check.machine().likewise("check its links:", "cluster peers"));
        for (MetricSample stale : check.metrics().all("likewise_view_staleness_seconds")) {
            String region = stale.label("region");
            boolean allLinked = members.active().stream()
                    .filter(member -> member.region().equals(region) && !member.equals(engine.self()))
                    .map(ReplicaId::toString)
                    .allMatch(links.linked()::contains);
            if (stale.value() > Threshold.STALENESS_SECONDS.value() && allLinked && engine.isOperational()) {
                check.raise(Alert.VIEW_STALE, "", peers, check.node(), region, Formats.duration(stale.value()));
            }
        }
        for (PeerStatus peer : links.status()) {
            boolean belongsToMember = members.active().stream()
                    .anyMatch(member -> members.get(member).gossip().contains(peer.address()));
            boolean isConflict = links.membershipStatus().conflicts().stream()
                    .anyMatch(conflict -> conflict.address().equals(peer.address()));
            if (peer.isIdentified() || belongsToMember || isConflict) {
                continue;
            }
            if (peer.isRejected()) {
                String detail = "This address is configured as a peer and is reachable, but the handshake failed: "
                        + peer.reason();
                check.raise(Alert.LINK_DOWN
                        .issue(List.of(check.node()), detail, peers, check.node(), peer.address())
                        .withImpact(Danger.SAFE, "Both sides keep their likes, and exchange none over this link.")
                        .withAdvice("Correct the configuration of this node or of the peer."));
            } else {
                String detail =
                        "This address is configured as a peer, but no node has responded there: " + peer.reason();
                check.raise(Alert.LINK_DOWN, detail, peers, check.node(), peer.address());
            }
        }
    }

    private static void checkClocks(HealthCheck check) {
        check.metrics().all("likewise_clock_offset_seconds").stream()
                .filter(offset -> Math.abs(offset.value()) - measurementError(check, offset)
                        > Threshold.CLOCK_OFFSET_SECONDS.value())
                .max(Comparator.comparingDouble(offset -> Math.abs(offset.value())))
                .ifPresent(worst -> check.raise(
                        Alert.CLOCK_OFFSET,
                        "",
                        List.of(check.clockStep()),
                        check.node(),
                        worst.label("peer"),
                        Formats.decimal(Math.abs(worst.value()))));
    }

    /**
     * A ping measures a clock offset only to within half its round trip, and the first pings of a busy node are slow.
     */
    private static double measurementError(HealthCheck check, MetricSample offset) {
        return check.metrics().all("likewise_link_round_trip_seconds").stream()
                .filter(trip -> trip.label("peer").equals(offset.label("peer")))
                .mapToDouble(trip -> trip.value() / 2)
                .sum();
    }
}
