package dev.likewise.node.ops.metrics;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.prometheus.Expressions;
import dev.likewise.node.prometheus.Promtool;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.testkit.Slow;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics that a gateway and its nodes export. */
@Slow
class GatewayMetricsTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path dir;

    private TestCells cells;
    private Gateway gateway;

    @BeforeEach
    void start() {
        cells = new TestCells(dir);
        cells.cell("a", "us");
        cells.cell("b", "us");
        gateway = cells.gateway(cells.config("us").with("count-cache", "1min"));
    }

    @AfterEach
    void stop() {
        cells.close();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + gateway.httpAddress().getPort() + path));
    }

    private void call(HttpRequest.Builder request) throws Exception {
        assertThat(HTTP.send(request.build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isLessThan(300);
    }

    private static void awaitIn(InetSocketAddress admin, Consumer<Scrape> wanted) {
        Awaitility.await().untilAsserted(() -> wanted.accept(Scrape.of(admin)));
    }

    @Test
    void metricsReflectClientRequestsAndALostCell() throws Exception {
        call(request("/v1/posts/p/likes").header("X-User-Id", "ann").POST(HttpRequest.BodyPublishers.noBody()));
        call(request("/v1/posts/q/likes"));
        call(request("/v1/posts/q/likes"));
        try (Stream<String> events = HTTP.send(
                        request("/v1/posts/p/likes/stream")
                                .header("Accept", "text/event-stream")
                                .build(),
                        HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(events.iterator().hasNext()).isTrue();
            awaitIn(gateway.adminAddress(), scrape -> {
                assertThat(scrape.sum("likewise_taps_total", "outcome", "changed"))
                        .isOne();
                assertThat(scrape.sum("likewise_http_request_duration_seconds_count", "method", "POST"))
                        .isOne();
                assertThat(scrape.sum("likewise_cache_requests_total", "cache", "counts", "outcome", "hit"))
                        .isPositive();
                assertThat(scrape.sum("likewise_gateway_calls_total", "attempt", "first"))
                        .isGreaterThanOrEqualTo(3);
                assertThat(scrape.sum("likewise_gateway_subscriptions")).isOne();
                assertThat(scrape.sum("likewise_gateway_map_version")).isEqualTo(2);
                assertThat(scrape.sum("likewise_gateway_users_ratio", "cell", "b"))
                        .isEqualTo(0.5);
                assertThat(scrape.sum("likewise_gateway_links", "state", "up")).isEqualTo(2);
            });
            awaitIn(cells.get("b").get("us").adminAddress(), scrape -> {
                assertThat(scrape.sum("likewise_build_info", "cell", "b")).isOne();
                assertThat(scrape.sum("likewise_linked_gateways")).isOne();
                assertThat(scrape.sum("likewise_linked_gateway_subscriptions")).isOne();
                assertThat(scrape.sum("likewise_linked_gateway_calls_total")).isPositive();
            });
        }

        cells.get("b").stop("us");

        awaitIn(gateway.adminAddress(), scrape -> {
            assertThat(scrape.sum("likewise_gateway_links", "cell", "a", "state", "up"))
                    .isOne();
            assertThat(scrape.sum("likewise_gateway_links", "cell", "b", "state", "up"))
                    .isZero();
            assertThat(scrape.sum("likewise_gateway_links", "cell", "b", "state", "down"))
                    .isOne();
        });
        assertThat(gateway.status().cellsNotReached()).containsExactly("b");
    }

    @Test
    void alertsMatchTheExportedMetrics() throws Exception {
        Scrape scrape = Scrape.of(gateway.adminAddress());

        List<String> used = new ArrayList<>();
        for (String file : List.of("gateways.yml", "likewise.yml")) {
            new YAMLMapper()
                    .readTree(ROOT.resolve("docker/prometheus/rules/" + file).toFile())
                    .findValuesAsText("expr")
                    .forEach(expression -> used.addAll(Expressions.names(expression)));
        }
        used.removeIf(name -> !name.startsWith("likewise_gateway_"));
        assertThat(used).isNotEmpty().isSubsetOf(scrape.names());
        assertThat(new Promtool().errors(dir, scrape.text(), "check", "metrics"))
                .isEmpty();
    }
}
