package dev.likewise.simulations.sim;

import dev.likewise.replication.link.Standing;
import dev.likewise.replication.link.Standing.Conflict;
import dev.likewise.replication.link.Standing.Obstacle;
import java.util.List;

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
            if (acts && !restoreIfNoneHasData(members) && !acceptLossIfAdvised(members)) {
                members.forEach(this::followAdvice);
            }
        }
        world.time.afterMillis(PERIOD_MILLIS, () -> visit(true));
    }

    private boolean restoreIfNoneHasData(List<SimNode> all) {
        List<SimNode> members =
                all.stream().filter(node -> !node.isInAccidentalCluster()).toList();
        if (members.isEmpty()
                || !members.stream().allMatch(node -> node.process().standing().obstacle() == Obstacle.NO_DONOR)) {
            return false;
        }
        members.stream()
                .filter(node -> !node.quarantinedStores().isEmpty())
                .findFirst()
                .ifPresent(node -> {
                    SimNode.DiskImage quarantined = node.quarantinedStores().getFirst();
                    intervene(node, "restores the store of " + quarantined.id() + " as the only member");
                    node.crash();
                    invariants.destroy(() -> node.restoreAsOnlyMember(quarantined));
                    node.boot();
                });
        return true;
    }

    /** Runs the command on one node only, and forces it if the members that are awaited are gone. */
    private boolean acceptLossIfAdvised(List<SimNode> members) {
        for (SimNode node : members) {
            Standing standing = node.process().standing();
            if (standing.obstacle() == Obstacle.DAMAGED
                    && standing.donors().isEmpty()
                    && world.intended.contains(node.cluster())
                    && standing.conflicts().stream()
                            .noneMatch(conflict -> conflict.shouldJoin() && isIntended(conflict))
                    && members.stream().noneMatch(other -> standing.awaited().contains(other.id))) {
                intervene(node, "accepts the loss");
                node.process().acceptLoss(!standing.awaited().isEmpty());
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
        Standing standing = process.standing();
        List<SimNode> members = world.disasters.members();
        // The advice for a member that cannot be reached, and whose disk is gone.
        process.members().active().stream()
                .filter(member -> members.stream().noneMatch(other -> other.id.equals(member)))
                .forEach(process::retire);
        standing.awaited().stream()
                .filter(member -> members.stream().noneMatch(other -> other.id.equals(member)))
                .forEach(process::retire);
        if (standing.obstacle() == Obstacle.NAME_TAKEN) {
            removeNamesake(node);
        } else if ((node.isAlone() || node.isJoining())
                && standing.conflicts().isEmpty()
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
            standing.conflicts().stream()
                    .filter(this::isIntended)
                    .filter(conflict -> conflict.shouldJoin() || node.isInAccidentalCluster())
                    .findFirst()
                    .ifPresent(conflict -> join(node, conflict));
        }
    }

    private void join(SimNode node, Conflict conflict) {
        if (!conflict.cluster().equals(node.cluster())
                && node.process().standing().conflicts().stream()
                        .anyMatch(other -> other.peer().fullName().equals(node.id.fullName()))) {
            removeNamesake(node);
            return;
        }
        intervene(node, "ends " + conflict);
        if (!node.isInAccidentalCluster()) {
            world.identity.checkIntervention(node);
        }
        if (conflict.undoesRemovals()) {
            invariants.giveUpPurges(node);
        }
        node.process().join(conflict.cluster(), conflict.undoesRemovals());
    }

    private void removeNamesake(SimNode node) {
        intervene(node, "removes the node, because a copy of its old disk has taken its place");
        invariants.destroy(node::destroy);
    }

    private void intervene(SimNode node, String action) {
        world.counters.increment(Counters.Counter.INTERVENTIONS);
        world.trace.log(node.index, () -> "OPERATOR: " + action);
    }
}
