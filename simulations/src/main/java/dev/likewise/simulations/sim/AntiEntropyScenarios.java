package dev.likewise.simulations.sim;

import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Scenarios in which all regions write constantly, so that no two nodes ever have the same applied vector. */
final class AntiEntropyScenarios {
    private static final long INTERVAL_MILLIS = 1_000;
    private static final long WRITE_INTERVAL_MILLIS = 5;
    private static final int USERS = 20;

    static final List<Scenario> ALL = List.of(
            Scenario.ofDisasters(
                    "row-lost-under-load",
                    "a disk silently loses a like; anti-entropy restores it while both regions keep writing",
                    plan(2),
                    AntiEntropyScenarios::lostRow),
            new Scenario(
                    "snapshot-verified-under-load",
                    "both sides of a partition catch up by snapshot; anti-entropy rules out a fork under load",
                    plan(4),
                    AntiEntropyScenarios::verifiedSnapshot));

    private AntiEntropyScenarios() {}

    private static void lostRow(Cluster cluster) {
        cluster.like(0, "lost");
        cluster.await("node 1 has the like", INTERVAL_MILLIS, () -> cluster.count(1) == 1);
        long warm = cluster.world.time.millis() + INTERVAL_MILLIS;
        writeUntil(cluster, "the load has run for one interval", 2, () -> cluster.world.time.millis() >= warm);

        StoredRegister like = cluster.register(1, "lost");
        Commit.RegisterWrite loss = new Commit.RegisterWrite(Cluster.key("lost"), like, StoredRegister.NONE);
        Commit damage = new Commit(
                0, List.of(loss), Map.of(), List.of(), cluster.shard(1).state());
        cluster.world.node(1).store().commit(List.of(damage));

        writeUntil(
                cluster,
                "a lost register is restored within three anti-entropy intervals",
                3,
                () -> cluster.register(1, "lost").equals(like));
        cluster.converge();
    }

    private static void verifiedSnapshot(Cluster cluster) {
        cluster.like(0, "a");
        cluster.like(2, "b");
        cluster.run(INTERVAL_MILLIS);
        for (int node : List.of(0, 1)) {
            cluster.partition(node, 2);
            cluster.partition(node, 3);
        }
        cluster.like(0, "c");
        cluster.like(2, "d");
        cluster.run(5 * INTERVAL_MILLIS);
        cluster.healLinks();

        BooleanSupplier proven = () -> cluster.world.nodes.stream()
                .allMatch(node ->
                        cluster.shard(node.index).state().unproven().origins().isEmpty());
        writeUntil(cluster, "a snapshot skips a part of a log", 5, () -> !proven.getAsBoolean());
        writeUntil(cluster, "anti-entropy rules out a fork under load", 15, proven);
        cluster.converge();
    }

    /** Lets the same users tap in all regions at once, which also keeps corrections in flight. */
    private static void writeUntil(Cluster cluster, String what, int intervals, BooleanSupplier condition) {
        long deadline = cluster.world.time.millis() + intervals * INTERVAL_MILLIS;
        for (int round = 0; !condition.getAsBoolean(); round++) {
            cluster.require(what, cluster.world.time.millis() < deadline);
            for (SimNode node : cluster.world.nodes) {
                cluster.tap(node.index, "u" + round % USERS, round / USERS % 2 == 0, 0);
            }
            cluster.run(WRITE_INTERVAL_MILLIS);
            VersionVector applied = cluster.shard(0).state().applied();
            cluster.require(
                    "deltas are always in flight",
                    !applied.equals(cluster.shard(1).state().applied()));
        }
    }

    /** Returns a plan that trims a delta as soon as all members have it, or else after two seconds. */
    private static Plan plan(int nodes) {
        ReplicaSettings standard = ReplicaSettings.STANDARD;
        return Plan.faultFree(nodes)
                .with(new Plan.Network(true, 40_000, 0, 0, 1 << 20))
                .with(new ReplicaSettings(
                        standard.maxClockDriftMicros(),
                        standard.windowBytes(),
                        standard.pullBytes(),
                        300,
                        300,
                        standard.deltaBytes(),
                        new RetentionSettings(1 << 20, 2_000, 0, 0, 50),
                        PurgeSettings.STANDARD,
                        new SnapshotSettings(7, 8, 300, 1_500, 2),
                        standard.lane(),
                        INTERVAL_MILLIS));
    }
}
