package dev.likewise.node.ops.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.node.ExposedMetrics;
import dev.likewise.node.prometheus.Expressions;
import dev.likewise.node.prometheus.Promtool;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the dashboard's layout, and that every query is valid PromQL and uses only metrics that a node exports. */
@Slow
class DashboardTest {
    private static final Path DASHBOARD = Repository.ROOT.resolve("docker/grafana/dashboards/likewise.json");
    private static final int GRID_COLUMNS = 24;

    @TempDir
    Path dir;

    private static JsonNode rowsAndPanels() throws IOException {
        return new ObjectMapper().readTree(DASHBOARD.toFile()).path("panels");
    }

    private static List<JsonNode> panels() throws IOException {
        return StreamSupport.stream(rowsAndPanels().spliterator(), false)
                .filter(panel -> !panel.path("type").asText().equals("row"))
                .toList();
    }

    /** Returns the queries as Prometheus receives them, with Grafana's variables substituted. */
    private static List<String> expressions() throws IOException {
        return panels().stream()
                .flatMap(panel -> panel.path("targets").findValuesAsText("expr").stream())
                .map(expr -> expr.replace("$__rate_interval", "5m").replace("$instance", ".*"))
                .toList();
    }

    /** Grafana moves overlapping panels without a warning, possibly into another row. */
    @Test
    void panelsFillTheGridInOrderWithoutOverlapping() throws Exception {
        int x = 0;
        int y = 0;
        for (JsonNode panel : rowsAndPanels()) {
            JsonNode position = panel.path("gridPos");
            assertThat(List.of(position.path("x").asInt(), position.path("y").asInt()))
                    .as("x and y of %s", panel.path("title"))
                    .containsExactly(x, y);
            x += position.path("w").asInt();
            if (x == GRID_COLUMNS) {
                x = 0;
                y += position.path("h").asInt();
            }
        }
        assertThat(x).as("columns in an incomplete last line").isZero();
        assertThat(rowsAndPanels())
                .extracting(panel -> panel.path("id").asInt())
                .doesNotHaveDuplicates();
    }

    @Test
    void everyPanelQueriesExportedMetrics() throws Exception {
        Set<String> known = ExposedMetrics.in(dir).names();
        assertThat(panels()).hasSizeGreaterThan(15).allSatisfy(panel -> {
            assertThat(panel.path("title").asText()).isNotBlank();
            assertThat(panel.path("targets").findValuesAsText("expr")).isNotEmpty();
        });
        for (String expression : expressions()) {
            Set<String> names = Expressions.names(expression);
            assertThat(names).as(expression).isNotEmpty();
            assertThat(known).as(expression).containsAll(names);
        }
    }

    @Test
    void everyQueryIsValidPromQl() throws Exception {
        Promtool promtool = new Promtool();
        ObjectMapper yaml = new YAMLMapper();
        ObjectNode file = yaml.createObjectNode();
        ArrayNode rules =
                file.putArray("groups").addObject().put("name", "dashboard").putArray("rules");
        List<String> expressions = expressions();
        for (int i = 0; i < expressions.size(); i++) {
            rules.addObject().put("record", "dashboard:expression" + i).put("expr", expressions.get(i));
        }
        Path generated = Files.writeString(dir.resolve("dashboard.yml"), yaml.writeValueAsString(file));

        assertThat(promtool.errors(dir, "", "check", "rules", generated.toString()))
                .isEmpty();
    }
}
