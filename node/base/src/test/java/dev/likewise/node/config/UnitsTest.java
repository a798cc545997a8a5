package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.common.Units;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitsTest {
    @ParameterizedTest
    @CsvSource({
        "DURATION, 0s, 0, 0ms",
        "DURATION, 1500ms, 1500, 1500ms",
        "DURATION, 2m, 120000, 2min",
        "DURATION, 2min, 120000, 2min",
        "DURATION, 48h, 172800000, 2d",
        "SIZE, 1000, 1000, 1000",
        "SIZE, 2048KiB, 2097152, 2MiB",
        "COUNT, 1024, 1024, 1024"
    })
    void aQuantityIsFormattedInItsLargestWholeUnit(Units units, String text, long value, String formatted) {
        assertThat(units.parse(text)).isEqualTo(value);
        assertThat(units.format(value)).isEqualTo(formatted);
    }

    @ParameterizedTest
    @CsvSource({
        "DURATION, 30",
        "DURATION, -1s",
        "DURATION, 1.5s",
        "DURATION, 2M",
        "DURATION, 999999999999999999d",
        "PERIOD, 6m",
        "SIZE, 2m",
        "COUNT, 1s"
    })
    void anythingElseIsRejected(Units units, String text) {
        assertThatThrownBy(() -> units.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({"events-retention", "backup-age-limit", "comment-edit-time", "audit-interval", "scrub-interval"})
    void settingsThatMayLastMonthsRejectTheAmbiguousUnit(String name) {
        SettingItem item = NodeConfig.ITEMS.get(name);

        assertThatThrownBy(() -> item.parse("6m")).isInstanceOf(IllegalArgumentException.class);
        assertThat(item.expected()).contains("180d for six months", "6min");
        assertThat(item.parse("6min")).isEqualTo(360_000L);
    }

    @Test
    void settingsAcceptTheDurationsOfCommands() {
        assertThat(NodeConfig.ITEMS.get("drain-notice").parse("2m")).isEqualTo(120_000L);
    }
}
