package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Walks all settings, and shows that a difference in each one that must agree is rejected or reported. */
class SharedSettingsTest {
    private static final String FILTER = "http://127.0.0.1:1/";

    @TempDir
    Path dir;

    /** Two configurations that differ in one setting. If either publishes more, it is {@code lax}. */
    private record Difference(Map<String, String> strict, Map<String, String> lax) {}

    static Stream<String> ofNodes() {
        return NodeConfig.ITEMS.values().stream()
                .filter(item -> item.setting().agree() != Agreement.LOCAL)
                .map(SettingItem::name);
    }

    static Stream<String> ofGateways() {
        return ofNodes().filter(GatewayConfig.ITEMS::containsKey);
    }

    private String file(String name, String content) throws IOException {
        return Files.writeString(dir.resolve(name), content).toString();
    }

    private Difference difference(String setting) throws IOException {
        Map<String, String> base =
                new HashMap<>(Map.of("auth", "jwt", "jwt-secret-file", file("secret", "s".repeat(32))));
        if (setting.startsWith("visitor-")) {
            base.putAll(Map.of("auth", "jwt,visitor", "visitor-key-file", file("key", "k".repeat(32))));
        } else if (setting.equals("filter-taps")) {
            base.put("filter-url", FILTER);
        }
        Map<String, String> changed = new HashMap<>(base);
        changed.put(
                setting,
                switch (setting) {
                    case "auth" -> "jwt";
                    case "acks" -> "node";
                    case "features" -> "comments";
                    case "reactions" -> Reaction.format(CommentSettings.DEFAULT.reactions()) + ",appended";
                    case "private-reads", "jwt-allow-anonymous" -> "true";
                    case "likers-visibility" -> "scope";
                    case "trending-visibility" -> "everyone";
                    case "relation" -> "shares:count=private";
                    case "jwt-secret-file", "visitor-key-file" -> file("other", "o".repeat(32));
                    case "filter-url" -> FILTER;
                    case "filter-taps", "filter-on-timeout" -> "reject";
                    case "shards", "spread", "visitor-work-bits" -> "2";
                    case "comment-edit-time", "tap-age-limit" -> "1h";
                    // A new setting for which this is not a valid value needs a line above.
                    default -> "other";
                });
        return switch (setting) {
            case "auth" -> new Difference(changed, Map.of());
            case "reactions" -> new Difference(base, changed);
            case "trending-visibility", "jwt-allow-anonymous" -> new Difference(base, changed);
            default -> new Difference(changed, base);
        };
    }

    private NodeConfig node(Map<String, String> settings) {
        return NodeConfig.of("test", "us", "us-1", dir).with(settings);
    }

    private Map<String, String> shared(Map<String, String> settings) {
        return SharedSettings.ofNode(node(settings).settings()).values();
    }

    @ParameterizedTest
    @MethodSource("ofNodes")
    void differenceChangesTheSharedValues(String setting) throws IOException {
        Difference difference = difference(setting);
        String key = setting.equals("relation") ? "relation shares" : setting;

        assertThat(shared(difference.strict()).get(key))
                .isNotEqualTo(shared(difference.lax()).get(key));
    }

    @Test
    void settingsThatOnlyGatewaysHaveCannotBeCompared() {
        assertThat(SettingItem.of(GatewayConfig.CellSettings.class))
                .allMatch(item -> item.setting().agree() == Agreement.LOCAL);
    }

    @Test
    void equivalentValuesAgree() throws IOException {
        String key = "k".repeat(32);

        assertThat(shared(Map.of(
                        "auth",
                        "none,visitor",
                        "visitor-key-file",
                        file("one", key),
                        "filter-url",
                        FILTER,
                        "tap-age-limit",
                        "60min",
                        "features",
                        "viewers,comments,viewers",
                        "rate-user",
                        "5")))
                .isEqualTo(shared(Map.of(
                        "auth",
                        "visitor,none",
                        "visitor-key-file",
                        file("two", key + "\n"),
                        "filter-url",
                        FILTER + "eu",
                        "tap-age-limit",
                        "1h",
                        "features",
                        "likes,comments,viewers",
                        "relation",
                        "saves")));
    }

    @Slow
    @ParameterizedTest
    @MethodSource("ofNodes")
    void nodeRejectsOrReportsAPeerThatDiffers(String setting) throws IOException {
        Difference difference = difference(setting);
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(cluster.config("us").with(difference.strict()));
            Node eu = cluster.start(cluster.config("eu").with(difference.lax()));

            if (NodeConfig.ITEMS.get(setting).setting().agree() == Agreement.HANDSHAKE) {
                await().untilAsserted(() -> assertThat(eu.view().peers())
                        .anyMatch(peer ->
                                peer.state().equals("rejected") && peer.reason().contains(setting)));
            } else {
                for (Node node : List.of(us, eu)) {
                    await().untilAsserted(() -> assertThat(node.view().health().issues())
                            .anyMatch(issue -> issue.advice().matches(setting + " is .* on .* but .* on .*")));
                }
            }
        }
    }

    @Slow
    @ParameterizedTest
    @MethodSource("ofGateways")
    void gatewayRejectsOrReportsANodeThatDiffers(String setting) throws IOException {
        Difference difference = difference(setting);
        boolean restrictsReads = List.of("relation", "reactions").contains(setting)
                || NodeConfig.ITEMS.get(setting).setting().lax().length > 0;
        try (TestCells strictNode = new TestCells(dir.resolve("strict"));
                TestCells laxNode = new TestCells(dir.resolve("lax"))) {
            strictNode.cell("a", config -> config.with(difference.strict()), "us");
            laxNode.cell("a", config -> config.with(difference.lax()), "us");
            Gateway same = strictNode.gateway(strictNode.config("us").with(difference.strict()));
            Gateway lax = strictNode.start(strictNode.config("us").with(difference.lax()));
            Gateway strict = laxNode.gateway(laxNode.config("us").with(difference.strict()));

            assertThat(same.status().settingMismatches()).isEmpty();
            assertThat(strict.status().settingMismatches()).anyMatch(text -> text.startsWith(setting + " "));
            if (restrictsReads) {
                await().untilAsserted(
                                () -> assertThat(lax.status().toString()).contains("(expected: " + setting + " "));
                assertThat(lax.view().notReady()).isPresent();
            } else {
                await().untilAsserted(() ->
                        assertThat(lax.status().settingMismatches()).anyMatch(text -> text.startsWith(setting + " ")));
            }
        }
    }

    @Slow
    @Test
    void gatewayStopsReportingAKeyFileOnceBothHaveBeenRotated() throws IOException {
        try (TestCells cells = new TestCells(dir)) {
            String ofNode = file("node", "a".repeat(32));
            cells.cell("a", config -> config.with("jwt-secret-file", ofNode), "us");
            Gateway gateway =
                    cells.gateway(cells.config("us").with("jwt-secret-file", file("gateway", "a".repeat(32))));

            file("node", "b".repeat(32));
            await().until(() -> !gateway.status().settingMismatches().isEmpty());
            file("gateway", "b".repeat(32));
            await().until(() -> gateway.status().settingMismatches().isEmpty());
        }
    }
}
