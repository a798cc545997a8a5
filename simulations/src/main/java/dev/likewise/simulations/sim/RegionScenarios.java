package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Homes;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The scenarios about regions of several nodes. Their users send idempotency keys, but no sessions. */
final class RegionScenarios {
    private static final long LIMIT_MILLIS = 20_000;

    /** The nodes 0 and 2 share a region. Node 1 is another region. */
    private static final Plan PAIR = Plan.calm(3).with(Plan.Regions.of(2));

    /** Users who tap in bursts and stay in their regions. */
    private static final Plan.Work CROWD = new Plan.Work(300, 8, 2, 55, 0, 0, 100, 0, 0, 10, 0, Plan.Talk.NONE);

    static final List<Scenario> ALL = List.of(
            new Scenario(
                    "regions-without-faults",
                    "users tap at all nodes of their regions at once; each user has one home, and nothing is corrected",
                    Plan.calm(5)
                            .with(Plan.Regions.of(2))
                            .with(new ShardPlacement(2, 2))
                            .with(CROWD, 3_000),
                    RegionScenarios::calm),
            new Scenario(
                    "retry-after-the-home-died",
                    "like, unlike, the home dies, and the like comes again with its key; the user still does not like",
                    PAIR,
                    RegionScenarios::retry),
            new Scenario(
                    "home-wakes-up-late",
                    "a home hangs with a like; its sibling takes the like and an unlike; then the home goes on",
                    PAIR,
                    RegionScenarios::wakesLate),
            new Scenario(
                    "failover-from-a-home-that-is-ahead",
                    "a home whose clock is ahead takes a like, but cannot answer; the unlike at its sibling wins",
                    PAIR,
                    cluster -> unanswered(cluster, 0)),
            new Scenario(
                    "failover-while-a-region-is-ahead",
                    "a home follows another region's clock and takes a like, but cannot answer; the unlike wins",
                    PAIR,
                    cluster -> unanswered(cluster, 1)),
            new Scenario(
                    "home-is-slow-once",
                    "a request reaches its home too late, but the home stays in sync; soon it is a home again",
                    PAIR,
                    RegionScenarios::slowOnce),
            new Scenario(
                    "two-homes-hang",
                    "two of three nodes hang; a request fails over until the entry node takes it",
                    Plan.calm(3).with(Plan.Regions.of(1)),
                    RegionScenarios::twoHang),
            new Scenario(
                    "homes-disagree",
                    "siblings are cut from each other and both count one user; one of them takes its like back",
                    PAIR,
                    RegionScenarios::disagree),
            Scenario.ofDisasters(
                    "disk-lost-right-after-the-answer",
                    "a region is cut off; a home answers and loses its disk; it comes back empty under its name",
                    PAIR,
                    RegionScenarios::diskLost),
            Scenario.ofDisasters(
                    "sibling-has-another-branch",
                    "a rolled-back node writes a record; its sibling has another record with the same number",
                    PAIR,
                    RegionScenarios::otherBranch));

    private RegionScenarios() {}

    private static void calm(Cluster cluster) {
        cluster.world.regionLaws.expectCalm();
        cluster.simulation.workload.start();
        cluster.run(cluster.world.plan.safetyMillis());
        cluster.converge();
        cluster.require("all taps are answered", cluster.counter(Counter.ANSWERED) == CROWD.taps());
        cluster.require("many taps are forwarded", cluster.counter(Counter.FORWARDED) > CROWD.taps() / 3);
        cluster.require("nothing is corrected", cluster.counter(Counter.CORRECTIONS) == 0);
    }

    private static void retry(Cluster cluster) {
        String user = userOf(cluster, 0);
        Attempt like = answer(cluster, send(cluster, 0, user, true));
        answer(cluster, send(cluster, 2, user, false));
        cluster.crash(0);
        Attempt again = answer(cluster, cluster.simulation.workload.repeat(like.request, 2));
        cluster.require("the retry gets the first answer", again.outcome().equals(like.outcome()));
        cluster.converge();
        cluster.requireCounts(0);
    }

    private static void wakesLate(Cluster cluster) {
        String user = userOf(cluster, 0);
        cluster.world.node(0).process().pause(800_000);
        Attempt like = answer(cluster, send(cluster, 2, user, true));
        cluster.require("the like fails over", like.fence().isFailover());
        answer(cluster, send(cluster, 2, user, false));
        cluster.require("the unlike does not wait for the silent home", cluster.counter(Counter.FAILOVERS) == 1);
        cluster.converge();
        cluster.requireCounts(0);
    }

    /** Node 2 hears neither the home's answer nor the stamps of the clock that is ahead. */
    private static void unanswered(Cluster cluster, int ahead) {
        cluster.cut(1, 2);
        cluster.world.node(ahead).clock.setSkew(400_000);
        cluster.run(3_000);
        String user = userOf(cluster, 0);
        cluster.world.network.cuts.cut(0, 2);
        cluster.unlike(1, "ann");
        cluster.run(50);
        Request like = answer(cluster, send(cluster, 2, user, true)).request;
        cluster.require(
                "both siblings write the like",
                like.attempts.stream().filter(Attempt::isWritten).count() == 2);
        answer(cluster, send(cluster, 2, user, false));
        cluster.converge();
        cluster.requireCounts(0);
    }

    private static void slowOnce(Cluster cluster) {
        cluster.world.network.cuts.slow(2, 0, 170_000);
        Attempt like = answer(cluster, send(cluster, 2, userOf(cluster, 0), true));
        cluster.require("the like fails over", like.fence().isFailover());
        cluster.require("the answer says region", like.durability() == Durability.REGION);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void twoHang(Cluster cluster) {
        String user = userOf(cluster, 0, 1);
        cluster.world.node(0).process().pause(800_000);
        cluster.world.node(1).process().pause(800_000);
        Attempt like = answer(cluster, send(cluster, 2, user, true));
        cluster.require("the like fails over twice", cluster.counter(Counter.FAILOVERS) == 2);
        cluster.require("the answer says node", like.durability() == Durability.NODE);
        cluster.converge();
        cluster.requireCounts(1);
    }

    private static void disagree(Cluster cluster) {
        cluster.cut(0, 2);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        for (Request like : List.of(send(cluster, 0, "ann", true), send(cluster, 2, "ann", true))) {
            cluster.require("the answer says node", answer(cluster, like).durability() == Durability.NODE);
        }
        cluster.converge();
        cluster.require("one like is taken back", cluster.counter(Counter.CORRECTIONS) == 1);
        cluster.requireCounts(1);
    }

    private static void diskLost(Cluster cluster) {
        cluster.isolate(1);
        cluster.world.network.cuts.slow(0, 2, 100_000);
        Attempt like = answer(cluster, send(cluster, 0, userOf(cluster, 0), true));
        cluster.isolate(0);
        cluster.lose(0);
        cluster.require("the answer says region", like.durability() == Durability.REGION);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        cluster.world.node(0).arrive();
        cluster.converge();
        cluster.requireCounts(1);
    }

    /** Retries keep coming, so that one is answered after the link is up and before the node doubts its disk. */
    private static void otherBranch(Cluster cluster) {
        MemoryNodeStore empty = cluster.copyOfDisk(0);
        answer(cluster, send(cluster, 0, userOf(cluster, 0), true));
        cluster.isolate(0);
        cluster.rollBack(0, empty);
        cluster.run(2 * cluster.world.plan.links().timeoutMillis());
        Request like = answer(cluster, send(cluster, 0, "ann", true)).request;
        cluster.heal(0, 2);
        long until = cluster.world.time.millis() + LIMIT_MILLIS;
        while (cluster.counter(Counter.STARTED_OVER) == 0) {
            cluster.require("the node starts over", cluster.world.time.millis() < until);
            // Each millisecond, so that some retry waits for its sync at any moment.
            IntStream.range(0, 3).forEach(retry -> cluster.simulation.workload.repeat(like, 0));
            cluster.run(1);
        }
        cluster.converge();
        cluster.requireCounts(2);
    }

    /** A user whose order of homes begins with these nodes. */
    private static String userOf(Cluster cluster, int... nodes) {
        Homes homes = cluster.world.node(nodes[0]).process().front.homes();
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

    private static Attempt answer(Cluster cluster, Request request) {
        cluster.await("the request is answered", LIMIT_MILLIS, () -> request.answer() != null);
        return request.answer();
    }
}
