package dev.likewise.cli.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.consumer.Ledger.Cause;
import dev.likewise.cli.consumer.Ledger.Move;
import dev.likewise.cli.shell.Time;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.gateway.Gateway;
import dev.likewise.testkit.Slow;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower and its ledger, against a gateway over real cells. */
@Slow
class CellsFollowerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    private final ConcurrentLinkedQueue<Move> moves = new ConcurrentLinkedQueue<>();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private TestCells cells;
    private Gateway gateway;
    private Follower follower;
    private CompletableFuture<Void> running;

    @BeforeEach
    void makeCells() {
        cells = new TestCells(dir);
    }

    @AfterEach
    void end() {
        try {
            follower.stop();
            running.join();
        } finally {
            cells.close();
        }
    }

    @Test
    void aCellThatWasDownLosesNothingAndStopsNoOther() throws Exception {
        Node a = cells.cell("a", "us").get("us");
        TestCluster b = cells.cell("b", "us");
        gateway = cells.gateway("us");
        like(a, "a", 0, 10);
        like(b.get("us"), "b", 0, 10);
        follow();
        awaitSum(20);
        assertThat(follower.replicas()).as("an archive knows its cells by them").hasSize(2);
        like(b.get("us"), "b", 10, 15);
        String admin = "127.0.0.1:" + b.get("us").adminAddress().getPort();

        b.stop("us");
        like(a, "a", 10, 13);
        await().atMost(LIMIT)
                .until(() -> moves.stream()
                                .filter(move -> gateway.map()
                                        .rangeOf("a")
                                        .has(move.change().key()))
                                .count()
                        == 13);
        await().atMost(LIMIT)
                .until(() -> meters.get("likewise.consumer.lag.seconds").gauge().value() > 1);
        like(b.start(b.config("us").with("cell", "b").with("found", "true").with("admin", admin)), "b", 15, 17);

        awaitSum(30);
        assertThat(moves).hasSize(30);
        assertThat(exports()).isEqualTo(1);
    }

    @Test
    void aDivisionNeitherLosesNorDoublesALike() throws Exception {
        TestCluster cluster = cells.cell("a", "us");
        Node a = cluster.get("us");
        gateway = cells.gateway("us");
        like(a, "a", 0, 40);
        Node b = cluster.start(cluster.config("us", "us-2").with("cell", "b"));
        cluster.awaitConverged();
        follow();
        awaitSum(40);
        like(a, "a", 40, 41);
        awaitSum(41);

        await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .until(() -> {
                    a.divisions()
                            .divide("b", List.of(TestCells.adminUrl(b)))
                            .toCompletableFuture()
                            .get();
                    return true;
                });
        await().atMost(LIMIT).until(() -> exports() >= 2 && b.view().notReady().isEmpty());
        like(a, "a", 100, 105);
        like(b, "b", 100, 105);
        await().atMost(LIMIT).until(() -> !a.cell().isDividing() && !b.cell().isDividing());
        like(a, "a", 105, 106);
        like(b, "b", 105, 106);

        awaitSum(53);
        assertThat(moves)
                .noneMatch(move -> move.cause() == Cause.DROPPED)
                .filteredOn(move -> move.delta() != 0)
                .hasSize(53);
    }

    /** A node that divides may refuse taps for a moment. */
    private void like(Node node, String cell, int from, int to) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> TestCluster.await(TestCells.usersOf(gateway.map(), cell)
                        .skip(from)
                        .limit(to - from)
                        .map(user -> TestCluster.tap(node, "p", user, true))
                        .toList()));
    }

    private void follow() {
        NodeClient client = new NodeClient(
                URI.create("http://127.0.0.1:" + gateway.httpAddress().getPort()), LIMIT, line -> {});
        follower = new Follower(List.of(client), () -> Who.ANONYMOUS, Time.SYSTEM, meters);
        running = CompletableFuture.runAsync(
                () -> {
                    try (client;
                            Ledger ledger = Ledger.open(dir.resolve("ledger"), (moved, batch) -> moves.addAll(moved))) {
                        follower.run(ledger);
                    }
                },
                task -> new Thread(task, "follower").start());
    }

    private void awaitSum(long sum) {
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(moves.stream().mapToLong(Move::delta).sum()).isEqualTo(sum));
    }

    private double exports() {
        return meters.get("likewise.consumer.exports").counter().count();
    }
}
