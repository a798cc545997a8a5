package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node whose store is several times as large as its caches. Each post begins with one like. */
@Slow
class SlowDiskTest {
    private static final int POSTS = 200_000;
    private static final int PIPELINE = 1_000;
    private static final String USER = "X-User-Id";
    private static final String STALLED = "the disk has not responded";

    private final int redisPort = NodeProcess.freePort("127.0.0.1");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final LikeClient client = new LikeClient();
    private final SplittableRandom random = new SplittableRandom(1);

    @TempDir
    private Path home;

    private SlowDisk disk;
    private NodeProcess node;

    /** Long and incompressible, so that few posts fill the caches. */
    private static String post(int number) {
        return new SplittableRandom(number).longs(2).mapToObj(Long::toHexString).collect(Collectors.joining());
    }

    @BeforeEach
    void fillAndRestart() throws Exception {
        disk = new SlowDisk(home);
        node = newNode().with("--redis=127.0.0.1:" + redisPort);
        start();
        for (int first = 0; first < POSTS; first += PIPELINE) {
            assertThat(redis(IntStream.range(first, first + PIPELINE)
                            .mapToObj(i -> "SADD " + post(i) + " first")
                            .toList()))
                    .containsOnly(":1");
        }
        node.stop();
        start();
    }

    private NodeProcess newNode() {
        return new NodeProcess(home, "us")
                .with(LenientSettings.forNode())
                .with("--memory-budget=8MiB")
                .wrappedIn(disk.wrapper().toArray(String[]::new));
    }

    private void start() {
        node.start(List.of());
        node.awaitReady();
        await().until(() -> client.like(node.url(), "hot", "first"));
    }

    @AfterEach
    void stop() {
        disk.delay(Duration.ZERO, Duration.ZERO);
        node.close();
    }

    /** Sends commands as one pipeline, and returns their replies. */
    private List<String> redis(List<String> commands) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), redisPort)) {
            socket.getOutputStream().write((String.join("\r\n", commands) + "\r\n").getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .limit(commands.size())
                    .toList();
        }
    }

    @Test
    void pipelinedTapsKeepTheirOrderAndAreReadBackAndSurviveAKill() throws Exception {
        disk.delay(Duration.ofMillis(3), SlowDisk.SYNC);
        long readsBefore = disk.reads();
        Set<String> unliked = new HashSet<>();
        Set<String> tapped = new HashSet<>();
        for (int round = 0; round < 20; round++) {
            List<String> commands = new ArrayList<>();
            List<String> expected = new ArrayList<>();
            List<String> posts =
                    random.ints(100, 0, POSTS).mapToObj(SlowDiskTest::post).toList();
            while (commands.size() < PIPELINE) {
                String post = posts.get(random.nextInt(posts.size()));
                if (random.nextInt(50) == 0) {
                    commands.add("SCARD " + post);
                    expected.add(unliked.contains(post) ? ":0" : ":1");
                } else {
                    boolean like = unliked.remove(post) || !unliked.add(post);
                    commands.add((like ? "SADD " : "SREM ") + post + " first");
                    expected.add(":1");
                    tapped.add(post);
                }
            }
            assertThat(redis(commands)).isEqualTo(expected);
        }
        assertThat(disk.reads() - readsBefore).isGreaterThan(tapped.size());

        node.kill();
        disk.delay(SlowDisk.READ, SlowDisk.SYNC);
        start();

        assertThat(redis(tapped.stream().map(post -> "SCARD " + post).toList()))
                .isEqualTo(tapped.stream()
                        .map(post -> unliked.contains(post) ? ":0" : ":1")
                        .toList());
    }

    @Test
    void stalledDiskIsReportedBoundsThreadsAndLeavesCachedCountsReadable() throws Exception {
        assertThat(client.count(node.url(), "hot")).contains(1L);
        int threads = threads();

        disk.delay(Duration.ofHours(1), Duration.ZERO);
        List<CompletableFuture<HttpResponse<String>>> cold = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            cold.add(send("GET", page(20), USER, "reader"));
            cold.add(send("POST", "/v1/posts/" + post(i) + "/likes", USER, "user-" + i));
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> health().contains(STALLED));
        assertThat(client.count(node.url(), "hot")).contains(1L);
        assertThat(threads() - threads).isBetween(64, 120);

        disk.delay(Duration.ZERO, Duration.ZERO);
        assertThat(cold).allMatch(response -> response.join().statusCode() / 100 == 2);
        assertThat(client.count(node.url(), post(299))).contains(2L);
        await().until(() -> !health().contains(STALLED));
    }

    @Test
    void stalledScanIsReported() {
        disk.delay(Duration.ofHours(1), Duration.ZERO);
        for (int i = 0; i < 3; i++) {
            var unused = send("GET", "/v1/posts/" + post(i) + "/likers", USER, "reader");
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> health().contains(STALLED));
    }

    @Test
    void stalledSyncIsReportedAndFurtherLikesAreRejectedAtOnce() throws Exception {
        disk.delay(Duration.ZERO, Duration.ofHours(1));
        var waiting = send("POST", "/v1/posts/hot/likes", USER, "early");

        await().atMost(Duration.ofMinutes(1)).until(() -> health().contains(STALLED));
        assertThat(client.ask(node.adminUrl() + "/readyz?for=writes", "").status())
                .isEqualTo(503);
        assertThat(send("POST", "/v1/posts/hot/likes", USER, "late").join().body())
                .contains("not-writable", STALLED);
        assertThat(client.count(node.url(), "hot")).contains(1L);

        disk.delay(Duration.ZERO, Duration.ZERO);
        assertThat(waiting.join().statusCode()).isEqualTo(201);
        await().until(() -> client.like(node.url(), "hot", "late"));
        assertThat(client.count(node.url(), "hot")).contains(3L);
    }

    @Test
    void coldPagesOfOneClientDoNotStarveThoseOfAnother() throws Exception {
        // Without authentication, all callers count as one back end.
        node.stop();
        Files.move(home.resolve("us-1.log"), home.resolve("first.log"));
        Path key = Files.writeString(home.resolve("visitor.key"), "k".repeat(32));
        node = newNode().with("--auth=visitor", "--visitor-key-file=" + key, "--trusted-proxies=127.0.0.1/32");
        node.start(List.of());
        node.awaitReady();
        disk.delay(Duration.ofMillis(20), Duration.ZERO);
        List<CompletableFuture<HttpResponse<String>>> flood = IntStream.range(0, 100)
                .mapToObj(i -> send("GET", page(200), "X-Forwarded-For", "10.1.0.1"))
                .toList();
        CompletableFuture.anyOf(flood.toArray(CompletableFuture[]::new)).join();

        assertThat(send("GET", page(20), "X-Forwarded-For", "10.2.0.1").join().statusCode())
                .isEqualTo(200);
        assertThat(flood).filteredOn(CompletableFuture::isDone).hasSizeLessThan(flood.size() / 2);
    }

    private String page(int posts) {
        return random.ints(posts, 0, POSTS)
                .mapToObj(SlowDiskTest::post)
                .collect(Collectors.joining(",", "/v1/likes?posts=", ""));
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path, String header, String value) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create(node.url() + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .header(header, value)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private String health() throws InterruptedException {
        return client.ask(node.adminUrl() + "/v1/admin/health", "").body();
    }

    private int threads() {
        return new File("/proc/" + node.pid() + "/task").list().length;
    }
}
