package dev.likewise.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Taps that state a time or an age keep their order, however they reach their writer. */
@Slow
@ParameterizedClass
@ValueSource(strings = {"node", "siblings", "gateway"})
class DelayedTapOrderTest {
    private static final String AGE = "\"age_ms\":3000";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Parameter
    String topology;

    private TestCells cells;
    private TestCluster cluster;
    private String address;

    @BeforeEach
    void start(@TempDir Path dir) {
        cells = new TestCells(dir);
        cluster = cells.cell("a", "us");
        if (topology.equals("siblings")) {
            cluster.start(cluster.config("us", "us-2").with("cell", "a"));
            cluster.awaitConverged();
        }
        var entry = topology.equals("gateway")
                ? cells.gateway("us").httpAddress()
                : cluster.get("us").httpAddress();
        address = "127.0.0.1:" + entry.getPort();
    }

    @AfterEach
    void stop() {
        cells.close();
    }

    private static String lines(int users, String post, String action, String fields) {
        return IntStream.range(0, users)
                .mapToObj(i ->
                        "{\"user\":\"u%s\",\"post\":\"%s\",\"action\":\"%s\",%s}\n".formatted(i, post, action, fields))
                .collect(Collectors.joining());
    }

    private String batch(String lines) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/v1/likes:batch"))
                .header("Content-Type", "application/x-ndjson")
                .POST(HttpRequest.BodyPublishers.ofString(lines))
                .build();
        String response = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
        assertThat(response).contains("\"rejected\":[]");
        return response;
    }

    private WebSocket connect(String user, List<String> received) {
        return HTTP.newWebSocketBuilder()
                .buildAsync(URI.create("ws://" + address + "/v1/live?user=" + user), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                        received.add(text.toString());
                        return WebSocket.Listener.super.onText(from, text, last);
                    }
                })
                .join();
    }

    private static void send(WebSocket socket, String action, String key) {
        socket.sendText("{\"type\":\"%s\",\"post\":\"p\",\"id\":\"%s\",%s}".formatted(action, key, AGE), true)
                .join();
    }

    private long count(String post) {
        cluster.awaitConverged();
        return TestCluster.count(cluster.get("us"), post);
    }

    @Test
    void lastLineWinsAmongEqualAgesOrTimes() {
        String time = "\"tapped_at\":" + Instant.now().minusSeconds(60).toEpochMilli();

        batch(lines(5_000, "p", "like", AGE) + lines(5_000, "p", "unlike", AGE));
        batch(lines(3_000, "q", "like", time) + lines(3_000, "q", "unlike", time) + lines(3_000, "q", "like", time));

        assertThat(List.of(count("p"), count("q"))).containsExactly(0L, 3_000L);
    }

    @Test
    void youngerLineWinsByOneMillisecondInEitherOrder() {
        String older = "\"age_ms\":3001";

        batch(lines(3_000, "p", "like", older) + lines(3_000, "p", "unlike", AGE));
        batch(lines(3_000, "q", "unlike", AGE) + lines(3_000, "q", "like", older));

        assertThat(List.of(count("p"), count("q"))).containsOnly(0L);
    }

    /** Each user's taps are 300 ms apart, from six seconds ago until after now, and take any route in any order. */
    @Test
    void latestStatedTimeWinsOnEveryRoute() {
        Random random = new Random(1);
        for (int user = 0; user < 12; user++) {
            List<String> received = new CopyOnWriteArrayList<>();
            WebSocket socket = connect("u" + user, received);
            long now = System.currentTimeMillis();
            List<Integer> order = IntStream.range(0, 24).boxed().collect(Collectors.toList());
            Collections.shuffle(order, random);
            for (int i : order) {
                String action = (i + user) % 2 == 0 ? "like" : "unlike";
                long time = now - 6_000 + 300L * i;
                String fields = "\"post\":\"p%s\",\"tapped_at\":%s}".formatted(user, time);
                switch (random.nextInt(3)) {
                    case 0 -> batch("{\"user\":\"u%s\",\"action\":\"%s\",%s".formatted(user, action, fields));
                    case 1 -> tap(user, action, time);
                    default -> {
                        String id = "\"id\":\"k" + i + "\"";
                        socket.sendText("{\"type\":\"%s\",%s,%s".formatted(action, id, fields), true)
                                .join();
                        await().until(() -> String.join("", received).contains(id));
                    }
                }
            }
            socket.abort();

            assertThat(count("p" + user)).isEqualTo(user % 2);
        }
    }

    private void tap(int user, String action, long time) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/v1/posts/p" + user + "/likes"))
                .header("X-User-Id", "u" + user)
                .header("Likewise-Tap-Time", Long.toString(time))
                .method(action.equals("like") ? "POST" : "DELETE", HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(HTTP.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                        .join()
                        .statusCode())
                .isBetween(200, 201);
    }

    /** Had the likes been written, a crash before the unlikes could have made them permanent. */
    @Test
    void onlyTheLastLineIsWritten() {
        String response = batch(
                lines(50, "p", "like", "\"key\":\"a\"," + AGE) + lines(50, "p", "unlike", "\"key\":\"b\"," + AGE));

        assertThat(response).contains("\"accepted\":100,\"changed\":0,");
    }

    @Test
    void replacedLineHasNoEffectInALaterBatch() {
        batch(lines(1, "p", "like", "\"key\":\"a\"") + lines(1, "p", "unlike", "\"key\":\"b\""));

        batch(lines(1, "p", "like", "\"key\":\"a\""));
        batch(lines(1, "p", "unlike", "\"key\":\"b\""));

        assertThat(count("p")).isZero();
    }

    @Test
    void replacedLinesStillDetermineTheReaction() {
        String laugh = "\"reaction\":\"😂\"";
        String plain = lines(1, "p", "like", "\"key\":\"a\"");
        RegisterKey key = RegisterKey.like("p", "u0");

        batch(lines(1, "p", "like", laugh) + plain);
        batch(plain);
        assertThat(kindOf(key)).isPositive();

        batch(lines(1, "p", "unlike", "\"key\":\"b\"") + lines(1, "p", "like", "\"key\":\"c\""));
        assertThat(kindOf(key)).isZero();
    }

    private int kindOf(RegisterKey key) {
        cluster.awaitConverged();
        return cluster.get("us")
                .reads()
                .registers(List.of(key))
                .get(0)
                .register()
                .kind();
    }

    @Test
    void retryCompletesAPartlyAppliedBatch() {
        batch(lines(1, "p", "like", "\"key\":\"a\""));

        batch(lines(1, "p", "like", "\"key\":\"a\"," + AGE) + lines(1, "p", "unlike", "\"key\":\"b\"," + AGE));

        assertThat(count("p")).isZero();
    }

    @Test
    void replayedLineHasNoEffectOnANewOne() {
        String like = "\"key\":\"a\"";
        String laugh = "\"key\":\"c\",\"reaction\":\"😂\"";
        batch(lines(1, "p", "like", like) + lines(1, "r", "like", laugh));
        batch(lines(1, "q", "like", "\"key\":\"q\"") + lines(1, "r", "like", "\"reaction\":\"👍\""));

        batch(lines(1, "p", "unlike", "\"key\":\"b\"") + lines(1, "p", "like", like));
        batch(lines(1, "q", "like", "\"key\":\"q\"")
                + lines(1, "q", "unlike", "\"tapped_at\":" + (System.currentTimeMillis() + 1)));
        batch(lines(1, "r", "like", laugh) + lines(1, "r", "like", "\"key\":\"d\""));

        assertThat(List.of(count("p"), count("q"))).containsExactly(0L, 0L);
        assertThat(kindOf(RegisterKey.like("r", "u0"))).isZero();
    }

    @Test
    void allLinesLoseToANewerTap() {
        String old = "\"age_ms\":600000";
        batch(lines(1, "p", "like", "\"age_ms\":0"));

        batch(lines(1, "p", "like", old) + lines(1, "p", "unlike", old));

        assertThat(count("p")).isEqualTo(1);
    }

    @Test
    void socketKeepsTheOrderAfterAReplayHasCompleted() {
        List<String> received = new CopyOnWriteArrayList<>();
        WebSocket socket = connect("u0", received);
        batch(lines(1, "p", "like", "\"key\":\"first\""));

        send(socket, "like", "first");
        await().until(() -> String.join("", received).contains("\"replayed\":true"));
        send(socket, "unlike", "second");
        await().until(() -> String.join("", received).contains("\"second\""));
        socket.abort();

        assertThat(count("p")).isZero();
    }

    @Test
    void socketAppliesEveryQueuedTap() {
        // Of several users, some have the other sibling as their home node.
        for (int user = 0; user < 6; user++) {
            List<String> received = new CopyOnWriteArrayList<>();
            WebSocket socket = connect("u" + user, received);
            for (int i = 0; i < 200; i++) {
                send(socket, i % 2 == 0 ? "like" : "unlike", "k" + i);
            }
            await().until(() -> String.join("", received).contains("\"k199\""));
            socket.abort();

            assertThat(Stream.of("\"superseded\":true", "\"error\"")).noneMatch(String.join("", received)::contains);
        }
        assertThat(count("p")).isZero();
    }
}
