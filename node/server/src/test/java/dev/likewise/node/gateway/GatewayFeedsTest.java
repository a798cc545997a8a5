package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.feature.changes.ChangesFeature;
import dev.likewise.node.feature.changes.FeedCursor;
import dev.likewise.node.gateway.feature.GatewayChanges;
import dev.likewise.node.testing.TestJson;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import dev.likewise.testkit.Slow;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the change feed and the export at a gateway over two real cells. {@code CellsFollowerTest} reads them with a
 * real consumer.
 */
@Slow
class GatewayFeedsTest {
    private final AtomicLong aheadNanos = new AtomicLong();
    private TestCells cells;
    private Gateway gateway;
    private Client anybody;

    private record Read(List<JsonNode> lines, String cursor, HttpHeaders headers) {
        List<String> each(String... members) {
            return lines.stream()
                    .map(line -> Stream.of(members)
                            .map(name -> String.valueOf(TestJson.members(line).get(name)))
                            .collect(Collectors.joining(" ")))
                    .toList();
        }
    }

    @BeforeEach
    void makeCells(@TempDir Path dir) {
        cells = new TestCells(dir);
    }

    private void startGateway() throws Exception {
        GatewayConfig config = cells.config("us");
        gateway = Gateway.start(
                config, config.api(), Optional.empty(), Clock.systemUTC(), () -> System.nanoTime() + aheadNanos.get());
        eventually(() -> assertThat(gateway.view().notReady().isEmpty()
                        && gateway.client().isMapConverged()
                        && gateway.client().cells().unreachableNodes().isEmpty())
                .isTrue());
        anybody = Client.of(gateway);
    }

    @AfterEach
    void tearDown() {
        gateway.close();
        cells.close();
    }

    /** Reads pages until no more follow. */
    private Read read(String path, String after) {
        List<JsonNode> lines = new ArrayList<>();
        for (String cursor = after; ; ) {
            HttpResponse<String> page = anybody.ok("GET", path + (cursor.isEmpty() ? "" : "&after=" + cursor), "");
            page.body().lines().forEach(line -> lines.add(TestJson.tree(line)));
            cursor = page.headers().firstValue("Likewise-Cursor").orElseThrow();
            if (page.headers().firstValue("Likewise-More").orElseThrow().equals("false")) {
                return new Read(lines, cursor, page.headers());
            }
        }
    }

    private void like(String post, String cell, int... users) {
        IntStream.of(users).forEach(user -> Client.of(gateway, cell, user).like(post));
    }

    private void stop(String cell, String region) {
        cells.get(cell).stop(region);
        eventually(() -> assertThat(gateway.client().cells().nodes())
                .doesNotContainKey(cell + "/" + region + "/" + region + "-1"));
    }

    /** A cell whose part of the export is complete still contributes its current counts to the later pages. */
    @Test
    void cursorIsRejectedIfACellRollsBackALikeThatTheExportCounted() throws Exception {
        TestCluster a = cells.cell("a", "us");
        cells.cell("b", "us");
        String admin = "127.0.0.1:" + a.get("us").adminAddress().getPort();
        Runnable restart = () -> a.start(a.config("us").with("cell", "a").with("admin", admin));
        startGateway();
        List.of("p", "q", "r").forEach(post -> like(post, "b", 0));
        stop("a", "us");
        a.saveDisk("us");
        restart.run();
        String export = "/v1/export?of=counts&limit=2";
        eventually(() -> assertThat(anybody.status(export)).isEqualTo(200));
        String begun = anybody.ok("GET", export, "")
                .headers()
                .firstValue("Likewise-Cursor")
                .orElseThrow();
        like("r", "a", 0);
        String changes = "/v1/changes?of=counts&after=" + read(export, begun).cursor();
        assertThat(anybody.status(changes)).isEqualTo(200);

        stop("a", "us");
        a.rollBack("us");
        restart.run();

        eventually(() -> assertThat(anybody.status(changes)).isEqualTo(410));
    }

    @Test
    void countsAreSumsAndAnExportNeedsAllCells() throws Exception {
        cells.cell("a", "us");
        cells.cell("b", "us");
        startGateway();
        like("both", "a", 0, 1);
        like("both", "b", 0);
        like("first", "a", 0);
        like("second", "b", 0, 1);

        Read export = read("/v1/export?of=counts&limit=1", "");
        assertThat(export.each("post", "count")).containsExactlyInAnyOrder("both 3", "first 1", "second 2");
        like("both", "b", 1);
        Read changes = read("/v1/changes?of=counts", export.cursor());
        assertThat(changes.each("post", "count")).containsExactly("both 4");
        assertThat(anybody.status("/v1/export?after=" + changes.cursor())).isEqualTo(400);
        assertThat(anybody.status("/v1/changes?after=" + changes.cursor() + "x"))
                .isEqualTo(400);

        stop("b", "us");
        assertThat(List.of("/v1/export", "/v1/changes?after=end", "/v1/changes?of=counts&after=" + changes.cursor()))
                .allSatisfy(path -> assertThat(anybody.status(path)).isEqualTo(503));
        like("first", "a", 1);
        Read partial = read("/v1/changes?of=likes", changes.cursor());
        assertThat(partial.each("post")).containsExactly("first");
        assertThat(partial.headers().firstValue("Likewise-Missing-Cells")).contains("b");
        assertThat(partial.headers().firstValue("Likewise-Behind-Cursor")).isPresent();
        assertThat(Stream.of(0, 1)
                        .map(turn -> anybody.call("POST", "/v1/views", "{\"post\":\"p\",\"viewer\":\"v\"}")
                                .statusCode()))
                .as("the other cell accepts the views")
                .containsOnly(202);
    }

    @Test
    void rangesAndSlicesPartitionTheFeed() throws Exception {
        cells.cell("a", "us");
        cells.cell("b", "us");
        startGateway();
        List<String> ranges = TestJson.tree(
                        anybody.ok("GET", "/v1/changes/ranges", "").body())
                .required("ranges")
                .valueStream()
                .map(JsonNode::textValue)
                .toList();
        assertThat(ranges).containsExactly("00000000-7fffffff", "80000000-ffffffff");
        IntStream.range(0, 40).forEach(post -> like("old" + post, post % 2 == 0 ? "a" : "b", post));
        Map<String, Read> exports = new TreeMap<>();
        for (String range : ranges) {
            for (String slice : List.of("0/2", "1/2")) {
                String query = "?limit=3&users=" + range + "&slice=" + slice;
                exports.put(query, read("/v1/export" + query, ""));
            }
        }
        IntStream.range(0, 40).forEach(post -> like("new" + post, post % 2 == 0 ? "a" : "b", post));

        List<String> posts = new ArrayList<>();
        exports.forEach((query, export) -> {
            Read changes = read("/v1/changes" + query, export.cursor());
            assertThat(changes.lines()).isNotEmpty();
            posts.addAll(export.each("post"));
            posts.addAll(changes.each("post"));
        });
        assertThat(posts).hasSize(80).doesNotHaveDuplicates();
        assertThat(anybody.status("/v1/export?users=00000000-bfffffff")).isEqualTo(421);
        stop("b", "us");
        // The stopped cell has the authors of some of the posts.
        assertThat(anybody.status("/v1/export?users=" + ranges.get(0))).isEqualTo(503);
        aheadNanos.addAndGet(GatewayChanges.AUTHORS_TIMEOUT.toNanos());
        assertThat(anybody.status("/v1/export?users=" + ranges.get(0))).isEqualTo(200);
    }

    @Test
    void changesWaitForAuthorsUntilATimeout() throws Exception {
        cells.cell("a", "us");
        cells.cell("b", "us");
        startGateway();
        anybody.ok("PUT", "/v1/posts/p/settings", "{\"author\":\"cy\",\"hide_count\":false}");
        like("p", "a", 0);
        like("p", "b", 0);
        Read before = read("/v1/changes?limit=1", "0");
        assertThat(before.each("post_author")).containsExactly("cy", "cy");
        assertThat(read("/v1/export?limit=1", "").each("post_author")).containsExactly("cy", "cy");
        like("p", "b", 1);
        anybody.ok("PUT", "/v1/posts/old/settings", "{\"author\":\"dee\",\"hide_count\":false}");
        like("old", "a", 0);
        assertThat(read("/v1/export", "").each("post", "post_author"))
                .as("a post of cell b")
                .contains("old dee");

        stop("a", "us");

        assertThat(anybody.status("/v1/changes?after=" + before.cursor())).isEqualTo(503);
        aheadNanos.addAndGet(GatewayChanges.AUTHORS_TIMEOUT.toNanos());
        assertThat(read("/v1/changes?of=likes", before.cursor()).each("post", "post_author"))
                .containsExactly("p null");
    }

    @Test
    void feedFailsOverToAnotherNodeOfTheCell() throws Exception {
        TestCluster cell = cells.cell(
                "a",
                config -> config.region().equals("us")
                        ? config.with("events-retention", "0ms").with("purge-interval", "10ms")
                        : config,
                "us",
                "eu");
        startGateway();
        Client nearest = new Client(cell.get("us").httpAddress(), "ann");
        nearest.like("p");
        nearest.like("q");
        cell.awaitConverged();
        eventually(() -> assertThat(nearest.status("/v1/changes?after=0")).isEqualTo(410));

        assertThat(read("/v1/changes?of=likes", "0").lines()).hasSize(2);
        String ofNode = nearest.ok("GET", "/v1/changes?after=end", "")
                .headers()
                .firstValue("Likewise-Cursor")
                .orElseThrow();
        assertThat(anybody.status("/v1/changes?after=" + ofNode)).isEqualTo(410);
        assertThat(anybody.status("/v1/export?not_before=" + ofNode)).isEqualTo(200);
        assertThat(anybody.status("/v1/changes?after=nonsense")).isEqualTo(400);
    }

    @Test
    void cursorOfAnotherInstallationIsRejectedWhateverItsCellsAndShards(@TempDir Path dir) throws Exception {
        Node a = cells.cell("a", "us").get("us");
        Node b = cells.cell("b", "us").get("us");
        startGateway();
        like("p", "a", 0, 1);
        like("p", "b", 0, 1);
        try (TestCells staging = new TestCells(dir)) {
            Node other = staging.cell("a", config -> config.with("shards", "1"), "us")
                    .get("us");
            TestCluster.likes(other, 0, 5);
            for (Client stranger : List.of(new Client(other.httpAddress(), "ann"), Client.of(staging.gateway("us")))) {
                assertWrongCluster(anybody, stranger, "", a, other);
                assertWrongCluster(anybody, stranger, "&users=80000000-ffffffff", b, other);
                assertWrongCluster(stranger, anybody, "&users=00000000-7fffffff", other, a);
                assertWrongCluster(stranger, anybody, "&users=80000000-ffffffff", other, b);
            }
        }
    }

    private static void assertWrongCluster(Client issuer, Client asked, String users, Node own, Node other) {
        Function<String, String> cursor = target -> issuer.ok("GET", target, "")
                .headers()
                .firstValue("Likewise-Cursor")
                .orElseThrow();
        for (String target : List.of(
                "/v1/changes?after=" + cursor.apply("/v1/changes"),
                "/v1/export?not_before=" + cursor.apply("/v1/changes"),
                "/v1/export?after=" + cursor.apply("/v1/export?limit=1"))) {
            assertThat(asked.call("GET", target + users, "").body())
                    .as(target + users)
                    .contains(
                            "/problems/wrong-cluster",
                            "belongs to cluster " + own.view().members().cluster(),
                            "this is cluster " + other.view().members().cluster());
        }
    }

    @Test
    void nodeThatIsBehindOrOwnsOtherUsersReturnsNoPage() throws Exception {
        TestCluster cell = cells.cell("a", "us", "eu");
        startGateway();
        Node us = cell.get("us");
        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        Client far = new Client(cell.get("eu").httpAddress(), "ann");
        far.like("p");
        String ahead = far.ok("GET", "/v1/changes", "")
                .headers()
                .firstValue("Likewise-Cursor")
                .orElseThrow();
        String cursor = new FeedCursor(new TreeMap<>(Map.of(0L, ahead))).text("/v1/changes");
        CellMap.Cell whole = gateway.map().cellOf(0);

        // The nearest node lacks the like, so the other one responds.
        assertThat(read("/v1/export?not_before=" + cursor, "").each("user")).containsExactly("ann");
        ForwardedRead counts = InternalRoutes.call(ChangesFeature.countsTarget(whole.range(), ahead), List.of("p"))
                .build();
        assertThat(TestJson.members(TestJson.tree(gateway.client()
                                .cells()
                                .request(whole, null, counts)
                                .get()
                                .getBody()
                                .toStringUtf8())
                        .required("counts")))
                .containsEntry("p", "1");

        // The export of a node that is splitting contains only one half.
        CellLink link = gateway.client().cells().nearest(whole);
        TestCells.proposeSplit(us, "b");
        Call.Builder export = Call.newBuilder()
                .setTo(UserRange.POSITIONS)
                .setRequest(ForwardFrame.newBuilder()
                        .setRead(InternalRoutes.call("/v1/export", List.of()).setTrusted(true)));
        assertThat(link.call(export)
                        .handle((page, failure) -> CellResponses.is(failure, ErrorCode.MISDIRECTED))
                        .get())
                .isTrue();
    }

    @Test
    void writeWithLostResponseDoesNotFailOver() throws Exception {
        cells.cell("a", "us", "eu");
        startGateway();
        Cells way = gateway.client().cells();
        ForwardedRead comment = ForwardedRead.newBuilder()
                .setMethod("POST")
                .setTarget("/v1/posts/p/comments")
                .setClient(ByteString.copyFrom(new byte[4]))
                .setBody(ByteString.copyFromUtf8("{\"text\":\"hello\"}"))
                .build();
        CellLink nearest = way.nearest(way.map().cellOf(0));

        CompletableFuture<ForwardedReadResponse> response =
                way.request(way.map().cellOf(0), "ann", comment);
        nearest.close("the test ends it");

        assertThat(response.handle((written, lost) -> way.retries.sum()).get()).isZero();
    }

    @Test
    void streamHasTheChangesOfAllCellsAndNamesAMissingCell() throws Exception {
        cells.cell("a", "us");
        cells.cell("b", "us");
        startGateway();
        like("first", "a", 0);

        try (Stream<String> likes = anybody.stream("/v1/changes");
                Stream<String> counts = anybody.stream("/v1/changes?of=counts")) {
            Iterator<String> ofLikes = likes.iterator();
            Iterator<String> ofCounts = counts.iterator();
            awaitLine(ofLikes, "\"post\":\"first\"");
            String cursor = awaitLine(ofLikes, "id: ").substring("id: ".length());
            like("first", "b", 0);
            awaitLine(ofLikes, Client.of(gateway, "b", 0).user());
            awaitLine(ofCounts, "{\"post\":\"first\",\"count\":2}");
            assertThat(read("/v1/changes?of=likes", cursor).each("user"))
                    .containsExactly(Client.of(gateway, "b", 0).user());

            stop("b", "us");

            awaitLine(ofLikes, "\"missing_cells\":[\"b\"]");
            like("later", "a", 0);
            awaitLine(ofLikes, "\"post\":\"later\"");
            // A sum needs all cells.
            awaitLine(ofCounts, "event: problem");
            assertThat(ofCounts.next()).contains("\"status\":503");
        }
    }

    /** Reads a stream up to the next line that contains a string. */
    private static String awaitLine(Iterator<String> stream, String part) throws Exception {
        return CompletableFuture.supplyAsync(() -> Stream.generate(stream::next)
                        .filter(line -> line.contains(part))
                        .findFirst()
                        .orElseThrow())
                .get();
    }
}
