package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the pages that a real Alertmanager sends, without any grouping or inhibition, for failures of real processes.
 * Two setups run side by side: one Prometheus for everything, and one per region. Only the {@code for} durations of the
 * rules are changed, so that the alerts of a long outage get their turn within seconds.
 */
@Slow
class PrometheusTest {
    private static final String HOST = "127.0.0.1";
    private static final String PENDING = "12s";
    /** Long enough for counts to become stale, and for that alert to fire. */
    private static final Duration QUIET = Duration.ofSeconds(20);

    @TempDir
    Path home;

    private final Http http = new Http();
    private final List<ChildProcess> monitoring = new ArrayList<>();
    /** Each alert of each notification that the webhook has received. */
    private final List<JsonNode> pages = new CopyOnWriteArrayList<>();

    private List<NodeProcess> nodes = List.of();
    private NodeProcess us1;
    private NodeProcess us2;
    private NodeProcess eu;
    private NodeProcess gateway;
    private HttpServer webhook;
    private String alertmanager;

    @BeforeEach
    void start() throws Exception {
        startAlertmanager();
        us1 = new NodeProcess(home, "us", "us-1");
        us2 = new NodeProcess(home, "us", "us-2");
        eu = new NodeProcess(home, "eu", "eu-1");
        nodes = List.of(us1, us2, eu);
        // As in production, a link must time out before the alert about stale counts can fire.
        String[] settings = LenientSettings.forNode("--chaos=true", "--drain-notice=0ms", "--link-timeout=8s");
        nodes.forEach(node -> node.with(settings).start(nodes));
        nodes.forEach(NodeProcess::awaitReady);
        gateway = new NodeProcess(home, "us", "gateway").with(LenientSettings.forGateway("--drain-notice=0ms"));
        nodes.forEach(node -> gateway.with("--cell-url=main=" + node.adminUrl()));
        gateway.startGateway();
        gateway.awaitReady();

        Files.createDirectory(home.resolve("rules"));
        try (Stream<Path> files = Files.list(Repository.ROOT.resolve("docker/prometheus/rules"))) {
            for (Path file : files.toList()) {
                String hasty = Files.readString(file).replaceAll("(?m)^( +for:) .*$", "$1 " + PENDING);
                Files.writeString(home.resolve("rules").resolve(file.getFileName()), hasty);
            }
        }
        startPrometheus("global", us1, us2, eu, gateway);
        startPrometheus("regional", us1, us2, gateway);
        startPrometheus("regional", eu);
    }

    @AfterEach
    void stop() {
        monitoring.forEach(ChildProcess::close);
        nodes.forEach(NodeProcess::close);
        Stream.ofNullable(gateway).forEach(NodeProcess::close);
        Stream.ofNullable(webhook).forEach(server -> server.stop(0));
    }

    private void startAlertmanager() throws IOException {
        Path program = Prerequisites.program("prometheus-alertmanager", "prometheus-alertmanager");
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            new ObjectMapper().readTree(exchange.getRequestBody()).get("alerts").forEach(pages::add);
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        webhook.start();
        Path config = Files.writeString(home.resolve("alertmanager.yml"), """
                route: {receiver: pager, group_by: ['...'], group_wait: 1s, group_interval: 1s}
                receivers: [{name: pager, webhook_configs: [{url: 'http://%s:%d/', send_resolved: false}]}]
                """.formatted(
                        HOST, webhook.getAddress().getPort()));
        alertmanager = HOST + ":" + NodeProcess.freePort(HOST);
        monitoring.add(ChildProcess.start(
                home.resolve("alertmanager.log"),
                List.of(
                        program.toString(),
                        "--config.file=" + config,
                        "--storage.path=" + home.resolve("alertmanager"),
                        "--cluster.listen-address=",
                        "--web.listen-address=" + alertmanager)));
    }

    private void startPrometheus(String setup, NodeProcess... processes) throws IOException {
        int port = NodeProcess.freePort(HOST);
        String targets = Stream.of(processes)
                .map(process -> "'" + URI.create(process.adminUrl()).getAuthority() + "'")
                .collect(Collectors.joining(", "));
        Path config = Files.writeString(home.resolve(port + ".yml"), """
                global: {scrape_interval: 2s, evaluation_interval: 2s, external_labels: {setup: %s}}
                rule_files: [rules/*.yml]
                alerting: {alertmanagers: [{static_configs: [{targets: ['%s']}]}]}
                scrape_configs: [{job_name: likewise, static_configs: [{targets: [%s]}]}]
                """.formatted(setup, alertmanager, targets));
        monitoring.add(ChildProcess.start(
                home.resolve(port + ".log"),
                List.of(
                        Prerequisites.program("prometheus", "prometheus").toString(),
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + home.resolve("tsdb-" + port),
                        "--web.listen-address=" + HOST + ":" + port)));
        String query = "http://" + HOST + ":" + port + "/api/v1/query?query=sum(likewise:process:up)";
        await().until(() -> http.get(query)
                .filter(response -> response.at("/data/result/0/value/1").asInt() == processes.length)
                .isPresent());
    }

    /** Waits for exactly these pages, each as {@code setup: summary}, and follows their links. */
    private void assertPages(String... expected) throws IOException {
        await().until(() -> pages.size() >= expected.length);
        await().during(QUIET)
                .untilAsserted(() -> assertThat(pages)
                        .map(page -> page.at("/labels/setup").asText() + ": "
                                + page.at("/annotations/summary").asText())
                        .hasSize(expected.length)
                        .satisfies(found -> Stream.of(expected)
                                .forEach(pattern -> assertThat(found).anyMatch(page -> page.matches(pattern)))));
        for (JsonNode page : pages) {
            String alert = page.at("/labels/alertname").asText();
            String[] link = page.at("/annotations/runbook_url").asText().split("#");
            // RunbookPageTest shows that a browser renders the Markdown and scrolls to the anchor.
            assertThat(read(link[0])).contains("data-mode=\"runbooks\"");
            assertThat(read(link[0] + ".md")).contains("\n## " + alert + "\n");
            assertThat(link[1]).isEqualTo(alert.toLowerCase(Locale.ROOT));
        }
    }

    private static String read(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void stoppedSiblingPagesOnce() throws Exception {
        us2.stop();

        assertPages("global: us/us-2 cannot be reached", "regional: us/us-2 cannot be reached");
    }

    @Test
    void killedOnlyNodeOfARegionPagesOnce() throws Exception {
        eu.kill();

        assertPages("global: no node of region eu can be reached", "regional: no node of region eu can be reached");
    }

    @Test
    void stoppedGatewayPagesOnce() throws Exception {
        gateway.stop();

        assertPages("global: the gateway .* cannot be reached", "regional: the gateway .* cannot be reached");
    }

    @Test
    void partitionPagesOnceOnEachSideThatHasAPrometheusAndResolves() throws Exception {
        String link = eu.adminUrl() + "/v1/admin/links/us";
        http.call("PUT", link, "{\"direction\":\"both\",\"state\":\"partitioned\"}");

        assertPages(
                "global: .* has no link to .*",
                "regional: no node of region eu can be reached",
                "regional: no node of region us can be reached");

        http.call("DELETE", link, "");
        await().until(() -> http.get("http://" + alertmanager + "/api/v2/alerts")
                .orElseThrow()
                .isEmpty());
        assertThat(pages).hasSize(3);
    }
}
