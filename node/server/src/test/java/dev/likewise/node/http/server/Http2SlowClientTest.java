package dev.likewise.node.http.server;

import static dev.likewise.node.testing.TestSettings.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The HTTP/2 counterpart of {@link SlowClientTest}. No test waits longer than the server's timeouts, which are short.
 */
@Slow
class Http2SlowClientTest {
    private static final long SHORT = 200;
    private static final int NO_ERROR = 0;
    private static final int CANCEL = 8;
    private static final int ENHANCE_YOUR_CALM = 11;
    private static final String LOOKUP = "/v1/likes:lookup";
    private static final String[] JSON = {"Content-Type", "application/json"};

    private RunningNode running;

    private RunningNode with(Timeouts timeouts) {
        running = new RunningNode(TestSettings.with(TestSettings.LIMITS, timeouts, List.of()));
        return running;
    }

    @AfterEach
    void stop() {
        running.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void idleConnectionGetsGoAway(int asked) {
        with(new Timeouts(SHORT, LONG, LONG, LONG));
        try (Http2Client client = running.http2()) {
            client.await(Http2Client.SETTINGS);
            for (int i = 0; i < asked; i++) {
                assertThat(client.response(client.request("GET", "/v1/ping")).status())
                        .isEqualTo(204);
            }
            running.startTimers();
            Http2Client.Frame goAway = client.untilEnd();
            assertThat(goAway.error()).isEqualTo(NO_ERROR);
            assertThat(goAway.number()).isEqualTo(asked);
        }
    }

    @Test
    void pingsDoNotResetTheIdleTimeout() throws InterruptedException {
        try (Http2Client client = with(new Timeouts(SHORT, LONG, LONG, SHORT)).http2()) {
            client.await(Http2Client.SETTINGS);
            running.startTimers();
            Thread drip = drip(() -> client.ping());
            assertThat(client.untilEnd().error()).isEqualTo(NO_ERROR);
            drip.join();
        }
    }

    /** Repeats an action until it fails. */
    private static Thread drip(Runnable what) {
        Thread thread = new Thread(() -> {
            CountDownLatch never = new CountDownLatch(1);
            try {
                while (!never.await(10, TimeUnit.MILLISECONDS)) {
                    what.run();
                }
            } catch (UncheckedIOException | InterruptedException e) {
                // The server has closed.
            }
        });
        thread.start();
        return thread;
    }

    @Test
    void trickledFrameTimesOut() throws InterruptedException {
        try (Http2Client client = with(new Timeouts(LONG, SHORT, LONG, SHORT)).http2()) {
            client.await(Http2Client.SETTINGS);
            // Sends the header of a 16 KiB frame, and then its payload one byte at a time.
            client.send(Arrays.copyOf(Http2Client.bytes(Http2Client.HEADERS, 0, 1, new byte[16 << 10]), 9));
            running.startTimers();
            Thread drip = drip(() -> client.send(new byte[1]));
            assertThat(client.await(Http2Client.GOAWAY).error()).isEqualTo(ENHANCE_YOUR_CALM);
            client.untilEnd();
            drip.join();
        }
    }

    @Test
    void unfinishedHeadersTimeOut() throws InterruptedException {
        try (Http2Client client = with(new Timeouts(LONG, SHORT, LONG, SHORT)).http2()) {
            // The server's settings must be acknowledged first, because no frame may interrupt a header block.
            client.await(Http2Client.SETTINGS);
            client.frame(Http2Client.HEADERS, Http2Client.END_STREAM, 1);
            running.startTimers();
            assertThat(client.await(Http2Client.GOAWAY).error()).isEqualTo(ENHANCE_YOUR_CALM);
            client.untilEnd();
        }
    }

    @Test
    void partialPrefaceTimesOut() {
        with(new Timeouts(LONG, SHORT, LONG, SHORT));
        try (Http2Client client = Http2Client.silent(running.http.httpAddress())) {
            client.send(Arrays.copyOf(Http2Client.PREFACE, 20));
            running.startTimers();
            assertThat(client.untilEnd()).isNull();
        }
    }

    @Test
    void missingBodyFailsOnlyItsStream() {
        try (Http2Client client = with(new Timeouts(LONG, SHORT, LONG, LONG)).http2()) {
            int slow = client.begin("POST", LOOKUP, JSON);
            client.data(slow, new byte[1], false);
            assertThat(client.response(slow).status()).isEqualTo(408);
            assertThat(client.resetOf(slow)).isZero();
            assertThat(client.response(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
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
        try (Http2Client client = running.http2();
                Http2Client silent = running.http2()) {
            int tap = client.request("POST", "/v1/posts/p/likes?user=u");
            submitted.await();
            running.startTimers();
            // By the time the silent connections are closed, this one has waited about as long.
            silent.untilEnd();
            assertThat(running.raw().rest()).isEmpty();
            assertThat(client.response(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
            held.get().run();
            assertThat(client.response(tap).status()).isEqualTo(201);
        }
    }

    @Test
    void clientThatNeverOpensItsWindowIsDisconnected() {
        try (Http2Client client =
                with(new Timeouts(LONG, LONG, SHORT, SHORT)).http2().withWindow(0)) {
            client.request("GET", "/v1/ping");
            client.request("GET", "/v1/regions");
            running.startTimers();
            client.untilEnd();
        }
        assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
    }

    /** The largest stream window leaves the connection's window as the limit. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, Integer.MAX_VALUE})
    void halfCloseCancelsOnlyTheResponsesThatExceedTheWindow(int window) {
        try (Http2Client client = with(TestSettings.TIMEOUTS).http2().withWindow(window)) {
            int empty = client.request("GET", "/v1/ping");
            int large = client.request("GET", "/openapi.yaml");
            client.endOutput();

            client.untilEnd();

            assertThat(client.response(empty).status()).isEqualTo(204);
            assertThat(client.resetOf(large)).isEqualTo(CANCEL);
        }
    }

    @Test
    void halfClosedClientGetsALateResponseThatFitsItsWindow() throws InterruptedException {
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        with(TestSettings.TIMEOUTS);
        running.node.deliverBy(
                (pending, completion) -> waiting.add(() -> pending.executor().execute(completion)));
        try (Http2Client client = running.http2().withWindow(1_000)) {
            int late = client.request("POST", "/v1/posts/a/likes?user=u");
            Runnable completion = waiting.take();
            int large = client.request("GET", "/openapi.yaml");
            client.endOutput();
            assertThat(client.resetOf(large)).isEqualTo(CANCEL);

            completion.run();

            assertThat(client.response(late).status()).isEqualTo(201);
        }
    }

    @Test
    void slowReaderIsNotDisconnected() throws InterruptedException {
        with(new Timeouts(LONG, LONG, 1_000, LONG));
        try (Http2Client client = running.http2().withWindow(0)) {
            int stream = client.request("GET", "/openapi.yaml");
            assertThat(client.await(Http2Client.HEADERS).stream()).isEqualTo(stream);
            CountDownLatch pause = new CountDownLatch(1);
            boolean ended = false;
            while (!ended) {
                // Together, the pieces take longer than the client may be silent.
                running.nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(400));
                assertThat(pause.await(400, TimeUnit.MILLISECONDS)).isFalse();
                client.window(0, 16 << 10).window(stream, 16 << 10);
                int taken = 0;
                while (taken < 16 << 10 && !ended) {
                    Http2Client.Frame frame = client.await(Http2Client.DATA);
                    taken += frame.length();
                    ended = frame.has(Http2Client.END_STREAM);
                }
            }
            assertThat(client.response(stream).status()).isEqualTo(200);
        }
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() {
        with(new Timeouts(LONG, LONG, SHORT, SHORT));
        try (Http2Client client = Http2Client.narrow(running.http.httpAddress()).withWindow(1 << 30)) {
            client.window(0, 1 << 30);
            for (int i = 0; i < 120; i++) {
                client.request("GET", "/openapi.yaml");
            }
            running.startTimers();
            // Never reads, and keeps sending until the server closes the connection.
            assertThatThrownBy(() -> {
                        while (true) {
                            client.window(0, 1);
                        }
                    })
                    .isInstanceOf(UncheckedIOException.class);
        }
        assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
    }
}
