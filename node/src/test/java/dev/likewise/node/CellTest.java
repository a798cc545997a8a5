package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.engine.Engine;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.testkit.Slow;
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
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Real nodes that are a cell: what they keep of the map, and whose writes they take. */
@Slow
class CellTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final List<String> URLS = List.of("http://127.0.0.1:1");
    private static final CellMap ONE = CellMap.even(Map.of("a", URLS));
    private static final CellMap TWO = CellMap.even(Map.of("a", URLS, "b", URLS));
    private static final UserRange LOWER = TWO.rangeOf("a");
    private static final UserRange UPPER = TWO.rangeOf("b");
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
    void aNodeThatDividesShowsOnlyItsHalf() throws Exception {
        Node eu = cluster.start(
                cluster.config("eu").with("found", "true").with("cell", "a").with("redis", "127.0.0.1:0"));
        like(eu, "p", users(LOWER, 3));
        like(eu, "p", users(UPPER, 20));
        String own = users(LOWER, 1).get(0);
        String foreign = users(UPPER, 1).get(0);

        eu.cell().change(TWO);

        assertThat(call(eu.httpAddress(), "PUT", "/v1/me/likes/p?user=" + own, "")
                        .body())
                .contains("\"count\":3");
        assertThat(eu.reads().members(Subject.post("p"), "", 3))
                .extracting(PresentMember::member)
                .containsExactlyInAnyOrderElementsOf(users(LOWER, 3));
        for (String method : List.of("GET", "PUT")) {
            HttpResponse<String> refused = call(eu.httpAddress(), method, "/v1/me/likes/p?user=" + foreign, "");
            assertThat(refused.statusCode()).isEqualTo(421);
            assertThat(refused.body()).contains("\"map_version\":2");
        }
        String batch = "{\"user\":\"" + foreign + "\",\"post\":\"q\",\"action\":\"like\"}\n";
        assertThat(call(eu.httpAddress(), "POST", "/v1/likes:batch", batch + batch.replace(foreign, own))
                        .body())
                .contains("\"accepted\":1", "\"line\":1", "another cell");
        String line = "{\"user\":\"" + foreign + "\",\"post\":\"q\",\"date_us\":1}\n";
        assertThat(call(eu.adminAddress(), "POST", "/v1/admin/import?dry_run=true", line)
                        .statusCode())
                .isEqualTo(421);
        try (Jedis redis =
                new Jedis("127.0.0.1", eu.redisAddress().orElseThrow().getPort(), (int) LIMIT.toMillis())) {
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
    void aNodeAnswersOnlyForRangesThatItCanCount() throws Exception {
        Node eu = found("a");
        like(eu, "p", users(LOWER, 2));
        like(eu, "p", users(UPPER, 3));
        DatedTaps.write(eu.taps(), List.of(new Dated(RegisterKey.base("p"), 100, HybridTimestamp.ofMicros(1))));
        Function<UserRange, Optional<Long>> count = range -> eu.cell()
                .reads(range)
                .map(reads -> reads.columns(Subject.post("p")).count());
        assertThat(count.apply(LOWER)).isEmpty();

        eu.cell().change(TWO);
        assertThat(count.apply(LOWER)).hasValue(102L);
        assertThat(count.apply(UPPER)).isEmpty();
        assertThat(count.apply(UserRange.ALL)).isEmpty();

        eu.cell().change(TWO.with("b", UserRange.POSITIONS, URLS));
        assertThat(count.apply(UserRange.ALL)).as("after giving up").hasValue(105L);
        like(eu, "p", users(UPPER, 4));
    }

    @Test
    void aCountFromRegistersIsExactWhileTapsCome() throws Exception {
        Node eu = found("a");
        Node us = join("us", "b");
        List<String> posts = IntStream.range(0, 40).mapToObj(n -> "p" + n).toList();
        List<String> lower = users(LOWER, 100);
        List<String> upper = users(UPPER, 60);
        // A member that is away keeps the division from its end.
        join("ap", "a");
        cluster.stop("ap");
        eu.cell().change(TWO);
        await().atMost(LIMIT).until(() -> us.taps().range().equals(UPPER));

        for (String post : posts) {
            // The first read scans while these taps are between their commit and their sync.
            List<CompletableFuture<TapResult>> taps = new ArrayList<>();
            for (String user : lower) {
                taps.add(TestCluster.tap(eu, post, user, true));
            }
            await().pollInSameThread()
                    .pollInterval(Duration.ofNanos(1))
                    .atMost(LIMIT)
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
        DatedTaps.change(eu.taps(), Map.of(RegisterKey.like("p0", lower.get(99)), CountingRule.put(2, Body.NONE)));

        cluster.awaitConverged();
        assertThat(posts).allMatch(post -> TestCluster.count(eu, post) == 70 && TestCluster.count(us, post) == 60);
        assertThat(eu.reads().publishedColumns(Subject.post("p0")).count(2)).isOne();
    }

    @Test
    void anOrderToForgetOutlastsADivision() throws Exception {
        Node eu = found("a");
        like(eu, "p", users(LOWER, 2));
        like(eu, "p", users(UPPER, 3));
        eu.cell().change(TWO);
        List<Erasure> post = List.of(new Erasure(Erasure.Kind.POST, "p"));

        eu.erasures().order(post).toCompletableFuture().join();
        await().atMost(LIMIT).until(() -> TestCluster.count(eu, "p") == 0);
        await().atMost(LIMIT).during(Duration.ofSeconds(2)).until(() -> stateOf(eu, post) == Erasures.State.OPEN);

        eu.cell().change(TWO.with("b", UserRange.POSITIONS, URLS));
        await().atMost(LIMIT).until(() -> stateOf(eu, post) == Erasures.State.REMOVED);
        assertThat(TestCluster.count(eu, "p")).isZero();
    }

    @Test
    void eachHalfCarriesOutAnOrderThatOneOfThemTook() throws Exception {
        Node eu = found("a");
        Node us = join("us", "b");
        like(eu, "p", users(LOWER, 2));
        like(eu, "p", users(UPPER, 3));
        // A member that is away keeps the halves linked.
        join("ap", "a");
        cluster.stop("ap");
        eu.cell().change(TWO);
        await().atMost(LIMIT).until(() -> us.cell().isDividing() && TestCluster.count(us, "p") == 3);
        List<Erasure> post = List.of(new Erasure(Erasure.Kind.POST, "p"));

        eu.erasures().order(post).toCompletableFuture().join();

        await().atMost(LIMIT).until(() -> TestCluster.count(eu, "p") + TestCluster.count(us, "p") == 0);
        join("ap", "a");
        for (Node node : List.of(eu, us)) {
            await().atMost(LIMIT.multipliedBy(3)).until(() -> stateOf(node, post) == Erasures.State.REMOVED);
        }
    }

    private static Erasures.State stateOf(Node node, List<Erasure> order) {
        return node.erasures()
                .look(order)
                .toCompletableFuture()
                .join()
                .erasures()
                .get(0)
                .state();
    }

    /** An unlike whose answer the test can wait for. */
    private static final class Unlike extends PendingTap {
        final CompletableFuture<TapResult> answer = new CompletableFuture<>();

        Unlike(String user) {
            super(TapRequest.plain(RegisterKey.like("p", user), false, TapRequest.Age.now()));
        }

        @Override
        public Executor executor() {
            return Runnable::run;
        }

        @Override
        public void complete(TapResult result, Durability durability) {
            answer.complete(result);
        }

        @Override
        public void fail(String reason) {
            answer.completeExceptionally(new IllegalStateException(reason));
        }
    }

    @Test
    void aTapThatStoodStillBeforeTheMailboxDoesNotPassTheFence() throws Exception {
        Node eu = found("a");
        Engine engine = (Engine) eu.taps();
        like(eu, "p", users(UPPER, 1));
        Unlike late = new Unlike(users(UPPER, 1).get(0));
        // The engine has checked the first tap when it asks for the second one. Both enter the mailbox after that.
        List<Unlike> taps = new AbstractList<>() {
            @Override
            public Unlike get(int index) {
                if (index == 0) {
                    return late;
                }
                eu.cell().change(TWO);
                assertThatCode(engine::awaitFence).doesNotThrowAnyException();
                return new Unlike(users(LOWER, 1).get(0));
            }

            @Override
            public int size() {
                return 2;
            }
        };

        assertThat(engine.submit(taps)).isEqualTo(2);

        assertThatThrownBy(late.answer::join).hasMessageContaining("another cell");
        assertThat(engine.reads().columns(Subject.post("p")).count()).isOne();
    }

    @Test
    void nobodyHearsOfADroppedLikeAsAnUnlike() throws Exception {
        Node eu = found("a");
        Engine engine = (Engine) eu.taps();
        Unlike own = new Unlike(users(LOWER, 1).get(0));
        Unlike foreign = new Unlike(users(UPPER, 1).get(0));
        like(eu, "p", List.of(own.key().member(), foreign.key().member()));
        eu.cell().change(TWO);
        engine.awaitFence();
        List<RegisterKey> told = new CopyOnWriteArrayList<>();
        eu.reads().watch(new Reads.CountWatch() {
            @Override
            public void changed(Subject subject) {}

            @Override
            public void changed(RegisterKey key, boolean present) {
                // The node also writes its phase markers, at any time.
                if (key.subject().relation() == Relation.LIKE) {
                    told.add(key);
                }
            }

            @Override
            public void changedAll() {}
        });

        engine.pastFence().submit(List.of(own, foreign));

        TestCluster.await(List.of(own.answer, foreign.answer));
        assertThat(engine.reads().columns(Subject.post("p")).count()).isZero();
        assertThat(told).containsExactly(own.key());
    }

    @Test
    void aLargePostIsCountedBeforeItsFirstReader() throws Exception {
        Node eu = cluster.start(
                cluster.config("eu").with("found", "true").with("cell", "a").with("spread", "2"));
        like(eu, "large", users(LOWER, 1_300));
        like(eu, "large", users(UPPER, 1_300));

        eu.cell().change(TWO);

        await().atMost(LIMIT).until(() -> eu.reads().publishedColumns(Subject.post("large")) != null);
        assertThat(TestCluster.count(eu, "large")).isEqualTo(1_300);
    }

    @Test
    void aCommitWhoseSyncFailedCountsWhenTheDiskWorksAgain() throws Exception {
        Node eu = cluster.start(
                cluster.config("eu").with("found", "true").with("cell", "a").with("store-retry", "100ms"));
        Faults faults = eu.faults().orElseThrow();
        List<String> users = users(LOWER, 2);
        eu.cell().change(TWO);
        like(eu, "p", users.subList(0, 1));
        assertThat(TestCluster.count(eu, "p")).isOne();

        // One tap keeps the disk busy. The next one is written meanwhile, and its sync fails.
        faults.putDiskFault(new DiskFault(500, false));
        CompletableFuture<TapResult> last = null;
        for (RegisterKey key : List.of(RegisterKey.like("q", users.get(0)), RegisterKey.like("p", users.get(1)))) {
            last = TestCluster.tap(eu, key.subject().id(), key.member(), true);
            await().atMost(LIMIT)
                    .until(() ->
                            eu.reads().registers(List.of(key)).get(0).register().present());
        }
        faults.putDiskFault(new DiskFault(0, true));
        await().atMost(LIMIT).until(last::isDone);
        faults.putDiskFault(DiskFault.NONE);

        await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> like(eu, "p", users.subList(1, 2)));
        await().atMost(LIMIT).until(() -> TestCluster.count(eu, "p") == 2);
    }
}
