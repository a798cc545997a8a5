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
final class FeedScenarios {
    private static final long WAIT_MILLIS = 10_000;

    static final List<Scenario> ALL = List.of(
            Scenario.ofDisasters(
                    "consumer-leaves-rolled-back-node",
                    "consumers read a like that a rollback erases, and continue at a node that never had it",
                    Plan.faultFree(2),
                    FeedScenarios::consumerLeaves),
            Scenario.ofDisasters(
                    "export-includes-rolled-back-write",
                    "a like is written during an export, which includes it, and is then erased by a rollback",
                    Plan.faultFree(2),
                    FeedScenarios::exportIncludesLostWrite),
            Scenario.ofDisasters(
                    "rolled-back-log-trimmed-at-cursor",
                    "after a rollback, another delta takes the place of the one at a consumer's cursor and is trimmed",
                    trimming(2),
                    FeedScenarios::trimmedAtCursor),
            Scenario.ofDisasters(
                    "rolled-back-log-trimmed-during-export",
                    "an export includes a like that a rollback erases, and the log is trimmed before the next page",
                    trimming(3),
                    FeedScenarios::trimmedDuringExport),
            Scenario.ofDisasters(
                    "export-behind-a-retired-log",
                    "a node learns of a retirement before it has the retired log, and consumers ask it for an export",
                    Plan.faultFree(3),
                    cluster -> exportBehindRetiredLog(cluster, false)),
            Scenario.ofDisasters(
                    "export-behind-a-closed-log",
                    "consumers export after a retirement, and then move to a node that lacks part of the retired log",
                    Plan.faultFree(3),
                    cluster -> exportBehindRetiredLog(cluster, true)),
            Scenario.ofDisasters(
                    "export-before-a-retirement-is-known",
                    "a node retires a replica whose writes still reach a third node, and is asked for an export",
                    Plan.faultFree(3),
                    FeedScenarios::exportBeforeRetirementIsKnown),
            Scenario.ofDisasters(
                    "consumer-meets-another-cluster",
                    "consumers reach a restored copy and a staging cluster, during an export and after it",
                    Plan.faultFree(2),
                    FeedScenarios::anotherCluster));

    private FeedScenarios() {}

    private static void consumerLeaves(Cluster cluster) {
        MemoryNodeStore disk = isolateWithOneLike(cluster);
        like(cluster, "erased");
        cluster.simulation.mirrors.forEach(FeedMirror::catchUp);
        rollBack(cluster, disk);
        cluster.simulation.mirrors.forEach(mirror -> mirror.moveTo(cluster.world.node(1)));
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void exportIncludesLostWrite(Cluster cluster) {
        MemoryNodeStore disk = isolateWithOneLike(cluster);
        cluster.simulation.mirrors.forEach(mirror -> mirror.read(1));
        like(cluster, "z-sorts-last");
        cluster.simulation.mirrors.forEach(FeedMirror::finishExport);
        rollBack(cluster, disk);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void trimmedAtCursor(Cluster cluster) {
        MemoryNodeStore disk = isolateWithOneLike(cluster);
        like(cluster, "erased");
        cluster.simulation.mirrors.forEach(FeedMirror::catchUp);
        rollBack(cluster, disk);
        like(cluster, "replacement");
        SimNode origin = cluster.world.node(0);
        cluster.await(
                "the delta at the cursor is trimmed",
                WAIT_MILLIS,
                () -> cluster.shard(0).deltas(origin.id, 1, 1).isEmpty());
        cluster.isolate(0);
        like(cluster, "next");
        cluster.require(
                "the delta after the cursor is stored",
                cluster.shard(0).logExtent(origin.id).firstSeq() == 3);
        cluster.simulation.mirrors.forEach(FeedMirror::catchUp);
        cluster.converge();
        cluster.requireCounts(3);
    }

    private static void trimmedDuringExport(Cluster cluster) {
        MemoryNodeStore disk = isolateWithOneLike(cluster);
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        mirrors.forEach(mirror -> mirror.read(1));
        like(cluster, "z-sorts-last");
        mirrors.forEach(mirror -> mirror.read(1));
        rollBack(cluster, disk);
        // Node 1 keeps the new deltas because it does not learn that node 2 has them, so it can serve the changes.
        cluster.partition(1, 2);
        like(cluster, "a");
        like(cluster, "b");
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
        cluster.converge();
        cluster.requireCounts(3);
    }

    private static void exportBehindRetiredLog(Cluster cluster, boolean exportsAfterRetirement) {
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        ReplicaId lost = cluster.world.node(0).id;
        like(cluster, "everywhere");
        cluster.partition(0, 2);
        cluster.world.network.partitions.stall(1, 2, 0);
        like(cluster, "late");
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

    private static void exportBeforeRetirementIsKnown(Cluster cluster) {
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        cluster.isolate(2);
        cluster.retire(2, cluster.world.node(0).id);
        like(cluster, "late");
        cluster.run(200);
        cluster.require("node 1 has the like", cluster.likes(1, "late"));
        mirrors.forEach(FeedMirror::catchUp);
        mirrors.forEach(mirror -> mirror.moveTo(cluster.world.node(2)));
        mirrors.forEach(FeedMirror::catchUp);
        cluster.require("node 2 rejects both exports", cluster.counter(Counter.EXPORTS_DEFERRED) == 2);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void anotherCluster(Cluster cluster) {
        List<FeedMirror> mirrors = cluster.simulation.mirrors;
        SimNode own = cluster.world.node(0);
        like(cluster, "in-the-backup");
        cluster.world.disasters.strangers.restoredCopy(own, cluster.backUp(0));
        cluster.world.disasters.strangers.staging(own);
        like(cluster, "later");
        cluster.run(WAIT_MILLIS);
        mirrors.forEach(mirror -> mirror.read(1));

        for (SimNode stranger : cluster.world.strangers) {
            for (SimNode node : List.of(stranger, own, stranger, own)) {
                mirrors.forEach(mirror -> mirror.moveTo(node));
                mirrors.forEach(FeedMirror::catchUp);
            }
        }
        cluster.require("no consumer exports again", cluster.counter(Counter.EXPORTS) == mirrors.size());
        cluster.converge();
        cluster.requireCounts(2);
    }

    /** Replicates one like, then partitions node 0 and returns a copy of its disk. */
    private static MemoryNodeStore isolateWithOneLike(Cluster cluster) {
        like(cluster, "kept");
        cluster.await("node 1 has the like", WAIT_MILLIS, () -> cluster.count(1) == 1);
        cluster.isolate(0);
        return cluster.copyOfDisk(0);
    }

    private static void like(Cluster cluster, String user) {
        cluster.like(0, user);
        cluster.run(100);
        cluster.require(
                "node 0 has the like", cluster.register(0, user).register().present());
    }

    private static void rollBack(Cluster cluster, MemoryNodeStore disk) {
        cluster.rollBack(0, disk);
        // Frames that the old process sent must expire, or they would reveal the rollback.
        cluster.run(WAIT_MILLIS);
        cluster.healLinks();
    }

    /** Returns a plan that trims a delta as soon as all members are known to have it. */
    private static Plan trimming(int nodes) {
        RetentionSettings retention = new RetentionSettings(1 << 20, 60_000, 0, 0, 50);
        return Scenarios.with(Plan.faultFree(nodes), retention, PurgeSettings.STANDARD, SnapshotSettings.STANDARD);
    }
}
