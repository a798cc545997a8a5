package dev.likewise.replication.region;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Divides users among nodes. Each user ranks the nodes by a hash of both names, and the first node is the user's home.
 * So when a node comes or goes, only its own users move. Immutable.
 *
 * <p>Source: Thaler and Ravishankar, "Using name-based mappings to increase hit rates", 1998 (rendezvous hashing).
 */
public final class Homes {
    private final List<ReplicaId> nodes;
    private final long[] seeds;

    /** @param nodes the nodes that can be homes now; may be empty */
    public Homes(Collection<ReplicaId> nodes) {
        this.nodes = nodes.stream().sorted().toList();
        // By name, so that a node that comes back with a new disk gets the same users.
        this.seeds = this.nodes.stream()
                .mapToLong(node -> SubjectHash.of(node.node()))
                .toArray();
    }

    /** How much a user prefers a node; the highest weight wins. */
    public static long weight(long userHash, ReplicaId node) {
        return SubjectHash.mix(userHash ^ SubjectHash.of(node.node()));
    }

    /** The nodes, sorted. */
    public List<ReplicaId> nodes() {
        return nodes;
    }

    /** The first node in a user's order that has not been tried; empty if none is left. */
    public Optional<ReplicaId> of(String user, Collection<ReplicaId> tried) {
        long hash = SubjectHash.of(user);
        ReplicaId first = null;
        long highest = 0;
        for (int i = 0; i < seeds.length; i++) {
            long weight = SubjectHash.mix(hash ^ seeds[i]);
            if ((first == null || weight > highest) && !tried.contains(nodes.get(i))) {
                first = nodes.get(i);
                highest = weight;
            }
        }
        return Optional.ofNullable(first);
    }
}
