package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.store.ShardReader.LogExtent;
import java.util.List;

/** Scenarios about forked logs: a disk was rolled back or copied, and two nodes have written the same log. */
final class LifeScenarios {
    private static final long LIMIT_MILLIS = 20_000;

    static final List<Scenario> ALL = List.of(
            Scenario.ofLives(
                    "branch-behind-a-snapshot",
                    "one region has a branch that a copy has written; a snapshot lifts it over the log, trimmed by then",
                    Scenario.trimmed(4),
                    LifeScenarios::behindSnapshot),
            Scenario.ofLives(
                    "branch-that-only-a-lost-disk-had-too",
                    "what was written on a disk that was put back has one other region, which is lost before it tells",
                    Scenario.trimmed(3),
                    LifeScenarios::lostDisk),
            Scenario.ofLives(
                    "branches-of-a-log-whose-writers-are-gone",
                    "a node and a copy of it each tell another region, and are lost; the two regions find out by themselves",
                    Plan.calm(4),
                    LifeScenarios::lostWriters));

    private LifeScenarios() {}

    /**
     * Copies the disk of node 0, which holds one like that all nodes have. Then nodes 2 and 3 are cut off from nodes 0 and 1,
     * and node 0 takes another like. Node 3 is an empty machine for the copy.
     */
    private static MemoryNodeStore copyBeforeTheFork(Cluster cluster) {
        ReplicaId gone = cluster.world.node(3).id;
        cluster.lose(3);
        cluster.retire(1, gone);
        cluster.like(0, "all");
        cluster.await("all have it", LIMIT_MILLIS, () -> cluster.count(1) == 1 && cluster.count(2) == 1);
        MemoryNodeStore disk = cluster.copyOfDisk(0);
        cluster.cut(0, 2);
        cluster.cut(1, 2);
        cluster.cut(0, 3);
        cluster.cut(1, 3);
        cluster.like(0, "log");
        return disk;
    }

    /** Node 3 runs a copy of node 0's disk. Only node 2 hears of it. */
    private static void behindSnapshot(Cluster cluster) {
        ReplicaId forked = cluster.world.node(0).id;
        MemoryNodeStore disk = copyBeforeTheFork(cluster);
        cluster.copy(disk, 0, 3);
        cluster.like(3, "branch");
        cluster.await("node 2 has the branch", LIMIT_MILLIS, () -> cluster.count(2) == 2);
        cluster.lose(3);
        for (int user = 0; user < 5; user++) {
            cluster.like(0, "u" + user);
            cluster.run(500);
        }
        cluster.require(
                "the log is trimmed",
                List.of(0, 1).stream()
                        .map(node -> cluster.shard(node).logExtent(forked))
                        .allMatch(LogExtent.NONE::equals));
        // While node 0 runs, it has the chain of its own log in memory.
        cluster.crash(0);
        cluster.boot(0);
        cluster.heal(1, 2);
        cluster.await("node 2 has the log", LIMIT_MILLIS, () -> cluster.count(2) == 7);
        cluster.retire(1, forked);
        cluster.converge();
        cluster.requireMemberCounts(8);
    }

    /** Node 1 holds one branch of node 0's log, and node 2 holds the other. */
    private static void lostDisk(Cluster cluster) {
        ReplicaId lost = cluster.world.node(2).id;
        MemoryNodeStore disk = cluster.copyOfDisk(0);
        cluster.cut(0, 2);
        cluster.cut(1, 2);
        cluster.like(0, "first");
        cluster.await("node 1 has the first branch", LIMIT_MILLIS, () -> cluster.count(1) == 1);
        cluster.cut(0, 1);
        // Frames under way are lost with their links.
        cluster.run(LIMIT_MILLIS / 5);
        cluster.rollBack(0, disk);
        cluster.heal(0, 2);
        cluster.like(0, "second");
        cluster.await("node 2 has the second branch", LIMIT_MILLIS, () -> cluster.count(2) == 1);
        cluster.run(LIMIT_MILLIS / 10);
        cluster.lose(2);
        cluster.retire(1, lost);
        cluster.converge();
        cluster.requireMemberCounts(2);
    }

    /** Node 3 runs a copy of node 0's disk. Node 1 hears only node 0, and node 2 only the copy. */
    private static void lostWriters(Cluster cluster) {
        MemoryNodeStore disk = copyBeforeTheFork(cluster);
        cluster.await("node 1 has the log", LIMIT_MILLIS, () -> cluster.count(1) == 2);
        cluster.copy(disk, 0, 3);
        cluster.like(3, "branch");
        cluster.await("node 2 has the branch", LIMIT_MILLIS, () -> cluster.count(2) == 2);
        cluster.lose(0);
        cluster.lose(3);
        cluster.heal(1, 2);
        cluster.await("both have both", LIMIT_MILLIS, () -> cluster.count(1) == 3 && cluster.count(2) == 3);
        cluster.converge();
        cluster.requireMemberCounts(3);
    }
}
