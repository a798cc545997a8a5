package dev.likewise.simulations.sim;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.MembershipStatus;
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

    /** The replicas that continue with the store of a retired one, which may be outdated. */
    final Set<ReplicaId> lastCopies = new HashSet<>();

    /** When each replica first retired itself. */
    private final Map<ReplicaId, Long> retiredMillis = new HashMap<>();

    /** The processes that were stuck without saying so at the last check. */
    private Set<SimProcess> silent = Set.of();

    IdentityInvariants(World world) {
        this.world = world;
    }

    /** Checks an input before it reaches a shard. */
    void delivered(SimProcess to, int shard, Input input) {
        if (input instanceof Input.Received || input instanceof Input.PeerUp) {
            requireUndamaged(to, "it receives a message");
            requireNoCopy(to, "it accepts a link");
            SimProcess from = to.sender;
            if (from.members().cluster().conflictsWith(to.members().cluster())
                    || (input instanceof Input.Received && from.node.isForeign() != to.node.isForeign())) {
                throw new InvariantViolation(
                        "different clusters never exchange data", to.node, shard, "a message of " + from.node.id);
            }
        }
    }

    private static void requireNoCopy(SimProcess member, String what) {
        if (!member.node.isForeign() && member.sender != null && member.sender.node.isCopy) {
            throw new InvariantViolation(
                    "a running member never gives up its store or takes writes because of a copy",
                    member.node,
                    InvariantViolation.ANY,
                    what + " after a frame of " + member.sender.node.id);
        }
    }

    void membersChanged(SimProcess process, MemberTable table) {
        SimNode node = process.node;
        if (!table.active().equals(process.members().active())) {
            requireNoCopy(process, "its members change");
        }
        if (table.isRetired(node.id) && !node.isForeign()) {
            retiredMillis.putIfAbsent(node.id, world.time.millis());
        }
    }

    void decided(SimProcess process, Successor successor) {
        requireNoCopy(process, "it gives up its store");
        if (successor.mode() == Successor.Mode.KEEP) {
            requireUndamaged(process, "it continues as the last copy");
        } else if (process.node.lacksRoom) {
            throw new InvariantViolation(
                    "no store is given up without room for the next",
                    process.node,
                    InvariantViolation.ANY,
                    successor.reason());
        }
    }

    private static void requireUndamaged(SimProcess process, String what) {
        if (process.isDamaged()) {
            throw new InvariantViolation(
                    "a damaged store never serves as a member again", process.node, InvariantViolation.ANY, what);
        }
    }

    /** Checks that a node on which an operator acts could not have repaired its damage by itself. */
    void checkIntervention(SimNode node) {
        for (SimNode other : completeMembersOf(node.cluster())) {
            if (node.process().isDamaged()
                    && other.damage.isIntact()
                    && world.checker instanceof DisasterInvariants disasters
                    && !other.isInAccidentalCluster()
                    && !disasters.mayBeOutdated(other)
                    && !disasters.isSuspect(node)
                    && !haveAcceptedDifferentCopies(node, other)) {
                throw new InvariantViolation(
                        "with an intact member, damage is repaired without an operator",
                        node,
                        InvariantViolation.ANY,
                        other.id + " is intact");
            }
        }
    }

    /** Such nodes are in conflict with or without damage, and a rebuild would merge a copy's writes unasked. */
    private boolean haveAcceptedDifferentCopies(SimNode node, SimNode other) {
        return world.duplicated.stream().anyMatch(replica -> {
            RunHistory own = node.store().members().get(replica).runs();
            RunHistory theirs = other.store().members().get(replica).runs();
            return own.current() != 0
                    && theirs.current() != 0
                    && own.endOf(theirs.current()).isEmpty()
                    && theirs.endOf(own.current()).isEmpty();
        });
    }

    /** Checks a node that has just been replaced. A disk that was lost or damaged since it retired may be its donor's. */
    void replaced(SimNode node, ReplicaId old, Successor successor, long lastLossMillis) {
        if (successor.mode() == Successor.Mode.KEEP) {
            lastCopies.add(node.id);
        }
        long retired = retiredMillis.getOrDefault(old, 0L);
        if (successor.mode() != Successor.Mode.KEEP
                && lastLossMillis < retired
                && completeMembersOf(successor.members().cluster()).stream()
                        .noneMatch(other -> other.damage.wasIntactAt(retired))) {
            throw new InvariantViolation(
                    "no store is given up without a complete and intact copy",
                    node,
                    InvariantViolation.ANY,
                    successor.reason());
        }
    }

    private List<SimNode> completeMembersOf(ClusterId cluster) {
        return world.nodes.stream()
                .filter(node ->
                        !node.isAbsent() && !node.isJoining() && node.cluster().equals(cluster))
                .toList();
    }

    /** Call it periodically after the heal. A node has one period to notice. */
    void checkHealth(List<SimNode> members) {
        Set<SimProcess> found = new HashSet<>();
        for (SimNode node : members) {
            boolean isStuck = isDeadlocked(members) || members.stream().anyMatch(other -> areApart(node, other));
            if (isStuck
                    && !node.cluster().isNone()
                    && node.process().membershipStatus().equals(MembershipStatus.GOOD)) {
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
