package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Loses, damages, rolls back, restores and copies disks, and retires replicas. A quarantined node re-bootstraps as a new
 * incarnation. Disasters do not overlap: the next one begins only when all nodes agree on the membership.
 */
final class Disasters {
    private static final int COPY_PAUSE_MILLIS = 200;
    private static final int SAVED_MAX = 4;
    private static final int LOST_THEN_PERCENT = 40;
    private static final int LOST_AFTER_RESPONSE_PERCENT = 30;
    private static final int LOST_WHILE_REBOOTSTRAPPING_PERCENT = 20;

    private static final int ISOLATED_MAX_MILLIS = 3_000;

    /** The kinds of disasters. */
    enum Kind {
        /** Retires a running replica. */
        RETIRE,
        /** Destroys a disk. An empty node takes its place and retires the replica, or an operator retires it. */
        LOSE,
        /** Replaces the disk with an older copy, without the node's knowledge. */
        ROLL_BACK,
        /**
         * Rolls a disk back so that its log forks: one peer receives what the node wrote before the rollback, and the
         * other peers receive what it writes afterward.
         */
        FORK,
        /** Restores an older copy of the disk as a backup, and lets the node join its cluster again. */
        RESTORE,
        /**
         * Starts a current copy of the disk on another machine, which its peers may not be able to tell from a move.
         */
        COPY,
        /** Partitions two nodes from the rest, destroys the disk of one, and retires the other while it is running. */
        LOSE_AND_RETIRE,
        /** Starts a second cluster with the same names and peers. */
        STAGING,
        /** Starts a restored backup beside the cluster. */
        RESTORE_TEST,
        /** Retires random replicas through random nodes, while the earlier retirements are still taking effect. */
        RETIRE_CARELESSLY,
        /** Damages the stores of random members. Latent damage does not delay the next disaster. */
        DAMAGE,
        /** Starts volume snapshots of any subset of the members beside the cluster. */
        REHEARSAL,
        /** Leaves a disk too little room for a rebuild for a while, which does not delay the next disaster. */
        FILL_DISK
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    /**
     * How often disks and replicas fail.
     *
     * @param everyMillis the mean interval between two disasters
     * @param weights the relative frequency of each {@link Kind}, in declaration order
     * @param spares the number of machines for copied disks
     */
    record Plan(int everyMillis, List<Integer> weights, int spares) {
        static final Plan NOTHING = new Plan(1, List.of(), 0);

        Plan {
            weights = List.copyOf(weights);
        }

        static Plan draw(SeededRandom random) {
            return new Plan(
                    random.pick(100, 300, 1_000),
                    KINDS.stream().map(kind -> random.pick(0, 1, 3, 10)).toList(),
                    random.pick(0, 1));
        }
    }

    final ForeignNodes foreignNodes;
    final DisasterInvariants invariants;
    private final World world;
    private final Plan plan;
    private final SeededRandom random;

    /** For each node, copies of its disk. */
    private final Map<Integer, List<SimNode.DiskImage>> saved = new TreeMap<>();

    /** Replicas that must be quarantined but have not detected it yet. */
    private final Set<ReplicaId> awaitingQuarantine = new HashSet<>();

    /** Replicas whose disks are destroyed, and that are not retired at every node yet. */
    private final List<ReplicaId> lost = new ArrayList<>();

    /** The number of destroyed machines that are about to restart with an empty disk. */
    private int returning;

    private boolean stopped;

    Disasters(World world, Plan plan, DisasterInvariants invariants, SeededRandom random) {
        this.world = world;
        this.plan = plan;
        this.invariants = invariants;
        this.random = random;
        this.foreignNodes = new ForeignNodes(world, random);
    }

    void start() {
        afterMillis(1, 2 * plan.everyMillis(), () -> {
            if (!stopped) {
                inject();
                start();
            }
        });
        world.time.afterMillis(COPY_PAUSE_MILLIS, this::save);
    }

    private void afterMillis(int least, int most, Runnable action) {
        world.time.afterMillis(random.between((long) least, most), action);
    }

    /** Periodically copies the disk of a random node. A random copy makes room for it, so that some get old. */
    private void save() {
        if (stopped) {
            return;
        }
        SimNode node = random.pick(world.nodes);
        if (node.process() != null && !node.process().isJoining()) {
            List<SimNode.DiskImage> kept = saved.computeIfAbsent(node.index, first -> new ArrayList<>());
            if (kept.size() == SAVED_MAX) {
                kept.remove(random.below(SAVED_MAX));
            }
            kept.add(node.backUp());
        }
        world.time.afterMillis(COPY_PAUSE_MILLIS, this::save);
    }

    private void inject() {
        awaitingQuarantine.removeIf(
                id -> world.nodes.stream().noneMatch(node -> !node.isAbsent() && node.id.equals(id)));
        if (!awaitingQuarantine.isEmpty() || !isStable()) {
            return;
        }
        int kind = random.weighted(plan.weights());
        List<SimNode> members = members();
        if (kind >= 0 && members.size() > 1) {
            inject(KINDS.get(kind), random.pick(members));
        }
    }

    List<SimNode> members() {
        return world.nodes.stream()
                .filter(node -> !node.isAbsent() && node.hasBooted())
                .toList();
    }

    private List<SimNode> othersThan(SimNode node) {
        return members().stream().filter(other -> other != node).toList();
    }

    /** Returns whether all members are healthy, agree on the membership, and have distinct replica ids. */
    boolean isStable() {
        List<SimNode> members = members();
        Set<ReplicaId> ids = members.stream().map(node -> node.id).collect(Collectors.toSet());
        return lost.isEmpty()
                && ids.size() == members.size()
                && members.stream()
                        .allMatch(node -> isHealthy(node)
                                && node.process().members().active().equals(ids));
    }

    private static boolean isHealthy(SimNode node) {
        return node.process() != null
                && node.process().storeHealthy()
                && !node.process().isJoining()
                && node.quarantinedStores().isEmpty();
    }

    private void inject(Kind kind, SimNode node) {
        world.trace.log(InvariantViolation.ANY, () -> "DISASTER: " + EventTrace.words(kind) + " " + node.id);
        if (random.coin()) {
            isolate(node);
        }
        switch (kind) {
            case RETIRE -> retire(node);
            case LOSE -> lose(node);
            case ROLL_BACK -> saved(node).ifPresent(disk -> rollBack(node, disk));
            case FORK -> fork(node);
            case RESTORE -> saved(node).ifPresent(disk -> restore(node, disk));
            case COPY -> spare().ifPresent(spare -> copy(node, spare));
            case LOSE_AND_RETIRE -> loseAndRetire(node);
            case STAGING -> afterMillis(500, ISOLATED_MAX_MILLIS, foreignNodes.staging(node)::destroy);
            case RESTORE_TEST ->
                saved(node)
                        .ifPresent(disk ->
                                afterMillis(500, ISOLATED_MAX_MILLIS, foreignNodes.restoredCopy(node, disk)::destroy));
            case RETIRE_CARELESSLY -> retireCarelessly(random.between(2, 4));
            case DAMAGE -> damage(node);
            case REHEARSAL -> rehearse(node);
            case FILL_DISK -> {
                node.lacksRoom = true;
                afterMillis(500, 2 * ISOLATED_MAX_MILLIS, () -> node.lacksRoom = false);
            }
        }
    }

    /** Temporarily partitions the node from some or all others, so that few or no peers receive its taps. */
    private void isolate(SimNode node) {
        boolean fromAll = random.coin();
        world.nodes.stream()
                .filter(other -> fromAll || random.coin())
                .forEach(other -> world.network.partitions.partitionBoth(node.index, other.index));
        afterMillis(100, ISOLATED_MAX_MILLIS, () -> heal(node, world.nodes));
    }

    private void partition(SimNode node, List<SimNode> others) {
        others.forEach(other -> world.network.partitions.partitionBoth(node.index, other.index));
    }

    private void heal(SimNode node, List<SimNode> others) {
        others.forEach(other -> world.network.partitions.heal(node.index, other.index));
    }

    private void retire(SimNode node) {
        world.counters.increment(Counter.RETIRED);
        random.pick(othersThan(node)).process().retire(node.id);
        awaitingQuarantine.add(node.id);
    }

    private void retireCarelessly(int times) {
        SimNode at = random.pick(members());
        ReplicaId replica = random.pick(members()).id;
        if (at.process() != null
                && !at.id.equals(replica)
                && at.process().members().isActive(at.id)
                && at.process().members().isActive(replica)) {
            world.counters.increment(Counter.RETIRED);
            world.trace.log(at.index, () -> "OPERATOR: retires " + replica);
            at.process().retire(replica);
        }
        afterMillis(0, 500, () -> {
            if (times > 1 && !stopped) {
                retireCarelessly(times - 1);
            }
        });
    }

    private void damage(SimNode node) {
        DiskDamage.Kind kind = random.coin() ? DiskDamage.Kind.LATENT : random.pick(List.of(DiskDamage.Kind.values()));
        node.damage.inflict(kind);
        afterMillis(0, 500, () -> {
            if (!stopped && node.process() != null && kind != DiskDamage.Kind.LATENT && random.coin()) {
                node.crash();
                afterMillis(1, 500, node::boot);
            }
            if (!stopped && random.coin()) {
                damage(random.pick(members()));
            }
        });
    }

    private void lose(SimNode node) {
        world.counters.increment(Counter.LOST);
        world.counters.add(
                Counter.LOST_WHILE_REBOOTSTRAPPING, node.quarantinedStores().isEmpty() ? 0 : 1);
        boolean knownToAll = awaitingQuarantine.isEmpty() && isStable();
        // If the node has re-bootstrapped but not yet joined, no peer knows that its previous incarnation is gone.
        node.quarantinedStores().forEach(former -> lost.add(former.id()));
        lost.addAll(node.store().members().otherIncarnations(node.id));
        Set<ReplicaId> retiredHere = node.store().members().retired();
        invariants.destroy(node::destroy);
        boolean comesBack = random.coin();
        // A node that returns retires its previous incarnation itself, provided that its first peer knows of it.
        if (!comesBack || !knownToAll) {
            lost.add(node.id);
            // The disk may have been the only one that knew of a retirement, such as that of a restored backup.
            retiredHere.stream()
                    .filter(id -> world.nodes.stream().noneMatch(other -> other.id.equals(id)))
                    .forEach(lost::add);
            afterMillis(1, 2_000, this::retireLost);
        }
        if (comesBack) {
            returning++;
            afterMillis(1, 3_000, () -> {
                returning--;
                // A copied disk may have taken the machine in the meantime.
                if (node.isAbsent()) {
                    node.provision(random.chance(25) ? StartMode.INITIALIZED : StartMode.JOINING);
                    node.boot();
                }
            });
        }
    }

    /**
     * Sometimes destroys a node's disk right after an event, such as a response that promised a second copy. If
     * responses promise two regions, it destroys the node's region.
     */
    void mayLose(SimNode node, String event) {
        if (!plan.equals(Plan.NOTHING) && random.chance(LOST_AFTER_RESPONSE_PERCENT)) {
            world.time.after(0, () -> {
                boolean byRegion = world.plan.regions().acks() == Durability.TWO_REGIONS;
                List<SimNode> doomed = members().stream()
                        .filter(member -> member == node || (byRegion && member.id.isSiblingOf(node.id)))
                        .toList();
                if (!stopped
                        && awaitingQuarantine.isEmpty()
                        && isStable()
                        && !node.isAbsent()
                        && members().size() > doomed.size()) {
                    world.counters.increment(Counter.LOST_AFTER_RESPONSE);
                    world.trace.log(
                            InvariantViolation.ANY,
                            () -> "DISASTER: lose " + (byRegion ? "the region of " : "") + node.id + " right after "
                                    + event);
                    invariants.destroyTogether(() -> doomed.forEach(this::lose));
                }
            });
        }
    }

    private void loseAndRetire(SimNode node) {
        List<SimNode> others = othersThan(node);
        if (others.size() < 2) {
            return;
        }
        SimNode second = random.pick(others);
        List<SimNode> rest = others.stream().filter(other -> other != second).toList();
        ReplicaId id = node.id;
        awaitingQuarantine.add(id);
        partition(node, rest);
        partition(second, rest);
        afterMillis(200, 1_500, () -> {
            if (!stopped) {
                world.counters.increment(Counter.RETIRED);
                lose(second);
                lost.add(id);
                retireLost();
            }
            afterMillis(500, ISOLATED_MAX_MILLIS, () -> {
                heal(node, rest);
                heal(second, rest);
            });
        });
    }

    /** Retires the lost replicas, and retries until every member has learned of the retirement. */
    private void retireLost() {
        members().stream()
                .filter(node -> isHealthy(node)
                        && !node.process().members().isRetired(node.id)
                        && !node.isInAccidentalCluster())
                .findFirst()
                .ifPresent(node -> lost.forEach(id -> node.process().retire(id)));
        // All members are required, because any one of them may be lost next.
        lost.removeIf(id -> members().stream()
                .allMatch(node ->
                        node.process() != null && node.process().members().isRetired(id)));
        if (!lost.isEmpty()) {
            world.time.afterMillis(200, this::retireLost);
        }
    }

    private Optional<SimNode.DiskImage> saved(SimNode node) {
        List<SimNode.DiskImage> kept = saved.getOrDefault(node.index, List.of());
        return kept.isEmpty() ? Optional.empty() : Optional.of(random.pick(kept));
    }

    /** Applies only to a disk of the current incarnation, because the cluster has already retired older ones. */
    private void rollBack(SimNode node, SimNode.DiskImage disk) {
        // A member that forgets what it has heard could no longer recognize a copy.
        if (!disk.id().equals(node.id) || world.copies.stream().anyMatch(copy -> !copy.isAbsent())) {
            return;
        }
        world.counters.increment(Counter.ROLLED_BACK);
        node.crash(node.store().unsynced(), true);
        invariants.destroy(() -> node.replaceStore(disk.store().copy()));
        awaitingQuarantine.add(node.id);
        afterMillis(1, 1_000, node::boot);
        if (random.chance(LOST_THEN_PERCENT)) {
            afterMillis(500, 4_000, () -> loseOnlyCopy(node, disk.id()));
        }
    }

    private void fork(SimNode node) {
        List<SimNode> others = othersThan(node);
        if (others.size() < 2) {
            return;
        }
        SimNode first = random.pick(others);
        List<SimNode> rest = others.stream().filter(other -> other != first).toList();
        SimNode.DiskImage disk = node.backUp();
        awaitingQuarantine.add(node.id);
        partition(node, rest);
        afterMillis(200, 1_500, () -> {
            heal(node, rest);
            if (node.process() != null && node.id.equals(disk.id())) {
                world.network.partitions.partitionBoth(node.index, first.index);
                rollBack(node, disk);
                boolean onlyOne = rest.size() == 1 && random.coin();
                afterMillis(500, ISOLATED_MAX_MILLIS, () -> {
                    if (onlyOne) {
                        loseOnlyCopy(rest.get(0), rest.get(0).id);
                    }
                    world.network.partitions.heal(node.index, first.index);
                });
            }
        });
    }

    /** Destroys a disk that may be the only one with a branch of a forked log, or with a quarantined store. */
    private void loseOnlyCopy(SimNode node, ReplicaId id) {
        if (!stopped && !node.isAbsent() && node.id.equals(id) && members().size() > 2) {
            world.trace.log(
                    InvariantViolation.ANY,
                    () -> "DISASTER: lose " + id + ", which may have the only copy of some taps");
            lose(node);
        }
    }

    private void restore(SimNode node, SimNode.DiskImage disk) {
        world.counters.increment(Counter.RESTORED);
        node.crash(node.store().unsynced(), true);
        invariants.destroy(() -> node.restoreToJoin(disk, node.cluster()));
        afterMillis(1, 1_000, node::boot);
    }

    private Optional<SimNode> spare() {
        return world.nodes.stream()
                .skip(world.nodes.size() - plan.spares())
                .filter(SimNode::isAbsent)
                .findFirst();
    }

    private void copy(SimNode node, SimNode spare) {
        world.counters.increment(Counter.COPIED);
        spare.provisionWith(node.store().copy(), node.id);
        awaitingQuarantine.add(node.id);
        afterMillis(1, 1_000, spare::boot);
    }

    private void rehearse(SimNode node) {
        Map<SimNode, SimNode.DiskImage> images = new LinkedHashMap<>();
        for (SimNode member : members()) {
            if (member == node || random.coin()) {
                saved(member).filter(this::isKnownToBeOld).ifPresent(image -> images.put(member, image));
            }
        }
        int firewallMillis = random.pick(0, 0, 500, ISOLATED_MAX_MILLIS);
        for (SimNode copy : foreignNodes.copies(images, random.chance(25), firewallMillis)) {
            afterMillis(firewallMillis + 500, firewallMillis + ISOLATED_MAX_MILLIS, copy::destroy);
        }
    }

    /** Whether every member has durably heard from a replica since it was copied. Any other copy may be a move. */
    private boolean isKnownToBeOld(SimNode.DiskImage image) {
        HybridTimestamp copied = Gossip.withNewRun(image.store(), image.id(), 0)
                .get(image.id())
                .runs()
                .start();
        return members().stream()
                .filter(member -> !member.id.equals(image.id()))
                .allMatch(member -> member.shardStates().stream()
                        .anyMatch(state -> state.receivedUntil()
                                        .getOrDefault(image.id(), HybridTimestamp.ZERO)
                                        .compareTo(copied)
                                > 0));
    }

    /** Re-bootstraps the node of a process that has detected that its replica must be quarantined. */
    void replace(SimProcess process, Successor successor) {
        SimNode node = process.node;
        afterMillis(0, 20, () -> {
            if (node.process() == process) {
                world.counters.increment(Counter.REBOOTSTRAPS);
                world.trace.log(node.index, () -> "is replaced: " + successor.reason());
                node.crash();
                ReplicaId old = node.id;
                node.rebootstrap(successor);
                if (node.isForeign()) {
                    afterMillis(1, 500, node::boot);
                    return;
                }
                invariants.rebuilds(node, old);
                world.identity.replaced(node, old, successor, invariants.lastLossMillis());
                afterMillis(1, 500, node::boot);
                if (!plan.equals(Plan.NOTHING) && random.chance(LOST_WHILE_REBOOTSTRAPPING_PERCENT)) {
                    ReplicaId next = node.id;
                    afterMillis(1, 1_000, () -> loseOnlyCopy(node, next));
                }
            }
        });
    }

    /** Describes the state for a failure report. */
    String state() {
        StringBuilder state = new StringBuilder("awaiting quarantine " + awaitingQuarantine + ", lost " + lost + "; ");
        for (SimNode node : members()) {
            state.append(node.id).append(isHealthy(node) ? " healthy" : " unhealthy");
            if (node.process() != null) {
                state.append(' ').append(node.process().members());
            }
            state.append("; ");
        }
        return state.toString();
    }

    /** Stops injecting disasters. */
    void heal() {
        stopped = true;
        if (world.erasing) {
            removeDeadPeers();
        }
        new OnCallOperator(world, invariants).start();
    }

    /**
     * An erasure waits for every configured peer. If one was destroyed before any member learned its address, the
     * operator has to remove it from the settings.
     */
    private void removeDeadPeers() {
        for (SimNode node : members()) {
            if (returning == 0 && node.process() != null && world.erasures.isOpenAt(node)) {
                List<String> dead = world.nodes.stream()
                        .filter(SimNode::isAbsent)
                        .map(absent -> SimNode.addressOf(absent.index))
                        .filter(node.process().stability().unmetPeers()::contains)
                        .filter(address -> node.process().members().asMap().values().stream()
                                .noneMatch(member -> member.gossip().contains(address)))
                        .toList();
                if (!dead.isEmpty()) {
                    node.peers = node.peers.stream()
                            .filter(peer -> !dead.contains(peer))
                            .toList();
                    node.stop();
                    node.boot();
                }
            }
        }
        world.time.afterMillis(ISOLATED_MAX_MILLIS, this::removeDeadPeers);
    }
}
