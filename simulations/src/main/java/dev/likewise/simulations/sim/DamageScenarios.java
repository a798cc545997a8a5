package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.DiskDamage.Kind;
import java.util.List;
import java.util.stream.IntStream;

/** Scenarios in which the files of one or more stores are damaged. */
final class DamageScenarios extends Scenarios {
    private void damage(int node, Kind kind) {
        cluster.world.node(node).damage.inflict(kind);
        if (kind == Kind.UNOPENABLE) {
            cluster.crash(node);
            cluster.boot(node);
        }
    }

    private void likeInIsolation(int node) {
        cluster.isolate(node);
        cluster.like(node, "only at " + node);
        cluster.run(200);
    }

    private void requireRejection(String what, int node, boolean force) {
        ReplicaId before = cluster.world.node(node).id;
        cluster.world.node(node).process().acceptLoss(force);
        cluster.run(LIMIT_MILLIS);
        cluster.require(
                "no loss is accepted " + what, cluster.world.node(node).id.equals(before));
    }

    @Script("two of three stores are damaged while the third is unreachable")
    void oneIntactMember() {
        startWithDisasters(purged(3));
        likeEverywhere("x");
        List.of(0, 1).forEach(this::likeInIsolation);
        damage(0, Kind.FOUND);
        damage(1, Kind.UNOPENABLE);
        cluster.heal(0, 1);
        requireRejection("without damage", 2, true);
        requireRejection("while a member is unreachable", 0, false);
        cluster.healLinks();
        SimProcess damaged = cluster.world.node(0).process();
        await("a donor is in sight", () -> !damaged.standing().donors().isEmpty());
        damaged.acceptLoss(true);
        convergeUnattended(3);
    }

    @Script("the only donor has passed an earlier verification, and is damaged without knowing it")
    void donorHasLatentDamage() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        damage(0, Kind.FOUND);
        cluster.run(LIMIT_MILLIS);
        damage(1, Kind.LATENT);
        List.of(0, 1).forEach(this::likeInIsolation);
        damage(0, Kind.UNOPENABLE);
        cluster.healLinks();
        cluster.run(LIMIT_MILLIS);
        cluster.require("only the first damage is repaired", cluster.counter(Counter.REBOOTSTRAPS) == 1);
        cluster.world.node(1).process().acceptLoss(false);
        await(
                "the new cluster is met",
                () -> !cluster.world.node(0).process().standing().conflicts().isEmpty());
        requireRejection("twice", 0, false);
        convergeTo(3);
    }

    @Script("a damaged node leaves its load balancer while its sibling accepts writes, and returns when that one fails")
    void damagedNodeYieldsToItsSibling() {
        startWithDisasters(Plan.faultFree(2).with(Plan.Regions.of(1)));
        likeEverywhere("x");
        SimRegion first = cluster.world.node(0).process().simRegion;
        SimRegion second = cluster.world.node(1).process().simRegion;
        // The sibling offers no snapshot, because its verification will find this damage.
        damage(1, Kind.LATENT);
        damage(0, Kind.FOUND);
        await("the damage is found", () -> !first.isServing());
        await("the sibling stops too, or the node yields", () -> !second.isServing() || first.yieldsToSibling());
        cluster.require("a node that rejects writes yields to a sibling that accepts them", first.yieldsToSibling());
        await("the sibling finds its damage", () -> !second.isServing());
        cluster.run(LIMIT_MILLIS);
        cluster.require(
                "no node yields unless a sibling accepts writes",
                !first.yieldsToSibling() && !second.yieldsToSibling());
    }

    @Script("the only intact store is retired, and has less data than the damaged one")
    void intactMemberIsRetired() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        likeInIsolation(0);
        damage(0, Kind.FOUND);
        SimNode intact = cluster.world.node(1);
        cluster.world.dismissed.add(intact.id);
        intact.process().gossip.retireSelf(intact.clock.now(), "its disk is suspect");
        convergeUnattended(2);
    }

    @Script("a node that cannot open its store meets one that it had retired before a purge")
    void standInMeetsAnOlderCopy() {
        startWithDisasters(purged(2));
        likeEverywhere("stays", "x");
        ReplicaId current = cluster.world.node(0).id;
        ReplicaId older = cluster.world.node(1).id;
        cluster.isolate(1);
        cluster.retire(0, older);
        unlikeAndPurge(0, "x");
        cluster.healLinks();
        await(
                "the older copy retires itself",
                () -> cluster.world.node(1).process().members().isRetired(older));
        damage(0, Kind.UNOPENABLE);
        cluster.run(LIMIT_MILLIS);
        cluster.require("the older copy continues", !cluster.world.node(1).id.equals(older) && cluster.count(1) == 2);
        cluster.require(
                "the damaged node keeps its store", cluster.world.node(0).id.equals(current));
        requireRejection("beside an older copy", 0, false);
        convergeTo(1);
    }

    @Script("a damaged node meets a new one, which has joined a node that was retired before a purge")
    void newNodeJoinsAnOlderCopy() {
        startWithDisasters(purged(3));
        likeEverywhere("stays", "x");
        ReplicaId current = cluster.world.node(0).id;
        ReplicaId older = cluster.world.node(1).id;
        cluster.isolate(1);
        cluster.lose(2);
        List.of(1, 2).forEach(node -> cluster.retire(0, cluster.world.node(node).id));
        unlikeAndPurge(0, "x");
        cluster.healLinks();
        await(
                "the older copy retires itself",
                () -> cluster.world.node(1).process().members().isRetired(older));
        damage(0, Kind.FOUND);
        cluster.restartEmpty(2, StartMode.JOINING);
        cluster.run(LIMIT_MILLIS);
        cluster.require("the new node has the older copy", cluster.count(2) == 2);
        cluster.require(
                "the damaged node keeps its store", cluster.world.node(0).id.equals(current));
        convergeTo(1);
    }

    @Script("a restored copy reaches a node that was damaged before it met its own cluster")
    void strangerDialsADamagedNode() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        cluster.world.disasters.strangers.restoredCopy(cluster.world.node(0), cluster.backUp(0));
        cluster.crash(0);
        cluster.restartEmpty(1, StartMode.JOINING);
        damage(1, Kind.FOUND);
        cluster.run(LIMIT_MILLIS);
        convergeUnattended(1);
    }

    @Script("a node that was retired before a purge joins the cluster that replaces its own")
    void olderCopyJoinsAfterALoss() {
        startWithDisasters(purged(2));
        likeEverywhere("stays", "x");
        cluster.isolate(1);
        cluster.retire(0, cluster.world.node(1).id);
        unlikeAndPurge(0, "x");
        cluster.run(200);
        List.of(0, 1).forEach(node -> damage(node, Kind.FOUND));
        convergeTo(1);
    }

    @Script("the cluster that a forced loss has founded purges an unlike, and then meets the old one")
    void intactMemberReturnsAfterALoss() {
        startWithDisasters(purged(2));
        intactReturns(0);
    }

    @Script("the old cluster purges an unlike, and then meets the one that a forced loss has founded")
    void intactMemberPurgesAfterALoss() {
        startWithDisasters(purged(2));
        intactReturns(1);
    }

    private void intactReturns(int purging) {
        likeEverywhere("stays", "x");
        cluster.isolate(1);
        damage(0, Kind.FOUND);
        cluster.retire(1, cluster.world.node(0).id);
        cluster.run(LIMIT_MILLIS);
        cluster.world.node(0).process().acceptLoss(true);
        cluster.run(LIMIT_MILLIS);
        unlikeAndPurge(purging, "x");
        cluster.healLinks();
        cluster.run(LIMIT_MILLIS);
        ReplicaId ahead = cluster.world.node(purging).id;
        SimNode behind = cluster.world.node(1 - purging);
        cluster.world.node(purging).process().join(behind.cluster(), false);
        cluster.run(LIMIT_MILLIS);
        cluster.require(
                "the side that has purged keeps its store",
                cluster.world.node(purging).id.equals(ahead));
        behind.process().join(cluster.world.node(purging).cluster(), false);
        convergeUnattended(1);
    }

    @Script("unlikes that are due to be purged are recovered with many older likes")
    void loneNodeAcceptsALoss() {
        startWithDisasters(purged(2).with(new Plan.Driver(10_000, 5_000, 100, true, 1)));
        int likes = 200;
        cluster.lose(1);
        IntStream.range(0, likes).forEach(user -> cluster.like(0, "u" + user));
        cluster.run(LIMIT_MILLIS);
        IntStream.range(0, 10)
                .forEach(post ->
                        cluster.simulation.workload.tap(RegisterKey.like("p" + post, "gone"), false, 0, 0, true));
        cluster.run(LIMIT_MILLIS);
        damage(0, Kind.FOUND);
        cluster.converge();
        cluster.requireMemberCounts(likes);
    }

    @Script("the only donor is damaged after a node has given up its store")
    void donorDamagedDuringARebuild() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        List.of(0, 1).forEach(this::likeInIsolation);
        damage(0, Kind.FOUND);
        cluster.healLinks();
        await("the store is given up", cluster.world.node(0)::isJoining);
        damage(1, Kind.FOUND);
        cluster.converge();
        cluster.require("one node accepts the loss, and one joins it", cluster.counter(Counter.INTERVENTIONS) == 2);
        cluster.requireCounts(3);
    }
}
