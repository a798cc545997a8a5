package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.cells.link.GatewayCounters;
import dev.likewise.node.cells.link.GatewayLinks;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the load that a gateway's viewers and readers put on the cells. {@code docs/internals/testing.md} describes
 * the long version.
 */
@Slow
class ManyReadersTest {
    /** On each of two gateways. */
    private static final int VIEWERS = Integer.getInteger("viewers", 500);

    private static final int READS = 300;
    private static final long CACHE_MILLIS = 500;
    private static final List<String> CELLS = List.of("a", "b");

    @TempDir
    Path dir;

    private final ScheduledExecutorService liker = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong likes = new AtomicLong();
    private TestCells cells;

    @BeforeEach
    void start() {
        cells = new TestCells(dir);
        CELLS.forEach(cell -> cells.cell(cell, "us"));
    }

    @AfterEach
    void stop() {
        liker.shutdownNow();
        cells.close();
    }

    @Test
    void gatewaySubscribesOnceForAllViewersAndItsCrashDoesNotAffectOthers() throws Exception {
        Gateway dies = cells.gateway(cells.config("us"));
        Gateway stays = cells.gateway(cells.config("us"));
        try (Viewers moving = new Viewers(VIEWERS, "hot", dies.httpAddress(), stays.httpAddress());
                Viewers staying = new Viewers(VIEWERS, "hot", stays.httpAddress(), stays.httpAddress())) {
            await().until(() -> moving.seeing(0) + staying.seeing(0) == 2L * VIEWERS);
            awaitSubscriptions(2);
            List<Long> calls = atEachCell(GatewayCounters::calls);
            likeUntil(stays, () -> moving.seeing(0) + staying.seeing(0) == 0 && likes.get() >= 20);
            await().until(() -> moving.seeing(likes.get()) + staying.seeing(likes.get()) == 2L * VIEWERS);
            assertThat(atEachCell(GatewayCounters::calls))
                    .as("calls while the viewers are served")
                    .isEqualTo(calls);

            long began = System.nanoTime();
            AtomicLong back = new AtomicLong();
            Future<?> killed = CompletableFuture.runAsync(dies::stopNow);
            likeUntil(stays, () -> {
                back.set(System.nanoTime());
                return moving.ended.get() == VIEWERS && moving.watching() == VIEWERS;
            });
            killed.get();

            await().until(() -> moving.seeing(likes.get()) + staying.seeing(likes.get()) == 2L * VIEWERS);
            awaitSubscriptions(1);
            assertThat(staying.ended).hasValue(0);
            assertThat(staying.fell).hasValue(0);
            System.out.printf(
                    "ManyReadersTest: %,d viewers were back after %.1f s; the others waited at most %.1f s for a count%n",
                    VIEWERS, (back.get() - began) / 1e9, staying.pauseNanos.get() / 1e9);
        }
    }

    @Test
    void readersCauseOneCallPerCellPerCachePeriod() throws Exception {
        Gateway gateway = cells.gateway(cells.config("us").with("count-cache", CACHE_MILLIS + "ms"));
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest read = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + gateway.httpAddress().getPort() + "/v1/likes?posts=hot,warm,cold"))
                .build();
        List<Long> calls = atEachCell(GatewayCounters::calls);
        List<Long> parts = atEachCell(GatewayCounters::parts);
        AtomicInteger reads = new AtomicInteger();
        long began = System.nanoTime();

        likeUntil(gateway, () -> {
            List<CompletableFuture<HttpResponse<String>>> responses = Stream.generate(
                            () -> http.sendAsync(read, HttpResponse.BodyHandlers.ofString()))
                    .limit(READS / 10)
                    .toList();
            assertThat(responses).allMatch(response -> response.join().statusCode() == 200);
            return reads.addAndGet(responses.size()) >= READS
                    && !responses.get(0).join().body().contains("\"hot\":{\"count\":0,");
        });

        long times = 1 + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) / CACHE_MILLIS;
        for (int cell = 0; cell < CELLS.size(); cell++) {
            // A post has its count, and in its own cell also the flag that hides it.
            UserRange range = gateway.map().rangeOf(CELLS.get(cell));
            long subjects = Stream.of("hot", "warm", "cold")
                    .mapToLong(post -> range.contains(RegisterKey.hideCount(post)) ? 2 : 1)
                    .sum();
            assertThat(atEachCell(GatewayCounters::parts).get(cell) - parts.get(cell))
                    .as("parts requested by %s reads", reads)
                    .isBetween(subjects, subjects * times);
            assertThat(atEachCell(GatewayCounters::calls).get(cell) - calls.get(cell))
                    .isBetween(1L, subjects * times);
        }
    }

    /** New users like the hot post at their cells, so the gateways make no calls for them. */
    private void likeUntil(Gateway gateway, Callable<Boolean> enough) throws Exception {
        Future<?> liking = liker.scheduleWithFixedDelay(
                () -> {
                    String user = "u" + likes.get();
                    String cell =
                            gateway.map().cellOf(UserRange.positionOf(user)).name();
                    TestCluster.tap(cells.get(cell).get("us"), "hot", user, true)
                            .join();
                    likes.incrementAndGet();
                },
                0,
                20,
                TimeUnit.MILLISECONDS);
        await().until(enough);
        assertThat(liking.cancel(false))
                .as("the background likes were still running")
                .isTrue();
        liker.submit(() -> {}).get();
    }

    private void awaitSubscriptions(long each) {
        await().untilAsserted(() ->
                assertThat(atEachCell(GatewayCounters::subscribedPosts)).containsOnly(each));
    }

    private List<Long> atEachCell(Function<GatewayCounters, LongAdder> counter) {
        return CELLS.stream()
                .map(cell -> counter.apply(cells.get(cell)
                                .get("us")
                                .feature(GatewayLinks.class)
                                .counters())
                        .sum())
                .toList();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(2));
    }
}
