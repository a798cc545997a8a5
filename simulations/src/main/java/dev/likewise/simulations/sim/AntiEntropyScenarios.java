package dev.likewise.simulations.sim;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.CounterWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Scenarios for anti-entropy. Under load, no two nodes ever have the same applied vector. */
final class AntiEntropyScenarios extends Scenarios {
    private static final long INTERVAL_MILLIS = 1_000;
    private static final long WRITE_INTERVAL_MILLIS = 5;
    private static final int USERS = 20;
    private static final Subject POST = Subject.post(Cluster.POST);

    @Script("a disk silently loses a like; anti-entropy restores it while both regions keep writing")
    void rowLostUnderLoad() {
        startWithDisasters(plan(2));
        cluster.like(0, "lost");
        cluster.await("node 1 has the like", INTERVAL_MILLIS, () -> cluster.count(1) == 1);
        long warm = cluster.world.time.millis() + INTERVAL_MILLIS;
        writeUntil("the load has run for one interval", 2, () -> cluster.world.time.millis() >= warm);

        StoredRegister like = cluster.register(1, "lost");
        replace(1, "lost", StoredRegister.NONE);
        writeUntil(
                "a lost register is restored within three anti-entropy intervals",
                3,
                () -> cluster.register(1, "lost").equals(like));
        cluster.converge();
    }

    private void replace(int node, String user, StoredRegister register) {
        damage(node, List.of(new RegisterWrite(Cluster.key(user), cluster.register(node, user), register)), Map.of());
    }

    private void damage(int node, List<RegisterWrite> registers, Map<Subject, CounterWrite> counters) {
        Commit damage = new Commit(
                0, registers, counters, List.of(), cluster.shard(node).state());
        cluster.world.node(node).store().commit(List.of(damage));
    }

    @Script("two disks lose the same likes while the third is away; the count stays correct throughout")
    void rowsLostOnTwoNodes() {
        startWithDisasters(plan(3));
        List<String> users = List.of("a", "b", "c", "d", "e", "f", "g");
        users.forEach(user -> cluster.like(0, user));
        cluster.run(INTERVAL_MILLIS);
        cluster.isolate(2);
        cluster.world.disasters.invariants.damaged.put(POST, OptionalLong.of(users.size()));
        for (int node : List.of(0, 1)) {
            users.forEach(user -> replace(node, user, StoredRegister.NONE));
        }
        cluster.run(10 * INTERVAL_MILLIS);
        cluster.healLinks();
        cluster.await(
                "the likes are restored",
                15 * INTERVAL_MILLIS,
                () -> users.stream().allMatch(user -> cluster.likes(0, user) && cluster.likes(1, user)));
        cluster.converge();
    }

    @Script("own, remote and retired counter entries are lost or altered; counts become exact again")
    void countersDamagedUnderLoad() {
        startWithDisasters(plan(4));
        List<ReplicaId> owners =
                cluster.world.nodes.stream().map(node -> node.id).toList();
        cluster.world.nodes.forEach(node -> cluster.like(node.index, "of" + node.index));
        cluster.run(INTERVAL_MILLIS);
        cluster.lose(3);
        cluster.retire(0, owners.get(3));
        cluster.run(INTERVAL_MILLIS);
        cluster.world.disasters.invariants.damaged.put(POST, OptionalLong.empty());
        List<UnaryOperator<PnVector>> faults = new ArrayList<>(List.of(row -> PnVector.EMPTY));
        for (ReplicaId owner : owners) {
            faults.add(row -> row.with(owner, row.counterEntry(owner).plus(10_000)));
            faults.add(row -> row.with(owner, row.counterEntry(owner).plus(-10_000)));
        }
        for (UnaryOperator<PnVector> fault : faults) {
            PnVector row = cluster.shard(1).counterEntries(POST);
            // The store lets entries shrink only by purging them, for which their net values must be 0.
            PnVector balanced = row;
            for (ReplicaId owner : owners) {
                balanced = balanced.with(
                        owner,
                        row.counterEntry(owner).plus(-row.counterEntry(owner).net()));
            }
            for (PnVector next : List.of(balanced, PnVector.EMPTY, fault.apply(row))) {
                damage(
                        1,
                        List.of(),
                        Map.of(POST, new CounterWrite(cluster.shard(1).counterEntries(POST), next)));
            }
            // All of these users have unliked the post again at the end.
            for (int round = 0; round < 2 * USERS; round++) {
                cluster.tap(round % 3, "u" + round % USERS, round < USERS, 0);
                cluster.run(INTERVAL_MILLIS / USERS);
            }
            cluster.await(
                    "a damaged count becomes exact without an operator",
                    5 * INTERVAL_MILLIS,
                    () -> IntStream.range(0, 3).allMatch(node -> cluster.count(node) == owners.size()));
        }
        cluster.run(3 * INTERVAL_MILLIS);
        cluster.converge();
    }

    @Script("a pass outlasts restarts and the age limit of tombstones; a lost unlike is still restored")
    void longPassWithRestarts() {
        startWithDisasters(plan(3, new PurgeSettings(1_100 * INTERVAL_MILLIS, 100, 500), 1));
        // These posts sort before the one with the damage, and fill 15 ranges.
        for (int like = 0; like < 1_500; like++) {
            cluster.simulation.workload.tap(RegisterKey.like("a" + like / 10, "u" + like % 10), true, 0, 0, true);
            cluster.run(1);
        }
        cluster.like(0, "gone");
        cluster.await("node 2 has the like", 5 * INTERVAL_MILLIS, () -> cluster.likes(2, "gone"));
        StoredRegister like = cluster.register(2, "gone");
        cluster.unlike(0, "gone");
        cluster.await("node 2 has the unlike", INTERVAL_MILLIS, () -> !cluster.likes(2, "gone"));
        replace(2, "gone", like);
        int restarts = 0;
        for (; !cluster.isPurgedEverywhere("gone"); restarts++) {
            cluster.require("a pass completes although the nodes keep restarting", restarts < 40);
            cluster.run(3 * INTERVAL_MILLIS / 2);
            cluster.require(
                    "a tombstone is kept until every member has compared it",
                    !cluster.likes(2, "gone")
                            || (cluster.holdsTombstone(0, "gone") && cluster.holdsTombstone(1, "gone")));
            for (SimNode node : cluster.world.nodes) {
                cluster.crash(node.index);
                cluster.boot(node.index);
            }
        }
        cluster.require("the pass has spanned restarts", restarts > 2);
        cluster.converge();
    }

    @Script("both sides of a partition catch up by snapshot; anti-entropy rules out a fork under load")
    void snapshotVerifiedUnderLoad() {
        start(plan(4));
        cluster.like(0, "a");
        cluster.like(2, "b");
        cluster.run(INTERVAL_MILLIS);
        partitionIntoPairs();
        cluster.like(0, "c");
        cluster.like(2, "d");
        cluster.run(5 * INTERVAL_MILLIS);
        cluster.healLinks();

        BooleanSupplier proven = () -> cluster.world.nodes.stream()
                .allMatch(node ->
                        cluster.shard(node.index).state().unproven().origins().isEmpty());
        writeUntil("a snapshot skips a part of a log", 5, () -> !proven.getAsBoolean());
        writeUntil("anti-entropy rules out a fork under load", 15, proven);
        cluster.converge();
    }

    /** Lets the same users tap in all regions at once, which also keeps corrections in flight. */
    private void writeUntil(String what, int intervals, BooleanSupplier condition) {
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

    private static Plan plan(int nodes) {
        return plan(nodes, PurgeSettings.STANDARD, 7);
    }

    /** Returns a plan that trims a delta as soon as all members have it, or else after two seconds. */
    private static Plan plan(int nodes, PurgeSettings purge, int chunkRows) {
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
                        purge,
                        new SnapshotSettings(chunkRows, 8, 300, 1_500, 2),
                        standard.lane(),
                        INTERVAL_MILLIS));
    }
}
