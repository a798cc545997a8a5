package dev.likewise.simulations.sim;

import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Replica.StartMode;

/** The scenarios about the strict values of {@code acks}. Their users send idempotency keys, but no sessions. */
final class DurabilityScenarios extends Scenarios {
    /** Returns two regions: the even nodes and the odd ones. */
    private static Plan twoRegions(int nodes, Durability acks) {
        return Plan.faultFree(nodes).with(Plan.Regions.of(2).with(acks, 500));
    }

    @Script("a region is destroyed right after it has responded; the other one has the like")
    void regionLostRightAfterTheResponse() {
        startWithDisasters(twoRegions(3, Durability.TWO_REGIONS));
        cluster.world.network.partitions.slow(0, 1, 100_000);
        cluster.world.network.partitions.slow(2, 1, 100_000);
        Attempt like = response(send(0, "ann", true));
        cluster.require("the response reports two regions", like.durability() == Durability.TWO_REGIONS);
        cluster.isolate(1);
        replace(0, 2);
        convergeTo(1);
    }

    @Script("the only node of a region is destroyed right after it has responded; its peer rebuilds it and resumes")
    void nodeLostRightAfterTheResponse() {
        startWithDisasters(twoRegions(2, Durability.TWO_NODES));
        cluster.world.network.partitions.slow(0, 1, 100_000);
        response(send(0, "ann", true));
        cluster.isolate(0);
        replace(0);
        requireRejected(send(1, "bob", true));
        convergeTo(1);
        response(send(1, "bob", true));
    }

    @Script("a like misses its second copy; retries are rejected until the partition heals, and then replay it")
    void retryWaitsForTheCopy() {
        start(twoRegions(2, Durability.TWO_NODES));
        cluster.partition(0, 1);
        Request like = send(0, "ann", true);
        cluster.run(100);
        // This tap is superseded, so it writes nothing and only confirms the like.
        Request older = cluster.simulation.workload.tap(Cluster.key("ann"), true, 0, 1_000_000, false);
        requireUnconfirmed(like);
        requireUnconfirmed(older);
        requireRejected(cluster.simulation.workload.repeat(like, 0));
        convergeTo(1);
        cluster.require(
                "the retry is a replay",
                !response(cluster.simulation.workload.repeat(like, 0)).writes());
    }

    @Script("a node that is partitioned from the other region writes a like and crashes; its sibling gets the retry")
    void retryAtTheSiblingWaitsForTheCopy() {
        start(twoRegions(3, Durability.TWO_REGIONS));
        cluster.partition(0, 1);
        Request like = send(0, userOf(0), true);
        await("the sibling has the like", () -> cluster.count(2) == 1);
        cluster.crash(0);
        Attempt retry = response(cluster.simulation.workload.repeat(like, 2));
        cluster.require("the retry is a replay", !retry.writes());
        cluster.require("the other region has pulled the like from the sibling", cluster.count(1) == 1);
        convergeTo(1);
    }

    @Script("one node is partitioned from the other region; its sibling takes over its users")
    void siblingTakesOverWithoutACopy() {
        start(twoRegions(3, Durability.TWO_REGIONS));
        String user = userOf(0);
        cluster.partition(0, 1);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        cluster.require(
                "the node leaves its load balancer",
                cluster.world.node(0).process().simRegion.yieldsToSibling());
        Attempt like = response(send(0, user, true));
        cluster.require("the sibling executes the like", like.executor.equals(cluster.world.node(2).id));
        convergeTo(1);
    }

    @Script("a node is retired while it runs; its only peer, which then rejects writes, still rebuilds it")
    void nodeWithoutACopyStillDonates() {
        startWithDisasters(twoRegions(2, Durability.TWO_REGIONS));
        response(send(0, "ann", true));
        cluster.retire(0, cluster.world.node(1).id);
        await("the node is rebuilt", () -> cluster.counter(Counters.Counter.REBOOTSTRAPS) == 1);
        convergeUnattended(1);
        response(send(0, "bob", true));
    }

    /** Destroys nodes at once, and provides empty ones under their names, which start when the faults are healed. */
    private void replace(int... nodes) {
        cluster.world.disasters.invariants.destroyTogether(() -> {
            for (int node : nodes) {
                cluster.lose(node);
            }
        });
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        for (int node : nodes) {
            cluster.world.node(node).provision(StartMode.JOINING);
        }
    }

    private void requireUnconfirmed(Request request) {
        await("the request ends", () -> !request.isPending());
        cluster.require("the outcome is unknown", request.attempts.stream().allMatch(Attempt::isUnconfirmed));
    }

    private void requireRejected(Request request) {
        cluster.run(10);
        cluster.require(
                "a node without a peer for the copy rejects writes at once",
                !request.isPending()
                        && request.attempts.stream().allMatch(attempt -> attempt.state() == Attempt.State.REJECTED));
    }
}
