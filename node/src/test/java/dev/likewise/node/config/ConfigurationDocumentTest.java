package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationDocumentTest {
    private static final Path DOCUMENT = Path.of(System.getProperty("likewise.root"), "docs", "configuration.md");

    @Test
    void theDocumentSaysWhatTheCodeSays() throws IOException {
        if (Boolean.getBoolean("regenerate")) {
            Files.createDirectories(DOCUMENT.getParent());
            Files.writeString(DOCUMENT, ConfigurationDocument.text());
        }

        assertThat(DOCUMENT)
                .as("written again with -Dregenerate=true, see its head")
                .hasContent(ConfigurationDocument.text());
    }

    @Test
    void everySettingIsDeclaredOnceWithWhatOperatorsNeed() {
        List<SettingItem> declared = NodeConfig.parts()
                .flatMap(part -> SettingItem.of(part).stream())
                .toList();

        assertThat(declared).extracting(SettingItem::name).doesNotHaveDuplicates();
        assertThat(declared).allSatisfy(item -> {
            assertThat(item.setting().help().isEmpty()).isEqualTo(item.setting().fixed());
            assertThat(item.expected()).isNotEmpty();
            item.defaults()
                    .forEach(value ->
                            assertThat(item.parse(item.show(List.of(value)))).isEqualTo(value));
        });
    }
}
