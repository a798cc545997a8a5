package dev.likewise.node.ops.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.node.ops.metrics.ErrorBudget;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Fails if the Prometheus rules differ from the health model. */
class AlertRulesTest {
    private static final Path RULES = Repository.ROOT.resolve("docker/prometheus/rules/likewise.yml");

    /** Label matchers, strings, ranges, comparisons with a flag, and the first argument of quantile or topk. */
    private static final Pattern NOT_A_THRESHOLD =
            Pattern.compile("\\{.*?}|\".*?\"|\\[\\w+]|[=!]= [01](?![\\d.])|\\((?:0\\.5|1),");

    /** A number, or a product of two. */
    private static final Pattern NUMBER = Pattern.compile("(?<![\\w.])[\\d.]+(?: \\* [\\d.]+)?");

    private static Map<String, JsonNode> rules(String kind) throws IOException {
        return new YAMLMapper()
                .readTree(RULES.toFile()).findParents(kind).stream()
                        .collect(Collectors.toMap(rule -> rule.get(kind).asText(), rule -> rule));
    }

    private static String expression(Alert alert) throws IOException {
        return rules("alert").get(alert.title()).get("expr").asText();
    }

    private static String minutes(Duration duration) {
        return duration.toMinutes() + "m";
    }

    @Test
    void everyAlertHasARuleAndEveryRuleAnAlert() throws IOException {
        assertThat(rules("alert").keySet())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Alert.values()).map(Alert::title).toList());
    }

    @ParameterizedTest
    @EnumSource(Alert.class)
    void ruleHasTheSeverityPendingPeriodAndTextsOfItsAlert(Alert alert) throws IOException {
        JsonNode rule = rules("alert").get(alert.title());

        assertThat(rule.at("/labels/severity").asText())
                .isEqualTo(alert.level().name().toLowerCase(Locale.ROOT));
        assertThat(rule.path("for").asText("0m")).isEqualTo(minutes(alert.pendingPeriod()));
        assertThat(rule.at("/annotations/summary")
                        .asText()
                        .replaceAll("\\{\\{ if .*?end }}", "")
                        .replaceAll("\\{\\{.*?}}", "{}"))
                .isEqualTo(alert.summary());
        assertThat(rule.at("/annotations/description").asText()).isEqualTo(alert.description());
    }

    @ParameterizedTest
    @EnumSource(Alert.class)
    void ruleHasExactlyTheThresholdsOfItsAlert(Alert alert) throws IOException {
        Set<Double> declared = Stream.of(Threshold.values())
                .filter(threshold -> threshold.appliesTo(alert))
                .flatMap(AlertRulesTest::values)
                .collect(Collectors.toSet());

        Set<Double> used = NUMBER.matcher(
                        NOT_A_THRESHOLD.matcher(expression(alert)).replaceAll(" "))
                .results()
                .map(AlertRulesTest::product)
                .filter(number -> number != 0)
                .collect(Collectors.toSet());

        assertThat(used).isEqualTo(declared);
    }

    /** A burn rate appears in a rule as a multiple of each error budget. */
    private static Stream<Double> values(Threshold threshold) {
        return threshold == Threshold.FAST_BURN_RATE || threshold == Threshold.SLOW_BURN_RATE
                ? ErrorBudget.ALL.stream().map(budget -> threshold.value() * budget.allowedShare())
                : Stream.of(threshold.value());
    }

    private static double product(MatchResult factors) {
        return Stream.of(factors.group().split(" \\* "))
                .mapToDouble(Double::parseDouble)
                .reduce(1, (a, b) -> a * b);
    }

    @Test
    void rulesCountEventsInTheDeclaredWindows() throws IOException {
        assertThat(expression(Alert.DIGEST_MISMATCH)).contains("[" + minutes(Alert.DIGEST_MISMATCH_WINDOW) + "]");
        assertThat(expression(Alert.UNKNOWN_TOKEN_KEYS)).contains("[" + minutes(Alert.UNKNOWN_KEY_WINDOW) + "]");
    }

    @ParameterizedTest
    @FieldSource("dev.likewise.node.ops.metrics.ErrorBudget#ALL")
    void recordingRulesSelectTheRequestsOfTheirErrorBudget(ErrorBudget budget) throws IOException {
        Map<String, JsonNode> rules = rules("record");
        String requests = "{route=~\"" + String.join("|", budget.routes()) + "\",method=~\""
                + String.join("|", budget.methods()) + "\"";
        String good =
                requests + ",status!~\"[45]..\",le=\"" + budget.latencyLimit().toMillis() / 1_000.0 + "\"}";
        String goodIfStrict = "le=\"" + budget.strictLatencyLimit().toMillis() / 1_000.0 + "\"}";
        String errors = budget.sampleName().replaceFirst("s$", "_errors");

        for (String window : List.of("5m", "30m", "1h", "6h")) {
            JsonNode all = rules.get(budget.sampleName() + ":increase" + window);
            JsonNode failed = rules.get(errors + ":increase" + window);
            assertThat(all.get("expr").asText()).contains(requests + "}");
            assertThat(failed.get("expr").asText()).contains(requests + ",status=~\"5..\"}");
            assertThat(List.of(all, failed))
                    .map(rule -> rule.at("/labels/slo").asText())
                    .containsOnly(budget.label());
        }
        for (String window : List.of("5m", "1h", "6h")) {
            JsonNode slow = rules.get("likewise:slow_" + budget.label() + ":increase" + window);
            assertThat(slow.get("expr").asText()).contains(requests + ",status!~\"[45]..\"}", good, goodIfStrict);
            assertThat(slow.at("/labels/slo").asText()).isEqualTo(budget.label());
        }
    }
}
