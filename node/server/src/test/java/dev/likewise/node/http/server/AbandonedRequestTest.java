package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that reads a request late executes it only if the client is still waiting. */
class AbandonedRequestTest {
    private static final InetSocketAddress FREE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final int TIMEOUT_MILLIS = 700;

    /** Has one event loop, so that one request can block all others. */
    private final RunningNode running = new RunningNode(TestSettings.of(FREE, FREE, 1));

    private final CountDownLatch busy = new CountDownLatch(1);
    private final CountDownLatch resume = new CountDownLatch(1);

    @AfterEach
    void stop() {
        resume.countDown();
        running.close();
    }

    /** Blocks the event loop until {@link #resume} is released. */
    private RawClient blockEventLoop() throws InterruptedException {
        running.node.deliverBy((pending, completion) -> {
            running.node.deliverBy((next, response) -> next.executor().execute(response));
            busy.countDown();
            try {
                resume.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            completion.run();
        });
        RawClient first = running.raw().request("POST", "/v1/posts/first/likes?user=u");
        busy.await();
        return first;
    }

    private static byte[] like(String post) {
        return ("POST /v1/posts/" + post + "/likes?user=u HTTP/1.1\r\nHost: localhost\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    @SuppressWarnings("try") // closing early is the point of the test
    void tapOfADisconnectedClientIsNotExecuted() throws Exception {
        try (RawClient waiting = running.raw();
                RawClient halfClosed = running.raw();
                Socket abandoning = new Socket(
                        running.http.httpAddress().getAddress(),
                        running.http.httpAddress().getPort())) {
            // Ensures that the node has accepted all connections.
            for (RawClient client : new RawClient[] {waiting, halfClosed}) {
                assertThat(client.request("GET", "/v1/ping").response().status())
                        .isEqualTo(204);
            }
            try (RawClient first = blockEventLoop()) {
                halfClosed.send(like("by-half")).endOutput();
                abandoning.getOutputStream().write(like("given-up"));
                abandoning.setSoTimeout(TIMEOUT_MILLIS);
                assertThatThrownBy(() -> abandoning.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
                abandoning.close();
                waiting.send(like("waited-for"));
                resume.countDown();

                assertThat(first.response().status()).isEqualTo(201);
                assertThat(waiting.response().status()).isEqualTo(201);
                assertThat(halfClosed.response().status()).isEqualTo(201);
                assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
            }
        }
        assertThat(running.node.register("given-up", "u").present()).isFalse();
        assertThat(running.node.register("by-half", "u").present()).isTrue();
    }

    /** Otherwise an upload of a few seconds would look like a pause of the node, and its taps would be rejected. */
    @Test
    void waitForABodyIsMeasuredFromTheHead() {
        AtomicLong readAt = new AtomicLong();
        running.node.deliverBy((pending, completion) -> {
            readAt.set(pending.request().age().readAt());
            pending.executor().execute(completion);
        });
        String line = "{\"user\":\"u\",\"post\":\"p\",\"action\":\"like\"}";
        try (RawClient client = running.raw()) {
            client.request(
                    "POST",
                    "/v1/likes:batch",
                    "Expect: 100-continue",
                    "Content-Type: application/x-ndjson",
                    "Content-Length: " + line.length());
            assertThat(client.headResponse().status()).isEqualTo(100);
            long beforeBody = System.nanoTime();

            assertThat(client.send(line).response().status()).isEqualTo(200);
            assertThat(readAt.get() - beforeBody).isNegative();
        }
    }

    @Test
    void tapCanceledBeforeItWasReadIsNotExecuted() throws Exception {
        try (Http2Client client = running.http2()) {
            assertThat(client.response(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
            try (RawClient first = blockEventLoop()) {
                int stream = client.request("POST", "/v1/posts/canceled/likes?user=u");
                client.reset(stream, 8);
                int other = client.request("POST", "/v1/posts/wanted/likes?user=u");
                resume.countDown();

                assertThat(first.response().status()).isEqualTo(201);
                assertThat(client.response(other).status()).isEqualTo(201);
            }
        }
        assertThat(running.node.register("canceled", "u").present()).isFalse();
    }
}
