package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.Erasures;
import dev.likewise.node.runtime.engine.LocalWrites;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Tests real nodes that form a cell: how they store the cell map, and whose writes they accept. */
@Slow
class CellTest {
    private static final UserRange LOWER = UserRange.ALL.halfWith(0);
    private static final UserRange UPPER = UserRange.ALL.halfWith(LOWER.to());
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private TestCluster cluster;

    @BeforeEach
    void open(@TempDir Path dir) {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Node bootstrap(String cell) {
        return cluster.bootstrap(cluster.config("eu").with("cell", cell));
    }

    private Node join(String region, String cell) {
        Node node = cluster.start(cluster.config(region).with("cell", cell));
        await().until(() -> node.view().notReady().isEmpty());
        return node;
    }

    private static CellMap firstMap(Node node, String... cells) {
        return TestCells.firstMap(node.view().self(), cells);
    }

    private static void revertSplit(Node node) {
        node.cell().mergeMap(node.cell().map().withoutSplitsOf(UserRange.ALL));
    }

    private static List<String> users(UserRange range, int count) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "u" + n)
                .filter(user -> range.contains(UserRange.positionOf(user)))
                .limit(count)
                .toList();
    }

    private static void like(Node node, String post, List<String> users) throws Exception {
        TestCluster.await(users.stream()
                .map(user -> TestCluster.tap(node, post, user, true))
                .toList());
    }

    @Test
    void mapReachesPeersAndSurvivesRestart() throws Exception {
        Node eu = bootstrap("b");
        Node us = join("us", "b");

        CellMap two = firstMap(eu, "a", "b");
        eu.cell().mergeMap(two);

        assertThat(eu.writes().range()).isEqualTo(UPPER);
        await().until(() -> us.writes().range().equals(UPPER));
        Node guest = join("ap", "c");
        assertThat(guest.writes().range())
                .as("a node that joins for a split serves the range of its parent cell")
                .isEqualTo(UPPER);
        cluster.stop("us");
        cluster.stop("ap");
        cluster.stop("eu");
        Node again = bootstrap("b");
        assertThat(again.cell().map()).isEqualTo(two);
        like(again, "p", users(UPPER, 1));
        assertThatThrownBy(() -> like(again, "p", users(LOWER, 1))).hasMessageContaining("MISDIRECTED");
        assertThat(TestCluster.count(again, "p")).isOne();
    }

    @Test
    void firstMapMustFitTheData() throws Exception {
        Node eu = bootstrap("a");
        like(eu, "p", users(UPPER, 1));
        CellMap one = firstMap(eu, "a");
        CellMap foreign = TestCells.firstMap(ReplicaId.of("eu", "other", "1"), "a");

        assertThatThrownBy(() -> eu.cell().mergeMap(firstMap(eu, "a", "b"))).hasMessageContaining("has data already");
        assertThatThrownBy(() -> eu.cell().mergeMap(firstMap(eu, "b"))).hasMessageContaining("no users to cell a");
        assertThatThrownBy(() -> eu.cell().mergeMap(foreign)).hasMessageContaining("does not have the data of cell a");
        assertThat(eu.cell().lacksCellData()).isFalse();
        eu.cell().mergeMap(one);
        assertThatThrownBy(() -> eu.cell().mergeMap(foreign)).hasMessageContaining("another installation");
        CellMap moved = one.withUrls("a", List.of("http://127.0.0.1:2"));
        eu.cell().mergeMap(moved);
        eu.cell().mergeMap(one);

        assertThat(eu.cell().map()).isEqualTo(moved);
        assertThat(eu.cell().range()).isEqualTo(UserRange.ALL);
    }

    @Test
    void foreignGatewayIsOnlyAWarningEvenForACellWithoutLikes() throws Exception {
        Node eu = bootstrap("a");
        eu.cell().mergeMap(firstMap(eu, "a"));
        CellMap foreign = TestCells.firstMap(ReplicaId.of("eu", "other", "1"), "a");

        await().untilAsserted(() -> {
            assertThatThrownBy(() -> eu.cell().mergeMap(foreign)).hasMessageContaining("another installation");
            assertThat(eu.view().health().issues())
                    .anyMatch(issue -> issue.summary().contains("does not match the cell map"));
        });
        assertThat(eu.view().notReady()).isEmpty();
    }

    private static HttpResponse<String> call(InetSocketAddress port, String method, String target, String lines) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.getPort() + target))
                .method(method, BodyPublishers.ofString(lines));
        if (!lines.isEmpty()) {
            request.header("Content-Type", "application/x-ndjson");
        }
        return HTTP.sendAsync(request.build(), BodyHandlers.ofString()).join();
    }

    private static HttpResponse<String> get(Node node, String target) {
        return call(node.httpAddress(), "GET", target, "");
    }

    private static String exportOf(Node node, String of) {
        StringBuilder lines = new StringBuilder();
        String after = "";
        while (true) {
            HttpResponse<String> page = get(node, "/v1/export?cell=a&of=" + of + after);
            assertThat(page.statusCode()).as(page.body()).isEqualTo(200);
            lines.append(page.body());
            if (page.headers().firstValue("Likewise-More").orElseThrow().equals("false")) {
                return lines.toString();
            }
            after = "&after=" + page.headers().firstValue("Likewise-Cursor").orElseThrow();
        }
    }

    @Test
    void splittingNodeExposesOnlyItsHalf() throws Exception {
        Node eu = cluster.bootstrap(cluster.config("eu").with("cell", "a").with("redis", "127.0.0.1:0"));
        like(eu, "p", users(LOWER, 3));
        like(eu, "p", users(UPPER, 20));
        String own = users(LOWER, 1).get(0);
        String foreign = users(UPPER, 1).get(0);

        TestCells.proposeSplit(eu, "b");

        assertThat(call(eu.httpAddress(), "POST", "/v1/posts/p/likes?user=" + own, "")
                        .body())
                .contains("\"count\":3");
        assertThat(eu.reads().elementsAfter(Subject.post("p"), "", 3))
                .extracting(PresentElement::element)
                .containsExactlyInAnyOrderElementsOf(users(LOWER, 3));
        for (String method : List.of("GET", "POST")) {
            HttpResponse<String> rejected = call(eu.httpAddress(), method, "/v1/posts/p/likes?user=" + foreign, "");
            assertThat(rejected.statusCode()).isEqualTo(421);
            assertThat(rejected.body()).contains("\"map_version\":2");
        }
        String batch = "{\"user\":\"" + foreign + "\",\"post\":\"q\",\"action\":\"like\"}\n";
        assertThat(call(eu.httpAddress(), "POST", "/v1/likes:batch", batch + batch.replace(foreign, own))
                        .body())
                .contains("\"accepted\":1", "\"line\":1", "/problems/misdirected", "a request to a gateway");
        String line = "{\"user\":\"" + foreign + "\",\"post\":\"q\",\"date_us\":1}\n";
        assertThat(call(eu.adminAddress(), "POST", "/v1/admin/import?dry_run=true", line)
                        .statusCode())
                .isEqualTo(421);
        try (Jedis redis =
                new Jedis("127.0.0.1", eu.redisAddress().orElseThrow().getPort(), (int) Waits.TIMEOUT.toMillis())) {
            assertThatThrownBy(() -> redis.sadd("r", foreign, own)).hasMessageStartingWith("MISDIRECTED");
            assertThatThrownBy(() -> redis.sismember("p", foreign)).hasMessageStartingWith("MISDIRECTED");
            assertThat(redis.scard("r")).isOne();
        }
        assertThat(get(eu, "/v1/changes").statusCode()).isEqualTo(421);
        assertThat(exportOf(eu, "counts")).contains("{\"post\":\"p\",\"count\":3}");
        assertThat(exportOf(eu, "everything").lines()).hasSize(5);
        assertThat(get(eu, "/v1/changes?cell=a&of=everything").body())
                .contains('"' + own + '"')
                .doesNotContain('"' + foreign + '"', "\"map\"");
    }

    @Test
    void nodeServesOnlyRangesThatItCanCount() throws Exception {
        Node eu = bootstrap("a");
        like(eu, "p", users(LOWER, 2));
        like(eu, "p", users(UPPER, 3));
        BackdatedWrites.write(
                eu.writes(), List.of(new BackdatedWrite(RegisterKey.base("p"), 100, HybridTimestamp.ofMicros(1))));
        Function<UserRange, Optional<Long>> count = range -> eu.cell()
                .reads(range)
                .map(reads -> reads.counterEntries(Subject.post("p")).count());
        assertThat(count.apply(LOWER)).isEmpty();

        TestCells.proposeSplit(eu, "b");
        assertThat(count.apply(LOWER)).hasValue(102L);
        assertThat(count.apply(UPPER)).isEmpty();
        assertThat(count.apply(UserRange.ALL)).isEmpty();

        revertSplit(eu);
        assertThat(count.apply(UserRange.ALL)).as("after the split is aborted").hasValue(105L);
        like(eu, "p", users(UPPER, 4));
    }

    @Test
    void countFromRegistersIsExactUnderConcurrentTaps() throws Exception {
        Node eu = bootstrap("a");
        Node us = join("us", "b");
        List<String> posts = IntStream.range(0, 40).mapToObj(n -> "p" + n).toList();
        List<String> lower = users(LOWER, 100);
        List<String> upper = users(UPPER, 60);
        // An offline member keeps the split from completing.
        join("ap", "a");
        cluster.stop("ap");
        TestCells.proposeSplit(eu, "b");
        await().until(() -> us.writes().range().equals(UPPER));

        for (String post : posts) {
            // The first read scans while these taps are between their commit and their sync.
            List<CompletableFuture<WriteResult>> taps = new ArrayList<>();
            for (String user : lower) {
                taps.add(TestCluster.tap(eu, post, user, true));
            }
            await().pollInSameThread()
                    .pollInterval(Duration.ofNanos(1))
                    .until(() -> eu.reads()
                            .registers(List.of(RegisterKey.like(post, lower.get(0))))
                            .get(0)
                            .register()
                            .present());
            TestCluster.count(eu, post);
            lower.stream().limit(30).forEach(user -> taps.add(TestCluster.tap(eu, post, user, false)));
            upper.forEach(user -> taps.add(TestCluster.tap(us, post, user, true)));
            TestCluster.await(taps);
            assertThat(TestCluster.count(eu, post)).isEqualTo(70);
        }
        BackdatedWrites.change(
                eu.writes(), Map.of(RegisterKey.like("p0", lower.get(99)), CountingRule.put(2, Body.NONE)));

        cluster.awaitConverged();
        assertThat(posts).allMatch(post -> TestCluster.count(eu, post) == 70 && TestCluster.count(us, post) == 60);
        assertThat(eu.reads().publishedEntries(Subject.post("p0")).count(2)).isOne();
    }

    @Test
    void erasureRequestSurvivesASplit() throws Exception {
        Node eu = bootstrap("a");
        like(eu, "p", users(LOWER, 2));
        like(eu, "p", users(UPPER, 3));
        TestCells.proposeSplit(eu, "b");
        List<Erasure> post = List.of(new Erasure(Erasure.Kind.POST, "p"));

        eu.erasures().erase(post).toCompletableFuture().join();
        await().until(() -> TestCluster.count(eu, "p") == 0);
        await().during(Duration.ofSeconds(2)).until(() -> stateOf(eu, post) == Erasures.ErasureState.OPEN);

        revertSplit(eu);
        await().until(() -> stateOf(eu, post) == Erasures.ErasureState.REMOVED);
        assertThat(TestCluster.count(eu, "p")).isZero();
    }

    @Test
    void bothHalvesExecuteAnErasureThatOneAccepted() throws Exception {
        Node eu = bootstrap("a");
        Node us = join("us", "b");
        like(eu, "p", users(LOWER, 2));
        like(eu, "p", users(UPPER, 3));
        // An offline member keeps the halves linked.
        join("ap", "a");
        cluster.stop("ap");
        TestCells.proposeSplit(eu, "b");
        await().until(() -> us.cell().isSplitting() && TestCluster.count(us, "p") == 3);
        List<Erasure> post = List.of(new Erasure(Erasure.Kind.POST, "p"));

        eu.erasures().erase(post).toCompletableFuture().join();

        await().until(() -> TestCluster.count(eu, "p") + TestCluster.count(us, "p") == 0);
        join("ap", "a");
        for (Node node : List.of(eu, us)) {
            await().atMost(Duration.ofSeconds(90)).until(() -> stateOf(node, post) == Erasures.ErasureState.REMOVED);
        }
    }

    private static Erasures.ErasureState stateOf(Node node, List<Erasure> erasures) {
        return node.erasures()
                .status(erasures)
                .toCompletableFuture()
                .join()
                .erasures()
                .get(0)
                .state();
    }

    private static PendingWrite unlike(String user) {
        return PendingWrite.of(TapRequest.plain(RegisterKey.like("p", user), false, TapRequest.Age.now()))
                .onCompletion(Runnable::run, (result, durability) -> {}, reason -> {});
    }

    @Test
    void tapDelayedBeforeTheMailboxDoesNotPassTheFence() throws Exception {
        Node eu = bootstrap("a");
        LocalWrites writes = (LocalWrites) eu.writes();
        like(eu, "p", users(UPPER, 1));
        PendingWrite late = unlike(users(UPPER, 1).get(0));
        CompletableFuture<WriteResult> lateResult = BackdatedWrites.futureOf(late);
        // The engine has checked the first tap by the time it fetches the second. Both enter the mailbox afterward.
        List<PendingWrite> taps = new AbstractList<>() {
            @Override
            public PendingWrite get(int index) {
                if (index == 0) {
                    return late;
                }
                TestCells.proposeSplit(eu, "b");
                await().until(() -> eu.view().shards().stream()
                        .allMatch(view -> view.cell().state().isSplitting()));
                return unlike(users(LOWER, 1).get(0));
            }

            @Override
            public int size() {
                return 2;
            }
        };

        assertThat(writes.submit(taps)).isEqualTo(2);

        assertThatThrownBy(lateResult::join).hasMessageContaining("another cell");
        // Counts exclude the other half during a split, so check the register itself.
        assertThat(eu.reads().registers(List.of(late.key())).get(0).register().present())
                .isTrue();
    }

    @Test
    void droppedLikeIsNotReportedAsAnUnlike() throws Exception {
        Node eu = bootstrap("a");
        join("us", "b");
        RegisterKey own = RegisterKey.like("p", users(LOWER, 1).get(0));
        RegisterKey foreign = RegisterKey.like("p", users(UPPER, 1).get(0));
        like(eu, "p", List.of(own.element(), foreign.element()));
        List<RegisterKey> notified = new CopyOnWriteArrayList<>();
        eu.reads().watch(new Reads.CountWatch() {
            @Override
            public void changed(Subject subject) {}

            @Override
            public void changed(RegisterKey key, boolean present) {
                notified.add(key);
            }

            @Override
            public void changedAll() {}
        });

        TestCells.proposeSplit(eu, "b");
        await().until(() -> !eu.cell().isSplitting());
        TestCluster.await(List.of(TestCluster.tap(eu, "p", own.element(), false)));

        assertThat(eu.reads().registers(List.of(foreign)).get(0).isNone()).isTrue();
        assertThat(eu.reads().counterEntries(Subject.post("p")).count()).isZero();
        assertThat(notified).containsExactly(own);
    }

    @Test
    void largePostIsCountedBeforeItsFirstRead() throws Exception {
        Node eu = cluster.bootstrap(cluster.config("eu").with("cell", "a").with("spread", "2"));
        like(eu, "large", users(LOWER, 1_300));
        like(eu, "large", users(UPPER, 1_300));

        TestCells.proposeSplit(eu, "b");

        await().until(() -> eu.reads().publishedEntries(Subject.post("large")) != null);
        assertThat(TestCluster.count(eu, "large")).isEqualTo(1_300);
    }

    @Test
    void commitWithFailedSyncIsCountedAfterTheDiskRecovers() throws Exception {
        Node eu = cluster.bootstrap(cluster.config("eu").with("cell", "a").with("store-retry", "100ms"));
        Faults faults = eu.faults().orElseThrow();
        List<String> users = users(LOWER, 2);
        TestCells.proposeSplit(eu, "b");
        like(eu, "p", users.subList(0, 1));
        assertThat(TestCluster.count(eu, "p")).isOne();

        // One tap keeps the disk busy. The next one is written meanwhile, and its sync fails.
        faults.putDiskFault(new DiskFault(500, false));
        CompletableFuture<WriteResult> last = null;
        for (RegisterKey key : List.of(RegisterKey.like("q", users.get(0)), RegisterKey.like("p", users.get(1)))) {
            last = TestCluster.tap(eu, key.subject().id(), key.element(), true);
            await().until(() ->
                    eu.reads().registers(List.of(key)).get(0).register().present());
        }
        faults.putDiskFault(new DiskFault(0, true));
        await().until(last::isDone);
        faults.putDiskFault(DiskFault.NONE);

        await().ignoreExceptions().untilAsserted(() -> like(eu, "p", users.subList(1, 2)));
        await().until(() -> TestCluster.count(eu, "p") == 2);
    }
}
