package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.gateway.Bounds.Sample;
import dev.likewise.node.gateway.Bounds.Tap;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays real taps through the gateways of two regions to two cells, while one cell splits. Every count in a tap's
 * response, a page or a stream must be within {@link Bounds}, and at the end every post must be correct in every
 * region.
 *
 * <p>By default it replays a few thousand taps. {@code docs/internals/testing.md} describes the long version, which
 * also checks the latency.
 */
@Timeout(900)
@Slow
class TraceAcrossSplitTest {
    /** Taps per second. */
    private static final int RATE = Integer.getInteger("trace.rate", 100);
    /** The first taps are sent as fast as possible, and reach all nodes before anything is checked. */
    private static final int FIRST_TAPS = Integer.getInteger("trace.first", 2_000);
    /** How long taps are sent before the new nodes join. */
    private static final int SECONDS_BEFORE = Integer.getInteger("trace.seconds", 2);
    /** Whether the rest of the trace is replayed after the split. */
    private static final boolean WHOLE = Boolean.getBoolean("trace.whole");
    /** Whether the machine is idle enough for the latency to be checked. */
    private static final boolean QUIET = Boolean.getBoolean("trace.quiet");
    /** Covers the gateway's cache, one tick of a stream, and replication. A busy machine needs much more. */
    private static final Duration LAG = Duration.ofSeconds(QUIET ? 3 : 20);
    /** A split may cost a user one retry. On a busy machine, nodes also reject taps of unknown age. */
    private static final int RETRIES_MAX = QUIET ? 1 : 10;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> REGIONS = List.of("us", "eu");
    private static final int LANES = 32;
    private static final int PAGE_POSTS = 20;
    private static final int STREAMED_POSTS = 10;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path dir;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Gateway> gateways = new ArrayList<>();
    /** The taps of one user on one post share a lane, so they keep their order. */
    private final List<ExecutorService> lanes =
            Stream.generate(Executors::newSingleThreadExecutor).limit(LANES).toList();

    private final ScheduledExecutorService others = Executors.newScheduledThreadPool(4);
    private final Queue<Tap> taps = new ConcurrentLinkedQueue<>();
    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final AtomicInteger retries = new AtomicInteger();
    private List<String> lines;
    private final AtomicInteger played = new AtomicInteger();

    @AfterEach
    void stop() {
        others.shutdownNow();
        lanes.forEach(ExecutorService::shutdownNow);
    }

    @Test
    void noCountIsWrongAndNoResponseIsLostDuringASplit() throws Exception {
        lines = Files.readAllLines(Prerequisites.trace("polis-likes.csv")).stream()
                .skip(1)
                .toList();
        try (TestCells cells = new TestCells(dir)) {
            TestCluster a = cells.cell("a", TraceAcrossSplitTest::withQuickShutdown, "us", "eu");
            TestCluster b = cells.cell("b", TraceAcrossSplitTest::withQuickShutdown, "us", "eu");
            REGIONS.forEach(region -> gateways.add(cells.gateway(region)));
            play(Integer.MAX_VALUE, () -> played.get() == FIRST_TAPS);
            a.awaitConverged();
            b.awaitConverged();
            long settled = System.nanoTime();
            // The gateways' caches may still have older parts.
            awaitCorrectCounts(new Bounds(taps, settled).atTheEnd());
            samples.clear();

            List<Map<String, Long>> streams =
                    gateways.stream().map(this::stream).toList();
            Future<?> reader = others.scheduleWithFixedDelay(this::readPages, 0, 100, TimeUnit.MILLISECONDS);
            List<Long> before = play(RATE, () -> played.get() == FIRST_TAPS + RATE * SECONDS_BEFORE);
            Future<List<Node>> joined = others.submit(() -> join(a));
            List<Long> joining = play(RATE, joined::isDone);
            long began = System.nanoTime();
            Future<?> split = others.submit(() -> split(a, joined.get()));
            List<Long> during = play(RATE, split::isDone);
            split.get();
            long ended = System.nanoTime();
            int last = played.get() + RATE;
            play(WHOLE ? Integer.MAX_VALUE : RATE, () -> !WHOLE && played.get() == last);
            if (!reader.cancel(false)) {
                reader.get();
            }

            Bounds bounds = new Bounds(taps, settled);
            List<Sample> wrong =
                    samples.stream().filter(one -> !bounds.allows(one, LAG)).toList();
            System.out.printf(
                    "TraceAcrossSplitTest: %,d taps, %d retries, %,d counts read, %d wrong; the split took %.1f s;"
                            + " p99 of taps at %d a second: %.1f ms before, %.1f ms while nodes join, %.1f ms during%n",
                    played.get(),
                    retries.get(),
                    samples.size(),
                    wrong.size(),
                    (ended - began) / 1e9,
                    RATE,
                    p99Millis(before),
                    p99Millis(joining),
                    p99Millis(during));
            assertThat(taps).hasSize(played.get());
            assertThat(wrong.stream().limit(20)).as("counts out of bounds").isEmpty();
            assertBoundsDetectAMissingHalf(bounds, settled, began, ended);
            assertCorrectEverywhere(bounds, streams, Map.of("a", nodes(a), "b", nodes(b), "c", joined.get()));
            if (QUIET) {
                assertThat(p99Millis(during)).isLessThanOrEqualTo(2 * p99Millis(before));
            }
        }
    }

    private static NodeConfig withQuickShutdown(NodeConfig config) {
        return config.with("drain-timeout", "200ms");
    }

    private static List<Node> nodes(TestCluster cell) {
        return REGIONS.stream().map(cell::get).toList();
    }

    private static List<Node> join(TestCluster cell) {
        List<Node> added = REGIONS.stream()
                .map(region -> cell.start(
                        withQuickShutdown(cell.config(region, region + "-2")).with("cell", "c")))
                .toList();
        await().until(() ->
                added.stream().allMatch(node -> node.view().notReady().isEmpty()));
        return added;
    }

    /** Returns once all nodes have dropped the other half, and serve counts from their counter entries again. */
    private static Void split(TestCluster cell, List<Node> added) {
        List<String> urls = added.stream().map(TestCells::adminUrl).toList();
        // A node rejects the split until it has seen that the new nodes have caught up.
        await().ignoreExceptions()
                .untilAsserted(() -> cell.get("us")
                        .splits()
                        .split("c", urls)
                        .toCompletableFuture()
                        .join());
        await().until(() -> Stream.concat(nodes(cell).stream(), added.stream())
                .allMatch(node ->
                        node.cell().map().cells().size() == 3 && !node.cell().isSplitting()));
        return null;
    }

    /**
     * Replays the next taps of the trace, and waits for their responses.
     *
     * @return the latency of each in nanoseconds, measured from when the tap was due, so that stalls are included
     */
    private List<Long> play(int perSecond, BooleanSupplier enough) throws Exception {
        List<Future<Long>> responses = new ArrayList<>();
        long start = System.nanoTime();
        for (; played.get() < lines.size() && !enough.getAsBoolean(); played.incrementAndGet()) {
            long due = start + TimeUnit.SECONDS.toNanos(responses.size()) / perSecond;
            LockSupport.parkNanos(due - System.nanoTime());
            String[] fields = lines.get(played.get()).split(",", -1);
            responses.add(lanes.get(Math.floorMod(Objects.hash(fields[1], fields[2]), LANES))
                    .submit(() -> tap(fields[1], fields[2], fields[3].equals("like")) - due));
        }
        List<Long> nanos = new ArrayList<>();
        for (Future<Long> response : responses) {
            nanos.add(response.get());
        }
        return nanos;
    }

    /** A user stays in one region, and retries after a 503. Returns the time of the response. */
    private long tap(String user, String post, boolean like) throws Exception {
        Gateway gateway = gateways.get(Math.floorMod(user.hashCode(), gateways.size()));
        HttpRequest request = request(gateway, "/v1/posts/" + post + "/likes?user=" + user)
                .method(like ? "POST" : "DELETE", HttpRequest.BodyPublishers.noBody())
                .build();
        long sent = System.nanoTime();
        JsonNode response = send(request);
        long responded = System.nanoTime();
        assertThat(response.get("liked").asBoolean()).isEqualTo(like);
        taps.add(new Tap(user, post, like, sent, responded));
        samples.add(new Sample("tap", post, response.get("count").asLong(), sent, responded));
        return responded;
    }

    private static HttpRequest.Builder request(Gateway gateway, String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + gateway.httpAddress().getPort() + path))
                .timeout(TIMEOUT);
    }

    private JsonNode send(HttpRequest request) {
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            for (int i = 0; i < RETRIES_MAX && response.statusCode() == 503; i++) {
                retries.incrementAndGet();
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(
                        response.headers().firstValueAsLong("Retry-After").orElse(1)));
                response = http.send(request, HttpResponse.BodyHandlers.ofString());
            }
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
            return JSON.readTree(response.body());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(request.toString(), e);
        }
    }

    /** Reads the posts of random earlier taps, in each region. */
    private void readPages() {
        List<String> posts = ThreadLocalRandom.current()
                .ints(PAGE_POSTS, 0, played.get())
                .mapToObj(line -> lines.get(line).split(",", -1)[2])
                .distinct()
                .toList();
        for (Gateway gateway : gateways) {
            long began = System.nanoTime();
            Map<String, Long> page = counts(gateway, posts);
            long ended = System.nanoTime();
            page.forEach((post, count) -> samples.add(new Sample("page", post, count, began, ended)));
        }
    }

    private Map<String, Long> counts(Gateway gateway, List<String> posts) {
        Map<String, Long> counts = new HashMap<>();
        for (int from = 0; from < posts.size(); from += PAGE_POSTS) {
            List<String> some = posts.subList(from, Math.min(posts.size(), from + PAGE_POSTS));
            JsonNode page = send(request(gateway, "/v1/likes?posts=" + String.join(",", some))
                    .build());
            some.forEach(post ->
                    counts.put(post, page.at("/posts/" + post + "/count").asLong(-1)));
        }
        return counts;
    }

    /** Watches the posts of the next taps, and returns their latest counts. */
    private Map<String, Long> stream(Gateway gateway) {
        String posts = lines.stream()
                .skip(played.get())
                .map(line -> line.split(",", -1)[2])
                .distinct()
                .limit(STREAMED_POSTS)
                .collect(Collectors.joining(","));
        Stream<String> events = http.sendAsync(
                        request(gateway, "/v1/likes/stream?posts=" + posts).build(),
                        HttpResponse.BodyHandlers.ofLines())
                .join()
                .body();
        Map<String, Long> newest = new ConcurrentHashMap<>();
        others.submit(() -> events.filter(line -> line.startsWith("data: ")).forEach(line -> {
            JsonNode data = TestJson.tree(line.substring("data: ".length()));
            long now = System.nanoTime();
            samples.add(new Sample(
                    "stream",
                    data.required("post").textValue(),
                    data.required("count").longValue(),
                    now,
                    now));
            newest.put(data.required("post").textValue(), data.required("count").longValue());
        }));
        return newest;
    }

    /** Asserts that the bounds are tight enough to reject a count that omits the moved users or includes them twice. */
    private void assertBoundsDetectAMissingHalf(Bounds bounds, long settled, long began, long ended) {
        UserRange moved = gateways.get(0).map().rangeOf("c");
        List<Sample> meanwhile = samples.stream()
                .filter(one -> one.ended() - began > 0 && one.began() - ended < 0)
                .toList();
        for (int sign : new int[] {-1, 1}) {
            assertThat(meanwhile).anyMatch(one -> {
                long half = bounds.count(
                        one.post(),
                        tap -> tap.responded() - settled < 0 && moved.contains(UserRange.positionOf(tap.user())));
                return !bounds.allows(one.plus(sign * half), LAG);
            });
        }
    }

    private void assertCorrectEverywhere(
            Bounds bounds, List<Map<String, Long>> streams, Map<String, List<Node>> cells) {
        Map<String, Long> expected = bounds.atTheEnd();
        awaitCorrectCounts(expected);
        await().untilAsserted(() -> assertThat(streams).allSatisfy(newest -> {
            assertThat(newest).hasSize(STREAMED_POSTS);
            assertThat(expected).containsAllEntriesOf(newest);
        }));
        cells.forEach((cell, nodes) -> {
            UserRange range = gateways.get(0).map().rangeOf(cell);
            for (String post : expected.keySet()) {
                long own = bounds.count(post, tap -> range.contains(UserRange.positionOf(tap.user())));
                assertThat(nodes)
                        .allSatisfy(node -> assertThat(TestCluster.count(node, post))
                                .as("%s in cell %s", post, cell)
                                .isEqualTo(own));
            }
        });
    }

    private void awaitCorrectCounts(Map<String, Long> expected) {
        for (Gateway gateway : gateways) {
            await().untilAsserted(() ->
                    assertThat(counts(gateway, List.copyOf(expected.keySet()))).isEqualTo(expected));
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT);
    }

    private static double p99Millis(List<Long> nanos) {
        return nanos.stream()
                        .sorted()
                        .skip(nanos.size() * 99L / 100)
                        .findFirst()
                        .orElse(0L)
                / 1e6;
    }
}
