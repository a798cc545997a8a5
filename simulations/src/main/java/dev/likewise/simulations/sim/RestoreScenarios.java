package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;

/** Scenarios in which an old disk returns to a cluster that has purged tombstones in the meantime. */
final class RestoreScenarios {
    private static final long LIMIT_MILLIS = 20_000;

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
                    RestoreScenarios::twoOldDisks));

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

    /** Has a node and the next one purge a new tombstone. */
    private static void raiseHorizon(Cluster cluster, int node) {
        cluster.unlike(node, "other");
        cluster.await("two nodes purge an unlike", LIMIT_MILLIS, () -> cluster.counter(Counter.PURGES) == 2);
    }
}
