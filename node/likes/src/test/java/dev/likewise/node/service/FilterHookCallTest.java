package dev.likewise.node.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.service.FilterHook.FilterVerdict;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.work.Supervisor;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests single calls to the filter hook, without a node. */
class FilterHookCallTest {
    private static final byte[] HOOK_REQUEST = "{}".getBytes(UTF_8);

    private final CapturedLog log = new CapturedLog();

    @TempDir
    Path dir;

    @AfterEach
    void closeLog() {
        log.close();
    }

    private Optional<FilterVerdict> ask(String token, HttpHandler service) throws IOException {
        return withFilter(
                token,
                service,
                filter -> filter.call(Client.TRUSTED, HOOK_REQUEST).join());
    }

    private <T> T withFilter(String token, HttpHandler service, Function<FilterHook, T> use) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", service);
        server.start();
        NodeConfig config = NodeConfig.of("test", "us", "us-1", dir)
                .with("filter-url", "http://127.0.0.1:" + server.getAddress().getPort())
                .with(
                        "filter-token-file",
                        Files.writeString(dir.resolve("token"), token).toString());
        try (FilterHook filter = new FilterHook(
                config.api().comments(),
                Waits.TIMEOUT.toMillis(),
                new Budget(Resource.FILTER_CALLS, 3, 25),
                new EnumCounters<>(FilterOutcome.class),
                new Supervisor(),
                Request::client)) {
            return use.apply(filter);
        } finally {
            server.stop(0);
        }
    }

    private static void respond(HttpExchange exchange, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Test
    void addressCannotForceTimeoutOfItsOwnCalls() throws IOException {
        Client greedy = new Client(4, 1);

        withFilter("token", exchange -> {}, filter -> {
            assertThat(filter.call(greedy, HOOK_REQUEST)).isNotDone();
            assertThatThrownBy(() -> filter.call(greedy, HOOK_REQUEST)).hasMessageContaining("its share");
            assertThat(filter.call(new Client(4, 2 << 8), HOOK_REQUEST)).isNotDone();
            assertThat(filter.call(new Client(4, 3 << 8), HOOK_REQUEST)).isNotDone();
            return assertThat(filter.call(new Client(4, 4 << 8), HOOK_REQUEST)).isCompletedWithValue(Optional.empty());
        });
    }

    @Test
    void tokenWithSchemeIsSentUnchanged() throws IOException {
        List<String> sent = new CopyOnWriteArrayList<>();

        ask("Basic YW5uOnMzY3JldA==\n", exchange -> {
            sent.add(exchange.getRequestHeaders().getFirst("Authorization"));
            respond(exchange, "{\"verdict\":\"pass\"}");
        });

        assertThat(sent).containsExactly("Basic YW5uOnMzY3JldA==");
    }

    @Test
    void errorStatusIsReportedWithoutWaitingForBody() throws IOException {
        assertThat(ask("token", exchange -> {
                    exchange.sendResponseHeaders(403, 0);
                    exchange.getResponseBody().flush();
                }))
                .isEmpty();

        assertThat(log.lines()).anyMatch(line -> line.contains("no verdict (status 403)"));
    }

    @Test
    void oversizedResponseYieldsNoVerdict() throws IOException {
        String padded = " ".repeat(FilterHook.BODY_BYTES_MAX) + "{\"verdict\":\"pass\"}";

        assertThat(ask("token", exchange -> respond(exchange, padded))).isEmpty();
        assertThat(log.lines()).anyMatch(line -> line.contains("a body of more than"));
    }
}
