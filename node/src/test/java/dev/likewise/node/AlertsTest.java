package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.node.health.Alert;
import dev.likewise.node.prometheus.Expressions;
import dev.likewise.node.prometheus.Promtool;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alerts: that they fire when they should is tried by Prometheus itself; the rest here. */
@Slow
class AlertsTest {
    private static final Path ROOT = Path.of(System.getProperty("likewise.root", ".."));
    private static final Path RULES = ROOT.resolve("docker/prometheus/rules/likewise.yml");
    private static final Path TESTS = ROOT.resolve("docker/prometheus/tests");
    private static final Path RUNBOOKS = ROOT.resolve("docs/operations.md");
    private static final String RUNBOOK = "docs/operations.md#";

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

    private static List<JsonNode> alerts() throws IOException {
        return rules().stream().filter(rule -> rule.has("alert")).toList();
    }

    /** Also the alerts of consumers, which no node knows. */
    private static List<JsonNode> allAlerts() throws IOException {
        List<JsonNode> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(RULES.getParent())) {
            for (Path file : files.toList()) {
                rules(file).stream().filter(rule -> rule.has("alert")).forEach(all::add);
            }
        }
        return all;
    }

    @Test
    void alertsHaveTheWordsOfThePageAndOfStatus() throws IOException {
        assertThat(alerts().stream()
                        .map(alert -> List.of(
                                alert.get("alert").asText(),
                                alert.at("/labels/severity").asText(),
                                alert.at("/annotations/summary").asText().replaceAll("\\{\\{.*?}}", "{}"),
                                alert.at("/annotations/description").asText())))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Alert.values())
                        .map(alert -> List.of(
                                alert.title(),
                                alert.level().name().toLowerCase(Locale.ROOT),
                                alert.summary(),
                                alert.description()))
                        .toList());
    }

    /** A check that reads a misspelt metric would say for ever that everything is right. */
    @Test
    void theNodeChecksNothingThatItDoesNotShow() throws Exception {
        String checks = Files.readString(ROOT.resolve("node/src/main/java/dev/likewise/node/health/OwnChecks.java"));
        List<String> read = Pattern.compile("likewise_\\w+")
                .matcher(checks)
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(read).isNotEmpty().isSubsetOf(ExposedMetrics.in(dir).names());
    }

    @Test
    void eachAlertSaysHowBadItIsAndWhereToRead() throws IOException {
        Set<String> headings = Files.readAllLines(RUNBOOKS).stream()
                .filter(line -> line.matches("#+ .*"))
                .map(line ->
                        line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT).replace(' ', '-'))
                .collect(Collectors.toSet());
        for (JsonNode alert : allAlerts()) {
            String name = alert.get("alert").asText();
            assertThat(alert.at("/labels/severity").asText()).as(name).isIn("critical", "warning");
            assertThat(alert.at("/annotations/summary").asText()).as(name).isNotBlank();
            String runbook = alert.at("/annotations/runbook_url").asText();
            assertThat(runbook).as(name).startsWith(RUNBOOK);
            assertThat(headings).as(name).contains(runbook.substring(RUNBOOK.length()));
        }
    }

    @Test
    void rulesAskForNothingThatANodeDoesNotShow() throws Exception {
        Set<String> known = new TreeSet<>(ExposedMetrics.in(dir).names());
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
    void prometheusTakesThemAndTheyFireWhenTheyShould() throws Exception {
        Promtool promtool = new Promtool();
        assertThat(promtool.complaints(
                        dir, "", "check", "rules", RULES.toAbsolutePath().toString()))
                .isEmpty();
        try (Stream<Path> tests = Files.list(TESTS)) {
            List<String> command = new ArrayList<>(List.of("test", "rules"));
            tests.map(test -> test.toAbsolutePath().toString()).sorted().forEach(command::add);
            assertThat(promtool.complaints(dir, "", command.toArray(String[]::new)))
                    .isEmpty();
        }
    }

    @Test
    void noAlertIsWithoutATestInWhichItFiresAndOneInWhichItDoesNot() throws IOException {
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
