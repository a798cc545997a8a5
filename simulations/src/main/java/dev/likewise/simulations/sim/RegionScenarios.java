package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.wire.Message;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The scenarios about regions of several nodes. Their users send idempotency keys, but no sessions. */
final class RegionScenarios extends Scenarios {
    /** Nodes 0 and 2 share a region, and node 1 is in another region. */
    private static final Plan PAIR = Plan.faultFree(3).with(Plan.Regions.of(2));

    /** Users who tap in bursts and stay in their regions. */
    private static final Plan.Work BURSTS = new Plan.Work(300, 8, 2, 55, 0, 0, 100, 0, 0, 10, 0, Plan.WriteMix.NONE);

    /** Users whose taps mostly arrive late. */
    private static final Plan.Work LATE = new Plan.Work(300, 40, 4, 55, 80, 0, 50, 0, 0, 3, 0, Plan.WriteMix.NONE);

    @Script("users tap at all nodes of their regions at once; each user has one home, and nothing is corrected")
    void regionsWithoutFaults() {
        start(Plan.faultFree(5)
                .with(Plan.Regions.of(2))
                .with(new ShardPlacement(2, 2))
                .with(BURSTS, 3_000));
        cluster.world.regionInvariants.expectNoFaults();
        cluster.simulation.workload.start();
        cluster.run(cluster.world.plan.faultPhaseMillis());
        cluster.converge();
        cluster.require("all taps get a response", cluster.counter(Counter.RESPONDED) == BURSTS.taps());
        cluster.require("many taps are forwarded", cluster.counter(Counter.FORWARDED) > BURSTS.taps() / 3);
        cluster.require("nothing is corrected", cluster.counter(Counter.CORRECTIONS) == 0);
    }

    @Script("after a like and an unlike the home crashes; a retry of the like with its key has no effect")
    void retryAfterTheHomeDied() {
        start(PAIR);
        String user = userOf(0);
        Attempt like = response(send(0, user, true));
        response(send(2, user, false));
        cluster.crash(0);
        Attempt again = response(cluster.simulation.workload.repeat(like.request, 2));
        cluster.require("the retry gets the original response", again.outcome().equals(like.outcome()));
        convergeTo(0);
    }

    @Script("a home pauses with a pending like; its sibling accepts the like and an unlike; the home resumes")
    void homeResumesLate() {
        start(PAIR);
        String user = userOf(0);
        cluster.world.node(0).process().pause(800_000);
        Attempt like = response(send(2, user, true));
        cluster.require("the like fails over", like.fence().isFailover());
        response(send(2, user, false));
        cluster.require("the unlike does not wait for the unresponsive home", cluster.counter(Counter.FAILOVERS) == 1);
        convergeTo(0);
    }

    @Script("a home whose clock is ahead accepts a like, but cannot respond; the unlike at its sibling wins")
    void failoverFromAHomeThatIsAhead() {
        start(PAIR);
        unacknowledged(0);
    }

    @Script("a home follows another region's clock and accepts a like, but cannot respond; the unlike wins")
    void failoverWhileARegionIsAhead() {
        start(PAIR);
        unacknowledged(1);
    }

    /** Node 2 receives neither the home node's response nor any stamp from the clock that is ahead. */
    private void unacknowledged(int ahead) {
        cluster.partition(1, 2);
        cluster.world.node(ahead).clock.setSkew(400_000);
        cluster.run(3_000);
        String user = userOf(0);
        cluster.world.network.partitions.block(0, 2);
        cluster.unlike(1, "ann");
        cluster.run(50);
        Request like = response(send(2, user, true)).request;
        cluster.require(
                "both siblings write the like",
                like.attempts.stream().filter(Attempt::isWritten).count() == 2);
        response(send(2, user, false));
        convergeTo(0);
    }

    @Script("a request reaches its home too late, but the home stays in sync; it soon serves as a home again")
    void homeIsSlowOnce() {
        start(PAIR);
        cluster.world.network.partitions.slow(2, 0, 170_000);
        Attempt like = response(send(2, userOf(0), true));
        cluster.require("the like fails over", like.fence().isFailover());
        cluster.require("the response reports region", like.durability() == Durability.REGION);
        convergeTo(1);
    }

    @Script("two of three nodes hang; a request fails over until the entry node executes it")
    void twoHomesHang() {
        start(Plan.faultFree(3).with(Plan.Regions.of(1)));
        String user = userOf(0, 1);
        cluster.world.node(0).process().pause(800_000);
        cluster.world.node(1).process().pause(800_000);
        Attempt like = response(send(2, user, true));
        cluster.require("the like fails over twice", cluster.counter(Counter.FAILOVERS) == 2);
        cluster.require("the response reports node", like.durability() == Durability.NODE);
        convergeTo(1);
    }

    @Script("partitioned siblings both count the same user; one of them corrects its count")
    void homesDisagree() {
        start(PAIR);
        cluster.partition(0, 2);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        for (Request like : List.of(send(0, "ann", true), send(2, "ann", true))) {
            cluster.require("the response reports node", response(like).durability() == Durability.NODE);
        }
        cluster.converge();
        cluster.require("one like is corrected", cluster.counter(Counter.CORRECTIONS) == 1);
        cluster.requireCounts(1);
    }

    @Script("taps with equal ages reach siblings whose clocks differ, also during a partition; the later one wins")
    void batchesAcrossSkewedSiblings() {
        start(PAIR.with(LATE, 9_000));
        cluster.simulation.workload.startWithBatches();
        cluster.run(1_500);
        cluster.world.node(0).process().pause(800_000);
        cluster.run(1_500);
        cluster.partition(0, 2);
        cluster.world.node(0).clock.setSkew(400_000);
        cluster.run(6_000);
        cluster.converge();
        cluster.require("many taps have a successor", cluster.counter(Counter.TAPS) > LATE.taps() * 4L / 3);
    }

    @Script("a clock is a day ahead and is corrected; a later like there loses to an unlike across a partition")
    void correctedClock() {
        start(Plan.faultFree(2));
        cluster.world.node(0).clock.setSkew(86_400_000_000L);
        cluster.like(0, "bob");
        cluster.run(2_000);
        cluster.world.node(0).clock.setSkew(0);
        cluster.crash(0);
        cluster.boot(0);
        cluster.run(3_000);
        cluster.partition(0, 1);
        long partitionedAt = cluster.world.node(1).clock.wallMicros();
        cluster.like(0, "ann");
        cluster.run(3_000);
        cluster.unlike(1, "ann");
        requireBehindSince(partitionedAt);
        convergeTo(1);
    }

    @Script("a clock is set back after a tap that wrote nothing; the next like is still stamped above the watermark")
    void clockSetBackBetweenCommits() {
        start(Plan.faultFree(2));
        cluster.like(0, "bob");
        cluster.run(600);
        // This unlike is superseded, so it advances the hybrid clock without a commit.
        cluster.tap(0, "bob", false, 5_000_000);
        cluster.run(10);
        // The hybrid clock is then more than a second beyond the drift limit, but the watermark is not.
        long driftMicros = cluster.world.plan.replicas().maxClockDriftMicros();
        cluster.world.node(0).clock.setSkew(-driftMicros - 1_300_000);
        cluster.like(0, "ann");
        cluster.run(3_000);
        convergeTo(2);
    }

    @Script("both clocks are a day ahead; they are corrected during a partition, and a node restarts")
    void restartWithCorrectedClocks() {
        start(Plan.faultFree(2));
        cluster.world.node(0).clock.setSkew(86_400_000_000L);
        cluster.world.node(1).clock.setSkew(86_400_000_000L);
        cluster.run(4_000);
        cluster.partition(0, 1);
        cluster.crash(1);
        cluster.world.node(0).clock.setSkew(0);
        cluster.world.node(1).clock.setSkew(0);
        long partitionedAt = cluster.world.node(1).clock.wallMicros();
        cluster.like(0, "ann");
        cluster.run(3_000);
        cluster.boot(1);
        cluster.run(3_000);
        requireBehindSince(partitionedAt);
        convergeTo(1);
    }

    /** Requires that node 1 claims no taps of node 0 after a time. */
    private void requireBehindSince(long micros) {
        ShardView view = cluster.world.node(1).process().view(0);
        cluster.require(
                "the peer knows that it is behind",
                view.receivedUntil().get(cluster.world.node(0).id).micros() <= micros);
    }

    @Script("in an isolated region a home responds and loses its disk; it rejoins empty under the same name")
    void diskLostRightAfterTheResponse() {
        startWithDisasters(PAIR);
        cluster.isolate(1);
        cluster.world.network.partitions.slow(0, 2, 100_000);
        Attempt like = response(send(0, userOf(0), true));
        cluster.isolate(0);
        cluster.lose(0);
        cluster.require("the response reports region", like.durability() == Durability.REGION);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        cluster.world.node(0).provision(StartMode.JOINING);
        convergeTo(1);
    }

    /**
     * Retries continuously, so that one retry is acknowledged after the link is up and before the node is quarantined.
     */
    @Script("a rolled-back node writes a delta; its sibling has another delta with the same number")
    void siblingHasAnotherBranch() {
        startWithDisasters(PAIR);
        MemoryNodeStore empty = cluster.copyOfDisk(0);
        String user = userOf(0);
        response(send(0, user, true));
        cluster.isolate(0);
        cluster.rollBack(0, empty);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        Request like = response(send(0, user, true)).request;
        cluster.heal(0, 2);
        long until = cluster.world.time.millis() + LIMIT_MILLIS;
        while (cluster.counter(Counter.REBOOTSTRAPS) == 0) {
            cluster.require("the node re-bootstraps", cluster.world.time.millis() < until);
            // Retry every millisecond, so that some retry is always waiting for its sync.
            IntStream.range(0, 3).forEach(retry -> cluster.simulation.workload.repeat(like, 0));
            cluster.run(1);
        }
        convergeTo(1);
    }

    /** Node 1 is the origin. Node 0 is the bridgehead of node 2. */
    @Script("a delta crosses once to a region of two nodes; the bridgehead is paused, and its sibling takes over")
    void bridgeheadIsPaused() {
        start(Plan.faultFree(3).with(Plan.Regions.of(2)));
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
        convergeTo(2);
    }
}
