package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Session;
import dev.likewise.node.feature.comments.Discussion;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A group of scenarios. As in JUnit, each {@link Script} method runs on a new instance. It first starts its cluster.
 */
abstract class Scenarios {
    /** Marks a scenario, whose name is that of the method: {@code lateDeletion} is {@code late-deletion}. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Script {
        /** A one-sentence description. */
        String value();
    }

    static final long LIMIT_MILLIS = 20_000;
    static final long AGE_MICROS = 200_000;
    private static final long CONNECT_MILLIS = 1_000;
    private static final RetentionSettings TRIMMED = new RetentionSettings(0, 0, 0, 0, 50);
    private static final PurgeSettings PURGED = new PurgeSettings(AGE_MICROS, 50, 100);
    private static final SnapshotSettings ROW_BY_ROW = chunks(1, 1);

    Cluster cluster;
    private Mutation mutation;
    private boolean traced;

    /** Runs one of this instance's scripts, and returns the violation if there is one. */
    final Optional<InvariantViolation> play(Runnable script, Mutation mutation, boolean traced) {
        this.mutation = mutation;
        this.traced = traced;
        try {
            script.run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(violation);
        }
    }

    /** Starts a cluster with reliable disks, and lets its nodes connect. */
    final void start(Plan plan) {
        startDisconnected(plan, Mode.RELIABLE_DISKS);
        cluster.run(CONNECT_MILLIS);
    }

    /** Like {@link #start}, but the script may destroy disks. */
    final void startWithDisasters(Plan plan) {
        startDisconnected(plan, Mode.DISASTERS);
        cluster.run(CONNECT_MILLIS);
    }

    final void startDisconnected(Plan plan, Mode mode) {
        cluster = new Cluster(plan, mode, mutation, 1, traced);
    }

    /** Runs until a condition holds, for a step whose duration the scenario does not test. */
    void await(String what, BooleanSupplier condition) {
        cluster.await(what, LIMIT_MILLIS, condition);
    }

    void likeEverywhere(String... users) {
        List.of(users).forEach(user -> cluster.like(0, user));
        await("all nodes have the likes", () -> cluster.counts().stream().allMatch(count -> count == users.length));
    }

    void unlikeAndPurge(int node, String user) {
        cluster.unlike(node, user);
        cluster.run(100);
        await("the unlike is purged", () -> cluster.register(node, user).isNone());
    }

    /** Partitions nodes 0 and 1 from nodes 2 and 3. Each pair can trim what both of its nodes hold. */
    void partitionIntoPairs() {
        for (int node : List.of(0, 1)) {
            cluster.partition(node, 2);
            cluster.partition(node, 3);
        }
    }

    /** Heals all faults, and requires that all nodes converge to this count. */
    void convergeTo(long count) {
        cluster.converge();
        cluster.requireCounts(count);
    }

    void convergeUnattended(long count) {
        cluster.converge();
        cluster.require("no operator is needed", cluster.counter(Counter.INTERVENTIONS) == 0);
        cluster.requireMemberCounts(count);
    }

    /** Returns a user whose preference list of home nodes begins with these nodes. */
    String userOf(int... nodes) {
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

    Request send(int node, String user, boolean present) {
        return cluster.simulation.workload.tap(Cluster.key(user), present, node, 0, false);
    }

    Attempt response(Request request) {
        await("the request gets a response", () -> request.response() != null);
        return request.response();
    }

    /** Returns the user whom a node shows as the mention of a reply under {@link Cluster#POST}. */
    Optional<String> mentionAt(int node, RegisterKey reply) {
        Discussion discussion = discussionAt(node);
        return discussion.mention(discussion.find(reply.element()).orElseThrow());
    }

    Discussion discussionAt(int node) {
        return new Discussion(cluster.world.node(node).process().reader(), Cluster.POST, null, Session.EMPTY);
    }

    // ---- fault-free plans; snapshots are sent row by row ----

    /** Returns a plan that trims logs as soon as possible. */
    static Plan trimmed(int nodes) {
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
    static Plan chunked(int nodes, int rows, int window) {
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
