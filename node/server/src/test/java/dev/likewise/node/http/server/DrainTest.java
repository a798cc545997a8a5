package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.ShedReason;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.Limits;
import dev.likewise.node.host.Backend;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

public class DrainTest {

    @Test
    void inFlightRequestsCompleteAndIdleConnectionsAreClosed() throws Exception {
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        try (RunningNode running = new RunningNode();
                RawClient idle = running.raw();
                RawClient busy = running.raw()) {
            running.node.deliverBy((pending, completion) ->
                    waiting.add(() -> pending.executor().execute(completion)));
            idle.request("GET", "/v1/ping");
            assertThat(idle.response().status()).isEqualTo(204);
            busy.request("POST", "/v1/posts/p/likes?user=u");
            Runnable completion = waiting.take();

            CompletableFuture<Boolean> drained = CompletableFuture.supplyAsync(running::drain);
            assertThat(idle.rest()).isEmpty();
            assertThatThrownBy(running::raw).isInstanceOf(UncheckedIOException.class);
            completion.run();

            RawClient.ReceivedResponse last = busy.response();
            assertThat(last.status()).isEqualTo(201);
            assertThat(last.closes()).isTrue();
            assertThat(busy.rest()).isEmpty();
            busy.reset();
            assertThat(drained.get()).isTrue();
            assertThat(running.call("GET", running.adminUri("/healthz"), "").statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void http2InFlightRequestsCompleteAfterGoAway() throws Exception {
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        try (RunningNode running = new RunningNode();
                Http2Client idle = running.http2();
                Http2Client busy = running.http2()) {
            running.node.deliverBy((pending, completion) ->
                    waiting.add(() -> pending.executor().execute(completion)));
            assertThat(idle.response(idle.request("GET", "/v1/ping")).status()).isEqualTo(204);
            int tap = busy.request("POST", "/v1/posts/p/likes?user=u");
            Runnable completion = waiting.take();

            CompletableFuture<Boolean> drained = CompletableFuture.supplyAsync(running::drain);
            assertThat(idle.untilEnd().error()).isZero();
            idle.reset();
            Http2Client.Frame goAway = busy.await(Http2Client.GOAWAY);
            assertThat(goAway.error()).isZero();
            assertThat(goAway.number()).isEqualTo(tap);
            // This request is too late. The server does not report it as accepted, so the client may retry it
            // elsewhere.
            busy.request("POST", "/v1/posts/late/likes?user=u");
            completion.run();

            assertThat(busy.response(tap).status()).isEqualTo(201);
            busy.untilEnd();
            busy.reset();
            assertThat(drained.get()).isTrue();
            assertThat(running.node.register("late", "u").present()).isFalse();
        }
    }

    @Test
    void pipelinedRequestsAllGetResponses() throws Exception {
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        try (RunningNode running = new RunningNode();
                RawClient client = running.raw()) {
            running.node.deliverBy((pending, completion) ->
                    waiting.add(() -> pending.executor().execute(completion)));
            String tap = "POST /v1/posts/%s/likes?user=u HTTP/1.1\r\nHost: localhost\r\n\r\n";
            client.send(tap.formatted("p") + tap.formatted("q"));
            Runnable first = waiting.take();

            CompletableFuture<Boolean> drained = startDraining(running);
            first.run();
            waiting.take().run();

            assertThat(client.response().status()).isEqualTo(201);
            assertThat(client.response().status()).isEqualTo(201);
            assertThat(client.rest()).isEmpty();
            client.reset();
            assertThat(drained.get()).isTrue();
        }
    }

    @Test
    void webSocketAcknowledgesItsOpenTapsBeforeItCloses() throws Exception {
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        try (RunningNode running = new RunningNode();
                SocketClient client = SocketClient.of(running, "u")) {
            running.node.deliverBy((pending, completion) ->
                    waiting.add(() -> pending.executor().execute(completion)));
            // The unlike waits for the like, and the count shows that the server has read both.
            client.tap("like", "p", "k1").tap("unlike", "p", "k2").subscribe("other");
            client.next("count");
            Runnable like = waiting.take();

            CompletableFuture<Boolean> drained = startDraining(running);
            like.run();
            assertThat(client.next("ack").get("id").asText()).isEqualTo("k1");
            client.tap("like", "late", "k3");
            waiting.take().run();

            assertThat(client.next("ack").get("id").asText()).isEqualTo("k2");
            client.next("bye");
            assertThat(client.closeCode()).isEqualTo(1001);
            assertThat(drained.get()).isTrue();
            assertThat(running.node.register("late", "u").present()).isFalse();
        }
    }

    /** Returns when the server has notified its connections, after which it only waits for them to close. */
    private static CompletableFuture<Boolean> startDraining(RunningNode running) {
        CompletableFuture<Boolean> drained = new CompletableFuture<>();
        Thread thread = new Thread(() -> drained.complete(running.drain()));
        thread.start();
        await().until(() -> drained.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return drained;
    }

    @Test
    void unusedConnectionIsClosed() throws Exception {
        try (RunningNode running = new RunningNode();
                RawClient silent = running.raw()) {
            // Closing the port would reset a connection that has not been accepted yet.
            await().until(() -> running.used(Resource.CONNECTIONS) == 1);
            CompletableFuture<Boolean> drained = CompletableFuture.supplyAsync(running::drain);
            assertThat(silent.rest()).isEmpty();
            assertThat(drained.get()).isTrue();
        }
    }

    @Test
    void readsBeyondTheQueueLimitAreShed() throws Exception {
        ApiSettings oneRead = TestSettings.with(Limits.DEFAULT, TestSettings.TIMEOUTS, List.of(), 1, 1);
        try (RunningNode running = new RunningNode(oneRead);
                RawClient client = running.raw()) {
            CountDownLatch release = new CountDownLatch(1);
            CountDownLatch entered = new CountDownLatch(1);
            running.node.beforeReads = () -> {
                entered.countDown();
                release.await();
            };
            client.request("GET", "/v1/posts/p/vector");
            entered.await();
            client.request("GET", "/v1/posts/q/vector").request("GET", "/v1/posts/r/vector");
            await().until(() -> running.counters.sheds().get(ShedReason.BUDGET) == 1);
            assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
            release.countDown();

            assertThat(client.response().status()).isEqualTo(200);
            assertThat(client.response().status()).isEqualTo(200);
            RawClient.ReceivedResponse shed = client.response();
            assertThat(shed.status()).isEqualTo(503);
            assertThat(shed.header("retry-after")).isEqualTo("1");
        }
    }

    @Test
    void portInUseIsReported() {
        try (RunningNode running = new RunningNode()) {
            InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            ApiSettings taken = TestSettings.of(running.http.httpAddress(), free, 1);
            Services used = running.http.services();
            Backend backend = new Backend(
                    used.view(),
                    used.reads(),
                    used.writes(),
                    used.supervisor(),
                    used.counters(),
                    RequestObserver.NONE,
                    used.clock(),
                    used.nanos());

            assertThatThrownBy(() -> FeatureHost.start(taken, backend, services -> List.of()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(" is in use")
                    .hasMessageContaining(
                            String.valueOf(running.http.httpAddress().getPort()));
        }
    }
}
