package dev.likewise.simulations.sim;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.wire.Message;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.CrashInjector.Activity;
import dev.likewise.simulations.sim.CrashInjector.Point;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The scenarios of {@code likewise sim --scenario}. The lists come first, followed by the scripts. */
final class Scenarios {
    private static final long LIMIT_MILLIS = 20_000;

    private static final int CRASHES_MAX = 12;
    private static final long AGE_MICROS = 200_000;
    private static final RetentionSettings TRIMMED = new RetentionSettings(0, 0, 0, 0, 50);
    private static final PurgeSettings PURGED = new PurgeSettings(AGE_MICROS, 50, 100);
    private static final SnapshotSettings ROW_BY_ROW = chunks(1, 1);

    /** Scenarios about nodes that need a snapshot, because the logs are trimmed. */
    private static final List<Scenario> SNAPSHOTS = List.of(
            new Scenario(
                    "taps-during-a-snapshot",
                    "users keep tapping the same posts on both sides while a snapshot is received and merged",
                    trimmed(3),
                    Scenarios::tapsDuringSnapshot),
            new Scenario(
                    "donor-crashes-during-a-snapshot",
                    "the donor crashes when half of its snapshot is staged; another donor takes over",
                    trimmed(3),
                    Scenarios::donorCrashes),
            new Scenario(
                    "catch-up-after-logs-are-trimmed",
                    "likes and unlikes are trimmed from all logs while a region is down; it catches up by snapshot",
                    trimmed(3),
                    Scenarios::catchUpBySnapshot),
            new Scenario(
                    "mutual-snapshot-requests",
                    "two regions were partitioned for so long that each needs a snapshot of the other",
                    trimmed(4),
                    Scenarios::mutualSnapshots),
            new Scenario(
                    "snapshots-at-chunk-boundaries",
                    "two regions exchange snapshots whose sizes are at, just below and just above a chunk boundary",
                    chunked(4, 6, 2),
                    Scenarios::chunkBoundaries),
            new Scenario(
                    "post-larger-than-a-frame",
                    "a node joins a cluster in which one post has more likes than fit into a frame",
                    chunked(2, 10_000, 2).withJoiners(1),
                    Scenarios::largePost));

    /** Scenarios about the replication of deltas between regions. */
    private static final List<Scenario> BRIDGEHEADS = List.of(new Scenario(
            "bridgehead-is-paused",
            "a delta crosses once to a region of two nodes; the bridgehead is paused, and its sibling takes over",
            Plan.faultFree(3).with(Plan.Regions.of(2)),
            Scenarios::bridgeheadPaused));

    /** Scenarios about purged tombstones, and about likes that must not reappear afterward. */
    private static final List<Scenario> PURGES = List.of(
            new Scenario(
                    "purge-during-a-snapshot",
                    "a snapshot holds a like; its unlike arrives by another path, and must be retained until the snapshot ends",
                    trimmedAndPurged(3, 5_000),
                    Scenarios::purgeDuringSnapshot),
            new Scenario(
                    "delta-held-back-past-the-purge",
                    "a like and its unlike are held back for one region, long past the age at which tombstones are purged",
                    purged(3),
                    Scenarios::heldBack),
            new Scenario(
                    "purged-and-liked-again",
                    "a pair is liked, unliked, purged everywhere, and liked again in another region",
                    trimmedAndPurged(3, 50),
                    Scenarios::likedAgain),
            new Scenario(
                    "late-tap-under-a-purged-unlike",
                    "a backdated like arrives at a node that has purged its unlike, and at one that has not",
                    purged(2),
                    Scenarios::lateTap),
            new Scenario(
                    "join-in-the-middle-of-purges",
                    "a node joins while all nodes purge, and a tombstone that it lacks is in flight",
                    trimmedAndPurged(2, 50).withJoiners(2),
                    Scenarios::join),
            new Scenario(
                    "join-before-bootstrap-nodes-connect",
                    "a node joins through one of two bootstrap nodes that have never connected and disagree on a like",
                    purged(2).withJoiners(1),
                    Mode.RELIABLE_DISKS,
                    0,
                    Scenarios::joinBeforeBootstrapNodesConnect),
            new Scenario(
                    "credited-tombstone-is-settled",
                    "an unlike of another region's like has credits; it waits for all members, and is settled and purged",
                    purged(3),
                    Scenarios::credited),
            new Scenario(
                    "like-while-its-tombstone-is-settled",
                    "a region with a slow clock accepts a like, while another region settles the unlike before it",
                    purged(2),
                    Scenarios::likeWhileSettled),
            Scenario.ofDisasters(
                    "tombstone-of-a-retired-writer",
                    "the writer of a tombstone with credits is lost; another replica settles it",
                    purged(3),
                    Scenarios::retiredWriter),
            new Scenario(
                    "counter-entries-of-an-erased-post",
                    "one region deletes the counter entries of a post without likes, and another keeps them; then a like arrives",
                    trimmedAndPurged(3, 50),
                    Scenarios::erasedPost));

    /** Scenarios about forked logs: a disk was rolled back or copied, and two nodes have written the same log. */
    private static final List<Scenario> FORKS = List.of(
            Scenario.ofDisasters(
                    "branch-behind-a-snapshot",
                    "a region holds a branch from a copied disk; the log is trimmed, and a snapshot skips the fork",
                    trimmed(4),
                    Scenarios::behindSnapshot),
            Scenario.ofDisasters(
                    "branch-shared-only-with-a-lost-disk",
                    "a rolled-back disk writes a branch; the only peer that holds it is lost before it relays it",
                    trimmed(3),
                    Scenarios::lostDisk),
            Scenario.ofDisasters(
                    "fork-whose-writers-are-lost",
                    "a node and its copy each reach another region and are lost; the two regions find the fork",
                    Plan.faultFree(4),
                    Scenarios::lostWriters),
            Scenario.ofDisasters(
                    "branches-with-the-same-stamp",
                    "a node and its copy give the same stamp to a like and an unlike; all regions choose the same one",
                    Plan.faultFree(4),
                    Scenarios::sameStamp));

    /** All scenarios, in the order in which the command line lists them. */
    static final List<Scenario> ALL = Stream.of(
                    SNAPSHOTS,
                    BRIDGEHEADS,
                    crashes().toList(),
                    PURGES,
                    FORKS,
                    RestoreScenarios.ALL,
                    IdentityScenarios.ALL,
                    DamageScenarios.ALL,
                    AntiEntropyScenarios.ALL,
                    FeedScenarios.ALL,
                    ErasureScenarios.ALL,
                    DiscussionScenarios.ALL,
                    RegionScenarios.ALL,
                    CommentScenarios.ALL,
                    CellPeerScenarios.ALL,
                    CellRecoveryScenarios.ALL,
                    CellSplitScenarios.ALL)
            .flatMap(List::stream)
            .toList();

    private Scenarios() {}

    static Optional<Scenario> named(String name) {
        return ALL.stream()
                .filter(scenario -> scenario.name().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    // ---- snapshots ----

    /** Isolates node 2 until the deltas that it lacks are trimmed. */
    private static void isolateUntilTrimmed(Cluster cluster, int users) {
        cluster.like(2, "old");
        cluster.run(500);
        cluster.isolate(2);
        for (int user = 0; user < users; user++) {
            cluster.like(user % 2, "u" + user);
            cluster.run(20);
        }
        cluster.run(1_500);
        cluster.require(
                "the logs are trimmed under node 2",
                cluster.shard(0).logExtent(cluster.world.node(0).id).firstSeq() == 0);
    }

    private static void tapsDuringSnapshot(Cluster cluster) {
        isolateUntilTrimmed(cluster, 12);
        cluster.like(2, "u3");
        cluster.unlike(2, "u4");
        cluster.run(100);
        cluster.healLinks();
        cluster.await("a snapshot is requested", LIMIT_MILLIS, () -> cluster.isPending(2));
        for (int round = 0; cluster.isPending(2); round++) {
            cluster.tap(round % 3, "u" + round % 12, round % 2 == 0, 0);
            cluster.run(7);
            cluster.require("the snapshot completes", round < 2_000);
        }
        requireMerged(cluster);
        cluster.converge();
    }

    /** Node 1 is the origin. Node 0 is the bridgehead of node 2. */
    private static void bridgeheadPaused(Cluster cluster) {
        List<ReplicaId> receivers = new ArrayList<>();
        cluster.world.invariants.observe((node, outcome) -> outcome.sends().stream()
                .filter(send -> node.index == 1 && send.message() instanceof Message.Deltas)
                .forEach(send -> receivers.add(send.to())));
        long graceMillis = cluster.world.plan.replicas().relayGraceMillis();
        cluster.like(1, "ann");
        cluster.await("a bridgehead relays deltas immediately", graceMillis / 2, () -> cluster.count(2) == 1);
        cluster.require("a delta crosses to a region once", receivers.equals(List.of(cluster.world.node(0).id)));
        cluster.run(graceMillis);
        cluster.world.node(0).process().pause(2_000_000);
        cluster.like(1, "bob");
        cluster.await(
                "a stuck bridgehead is replaced before its link ends", 2 * graceMillis, () -> cluster.count(2) == 2);
        cluster.converge();
        cluster.requireCounts(2);
    }

    private static void donorCrashes(Cluster cluster) {
        isolateUntilTrimmed(cluster, 12);
        // Only node 0 is reachable as a donor.
        cluster.heal(0, 2);
        cluster.await(
                "half of a snapshot is staged",
                LIMIT_MILLIS,
                () -> cluster.shard(2).staged().map(staged -> staged.last()).orElse(0) >= 4);
        cluster.crash(0);
        cluster.heal(1, 2);
        cluster.await(
                "another donor serves a snapshot", LIMIT_MILLIS, () -> cluster.counter(Counter.SNAPSHOTS_MERGED) > 0);
        cluster.require("the first snapshot was abandoned", cluster.counter(Counter.SNAPSHOTS_ABANDONED) > 0);
        cluster.require("node 2 has everything that node 1 has", cluster.count(2) == cluster.count(1));
        cluster.converge();
        cluster.requireCounts(13);
    }

    private static void catchUpBySnapshot(Cluster cluster) {
        cluster.like(0, "stays");
        cluster.like(0, "goes");
        cluster.run(1_000);
        cluster.crash(2);
        cluster.unlike(1, "goes");
        for (int user = 0; user < 10; user++) {
            cluster.like(user % 2, "u" + user);
            cluster.run(50);
        }
        cluster.run(2_000);
        cluster.boot(2);
        cluster.await("node 2 has caught up", LIMIT_MILLIS, () -> cluster.count(2) == 11 && !cluster.isPending(2));
        cluster.require(
                "the unlike is retained",
                !cluster.register(2, "goes").register().present());
        requireMerged(cluster);
        cluster.converge();
        cluster.requireCounts(11);
    }

    /** Partitions the cluster into two pairs, each of which trims what both of its nodes hold. */
    private static void partitionIntoPairs(Cluster cluster) {
        for (int a = 0; a < 2; a++) {
            cluster.partition(a, 2);
            cluster.partition(a, 3);
        }
    }

    private static void mutualSnapshots(Cluster cluster) {
        partitionIntoPairs(cluster);
        for (int user = 0; user < 8; user++) {
            cluster.like(user % 4, "u" + user / 2);
            cluster.run(50);
        }
        cluster.run(2_000);
        cluster.crash(1);
        cluster.crash(3);
        cluster.healLinks();
        cluster.await("both have caught up", LIMIT_MILLIS, () -> cluster.count(0) == 4 && cluster.count(2) == 4);
        // Counter entries are merged first, so the counts are correct before the merge ends.
        cluster.await("each merged a snapshot", LIMIT_MILLIS, () -> cluster.counter(Counter.SNAPSHOTS_MERGED) >= 2);
        cluster.converge();
        cluster.requireCounts(4);
    }

    private static void chunkBoundaries(Cluster cluster) {
        int users = 0;
        for (int more : new int[] {5, 1, 1, 4, 1, 1}) {
            partitionIntoPairs(cluster);
            for (int user = 0; user < more; user++) {
                cluster.like(0, "a" + (users + user));
                cluster.like(2, "b" + (users + user));
                cluster.run(50);
            }
            users += more;
            cluster.run(2_000);
            cluster.healLinks();
            long all = 2L * users;
            cluster.await(
                    "all nodes count " + all,
                    LIMIT_MILLIS,
                    () -> cluster.counts().stream().allMatch(count -> count == all));
        }
        requireMerged(cluster);
        cluster.converge();
    }

    private static void largePost(Cluster cluster) {
        String tail = "x".repeat(100);
        int users = 3_000;
        for (int user = 0; user < users; user++) {
            cluster.like(user % 2, user + tail);
            if (user % 100 == 0) {
                cluster.run(20);
            }
        }
        cluster.run(3_000);
        cluster.boot(2);
        cluster.await("the joining node has caught up", 10 * LIMIT_MILLIS, () -> cluster.count(2) == users);
        cluster.converge();
        cluster.requireCounts(users);
    }

    private static void requireMerged(Cluster cluster) {
        cluster.require("a snapshot was merged", cluster.counter(Counter.SNAPSHOTS_MERGED) > 0);
    }

    /** The receiver of a snapshot crashes at each point of a step that stages or merges a chunk. */
    private static Stream<Scenario> crashes() {
        return Stream.of(Point.values())
                .flatMap(point -> Stream.of(Activity.STAGING, Activity.MERGING)
                        .map(activity -> new Scenario(
                                ("crash-" + point + "-while-" + activity)
                                        .toLowerCase(Locale.ROOT)
                                        .replace('_', '-'),
                                "the receiver of a snapshot crashes at this point, for one chunk after another",
                                // Syncs are short, because a long one would cover the whole snapshot.
                                trimmed(3).with(new Plan.Driver(1_000, 500, 100, true, 64)),
                                cluster -> crash(cluster, point, activity))));
    }

    /** Node 2 crashes at this point, boots, crashes at the next chunk, and so on, up to a limit. */
    private static void crash(Cluster cluster, Point point, Activity activity) {
        isolateUntilTrimmed(cluster, 8);
        int[] crashes = {0};
        cluster.world.crashes.decideBy((node, at, what) -> {
            boolean hit = node.index == 2 && at == point && what == activity && crashes[0] < CRASHES_MAX;
            crashes[0] += hit ? 1 : 0;
            return hit;
        });
        cluster.healLinks();
        cluster.unlike(0, "u1");
        cluster.await(
                "node 2 has caught up",
                LIMIT_MILLIS,
                () -> crashes[0] > 1 && cluster.world.node(2).process() != null && cluster.count(2) == 8);
        cluster.converge();
        cluster.requireCounts(8);
    }

    // ---- purges ----

    private static void purgeDuringSnapshot(Cluster cluster) {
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
        cluster.await(
                "node 0 trims its log",
                LIMIT_MILLIS,
                () -> cluster.shard(0).logExtent(cluster.world.node(0).id).firstSeq() == 0);
        cluster.require(
                "node 1 still has it",
                cluster.shard(1).logExtent(cluster.world.node(0).id).firstSeq() > 0);
        cluster.heal(0, 2);
        cluster.await(
                "the first chunk is staged",
                LIMIT_MILLIS,
                () -> cluster.shard(2).staged().map(staged -> staged.last()).orElse(0) > 0);
        // The rest of the snapshot is slow, but fast enough that node 2 does not time out.
        cluster.world.network.partitions.slow(2, 0, 900_000);
        cluster.unlike(0, "x");
        cluster.heal(1, 2);
        cluster.await("the unlike arrives through node 1 or 0", LIMIT_MILLIS, () -> cluster.holdsTombstone(2, "x"));
        cluster.require("the snapshot is still in progress", cluster.isPending(2));
        while (cluster.isPending(2)) {
            cluster.require("nothing is purged meanwhile", cluster.holdsTombstone(2, "x"));
            cluster.run(20);
        }
        cluster.converge();
        cluster.await("the tombstone is purged afterward", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("x"));
        cluster.requireCounts(4);
    }

    private static void heldBack(Cluster cluster) {
        cluster.partition(0, 2);
        cluster.partition(1, 2);
        cluster.like(0, "x");
        cluster.run(200);
        cluster.unlike(0, "x");
        cluster.run(50 * AGE_MICROS / 1_000);
        cluster.require("node 0 keeps the tombstone for node 2", cluster.holdsTombstone(0, "x"));
        cluster.require("node 1 keeps it too", cluster.holdsTombstone(1, "x"));
        cluster.heal(1, 2);
        cluster.await(
                "the tombstone reaches node 2",
                LIMIT_MILLIS,
                () -> cluster.counter(Counter.PURGES) > 0 || cluster.holdsTombstone(2, "x"));
        cluster.healLinks();
        cluster.await("all nodes purge the tombstone", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("x"));
        cluster.converge();
        cluster.requireCounts(0);
    }

    private static void likedAgain(Cluster cluster) {
        for (int round = 0; round < 4; round++) {
            cluster.like(round % 3, "x");
            cluster.run(300);
            cluster.unlike(round % 3, "x");
            cluster.await("it is purged everywhere", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("x"));
        }
        cluster.require("three nodes purged four times", cluster.counter(Counter.PURGES) >= 12);
        cluster.like(1, "x");
        cluster.run(500);
        cluster.requireCounts(1);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void lateTap(Cluster cluster) {
        cluster.like(0, "x");
        cluster.run(100);
        cluster.unlike(0, "x");
        cluster.await("node 1 has received the unlike", LIMIT_MILLIS, () -> cluster.holdsTombstone(1, "x"));
        // Node 1 still acknowledges the unlike, but receives nothing more from node 0.
        cluster.world.network.partitions.block(0, 1);
        cluster.await(
                "node 0 has purged it",
                LIMIT_MILLIS,
                () -> cluster.register(0, "x").isNone());
        cluster.require("node 1 has not", cluster.holdsTombstone(1, "x"));
        cluster.partition(0, 1);
        cluster.tap(0, "x", true, 100 * AGE_MICROS);
        cluster.tap(1, "x", true, 100 * AGE_MICROS);
        cluster.run(500);
        cluster.require(
                "the tap counts where the unlike is purged",
                cluster.register(0, "x").register().present());
        cluster.require("the tap loses where the unlike is kept", cluster.holdsTombstone(1, "x"));
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void join(Cluster cluster) {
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
        cluster.await("both have joined", LIMIT_MILLIS, () -> cluster.counter(Counter.JOINS) == 2);
        cluster.converge();
        cluster.requireCounts(3);
        cluster.await("all tombstones are purged", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("u0"));
    }

    private static void joinBeforeBootstrapNodesConnect(Cluster cluster) {
        int donor = cluster.world.node(2).peers.get(0).equals(SimNode.addressOf(0)) ? 0 : 1;
        int unmet = 1 - donor;
        cluster.isolate(unmet);
        cluster.run(200);
        cluster.like(unmet, "x");
        cluster.run(100);
        cluster.unlike(donor, "x");
        cluster.run(100);
        cluster.boot(2);
        cluster.await("it has joined", LIMIT_MILLIS, () -> cluster.counter(Counter.JOINS) == 1);
        cluster.run(20 * AGE_MICROS / 1_000);
        cluster.require("the snapshot donor keeps the tombstone", cluster.holdsTombstone(donor, "x"));
        cluster.require("the joining node keeps it too", cluster.holdsTombstone(2, "x"));
        cluster.healLinks();
        cluster.converge();
        cluster.requireCounts(0);
        cluster.await("the tombstone is purged afterward", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("x"));
    }

    private static void credited(Cluster cluster) {
        cluster.like(0, "x");
        cluster.run(500);
        cluster.isolate(2);
        cluster.unlike(1, "x");
        cluster.run(20 * AGE_MICROS / 1_000);
        cluster.require(
                "it waits for node 2", cluster.register(1, "x").register().isUnsettled());
        cluster.healLinks();
        cluster.await("all nodes purge the tombstone", LIMIT_MILLIS, () -> cluster.isPurgedEverywhere("x"));
        cluster.require("one node has settled it", cluster.counter(Counter.SETTLED) == 1);
        cluster.converge();
        cluster.requireCounts(0);
    }

    /** Node 1 has the larger id, so it would win against a like with the same time. */
    private static void likeWhileSettled(Cluster cluster) {
        cluster.world.node(1).clock.setSkew(60_000_000);
        cluster.like(0, "x");
        cluster.run(500);
        cluster.unlike(1, "x");
        cluster.await("node 0 has the unlike", LIMIT_MILLIS, () -> cluster.holdsTombstone(0, "x"));
        // Node 0 still reports that it has the unlike, but receives nothing more from node 1.
        cluster.world.network.partitions.block(1, 0);
        cluster.await("node 1 settles", LIMIT_MILLIS, () -> cluster.counter(Counter.SETTLED) == 1);
        cluster.partition(0, 1);
        cluster.like(0, "x");
        cluster.run(500);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void retiredWriter(Cluster cluster) {
        ReplicaId writer = cluster.world.node(2).id;
        cluster.like(1, "x");
        cluster.run(500);
        cluster.unlike(2, "x");
        cluster.await("the unlike has arrived", LIMIT_MILLIS, () -> cluster.holdsTombstone(0, "x"));
        cluster.lose(2);
        cluster.run(10 * AGE_MICROS / 1_000);
        cluster.require(
                "it waits for its writer", cluster.register(0, "x").register().isUnsettled());
        cluster.retire(1, writer);
        cluster.await(
                "both nodes purge the tombstone",
                LIMIT_MILLIS,
                () -> cluster.register(0, "x").isNone()
                        && cluster.register(1, "x").isNone());
        cluster.converge();
        cluster.requireMemberCounts(0);
    }

    private static void erasedPost(Cluster cluster) {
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
        cluster.await(
                "node 0 deletes them",
                LIMIT_MILLIS,
                () -> cluster.shard(0).counterEntries(post).isEmpty());
        cluster.crash(0);
        cluster.boot(0);
        cluster.run(1_000);
        cluster.like(0, "y");
        cluster.run(500);
        cluster.converge();
        cluster.requireCounts(1);
    }

    // ---- forked logs ----

    /**
     * Copies the disk of node 0, which holds one like that all nodes have. Then partitions nodes 2 and 3 from nodes 0
     * and 1, and writes another like at node 0. Node 3 is an empty machine for the copy.
     */
    private static MemoryNodeStore copyBeforeTheFork(Cluster cluster) {
        ReplicaId gone = cluster.world.node(3).id;
        cluster.lose(3);
        cluster.retire(1, gone);
        cluster.like(0, "all");
        cluster.await("all have it", LIMIT_MILLIS, () -> cluster.count(1) == 1 && cluster.count(2) == 1);
        MemoryNodeStore disk = cluster.copyOfDisk(0);
        cluster.partition(0, 2);
        cluster.partition(1, 2);
        cluster.partition(0, 3);
        cluster.partition(1, 3);
        cluster.like(0, "log");
        return disk;
    }

    /** Node 3 runs a copy of node 0's disk, and only node 2 receives its deltas. */
    private static void behindSnapshot(Cluster cluster) {
        ReplicaId forked = cluster.world.node(0).id;
        MemoryNodeStore disk = copyBeforeTheFork(cluster);
        cluster.copy(disk, 0, 3);
        cluster.like(3, "branch");
        cluster.await("node 2 has the branch", LIMIT_MILLIS, () -> cluster.count(2) == 2);
        cluster.lose(3);
        for (int user = 0; user < 5; user++) {
            cluster.like(0, "u" + user);
            cluster.run(500);
        }
        cluster.require(
                "the log is trimmed",
                List.of(0, 1).stream()
                        .map(node -> cluster.shard(node).logExtent(forked))
                        .allMatch(LogExtent.NONE::equals));
        // The restart is needed because a running node keeps the chain of its own log in memory.
        cluster.crash(0);
        cluster.boot(0);
        cluster.heal(1, 2);
        cluster.await("node 2 has the log", LIMIT_MILLIS, () -> cluster.count(2) == 7);
        cluster.retire(1, forked);
        cluster.converge();
        cluster.requireMemberCounts(8);
    }

    /** Node 1 holds one branch of node 0's log, and node 2 holds the other. */
    private static void lostDisk(Cluster cluster) {
        ReplicaId lost = cluster.world.node(2).id;
        MemoryNodeStore disk = cluster.copyOfDisk(0);
        cluster.partition(0, 2);
        cluster.partition(1, 2);
        cluster.like(0, "first");
        cluster.await("node 1 has the first branch", LIMIT_MILLIS, () -> cluster.count(1) == 1);
        cluster.partition(0, 1);
        // Frames in flight are lost when their links time out.
        cluster.run(LIMIT_MILLIS / 5);
        cluster.rollBack(0, disk);
        cluster.heal(0, 2);
        cluster.like(0, "second");
        cluster.await("node 2 has the second branch", LIMIT_MILLIS, () -> cluster.count(2) == 1);
        cluster.run(LIMIT_MILLIS / 10);
        cluster.lose(2);
        cluster.retire(1, lost);
        cluster.converge();
        cluster.requireMemberCounts(2);
    }

    /** Node 3 runs a copy of node 0's disk. Node 1 is connected only to node 0, and node 2 only to the copy. */
    private static void lostWriters(Cluster cluster) {
        MemoryNodeStore disk = copyBeforeTheFork(cluster);
        cluster.await("node 1 has the log", LIMIT_MILLIS, () -> cluster.count(1) == 2);
        cluster.copy(disk, 0, 3);
        cluster.like(3, "branch");
        cluster.await("node 2 has the branch", LIMIT_MILLIS, () -> cluster.count(2) == 2);
        cluster.lose(0);
        cluster.lose(3);
        cluster.heal(1, 2);
        cluster.await(
                "both nodes have both branches", LIMIT_MILLIS, () -> cluster.count(1) == 3 && cluster.count(2) == 3);
        cluster.converge();
        cluster.requireMemberCounts(3);
    }

    /** Node 3 runs a copy of node 0's disk. A register from the future makes both choose the time right after it. */
    private static void sameStamp(Cluster cluster) {
        cluster.world.node(1).clock.setSkew(60_000_000);
        cluster.unlike(1, "x");
        cluster.await("node 0 has the unlike", LIMIT_MILLIS, () -> cluster.holdsTombstone(0, "x"));
        cluster.copy(copyBeforeTheFork(cluster), 0, 3);
        cluster.unlike(0, "x");
        cluster.like(3, "x");
        cluster.await("nodes 1 and 2 have different taps with the same stamp", LIMIT_MILLIS, () -> {
            LwwRegister unlike = cluster.register(1, "x").register();
            LwwRegister like = cluster.register(2, "x").register();
            return like.present() && !unlike.present() && like.stamp().equals(unlike.stamp());
        });
        cluster.converge();
        cluster.requireMemberCounts(3);
    }

    // ---- fault-free clusters for scenarios; snapshots are sent row by row ----

    /** Returns a plan that trims logs as soon as possible. */
    private static Plan trimmed(int nodes) {
        return with(Plan.faultFree(nodes), TRIMMED, PurgeSettings.STANDARD, ROW_BY_ROW);
    }

    /** Returns a plan that purges tombstones after 200 ms and retains logs. */
    static Plan purged(int nodes) {
        return with(Plan.faultFree(nodes), RetentionSettings.STANDARD, PURGED, ROW_BY_ROW);
    }

    /** Returns a plan that trims logs every {@code trimMillis} and purges tombstones after 200 ms. */
    static Plan trimmedAndPurged(int nodes, long trimMillis) {
        return with(Plan.faultFree(nodes), new RetentionSettings(0, 0, 0, 0, trimMillis), PURGED, ROW_BY_ROW);
    }

    /** Like {@link #trimmed}, but with larger snapshot chunks. */
    private static Plan chunked(int nodes, int rows, int window) {
        return with(Plan.faultFree(nodes), TRIMMED, PurgeSettings.STANDARD, chunks(rows, window));
    }

    private static SnapshotSettings chunks(int rows, int window) {
        return new SnapshotSettings(rows, window, 300, 1_500, 2);
    }

    static Plan with(Plan plan, RetentionSettings retention, PurgeSettings purge, SnapshotSettings snapshots) {
        ReplicaSettings now = plan.replicas();
        return plan.with(new ReplicaSettings(
                now.maxClockDriftMicros(),
                now.windowBytes(),
                now.pullBytes(),
                now.relayGraceMillis(),
                now.resendMillis(),
                now.deltaBytes(),
                retention,
                purge,
                snapshots,
                CountLaneSettings.STANDARD,
                now.digestMillis()));
    }
}
