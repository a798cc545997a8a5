package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.util.List;

/** Scenarios in which a node returns to its cluster with an old or empty disk. */
final class RestoreScenarios {
    private static final long LIMIT_MILLIS = 20_000;
    private static final int USERS = 400;
    private static final SnapshotSettings QUICK_SNAPSHOTS = new SnapshotSettings(1_000, 8, 100, 1_500, 2);

    static final List<Scenario> ALL = List.of(
            Scenario.ofDisasters(
                    "restore-after-a-purge",
                    "a backup is made while a region is down; its like is removed and purged before it is restored",
                    Scenarios.purged(3),
                    RestoreScenarios::restoreAfterPurge),
            Scenario.ofDisasters(
                    "rollback-after-a-purge",
                    "a disk is rolled back to a like that has since been removed and purged",
                    Scenarios.purged(3),
                    RestoreScenarios::rollbackAfterPurge),
            Scenario.ofDisasters(
                    "same-backup-restored-twice",
                    "a like that only a backup has is recovered, removed and purged; the backup is restored again",
                    Scenarios.purged(3),
                    RestoreScenarios::restoredTwice),
            Scenario.ofDisasters(
                    "retired-node-returns-after-a-purge",
                    "a retired node has an unlike and a like below the horizon, and a like above it",
                    Scenarios.purged(3),
                    RestoreScenarios::retiredNodeReturns),
            Scenario.ofDisasters(
                    "two-old-disks-disagree",
                    "two retired nodes return one after the other, with a like and a later unlike below the horizon",
                    Scenarios.purged(4),
                    RestoreScenarios::twoOldDisks),
            Scenario.ofDisasters(
                    "unlikes-during-a-recovery",
                    "users unlike in another region while their likes are being recovered from a backup",
                    Scenarios.with(
                                    Plan.faultFree(2),
                                    RetentionSettings.STANDARD,
                                    PurgeSettings.STANDARD,
                                    QUICK_SNAPSHOTS)
                            .with(new ShardPlacement(4, 4))
                            .with(new Plan.Driver(20_000, 5_000, 100, false, 64)),
                    RestoreScenarios::unlikesDuringRecovery),
            Scenario.ofDisasters(
                    "rollback-of-an-idle-node",
                    "a rolled-back node writes nothing, so its log does not fork and only the node itself can notice",
                    Plan.faultFree(2),
                    RestoreScenarios::rollbackOfIdleNode),
            Scenario.ofDisasters(
                    "peerless-node-restarts-empty",
                    "a bootstrap node without peers loses its disk, and purges on its own before its cluster finds it",
                    Scenarios.purged(3),
                    RestoreScenarios::peerless),
            Scenario.ofDisasters(
                    "two-regions-restart-empty",
                    "two bootstrap nodes lose their disks and find each other, while the third region is unreachable",
                    Scenarios.purged(3),
                    RestoreScenarios::twoRestartEmpty),
            new Scenario(
                    "handshake-interrupted-during-bootstrap",
                    "a new node hears from an empty region, which never hears from it, bootstraps and purges",
                    Scenarios.purged(3).with(Plan.Regions.of(2)),
                    Mode.DISASTERS,
                    0,
                    cluster -> interruptedHandshake(cluster, false)),
            new Scenario(
                    "handshake-interrupted-after-founding",
                    "a new node learns the id of a cluster that is about to start, and that never hears from it",
                    Scenarios.purged(3).with(Plan.Regions.of(2)).with(new Plan.Driver(1_000, 5_000, 3_000, true, 64)),
                    Mode.DISASTERS,
                    0,
                    cluster -> interruptedHandshake(cluster, true)),
            Scenario.ofDisasters(
                    "every-node-is-joining",
                    "the last node with data is lost while the others re-bootstrap, and one quarantined store is restored",
                    Scenarios.purged(3),
                    RestoreScenarios::allAreJoining));

    private RestoreScenarios() {}

    /** Node 2 is down, so no delta of the backup is known to have reached all members. */
    private static SimNode.DiskImage backUpThenUnlike(Cluster cluster) {
        cluster.crash(2);
        cluster.like(0, "x");
        cluster.like(0, "stays");
        cluster.await("node 1 has the likes", LIMIT_MILLIS, () -> cluster.count(1) == 2);
        SimNode.DiskImage backup = cluster.backUp(0);
        cluster.boot(2);
        cluster.run(500);
        cluster.unlike(0, "x");
        cluster.await("the unlike is purged", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("x"));
        return backup;
    }

    private static void restoreAfterPurge(Cluster cluster) {
        cluster.restore(0, backUpThenUnlike(cluster));
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void rollbackAfterPurge(Cluster cluster) {
        cluster.rollBack(0, backUpThenUnlike(cluster).store());
        cluster.await("node 0 re-bootstraps", LIMIT_MILLIS, () -> cluster.counter(Counter.REBOOTSTRAPS) == 1);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void restoredTwice(Cluster cluster) {
        cluster.isolate(0);
        cluster.like(0, "x");
        cluster.run(2_000);
        SimNode.DiskImage backup = cluster.backUp(0);
        cluster.restore(0, backup);
        cluster.healLinks();
        cluster.await("the like is recovered", LIMIT_MILLIS, () -> cluster.count(1) == 1);
        cluster.unlike(1, "x");
        cluster.await("the unlike is purged", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("x"));
        ReplicaId replaced = cluster.world.node(0).id;
        cluster.restore(0, backup);
        cluster.retire(1, replaced);
        cluster.converge();
        cluster.requireCounts(0);
    }

    private static void retiredNodeReturns(Cluster cluster) {
        cluster.like(1, "x");
        cluster.await("node 0 has the like", LIMIT_MILLIS, () -> cluster.count(0) == 1);
        cluster.isolate(0);
        cluster.unlike(0, "x");
        cluster.like(0, "old");
        cluster.run(2_000);
        cluster.retire(1, cluster.world.node(0).id);
        raiseHorizon(cluster, 1);
        cluster.like(0, "new");
        cluster.run(100);
        cluster.converge();
        cluster.require("the unlike is recovered", !cluster.likes(1, "x"));
        cluster.require("the like above the horizon is recovered", cluster.likes(1, "new"));
        cluster.require("the like below it is withheld", cluster.counter(Counter.WITHHELD_UNREPLICATED) == 1);
        cluster.requireCounts(1);
    }

    /** A recovered like must keep its time, or it would win over the unlike that is recovered after it. */
    private static void twoOldDisks(Cluster cluster) {
        cluster.like(2, "x");
        cluster.await(
                "all nodes have the like", LIMIT_MILLIS, () -> cluster.counts().equals(List.of(1L, 1L, 1L, 1L)));
        cluster.isolate(0);
        cluster.isolate(1);
        cluster.like(0, "x");
        cluster.run(100);
        cluster.unlike(1, "x");
        cluster.run(2_000);
        cluster.retire(2, cluster.world.node(0).id);
        cluster.retire(2, cluster.world.node(1).id);
        raiseHorizon(cluster, 2);
        cluster.heal(0, 2);
        cluster.heal(0, 3);
        cluster.await("the like is recovered first", LIMIT_MILLIS, () -> cluster.counter(Counter.RECOVERED) > 0);
        cluster.converge();
        cluster.requireCounts(0);
    }

    /** Shard 1 joins late, so the others have unlikes in their mailboxes when recovery reads the store. */
    private static void unlikesDuringRecovery(Cluster cluster) {
        cluster.isolate(0);
        for (int user = 0; user < USERS; user++) {
            cluster.like(0, "u" + user);
        }
        cluster.run(2_000);
        SimNode.DiskImage backup = cluster.backUp(0);
        cluster.healLinks();
        cluster.restore(0, backup);
        cluster.world.network.partitions.stall(1, 0, 1);
        cluster.world.time.afterMillis(900, cluster::healLinks);
        for (int user = 0; user < USERS; user++) {
            cluster.unlike(1, "u" + user);
            cluster.run(5);
        }
        cluster.require("the recovery has run meanwhile", cluster.counter(Counter.RECOVERED) > 0);
        cluster.converge();
        cluster.requireCounts(0);
    }

    private static void rollbackOfIdleNode(Cluster cluster) {
        SimNode.DiskImage disk = cluster.backUp(0);
        cluster.like(0, "x");
        cluster.await("node 1 has the like", LIMIT_MILLIS, () -> cluster.count(1) == 1);
        cluster.rollBack(0, disk.store());
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void peerless(Cluster cluster) {
        cluster.like(0, "before");
        cluster.await(
                "all nodes have the like", LIMIT_MILLIS, () -> cluster.counts().equals(List.of(1L, 1L, 1L)));
        cluster.isolate(0);
        cluster.restartEmpty(0, StartMode.INITIALIZED);
        cluster.like(0, "x");
        cluster.like(0, "alone");
        cluster.run(100);
        cluster.unlike(0, "x");
        cluster.await("node 0 purges on its own", LIMIT_MILLIS, () -> cluster.counter(Counter.PURGES) == 1);
        cluster.converge();
        cluster.require("no operator is needed", cluster.counter(Counter.INTERVENTIONS) == 0);
        cluster.require("only node 0 re-bootstraps", cluster.counter(Counter.REBOOTSTRAPS) == 1);
        cluster.requireCounts(2);
    }

    private static void twoRestartEmpty(Cluster cluster) {
        cluster.like(0, "x");
        cluster.await(
                "all nodes have the like", LIMIT_MILLIS, () -> cluster.counts().equals(List.of(1L, 1L, 1L)));
        cluster.isolate(2);
        cluster.restartEmpty(0, StartMode.BOOTSTRAP);
        cluster.restartEmpty(1, StartMode.BOOTSTRAP);
        cluster.run(5_000);
        cluster.require(
                "no node serves an empty cluster while a peer may have data",
                cluster.world.node(0).process().isJoining()
                        && cluster.world.node(1).process().isJoining());
        cluster.converge();
        cluster.requireCounts(1);
    }

    /** Nodes 0 and 2 are siblings that list only each other, so they wait for the grace period and then start. */
    private static void interruptedHandshake(Cluster cluster, boolean afterFounding) {
        World world = cluster.world;
        world.nodes.forEach(node -> cluster.lose(node.index));
        for (SimNode node : world.nodes) {
            node.peers = List.of(SimNode.addressOf(0), SimNode.addressOf(2));
            node.provision(StartMode.BOOTSTRAP);
        }
        cluster.boot(0);
        cluster.boot(2);
        cluster.run(100);
        if (afterFounding) {
            cluster.await(
                    "the siblings agree on an id",
                    LIMIT_MILLIS,
                    () -> !world.node(0).cluster().isNone());
        }
        // The connections of node 1 open after 100 ms, and its Hellos would arrive after 200 ms.
        List.of(0, 2).forEach(sibling -> world.network.partitions.slow(1, sibling, 100_000));
        cluster.boot(1);
        cluster.run(150);
        cluster.isolate(1);
        cluster.require(
                "node 1 knows both siblings, which do not know it",
                world.node(1).process().members().active().size() == 3
                        && world.node(0).process().members().active().size() == 2);
        cluster.await(
                "the siblings start",
                LIMIT_MILLIS,
                () -> !world.node(0).process().isJoining());
        world.intended.add(world.node(0).cluster());
        cluster.like(0, "stays");
        raiseHorizon(cluster, 0);
        cluster.converge();
        cluster.require("no node has started without the others", cluster.counter(Counter.REBOOTSTRAPS) == 0);
        cluster.requireCounts(1);
    }

    private static void allAreJoining(Cluster cluster) {
        cluster.like(2, "x");
        cluster.await(
                "all nodes have the like", LIMIT_MILLIS, () -> cluster.counts().equals(List.of(1L, 1L, 1L)));
        cluster.isolate(1);
        cluster.like(1, "only at node 1");
        cluster.run(500);
        cluster.restartEmpty(2, StartMode.JOINING);
        cluster.restore(0, cluster.backUp(0));
        cluster.restore(1, cluster.backUp(1));
        cluster.healLinks();
        cluster.run(5_000);
        cluster.require(
                "no node serves an empty cluster",
                cluster.world.node(0).process().isJoining()
                        && cluster.world.node(1).process().isJoining());
        cluster.converge();
        cluster.requireCounts(2);
    }

    /** Has a node and the next one purge a new tombstone. */
    private static void raiseHorizon(Cluster cluster, int node) {
        cluster.unlike(node, "other");
        cluster.await("two nodes purge an unlike", LIMIT_MILLIS, () -> cluster.counter(Counter.PURGES) == 2);
    }
}
