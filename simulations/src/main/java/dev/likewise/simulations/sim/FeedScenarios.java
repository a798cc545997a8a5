package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;

/**
 * Scenarios in which change feed consumers have read writes of a disk that is then lost or rolled back. No peer can
 * detect the rollback of writes that it never had, so the consumers' cursors are the only evidence.
 */
final class FeedScenarios extends Scenarios {
    private static final long WAIT_MILLIS = 10_000;

    @Script("consumers read a like that a rollback erases, and continue at a node that never had it")
    void consumerLeavesRolledBackNode() {
        startWithDisasters(Plan.faultFree(2));
        MemoryNodeStore disk = isolateWithOneLike();
        like("erased");
        cluster.simulation.mirrors.forEach(FeedMirror::catchUp);
        rollBack(disk);
        cluster.simulation.mirrors.forEach(mirror -> mirror.moveTo(cluster.world.node(1)));
        convergeTo(1);
    }

    @Script("a like is written during an export, which includes it, and is then erased by a rollback")
    void exportIncludesRolledBackWrite() {
        startWithDisasters(Plan.faultFree(2));
        MemoryNodeStore disk = isolateWithOneLike();
        cluster.simulation.mirrors.forEach(mirror -> mirror.read(1));
        like("z-sorts-last");
        cluster.simulation.mirrors.forEach(FeedMirror::finishExport);
        rollBack(disk);
        convergeTo(1);
    }

    @Script("after a rollback, another delta takes the place of the one at a consumer's cursor and is trimmed")
    void rolledBackLogTrimmedAtCursor() {
        startWithDisasters(trimming(2));
        MemoryNodeStore disk = isolateWithOneLike();
        like("erased");
        cluster.simulation.mirrors.forEach(FeedMirror::catchUp);
        rollBack(disk);
        like("replacement");
        SimNode origin = cluster.world.node(0);
        cluster.await(
                "the delta at the cursor is trimmed",
                WAIT_MILLIS,
                () -> cluster.shard(0).deltas(origin.id, 1, 1).isEmpty());
        cluster.isolate(0);
        like("next");
        cluster.require(
                "the delta after the cursor is stored",
                cluster.shard(0).logExtent(origin.id).firstSeq() == 3);
        cluster.simulation.mirrors.forEach(FeedMirror::catchUp);
        convergeTo(3);
    }

    @Script("an export includes a like that a rollback erases, and the log is trimmed before the next page")
    void rolledBackLogTrimmedDuringExport() {
        startWithDisasters(trimming(3));
        MemoryNodeStore disk = isolateWithOneLike();
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        mirrors.forEach(mirror -> mirror.read(1));
        like("z-sorts-last");
        mirrors.forEach(mirror -> mirror.read(1));
        rollBack(disk);
        // Node 1 keeps the new deltas because it does not learn that node 2 has them, so it can serve the changes.
        cluster.partition(1, 2);
        like("a");
        like("b");
        ReplicaId origin = cluster.world.node(0).id;
        cluster.await(
                "node 0 trims its log",
                WAIT_MILLIS,
                () -> cluster.shard(0).deltas(origin, 2, 1).isEmpty());
        cluster.require(
                "node 1 keeps the log", !cluster.shard(1).deltas(origin, 1, 1).isEmpty());
        mirrors.forEach(FeedMirror::finishExport);
        mirrors.forEach(mirror -> mirror.moveTo(cluster.world.node(1)));
        mirrors.forEach(FeedMirror::catchUp);
        convergeTo(3);
    }

    @Script("a node learns of a retirement before it has the retired log, and consumers ask it for an export")
    void exportBehindARetiredLog() {
        startWithDisasters(Plan.faultFree(3));
        exportBehindRetiredLog(false);
    }

    @Script("consumers export after a retirement, and then move to a node that lacks part of the retired log")
    void exportBehindAClosedLog() {
        startWithDisasters(Plan.faultFree(3));
        exportBehindRetiredLog(true);
    }

    private void exportBehindRetiredLog(boolean exportsAfterRetirement) {
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        ReplicaId lost = cluster.world.node(0).id;
        like("everywhere");
        cluster.partition(0, 2);
        cluster.world.network.partitions.stall(1, 2, 0);
        like("late");
        mirrors.forEach(FeedMirror::catchUp);
        cluster.lose(0);
        cluster.retire(1, lost);
        cluster.run(2_000);
        cluster.require(
                "node 2 knows of the retirement, but lacks the like",
                cluster.shard(2).state().derived().contains(lost) && !cluster.likes(2, "late"));
        for (int node : exportsAfterRetirement ? List.of(1, 2) : List.of(2)) {
            mirrors.forEach(mirror -> mirror.moveTo(cluster.world.node(node)));
            mirrors.forEach(FeedMirror::catchUp);
        }
        cluster.require("node 2 rejects both exports", cluster.counter(Counter.EXPORTS_DEFERRED) == 2);
        cluster.converge();
        cluster.requireMemberCounts(2);
    }

    @Script("a node retires a replica whose writes still reach a third node, and is asked for an export")
    void exportBeforeARetirementIsKnown() {
        startWithDisasters(Plan.faultFree(3));
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        cluster.isolate(2);
        cluster.retire(2, cluster.world.node(0).id);
        like("late");
        cluster.run(200);
        cluster.require("node 1 has the like", cluster.likes(1, "late"));
        mirrors.forEach(FeedMirror::catchUp);
        mirrors.forEach(mirror -> mirror.moveTo(cluster.world.node(2)));
        mirrors.forEach(FeedMirror::catchUp);
        cluster.require("node 2 rejects both exports", cluster.counter(Counter.EXPORTS_DEFERRED) == 2);
        convergeTo(1);
    }

    @Script("consumers reach a restored copy and a staging cluster, during an export and after it")
    void consumerMeetsAnotherCluster() {
        startWithDisasters(Plan.faultFree(2));
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        SimNode own = cluster.world.node(0);
        like("in-the-backup");
        cluster.world.disasters.foreignNodes.restoredCopy(own, cluster.backUp(0));
        cluster.world.disasters.foreignNodes.staging(own);
        like("later");
        cluster.run(WAIT_MILLIS);
        mirrors.forEach(mirror -> mirror.read(1));

        for (SimNode foreign : cluster.world.foreignNodes) {
            for (SimNode node : List.of(foreign, own, foreign, own)) {
                mirrors.forEach(mirror -> mirror.moveTo(node));
                mirrors.forEach(FeedMirror::catchUp);
            }
        }
        cluster.require("no consumer exports again", cluster.counter(Counter.EXPORTS) == mirrors.size());
        convergeTo(2);
    }

    /** Replicates one like, then partitions node 0 and returns a copy of its disk. */
    private MemoryNodeStore isolateWithOneLike() {
        like("kept");
        cluster.await("node 1 has the like", WAIT_MILLIS, () -> cluster.count(1) == 1);
        cluster.isolate(0);
        return cluster.copyOfDisk(0);
    }

    private void like(String user) {
        cluster.like(0, user);
        cluster.run(100);
        cluster.require("node 0 has the like", cluster.likes(0, user));
    }

    private void rollBack(MemoryNodeStore disk) {
        cluster.rollBack(0, disk);
        // Frames that the old process sent must expire, or they would reveal the rollback.
        cluster.run(WAIT_MILLIS);
        cluster.healLinks();
    }

    /** Returns a plan that trims a delta as soon as all members are known to have it. */
    private static Plan trimming(int nodes) {
        RetentionSettings retention = new RetentionSettings(1 << 20, 60_000, 0, 0, 50);
        return with(Plan.faultFree(nodes), retention, PurgeSettings.STANDARD, SnapshotSettings.STANDARD);
    }
}
