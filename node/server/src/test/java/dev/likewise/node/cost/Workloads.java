package dev.likewise.node.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.testing.RawClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The process that {@link CostsTest} runs under strace: a node, and a client that sends one request at a time. */
final class Workloads {
    static final String TRACE = "trace";
    /** The file with the results: "workload.count" and its value. */
    static final String COSTS = "costs.properties";

    private static final int ROUNDS_MIN = 8;
    private static final int ROUNDS_MAX = 100;

    private static final int BATCH_TAPS = 1_000;
    private static final int PIPELINE_TAPS = 32;
    private static final int PAGE_POSTS = 20;
    private static final String POST = "p0";

    /**
     * The node caches its freshness for 100 ms, which is less than the meter may take between two rounds. The first
     * page of a round then pays for computing it, so the following pages share that cost, as they do under load.
     */
    private static final int PAGES_PER_ROUND = 4;

    private final Node node;
    private final CostMeter meter;
    private final RawClient http;
    private final Properties costs = new Properties();
    private int users;
    private int unreadPosts;

    private Workloads(Node node, InputStream trace) {
        this.node = node;
        this.meter = new CostMeter(node, trace);
        this.http = new RawClient(node.httpAddress());
    }

    /** @param arguments the directory for the trace, the results and the node's data */
    public static void main(String[] arguments) throws IOException {
        Path dir = Path.of(arguments[0]);
        try (TestCluster cluster = new TestCluster(dir);
                InputStream trace = Files.newInputStream(dir.resolve(TRACE));
                OutputStream results = Files.newOutputStream(dir.resolve(COSTS))) {
            Node node =
                    cluster.bootstrap(cluster.config("eu").with("writers", "1").with("redis", "127.0.0.1:0"));
            new Workloads(node, trace).measureAll().store(results, null);
        }
    }

    private Properties measureAll() throws IOException {
        try (http;
                RawClient redis = new RawClient(node.redisAddress().orElseThrow())) {
            measure("single", 1, this::like);
            measure("batch", BATCH_TAPS, this::batch);
            measure("pipeline", PIPELINE_TAPS, () -> pipeline(redis, () -> POST));
            measure(
                    "page",
                    PAGES_PER_ROUND,
                    () -> IntStream.range(0, PAGES_PER_ROUND).forEach(i -> page()));
            assertThat(TestCluster.count(node, POST))
                    .as("each tap was a new like")
                    .isEqualTo(users);
            measure("scattered", PIPELINE_TAPS, () -> pipeline(redis, () -> "scattered" + users));

            node.reads().watch(new Waste());
            measure("wasteful", 1, () -> {
                like();
                like();
                like();
            });
        }
        return costs;
    }

    /**
     * Keeps the lowest value of each count, because timers and first uses inflate some rounds, whereas a new cost
     * inflates all of them. A busy machine has fewer undisturbed rounds, so the rounds continue while a count is above
     * its limit.
     */
    private void measure(String workload, int taps, Runnable exchange) throws IOException {
        Map<String, Double> lowest = new HashMap<>();
        int rounds = 0;
        while (rounds < ROUNDS_MIN || (rounds < ROUNDS_MAX && exceedsALimit(workload, lowest))) {
            meter.measure(exchange)
                    .forEach((count, value) -> lowest.merge(count, value.doubleValue() / taps, Math::min));
            rounds++;
        }
        System.out.println(workload + ": " + rounds + " rounds");
        lowest.forEach((count, value) -> costs.setProperty(workload + "." + count, value.toString()));
    }

    private static boolean exceedsALimit(String workload, Map<String, Double> values) {
        return CostLimits.WORKLOADS.contains(workload)
                && CostLimits.COUNTS.stream().anyMatch(count -> values.get(count) > CostLimits.of(workload, count));
    }

    private String newUser() {
        return "u" + users++;
    }

    private void like() {
        http.request("POST", "/v1/posts/" + POST + "/likes", "X-User-Id: " + newUser());
        requireSuccess();
    }

    private void batch() {
        String body = Stream.generate(this::newUser)
                .limit(BATCH_TAPS)
                .map(user -> "{\"user\":\"" + user + "\",\"post\":\"" + POST + "\",\"action\":\"like\"}\n")
                .collect(Collectors.joining());
        http.send("POST /v1/likes:batch HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-ndjson\r\n"
                + "Content-Length: " + body.length() + "\r\n\r\n" + body);
        requireSuccess();
    }

    private void pipeline(RawClient redis, Supplier<String> post) {
        redis.send(Stream.generate(this::newUser)
                .limit(PIPELINE_TAPS)
                .map(user -> "*3\r\n" + bulk("SADD") + bulk(post.get()) + bulk(user))
                .collect(Collectors.joining()));
        String added = ":1\r\n".repeat(PIPELINE_TAPS);
        assertThat(redis.bytes(added.length()))
                .asString(StandardCharsets.US_ASCII)
                .isEqualTo(added);
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /** The user likes one post of the page. Nobody has liked or read the other posts before. */
    private void page() {
        String posts = Stream.generate(() -> "unread" + unreadPosts++)
                .limit(PAGE_POSTS - 1)
                .collect(Collectors.joining(","));
        http.request("GET", "/v1/likes?posts=" + POST + "," + posts, "X-User-Id: u0");
        requireSuccess();
    }

    private void requireSuccess() {
        RawClient.ReceivedResponse response = http.response();
        assertThat(response.status()).as(response.body()).isBetween(200, 201);
    }

    /** Adds a read of the store to each tap, on a thread of the node. */
    private final class Waste implements CountWatch {
        @Override
        public void changed(Subject subject) {
            node.reads().elementsAfter(subject, "", 1);
        }

        @Override
        public void changed(RegisterKey key, boolean present) {}

        @Override
        public void changedAll() {}
    }
}
