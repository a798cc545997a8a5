package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that are a cell: what they keep of the map, and whose writes they take. */
class CellTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final List<String> URLS = List.of("http://127.0.0.1:1");
    private static final CellMap ONE = CellMap.even(Map.of("a", URLS));
    private static final CellMap TWO = CellMap.even(Map.of("a", URLS, "b", URLS));
    private static final UserRange LOWER = TWO.rangeOf("a");
    private static final UserRange UPPER = TWO.rangeOf("b");

    private TestCluster cluster;

    @BeforeEach
    void open(@TempDir Path dir) {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Node found(String cell) {
        return cluster.start(cluster.config("eu").with("found", "true").with("cell", cell));
    }

    private Node join(String region, String cell) {
        Node node = cluster.start(cluster.config(region).with("cell", cell));
        await().atMost(LIMIT).until(() -> node.view().notReady().isEmpty());
        return node;
    }

    private static List<String> users(UserRange range, int count) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "u" + n)
                .filter(user -> range.has(UserRange.positionOf(user)))
                .limit(count)
                .toList();
    }

    private static void like(Node node, String post, List<String> users) throws Exception {
        TestCluster.await(users.stream()
                .map(user -> TestCluster.tap(node, post, user, true))
                .toList());
    }

    @Test
    void theMapReachesPeersAndOutlastsARestart() throws Exception {
        Node eu = found("b");
        Node us = join("us", "b");

        eu.cell().learn(TWO);

        assertThat(eu.taps().range()).isEqualTo(UPPER);
        await().atMost(LIMIT).until(() -> us.taps().range().equals(UPPER));
        Node guest = join("ap", "c");
        assertThat(guest.taps().range()).as("a guest serves its host's users").isEqualTo(UPPER);
        cluster.stop("us");
        cluster.stop("ap");
        cluster.stop("eu");
        Node again = found("b");
        assertThat(again.cell().map()).isEqualTo(TWO);
        like(again, "p", users(UPPER, 1));
        assertThatThrownBy(() -> like(again, "p", users(LOWER, 1))).hasMessageContaining("MISDIRECTED");
        assertThat(TestCluster.count(again, "p")).isOne();
    }

    @Test
    void aGatewayCannotTakeUsersAway() throws Exception {
        Node eu = found("a");
        like(eu, "p", users(UPPER, 1));

        assertThatThrownBy(() -> eu.cell().learn(TWO)).hasMessageContaining("has data already");
        assertThatThrownBy(() -> eu.cell().learn(CellMap.even(Map.of("b", URLS))))
                .hasMessageContaining("this node's cell, a");
        eu.cell().learn(ONE);
        assertThatThrownBy(() -> eu.cell().learn(TWO)).hasMessageContaining("changes the users of cell a");
        CellMap moved = ONE.with("a", 0, List.of("http://127.0.0.1:2"));
        eu.cell().learn(moved);
        eu.cell().learn(ONE);

        assertThat(eu.cell().map()).isEqualTo(moved);
        assertThat(eu.cell().range()).isEqualTo(UserRange.ALL);
    }
}
