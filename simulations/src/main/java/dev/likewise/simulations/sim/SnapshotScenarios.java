package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.CrashInjector.Activity;
import dev.likewise.simulations.sim.CrashInjector.Point;
import java.util.List;

/** Scenarios about nodes that need a snapshot, because the logs are trimmed. */
final class SnapshotScenarios extends Scenarios {
    private static final int CRASHES_MAX = 12;

    /** Isolates node 2 until the deltas that it lacks are trimmed. */
    private void isolateUntilTrimmed(int users) {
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

    @Script("users keep tapping the same posts on both sides while a snapshot is received and merged")
    void tapsDuringASnapshot() {
        start(trimmed(3));
        isolateUntilTrimmed(12);
        cluster.like(2, "u3");
        cluster.unlike(2, "u4");
        cluster.run(100);
        cluster.healLinks();
        await("a snapshot is requested", () -> cluster.isPending(2));
        for (int round = 0; cluster.isPending(2); round++) {
            cluster.tap(round % 3, "u" + round % 12, round % 2 == 0, 0);
            cluster.run(7);
            cluster.require("the snapshot completes", round < 2_000);
        }
        requireMerged();
        cluster.converge();
    }

    @Script("the donor crashes when half of its snapshot is staged; another donor takes over")
    void donorCrashesDuringASnapshot() {
        start(trimmed(3));
        isolateUntilTrimmed(12);
        // Only node 0 is reachable as a donor.
        cluster.heal(0, 2);
        await(
                "half of a snapshot is staged",
                () -> cluster.shard(2).staged().map(staged -> staged.last()).orElse(0) >= 4);
        cluster.crash(0);
        cluster.heal(1, 2);
        await("another donor serves a snapshot", () -> cluster.counter(Counter.SNAPSHOTS_MERGED) > 0);
        cluster.require("the first snapshot was abandoned", cluster.counter(Counter.SNAPSHOTS_ABANDONED) > 0);
        cluster.require("node 2 has everything that node 1 has", cluster.count(2) == cluster.count(1));
        convergeTo(13);
    }

    @Script("a node fetches a snapshot while its clock is a day ahead, and another one after the clock is corrected")
    void snapshotAfterACorrectedClock() {
        start(trimmed(3));
        cluster.world.node(2).clock.setSkew(86_400_000_000L);
        for (String user : List.of("ann", "bob")) {
            long merged = cluster.counter(Counter.SNAPSHOTS_MERGED);
            cluster.isolate(2);
            cluster.like(0, user);
            cluster.run(3_000);
            // Both requests go to the same donor.
            cluster.heal(0, 2);
            await("a snapshot is merged", () -> cluster.counter(Counter.SNAPSHOTS_MERGED) > merged);
            cluster.world.node(2).clock.setSkew(0);
        }
        convergeTo(2);
    }

    @Script("likes and unlikes are trimmed from all logs while a region is down; it catches up by snapshot")
    void catchUpAfterLogsAreTrimmed() {
        start(trimmed(3));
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
        await("node 2 has caught up", () -> cluster.count(2) == 11 && !cluster.isPending(2));
        cluster.require("the unlike is retained", !cluster.likes(2, "goes"));
        requireMerged();
        convergeTo(11);
    }

    @Script("two regions were partitioned for so long that each needs a snapshot of the other")
    void mutualSnapshotRequests() {
        start(trimmed(4));
        partitionIntoPairs();
        for (int user = 0; user < 8; user++) {
            cluster.like(user % 4, "u" + user / 2);
            cluster.run(50);
        }
        cluster.run(2_000);
        cluster.crash(1);
        cluster.crash(3);
        cluster.healLinks();
        await("both have caught up", () -> cluster.count(0) == 4 && cluster.count(2) == 4);
        // Counter entries are merged first, so the counts are correct before the merge ends.
        await("each merged a snapshot", () -> cluster.counter(Counter.SNAPSHOTS_MERGED) >= 2);
        convergeTo(4);
    }

    @Script("two regions exchange snapshots whose sizes are at, just below and just above a chunk boundary")
    void snapshotsAtChunkBoundaries() {
        start(chunked(4, 6, 2));
        int users = 0;
        for (int more : new int[] {5, 1, 1, 4, 1, 1}) {
            partitionIntoPairs();
            for (int user = 0; user < more; user++) {
                cluster.like(0, "a" + (users + user));
                cluster.like(2, "b" + (users + user));
                cluster.run(50);
            }
            users += more;
            cluster.run(2_000);
            cluster.healLinks();
            long all = 2L * users;
            await("all nodes count " + all, () -> cluster.counts().stream().allMatch(count -> count == all));
        }
        requireMerged();
        cluster.converge();
    }

    @Script("a node joins a cluster in which one post has more likes than fit into a frame")
    void postLargerThanAFrame() {
        start(chunked(2, 10_000, 2).withJoiners(1));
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
        convergeTo(users);
    }

    private void requireMerged() {
        cluster.require("a snapshot was merged", cluster.counter(Counter.SNAPSHOTS_MERGED) > 0);
    }

    /** Node 2 crashes at this point, boots, crashes at the next chunk, and so on, up to a limit. */
    void crash(Point point, Activity activity) {
        // Syncs are short, because a long one would cover the whole snapshot.
        start(trimmed(3).with(new Plan.Driver(1_000, 500, 100, true, 64)));
        isolateUntilTrimmed(8);
        int[] crashes = {0};
        cluster.world.crashes.decideBy((node, at, what) -> {
            boolean hit = node.index == 2 && at == point && what == activity && crashes[0] < CRASHES_MAX;
            crashes[0] += hit ? 1 : 0;
            return hit;
        });
        cluster.healLinks();
        cluster.unlike(0, "u1");
        await(
                "node 2 has caught up",
                () -> crashes[0] > 1 && cluster.world.node(2).process() != null && cluster.count(2) == 8);
        convergeTo(8);
    }
}
