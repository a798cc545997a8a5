package dev.likewise.node.http.server;

import static dev.likewise.node.testing.TestSettings.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.config.Limits;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests clients that keep the server waiting. No test waits longer than the server's timeouts, which are short. */
@Slow
public class SlowClientTest {
    private static final long SHORT = 200;

    private RunningNode running;

    private RunningNode with(Timeouts timeouts) {
        running = new RunningNode(TestSettings.with(TestSettings.LIMITS, timeouts, List.of()));
        return running;
    }

    @AfterEach
    void stop() {
        running.close();
    }

    @Test
    void silentConnectionIsClosed() {
        try (RawClient client = with(new Timeouts(SHORT, LONG, LONG, LONG)).raw()) {
            running.startTimers();
            assertThat(client.rest()).isEmpty();
        }
    }

    @Test
    void idleConnectionIsClosed() {
        try (RawClient client = with(new Timeouts(SHORT, LONG, LONG, LONG)).raw()) {
            client.request("GET", "/v1/ping");
            assertThat(client.response().status()).isEqualTo(204);
            running.startTimers();
            assertThat(client.rest()).isEmpty();
        }
    }

    /** Otherwise, the many clients with idle connections would lock out those that have a request. */
    @Test
    void idleTimeoutShrinksWhenConnectionsAreScarce() {
        with(new Timeouts(LONG, LONG, LONG, LONG));
        List<RawClient> clients = Stream.generate(running::raw)
                .limit(TestSettings.LIMITS.connectionsMax() / 2 + 2)
                .toList();
        clients.forEach(client -> client.request("GET", "/v1/ping").response());
        CompletableFuture<?>[] ends = clients.stream()
                .map(client -> CompletableFuture.supplyAsync(client::rest, task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new);
        running.nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(LONG / 8));
        assertThat(CompletableFuture.anyOf(ends)).succeedsWithin(Waits.TIMEOUT);
        clients.forEach(RawClient::close);
    }

    @Test
    void trickledRequestHeadTimesOut() throws InterruptedException {
        try (RawClient client = with(new Timeouts(LONG, SHORT, LONG, SHORT)).raw()) {
            client.send("GET /v1/ping HTTP/1.1\r\n");
            CountDownLatch responded = new CountDownLatch(1);
            // Sends one byte at a time, and never stops by itself.
            Thread drip = new Thread(() -> {
                try {
                    while (!responded.await(10, TimeUnit.MILLISECONDS)) {
                        client.send("X");
                    }
                } catch (UncheckedIOException | InterruptedException e) {
                    // The server has closed.
                }
            });
            drip.start();
            running.startTimers();

            assertThat(client.response().status()).isEqualTo(408);
            responded.countDown();
            drip.join();
        }
    }

    @Test
    void missingBodyTimesOut() {
        try (RawClient client = with(new Timeouts(LONG, SHORT, LONG, LONG)).raw()) {
            client.request("POST", "/v1/posts/p/likes?user=u", "Content-Length: 10");
            running.startTimers();

            RawClient.ReceivedResponse response = client.response();
            assertThat(response.status()).isEqualTo(408);
            assertThat(response.closes()).isTrue();
            assertThat(client.rest()).isEmpty();
            assertThat(running.node.register("p", "u").present()).isFalse();
        }
    }

    @Test
    void incompleteRequestBehindACompleteOneHasADeadline() {
        try (RawClient client = with(new Timeouts(LONG, SHORT, LONG, LONG)).raw()) {
            client.send("GET /v1/ping HTTP/1.1\r\nHost: localhost\r\n\r\n"
                    + "POST /v1/likes:lookup HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\n\r\n{");

            assertThat(client.response().status()).isEqualTo(204);
            running.startTimers();
            assertThat(client.response().status()).isEqualTo(408);
        }
    }

    @Test
    void slowServerDoesNotTimeOutTheClient() throws InterruptedException {
        with(new Timeouts(SHORT, SHORT, SHORT, SHORT));
        AtomicReference<Runnable> held = new AtomicReference<>();
        CountDownLatch submitted = new CountDownLatch(1);
        running.node.deliverBy((pending, completion) -> {
            held.set(() -> pending.executor().execute(completion));
            submitted.countDown();
        });
        try (RawClient client = running.raw();
                RawClient silent = running.raw()) {
            client.request("POST", "/v1/posts/p/likes?user=u");
            submitted.await();
            running.startTimers();
            // By the time a silent connection is closed, this one has waited about as long.
            assertThat(silent.rest()).isEmpty();
            assertThat(running.raw().rest()).isEmpty();

            held.get().run();
            assertThat(client.response().status()).isEqualTo(201);
        }
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() {
        with(new Timeouts(LONG, LONG, SHORT, SHORT));
        String request = "GET /openapi.yaml HTTP/1.1\r\nHost: localhost\r\n\r\n";
        try (RawClient client = running.raw()) {
            running.startTimers();
            // Never reads, and keeps sending requests until the server closes the connection.
            assertThatThrownBy(() -> {
                        while (true) {
                            client.send(request.repeat(100));
                        }
                    })
                    .isInstanceOf(UncheckedIOException.class);
        }
        assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
    }

    @Test
    void clientThatDoesNotCloseIsDisconnected() {
        try (RawClient client = with(new Timeouts(LONG, LONG, LONG, SHORT)).raw()) {
            client.request("GET", "/v1/ping", "Connection: close");
            assertThat(client.response().status()).isEqualTo(204);
            running.startTimers();
            assertThat(client.rest()).isEmpty();
            // The client keeps its side open, so its writes eventually hit a closed connection.
            assertThatThrownBy(() -> {
                        while (true) {
                            client.send("x");
                            Thread.onSpinWait();
                        }
                    })
                    .isInstanceOf(UncheckedIOException.class);
        }
    }

    @Test
    void connectionsBeyondTheLimitAreClosedImmediately() {
        Limits one = new Limits(1 << 20, 8, 1);
        running = new RunningNode(TestSettings.with(one, TestSettings.TIMEOUTS, List.of()));
        try (RawClient first = running.raw()) {
            first.request("GET", "/v1/ping");
            assertThat(first.response().status()).isEqualTo(204);
            try (RawClient second = running.raw()) {
                assertThat(second.rest()).isEmpty();
            }
            first.request("GET", "/v1/ping");
            assertThat(first.response().status()).isEqualTo(204);
        }
    }
}
