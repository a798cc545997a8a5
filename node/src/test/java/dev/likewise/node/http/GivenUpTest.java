package dev.likewise.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a node comes to late, it does only for clients that still wait. */
class GivenUpTest {
    private static final InetSocketAddress FREE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final int PATIENCE_MILLIS = 700;

    /** With one event loop, so that one request can hold up all others. */
    private final RunningNode running = new RunningNode(TestSettings.of(FREE, FREE, 1));

    private final CountDownLatch busy = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);

    @AfterEach
    void stop() {
        goOn.countDown();
        running.close();
    }

    /** Keeps the event loop from reading until {@link #goOn}. */
    private RawClient holdUp() throws InterruptedException {
        running.node.deliverBy((pending, completion) -> {
            running.node.deliverBy((next, answer) -> next.executor().execute(answer));
            busy.countDown();
            try {
                assertThat(goOn.await(20, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            completion.run();
        });
        RawClient first = running.raw().request("POST", "/v1/posts/first/likes?user=u");
        assertThat(busy.await(20, TimeUnit.SECONDS)).isTrue();
        return first;
    }

    private static byte[] like(String post) {
        return ("POST /v1/posts/" + post + "/likes?user=u HTTP/1.1\r\nHost: localhost\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    @SuppressWarnings("try") // closed early, as that is what this is about
    void aTapWhoseClientHasWaitedInVainIsNotBegun() throws Exception {
        try (RawClient patient = running.raw();
                RawClient hasSaidAll = running.raw();
                Socket impatient = new Socket(
                        running.http.httpAddress().getAddress(),
                        running.http.httpAddress().getPort())) {
            // All of them are connected and known to the node.
            for (RawClient client : new RawClient[] {patient, hasSaidAll}) {
                assertThat(client.request("GET", "/v1/ping").answer().status()).isEqualTo(204);
            }
            try (RawClient first = holdUp()) {
                hasSaidAll.send(like("by-half")).endOutput();
                impatient.getOutputStream().write(like("given-up"));
                impatient.setSoTimeout(PATIENCE_MILLIS);
                assertThatThrownBy(() -> impatient.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
                impatient.close();
                patient.send(like("waited-for"));
                goOn.countDown();

                assertThat(first.answer().status()).isEqualTo(201);
                assertThat(patient.answer().status()).isEqualTo(201);
                assertThat(hasSaidAll.answer().status()).isEqualTo(201);
                assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
            }
        }
        assertThat(running.node.register("given-up", "u").present()).isFalse();
        assertThat(running.node.register("by-half", "u").present()).isTrue();
    }

    @Test
    void aTapThatWasTakenBackBeforeItWasReadIsNotBegun() throws Exception {
        try (Http2Client client = running.http2()) {
            assertThat(client.answer(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
            try (RawClient first = holdUp()) {
                int stream = client.request("POST", "/v1/posts/cancelled/likes?user=u");
                client.reset(stream, 8);
                int other = client.request("POST", "/v1/posts/wanted/likes?user=u");
                goOn.countDown();

                assertThat(first.answer().status()).isEqualTo(201);
                assertThat(client.answer(other).status()).isEqualTo(201);
            }
        }
        assertThat(running.node.register("cancelled", "u").present()).isFalse();
    }
}
