package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.gateway.Bounds.Reading;
import dev.likewise.node.gateway.Bounds.Tap;
import dev.likewise.node.json.JsonObject;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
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
 * Real taps go through the gateways of two regions to two cells, while one cell divides. Each count that a tap, a page
 * or a stream shows meanwhile must be within {@link Bounds}. At the end each post is right in each region.
 *
 * <p>The default plays a few thousand taps. {@code docs/testing.md} has the long form, which also judges the latency.
 */
@Timeout(900)
@Slow
class TraceAcrossDivisionTest {
    /** Taps a second. */
    private static final int RATE = Integer.getInteger("trace.rate", 100);
    /** The first taps go as fast as they can, and reach all nodes before anything is judged. */
    private static final int FIRST_TAPS = Integer.getInteger("trace.first", 2_000);
    /** How long taps go on before the new nodes join. */
    private static final int SECONDS_BEFORE = Integer.getInteger("trace.seconds", 2);
    /** Whether the rest of the trace follows the division. */
    private static final boolean WHOLE = Boolean.getBoolean("trace.whole");
    /** Whether the machine is so quiet that the latency can be judged. */
    private static final boolean QUIET = Boolean.getBoolean("trace.quiet");
    /** The gateway's cache, a tick of a stream, and the way between regions. A busy machine needs much more. */
    private static final Duration LAG = Duration.ofSeconds(QUIET ? 3 : 20);
    /** A division may cost a user one retry. A busy machine makes nodes refuse taps of unknown age, too. */
    private static final int RETRIES_MAX = QUIET ? 1 : 10;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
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
    private final Queue<Reading> readings = new ConcurrentLinkedQueue<>();
    private final AtomicInteger retries = new AtomicInteger();
    private List<String> lines;
    private final AtomicInteger played = new AtomicInteger();

    @AfterEach
    void stop() {
        others.shutdownNow();
        lanes.forEach(ExecutorService::shutdownNow);
    }

    @Test
    void noCountIsWrongAndNoAnswerIsLostWhileACellDivides() throws Exception {
        lines = Files.readAllLines(Prerequisites.trace("polis-likes.csv")).stream()
                .skip(1)
                .toList();
        try (TestCells cells = new TestCells(dir)) {
            TestCluster a = cells.cell("a", TraceAcrossDivisionTest::patient, "us", "eu");
            TestCluster b = cells.cell("b", TraceAcrossDivisionTest::patient, "us", "eu");
            REGIONS.forEach(region -> gateways.add(cells.gateway(region)));
            play(Integer.MAX_VALUE, () -> played.get() == FIRST_TAPS);
            a.awaitConverged();
            b.awaitConverged();
            long settled = System.nanoTime();
            // The gateways' caches may still have older parts.
            awaitRightCounts(new Bounds(taps, settled).atTheEnd());
            readings.clear();

            List<Map<String, Long>> streams =
                    gateways.stream().map(this::stream).toList();
            Future<?> reader = others.scheduleWithFixedDelay(this::readPages, 0, 100, TimeUnit.MILLISECONDS);
            List<Long> before = play(RATE, () -> played.get() == FIRST_TAPS + RATE * SECONDS_BEFORE);
            Future<List<Node>> joined = others.submit(() -> join(a));
            List<Long> joining = play(RATE, joined::isDone);
            long began = System.nanoTime();
            Future<?> division = others.submit(() -> divide(a, joined.get()));
            List<Long> during = play(RATE, division::isDone);
            division.get();
            long ended = System.nanoTime();
            int last = played.get() + RATE;
            play(WHOLE ? Integer.MAX_VALUE : RATE, () -> !WHOLE && played.get() == last);
            if (!reader.cancel(false)) {
                reader.get();
            }

            Bounds bounds = new Bounds(taps, settled);
            List<Reading> wrong =
                    readings.stream().filter(one -> !bounds.allows(one, LAG)).toList();
            System.out.printf(
                    "TraceAcrossDivisionTest: %,d taps, %d retries, %,d counts read, %d wrong; the division took %.1f s;"
                            + " p99 of taps at %d a second: %.1f ms before, %.1f ms while nodes join, %.1f ms during%n",
                    played.get(),
                    retries.get(),
                    readings.size(),
                    wrong.size(),
                    (ended - began) / 1e9,
                    RATE,
                    p99Millis(before),
                    p99Millis(joining),
                    p99Millis(during));
            assertThat(taps).hasSize(played.get());
            assertThat(wrong.stream().limit(20)).as("counts out of bounds").isEmpty();
            assertAHalfWouldBeNoticed(bounds, settled, began, ended);
            assertRightEverywhere(bounds, streams, Map.of("a", nodes(a), "b", nodes(b), "c", joined.get()));
            if (QUIET) {
                assertThat(p99Millis(during)).isLessThanOrEqualTo(2 * p99Millis(before));
            }
        }
    }

    private static NodeConfig patient(NodeConfig config) {
        return config.with("link-timeout", "20s").with("stop-ship-timeout", "100ms");
    }

    private static List<Node> nodes(TestCluster cell) {
        return REGIONS.stream().map(cell::get).toList();
    }

    private static List<Node> join(TestCluster cell) {
        List<Node> added = REGIONS.stream()
                .map(region ->
                        cell.start(patient(cell.config(region, region + "-2")).with("cell", "c")))
                .toList();
        await().until(() ->
                added.stream().allMatch(node -> node.view().notReady().isEmpty()));
        return added;
    }

    /** Returns when all nodes have dropped the other half, and count by their columns again. */
    private static Void divide(TestCluster cell, List<Node> added) {
        List<String> urls = added.stream().map(TestCells::adminUrl).toList();
        // A node refuses until it has seen that the new nodes have caught up.
        await().ignoreExceptions()
                .untilAsserted(() -> cell.get("us")
                        .divisions()
                        .divide("c", urls)
                        .toCompletableFuture()
                        .join());
        await().until(() -> Stream.concat(nodes(cell).stream(), added.stream())
                .allMatch(node ->
                        node.cell().map().cells().size() == 3 && !node.cell().isDividing()));
        return null;
    }

    /**
     * Plays the next taps of the trace, and waits for their answers.
     *
     * @return the latency of each in nanoseconds. It begins when the tap is due, so a stall cannot hide
     */
    private List<Long> play(int perSecond, BooleanSupplier enough) throws Exception {
        List<Future<Long>> answers = new ArrayList<>();
        long start = System.nanoTime();
        for (; played.get() < lines.size() && !enough.getAsBoolean(); played.incrementAndGet()) {
            long due = start + TimeUnit.SECONDS.toNanos(answers.size()) / perSecond;
            LockSupport.parkNanos(due - System.nanoTime());
            String[] fields = lines.get(played.get()).split(",", -1);
            answers.add(lanes.get(Math.floorMod(Objects.hash(fields[1], fields[2]), LANES))
                    .submit(() -> tap(fields[1], fields[2], fields[3].equals("like")) - due));
        }
        List<Long> nanos = new ArrayList<>();
        for (Future<Long> answer : answers) {
            nanos.add(answer.get());
        }
        return nanos;
    }

    /** A user stays in one region, and tries again after a 503. Returns the time of the answer. */
    private long tap(String user, String post, boolean like) throws Exception {
        Gateway gateway = gateways.get(Math.floorMod(user.hashCode(), gateways.size()));
        HttpRequest request = request(gateway, "/v1/posts/" + post + "/likes?user=" + user)
                .method(like ? "POST" : "DELETE", HttpRequest.BodyPublishers.noBody())
                .build();
        long sent = System.nanoTime();
        JsonNode answer = send(request);
        long answered = System.nanoTime();
        assertThat(answer.get("liked").asBoolean()).isEqualTo(like);
        taps.add(new Tap(user, post, like, sent, answered));
        readings.add(new Reading("tap", post, answer.get("count").asLong(), sent, answered));
        return answered;
    }

    private static HttpRequest.Builder request(Gateway gateway, String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + gateway.httpAddress().getPort() + path))
                .timeout(PATIENCE);
    }

    private JsonNode send(HttpRequest request) {
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            for (int i = 0; i < RETRIES_MAX && answer.statusCode() == 503; i++) {
                retries.incrementAndGet();
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(
                        answer.headers().firstValueAsLong("Retry-After").orElse(1)));
                answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            }
            assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
            return JSON.readTree(answer.body());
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
            page.forEach((post, count) -> readings.add(new Reading("page", post, count, began, ended)));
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

    /** Watches the posts of the next taps. Returns their newest counts. */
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
            JsonObject data = JsonObject.read(line.substring("data: ".length()).getBytes(StandardCharsets.UTF_8));
            long now = System.nanoTime();
            readings.add(new Reading("stream", data.text("post"), data.number("count"), now, now));
            newest.put(data.text("post"), data.number("count"));
        }));
        return newest;
    }

    /** The bounds are tight enough: in the division, they refuse counts that lack the moved users, or have them twice. */
    private void assertAHalfWouldBeNoticed(Bounds bounds, long settled, long began, long ended) {
        UserRange moved = gateways.get(0).map().rangeOf("c");
        List<Reading> meanwhile = readings.stream()
                .filter(one -> one.ended() - began > 0 && one.began() - ended < 0)
                .toList();
        for (int sign : new int[] {-1, 1}) {
            assertThat(meanwhile).anyMatch(one -> {
                long half = bounds.count(
                        one.post(), tap -> tap.answered() - settled < 0 && moved.has(UserRange.positionOf(tap.user())));
                return !bounds.allows(one.plus(sign * half), LAG);
            });
        }
    }

    private void assertRightEverywhere(Bounds bounds, List<Map<String, Long>> streams, Map<String, List<Node>> cells) {
        Map<String, Long> expected = bounds.atTheEnd();
        awaitRightCounts(expected);
        await().untilAsserted(() -> assertThat(streams).allSatisfy(newest -> {
            assertThat(newest).hasSize(STREAMED_POSTS);
            assertThat(expected).containsAllEntriesOf(newest);
        }));
        cells.forEach((cell, nodes) -> {
            UserRange range = gateways.get(0).map().rangeOf(cell);
            for (String post : expected.keySet()) {
                long own = bounds.count(post, tap -> range.has(UserRange.positionOf(tap.user())));
                assertThat(nodes)
                        .allSatisfy(node -> assertThat(TestCluster.count(node, post))
                                .as("%s in cell %s", post, cell)
                                .isEqualTo(own));
            }
        });
    }

    private void awaitRightCounts(Map<String, Long> expected) {
        for (Gateway gateway : gateways) {
            await().untilAsserted(() ->
                    assertThat(counts(gateway, List.copyOf(expected.keySet()))).isEqualTo(expected));
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE);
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
