package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;

/** Scenarios in which a node returns to its cluster with an old or empty disk. */
final class RestoreScenarios extends Scenarios {
    private static final int USERS = 400;
    private static final SnapshotSettings QUICK_SNAPSHOTS = new SnapshotSettings(1_000, 8, 100, 1_500, 2);

    /** Node 2 is down, so no delta of the backup is known to have reached all members. */
    private SimNode.DiskImage backUpThenUnlike() {
        cluster.crash(2);
        cluster.like(0, "x");
        cluster.like(0, "stays");
        await("node 1 has the likes", () -> cluster.count(1) == 2);
        SimNode.DiskImage backup = cluster.backUp(0);
        cluster.boot(2);
        cluster.run(500);
        cluster.unlike(0, "x");
        await("the unlike is purged", () -> cluster.isPurgedEverywhere("x"));
        return backup;
    }

    @Script("a backup is made while a region is down; its like is removed and purged before it is restored")
    void restoreAfterAPurge() {
        startWithDisasters(purged(3));
        cluster.restore(0, backUpThenUnlike());
        convergeTo(1);
    }

    @Script("a disk is rolled back to a like that has since been removed and purged")
    void rollbackAfterAPurge() {
        startWithDisasters(purged(3));
        cluster.rollBack(0, backUpThenUnlike().store());
        await("node 0 re-bootstraps", () -> cluster.counter(Counter.REBOOTSTRAPS) == 1);
        convergeTo(1);
    }

    @Script("a like that only a backup has is recovered, removed and purged; the backup is restored again")
    void sameBackupRestoredTwice() {
        startWithDisasters(purged(3));
        cluster.isolate(0);
        cluster.like(0, "x");
        cluster.run(2_000);
        SimNode.DiskImage backup = cluster.backUp(0);
        cluster.restore(0, backup);
        cluster.healLinks();
        await("the like is recovered", () -> cluster.count(1) == 1);
        cluster.unlike(1, "x");
        await("the unlike is purged", () -> cluster.isPurgedEverywhere("x"));
        ReplicaId replaced = cluster.world.node(0).id;
        cluster.restore(0, backup);
        cluster.retire(1, replaced);
        convergeTo(0);
    }

    @Script("a retired node has an unlike and a like below the horizon, and a like above it")
    void retiredNodeReturnsAfterAPurge() {
        startWithDisasters(purged(3));
        cluster.like(1, "x");
        await("node 0 has the like", () -> cluster.count(0) == 1);
        cluster.isolate(0);
        cluster.unlike(0, "x");
        cluster.like(0, "old");
        cluster.run(2_000);
        cluster.retire(1, cluster.world.node(0).id);
        raiseHorizon(1);
        cluster.like(0, "new");
        cluster.run(100);
        cluster.converge();
        cluster.require("the unlike is recovered", !cluster.likes(1, "x"));
        cluster.require("the like above the horizon is recovered", cluster.likes(1, "new"));
        cluster.require("the like below it is withheld", cluster.counter(Counter.WITHHELD_UNREPLICATED) == 1);
        cluster.requireCounts(1);
    }

    /** A recovered like must keep its time, or it would win over the unlike that is recovered after it. */
    @Script("two retired nodes return one after the other, with a like and a later unlike below the horizon")
    void twoOldDisksDisagree() {
        startWithDisasters(purged(4));
        cluster.like(2, "x");
        await("all nodes have the like", () -> cluster.counts().equals(List.of(1L, 1L, 1L, 1L)));
        cluster.isolate(0);
        cluster.isolate(1);
        cluster.like(0, "x");
        cluster.run(100);
        cluster.unlike(1, "x");
        cluster.run(2_000);
        cluster.retire(2, cluster.world.node(0).id);
        cluster.retire(2, cluster.world.node(1).id);
        raiseHorizon(2);
        cluster.heal(0, 2);
        cluster.heal(0, 3);
        await("the like is recovered first", () -> cluster.counter(Counter.RECOVERED) > 0);
        convergeTo(0);
    }

    /** Shard 1 joins late, so the others have unlikes in their mailboxes when recovery reads the store. */
    @Script("users unlike in another region while their likes are being recovered from a backup")
    void unlikesDuringARecovery() {
        startWithDisasters(with(Plan.faultFree(2), RetentionSettings.STANDARD, PurgeSettings.STANDARD, QUICK_SNAPSHOTS)
                .with(new ShardPlacement(4, 4))
                .with(new Plan.Driver(20_000, 5_000, 100, false, 64)));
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
        convergeTo(0);
    }

    @Script("a rolled-back node writes nothing, so its log does not fork and only the node itself can notice")
    void rollbackOfAnIdleNode() {
        startWithDisasters(Plan.faultFree(2));
        SimNode.DiskImage disk = cluster.backUp(0);
        cluster.like(0, "x");
        await("node 1 has the like", () -> cluster.count(1) == 1);
        cluster.rollBack(0, disk.store());
        convergeTo(1);
    }

    @Script("a node that has lost its disk is started with --init, and purges on its own before its cluster finds it")
    void peerlessNodeRestartsEmpty() {
        startWithDisasters(purged(3));
        likeEverywhere("before");
        cluster.isolate(0);
        cluster.restartEmpty(0, StartMode.INITIALIZED);
        cluster.like(0, "x");
        cluster.like(0, "alone");
        cluster.run(100);
        cluster.unlike(0, "x");
        await("node 0 purges on its own", () -> cluster.counter(Counter.PURGES) == 1);
        cluster.converge();
        cluster.require("it joins only when it is told to", cluster.counter(Counter.INTERVENTIONS) == 1);
        cluster.require("only node 0 re-bootstraps", cluster.counter(Counter.REBOOTSTRAPS) == 1);
        cluster.requireCounts(2);
    }

    @Script("two nodes lose their disks and find each other, while the third region is unreachable")
    void twoRegionsRestartEmpty() {
        startWithDisasters(purged(3));
        likeEverywhere("x");
        cluster.isolate(2);
        cluster.restartEmpty(0, StartMode.JOINING);
        cluster.restartEmpty(1, StartMode.JOINING);
        cluster.run(5_000);
        cluster.require(
                "no node serves an empty cluster while a peer may have data",
                cluster.world.node(0).process().isJoining()
                        && cluster.world.node(1).process().isJoining());
        convergeTo(1);
    }

    @Script("the last node with data is lost while the others re-bootstrap, and one quarantined store is restored")
    void everyNodeIsJoining() {
        startWithDisasters(purged(3));
        cluster.like(2, "x");
        await("all nodes have the like", () -> cluster.counts().equals(List.of(1L, 1L, 1L)));
        cluster.isolate(1);
        cluster.like(1, "only at node 1");
        cluster.run(500);
        cluster.healLinks();
        for (int node : List.of(0, 1)) {
            cluster.world.network.partitions.stall(2, node, 0);
            cluster.retire(2, cluster.world.node(node).id);
        }
        await("both give up their stores", () -> cluster.counter(Counter.REBOOTSTRAPS) == 2);
        cluster.restartEmpty(2, StartMode.JOINING);
        cluster.healLinks();
        cluster.run(5_000);
        cluster.require(
                "no node serves an empty cluster",
                cluster.world.node(0).process().isJoining()
                        && cluster.world.node(1).process().isJoining());
        convergeTo(2);
    }

    @Script("an unlike becomes old enough to be purged while its node waits for the donor that it was told to join")
    void unlikeAgesBeforeAJoin() {
        startWithDisasters(trimmedAndPurged(2, 50));
        likeEverywhere("x");
        SimNode node = cluster.world.node(0);
        cluster.isolate(0);
        cluster.retire(0, cluster.world.node(1).id);
        cluster.retire(1, node.id);
        cluster.healLinks();
        await(
                "node 0 reports the conflict",
                () -> !node.process().membershipStatus().conflicts().isEmpty());
        cluster.unlike(0, "x");
        cluster.run(100);
        cluster.isolate(0);
        node.process().join(node.cluster(), true);
        cluster.run(600);
        convergeUnattended(0);
    }

    /** Has a node and the next one purge a new tombstone. */
    private void raiseHorizon(int node) {
        cluster.unlike(node, "other");
        await("two nodes purge an unlike", () -> cluster.counter(Counter.PURGES) == 2);
    }
}
