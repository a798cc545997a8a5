package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.CpuBudget;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Limits;
import dev.likewise.node.http.server.HttpServer.EventLoops;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawSocket;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.node.work.Supervisor;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A request is charged for its CPU time however it starts, and keeps no memory for which it is not charged. */
class RequestAccountingTest {
    private final AtomicLong cpuNanos = new AtomicLong();
    private final CompletableFuture<Boolean> hadTimeAfterRoute = new CompletableFuture<>();
    private final CompletableFuture<Request> received = new CompletableFuture<>();
    private final Supervisor supervisor = new Supervisor();
    private final ReadPool pool =
            new ReadPool(1, new Budget(Resource.QUEUED_READS, 1, 0), System::nanoTime, supervisor);
    private final EventLoops loops = new EventLoops(1, supervisor);
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private RawClient client;

    private final class ExpensiveMessages implements WebSocket.Handler {
        @Override
        public void message(byte[] text) {
            cpuNanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            messages.add(new String(text, StandardCharsets.US_ASCII));
        }

        @Override
        public void opened(WebSocket socket) {}

        @Override
        public void writable() {}

        @Override
        public void draining() {}

        @Override
        public void ended() {}
    }

    @BeforeEach
    void start() throws IOException {
        Route expensive = (request, responder) -> {
            cpuNanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            CpuBudget cpu = server.budgets()
                    .cpu(responder.chargedTo(), responder.executor())
                    .orElseThrow();
            responder.executor().execute(() -> hadTimeAfterRoute.complete(cpu.hasTime(responder.chargedTo())));
            responder.respond(Response.empty(HttpResponseStatus.NO_CONTENT, HeaderBlock.EMPTY));
        };
        Route asynchronous = (request, responder) -> {
            received.complete(request);
            pool.run(
                    responder,
                    () -> responder.respond(Response.empty(HttpResponseStatus.NO_CONTENT, HeaderBlock.EMPTY)));
        };
        Route beforeSweep = (request, responder) -> {
            Response large =
                    Response.of(HttpResponseStatus.OK, HeaderBlock.EMPTY, new JsonBytes(0).string("x".repeat(8 << 10)));
            ((ScheduledExecutorService) responder.executor())
                    .schedule(() -> responder.respond(large), 0, TimeUnit.MILLISECONDS);
            // Blocks the loop until a sweep is due, which then runs between the response and its flush.
            await().pollDelay(TestSettings.TIMEOUTS.sweepMillis(), TimeUnit.MILLISECONDS)
                    .until(() -> true);
        };
        Router router = new Router(List.of(
                RouteSpec.get("/expensive", expensive),
                RouteSpec.get(
                        "/socket",
                        (request, responder) -> responder.respond(
                                WebSocket.accept(request, Optional.empty(), new ExpensiveMessages(), 1_000))),
                post("/expensive", expensive),
                post("/before-sweep", beforeSweep),
                post("/asynchronous", asynchronous)));
        Dispatcher dispatcher = new Dispatcher(
                router,
                Dispatcher.Gate.OPEN,
                (request, asker, next) -> next.run(),
                Cors.NONE,
                Limits.DEFAULT,
                pool,
                Dispatcher.Mount.NONE,
                Dispatcher.RequestObserver.NONE);
        Budgets budgets = new Budgets(
                Stream.of(Resource.values()).collect(Collectors.toMap(resource -> resource, resource -> 1L << 20)),
                25,
                peer -> false,
                cpuNanos::get);
        InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = new HttpServer(
                        loops,
                        dispatcher,
                        budgets,
                        HeaderBlock.EMPTY,
                        TestSettings.TIMEOUTS,
                        Clock.systemUTC(),
                        System::nanoTime,
                        Optional.empty())
                .bind(free);
        client = new RawClient(server.address());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        pool.close();
        loops.close();
    }

    private static RouteSpec post(String path, Route route) {
        return new RouteSpec(HttpMethod.POST, path, Media.JSON, RouteSpec.BodyMode.JSON, route);
    }

    private void postCompressed(String path) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(body)) {
            out.write("{}".getBytes(StandardCharsets.US_ASCII));
        }
        client.request(
                        "POST",
                        path,
                        "Content-Type: application/json",
                        "Content-Encoding: gzip",
                        "Content-Length: " + body.size())
                .send(body.toByteArray());
    }

    private void awaitCpuCharge() {
        assertThat(hadTimeAfterRoute.join()).isFalse();
    }

    @Test
    void routeThatRunsAfterDecompressionIsCharged() throws IOException {
        postCompressed("/expensive");

        awaitCpuCharge();
    }

    @Test
    void routeThatHasWaitedForAnEarlierRequestIsCharged() {
        client.send("POST /asynchronous HTTP/1.1\r\nHost: h\r\n\r\nGET /expensive HTTP/1.1\r\nHost: h\r\n\r\n");

        awaitCpuCharge();
    }

    @Test
    void responseThatAwaitsItsFlushIsNotChargedAsUnread() {
        server.budgets().of(Resource.RESPONSE_BYTES).lease(Client.TRUSTED).force((1 << 20) - 1_024);

        for (int i = 0; i < 3; i++) {
            assertThat(client.request("POST", "/before-sweep").response().status())
                    .isEqualTo(200);
        }
    }

    @Test
    void throttledClientGetsEveryResponseEvenAfterAHalfClose() {
        client.send("GET /expensive HTTP/1.1\r\nHost: h\r\n\r\n".repeat(500)).endOutput();

        for (int i = 0; i < 500; i++) {
            assertThat(client.response().status()).isEqualTo(204);
        }
        assertThat(client.rest()).isEmpty();
        await().until(() -> server.budgets().usage().stream().allMatch(usage -> usage.used() == 0));
    }

    @Test
    void throttledSocketDeliversEveryMessageInOrderBeforeItsEnd() {
        assertThat(client.request("GET", "/socket", RawSocket.handshake())
                        .headResponse()
                        .status())
                .isEqualTo(101);
        List<String> sent =
                IntStream.range(0, 2_000).mapToObj(i -> "message " + i).toList();
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        sent.forEach(text -> frames.writeBytes(RawSocket.frame(0x81, text.getBytes(StandardCharsets.US_ASCII))));

        client.send(frames.toByteArray()).endOutput().rest();

        assertThat(messages).isEqualTo(sent);
    }

    @Test
    void bodyIsDroppedWithItsCharge() throws IOException {
        postCompressed("/asynchronous");

        assertThat(client.response().status()).isEqualTo(204);
        assertThat(received.join().body()).isEmpty();
    }

    @Test
    void longMemberNameIsRejectedBeforeTheParserKeepsIt() {
        byte[] body = ("{\"" + "n".repeat(1_000) + "\":1}").getBytes(StandardCharsets.US_ASCII);

        assertThatThrownBy(() -> JsonBody.read(body, JsonBody.NoFields.class)).hasMessageContaining("up to 128 bytes");
    }
}
