package dev.likewise.node.metrics;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.engine.EngineCounters;
import dev.likewise.replication.replica.Outcome.Fault;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Metrics of the write path, the shards and the cluster's members. */
final class ReplicaMetrics {
    private static final double MILLIS = TimeUnit.SECONDS.toMillis(1);

    private final NodeView view;
    private final String cell;
    private final Engine engine;

    ReplicaMetrics(NodeView view, String cell, Engine engine) {
        this.cell = cell;
        this.view = view;
        this.engine = engine;
    }

    void write(MetricWriter out) {
        out.info(
                "likewise_build_info",
                "This node and its version.",
                "version",
                version(),
                "cluster",
                view.cluster(),
                "cell",
                cell,
                "region",
                view.self().region(),
                "node",
                view.self().node());
        writePath(out);
        cluster(out);
        snapshots(out);
        faults(out);
        tombstones(out);
    }

    static String version() {
        String version = ReplicaMetrics.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    private void writePath(MetricWriter out) {
        EngineCounters counters = engine.counters();
        boolean writable = view.notReady().isEmpty() && engine.refusal().isEmpty();
        out.gauge("likewise_writable", "Whether this node takes taps, as /readyz?for=writes says: 1 or 0.")
                .is(writable ? 1 : 0);
        out.gauge("likewise_mailbox_inputs", "Taps and messages of peers that wait for a writer.")
                .is(engine.waitingInputs());
        MetricWriter.Counter taps = out.counter("likewise_shard_taps_total", "Taps that were made durable, by shard.");
        for (int shard = 0; shard < counters.shards(); shard++) {
            taps.is(counters.shardTaps(shard), "shard", Integer.toString(shard));
        }
        out.counter(
                        "likewise_corrections_total",
                        "Credits that this replica corrected because two regions counted the same like.")
                .is(counters.corrections());
    }

    private void cluster(MetricWriter out) {
        MetricWriter.Gauge staleness = out.gauge(
                "likewise_view_staleness_seconds",
                "Age of the newest moment up to which this node has all taps that a region has.");
        new TreeMap<>(view.freshness().lagMillis())
                .forEach((region, millis) -> staleness.is(millis / MILLIS, "region", region));
        out.gauge("likewise_members", "Replicas that this node knows, by state.")
                .is(view.members().active().size(), "state", "active")
                .is(view.members().retired().size(), "state", "retired");
        out.gauge("likewise_unsent_records", "Own records that no peer is known to have.")
                .is(sum(ShardView::unsentRecords));
        out.gauge("likewise_pending_shards", "Shards that wait for a snapshot, fetch one or merge one.")
                .is(sum(shard -> shard.pending() ? 1 : 0));
    }

    private long sum(ToLongFunction<ShardView> of) {
        return view.shards().stream().mapToLong(of).sum();
    }

    private void snapshots(MetricWriter out) {
        EngineCounters counters = engine.counters();
        out.counter(
                        "likewise_snapshots_total",
                        "Shard snapshots sent to peers (source) or received from them (sink), by outcome.")
                .is(counters.snapshotsServed(), "role", "source", "outcome", "done")
                .is(counters.snapshotsLeftServing(), "role", "source", "outcome", "abandoned")
                .is(counters.snapshotsMerged(), "role", "sink", "outcome", "done")
                .is(counters.snapshotsLeftFetching(), "role", "sink", "outcome", "abandoned");
    }

    private void faults(MetricWriter out) {
        out.counter(
                        "likewise_digest_mismatches_total",
                        "Buckets of registers that differed from a peer's after the same records.")
                .is(engine.faults(Fault.Kind.DIGEST_DIFFERS));
        MetricWriter.Counter faults =
                out.counter("likewise_peer_faults_total", "Protocol violations of peers that this node refused.");
        for (Fault.Kind kind : Fault.Kind.values()) {
            faults.is(engine.faults(kind), "kind", kind.name().toLowerCase(Locale.ROOT));
        }
    }

    private void tombstones(MetricWriter out) {
        out.gauge(
                        "likewise_tombstones",
                        "Stored unlikes: live ones wait for their age, credited ones for another node to settle them.")
                .is(sum(tombstones(TombstoneGauges::live)), "state", "live")
                .is(sum(tombstones(TombstoneGauges::credited)), "state", "credited");
        out.counter("likewise_tombstones_purged_total", "Unlikes that were erased for good.")
                .is(sum(tombstones(TombstoneGauges::purged)));
    }

    private static ToLongFunction<ShardView> tombstones(ToLongFunction<TombstoneGauges> of) {
        return shard -> of.applyAsLong(shard.tombstones());
    }
}
