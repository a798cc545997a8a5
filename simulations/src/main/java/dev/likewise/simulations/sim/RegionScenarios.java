package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The scenarios about regions of several nodes. Their users send idempotency keys, but no sessions. */
final class RegionScenarios {
    private static final long LIMIT_MILLIS = 20_000;

    /** Nodes 0 and 2 share a region, and node 1 is in another region. */
    private static final Plan PAIR = Plan.faultFree(3).with(Plan.Regions.of(2));

    /** Users who tap in bursts and stay in their regions. */
    private static final Plan.Work BURSTS = new Plan.Work(300, 8, 2, 55, 0, 0, 100, 0, 0, 10, 0, Plan.WriteMix.NONE);

    /** Users whose taps mostly arrive late. */
    private static final Plan.Work LATE = new Plan.Work(300, 40, 4, 55, 80, 0, 50, 0, 0, 3, 0, Plan.WriteMix.NONE);

    static final List<Scenario> ALL = List.of(
            new Scenario(
                    "regions-without-faults",
                    "users tap at all nodes of their regions at once; each user has one home, and nothing is corrected",
                    Plan.faultFree(5)
                            .with(Plan.Regions.of(2))
                            .with(new ShardPlacement(2, 2))
                            .with(BURSTS, 3_000),
                    RegionScenarios::withoutFaults),
            new Scenario(
                    "retry-after-the-home-died",
                    "after a like and an unlike the home crashes; a retry of the like with its key has no effect",
                    PAIR,
                    RegionScenarios::retry),
            new Scenario(
                    "home-resumes-late",
                    "a home pauses with a pending like; its sibling accepts the like and an unlike; the home resumes",
                    PAIR,
                    RegionScenarios::homeResumesLate),
            new Scenario(
                    "failover-from-a-home-that-is-ahead",
                    "a home whose clock is ahead accepts a like, but cannot respond; the unlike at its sibling wins",
                    PAIR,
                    cluster -> unacknowledged(cluster, 0)),
            new Scenario(
                    "failover-while-a-region-is-ahead",
                    "a home follows another region's clock and accepts a like, but cannot respond; the unlike wins",
                    PAIR,
                    cluster -> unacknowledged(cluster, 1)),
            new Scenario(
                    "home-is-slow-once",
                    "a request reaches its home too late, but the home stays in sync; it soon serves as a home again",
                    PAIR,
                    RegionScenarios::slowOnce),
            new Scenario(
                    "two-homes-hang",
                    "two of three nodes hang; a request fails over until the entry node executes it",
                    Plan.faultFree(3).with(Plan.Regions.of(1)),
                    RegionScenarios::twoHang),
            new Scenario(
                    "homes-disagree",
                    "partitioned siblings both count the same user; one of them corrects its count",
                    PAIR,
                    RegionScenarios::disagree),
            new Scenario(
                    "batches-across-skewed-siblings",
                    "taps with equal ages reach siblings whose clocks differ, also during a partition; the later one wins",
                    PAIR.with(LATE, 9_000),
                    RegionScenarios::batches),
            Scenario.ofDisasters(
                    "disk-lost-right-after-the-response",
                    "in an isolated region a home responds and loses its disk; it rejoins empty under the same name",
                    PAIR,
                    RegionScenarios::diskLost),
            Scenario.ofDisasters(
                    "sibling-has-another-branch",
                    "a rolled-back node writes a delta; its sibling has another delta with the same number",
                    PAIR,
                    RegionScenarios::otherBranch));

    private RegionScenarios() {}

    private static void withoutFaults(Cluster cluster) {
        cluster.world.regionInvariants.expectNoFaults();
        cluster.simulation.workload.start();
        cluster.run(cluster.world.plan.faultPhaseMillis());
        cluster.converge();
        cluster.require("all taps get a response", cluster.counter(Counter.RESPONDED) == BURSTS.taps());
        cluster.require("many taps are forwarded", cluster.counter(Counter.FORWARDED) > BURSTS.taps() / 3);
        cluster.require("nothing is corrected", cluster.counter(Counter.CORRECTIONS) == 0);
    }

    private static void retry(Cluster cluster) {
        String user = userOf(cluster, 0);
        Attempt like = response(cluster, send(cluster, 0, user, true));
        response(cluster, send(cluster, 2, user, false));
        cluster.crash(0);
        Attempt again = response(cluster, cluster.simulation.workload.repeat(like.request, 2));
        cluster.require("the retry gets the original response", again.outcome().equals(like.outcome()));
        cluster.converge();
        cluster.requireCounts(0);
    }

    private static void homeResumesLate(Cluster cluster) {
        String user = userOf(cluster, 0);
        cluster.world.node(0).process().pause(800_000);
        Attempt like = response(cluster, send(cluster, 2, user, true));
        cluster.require("the like fails over", like.fence().isFailover());
        response(cluster, send(cluster, 2, user, false));
        cluster.require("the unlike does not wait for the unresponsive home", cluster.counter(Counter.FAILOVERS) == 1);
        cluster.converge();
        cluster.requireCounts(0);
    }

    /** Node 2 receives neither the home node's response nor any stamp from the clock that is ahead. */
    private static void unacknowledged(Cluster cluster, int ahead) {
        cluster.partition(1, 2);
        cluster.world.node(ahead).clock.setSkew(400_000);
        cluster.run(3_000);
        String user = userOf(cluster, 0);
        cluster.world.network.partitions.block(0, 2);
        cluster.unlike(1, "ann");
        cluster.run(50);
        Request like = response(cluster, send(cluster, 2, user, true)).request;
        cluster.require(
                "both siblings write the like",
                like.attempts.stream().filter(Attempt::isWritten).count() == 2);
        response(cluster, send(cluster, 2, user, false));
        cluster.converge();
        cluster.requireCounts(0);
    }

    private static void slowOnce(Cluster cluster) {
        cluster.world.network.partitions.slow(2, 0, 170_000);
        Attempt like = response(cluster, send(cluster, 2, userOf(cluster, 0), true));
        cluster.require("the like fails over", like.fence().isFailover());
        cluster.require("the response reports region", like.durability() == Durability.REGION);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void twoHang(Cluster cluster) {
        String user = userOf(cluster, 0, 1);
        cluster.world.node(0).process().pause(800_000);
        cluster.world.node(1).process().pause(800_000);
        Attempt like = response(cluster, send(cluster, 2, user, true));
        cluster.require("the like fails over twice", cluster.counter(Counter.FAILOVERS) == 2);
        cluster.require("the response reports node", like.durability() == Durability.NODE);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void disagree(Cluster cluster) {
        cluster.partition(0, 2);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        for (Request like : List.of(send(cluster, 0, "ann", true), send(cluster, 2, "ann", true))) {
            cluster.require("the response reports node", response(cluster, like).durability() == Durability.NODE);
        }
        cluster.converge();
        cluster.require("one like is corrected", cluster.counter(Counter.CORRECTIONS) == 1);
        cluster.requireCounts(1);
    }

    private static void batches(Cluster cluster) {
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

    private static void diskLost(Cluster cluster) {
        cluster.isolate(1);
        cluster.world.network.partitions.slow(0, 2, 100_000);
        Attempt like = response(cluster, send(cluster, 0, userOf(cluster, 0), true));
        cluster.isolate(0);
        cluster.lose(0);
        cluster.require("the response reports region", like.durability() == Durability.REGION);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        cluster.world.node(0).provision(StartMode.BOOTSTRAP);
        cluster.converge();
        cluster.requireCounts(1);
    }

    /**
     * Retries continuously, so that one retry is acknowledged after the link is up and before the node is quarantined.
     */
    private static void otherBranch(Cluster cluster) {
        MemoryNodeStore empty = cluster.copyOfDisk(0);
        response(cluster, send(cluster, 0, userOf(cluster, 0), true));
        cluster.isolate(0);
        cluster.rollBack(0, empty);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        Request like = response(cluster, send(cluster, 0, "ann", true)).request;
        cluster.heal(0, 2);
        long until = cluster.world.time.millis() + LIMIT_MILLIS;
        while (cluster.counter(Counter.REBOOTSTRAPS) == 0) {
            cluster.require("the node re-bootstraps", cluster.world.time.millis() < until);
            // Retry every millisecond, so that some retry is always waiting for its sync.
            IntStream.range(0, 3).forEach(retry -> cluster.simulation.workload.repeat(like, 0));
            cluster.run(1);
        }
        cluster.converge();
        cluster.requireCounts(2);
    }

    /** Returns a user whose preference list of home nodes begins with these nodes. */
    private static String userOf(Cluster cluster, int... nodes) {
        Homes homes = cluster.world.node(nodes[0]).process().simRegion.homes();
        List<ReplicaId> order = IntStream.of(nodes)
                .mapToObj(node -> cluster.world.node(node).id)
                .toList();
        cluster.require("these nodes are homes", homes.nodes().containsAll(order));
        return Stream.iterate(0, number -> number + 1)
                .map(number -> "u" + number)
                .filter(user -> IntStream.range(0, order.size())
                        .allMatch(i -> homes.of(user, order.subList(0, i)).equals(Optional.of(order.get(i)))))
                .findFirst()
                .orElseThrow();
    }

    private static Request send(Cluster cluster, int node, String user, boolean present) {
        return cluster.simulation.workload.tap(Cluster.key(user), present, node, 0, false);
    }

    private static Attempt response(Cluster cluster, Request request) {
        cluster.await("the request gets a response", LIMIT_MILLIS, () -> request.response() != null);
        return request.response();
    }
}
