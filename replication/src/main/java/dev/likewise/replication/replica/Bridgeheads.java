package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Chooses one node in each remote region, the bridgehead, which receives this replica's deltas and forwards them to its
 * siblings. Each delta thus crosses each inter-region link only once. See ADR 0021.
 *
 * <p>Each origin chooses independently and does not announce its choice. A poor choice costs only bandwidth or latency,
 * because a node that makes no progress receives the deltas directly.
 */
final class Bridgeheads {
    private final int shard;
    private final Rules rules;

    /**
     * The peers of each remote region, by id. Disconnected peers stay in the list, because removing one would change
     * the bridgeheads of other peers' shards too.
     */
    private final Map<String, List<PeerState>> regions = new TreeMap<>();

    Bridgeheads(int shard, Rules rules) {
        this.shard = shard;
        this.rules = rules;
    }

    /** Adds a peer of another region. */
    void add(PeerState peer) {
        List<PeerState> nodes = regions.computeIfAbsent(peer.peer.region(), first -> new ArrayList<>());
        nodes.add(peer);
        nodes.sort(Comparator.comparing(node -> node.peer));
    }

    /** Removes a retired peer. */
    void remove(ReplicaId retired) {
        regions.values().forEach(nodes -> nodes.removeIf(node -> node.peer.equals(retired)));
    }

    /** Sets {@link PeerState#via} of all peers in other regions. */
    void choose() {
        for (List<PeerState> nodes : regions.values()) {
            PeerState bridgehead = bridgehead(nodes);
            for (PeerState node : nodes) {
                boolean served = bridgehead != null
                        && bridgehead != node
                        && rules.leavesToBridgehead(
                                bridgehead.view().forwardsTo().contains(node.peer))
                        && isWorking(node);
                node.via = served ? bridgehead : null;
            }
        }
    }

    /**
     * Returns the first node that keeps up, starting at a different node for each shard. If none keeps up, returns the
     * most advanced node, because its siblings would otherwise wait while a bridgehead receives what they already have.
     *
     * @return {@code null} if no node can be the bridgehead
     */
    private PeerState bridgehead(List<PeerState> nodes) {
        PeerState farthest = null;
        for (int i = 0; i < nodes.size(); i++) {
            PeerState node = nodes.get((shard + i) % nodes.size());
            if (!isWorking(node) || node.view().pending()) {
                continue;
            }
            if (node.own().keepsUp()) {
                return node;
            }
            if (farthest == null || node.ackedSeq() > farthest.ackedSeq()) {
                farthest = node;
            }
        }
        return farthest;
    }

    private boolean isWorking(PeerState node) {
        return node.isUp() && !rules.bypasses(node.own().isStuck());
    }
}
