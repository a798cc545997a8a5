package dev.likewise.node;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.ops.health.HealthMonitor;
import dev.likewise.node.runtime.cluster.SiblingLinks;
import dev.likewise.node.runtime.disk.WriteRecovery;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.telemetry.Health;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The state of this node, as its routes see it. */
record LocalView(
        NodeConfig config,
        Engine engine,
        PeerLinks links,
        SiblingLinks siblings,
        WriteRecovery recovery,
        HealthMonitor monitor)
        implements NodeView, Monitored {
    @Override
    public String cluster() {
        return config.cluster();
    }

    @Override
    public ReplicaId self() {
        return engine.self();
    }

    @Override
    public Stability stability() {
        return links.stability();
    }

    @Override
    public boolean isRecoveringWrites() {
        return recovery.isPending();
    }

    @Override
    public MembershipStatus membershipStatus() {
        return links.membershipStatus();
    }

    @Override
    public ShardPlacement placement() {
        return config.placement();
    }

    @Override
    public Optional<String> notReady() {
        return engine.notReady();
    }

    @Override
    public Optional<String> notReadable() {
        return engine.readRejection();
    }

    @Override
    public boolean hasServingSibling() {
        return siblings.isAnyServing();
    }

    @Override
    public List<String> warnings() {
        return monitor.warnings();
    }

    @Override
    public Health health() {
        return monitor.health();
    }

    @Override
    public boolean isOutdated() {
        return engine.lifecycle().isInConflict();
    }

    @Override
    public boolean isJoining() {
        return engine.lifecycle().lacksData()
                || (engine.lifecycle().isPending(Phase.CATCHING_UP)
                        && engine.members().hasSiblingOf(engine.self()));
    }

    @Override
    public long tapAgeLimitMillis() {
        return config.settings().replication().tapAgeLimitMillis();
    }

    @Override
    public Freshness freshness() {
        Freshness freshness = engine.freshness();
        // During its initial sync, a node may not know the other regions yet and would claim to be up to date.
        return engine.lifecycle().isPending(Phase.JOINING)
                ? new Freshness(Instant.EPOCH, freshness.behind(), freshness.stalenessMillis())
                : freshness;
    }

    @Override
    public MemberTable members() {
        return engine.members();
    }

    @Override
    public List<PeerStatus> peers() {
        return links.status();
    }

    @Override
    public RegionStatus region() {
        return new RegionStatus(config.settings().replication().acks(), siblings.status());
    }

    @Override
    public List<ShardView> shards() {
        return engine.views();
    }

    @Override
    public List<ShardDigest> digests() {
        return engine.digests();
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.info(
                "likewise_build_info",
                "This node and its version.",
                "version",
                ServerView.version(),
                "cluster",
                cluster(),
                "cell",
                config.settings().node().cell(),
                "region",
                self().region(),
                "node",
                self().node());
    }
}
