package dev.likewise.node.ops.metrics;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.EngineCounters;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Metrics of the write path, the shards and cluster membership. */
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
        out.cache("counts", counters.countHits(), counters.countMisses());
        out.counter("likewise_toggles_total", "Taps that reversed the same user's earlier tap on the same post.")
                .is(counters.toggles());
        boolean writable =
                view.notReady().isEmpty() && engine.writes().refusal().isEmpty();
        out.gauge("likewise_writable", "1 if this node accepts writes, as reported by /readyz?for=writes, else 0.")
                .is(writable ? 1 : 0);
        out.gauge("likewise_mailbox_inputs", "Writes and peer messages that are waiting for a writer thread.")
                .is(engine.waitingInputs());
        MetricWriter.Counter taps =
                out.counter("likewise_shard_writes_total", "Writes that were made durable, by shard.");
        for (int shard = 0; shard < counters.shards(); shard++) {
            taps.is(counters.shardWrites(shard), "shard", Integer.toString(shard));
        }
        out.counter(
                        "likewise_corrections_total",
                        "Credits that this replica corrected because two regions counted the same like.")
                .is(counters.corrections());
    }

    private void cluster(MetricWriter out) {
        MetricWriter.Gauge staleness = out.gauge(
                "likewise_view_staleness_seconds",
                "Age of the latest point in time up to which this node has all writes of a region.");
        new TreeMap<>(view.freshness().lagMillis())
                .forEach((region, millis) -> staleness.is(millis / MILLIS, "region", region));
        out.gauge("likewise_members", "Cluster members known to this node, by state.")
                .is(view.members().active().size(), "state", "active")
                .is(view.members().retired().size(), "state", "retired");
        out.gauge("likewise_unsent_deltas", "Local deltas that no peer is known to have.")
                .is(sum(ShardView::unsentDeltas));
        out.gauge("likewise_pending_shards", "Shards that are waiting for, fetching or merging a snapshot.")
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
                .is(counters.snapshotsAbortedServing(), "role", "source", "outcome", "abandoned")
                .is(counters.snapshotsMerged(), "role", "sink", "outcome", "done")
                .is(counters.snapshotsAbortedFetching(), "role", "sink", "outcome", "abandoned");
    }

    private void faults(MetricWriter out) {
        out.counter(
                        "likewise_digest_mismatches_total",
                        "Buckets of registers that differed from a peer's after applying the same deltas.")
                .is(engine.faults(ReplicaFault.ReplicaFaultKind.DIGEST_DIFFERS));
        out.counter(
                        "likewise_count_repairs_total",
                        "Repairs of wrong counter entries. One repair may cover many posts.")
                .is(engine.faults(ReplicaFault.ReplicaFaultKind.COUNT_REPAIRED));
        MetricWriter.Counter faults =
                out.counter("likewise_peer_faults_total", "Protocol violations by peers that this node rejected.");
        for (ReplicaFault.ReplicaFaultKind kind : ReplicaFault.ReplicaFaultKind.values()) {
            faults.is(engine.faults(kind), "kind", kind.name().toLowerCase(Locale.ROOT));
        }
    }

    private void tombstones(MetricWriter out) {
        out.gauge(
                        "likewise_tombstones",
                        "Stored unlikes. Live ones are waiting to expire, credited ones for another node to settle them.")
                .is(sum(tombstones(TombstoneGauges::live)), "state", "live")
                .is(sum(tombstones(TombstoneGauges::credited)), "state", "credited");
        out.counter("likewise_tombstones_purged_total", "Tombstones removed by garbage collection.")
                .is(sum(tombstones(TombstoneGauges::purged)));
    }

    private static ToLongFunction<ShardView> tombstones(ToLongFunction<TombstoneGauges> of) {
        return shard -> of.applyAsLong(shard.tombstones());
    }
}
