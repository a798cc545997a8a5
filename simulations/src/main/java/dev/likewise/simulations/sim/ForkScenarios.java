package dev.likewise.simulations.sim;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.store.ShardReader.LogExtent;
import java.util.List;

/** Scenarios about forked logs: a disk was rolled back or copied, and two nodes have written the same log. */
final class ForkScenarios extends Scenarios {
    /**
     * Copies the disk of node 0, which holds one like that all nodes have. Then partitions nodes 2 and 3 from nodes 0
     * and 1, and writes another like at node 0. Node 3 is an empty machine for the copy.
     */
    private MemoryNodeStore copyBeforeTheFork() {
        cluster.lose(3);
        cluster.retire(1, cluster.world.node(3).id);
        cluster.like(0, "all");
        await("all have it", () -> cluster.count(1) == 1 && cluster.count(2) == 1);
        MemoryNodeStore disk = cluster.copyOfDisk(0);
        partitionIntoPairs();
        cluster.like(0, "log");
        return disk;
    }

    /** Node 3 runs a copy of node 0's disk, and only node 2 receives its deltas. */
    @Script("a region holds a branch from a copied disk; the log is trimmed, and a snapshot skips the fork")
    void branchBehindASnapshot() {
        startWithDisasters(trimmed(4));
        ReplicaId forked = cluster.world.node(0).id;
        MemoryNodeStore disk = copyBeforeTheFork();
        cluster.cloneMachine(disk, 0, 3);
        cluster.like(3, "branch");
        await("node 2 has the branch", () -> cluster.count(2) == 2);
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
        // The restart is needed because a running node keeps the chain of its own log in memory.
        cluster.crash(0);
        cluster.boot(0);
        cluster.heal(1, 2);
        await("node 2 has the log", () -> cluster.count(2) == 7);
        cluster.retire(1, forked);
        cluster.converge();
        cluster.requireMemberCounts(8);
    }

    /** Node 1 holds one branch of node 0's log, and node 2 holds the other. */
    @Script("a rolled-back disk writes a branch; the only peer that holds it is lost before it relays it")
    void branchSharedOnlyWithALostDisk() {
        startWithDisasters(trimmed(3));
        ReplicaId lost = cluster.world.node(2).id;
        MemoryNodeStore disk = cluster.copyOfDisk(0);
        cluster.partition(0, 2);
        cluster.partition(1, 2);
        cluster.like(0, "first");
        await("node 1 has the first branch", () -> cluster.count(1) == 1);
        cluster.partition(0, 1);
        // Frames in flight are lost when their links time out.
        cluster.run(LIMIT_MILLIS / 5);
        cluster.rollBack(0, disk);
        cluster.heal(0, 2);
        cluster.like(0, "second");
        await("node 2 has the second branch", () -> cluster.count(2) == 1);
        cluster.run(LIMIT_MILLIS / 10);
        cluster.lose(2);
        cluster.retire(1, lost);
        cluster.converge();
        cluster.requireMemberCounts(2);
    }

    /** Node 3 runs a copy of node 0's disk. Node 1 is connected only to node 0, and node 2 only to the copy. */
    @Script("a node and its copy each reach another region and are lost; the two regions find the fork")
    void forkWhoseWritersAreLost() {
        startWithDisasters(Plan.faultFree(4));
        MemoryNodeStore disk = copyBeforeTheFork();
        await("node 1 has the log", () -> cluster.count(1) == 2);
        cluster.cloneMachine(disk, 0, 3);
        cluster.like(3, "branch");
        await("node 2 has the branch", () -> cluster.count(2) == 2);
        cluster.lose(0);
        cluster.lose(3);
        cluster.heal(1, 2);
        await("both nodes have both branches", () -> cluster.count(1) == 3 && cluster.count(2) == 3);
        cluster.converge();
        cluster.requireMemberCounts(3);
    }

    /** Node 3 runs a copy of node 0's disk. A register from the future makes both choose the time right after it. */
    @Script("a node and its copy give the same stamp to a like and an unlike; all regions choose the same one")
    void branchesWithTheSameStamp() {
        startWithDisasters(Plan.faultFree(4));
        cluster.world.node(1).clock.setSkew(60_000_000);
        cluster.unlike(1, "x");
        await("node 0 has the unlike", () -> cluster.holdsTombstone(0, "x"));
        cluster.cloneMachine(copyBeforeTheFork(), 0, 3);
        cluster.unlike(0, "x");
        cluster.like(3, "x");
        await("nodes 1 and 2 have different taps with the same stamp", () -> {
            LwwRegister unlike = cluster.register(1, "x").register();
            LwwRegister like = cluster.register(2, "x").register();
            return like.present() && !unlike.present() && like.stamp().equals(unlike.stamp());
        });
        cluster.converge();
        cluster.requireMemberCounts(3);
    }
}
