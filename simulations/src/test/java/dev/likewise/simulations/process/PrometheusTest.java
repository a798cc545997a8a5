package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus scrapes three nodes with the rules of {@code docker/prometheus}. The alert must fire when a region
 * is partitioned, and clear when the partition heals. Only the {@code for} durations of the rules are changed, from
 * minutes to seconds.
 */
@Slow
class PrometheusTest {
    private static final Path RULES = Repository.ROOT.resolve("docker/prometheus/rules/likewise.yml");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String ALERT = "LikewiseLinkDown";

    @TempDir
    Path home;

    private final Http http = new Http();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private Process prometheus;
    private String url;

    @AfterEach
    void stop() throws InterruptedException {
        if (prometheus != null) {
            prometheus.destroy();
            prometheus.waitFor(20, TimeUnit.SECONDS);
            prometheus.destroyForcibly();
        }
        nodes.forEach(NodeProcess::close);
    }

    private void startNodes() {
        for (String region : List.of("us", "eu", "ap")) {
            nodes.add(new NodeProcess(home, region)
                    .with(LenientSettings.forNode())
                    .with("--chaos=true"));
        }
        nodes.forEach(node -> node.start(nodes));
        nodes.forEach(NodeProcess::awaitReady);
    }

    private void startPrometheus(Path program) throws IOException {
        String rules = Files.readString(RULES);
        String hasty = rules.replaceAll("(?m)^( +for: ).*$", "$13s");
        assertThat(hasty).isNotEqualTo(rules);
        Files.writeString(home.resolve("rules.yml"), hasty);
        String targets = nodes.stream()
                .map(node -> "'" + URI.create(node.adminUrl()).getAuthority() + "'")
                .collect(Collectors.joining(", "));
        Files.writeString(home.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: [rules.yml]
                scrape_configs:
                  - job_name: likewise
                    static_configs: [{targets: [%s]}]
                """.formatted(targets));
        int port = FreePorts.next();
        url = "http://127.0.0.1:" + port;
        prometheus = new ProcessBuilder(
                        program.toString(),
                        "--config.file=" + home.resolve("prometheus.yml"),
                        "--storage.tsdb.path=" + home.resolve("tsdb"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("prometheus.log").toFile())
                .start();
    }

    /**
     * Returns the state of the alert, or an empty string if it is neither pending nor firing. Prometheus must respond.
     */
    private String alert() throws InterruptedException {
        StringBuilder found = new StringBuilder();
        JsonNode response = http.get(url + "/api/v1/alerts").orElseThrow();
        response.at("/data/alerts").forEach(alert -> {
            if (alert.at("/labels/alertname").asText().equals(ALERT)) {
                found.append(alert.path("state").asText()).append(' ');
            }
        });
        return found.toString();
    }

    private long up() throws InterruptedException {
        return http.get(url + "/api/v1/query?query=sum(up)")
                .map(response -> response.at("/data/result/0/value/1").asLong())
                .orElse(0L);
    }

    @Test
    void partitionAlertFiresAndClears() throws Exception {
        Path program = Prerequisites.program("prometheus", "prometheus");
        startNodes();
        startPrometheus(program);
        await().atMost(TIMEOUT).until(() -> up() == nodes.size());
        assertThat(alert()).isEmpty();

        String ap = nodes.get(2).adminUrl() + "/v1/admin/links/";
        for (String peer : List.of("us", "eu")) {
            http.call("PUT", ap + peer, "{\"direction\":\"both\",\"state\":\"partitioned\"}");
        }
        await().atMost(TIMEOUT).until(() -> alert().contains("firing"));

        for (String peer : List.of("us", "eu")) {
            http.call("DELETE", ap + peer, "");
        }
        await().atMost(TIMEOUT).until(() -> alert().isEmpty());
        assertThat(up()).isEqualTo(nodes.size());
    }
}
