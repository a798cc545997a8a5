package dev.likewise.cli.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.likewise.cli.client.Connector;
import dev.likewise.cli.consumer.MaterializedView.Delta;
import dev.likewise.cli.consumer.MaterializedView.DeltaCause;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.ChangeFeed;
import dev.likewise.client.NodeClient;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A follower and its view, against a gateway over real cells. */
@Slow
class CellsFollowerTest {
    @TempDir
    Path dir;

    private final ConcurrentLinkedQueue<Delta> moves = new ConcurrentLinkedQueue<>();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Follower.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private TestCells cells;
    private Gateway gateway;
    private Follower follower;
    private CompletableFuture<Void> running;

    @BeforeEach
    void makeCells() {
        cells = new TestCells(dir);
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void end() {
        try {
            follower.stop();
            running.join();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
            cells.close();
        }
    }

    @Test
    void cellOutageLosesNothingAndBlocksNoOtherCell() throws Exception {
        Node a = cells.cell("a", "us").get("us");
        TestCluster b = cells.cell("b", "us");
        gateway = cells.gateway("us");
        like(a, "a", 0, 10);
        like(b.get("us"), "b", 0, 10);
        follow();
        awaitSum(20);
        like(b.get("us"), "b", 10, 15);
        String admin = "127.0.0.1:" + b.get("us").adminAddress().getPort();

        b.stop("us");
        like(a, "a", 10, 13);
        await().until(() -> moves.stream()
                        .filter(move -> gateway.map()
                                .rangeOf("a")
                                .contains(move.change().key()))
                        .count()
                == 13);
        await().until(() -> meters.get("likewise.consumer.lag.seconds").gauge().value() > 1);
        like(b.bootstrap(b.config("us").with("cell", "b").with("admin", admin)), "b", 15, 17);

        awaitSum(30);
        assertThat(moves).hasSize(30);
        assertThat(exports()).isEqualTo(1);
        follower.stop();
        running.join();
        assertThat(log.list)
                .map(Object::toString)
                .containsSubsequence(
                        "[WARN] Cells whose changes are delayed: b", "[INFO] Receiving changes from all cells again");
    }

    @Test
    void cursorMayBeLongerThanARequestLine() throws Exception {
        List<String> names = List.of("a", "b", "c", "d", "e");
        names.forEach(name -> cells.cell(name, config -> config.with("shards", "1024"), "us"));
        gateway = cells.gateway("us");
        for (String name : names) {
            like(cells.get(name).get("us"), name, 0, 2);
        }
        try (NodeClient client = Connector.local(Waits.TIMEOUT, line -> {})
                .node("http://127.0.0.1:" + gateway.httpAddress().getPort())
                .build()) {
            assertThat(client.changeFeed(ChangeFeed.Content.LIKES)
                            .changes("end")
                            .cursor()
                            .length())
                    .isGreaterThan(16 << 10);
        }
        follow();
        awaitSum(10);

        like(cells.get("e").get("us"), "e", 2, 4);

        awaitSum(12);
        assertThat(exports()).isEqualTo(1);
    }

    @Test
    void aSplitNeitherLosesNorDoublesALike() throws Exception {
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

        await().ignoreExceptionsInstanceOf(ExecutionException.class).until(() -> {
            a.splits()
                    .split("b", List.of(TestCells.adminUrl(b)))
                    .toCompletableFuture()
                    .get();
            return true;
        });
        await().until(() -> exports() >= 2 && b.view().notReady().isEmpty());
        like(a, "a", 100, 105);
        like(b, "b", 100, 105);
        await().until(() -> !a.cell().isSplitting() && !b.cell().isSplitting());
        like(a, "a", 105, 106);
        like(b, "b", 105, 106);

        awaitSum(53);
        assertThat(moves)
                .noneMatch(move -> move.cause() == DeltaCause.DROPPED)
                .filteredOn(move -> move.delta() != 0)
                .hasSize(53);
    }

    /** A node that is splitting may briefly reject taps. */
    private void like(Node node, String cell, int from, int to) {
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> TestCluster.await(TestCells.usersOf(gateway.map(), cell)
                        .skip(from)
                        .limit(to - from)
                        .map(user -> TestCluster.tap(node, "p", user, true))
                        .toList()));
    }

    private void follow() {
        NodeClient client = Connector.local(Waits.TIMEOUT, line -> {})
                .node("http://127.0.0.1:" + gateway.httpAddress().getPort())
                .build();
        follower = new Follower(List.of(client), Time.SYSTEM, meters);
        running = CompletableFuture.runAsync(
                () -> {
                    try (client;
                            MaterializedView view = MaterializedView.open(
                                    dir.resolve("view"), (moved, batch) -> moves.addAll(moved), Clock.systemUTC())) {
                        follower.run(view);
                    }
                },
                task -> new Thread(task, "follower").start());
    }

    private void awaitSum(long sum) {
        await().untilAsserted(() ->
                assertThat(moves.stream().mapToLong(Delta::delta).sum()).isEqualTo(sum));
    }

    private double exports() {
        return meters.get("likewise.consumer.exports").counter().count();
    }
}
