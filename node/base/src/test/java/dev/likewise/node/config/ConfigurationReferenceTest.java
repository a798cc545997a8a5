package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.config.ApiSettings.PortSettings;
import dev.likewise.node.config.ApiSettings.ServingSettings;
import dev.likewise.node.config.ApiSettings.TlsSettings;
import dev.likewise.node.config.AuthSettings.ClaimSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.VisitorSettings;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.config.Settings.AuditSettings;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.config.Settings.GossipTlsSettings;
import dev.likewise.node.config.Settings.LogSettings;
import dev.likewise.node.config.Settings.NodeSettings;
import dev.likewise.node.config.Settings.ReplicationSettings;
import dev.likewise.testkit.GeneratedDocs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the tables of {@code docs/reference/configuration.md} from the declarations of the settings. */
class ConfigurationReferenceTest {
    private static final String PAGE = "reference/configuration.md";
    private static final String HEADER = "| Setting | Default | Description |\n|---|---|---|\n";
    private static final Pattern HYPHENATED = Pattern.compile("[a-z]+(-[a-z]+)+");

    private record Chapter(String heading, List<Class<?>> sections) {}

    private static final List<Chapter> CHAPTERS = List.of(
            new Chapter(
                    "Identity and addresses", List.of(IdentitySettings.class, NodeSettings.class, PortSettings.class)),
            new Chapter("Features", List.of(FeatureSettings.class)),
            new Chapter("Authentication and rate limits", List.of(AuthSettings.class, RateSettings.class)),
            new Chapter("Signed tokens", List.of(ClaimSettings.class, JwtSettings.class)),
            new Chapter("Visitors without accounts", List.of(VisitorSettings.class)),
            new Chapter("New posts", List.of(NewPostSettings.class)),
            new Chapter("Comments and reactions", List.of(CommentSettings.class)),
            new Chapter("Relations", List.of(RelationSettings.class)),
            new Chapter("Viewers and trending posts", List.of(ViewerSettings.class)),
            new Chapter("TLS", List.of(GossipTlsSettings.class, TlsSettings.class)),
            new Chapter("Write path", List.of(EngineSettings.class)),
            new Chapter("Memory", List.of(ApiSettings.class)),
            new Chapter("Audits", List.of(AuditSettings.class)),
            new Chapter("Replication", List.of(ReplicationSettings.class)),
            new Chapter("HTTP server", List.of(Limits.class, Timeouts.class, ServingSettings.class)),
            new Chapter("Live counts", List.of(LiveSettings.class)),
            new Chapter("Logging", List.of(LogSettings.class)));

    @Test
    void nodeSettingsAreCurrent() throws IOException {
        GeneratedDocs.assertSection(PAGE, "the settings of a node", nodeSettings());
    }

    @Test
    void gatewaySettingsAreCurrent() throws IOException {
        List<SettingItem> own = SettingItem.of(GatewayConfig.CellSettings.class);
        String shared = GatewayConfig.ITEMS.keySet().stream()
                .filter(name -> own.stream().noneMatch(item -> item.name().equals(name)))
                .filter(name -> !NodeConfig.ITEMS.get(name).setting().fixed())
                .sorted()
                .collect(Collectors.joining("`, `", "\nA gateway also accepts these node settings: `", "`."));

        GeneratedDocs.assertSection(PAGE, "the settings of a gateway", table(own.stream()) + shared);
    }

    @Test
    void settingsThatMustAgreeAreCurrent() throws IOException {
        Map<String, List<String>> namesByRule = new LinkedHashMap<>();
        for (SettingItem item : NodeConfig.ITEMS.values()) {
            if (item.setting().agree() != Agreement.LOCAL) {
                String rule = compared(item) + " | " + atNode(item) + " | " + atGateway(item);
                namesByRule.computeIfAbsent(rule, unused -> new ArrayList<>()).add(item.name());
            }
        }
        String rows = namesByRule.entrySet().stream()
                .map(row -> "| `" + String.join("`, `", row.getValue()) + "` | " + row.getKey() + " |\n")
                .collect(Collectors.joining());

        GeneratedDocs.assertSection(
                PAGE,
                "the declarations of the settings",
                "| Setting | What must agree | A node that differs | A gateway that differs |\n|---|---|---|---|\n"
                        + rows);
    }

    private static String compared(SettingItem item) {
        return switch (item.setting().agree()) {
            case PRESENCE -> "Whether it is set";
            case CONTENT -> "The file's content";
            default -> "The value";
        };
    }

    private static String atNode(SettingItem item) {
        return switch (item.setting().agree()) {
            case HANDSHAKE -> "Rejected";
            case ORDER -> "Reported after an append or a rename, otherwise rejected";
            default -> "Reported";
        };
    }

    private static String atGateway(SettingItem item) {
        if (!GatewayConfig.ITEMS.containsKey(item.name())) {
            return "Not a gateway setting";
        }
        if (item.setting().agree() == Agreement.ORDER) {
            return "Reported after an append on the node or a rename, otherwise rejected";
        }
        return item.setting().lax().length > 0 || item.type() == RelationDeclaration.class
                ? "Rejected if it is less strict, otherwise reported"
                : "Reported";
    }

    @Test
    void everySettingIsDeclaredOnceAndDocumented() {
        List<SettingItem> declared = SettingItem.of(Settings.class);
        String documented = nodeSettings();

        assertThat(declared).extracting(SettingItem::name).doesNotHaveDuplicates();
        assertThat(declared).allSatisfy(item -> {
            assertThat(item.setting().help().isEmpty()).isEqualTo(item.setting().fixed());
            assertThat(item.expected()).isNotEmpty();
            assertThat(documented.contains("\n| `" + item.name() + "` |"))
                    .isEqualTo(!item.setting().fixed());
            item.defaults()
                    .forEach(value ->
                            assertThat(item.parse(item.format(List.of(value)))).isEqualTo(value));
        });
    }

    private static String nodeSettings() {
        return CHAPTERS.stream()
                .map(chapter -> "## " + chapter.heading() + "\n\n"
                        + table(chapter.sections().stream()
                                .flatMap(section -> Stream.of(section.getRecordComponents()))
                                .filter(component -> component.isAnnotationPresent(Setting.class))
                                .map(SettingItem::of)))
                .collect(Collectors.joining("\n"));
    }

    private static String table(Stream<SettingItem> items) {
        return items.filter(item -> !item.setting().fixed())
                .map(item ->
                        "| `" + item.name() + "` | " + defaultOf(item) + " | " + help(item) + values(item) + " |\n")
                .collect(Collectors.joining("", HEADER, ""));
    }

    /** Marks the names of other settings as code. Names without a hyphen are also ordinary words. */
    private static String help(SettingItem item) {
        return HYPHENATED
                .matcher(item.setting().help())
                .replaceAll(word -> NodeConfig.ITEMS.containsKey(word.group()) ? "`$0`" : "$0");
    }

    /** Omits the values where the default or the description already shows them. */
    private static String values(SettingItem item) {
        if (item.type() == boolean.class || item.type() == Path.class) {
            return "";
        }
        String values = item.type() == InetSocketAddress.class
                ? "host:port"
                : item.setting().range().isEmpty()
                        ? item.expected()
                        : item.setting().range();
        String labeled = values.startsWith("like ") ? values.replaceFirst("like", "Example:") : "Values: " + values;
        return "<br>" + labeled.replace("|", "\\|") + (item.isRepeatable() ? "; repeatable." : ".");
    }

    private static String defaultOf(SettingItem item) {
        String value = item.setting().value();
        if (value.isEmpty()) {
            boolean isDescribed = item.setting().help().contains("the default is");
            return item.isRequired() ? "required" : isDescribed ? "see description" : "none";
        }
        return item.dependsOnMachine() ? value : "`" + value + "`";
    }
}
