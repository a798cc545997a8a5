package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A small cluster that a scenario or a test drives step by step, with all invariants enabled. */
final class Cluster {
    static final String POST = "post";

    private static final long STEP_MILLIS = 10;

    final Simulation simulation;
    final World world;

    Cluster(Plan plan) {
        this(plan, 1);
    }

    Cluster(Plan plan, long seed) {
        this(plan, Mode.RELIABLE_DISKS, Mutation.NONE, seed, false);
    }

    Cluster(Plan plan, Mode course, Mutation mutation, long seed, boolean traced) {
        simulation = course.of(plan, mutation, new SeededRandom(seed), traced);
        world = simulation.world;
        simulation.boot();
    }

    /** A cluster whose links are up. */
    static Cluster connected(Plan plan) {
        Cluster cluster = new Cluster(plan);
        cluster.run(1_000);
        return cluster;
    }

    void like(int node, String user) {
        tap(node, user, true, 0);
    }

    void unlike(int node, String user) {
        tap(node, user, false, 0);
    }

    /** Submits a tap, which arrives late if its age is not 0. */
    void tap(int node, String user, boolean present, long ageMicros) {
        simulation.workload.tap(key(user), present, node, ageMicros, ageMicros == 0);
    }

    static RegisterKey key(String user) {
        return RegisterKey.like(POST, user);
    }

    void run(long millis) {
        simulation.runFor(millis);
    }

    /**
     * Runs until a condition holds.
     *
     * @throws InvariantViolation if it does not hold within {@code millis}
     */
    void await(String what, long millis, BooleanSupplier condition) {
        long until = world.time.millis() + millis;
        while (!condition.getAsBoolean()) {
            require(what, world.time.millis() < until);
            run(STEP_MILLIS);
        }
    }

    /** Asserts a precondition of the scenario, without which the scenario would prove nothing. */
    void require(String what, boolean condition) {
        if (!condition) {
            throw new InvariantViolation(what, "at " + world.time.millis() + " ms the condition does not hold");
        }
    }

    void partition(int a, int b) {
        world.network.partitions.partitionBoth(a, b);
    }

    void isolate(int node) {
        world.network.partitions.isolate(node);
    }

    void heal(int a, int b) {
        world.network.partitions.heal(a, b);
    }

    void healLinks() {
        world.network.partitions.healAll();
    }

    void crash(int node) {
        world.node(node).crash();
    }

    void boot(int node) {
        world.node(node).boot();
    }

    /** Heals all faults, waits for convergence, and checks the convergence invariants. */
    void converge() {
        simulation.heal();
        simulation.converge();
    }

    /** A copy of the disk of a node. */
    MemoryNodeStore copyOfDisk(int node) {
        return world.node(node).store().copy();
    }

    /** Crashes a node and restarts it on an older copy of its disk. */
    void rollBack(int node, MemoryNodeStore disk) {
        SimNode rolled = world.node(node);
        rolled.crash(rolled.store().unsynced(), true);
        world.disasters.invariants.destroy(() -> rolled.replaceStore(disk.copy()));
        rolled.boot();
    }

    SimNode.DiskImage backUp(int node) {
        return world.node(node).backUp();
    }

    /** Replaces the disk of a node with a backup, and lets the node join its cluster again. */
    void restore(int node, SimNode.DiskImage backup) {
        SimNode restored = world.node(node);
        restored.crash(restored.store().unsynced(), true);
        world.disasters.invariants.destroy(() -> restored.restoreToJoin(backup, restored.cluster()));
        restored.boot();
    }

    /**
     * Resumes a snapshot of a running node, with its memory, on another machine. No handshake can tell the two apart.
     */
    void cloneMachine(MemoryNodeStore disk, int node, int machine) {
        world.node(machine).provisionWith(disk.copy(), world.node(node).id);
        world.node(machine).resumesRun = true;
        world.node(machine).boot();
    }

    /** Destroys a machine with its disk. */
    void lose(int node) {
        world.disasters.invariants.destroy(world.node(node)::destroy);
    }

    /** Restarts a node with an empty disk; see {@link SimNode#provision}. */
    void restartEmpty(int node, StartMode mode) {
        lose(node);
        world.node(node).provision(mode);
        boot(node);
    }

    /** Retires a replica, as an operator would through the node {@code at}. */
    void retire(int at, ReplicaId replica) {
        world.node(at).process().retire(replica);
    }

    /** Shard 0, which holds the whole post if there is only one shard. */
    ShardReader shard(int node) {
        return world.node(node).store().shard(0);
    }

    StoredRegister register(int node, String user) {
        return shard(node).register(key(user));
    }

    boolean likes(int node, String user) {
        return register(node, user).register().present();
    }

    /** Whether a node holds a tombstone for a user. */
    boolean holdsTombstone(int node, String user) {
        return register(node, user).register().isTombstone();
    }

    /** Whether no node holds a register for a user. */
    boolean isPurgedEverywhere(String user) {
        return world.nodes.stream().allMatch(node -> register(node.index, user).isNone());
    }

    /** Returns whether the node is waiting for, staging or merging a snapshot. */
    boolean isPending(int node) {
        return shard(node).staged().isPresent();
    }

    long counter(Counters.Counter counter) {
        return world.counters.of(counter);
    }

    /** The count of the post in the store of one node. */
    long count(int node) {
        long raw = 0;
        for (int shard : world.plan.placement().shardsOf(Subject.post(POST))) {
            raw += world.node(node)
                    .store()
                    .shard(shard)
                    .counterEntries(Subject.post(POST))
                    .raw();
        }
        return Math.max(0, raw);
    }

    List<Long> counts() {
        return IntStream.range(0, world.plan.nodes()).mapToObj(this::count).toList();
    }

    /** Asserts the count at every node. */
    void requireCounts(long expected) {
        require(
                "the count is " + expected + " everywhere, and not " + counts(),
                counts().stream().allMatch(count -> count == expected));
    }

    /** Asserts the count at every node that still exists. */
    void requireMemberCounts(long expected) {
        world.nodes.stream()
                .filter(node -> !node.isAbsent())
                .forEach(node -> require(
                        "the count is " + expected + " at " + node.id + ", and not " + count(node.index),
                        count(node.index) == expected));
    }
}
