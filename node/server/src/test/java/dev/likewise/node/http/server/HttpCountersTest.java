package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.ShedReason;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.service.TapCounters.TapStatus;
import dev.likewise.node.service.TapCounters.Via;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.testkit.Slow;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the counters that the HTTP layer increments when it rejects a request, and the route to which it attributes a
 * response.
 */
public class HttpCountersTest {
    /** More than the limit of concurrent batches. */
    private static final int BATCHES = 24;

    @Test
    void shedTapIsCountedOnceOnEveryTransport() {
        try (RunningNode running = new RunningNode()) {
            running.node.accepted = SubmitResult.OVERLOADED;
            running.like("p", "u1");
            try (SocketClient socket = SocketClient.of(running, "u1")) {
                socket.tap("unlike", "p", "i1").next("error");
            }

            assertThat(running.counters.taps().get(Via.HTTP, true, TapStatus.SHED))
                    .isEqualTo(1);
            assertThat(running.counters.taps().get(Via.SOCKET, false, TapStatus.SHED))
                    .isEqualTo(1);
            assertThat(running.counters.sheds().get(ShedReason.WRITES)).isEqualTo(2);
        }
    }

    /** The admitted batches wait in vain for capacity, and the others are not started. */
    @Test
    @Slow
    void batchWithoutCapacityIsCountedByItsShedReason() {
        try (RunningNode running = new RunningNode()) {
            running.node.accepted = SubmitResult.OVERLOADED;
            String line = "{\"user\":\"u1\",\"post\":\"p\",\"action\":\"like\"}\n";
            List<CompletableFuture<Integer>> batches = Stream.generate(() -> CompletableFuture.supplyAsync(
                            () -> statusOfBatch(running, line), task -> new Thread(task).start()))
                    .limit(BATCHES)
                    .toList();

            long begun = batches.stream().filter(status -> status.join() == 200).count();
            assertThat(begun).isBetween(1L, BATCHES - 1L);
            assertThat(running.counters.sheds().get(ShedReason.WRITES)).isEqualTo(begun);
            assertThat(running.counters.sheds().get(ShedReason.BATCHES)).isEqualTo(BATCHES - begun);
        }
    }

    @Test
    void rejectedWriteIsNotCountedAsShed() {
        try (RunningNode running = new RunningNode()) {
            running.node.accepted = SubmitResult.NOT_WRITABLE;
            running.node.notReady = Optional.of("the node is shutting down");
            running.like("p", "u1");

            assertThat(running.counters.taps().get(Via.HTTP, true, TapStatus.REJECTED))
                    .isEqualTo(1);
            for (ShedReason reason : ShedReason.values()) {
                assertThat(running.counters.sheds().get(reason))
                        .as(MetricWriter.label(reason))
                        .isZero();
            }
        }
    }

    @Test
    void everyLineOfABatchIsCountedOnce() {
        try (RunningNode running = new RunningNode()) {
            String line = "{\"user\":\"u1\",\"post\":\"p\",\"action\":\"like\",\"key\":\"k\"}\n";
            String other = "{\"user\":\"u1\",\"post\":\"q\",\"action\":\"like\",\"key\":\"k\"}\n";
            batch(running, line + line);
            batch(running, line + "{\"user\":\"u2\",\"post\":\"p\",\"action\":\"unlike\"}\n");
            batch(running, other);

            assertThat(running.counters.taps().get(Via.BATCH, true, TapStatus.CHANGED))
                    .isEqualTo(1);
            assertThat(running.counters.taps().get(Via.BATCH, true, TapStatus.REPLAYED))
                    .isEqualTo(2);
            assertThat(running.counters.taps().get(Via.BATCH, true, TapStatus.REJECTED))
                    .isEqualTo(1);
            assertThat(running.counters.taps().get(Via.BATCH, false, TapStatus.UNCHANGED))
                    .isEqualTo(1);
        }
    }

    private static void batch(RunningNode running, String lines) {
        assertThat(statusOfBatch(running, lines)).isEqualTo(200);
    }

    private static int statusOfBatch(RunningNode running, String lines) {
        return running.call("POST", running.uri("/v1/likes:batch"), lines, "Content-Type", "application/x-ndjson")
                .statusCode();
    }

    @Test
    void rateLimitedRequestsAreCounted() {
        try (RunningNode running = TestNodes.withTwoRequestsPerAddress()) {
            running.get("/v1/ping");
            running.get("/v1/ping");
            running.get("/v1/ping");

            assertThat(running.counters.sheds().get(ShedReason.RATE)).isEqualTo(1);
        }
    }

    @Test
    void rejectedTokensAreCountedByReason() {
        try (RunningNode running = TestNodes.withTokens()) {
            String good = TestTokens.longLived("u1", "any");
            String signedByAnother = good.substring(0, good.lastIndexOf('.') + 1) + "A".repeat(43);
            for (String token : List.of(signedByAnother, signedByAnother, TestTokens.expiring("u1", 1), "none")) {
                assertThat(running.get("/v1/posts/p/likes", "Authorization", "Bearer " + token)
                                .statusCode())
                        .isEqualTo(401);
            }
            running.get("/v1/posts/p/likes", "Authorization", "Basic abc");
            running.get("/v1/posts/p/likes", "Authorization", "Bearer " + good);

            assertThat(Stream.of(TokenFault.values())
                            .filter(fault -> running.counters.rejected().get(fault) > 0)
                            .map(fault -> MetricWriter.label(fault) + " "
                                    + running.counters.rejected().get(fault)))
                    .containsExactly("malformed 2", "signature 2", "expired 1");
        }
    }

    @Test
    void tokenCacheHitsAndMissesAreCounted() {
        try (RunningNode running = TestNodes.withTokens()) {
            String token = "Bearer " + TestTokens.longLived("u1", "any");
            running.get("/v1/posts/p/likes", "Authorization", token);
            running.get("/v1/posts/p/likes", "Authorization", token);

            assertThat(running.counters.tokens().misses()).isEqualTo(1);
            assertThat(running.counters.tokens().hits()).isEqualTo(1);
        }
    }

    @Test
    void socketsAndStreamsAreCountedWhileOpen() {
        try (RunningNode running = new RunningNode()) {
            try (SocketClient socket = SocketClient.of(running, "u1");
                    EventWatcher watcher = EventWatcher.Version.HTTP_1_1.watch(
                            running.http.httpAddress(), "/v1/posts/p/likes/stream")) {
                assertThat(socket.isSilent()).isTrue();
                assertThat(watcher.next()).isNotNull();
                await().until(() -> running.counters.live().sockets().sum() == 1
                        && running.counters.live().streams().sum() == 1);
            }
            await().until(() -> running.counters.live().sockets().sum() == 0
                    && running.counters.live().streams().sum() == 0);
        }
    }

    @Test
    void responseIsAttributedToItsRouteOrToNone() {
        try (RunningNode running = new RunningNode()) {
            running.like("p", "u1");
            running.get("/v1/posts/p/likes?user=");
            running.get("/nowhere/at/all");
            running.call("PATCH", running.uri("/v1/posts/p/likes"), "");

            assertThat(running.metrics.responses)
                    .containsExactly(
                            "/v1/posts/{post}/likes POST 201",
                            "/v1/posts/{post}/likes GET 400",
                            "none null 404",
                            "none null 405");
        }
    }
}
