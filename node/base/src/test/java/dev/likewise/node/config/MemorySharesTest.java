package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemorySharesTest {
    private static final long MIB = 1L << 20;
    private static final Path DOCKER = Repository.ROOT.resolve("docker");

    @ParameterizedTest
    @ValueSource(ints = {512, 768, 1_024, 2_048, 4_096, 65_536})
    void defaultsLeaveTenPercentOfAContainerFree(int limitMib) throws IOException {
        long limit = limitMib * MIB;

        assertThat(total(limit, limit * number("Dockerfile", "MaxRAMPercentage=(\\d+)") / 100))
                .isBetween(limit / 4, limit / 10 * 9);
    }

    /** By default, the JVM uses a quarter of the memory for the heap. */
    @ParameterizedTest
    @ValueSource(ints = {512, 768, 2_048, 24_576})
    void defaultsLeaveTenPercentOfAMachineFree(int memoryMib) {
        long memory = memoryMib * MIB;

        assertThat(total(memory, memory / 4)).isLessThanOrEqualTo(memory / 10 * 9);
    }

    @Test
    void composeMemoryLimitIsEnoughForTheCaches() throws IOException {
        long limit = number("compose.yaml", "LIKEWISE_MEMORY:-(\\d+)m") * MIB;
        MemoryShares shares = defaults(limit, limit * number("Dockerfile", "MaxRAMPercentage=(\\d+)") / 100);

        assertThat(shares.store().blockCacheBytes()).isGreaterThanOrEqualTo(64 * MIB);
        assertThat(shares.store().writeBufferBytes()).isGreaterThanOrEqualTo(16 * MIB);
    }

    @Test
    void aLargerBudgetGrowsTheCachesOnlyAsFarAsTheyFit() {
        long limit = 8_192 * MIB;
        long heap = 3_072 * MIB;

        assertThat(defaults(limit, heap).store())
                .isEqualTo(new StoreSettings(256 * MIB, 128 * MIB, 32 * MIB, 245 * MIB, 48 * MIB, 128 * MIB));
        assertThat(MemoryShares.of(2_048 * MIB, limit, heap).store().countCacheBytes())
                .isEqualTo(256 * MIB);
        assertThat(MemoryShares.of(100 * limit, limit, heap)).isEqualTo(MemoryShares.of(limit, limit, heap));
    }

    private static MemoryShares defaults(long limit, long heap) {
        return MemoryShares.of(MemoryShares.defaultBudget(heap), limit, heap);
    }

    /** The count cache is part of the heap, and a write buffer counts twice while it is flushed. */
    private static long total(long limit, long heap) {
        MemoryShares shares = defaults(limit, heap);
        return heap
                + MemoryShares.JVM
                + shares.store().blockCacheBytes()
                + 2 * shares.store().writeBufferBytes()
                + shares.direct();
    }

    private static long number(String file, String pattern) throws IOException {
        Matcher matcher = Pattern.compile(pattern).matcher(Files.readString(DOCKER.resolve(file)));
        assertThat(matcher.find()).isTrue();
        return Long.parseLong(matcher.group(1));
    }
}
