package dev.likewise.node.http.likes;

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
import dev.likewise.node.http.likes.Filter.Verdict;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.work.Supervisor;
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

/** One call of the filter hook, without a node. */
class FilterTest {
    private static final byte[] QUESTION = "{}".getBytes(UTF_8);

    private final CapturedLog log = new CapturedLog();

    @TempDir
    Path dir;

    @AfterEach
    void closeLog() {
        log.close();
    }

    private Optional<Verdict> ask(String token, HttpHandler service) throws IOException {
        return withFilter(
                token, service, filter -> filter.call(Client.TRUSTED, QUESTION).join());
    }

    private <T> T withFilter(String token, HttpHandler service, Function<Filter, T> use) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", service);
        server.start();
        NodeConfig config = NodeConfig.of("test", "us", "us-1", dir)
                .with("filter-url", "http://127.0.0.1:" + server.getAddress().getPort())
                .with("filter-timeout", "2s")
                .with(
                        "filter-token-file",
                        Files.writeString(dir.resolve("token"), token).toString());
        try (Filter filter = new Filter(
                config.settings().comments(),
                new Budget(Resource.FILTER_CALLS, 3, 25),
                new HttpCounters().filter(),
                new Supervisor())) {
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
    void addressCannotMakeItsOwnCallsLate() throws IOException {
        Client greedy = new Client(4, 1);

        withFilter("token", exchange -> {}, filter -> {
            assertThat(filter.call(greedy, QUESTION)).isNotDone();
            assertThatThrownBy(() -> filter.call(greedy, QUESTION)).hasMessageContaining("its share");
            assertThat(filter.call(new Client(4, 2), QUESTION)).isNotDone();
            assertThat(filter.call(new Client(4, 3), QUESTION)).isNotDone();
            return assertThat(filter.call(new Client(4, 4), QUESTION)).isCompletedWithValue(Optional.empty());
        });
    }

    @Test
    void aTokenFileWithASchemeIsSentAsItIs() throws IOException {
        List<String> sent = new CopyOnWriteArrayList<>();

        ask("Basic YW5uOnMzY3JldA==\n", exchange -> {
            sent.add(exchange.getRequestHeaders().getFirst("Authorization"));
            respond(exchange, "{\"verdict\":\"pass\"}");
        });

        assertThat(sent).containsExactly("Basic YW5uOnMzY3JldA==");
    }

    @Test
    void anErrorStatusIsReportedWithoutWaitingForItsBody() throws IOException {
        assertThat(ask("token", exchange -> {
                    exchange.sendResponseHeaders(403, 0);
                    exchange.getResponseBody().flush();
                }))
                .isEmpty();

        assertThat(log.lines()).anyMatch(line -> line.contains("no verdict (status 403)"));
    }

    @Test
    void aResponseThatIsTooLongIsNoVerdict() throws IOException {
        String padded = " ".repeat(Filter.BODY_BYTES_MAX) + "{\"verdict\":\"pass\"}";

        assertThat(ask("token", exchange -> respond(exchange, padded))).isEmpty();
        assertThat(log.lines()).anyMatch(line -> line.contains("a body of more than"));
    }
}
