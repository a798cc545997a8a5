package dev.likewise.cli.consumer;

import static dev.likewise.node.TestCluster.likes;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.client.Connector;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.consumer.MaterializedView.Delta;
import dev.likewise.cli.consumer.MaterializedView.DeltaCause;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.ChangeFeed;
import dev.likewise.client.NodeClient;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower and its view, against real nodes. */
@Slow
class FollowerTest {
    @TempDir
    Path dir;

    private final ConcurrentLinkedQueue<Delta> moves = new ConcurrentLinkedQueue<>();
    private MeterRegistry meters = new SimpleMeterRegistry();
    private Time time = Time.SYSTEM;
    private TestCluster cluster;
    private Follower follower;
    private CompletableFuture<Void> running;

    @BeforeEach
    void makeCluster() {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void end() {
        try {
            stopFollowing();
        } finally {
            cluster.close();
        }
    }

    @Test
    void oneNodeDeliversTheLikesOfAllRegionsWithoutDuplicates() throws Exception {
        Node us = cluster.bootstrap("us");
        Node eu = cluster.bootstrap("eu");
        Node ap = cluster.bootstrap("ap");
        likes(us, 0, 100);
        cluster.awaitConverged();
        follow(ap);
        awaitSum(100);

        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        us.faults().orElseThrow().putLinkFault("ap", LinkFault.PARTITION);
        likes(us, 100, 150);
        likes(eu, 100, 200);
        awaitSum(200);
        us.faults().orElseThrow().healLink("eu");
        us.faults().orElseThrow().healLink("ap");
        cluster.awaitConverged();
        tap(us, "p0", "u0", false).get();

        awaitSum(199);
        assertThat(moves.stream().filter(move -> move.delta() != 0)).hasSize(201);
        assertThat(exports()).isEqualTo(1);
    }

    @Test
    void anExportThatLacksUnreadableRowsIsRepeatedAtAnotherNode() throws Exception {
        RegisterKey damaged = RegisterKey.like("p0", "u5");
        int shard = cluster.bootstrap("us").view().placement().shardOf(damaged);
        Node eu = cluster.bootstrap("eu");
        likes(eu, 0, 20);
        cluster.awaitConverged();
        cluster.stop("us");
        Tampering.garbleRegister(dir.resolve("us"), shard, damaged);

        follow(cluster.start(cluster.config("us").with("anti-entropy-interval", "1h")), eu);

        awaitSum(20);
        assertThat(exports()).isEqualTo(2);
    }

    @Test
    void anotherNodeResumesFromTheCursorWithoutAnExport() throws Exception {
        Node us = cluster.bootstrap("us");
        Node eu = cluster.bootstrap("eu");
        follow(us, eu);
        await().until(() -> exports() == 1);
        likes(us, 0, 100);
        awaitSum(100);

        cluster.stop("us");
        likes(eu, 100, 130);

        awaitSum(130);
        assertThat(moves).hasSize(130);
        assertThat(exports()).isEqualTo(1);
    }

    @Test
    void tapsLostWithADiskAreRetracted() throws Exception {
        time = new FastTime();
        Node us = cluster.bootstrap(cluster.config("us").with("drain-timeout", "20ms"));
        Node eu = cluster.bootstrap("eu");
        likes(us, 0, 10);
        cluster.awaitConverged();
        follow(us, eu);
        awaitSum(10);
        eu.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
        likes(us, 10, 30);
        tap(us, "p0", "u0", false).get();
        awaitSum(29);

        loseDisk(us, eu);

        awaitSum(10);
        assertThat(moves).filteredOn(move -> move.cause() == DeltaCause.DROPPED).hasSize(20);
        assertThat(exports()).isEqualTo(2);
    }

    @Test
    void theLossOfADiskLosesNoEventThatAnotherNodeHas() throws Exception {
        Node us = cluster.bootstrap("us");
        Node eu = cluster.bootstrap("eu");
        likes(eu, 0, 1);
        follow(eu);
        awaitSum(1);
        stopFollowing();
        likes(us, 1, 30);
        tap(us, "p1", "u1", false).get();
        cluster.awaitConverged();
        String origin = us.view().self() + ":";

        loseDisk(us, eu);
        follow(eu);

        awaitSum(29);
        assertThat(moves.stream().skip(1))
                .hasSize(30)
                .allMatch(move ->
                        move.cause() == DeltaCause.TAP && move.change().id().startsWith(origin));
    }

    private void loseDisk(Node node, Node survivor) throws Exception {
        ReplicaId lost = node.view().self();
        cluster.stop(lost.region());
        survivor.retirements().retire(lost).toCompletableFuture().get();
    }

    @Test
    void consumerBehindTheRetentionIsResynchronized() throws Exception {
        Node us = bootstrapWithoutRetention("us");
        likes(us, 0, 20);
        follow(us);
        awaitSum(20);
        stopFollowing();
        tap(us, "p0", "u0", false).get();
        likes(us, 20, 25);
        awaitGone(us);

        follow(us);

        awaitSum(24);
        assertThat(moves).hasSize(26).filteredOn(move -> move.delta() < 0).hasSize(1);
    }

    @Test
    void anExportWaitsForANodeThatHasAllThatTheConsumerHasRead() throws Exception {
        Node us = cluster.bootstrap("us");
        Node eu = bootstrapWithoutRetention("eu");
        cluster.bootstrap("ap");
        likes(us, 0, 10);
        cluster.awaitConverged();
        follow(us);
        awaitSum(10);
        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        us.faults().orElseThrow().putLinkFault("ap", LinkFault.PARTITION);
        likes(us, 10, 30);
        awaitSum(30);
        stopFollowing();
        likes(eu, 30, 31);
        awaitGone(eu);

        follow(eu);
        await().until(() -> failures() > 1 || exports() > 0);
        assertThat(exports()).isZero();
        us.faults().orElseThrow().healLink("eu");
        us.faults().orElseThrow().healLink("ap");

        awaitSum(31);
        assertThat(moves).noneMatch(move -> move.delta() < 0);
    }

    @Test
    void briefOutageNeedsNoExport() throws Exception {
        Node us = cluster.bootstrap("us");
        Node eu = bootstrapWithoutRetention("eu");
        likes(us, 0, 10);
        cluster.awaitConverged();
        follow(us);
        awaitSum(10);
        stopFollowing();
        likes(us, 10, 20);
        cluster.awaitConverged();
        awaitGone(eu);
        String port = "127.0.0.1:" + us.httpAddress().getPort();
        List<NodeClient> clients = List.of(client(us), client(eu));
        cluster.stop("us");

        follow(clients);
        await().until(() -> failures() > 1 || exports() > 0);
        cluster.bootstrap(cluster.config("us").with("http", port));

        awaitSum(20);
        assertThat(exports()).isZero();
    }

    /** A node that keeps no changes. */
    private Node bootstrapWithoutRetention(String region) throws Exception {
        return cluster.bootstrap(cluster.config(region)
                .with("events-retention", "0ms")
                .with("log-retention-bytes", "0")
                .with("purge-interval", "10ms"));
    }

    private void awaitGone(Node node) {
        try (NodeClient client = client(node);
                MaterializedView view =
                        MaterializedView.open(dir.resolve("view"), (moved, batch) -> {}, Clock.systemUTC())) {
            String cursor = view.cursor().orElseThrow();
            await().untilAsserted(() -> assertThatThrownBy(
                            () -> client.changeFeed(ChangeFeed.Content.LIKES).changes(cursor))
                    .hasMessageContaining("410"));
        }
    }

    /** No peer has seen the lost deltas, so no replica is retired, and new deltas reuse their sequence numbers. */
    @Test
    void diskRollbackIsDetectedEvenAfterTheLogHasGrown() throws Exception {
        likes(cluster.bootstrap("us"), 0, 5);
        cluster.stop("us");
        cluster.saveDisk("us");
        follow(cluster.bootstrap("us"));
        awaitSum(5);
        tap(cluster.get("us"), "p0", "lost", true).get();
        awaitSum(6);
        stopFollowing();
        cluster.stop("us");
        cluster.rollBack("us");
        Node us = cluster.bootstrap("us");
        for (int user = 0; user < 3; user++) {
            tap(us, "p0", "new" + user, true).get();
        }

        follow(us);

        await().until(() -> moves.size() == 10);
        awaitSum(8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherClusterOfTheSameNameIsSkippedUntilTheOwnOneIsBack(boolean wasKilledDuringExport) throws Exception {
        Node us = cluster.bootstrap("us");
        likes(us, 0, 20);
        follow(us);
        awaitSum(20);
        stopFollowing();
        if (wasKilledDuringExport) {
            try (MaterializedView view =
                    MaterializedView.open(dir.resolve("view"), (moved, batch) -> {}, Clock.systemUTC())) {
                view.exportBegins();
            }
        }
        String port = "127.0.0.1:" + us.httpAddress().getPort();
        try (TestCluster staging = new TestCluster(dir.resolve("staging"))) {
            likes(staging.bootstrap("us"), 100, 103);
            List<NodeClient> clients = List.of(client(staging.get("us")), client(us));
            cluster.stop("us");

            follow(clients);
            await().until(() -> failures() > 1 || exports() > 0);
            assertThat(meters.get("likewise.consumer.wrong.cluster").gauge().value())
                    .isOne();
            likes(cluster.start(cluster.config("us").with("http", port)), 20, 21);

            awaitSum(21);
            assertThat(moves).hasSize(21);
            assertThat(meters.get("likewise.consumer.wrong.cluster").gauge().value())
                    .isZero();
        }
    }

    @Test
    void wrongTokenFailsAtStartupAndAllRelationsNeedTheirOwnScope() throws Exception {
        Path secret = Files.writeString(dir.resolve("secret"), "s".repeat(40));
        Path settings = Files.writeString(dir.resolve("settings"), "auth=jwt\njwt-secret-file=" + secret);
        Node us = cluster.bootstrap(cluster.config("us").with("config", settings.toString()));
        try (NodeClient client = client(us);
                MaterializedView view =
                        MaterializedView.open(dir.resolve("view"), (moved, batch) -> {}, Clock.systemUTC())) {
            Follower anonymous = new Follower(List.of(client), Time.SYSTEM, meters);

            assertThatThrownBy(() -> anonymous.run(view))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("--token-file");
            NodeClient reader = withScope(client.url(), secret, "events:read");
            assertThat(reader.changeFeed(ChangeFeed.Content.LIKES)
                            .export(Optional.empty())
                            .more())
                    .isFalse();
            assertThatThrownBy(() ->
                            reader.changeFeed(ChangeFeed.Content.EVERYTHING).export(Optional.empty()))
                    .hasMessageContaining("events:everything");
            assertThatThrownBy(() ->
                            reader.changeFeed(ChangeFeed.Content.EVERYTHING).changes("0"))
                    .hasMessageContaining("events:everything");
            assertThat(withScope(client.url(), secret, "events:everything")
                            .changeFeed(ChangeFeed.Content.EVERYTHING)
                            .changes("0")
                            .changes())
                    .isEmpty();
        }
    }

    private static NodeClient withScope(URI url, Path secret, String scope) {
        CommandRun made = CommandRun.of("token", "--user", "app", "--scope", scope, "--secret-file", secret.toString());
        return NodeClient.builder(url.toString()).token(made::out).build();
    }

    private void follow(Node... nodes) {
        follow(Stream.of(nodes).map(FollowerTest::client).toList());
    }

    private void follow(List<NodeClient> clients) {
        meters = new SimpleMeterRegistry();
        Follower started = new Follower(clients, time, meters);
        follower = started;
        running = CompletableFuture.runAsync(
                () -> {
                    try (MaterializedView view = MaterializedView.open(
                            dir.resolve("view"), (moved, batch) -> moves.addAll(moved), Clock.systemUTC())) {
                        started.run(view);
                    } finally {
                        clients.forEach(NodeClient::close);
                    }
                },
                task -> new Thread(task, "follower").start());
    }

    private static NodeClient client(Node node) {
        return Connector.local(Waits.TIMEOUT, line -> {})
                .node("http://127.0.0.1:" + node.httpAddress().getPort())
                .build();
    }

    private void stopFollowing() {
        if (follower != null) {
            await().until(() ->
                    meters.get("likewise.consumer.exporting").gauge().value() == 0);
            follower.stop();
            running.join();
        }
    }

    private void awaitSum(long sum) {
        await().untilAsserted(() ->
                assertThat(moves.stream().mapToLong(Delta::delta).sum()).isEqualTo(sum));
    }

    private double failures() {
        return meters.get("likewise.consumer.failures").counter().count();
    }

    private double exports() {
        return meters.get("likewise.consumer.exports").counter().count();
    }
}
