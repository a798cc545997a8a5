package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Samples of likers on real nodes, with and without a gateway. */
@Slow
class SampleClusterTest {
    private TestCells cells;

    @BeforeEach
    void setUp(@TempDir Path dir) {
        cells = new TestCells(dir);
    }

    @AfterEach
    void tearDown() {
        cells.close();
    }

    private static List<String> sample(Client viewer, String parameters) {
        return viewer.get("/v1/posts/p/likes?with=sample&" + parameters)
                .required("sample")
                .valueStream()
                .map(liker -> liker.required("user").textValue())
                .toList();
    }

    private static Client at(Node node, String user) {
        return new Client(node.httpAddress(), user);
    }

    /** A user with a higher number has liked later. */
    private static void importLikes(Node node, String post, int users) throws InterruptedException {
        long start = 1_000 * (System.currentTimeMillis() - 60_000);
        BackdatedWrites.write(
                node.writes(),
                IntStream.range(0, users)
                        .mapToObj(i -> new BackdatedWrite(
                                RegisterKey.like(post, "u" + i), 1, HybridTimestamp.ofMicros(start + i)))
                        .toList());
    }

    @Test
    void replicatedLikesAndErasuresUpdateTheSampleOfAnotherRegion() throws Exception {
        TestCluster cluster = cells.cell("a", "us", "eu");
        Node us = cluster.get("us");
        Client viewer = at(cluster.get("eu"), "me");
        assertThat(sample(viewer, "")).isEmpty();

        at(us, "ann").like("p");
        importLikes(us, "p", 100);
        TestCluster.await(List.of(
                TestCluster.write(us, RegisterKey.base("p"), true),
                TestCluster.tap(us, "p", Relation.VISITOR_PREFIX + "x", true)));
        cluster.awaitConverged();
        assertThat(sample(viewer, "follows=u50")).containsExactly("u50", "ann", "u99");

        new Client(us.adminAddress(), "").ok("POST", "/v1/admin/erasures", "{\"users\":[\"ann\",\"u50\"]}");
        eventually(() -> assertThat(sample(viewer, "follows=u50")).containsExactly("u99", "u98", "u97"));
    }

    /** With so little memory, the post also has too many likers for fingerprints. */
    @Test
    void sampleReturnsAfterARestartWithinTheMemoryLimit() throws Exception {
        TestCluster cluster = cells.cell("a", "us");
        importLikes(cluster.get("us"), "p", 5_000);
        cluster.stop("us");
        Node node = cluster.bootstrap(cluster.config("us").with("cell", "a").with("memory-budget", "4MiB"));
        Client viewer = at(node, "me");
        String follows = "follows=" + ids("stranger", 200) + ",u2500";
        eventually(() -> assertThat(sample(viewer, follows)).containsExactly("u2500", "u4999", "u4998"));

        // These posts do not all fit, so their second reads must miss too.
        for (int page = 0; page < 200; page++) {
            viewer.get("/v1/likes?with=sample&posts=" + ids(page % 100 + "-", 50));
        }
        assertThat(Scrape.of(node.adminAddress())
                        .sum("likewise_cache_requests_total", "cache", "samples", "outcome", "miss"))
                .isGreaterThan(7_500);
        at(node, "u2500").ok("DELETE", "/v1/posts/p/likes", "");
        eventually(() -> assertThat(sample(viewer, follows)).containsExactly("u4999", "u4998", "u4997"));
    }

    private static String ids(String prefix, int number) {
        return IntStream.range(0, number).mapToObj(i -> prefix + i).collect(Collectors.joining(","));
    }

    @Test
    void followsComeFromTheRelationWhicheverCellHasTheViewer() {
        List<String> names = List.of("a", "b", "c");
        names.forEach(name -> cells.cell(name, config -> config.with("relation", "follows"), "us"));
        Gateway gateway = cells.gateway(cells.config("us").with("relation", "follows"));
        List<String> friends =
                names.stream().map(cell -> Client.of(gateway, cell, 0).user()).toList();
        Stream.concat(friends.stream(), Stream.of("x", "y", "z"))
                .forEach(user -> new Client(gateway.httpAddress(), user).like("p"));

        for (String cell : names) {
            Client viewer = Client.of(gateway, cell, 1);
            assertThat(sample(viewer, "")).containsExactly("z", "y", "x");

            friends.forEach(friend -> viewer.ok("PUT", "/v1/me/relations/follows/" + friend, ""));
            assertThat(sample(viewer, "")).containsExactly(friends.get(2), friends.get(1), friends.get(0));
            assertThat(sample(viewer, "follows=x")).containsExactly("x", "z", "y");

            viewer.ok("DELETE", "/v1/me/relations/follows/" + friends.get(1), "");
            assertThat(sample(viewer, "")).containsExactly(friends.get(2), friends.get(0), "z");
        }

        // The counts of these posts are not cached, so they take one call for each cell too.
        LongAdder calls = gateway.client().cells().calls;
        eventually(() -> {
            long before = calls.sum();
            Client.of(gateway, "b", 1).get("/v1/likes?with=sample&posts=" + ids(before + "-", 20));
            assertThat(calls.sum() - before).isEqualTo(2L * names.size());
        });
    }

    @Test
    void sampleOmitsWhatAnUnavailableCellHasOrWouldHaveToCheck() {
        cells.cell("a", "us");
        cells.cell("b", "us");
        cells.cell("c", "us");
        Gateway gateway = cells.gateway(cells.config("us").with("count-cache", "1min"));
        List<Client> likers = Stream.of("c", "b", "a")
                .map(cell -> Client.of(gateway, cell, 0))
                .toList();
        likers.forEach(liker -> liker.like("p"));
        assertThat(sample(Client.of(gateway), "")).hasSize(3);
        assertThat(sample(at(cells.get("b").get("us"), ""), ""))
                .as("without a gateway")
                .isEmpty();

        cells.get("c").stop("us");
        assertThat(sample(Client.of(gateway), ""))
                .containsExactly(likers.get(2).user(), likers.get(1).user());

        cells.get("a").stop("us");
        assertThat(sample(Client.of(gateway), "")).isEmpty();
    }

    @Test
    void cellForgetsTheLikersThatASplitHasMoved() throws Exception {
        TestCluster cluster = cells.cell("a", "us");
        Gateway gateway = cells.gateway("us");
        importLikes(cluster.get("us"), "p", 30);
        assertThat(sample(Client.of(gateway), "")).containsExactly("u29", "u28", "u27");

        Node added = cluster.start(cluster.config("us", "us-b").with("cell", "b"));
        await().ignoreExceptions()
                .until(() -> cluster.get("us")
                                .splits()
                                .split("b", List.of(TestCells.adminUrl(added)))
                                .toCompletableFuture()
                                .join()
                        != null);
        await().until(() -> gateway.map().cells().size() == 2);

        for (int i = 29; i > 2; i--) {
            Client liker = new Client(gateway.httpAddress(), "u" + i);
            eventually(() -> liker.ok("DELETE", "/v1/posts/p/likes", ""));
            assertThat(sample(Client.of(gateway), "follows=u" + i)).doesNotContain("u" + i);
        }
        eventually(() -> assertThat(sample(Client.of(gateway), "")).containsExactly("u2", "u1", "u0"));
    }
}
