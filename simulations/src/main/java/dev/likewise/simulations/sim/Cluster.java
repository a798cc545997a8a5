package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.simulations.sim.Simulation.Course;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A small cluster that a scenario or a test drives step by step. All laws are on. */
final class Cluster {
    static final String POST = "post";

    private static final long STEP_MILLIS = 10;

    final Simulation simulation;
    final World world;

    Cluster(Plan plan) {
        this(plan, 1);
    }

    Cluster(Plan plan, long seed) {
        this(plan, Course.SOUND_DISKS, Mutation.NONE, seed, false);
    }

    Cluster(Plan plan, Course course, Mutation mutation, long seed, boolean told) {
        simulation = course.of(plan, mutation, new Seeded(seed), told);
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

    /** A tap with an age, which comes late. */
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
     * @throws LawBroken if it does not hold within {@code millis}
     */
    void await(String what, long millis, BooleanSupplier so) {
        long until = world.time.millis() + millis;
        while (!so.getAsBoolean()) {
            require(what, world.time.millis() < until);
            run(STEP_MILLIS);
        }
    }

    /** Requires a condition without which the scenario shows nothing. */
    void require(String what, boolean so) {
        if (!so) {
            throw new LawBroken(what, "at " + world.time.millis() + " ms it is not so");
        }
    }

    void cut(int a, int b) {
        world.network.cuts.cutBoth(a, b);
    }

    void isolate(int node) {
        world.network.cuts.isolate(node);
    }

    void heal(int a, int b) {
        world.network.cuts.heal(a, b);
    }

    void healLinks() {
        world.network.cuts.healAll();
    }

    void crash(int node) {
        world.node(node).crash();
    }

    void boot(int node) {
        world.node(node).boot();
    }

    /** Heals all faults, waits until the cluster is at rest, and checks the laws of rest. */
    void converge() {
        simulation.heal();
        simulation.converge();
    }

    /** A copy of the disk of a node. */
    MemoryNodeStore copyOfDisk(int node) {
        return world.node(node).store().copy();
    }

    /** Crashes a node, puts an older copy of its disk in, and boots it. */
    void rollBack(int node, MemoryNodeStore disk) {
        SimNode rolled = world.node(node);
        rolled.crash(rolled.store().unsynced(), true);
        disasterLaws().destroy(() -> rolled.replaceStore(disk.copy()));
        rolled.boot();
    }

    /** Boots another machine with a copy of a node's disk. */
    void copy(MemoryNodeStore disk, int node, int machine) {
        world.node(machine).arriveWith(disk.copy(), world.node(node).id);
        world.node(machine).boot();
    }

    /** Destroys a machine with its disk. */
    void lose(int node) {
        disasterLaws().destroy(world.node(node)::vanish);
    }

    /** Retires a replica, by an operator's call to the node {@code at}. */
    void retire(int at, ReplicaId replica) {
        world.node(at).process().retire(replica);
    }

    private DisasterLaws disasterLaws() {
        return (DisasterLaws) world.judge;
    }

    /** Shard 0, which holds the whole post if there is only one shard. */
    ShardReader shard(int node) {
        return world.node(node).store().shard(0);
    }

    StoredRegister register(int node, String user) {
        return shard(node).registers(List.of(key(user))).get(0);
    }

    /** Whether a node holds a tombstone for a user. */
    boolean holdsTombstone(int node, String user) {
        return register(node, user).register().isTombstone();
    }

    /** Whether no node holds a register for a user. */
    boolean isForgotten(String user) {
        return world.nodes.stream().allMatch(node -> register(node.index, user).isNone());
    }

    /** Whether the node waits for a snapshot, stages it or merges it. */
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
                    .columns(Subject.post(POST))
                    .raw();
        }
        return Math.max(0, raw);
    }

    List<Long> counts() {
        return IntStream.range(0, world.plan.nodes()).mapToObj(this::count).toList();
    }

    /** Requires this count at every node. */
    void requireCounts(long expected) {
        require(
                "the count is " + expected + " everywhere, and not " + counts(),
                counts().stream().allMatch(count -> count == expected));
    }

    /** Requires this count at every node that still exists. */
    void requireMemberCounts(long expected) {
        world.nodes.stream()
                .filter(node -> !node.isAbsent())
                .forEach(node -> require(
                        "the count is " + expected + " at " + node.id + ", and not " + count(node.index),
                        count(node.index) == expected));
    }

    /** Counts how often a published count of a node goes down. */
    static final class CountsSeen {
        private final Map<String, Long> last = new HashMap<>();
        private int shrunk;

        CountsSeen(Cluster cluster) {
            cluster.world.laws.observe((node, outcome) -> outcome.counts().forEach((subject, columns) -> {
                Long before = last.put(node.index + "/" + outcome.view().shard() + "/" + subject, columns.count());
                if (before != null && before > columns.count()) {
                    shrunk++;
                }
            }));
        }

        int shrunk() {
            return shrunk;
        }
    }
}
