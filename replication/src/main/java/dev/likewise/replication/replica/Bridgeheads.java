package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Chooses one node of each other region, the bridgehead, that gets the own records and passes them on to its siblings.
 * So a record crosses each long line once. See ADR 0021.
 *
 * <p>Each origin chooses alone, and tells nobody. A wrong choice costs only bytes or time: a node that is stuck gets
 * the records directly.
 */
final class Bridgeheads {
    private final int shard;
    private final Rules rules;

    /** The peers in each other region, by id. Peers without a link stay, so that the others keep their shards. */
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
                        && rules.leavesToBridgehead(bridgehead.view().passesTo().contains(node.peer))
                        && isWorking(node);
                node.via = served ? bridgehead : null;
            }
        }
    }

    /**
     * The first node that keeps up; each shard begins to look at another node. If no node keeps up, the node that has
     * most: its siblings would wait while a bridgehead receives what they already have.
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
