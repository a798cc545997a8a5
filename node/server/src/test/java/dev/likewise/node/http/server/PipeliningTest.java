package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.Limits;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestSettings;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

public class PipeliningTest {
    private static final int REQUESTS = 8;

    private final RunningNode running = new RunningNode();
    private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();

    protected PipeliningTest() {
        running.node.deliverBy(
                (pending, completion) -> waiting.add(() -> pending.executor().execute(completion)));
    }

    @AfterEach
    void stop() {
        running.close();
    }

    /** Which response is ready first depends on the speed of a read thread. */
    @Test
    void responsesAreSentInRequestOrder() {
        running.node.published = false;
        try (RawClient client = running.raw()) {
            for (int i = 0; i < REQUESTS; i++) {
                client.request("GET", "/v1/posts/p" + i + "/likes").request("GET", "/v1/ping");
            }
            for (int i = 0; i < REQUESTS; i++) {
                assertThat(TestJson.at(client.response().body(), "post")).isEqualTo("p" + i);
                assertThat(client.response().status()).isEqualTo(204);
            }
        }
    }

    @Test
    void tapsAreExecutedSequentially() throws InterruptedException {
        try (RawClient client = running.raw()) {
            for (int i = 0; i < REQUESTS; i++) {
                client.request("POST", "/v1/posts/p" + i + "/likes?user=u");
            }
            for (int i = 0; i < REQUESTS; i++) {
                Runnable completion = waiting.take();
                assertThat(waiting).isEmpty();
                completion.run();
                assertThat(TestJson.at(client.response().body(), "post")).isEqualTo("p" + i);
            }
        }
    }

    /** A tap with a key first reads the store, and a tap without one does not, but it must not overtake the first. */
    @Test
    void likeAndFollowingUnlikeAreNotReordered() {
        running.node.deliverBy((pending, completion) -> pending.executor().execute(completion));
        try (RawClient client = running.raw()) {
            for (int i = 0; i < 100; i++) {
                String target = "/v1/posts/p" + i + "/likes?user=u";
                client.request("POST", target, "Idempotency-Key: k" + i).request("DELETE", target);
                assertThat(client.response().status()).isEqualTo(201);
                assertThat(TestJson.at(client.response().body(), "changed")).isEqualTo(true);
                assertThat(running.node.register("p" + i, "u").present()).isFalse();
            }
        }
    }

    @Test
    void immediateResponseWaitsForEarlierOnes() throws InterruptedException {
        try (RawClient client = running.raw()) {
            client.request("POST", "/v1/posts/slow/likes?user=u")
                    .request("GET", "/v1/ping")
                    .request("GET", "/nothing")
                    .request("GET", "/v1/posts/p/likes?user=u");
            waiting.take().run();

            assertThat(client.response().status()).isEqualTo(201);
            assertThat(client.response().status()).isEqualTo(204);
            assertThat(client.response().status()).isEqualTo(404);
            assertThat(client.response().status()).isEqualTo(200);
        }
    }

    @Test
    void requestsAfterAClosingRequestAreIgnored() throws InterruptedException {
        try (RawClient client = running.raw()) {
            client.request("POST", "/v1/posts/a/likes?user=u", "Connection: close")
                    .request("POST", "/v1/posts/b/likes?user=u");
            waiting.take().run();

            assertThat(client.response().closes()).isTrue();
            assertThat(client.rest()).isEmpty();
            assertThat(waiting).isEmpty();
            assertThat(running.node.register("b", "u").present()).isFalse();
        }
    }

    @Test
    void halfClosedClientGetsAllResponses() throws InterruptedException {
        try (RawClient client = running.raw()) {
            client.request("POST", "/v1/posts/a/likes?user=u")
                    .request("POST", "/v1/posts/b/likes?user=u")
                    .endOutput();
            waiting.take().run();
            waiting.take().run();

            assertThat(TestJson.at(client.response().body(), "post")).isEqualTo("a");
            assertThat(TestJson.at(client.response().body(), "post")).isEqualTo("b");
            assertThat(client.rest()).isEmpty();
        }
    }

    @Test
    void tapOfADisconnectedClientStillCountsAndItsResponseIsDropped() throws InterruptedException {
        RawClient client = running.raw();
        client.request("POST", "/v1/posts/a/likes?user=u");
        Runnable completion = waiting.take();
        client.reset();
        completion.run();

        assertThat(running.node.register("a", "u").present()).isTrue();
        assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
    }

    @Test
    void requestsBeyondThePipelineLimitStillGetResponses() throws InterruptedException {
        int many = 1_000;
        try (RawClient client = running.raw()) {
            Thread sender = new Thread(() -> {
                for (int i = 0; i < many; i++) {
                    client.request("POST", "/v1/posts/p" + i + "/likes?user=u");
                }
            });
            sender.start();
            for (int i = 0; i < many; i++) {
                waiting.take().run();
                assertThat(TestJson.at(client.response().body(), "post")).isEqualTo("p" + i);
            }
            sender.join();
        }
    }

    @Test
    void bodyIsReadWithAPipelineLimitOfOne() {
        Limits one = new Limits(1 << 20, 1, 64);
        try (RunningNode narrow = new RunningNode(TestSettings.with(one, TestSettings.TIMEOUTS, List.of()));
                RawClient client = narrow.raw()) {
            client.request(
                    "POST",
                    "/v1/posts/p/likes?user=u",
                    "Expect: 100-continue",
                    "Content-Type: application/json",
                    "Content-Length: 2");
            assertThat(client.response().status()).isEqualTo(100);
            assertThat(client.send("{}").response().status()).isEqualTo(201);
        }
    }

    @Test
    void clientThatHalfClosesWhileReadingIsPausedGetsAllResponses() throws InterruptedException {
        int many = 2 * Limits.DEFAULT.pipelinedMax();
        try (RawClient client = running.raw()) {
            client.send("POST /v1/posts/p/likes?user=u HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(many))
                    .endOutput();
            for (int i = 0; i < many; i++) {
                waiting.take().run();
                assertThat(client.response().status()).isEqualTo(i == 0 ? 201 : 200);
            }
            assertThat(client.rest()).isEmpty();
        }
    }
}
