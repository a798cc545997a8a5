package dev.likewise.simulations.sim;

import static dev.likewise.simulations.sim.IdentityScenarios.convergeUnattended;
import static dev.likewise.simulations.sim.IdentityScenarios.likeEverywhere;
import static dev.likewise.simulations.sim.IdentityScenarios.unlikeAndPurge;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.DiskDamage.Kind;
import java.util.List;
import java.util.stream.IntStream;

/** Scenarios in which the files of one or more stores are damaged. */
final class DamageScenarios {
    private static final long WAIT_MILLIS = 20_000;

    static final List<Scenario> ALL = List.of(
            Scenario.ofDisasters(
                    "one-intact-member",
                    "two of three stores are damaged while the third is unreachable",
                    Scenarios.purged(3),
                    DamageScenarios::oneIntact),
            Scenario.ofDisasters(
                    "donor-has-latent-damage",
                    "the only donor has passed an earlier verification, and is damaged without knowing it",
                    Scenarios.purged(2),
                    DamageScenarios::latentDonor),
            Scenario.ofDisasters(
                    "intact-member-is-retired",
                    "the only intact store is retired, and has less data than the damaged one",
                    Scenarios.purged(2),
                    DamageScenarios::intactIsRetired),
            Scenario.ofDisasters(
                    "stand-in-meets-an-older-copy",
                    "a node that cannot open its store meets one that it had retired before a purge",
                    Scenarios.purged(2),
                    DamageScenarios::olderCopy),
            Scenario.ofDisasters(
                    "donor-damaged-during-a-rebuild",
                    "the only donor is damaged after a node has given up its store",
                    Scenarios.purged(2),
                    DamageScenarios::donorDamagedLater),
            Scenario.ofDisasters(
                    "lone-node-accepts-a-loss",
                    "unlikes that are due to be purged are recovered with many older likes",
                    Scenarios.purged(2).with(new Plan.Driver(10_000, 5_000, 100, true, 1)),
                    DamageScenarios::alone),
            Scenario.ofDisasters(
                    "stranger-dials-a-damaged-node",
                    "a restored copy reaches a node that was damaged before it met its own cluster",
                    Scenarios.purged(2),
                    DamageScenarios::stranger),
            Scenario.ofDisasters(
                    "older-copy-joins-after-a-loss",
                    "a node that was retired before a purge joins the cluster that replaces its own",
                    Scenarios.purged(2),
                    DamageScenarios::olderCopyJoins),
            Scenario.ofDisasters(
                    "intact-member-returns-after-a-loss",
                    "the cluster that a forced loss has founded purges an unlike, and then meets the old one",
                    Scenarios.purged(2),
                    cluster -> intactReturns(cluster, 0)),
            Scenario.ofDisasters(
                    "intact-member-purges-after-a-loss",
                    "the old cluster purges an unlike, and then meets the one that a forced loss has founded",
                    Scenarios.purged(2),
                    cluster -> intactReturns(cluster, 1)));

    private DamageScenarios() {}

    private static void damage(Cluster cluster, int node, Kind kind) {
        cluster.world.node(node).damage.inflict(kind);
        if (kind == Kind.UNOPENABLE) {
            cluster.crash(node);
            cluster.boot(node);
        }
    }

    private static void likeInIsolation(Cluster cluster, int node) {
        cluster.isolate(node);
        cluster.like(node, "only at " + node);
        cluster.run(200);
    }

    private static void requireRejection(Cluster cluster, String what, int node, boolean force) {
        ReplicaId before = cluster.world.node(node).id;
        cluster.world.node(node).process().acceptLoss(force);
        cluster.run(WAIT_MILLIS);
        cluster.require(
                "no loss is accepted " + what, cluster.world.node(node).id.equals(before));
    }

    private static void oneIntact(Cluster cluster) {
        likeEverywhere(cluster, "x");
        List.of(0, 1).forEach(node -> likeInIsolation(cluster, node));
        damage(cluster, 0, Kind.FOUND);
        damage(cluster, 1, Kind.UNOPENABLE);
        cluster.heal(0, 1);
        requireRejection(cluster, "without damage", 2, true);
        requireRejection(cluster, "while a member is unreachable", 0, false);
        cluster.healLinks();
        SimProcess damaged = cluster.world.node(0).process();
        cluster.await(
                "a donor is in sight",
                WAIT_MILLIS,
                () -> !damaged.standing().donors().isEmpty());
        damaged.acceptLoss(true);
        convergeUnattended(cluster, 3);
    }

    private static void latentDonor(Cluster cluster) {
        likeEverywhere(cluster, "x");
        damage(cluster, 0, Kind.FOUND);
        cluster.run(WAIT_MILLIS);
        damage(cluster, 1, Kind.LATENT);
        List.of(0, 1).forEach(node -> likeInIsolation(cluster, node));
        damage(cluster, 0, Kind.UNOPENABLE);
        cluster.healLinks();
        cluster.run(WAIT_MILLIS);
        cluster.require("only the first damage is repaired", cluster.counter(Counter.REBOOTSTRAPS) == 1);
        cluster.world.node(1).process().acceptLoss(false);
        cluster.await(
                "the new cluster is met",
                WAIT_MILLIS,
                () -> !cluster.world.node(0).process().standing().conflicts().isEmpty());
        requireRejection(cluster, "twice", 0, false);
        cluster.converge();
        cluster.requireCounts(3);
    }

    private static void intactIsRetired(Cluster cluster) {
        likeEverywhere(cluster, "x");
        likeInIsolation(cluster, 0);
        damage(cluster, 0, Kind.FOUND);
        SimNode intact = cluster.world.node(1);
        cluster.world.dismissed.add(intact.id);
        intact.process().gossip.retireSelf(intact.clock.now(), "its disk is suspect");
        convergeUnattended(cluster, 2);
    }

    private static void olderCopy(Cluster cluster) {
        likeEverywhere(cluster, "stays", "x");
        ReplicaId current = cluster.world.node(0).id;
        ReplicaId older = cluster.world.node(1).id;
        cluster.isolate(1);
        cluster.retire(0, older);
        unlikeAndPurge(cluster, 0, "x");
        cluster.healLinks();
        cluster.await(
                "the older copy retires itself",
                WAIT_MILLIS,
                () -> cluster.world.node(1).process().members().isRetired(older));
        damage(cluster, 0, Kind.UNOPENABLE);
        cluster.run(WAIT_MILLIS);
        cluster.require("the older copy continues", !cluster.world.node(1).id.equals(older) && cluster.count(1) == 2);
        cluster.require(
                "the damaged node keeps its store", cluster.world.node(0).id.equals(current));
        requireRejection(cluster, "beside an older copy", 0, false);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void stranger(Cluster cluster) {
        likeEverywhere(cluster, "x");
        cluster.world.disasters.strangers.restoredCopy(cluster.world.node(0), cluster.backUp(0));
        cluster.crash(0);
        cluster.restartEmpty(1, StartMode.JOINING);
        damage(cluster, 1, Kind.FOUND);
        cluster.run(WAIT_MILLIS);
        convergeUnattended(cluster, 1);
    }

    private static void olderCopyJoins(Cluster cluster) {
        likeEverywhere(cluster, "stays", "x");
        cluster.isolate(1);
        cluster.retire(0, cluster.world.node(1).id);
        unlikeAndPurge(cluster, 0, "x");
        cluster.run(200);
        List.of(0, 1).forEach(node -> damage(cluster, node, Kind.FOUND));
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void intactReturns(Cluster cluster, int purging) {
        likeEverywhere(cluster, "stays", "x");
        cluster.isolate(1);
        damage(cluster, 0, Kind.FOUND);
        cluster.retire(1, cluster.world.node(0).id);
        cluster.run(WAIT_MILLIS);
        cluster.world.node(0).process().acceptLoss(true);
        cluster.run(WAIT_MILLIS);
        unlikeAndPurge(cluster, purging, "x");
        cluster.healLinks();
        cluster.run(WAIT_MILLIS);
        ReplicaId ahead = cluster.world.node(purging).id;
        SimNode behind = cluster.world.node(1 - purging);
        cluster.world.node(purging).process().join(behind.cluster(), false);
        cluster.run(WAIT_MILLIS);
        cluster.require(
                "the side that has purged keeps its store",
                cluster.world.node(purging).id.equals(ahead));
        behind.process().join(cluster.world.node(purging).cluster(), false);
        convergeUnattended(cluster, 1);
    }

    private static void alone(Cluster cluster) {
        int likes = 200;
        cluster.lose(1);
        IntStream.range(0, likes).forEach(user -> cluster.like(0, "u" + user));
        cluster.run(WAIT_MILLIS);
        IntStream.range(0, 10)
                .forEach(post ->
                        cluster.simulation.workload.tap(RegisterKey.like("p" + post, "gone"), false, 0, 0, true));
        cluster.run(WAIT_MILLIS);
        damage(cluster, 0, Kind.FOUND);
        cluster.converge();
        cluster.requireMemberCounts(likes);
    }

    private static void donorDamagedLater(Cluster cluster) {
        likeEverywhere(cluster, "x");
        List.of(0, 1).forEach(node -> likeInIsolation(cluster, node));
        damage(cluster, 0, Kind.FOUND);
        cluster.healLinks();
        cluster.await("the store is given up", WAIT_MILLIS, cluster.world.node(0)::isJoining);
        damage(cluster, 1, Kind.FOUND);
        cluster.converge();
        cluster.require("one node accepts the loss, and one joins it", cluster.counter(Counter.INTERVENTIONS) == 2);
        cluster.requireCounts(3);
    }
}
