package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.http.auth.DevelopmentToken;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every {@link Attack} at once, each from its own addresses, against processes with the smallest heap that we
 * ship. Meanwhile, an honest client at another address must be served. {@code -Dabuse.addresses=N} multiplies the
 * attackers. The test needs the machine's CPU for itself, so no other class runs beside it.
 */
@Slow
@Tag("exclusive")
class AbuseTest {
    private static final String HOST = "127.0.0.1";
    private static final int ADDRESSES_PER_ATTACK = Integer.getInteger("abuse.addresses", 1);
    private static final int ROUNDS_MAX = 30;
    private static final long ROUND_MILLIS = 3_000;
    private static final int HONEST_CLIENTS = 3;
    private static final int HONEST_REQUESTS = 1_200;

    /** An honest request that takes longer counts as starved, which is a denial of service. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String[] SIGNS_OF_FAILURE = {".OutOf", "ERROR", "\tat "};

    /** The Helm chart's smallest pod. This variable overrides the JVM's command line. */
    private static final List<String> SMALL = List.of(
            "env",
            "_JAVA_OPTIONS=-Xmx256m -XX:-UseSerialGC -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError"
                    + " -XX:ActiveProcessorCount=2"
                    + " -Dio.netty.maxDirectMemory=" + (48 << 20));

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Attacker> attackers = new ArrayList<>();
    private final CountDownLatch over = new CountDownLatch(1);
    private final int redisPort = NodeProcess.freePort(HOST);
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong slowestNanos = new AtomicLong();
    private volatile HttpClient client = newClient();
    private List<String> access;
    private NodeProcess node;

    @TempDir
    Path home;

    @BeforeEach
    void configure() throws IOException {
        access = List.of(
                "--auth=jwt,visitor",
                "--jwt-secret-file=" + Files.writeString(home.resolve("secret"), "s".repeat(32)),
                "--visitor-key-file=" + Files.writeString(home.resolve("key"), "v".repeat(32)),
                "--drain-notice=0ms",
                // One address prepares all large comments.
                "--rate-comments=0");
        // One attacker's token stands for any number of visitors.
        node = new NodeProcess(home, "us")
                .with(access.toArray(String[]::new))
                .with("--rate-views=0")
                .wrappedIn(SMALL.toArray(String[]::new));
    }

    @AfterEach
    void stop() throws IOException {
        stopAttacks();
        node.close();
    }

    @Test
    void nodeServesAnHonestClientDuringAllAttacks() throws Exception {
        node.with("--redis=" + HOST + ":" + redisPort).start(List.of());
        node.awaitReady();

        attack(node.url(), node.adminUrl(), node::requireAlive);

        assertThat(send("GET", node.adminUrl() + "/v1/admin/health", "", "").body())
                .contains("LikewiseAddressShareExceeded");
        assertThat(node.output()).doesNotContain(SIGNS_OF_FAILURE);
    }

    @Test
    void gatewayServesAnHonestClientDuringAllAttacks() throws Exception {
        String http = HOST + ":" + NodeProcess.freePort(HOST);
        String admin = HOST + ":" + NodeProcess.freePort(HOST);
        List<String> command = new ArrayList<>(List.of("gateway", "--region=us", "--http=" + http, "--admin=" + admin));
        command.addAll(List.of("--redis=" + HOST + ":" + redisPort, "--cell-url=main=" + node.adminUrl()));
        command.add("--features=all");
        command.addAll(access);
        node.start(List.of());
        try (ChildProcess gateway = ChildProcess.run(home.resolve("gateway.log"), SMALL, command)) {
            gateway.awaitLine("ready", 1);

            attack("http://" + http, "http://" + admin, () -> {
                gateway.requireAlive();
                node.requireAlive();
            });

            assertThat(send("GET", "http://" + admin + "/v1/admin/status", "", "")
                            .body())
                    .contains("exceeds its share");
            assertThat(gateway.output() + node.output()).doesNotContain(SIGNS_OF_FAILURE);
        }
    }

    private void attack(String url, String adminUrl, Runnable requireAlive) throws Exception {
        await().until(() -> send("GET", adminUrl + "/readyz", "", "").statusCode() == 200);
        addLargeComments(url);
        behaveHonestly(url, "before", 60);
        assertThat(failures).as("without an attack").isEmpty();
        occupyEverythingFromOneNetwork(url, adminUrl);
        fillMemory(url, adminUrl);

        AtomicInteger completeRounds = new AtomicInteger();
        List<Future<?>> running = startAttacks(URI.create(url), completeRounds);

        List<Future<?>> honest = new ArrayList<>();
        for (int i = 0; i < HONEST_CLIENTS; i++) {
            String name = "honest-" + i;
            honest.add(threads.submit(() -> behaveHonestly(url, name, HONEST_REQUESTS / HONEST_CLIENTS)));
        }
        for (Future<?> one : honest) {
            one.get();
        }
        requireAlive.run();
        String metrics = send("GET", adminUrl + "/metrics", "", "").body();
        stopAttacks();
        for (Future<?> attack : running) {
            attack.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        System.out.printf(
                "%d rounds of attacks; %d failures; slowest response %d ms%n",
                completeRounds.get(), failures.size(), TimeUnit.NANOSECONDS.toMillis(slowestNanos.get()));
        failures.forEach(System.out::println);
        metrics.lines()
                .filter(line -> line.startsWith("likewise_budget") || line.startsWith("jvm_memory_used"))
                .forEach(System.out::println);

        assertThat(failures).hasSizeLessThanOrEqualTo(HONEST_REQUESTS / 100);
        List<String> serverErrors = metrics.lines()
                .filter(line ->
                        line.matches("likewise_http_request_duration_seconds_count.*route=\"/v1/.*status=\"5.*"))
                .toList();
        serverErrors.forEach(System.out::println);
        node.output().lines().filter(line -> line.contains("was paused")).forEach(System.out::println);
        assertThat(serverErrors.stream()
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .sum())
                .as("rejections of attackers must not look like failures of the server")
                .isLessThanOrEqualTo(HONEST_REQUESTS / 100.0);
        // Otherwise the attacks would have been too weak to prove anything.
        for (String resource :
                List.of("connections", "request_bytes", "body_bytes", "response_bytes", "subscriptions")) {
            assertThat(metrics)
                    .containsPattern("rejections_total\\{cause=\"share\",resource=\"" + resource + "\"} [1-9]");
        }
        await().untilAsserted(() -> assertThat(
                        send("GET", adminUrl + "/metrics", "", "").body().lines())
                .filteredOn(line ->
                        line.startsWith("likewise_budget_used") && !line.matches(".*\"(connections|view_bytes)\".*"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0") || line.endsWith(" 0")));
    }

    /** The addresses keep what they get for the rest of the test, so every later client has to displace them. */
    private void occupyEverythingFromOneNetwork(String url, String adminUrl) throws Exception {
        String stream = "/v1/likes/stream?posts="
                + IntStream.range(0, 200).mapToObj(i -> "held-" + i).collect(Collectors.joining(","));
        for (int host = 1; host <= 36; host++) {
            Attacker attacker = newAttacker("127.67.0." + host, URI.create(url));
            attacker.send(5, Attacker.ascii("GET " + stream + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
        }
        await().until(() -> budgetMetric(adminUrl, "used{", "subscriptions") > 32_768 - 200);
        attackers.forEach(attacker -> attacker.send(230));
        await().until(() -> {
            // Takes whatever the displacement among the attackers has left free.
            attackers.get(0).send(5);
            return budgetMetric(adminUrl, "used{", "connections") == 8_192;
        });

        behaveHonestly(url, "newcomer", 60);
        assertThat(failures).as("while one network holds all connections").isEmpty();
        try (Stream<String> events = newClient()
                .send(HttpRequest.newBuilder(URI.create(url + stream)).build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(events.anyMatch(line -> line.contains("held-199")))
                    .as("a newcomer receives counts")
                    .isTrue();
        }
    }

    /** An attacker that has the event loop to itself takes memory much faster than one of twenty. */
    private void fillMemory(String url, String adminUrl) throws IOException {
        for (var attack : List.of(
                Map.entry(Attack.UNREAD_COMMENT_PAGES, "response_bytes"),
                Map.entry(Attack.UNFINISHED_BODIES, "body_bytes"),
                Map.entry(Attack.UNFINISHED_HEADS, "request_bytes"))) {
            attack.getKey().run(newAttacker("127.68." + attackers.size() + ".1", URI.create(url)));
            await(attack.getValue())
                    .until(() -> budgetMetric(adminUrl, "rejections_total{cause=\"share\",", attack.getValue()) > 0);
        }
    }

    private double budgetMetric(String adminUrl, String start, String resource) throws Exception {
        String prefix = "likewise_budget_" + start + "resource=\"" + resource + "\"} ";
        return send("GET", adminUrl + "/metrics", "", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .sum();
    }

    private Attacker newAttacker(String address, URI url) throws IOException {
        Attacker attacker = new Attacker(
                address,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), url.getPort()),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), redisPort),
                token(address));
        attackers.add(attacker);
        return attacker;
    }

    private void addLargeComments(String url) throws Exception {
        String quotes = "{\"text\":\"" + "\\\"".repeat(10_000) + "\"}";
        for (int i = 0; i < 3 * Attack.LARGE_POSTS; i++) {
            String post = "large-" + (i < 2 * Attack.LARGE_POSTS ? i / 2 : 0);
            HttpResponse<String> response =
                    send("POST", url + "/v1/posts/" + post + "/comments", "author-" + i, quotes);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        }
    }

    private List<Future<?>> startAttacks(URI url, AtomicInteger completeRounds) throws IOException {
        List<Future<?>> running = new ArrayList<>();
        for (Attack attack : Attack.values()) {
            for (int i = 0; i < ADDRESSES_PER_ATTACK; i++) {
                Attacker attacker = newAttacker("127.66." + running.size() + ".1", url);
                // The attacks overlap, because each keeps its connections for a whole round.
                long offsetMillis = ROUND_MILLIS * running.size() / Attack.values().length / ADDRESSES_PER_ATTACK;
                running.add(threads.submit(() -> {
                    over.await(offsetMillis, TimeUnit.MILLISECONDS);
                    for (int round = 0; round < ROUNDS_MAX && over.getCount() > 0; round++) {
                        try (attacker) {
                            attack.run(attacker);
                            completeRounds.incrementAndGet();
                            over.await(ROUND_MILLIS, TimeUnit.MILLISECONDS);
                        } catch (InterruptedException stopped) {
                            break;
                        }
                    }
                    return null;
                }));
            }
        }
        return running;
    }

    private void stopAttacks() throws IOException {
        over.countDown();
        threads.shutdownNow();
        for (Attacker attacker : attackers) {
            attacker.close();
        }
    }

    private Void behaveHonestly(String url, String name, int requests) throws InterruptedException {
        for (int i = 0; i < requests; i++) {
            if (i % 30 == 0) {
                // New connections must be accepted too.
                client = newClient();
            }
            long start = System.nanoTime();
            honestRequest(url, name + "-" + i / 3, i).ifPresent(failures::add);
            slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
            // All honest clients together stay within the rate limits, and outlast several rounds of attacks.
            over.await(40, TimeUnit.MILLISECONDS);
        }
        return null;
    }

    /** Returns why the request has failed. */
    private Optional<String> honestRequest(String url, String user, int number) throws InterruptedException {
        String post = "post-" + number / 3 % 10;
        try {
            HttpResponse<String> response = switch (number % 3) {
                case 0 -> send("POST", url + "/v1/posts/" + post + "/likes", user, "");
                case 1 -> send("GET", url + "/v1/posts/" + post + "/likes", user, "");
                default -> send("GET", url + "/v1/likes?with=comments&posts=large-1," + post, user, "");
            };
            return response.statusCode() < 300 ? Optional.empty() : Optional.of(response.body());
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    private HttpResponse<String> send(String method, String url, String user, String json)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .header("Content-Type", "application/json");
        if (!user.isEmpty()) {
            request.header("Authorization", "Bearer " + token(user));
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpClient newClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private String token(String user) throws IOException {
        return new DevelopmentToken(
                        user, List.of(), Optional.empty(), Optional.empty(), Instant.now(), Duration.ofHours(1))
                .signed(home.resolve("secret"));
    }
}
