package dev.likewise.simulations.sim;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.Standing;
import dev.likewise.replication.replica.Input;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Checks that clusters stay apart, that each keeps a copy of its data, and that a stuck one says so. */
final class IdentityInvariants {
    private final World world;
    private final Map<ReplicaId, SimProcess> lastProcess = new HashMap<>();

    /** The processes that were stuck without saying so at the last check. */
    private Set<SimProcess> silent = Set.of();

    IdentityInvariants(World world) {
        this.world = world;
    }

    void started(SimProcess process) {
        lastProcess.put(process.node.id, process);
    }

    /** Checks an input before it reaches a shard. */
    void delivered(SimProcess to, int shard, Input input) {
        if (input instanceof Input.Received received) {
            SimProcess from = lastProcess.get(received.from());
            if (from.node.isStranger() != to.node.isStranger()
                    || from.members().cluster().conflictsWith(to.members().cluster())) {
                throw new InvariantViolation(
                        "different clusters never exchange data", to.node, shard, "a message of " + received.from());
            }
        }
    }

    /** Checks a node that has just been replaced. A lost disk may have been that of its donor. */
    void replaced(SimNode node, Successor successor, boolean anyDiskLost) {
        ClusterId cluster = successor.members().cluster();
        if (!anyDiskLost
                && world.nodes.stream()
                        .noneMatch(other -> !other.isAbsent()
                                && !other.isJoining()
                                && other.cluster().equals(cluster))) {
            throw new InvariantViolation(
                    "the last complete copy is never given up", node, InvariantViolation.ANY, successor.reason());
        }
    }

    /** Call it periodically after the heal. A node has one period to notice. */
    void checkHealth(List<SimNode> members) {
        Set<SimProcess> found = new HashSet<>();
        for (SimNode node : members) {
            boolean isStuck = isDeadlocked(members) || members.stream().anyMatch(other -> areApart(node, other));
            if (isStuck && !node.cluster().isNone() && node.process().standing().equals(Standing.GOOD)) {
                if (silent.contains(node.process())) {
                    throw new InvariantViolation(
                            "a cluster that is deadlocked or has diverged is never reported healthy",
                            node,
                            InvariantViolation.ANY,
                            node.process().members().toString());
                }
                found.add(node.process());
            }
        }
        silent = found;
    }

    private boolean isDeadlocked(List<SimNode> members) {
        return IntStream.range(0, world.shards())
                .anyMatch(shard -> members.stream()
                        .allMatch(node -> node.process().view(shard).awaitsFirstSnapshot()));
    }

    /** Whether two nodes will never replicate to each other, although one of them dials the other. */
    private static boolean areApart(SimNode a, SimNode b) {
        boolean retireEachOther =
                a.process().members().isRetired(b.id) && b.process().members().isRetired(a.id);
        return (retireEachOther || a.cluster().conflictsWith(b.cluster()))
                && (a.knowsAddressOf(b) || b.knowsAddressOf(a));
    }
}
