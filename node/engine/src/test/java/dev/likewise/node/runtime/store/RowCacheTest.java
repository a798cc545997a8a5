package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.runtime.store.Keys.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RowCacheTest {
    private static final byte[] OLD = {1};
    private static final byte[] NEW = {2, 2};
    /** Two of these do not fit in a bucket. */
    private static final byte[] LARGE = new byte[300];

    /** A single bucket, so that all keys compete for it. */
    private RowCache cache = new RowCache(0);

    /** The rows of a preload are those of the start, so writes overtake it. */
    @ParameterizedTest(name = "seed {0}, {1} bytes")
    @CsvSource({"1, 0", "2, 2000", "3, 20000", "4, 1000000"})
    void cacheNeverContradictsTheStore(long seed, long bytes) {
        int keys = 300;
        SplittableRandom random = new SplittableRandom(seed);
        cache = new RowCache(bytes);
        Map<Integer, byte[]> stored = new HashMap<>();
        IntStream.range(0, keys).forEach(key -> stored.put(key, value(random)));
        Map<Integer, byte[]> scanned = new HashMap<>(stored);
        for (int step = 0; step < 20_000; step++) {
            if (step < keys && scanned.get(step) != null) {
                cache.preload(key(step), scanned.get(step));
            } else if (step == keys) {
                cache.preloadedAll();
            }
            int key = random.nextInt(keys);
            Lookup found = cache.find(key(key));
            assertThat(cache.knows(() -> key(key))).isEqualTo(found.isKnown());
            if (found.isKnown()) {
                assertThat(found.value()).as("seed %s, step %s", seed, step).isEqualTo(stored.get(key));
            }
            if (random.nextBoolean()) {
                stored.put(key, value(random));
                put(key, stored.get(key));
            } else {
                assertThat(cache.get(key(key), () -> stored.get(key)))
                        .as("seed %s, step %s", seed, step)
                        .isEqualTo(stored.get(key));
            }
        }
    }

    /** Returns null, or a value that may be empty, larger than a bucket, or too large to be cached. */
    private static byte[] value(SplittableRandom random) {
        int kind = random.nextInt(100);
        if (kind < 20) {
            return null;
        }
        byte[] value = new byte[random.nextInt(kind < 95 ? 30 : kind < 99 ? 1_000 : 100_000)];
        random.nextBytes(value);
        return value;
    }

    @Test
    void writtenAndLoadedRowsAreNotLoadedAgain() {
        put(1, NEW);
        put(2, null);
        assertThat(cache.get(key(3), () -> OLD)).isEqualTo(OLD);
        assertThat(cache.get(key(4), () -> null)).isNull();

        assertThat(cache.get(key(1), () -> LARGE)).isEqualTo(NEW);
        assertThat(cache.get(key(2), () -> LARGE)).isNull();
        assertThat(cache.get(key(3), () -> LARGE)).isEqualTo(OLD);
        assertThat(cache.get(key(4), () -> LARGE)).isNull();
    }

    @Test
    void popularRowsSurviveAFloodOfRowsThatAreUsedTwice() {
        cache = new RowCache(100_000);
        int popular = 500;
        int next = popular;
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100 * popular; i++) {
            use(random.nextBoolean() ? random.nextInt(popular) : next++);
        }

        IntStream.range(next, next + 100_000).forEach(this::use);

        assertThat(IntStream.range(0, popular).filter(this::isKnown).count()).isGreaterThan(popular * 9 / 10);
    }

    @Test
    void newlyPopularRowsDisplaceFormerOnes() {
        cache = new RowCache(100_000);
        SplittableRandom random = new SplittableRandom(1);
        int popular = 1_500;
        for (int first : List.of(0, popular, 2 * popular)) {
            IntStream.range(0, 20 * popular).forEach(i -> use(first + random.nextInt(popular)));

            assertThat(IntStream.range(first, first + popular)
                            .filter(this::isKnown)
                            .count())
                    .isGreaterThan(popular * 9 / 10);
        }
    }

    /** As a like does: a prefetch, the step's read, and its write. */
    private void use(int key) {
        cache.get(key(key), () -> new byte[30]);
        put(key, cache.get(key(key), () -> new byte[30]));
    }

    @Test
    void memoryIsBoundedAndUsed() {
        cache = new RowCache(30_000);
        IntStream.range(0, 10_000).forEach(key -> put(key, NEW));

        // Each entry occupies 10 bytes here.
        assertThat(IntStream.range(0, 10_000).filter(this::isKnown).count()).isBetween(2_500L, 3_000L);
    }

    @Test
    void missingRowIsKnownToBeAbsentFromTheEndOfThePreloadUntilAnEviction() {
        cache.preload(key(1), LARGE);
        assertThat(isKnown(9)).isFalse();

        cache.preloadedAll();
        assertThat(cache.find(key(9))).isSameAs(Lookup.ABSENT);

        put(2, LARGE);
        assertThat(isKnown(1)).isFalse();
        assertThat(isKnown(9)).isFalse();
    }

    @Test
    void rowThatIsTooLargeToCacheIsNeitherOutdatedNorAbsent() {
        cache.preloadedAll();
        put(1, OLD);

        put(1, new byte[1 << 16]);

        assertThat(isKnown(1)).isFalse();
    }

    @Test
    void preloadDoesNotUndoAWriteEvenIfThatWasEvicted() {
        put(1, NEW);
        put(2, null);
        cache.preload(key(1), OLD);
        cache.preload(key(2), OLD);
        assertThat(cache.find(key(1)).value()).isEqualTo(NEW);
        assertThat(cache.find(key(2))).isSameAs(Lookup.ABSENT);

        put(3, LARGE);
        put(4, LARGE);
        cache.preload(key(1), OLD);
        assertThat(isKnown(1)).isFalse();
    }

    @Test
    void loadDoesNotUndoAWriteThatOvertakesItEvenIfThatWasEvicted() {
        cache.get(key(1), () -> {
            put(1, NEW);
            return OLD;
        });
        assertThat(cache.find(key(1)).value()).isEqualTo(NEW);

        cache.get(key(2), () -> {
            put(2, LARGE);
            put(3, LARGE);
            return OLD;
        });
        assertThat(isKnown(2)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {Preload.PAGE_ROWS - 1, Preload.PAGE_ROWS, Preload.PAGE_ROWS + 1})
    void preloadReadsEveryRowAcrossPages(int rows, @TempDir Path dir) throws IOException {
        cache = new RowCache(4 << 20);

        preloadFromDatabase(dir, rows);

        assertThat(IntStream.range(0, rows).filter(key -> cache.find(key(key)).value() == null))
                .isEmpty();
        assertThat(cache.find(key(rows))).isSameAs(Lookup.ABSENT);
    }

    @Test
    void preloadStopsWhenTheCacheIsFullAndDeclaresNoRowAbsent(@TempDir Path dir) throws IOException {
        cache = new RowCache(10_000);

        preloadFromDatabase(dir, 5_000);

        assertThat(IntStream.range(2_000, 5_000).filter(this::isKnown)).isEmpty();
        assertThat(IntStream.range(0, 5_000).mapToObj(key -> cache.find(key(key))))
                .noneMatch(found -> found.isKnown() && found.value() == null);
    }

    @Test
    void cacheIsFilledAlthoughTheStoredCountersCannotAllFit(@TempDir Path dir) throws IOException {
        preloadFromDatabase(dir, 5_000);
        cache = new RowCache(10_000);

        preloadFromDatabase(dir, 0);

        assertThat(IntStream.range(0, 5_000).filter(this::isKnown)).hasSizeGreaterThan(100);
    }

    private void preloadFromDatabase(Path dir, int rows) throws IOException {
        try (Database database = StoreFiles.database(dir, StoreFiles.SMALL)) {
            Batch batch = new Batch();
            for (int key = 0; key < rows; key++) {
                batch.key().raw(key(key));
                batch.put(Family.COUNTERS, NEW);
            }
            database.write(batch);
            new Preload(database, cache).scanRest();
        }
    }

    private static byte[] key(int number) {
        return Keys.buffer().u32(number).toBytes();
    }

    private boolean isKnown(int key) {
        return cache.find(key(key)).isKnown();
    }

    /** Writes a row, or deletes it if the value is null. */
    private void put(int key, byte[] value) {
        Batch batch = new Batch();
        batch.key().raw(key(key));
        if (value == null) {
            batch.delete(Family.COUNTERS);
        } else {
            batch.put(Family.COUNTERS, value);
        }
        cache.put(batch.changes().array(), 0);
    }
}
