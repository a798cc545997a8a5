package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value reaches the process unchanged, or is rejected with the reason. */
class SettingSourcesTest {
    @TempDir
    Path dir;

    private Map<String, String> parse(String file, Map<String, String> environment) throws IOException {
        Path path = Files.writeString(dir.resolve("settings"), file + "\nregion=eu\n");
        return GatewayConfig.parse(Map.of("config", List.of(path.toString())), environment)
                .effective();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"post-\\d+", "a\\.b\\t\\n", "p{1,3}", "a#b", "a=b:c d", "$HOME", "!x", "beiträge/👍", "010", "'s"
            })
    void valueIsLiteralInTheFileAndInTheEnvironment(String pattern) throws IOException {
        assertThat(parse("new-post-pattern=" + pattern, Map.of())).containsEntry("new-post-pattern", pattern);
        assertThat(parse("", Map.of("LIKEWISE_NEW_POST_PATTERN", pattern))).containsEntry("new-post-pattern", pattern);
    }

    @Test
    void fileFromWindowsIsRead() throws IOException {
        assertThat(parse("\uFEFFrate-user = 7\r\n\r\n  # a comment\r\nname=g\r", Map.of()))
                .containsEntry("rate-user", "7")
                .containsEntry("name", "g");
    }

    @Test
    void repeatedLinesAddToARepeatableSetting() throws IOException {
        assertThat(parse("cors-origins=https://a.example\ncors-origins=https://b.example", Map.of()))
                .containsEntry("cors-origins", "https://a.example,https://b.example");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            region=us | region: given 2 times in
            new-post-pattern=post-\\\\d+ | seems to use a backslash as an escape
            new-post-pattern=post-\\ | seems to use a backslash as an escape
            reactions=\\u2764 | seems to use a backslash as an escape
            jwt-issuer=https\\://login.example | seems to use a backslash as an escape
            new-post-pattern=post-.* # ours | each comment on its own line
            jwt-audience="likewise" | expected: no quotes
            new-post-pattern='post-.*' | expected: no quotes
            rate-user: 7 | line 1 of
            private-reads | is not a setting
            """)
    void ambiguousLineIsRejected(String line, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(line, Map.of()))
                .withMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"'\"like\"', no quotes", "'like,\uFFFD\uFFFD', a UTF-8 locale"})
    void mangledVariableIsRejected(String value, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse("", Map.of("LIKEWISE_REACTIONS", value)))
                .withMessageContaining(reason);
    }

    @Test
    void emptyVariableDoesNotOverrideTheFile() throws IOException {
        Map<String, String> empty = Map.of("LIKEWISE_CORS_ORIGINS", "");

        assertThat(parse("", empty)).containsEntry("cors-origins", "");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse("cors-origins=https://a.example", empty))
                .withMessageContaining("the empty LIKEWISE_CORS_ORIGINS would override");
    }

    @Test
    void secondFileAndOtherEncodingAreRejected() throws IOException {
        Path file = Files.writeString(dir.resolve("latin"), "reactions=olé", StandardCharsets.ISO_8859_1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> GatewayConfig.parse(Map.of("config", List.of("one", "two")), Map.of()))
                .withMessage("config: 2 files are given (expected: one)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GatewayConfig.parse(Map.of("config", List.of(file.toString())), Map.of()))
                .withMessageContaining("not in UTF-8");
    }

    @Test
    void chartKnowsWhichSettingsAreNumbersAndBooleans() throws IOException {
        assertThat(Files.readString(Repository.ROOT.resolve("packaging/helm/templates/_settings.tpl")))
                .contains("$booleans := list " + names(item -> item.type() == boolean.class) + " }}")
                .contains("$numbers := list "
                        + names(item -> item.setting().range().matches(".*([0-9]|iB)")) + " }}");
    }

    private static String names(Predicate<SettingItem> selected) {
        return Stream.concat(NodeConfig.ITEMS.values().stream(), GatewayConfig.ITEMS.values().stream())
                .filter(item -> !item.setting().fixed() && selected.test(item))
                .map(item -> '"' + item.name() + '"')
                .distinct()
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
