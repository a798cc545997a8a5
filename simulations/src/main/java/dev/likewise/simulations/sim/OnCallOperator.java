package dev.likewise.simulations.sim;

import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.link.MembershipStatus.Conflict;
import dev.likewise.replication.link.MembershipStatus.Obstacle;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Follows the advice in the nodes' health after the heal, once they have had time to recover by themselves. */
record OnCallOperator(World world, DisasterInvariants invariants) {
    private static final int PERIOD_MILLIS = 5_000;

    void start() {
        world.time.afterMillis(PERIOD_MILLIS, () -> visit(false));
    }

    private void visit(boolean acts) {
        List<SimNode> members = world.disasters.members();
        if (members.stream().allMatch(node -> node.process() != null)) {
            world.identity.checkHealth(members);
            if (acts && !removeDuplicateName(members) && !restoreIfNoneHasData(members) && !restoreIfDamaged(members)) {
                long before = world.counters.of(Counters.Counter.INTERVENTIONS);
                members.forEach(this::followAdvice);
                if (world.counters.of(Counters.Counter.INTERVENTIONS) == before) {
                    chooseSide(members);
                }
            }
        }
        world.time.afterMillis(PERIOD_MILLIS, () -> visit(true));
    }

    private boolean restoreIfNoneHasData(List<SimNode> all) {
        List<SimNode> members =
                all.stream().filter(node -> !node.isInAccidentalCluster()).toList();
        if (members.isEmpty()
                || !members.stream()
                        .allMatch(node -> node.isJoining()
                                && EnumSet.of(Obstacle.NO_DONOR, Obstacle.DAMAGED)
                                        .contains(node.process()
                                                .membershipStatus()
                                                .obstacle()))) {
            return false;
        }
        if (members.stream().allMatch(node -> node.quarantinedStores().isEmpty())) {
            // A restored backup is all that is left, so the others are to join it instead.
            all.stream().filter(node -> node.toJoin.isPresent()).findFirst().ifPresent(node -> {
                intervene(node, "keeps the restored cluster");
                node.toJoin = Optional.empty();
                world.intended.add(node.cluster());
            });
        }
        members.stream()
                .filter(node -> !node.quarantinedStores().isEmpty())
                .findFirst()
                .ifPresent(node -> {
                    SimNode.DiskImage quarantined = node.quarantinedStores().getFirst();
                    intervene(node, "restores the store of " + quarantined.id());
                    node.crash();
                    invariants.destroy(() -> {
                        node.quarantinedStores().removeFirst();
                        node.restore(quarantined);
                    });
                    node.boot();
                });
        return true;
    }

    /** Restores one node only, and only if the members that are awaited are gone. */
    private boolean restoreIfDamaged(List<SimNode> members) {
        for (SimNode node : members) {
            MembershipStatus membership = node.process().membershipStatus();
            if (membership.obstacle() == Obstacle.DAMAGED
                    && !node.isJoining()
                    && membership.donors().isEmpty()
                    && world.intended.contains(node.cluster())
                    && membership.conflicts().stream()
                            .noneMatch(conflict -> conflict.shouldJoin() && isIntended(conflict))
                    && members.stream().noneMatch(other -> membership.awaited().contains(other.id))) {
                intervene(node, "restores the damaged store");
                world.identity.checkIntervention(node);
                node.restoreInPlace();
                return true;
            }
        }
        return false;
    }

    private boolean isIntended(Conflict conflict) {
        return world.disasters.members().stream()
                .anyMatch(other -> other.id.equals(conflict.peer()) && !other.isInAccidentalCluster());
    }

    private void followAdvice(SimNode node) {
        SimProcess process = node.process();
        MembershipStatus membership = process.membershipStatus();
        List<SimNode> members = world.disasters.members();
        // The advice for a member that cannot be reached, and whose disk is gone.
        process.members().active().stream()
                .filter(member -> members.stream().noneMatch(other -> other.id.equals(member)))
                .forEach(process::retire);
        membership.awaited().stream()
                .filter(member -> members.stream().noneMatch(other -> other.id.equals(member)))
                .forEach(process::retire);
        if (membership.obstacle() == Obstacle.NAME_TAKEN) {
            intervene(node, "restarts the node, whose name is free again");
            node.stop();
            node.boot();
        } else if ((node.isAlone() || node.isJoining())
                && membership.conflicts().isEmpty()
                && members.stream()
                        .noneMatch(other -> other != node
                                && (node.isAlone() ? other.knowsAddressOf(node) : node.knowsAddressOf(other)))) {
            intervene(node, "adds the running members as peers");
            node.peers = members.stream()
                    .map(member -> SimNode.addressOf(member.index))
                    .toList();
            node.addPeers();
            node.stop();
            node.boot();
        } else {
            // Where the nodes cannot tell which of two clusters is the real one, the operator can.
            membership.conflicts().stream()
                    .filter(this::isIntended)
                    .filter(conflict -> conflict.shouldJoin() || node.isInAccidentalCluster())
                    .findFirst()
                    .ifPresent(conflict -> join(node, conflict));
        }
    }

    /** Where no node gives advice about a conflict, keeps the side that has purged more, as the runbook says. */
    private void chooseSide(List<SimNode> members) {
        members.stream()
                .flatMap(node -> node.process().membershipStatus().conflicts().stream()
                        .filter(conflict -> isIntended(conflict)
                                && (conflict.kind() == Conflict.Kind.OTHER_CLUSTER
                                        || blamesTheOtherSide(node, conflict)))
                        .map(conflict -> Map.entry(node, conflict)))
                .min(Map.Entry.comparingByValue(Comparator.comparing(Conflict::undoesRemovals)
                        .thenComparing(conflict -> conflict.cluster().toString())))
                .ifPresent(choice -> join(choice.getKey(), choice.getValue()));
    }

    /**
     * If two branches began on the same state, each side takes the other for the copy. The first node's side is kept.
     */
    private boolean blamesTheOtherSide(SimNode node, Conflict conflict) {
        SimNode first = world.disasters.members().get(0);
        return conflict.kind() == Conflict.Kind.PEER_IS_COPY
                && conflict.peer().equals(first.id)
                && first.process().membershipStatus().conflicts().stream()
                        .anyMatch(other -> other.peer().equals(node.id) && other.kind() == Conflict.Kind.PEER_IS_COPY);
    }

    private void join(SimNode node, Conflict conflict) {
        intervene(node, "ends " + conflict);
        if (!node.isInAccidentalCluster()) {
            world.identity.checkIntervention(node);
        }
        if (conflict.undoesRemovals()) {
            invariants.giveUpPurges(node);
        }
        node.process().join(conflict.cluster(), conflict.undoesRemovals());
    }

    /** Of two machines with one name, keeps the one that the cluster has accepted, or else the original. */
    private boolean removeDuplicateName(List<SimNode> members) {
        Optional<SimNode> surplus = members.stream()
                .filter(node -> members.stream()
                        .anyMatch(other -> other != node && other.id.fullName().equals(node.id.fullName())))
                .max(Comparator.comparing((SimNode node) -> !node.process().acceptsWrites())
                        .thenComparing(node -> node.index));
        surplus.ifPresent(node -> {
            intervene(node, "removes the node, because another has its name");
            invariants.destroy(node::destroy);
        });
        return surplus.isPresent();
    }

    private void intervene(SimNode node, String action) {
        world.counters.increment(Counters.Counter.INTERVENTIONS);
        world.trace.log(node.index, () -> "OPERATOR: " + action);
    }
}
