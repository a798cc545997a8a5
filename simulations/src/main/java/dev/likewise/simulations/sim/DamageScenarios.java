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

    @Script("two of three stores are damaged while the third is unreachable")
    void oneIntactMember() {
        startWithDisasters(purged(3));
        likeEverywhere("x");
        List.of(0, 1).forEach(this::likeInIsolation);
        damage(0, Kind.FOUND);
        damage(1, Kind.UNOPENABLE);
        cluster.heal(0, 1);
        cluster.run(LIMIT_MILLIS);
        cluster.require("both keep their stores", cluster.counter(Counter.REBOOTSTRAPS) == 0);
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
        cluster.world.node(1).restoreInPlace();
        await(
                "the new cluster is met",
                () -> !cluster.world
                        .node(0)
                        .process()
                        .membershipStatus()
                        .conflicts()
                        .isEmpty());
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
        await("the damage is found", () -> !first.region.isServing());
        await("the sibling stops too, or the node yields", () -> !second.region.isServing() || first.yieldsToSibling());
        cluster.require("a node that rejects writes yields to a sibling that accepts them", first.yieldsToSibling());
        await("the sibling finds its damage", () -> !second.region.isServing());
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
        cluster.run(LIMIT_MILLIS);
        convergeTo(1);
    }

    @Script("a node that cannot open its store meets a peer that was reverted to before a purge")
    void standInMeetsARevertedPeer() {
        revertBesideDamage(Kind.UNOPENABLE, 0);
    }

    @Script("a damaged node meets a reverted peer, whose new writes have reused the sequence numbers of its unlikes")
    void revertedPeerHasReusedItsLog() {
        revertBesideDamage(Kind.FOUND, 5);
    }

    private void revertBesideDamage(Kind kind, int laterLikes) {
        startWithDisasters(trimmedAndPurged(2, 100));
        likeEverywhere("stays", "x");
        cluster.run(2_000);
        SimNode.DiskImage snapshot = cluster.backUp(0);
        unlikeAndPurge(0, "x");
        await("the unlike is purged everywhere", () -> cluster.isPurgedEverywhere("x"));
        cluster.run(2_000);
        cluster.isolate(0);
        cluster.rollBack(0, snapshot.store());
        for (int user = 0; user < laterLikes; user++) {
            cluster.like(0, "u" + user);
            cluster.run(200);
        }
        damage(1, kind);
        cluster.healLinks();
        cluster.run(LIMIT_MILLIS);
        cluster.require("both keep their stores", cluster.counter(Counter.REBOOTSTRAPS) == 0);
        cluster.require(
                "both report a conflict",
                cluster.world.nodes.stream()
                        .noneMatch(node ->
                                node.process().membershipStatus().conflicts().isEmpty()));
        convergeTo(1 + laterLikes);
    }

    @Script("the donor of a rebuild is lost, and a sibling then completes its initial sync from an older store")
    void siblingJoinsAnOlderCopy() {
        startWithDisasters(purged(4));
        // Until the sibling has this like, it cannot know that the node has been reverted.
        cluster.like(3, "stays");
        cluster.like(0, "x");
        cluster.run(2_000);
        SimNode.DiskImage snapshot = cluster.backUp(3);
        unlikeAndPurge(1, "x");
        await("the unlike is purged everywhere", () -> cluster.isPurgedEverywhere("x"));
        cluster.run(2_000);
        cluster.isolate(3);
        cluster.rollBack(3, snapshot.store());
        List.of(0, 2).forEach(node -> cluster.world.network.partitions.stall(1, node, 0));
        cluster.restartEmpty(2, StartMode.JOINING);
        damage(0, Kind.FOUND);
        await("the store is given up", cluster.world.node(0)::isJoining);
        cluster.run(LIMIT_MILLIS);
        cluster.isolate(1);
        cluster.heal(2, 3);
        cluster.run(LIMIT_MILLIS);
        cluster.require("the sibling has the older store", cluster.count(2) == 2);
        cluster.require("the node does not take it", cluster.world.node(0).isJoining());
        cluster.converge();
        cluster.requireCounts(1);
    }

    @Script("a damaged node has no room for a second store, until an operator frees some")
    void rebuildWaitsForRoom() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        cluster.world.node(0).lacksRoom = true;
        damage(0, Kind.FOUND);
        cluster.run(LIMIT_MILLIS);
        cluster.require(
                "it has a donor",
                !cluster.world.node(0).process().membershipStatus().donors().isEmpty());
        cluster.world.node(0).lacksRoom = false;
        convergeUnattended(1);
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
    void foreignNodeDialsADamagedNode() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        cluster.world.disasters.foreignNodes.restoredCopy(cluster.world.node(0), cluster.backUp(0));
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

    @Script("the cluster that is restored from a damaged store purges an unlike, and then meets the old one")
    void intactMemberReturnsAfterALoss() {
        startWithDisasters(purged(2));
        intactReturns(0);
    }

    @Script("the old cluster purges an unlike, and then meets the one that is restored from a damaged store")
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
        // It would not purge before it has met its peers.
        cluster.world.node(0).peers = List.of();
        cluster.world.node(0).restoreInPlace();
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
        cluster.require("one node is restored, and one joins it", cluster.counter(Counter.INTERVENTIONS) == 2);
        cluster.requireCounts(3);
    }
}
