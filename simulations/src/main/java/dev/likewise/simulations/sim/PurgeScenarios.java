package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Simulation.Mode;

/** Scenarios about purged tombstones, and about likes that must not reappear afterward. */
final class PurgeScenarios extends Scenarios {
    @Script("a snapshot holds a like; its unlike arrives by another path, and must be retained until the snapshot ends")
    void purgeDuringASnapshot() {
        start(trimmedAndPurged(3, 5_000));
        cluster.like(0, "x");
        cluster.run(400);
        cluster.isolate(2);
        // The restart makes node 1 trim at different times than node 0.
        cluster.crash(1);
        cluster.run(1_000);
        cluster.boot(1);
        cluster.run(500);
        for (int user = 0; user < 4; user++) {
            cluster.like(0, "u" + user);
            cluster.run(20);
        }
        await(
                "node 0 trims its log",
                () -> cluster.shard(0).logExtent(cluster.world.node(0).id).firstSeq() == 0);
        cluster.require(
                "node 1 still has it",
                cluster.shard(1).logExtent(cluster.world.node(0).id).firstSeq() > 0);
        cluster.heal(0, 2);
        await(
                "the first chunk is staged",
                () -> cluster.shard(2).staged().map(staged -> staged.last()).orElse(0) > 0);
        // The rest of the snapshot is slow, but fast enough that node 2 does not time out.
        cluster.world.network.partitions.slow(2, 0, 900_000);
        cluster.unlike(0, "x");
        cluster.heal(1, 2);
        await("the unlike arrives through node 1 or 0", () -> cluster.holdsTombstone(2, "x"));
        cluster.require("the snapshot is still in progress", cluster.isPending(2));
        while (cluster.isPending(2)) {
            cluster.require("nothing is purged meanwhile", cluster.holdsTombstone(2, "x"));
            cluster.run(20);
        }
        cluster.converge();
        await("the tombstone is purged afterward", () -> cluster.isPurgedEverywhere("x"));
        cluster.requireCounts(4);
    }

    @Script("a like and its unlike are held back for one region, long past the age at which tombstones are purged")
    void deltaHeldBackPastThePurge() {
        start(purged(3));
        cluster.partition(0, 2);
        cluster.partition(1, 2);
        cluster.like(0, "x");
        cluster.run(200);
        cluster.unlike(0, "x");
        cluster.run(50 * AGE_MICROS / 1_000);
        cluster.require("node 0 keeps the tombstone for node 2", cluster.holdsTombstone(0, "x"));
        cluster.require("node 1 keeps it too", cluster.holdsTombstone(1, "x"));
        cluster.heal(1, 2);
        await(
                "the tombstone reaches node 2",
                () -> cluster.counter(Counter.PURGES) > 0 || cluster.holdsTombstone(2, "x"));
        cluster.healLinks();
        await("all nodes purge the tombstone", () -> cluster.isPurgedEverywhere("x"));
        convergeTo(0);
    }

    @Script("a pair is liked, unliked, purged everywhere, and liked again in another region")
    void purgedAndLikedAgain() {
        start(trimmedAndPurged(3, 50));
        for (int round = 0; round < 4; round++) {
            cluster.like(round % 3, "x");
            cluster.run(300);
            cluster.unlike(round % 3, "x");
            await("it is purged everywhere", () -> cluster.isPurgedEverywhere("x"));
        }
        cluster.require("three nodes purged four times", cluster.counter(Counter.PURGES) >= 12);
        cluster.like(1, "x");
        cluster.run(500);
        cluster.requireCounts(1);
        convergeTo(1);
    }

    @Script("a backdated like arrives at a node that has purged its unlike, and at one that has not")
    void lateTapUnderAPurgedUnlike() {
        start(purged(2));
        cluster.like(0, "x");
        cluster.run(100);
        cluster.unlike(0, "x");
        await("node 1 has received the unlike", () -> cluster.holdsTombstone(1, "x"));
        // Node 1 still acknowledges the unlike, but receives nothing more from node 0.
        cluster.world.network.partitions.block(0, 1);
        await("node 0 has purged it", () -> cluster.register(0, "x").isNone());
        cluster.require("node 1 has not", cluster.holdsTombstone(1, "x"));
        cluster.partition(0, 1);
        cluster.tap(0, "x", true, 100 * AGE_MICROS);
        cluster.tap(1, "x", true, 100 * AGE_MICROS);
        cluster.run(500);
        cluster.require("the tap counts where the unlike is purged", cluster.likes(0, "x"));
        cluster.require("the tap loses where the unlike is kept", cluster.holdsTombstone(1, "x"));
        convergeTo(1);
    }

    @Script("a node joins while all nodes purge, and a tombstone that it lacks is in flight")
    void joinInTheMiddleOfPurges() {
        start(trimmedAndPurged(2, 50).withJoiners(2));
        for (int user = 0; user < 12; user++) {
            cluster.like(user % 2, "u" + user);
        }
        cluster.run(500);
        cluster.partition(0, 1);
        for (int user = 0; user < 6; user++) {
            cluster.unlike(user % 2, "u" + user);
        }
        cluster.run(100);
        cluster.boot(2);
        cluster.run(150);
        cluster.healLinks();
        cluster.boot(3);
        for (int user = 6; user < 9; user++) {
            cluster.unlike(user % 2, "u" + user);
            cluster.run(200);
        }
        await("both have joined", () -> cluster.counter(Counter.JOINS) == 2);
        convergeTo(3);
        await("all tombstones are purged", () -> cluster.isPurgedEverywhere("u0"));
    }

    @Script("a node joins through one of two initial nodes that have never connected and disagree on a like")
    void joinBeforeInitialNodesConnect() {
        startDisconnected(purged(2).withJoiners(1), Mode.RELIABLE_DISKS);
        int donor = cluster.world.node(2).peers.get(0).equals(SimNode.addressOf(0)) ? 0 : 1;
        int unmet = 1 - donor;
        cluster.isolate(unmet);
        cluster.run(200);
        cluster.like(unmet, "x");
        cluster.run(100);
        cluster.unlike(donor, "x");
        cluster.run(100);
        cluster.boot(2);
        await("it has joined", () -> cluster.counter(Counter.JOINS) == 1);
        cluster.run(20 * AGE_MICROS / 1_000);
        cluster.require("the snapshot donor keeps the tombstone", cluster.holdsTombstone(donor, "x"));
        cluster.require("the joining node keeps it too", cluster.holdsTombstone(2, "x"));
        cluster.healLinks();
        convergeTo(0);
        await("the tombstone is purged afterward", () -> cluster.isPurgedEverywhere("x"));
    }

    @Script("an unlike of another region's like has credits; it waits for all members, and is settled and purged")
    void creditedTombstoneIsSettled() {
        start(purged(3));
        cluster.like(0, "x");
        cluster.run(500);
        cluster.isolate(2);
        cluster.unlike(1, "x");
        cluster.run(20 * AGE_MICROS / 1_000);
        cluster.require(
                "it waits for node 2", cluster.register(1, "x").register().isUnsettled());
        cluster.healLinks();
        await("all nodes purge the tombstone", () -> cluster.isPurgedEverywhere("x"));
        cluster.require("one node has settled it", cluster.counter(Counter.SETTLED) == 1);
        convergeTo(0);
    }

    /** Node 1 has the larger id, so it would win against a like with the same time. */
    @Script("a region with a slow clock accepts a like, while another region settles the unlike before it")
    void likeWhileItsTombstoneIsSettled() {
        start(purged(2));
        cluster.world.node(1).clock.setSkew(60_000_000);
        cluster.like(0, "x");
        cluster.run(500);
        cluster.unlike(1, "x");
        await("node 0 has the unlike", () -> cluster.holdsTombstone(0, "x"));
        // Node 0 still reports that it has the unlike, but receives nothing more from node 1.
        cluster.world.network.partitions.block(1, 0);
        await("node 1 settles", () -> cluster.counter(Counter.SETTLED) == 1);
        cluster.partition(0, 1);
        cluster.like(0, "x");
        cluster.run(500);
        convergeTo(1);
    }

    @Script("the writer of a tombstone with credits is lost; another replica settles it")
    void tombstoneOfARetiredWriter() {
        startWithDisasters(purged(3));
        ReplicaId writer = cluster.world.node(2).id;
        cluster.like(1, "x");
        cluster.run(500);
        cluster.unlike(2, "x");
        await("the unlike has arrived", () -> cluster.holdsTombstone(0, "x"));
        cluster.lose(2);
        cluster.run(10 * AGE_MICROS / 1_000);
        cluster.require(
                "it waits for its writer", cluster.register(0, "x").register().isUnsettled());
        cluster.retire(1, writer);
        await(
                "both nodes purge the tombstone",
                () -> cluster.register(0, "x").isNone()
                        && cluster.register(1, "x").isNone());
        cluster.converge();
        cluster.requireMemberCounts(0);
    }

    @Script(
            "one region deletes the counter entries of a post without likes, and another keeps them; then a like arrives")
    void counterEntriesOfAnErasedPost() {
        start(trimmedAndPurged(3, 50));
        Subject post = Subject.post(Cluster.POST);
        cluster.like(0, "x");
        cluster.run(500);
        cluster.isolate(2);
        cluster.unlike(0, "x");
        cluster.run(500);
        cluster.world.node(0).process().purgeEntries(post);
        cluster.run(1_000);
        cluster.require(
                "the counter entries wait for node 2",
                !cluster.shard(0).counterEntries(post).isEmpty());
        cluster.healLinks();
        await("node 0 deletes them", () -> cluster.shard(0).counterEntries(post).isEmpty());
        cluster.crash(0);
        cluster.boot(0);
        cluster.run(1_000);
        cluster.like(0, "y");
        cluster.run(500);
        convergeTo(1);
    }
}
