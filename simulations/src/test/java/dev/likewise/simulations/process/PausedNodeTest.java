package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pauses a node's process for several seconds while users tap, as a live migration of its machine would. The requests
 * that wait in its sockets must not override what the users did elsewhere in the meantime.
 */
@Slow
class PausedNodeTest {
    private static final int USERS = 50;
    private static final long PAUSE_MILLIS = 4_000;
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    @TempDir
    Path home;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final LikeClient client = new LikeClient();

    private static HttpRequest tap(
            NodeProcess node, String method, String post, int user, Duration timeout, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node.url() + "/v1/posts/" + post + "/likes"))
                .timeout(timeout)
                .header("X-User-Id", "u" + user)
                .method(method, HttpRequest.BodyPublishers.noBody());
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private CompletableFuture<HttpResponse<String>> begin(HttpRequest request) {
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    private void awaitCount(NodeProcess node, String post, long count) {
        await().untilAsserted(() -> assertThat(client.count(node.url(), post)).hasValue(count));
    }

    /** Each user's like gets no response, is retried elsewhere with the same key, and is then undone there. */
    private void likeWithoutResponseThenRetryAndUnlike(NodeProcess us, NodeProcess eu) throws Exception {
        long touched = System.nanoTime();
        List<CompletableFuture<HttpResponse<String>>> inVain = new ArrayList<>();
        for (int user = 0; user < USERS; user++) {
            inVain.add(begin(tap(us, "POST", "p", user, SHORT_TIMEOUT, "Idempotency-Key", "k" + user)));
        }
        for (CompletableFuture<HttpResponse<String>> one : inVain) {
            assertThat(one)
                    .failsWithin(Waits.TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(HttpTimeoutException.class);
        }
        for (int user = 0; user < USERS; user++) {
            String age = Long.toString(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - touched));
            HttpRequest again =
                    tap(eu, "POST", "p", user, Waits.TIMEOUT, "Idempotency-Key", "k" + user, "Likewise-Tap-Age", age);
            assertThat(send(again).statusCode()).isEqualTo(201);
            assertThat(send(tap(eu, "DELETE", "p", user, Waits.TIMEOUT)).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void tapsQueuedDuringAPauseDoNotOverrideLaterTaps() throws Exception {
        try (NodeProcess us = new NodeProcess(home, "us").with(LenientSettings.forNode("--pause-threshold=1s"));
                NodeProcess eu = new NodeProcess(home, "eu").with(LenientSettings.forNode())) {
            us.start(List.of(eu));
            eu.start(List.of(us));
            us.awaitReady();
            eu.awaitReady();
            assertThat(client.like(us.url(), "before", "u0")).isTrue();
            awaitCount(eu, "before", 1);

            long stopped = System.nanoTime();
            us.freeze();
            CompletableFuture<HttpResponse<String>> undated = begin(tap(us, "POST", "undated", 1, Waits.TIMEOUT));
            String now = Long.toString(System.currentTimeMillis());
            CompletableFuture<HttpResponse<String>> backdated =
                    begin(tap(us, "POST", "dated", 1, Waits.TIMEOUT, "Likewise-Tap-Time", now));
            // Both requests reach the sockets of us long before this timeout.
            likeWithoutResponseThenRetryAndUnlike(us, eu);
            await().until(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stopped) > PAUSE_MILLIS);
            us.thaw();

            assertThat(undated.get().statusCode()).as(undated.get().body()).isEqualTo(503);
            assertThat(undated.get().body()).contains("was paused");
            assertThat(undated.get().headers().firstValue("Retry-After")).hasValue("1");
            assertThat(backdated.get().statusCode()).as(backdated.get().body()).isEqualTo(201);

            // This is ordered after all queued requests, so each region has the other's writes.
            await().until(() -> client.like(us.url(), "after", "u1"));
            assertThat(client.like(eu.url(), "after", "u2")).isTrue();
            awaitCount(us, "after", 2);
            awaitCount(eu, "after", 2);
            assertThat(client.count(us.url(), "p")).hasValue(0L);
            assertThat(client.count(eu.url(), "p")).hasValue(0L);
        }
    }
}
