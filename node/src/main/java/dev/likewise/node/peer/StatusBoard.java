package dev.likewise.node.peer;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.peer.TrafficTotals.Traffic;
import dev.likewise.replication.link.Gossip.LinkStatus;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns what the protocol knows of links into what operators see. On the gossip event loop. */
final class StatusBoard {
    private static final double MILLIS_PER_SECOND = 1_000;

    private final LocalNode node;
    private final LinkTable table;
    private final List<LagHistory> histories = new ArrayList<>();

    StatusBoard(LocalNode node, LinkTable table) {
        this.node = node;
        this.table = table;
    }

    /** The links as they are now, and how far the peers are behind this node's own log. */
    List<PeerStatus> map(List<LinkStatus> links, long nowTicks) {
        List<ShardView> views = node.views().get();
        for (int shard = 0; shard < views.size(); shard++) {
            if (shard == histories.size()) {
                histories.add(new LagHistory());
            }
            histories.get(shard).add(views.get(shard).applied().seq(node.self()), nowTicks);
        }
        return links.stream().map(link -> map(link, views, nowTicks)).toList();
    }

    private PeerStatus map(LinkStatus link, List<ShardView> views, long nowTicks) {
        // A peer that was never met goes by its address, which has no slash.
        Optional<ReplicaId> peer =
                Optional.of(link.peer()).filter(name -> name.contains("/")).map(ReplicaId::parse);
        long records = 0;
        long ageMillis = 0;
        for (int shard = 0; shard < views.size(); shard++) {
            ShardView view = views.get(shard);
            long own = view.applied().seq(node.self());
            long has = peer.map(view.peers()::get).map(PeerProgress::ackedSeq).orElse(0L);
            if (has < own) {
                records += own - has;
                ageMillis = Math.max(ageMillis, histories.get(shard).ageOfAfter(has, nowTicks));
            }
        }
        Traffic traffic = traffic(link, peer);
        return new PeerStatus(
                link.peer(),
                peer.map(ReplicaId::region).orElse(""),
                link.address(),
                state(link),
                link.reason(),
                link.dialled(),
                records,
                ageMillis / MILLIS_PER_SECOND,
                link.roundTripMicros(),
                link.clockOffsetMicros(),
                traffic.bytesIn(),
                traffic.bytesOut(),
                traffic.edgesIn(),
                traffic.edgesOut());
    }

    private Traffic traffic(LinkStatus link, Optional<ReplicaId> peer) {
        Connection connection = table.get(link.link());
        Traffic now = connection == null ? Traffic.NONE : Traffic.of(connection);
        return peer.map(Directory::nodeOf)
                .map(table.totals()::of)
                .map(now::plus)
                .orElse(now);
    }

    /** The protocol says in the reason whether it was refused, on either side. */
    private static String state(LinkStatus link) {
        if (link.up()) {
            return "up";
        }
        return link.reason().startsWith("refused") ? "refused" : "down";
    }
}
