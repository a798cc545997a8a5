package dev.likewise.node.ops.health;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.node.ExposedMetrics;
import dev.likewise.node.Runbooks;
import dev.likewise.node.prometheus.Expressions;
import dev.likewise.node.prometheus.Promtool;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the alerting rules against real metrics and with promtool. {@code AlertRulesTest} compares them with the model.
 */
@Slow
class AlertsTest {
    private static final Path RULES = ROOT.resolve("docker/prometheus/rules/likewise.yml");
    private static final Path TESTS = ROOT.resolve("docker/prometheus/tests");

    @TempDir
    Path dir;

    private static List<JsonNode> rules() throws IOException {
        return rules(RULES);
    }

    private static List<JsonNode> rules(Path file) throws IOException {
        List<JsonNode> rules = new ArrayList<>();
        new YAMLMapper()
                .readTree(file.toFile())
                .path("groups")
                .forEach(group -> group.path("rules").forEach(rules::add));
        return rules;
    }

    /** Includes the alerts for consumers and gateways, which are not part of a node's health model. */
    private static List<JsonNode> allAlerts() throws IOException {
        List<JsonNode> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(RULES.getParent())) {
            for (Path file : files.toList()) {
                rules(file).stream().filter(rule -> rule.has("alert")).forEach(all::add);
            }
        }
        return all;
    }

    /** A check that reads a misspelled metric would always report a healthy node. */
    @Test
    void healthChecksReadOnlyExportedMetrics() throws Exception {
        Pattern query = Pattern.compile("\\.(?:all|value|increase|share|hasIncreased)\\(\\s*\"(likewise_\\w+)");
        List<String> read = new ArrayList<>();
        for (Path file : Repository.files(".java")) {
            if (file.startsWith(ROOT.resolve("node")) && file.toString().contains("/src/main/")) {
                query.matcher(Files.readString(file)).results().forEach(match -> read.add(match.group(1)));
            }
        }
        assertThat(read).isNotEmpty().isSubsetOf(ExposedMetrics.in(dir).names());
    }

    @Test
    void everyAlertHasASeverityAndARunbook() throws IOException {
        for (JsonNode alert : allAlerts()) {
            String name = alert.get("alert").asText();
            assertThat(alert.at("/labels/severity").asText()).as(name).isIn("critical", "warning");
            assertThat(alert.at("/annotations/summary").asText()).as(name).isNotBlank();
            assertThat(alert.at("/annotations/runbook_url").asText())
                    .isEqualTo("{{ range query \"likewise:runbooks\" }}{{ .Labels.url }}{{ end }}"
                            + Runbooks.withAnchor(name.toLowerCase(Locale.ROOT)).publicPath());
        }
    }

    @Test
    void everyAlertRunbookHasARule() throws IOException {
        assertThat(Runbooks.all().stream().map(Runbooks.Runbook::title).filter(title -> title.startsWith("Likewise")))
                .containsExactlyInAnyOrderElementsOf(allAlerts().stream()
                        .map(alert -> alert.get("alert").asText())
                        .toList());
    }

    @Test
    void documentedQueriesUseOnlyExportedMetrics() throws Exception {
        Set<String> used = new TreeSet<>();
        for (Path page : Runbooks.guidesAndRunbooks()) {
            Pattern.compile("```promql\\R(.*?)```", Pattern.DOTALL)
                    .matcher(Files.readString(page))
                    .results()
                    .flatMap(block -> block.group(1).lines())
                    .filter(line -> !line.startsWith("#"))
                    .forEach(query -> used.addAll(Expressions.names(query)));
        }
        // The JVM exports this timer only after its first collection.
        used.remove("jvm_gc_pause_seconds_max");
        assertThat(used).isNotEmpty().isSubsetOf(ExposedMetrics.in(dir).names());
    }

    @Test
    void rulesQueryOnlyExportedMetrics() throws Exception {
        Set<String> known = new TreeSet<>(ExposedMetrics.in(dir).names());
        // GatewayMetricsTest checks these.
        known.addAll(List.of("likewise_gateway_build_info", "likewise_gateway_links", "likewise_gateway_users_ratio"));
        rules().stream()
                .filter(rule -> rule.has("record"))
                .forEach(rule -> known.add(rule.get("record").asText()));
        for (JsonNode rule : rules()) {
            Set<String> names = Expressions.names(rule.get("expr").asText());
            assertThat(names).as(rule.toString()).isNotEmpty();
            assertThat(known).as(rule.toString()).containsAll(names);
        }
    }

    @Test
    void rulesPassPromtoolChecksAndUnitTests() throws Exception {
        Promtool promtool = new Promtool();
        assertThat(promtool.errors(
                        dir, "", "check", "rules", RULES.toAbsolutePath().toString()))
                .isEmpty();
        try (Stream<Path> tests = Files.list(TESTS)) {
            // Together, the files would take most of the time that one run of the tool may take.
            for (Path test : tests.sorted().toList()) {
                assertThat(promtool.errors(
                                dir, "", "test", "rules", test.toAbsolutePath().toString()))
                        .isEmpty();
            }
        }
    }

    @Test
    void everyAlertHasAFiringAndANonFiringTest() throws IOException {
        Set<String> firing = new TreeSet<>();
        Set<String> silent = new TreeSet<>();
        try (Stream<Path> files = Files.list(TESTS)) {
            for (Path file : files.toList()) {
                for (JsonNode check : new YAMLMapper().readTree(file.toFile()).findValues("alert_rule_test")) {
                    check.forEach(one -> (one.has("exp_alerts") ? firing : silent)
                            .add(one.get("alertname").asText()));
                }
            }
        }
        List<String> all =
                allAlerts().stream().map(alert -> alert.get("alert").asText()).toList();
        assertThat(firing).containsAll(all);
        assertThat(silent).containsAll(all);
    }
}
