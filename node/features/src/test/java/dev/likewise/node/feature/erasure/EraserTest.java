package dev.likewise.node.feature.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.RocksNodeStore.StoreLoad;
import dev.likewise.node.runtime.store.RocksNodeStore.StoreLoad.FamilyLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EraserTest {

    @ParameterizedTest
    @CsvSource({"1h, 1000000, 16", "1h, 4320000000, 54", "18h, 0, 17", "7d, 4320000000, 16"})
    void estimateAllowsForThePassesThatTombstonesAwait(String interval, long likes, long days) {
        NodeConfig config =
                NodeConfig.of("test", "us", "us-1", Path.of("data")).with("anti-entropy-interval", interval);
        Map<String, FamilyLoad> families =
                Map.of("registers", new FamilyLoad(0, likes), "counters", new FamilyLoad(0, 0));
        StoreLoad load = new StoreLoad(0, 0, 0, 0, 0, 0, false, 0, 0, 0, 0, 0, new TreeMap<>(families));

        assertThat(Duration.ofMillis(Eraser.goneWithinMillis(config, load)).toDays())
                .isEqualTo(days);
    }
}
