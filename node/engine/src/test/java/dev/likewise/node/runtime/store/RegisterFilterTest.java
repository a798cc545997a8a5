package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.work.UnreadableRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The filter alone. {@link RocksNodeStoreTest} reads through the filter after commits, restarts and crashes. */
class RegisterFilterTest {
    private static final int ROWS = Preload.PAGE_ROWS * 5 / 2;
    private static final List<RegisterKey> STORED = likes("stored");
    private static final List<RegisterKey> ABSENT = likes("absent");

    @TempDir
    private Path emptyDir;

    private Database database;
    private RegisterFilter filter;
    private Preload preload;

    /** One heavy user has half of the likes, and one hot post has the other half. */
    private static List<RegisterKey> likes(String prefix) {
        return IntStream.range(0, ROWS)
                .mapToObj(i ->
                        i % 2 == 0 ? RegisterKey.like(prefix + i, "heavy") : RegisterKey.like("hot", prefix + "é" + i))
                .toList();
    }

    @BeforeEach
    void open(@TempDir Path dir) throws IOException {
        database = StoreFiles.database(dir, StoreFiles.SMALL);
        Batch batch = new Batch();
        for (int i = 0; i < ROWS; i++) {
            Keys.register(batch.key(), i % ShardPlacement.MAX_SHARDS, STORED.get(i));
            batch.put(Family.REGISTERS, new byte[0]);
        }
        database.write(batch);
        useFilterOf(4L * ROWS);
    }

    private void useFilterOf(long bytes) {
        filter = new RegisterFilter(bytes, bytes);
        preload = filter.preload(database, new RowDamage());
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void possibleElementsRulesOutNothingBeforeTheScanIsComplete() {
        assertThat(filter.possibleElements(Subject.post("hot"), List.of("a", "b")))
                .containsExactly("a", "b");
    }

    @Test
    void hasNoFalseNegativesDuringOrAfterTheScan() {
        RegisterKey late = RegisterKey.like("a", "late");
        preload.scanPage();
        assertThat(needlessLookups()).isEqualTo(ROWS);
        filter.add(late);

        scanToTheEnd();

        assertThat(filter.mayHold(late)).isTrue();
    }

    @Test
    void hasFewFalsePositivesAfterTheScan() {
        preload.scanRest();

        assertThat(needlessLookups()).isLessThan(ROWS / 500);
        assertThat(STORED).allMatch(filter::mayHold);
    }

    @Test
    void sizeFollowsTheStoreWithinTheLimit() {
        assertThat(RegisterFilter.bytesFor(0, 32L << 20)).isEqualTo(32L << 20);
        assertThat(RegisterFilter.bytesFor(100_000_000, 32L << 20)).isEqualTo(200_000_000);
        assertThat(new RegisterFilter(200_000_000, 1_024).bytes()).isEqualTo(1_024);
    }

    @Test
    void growsWithTheStoreAndKeepsEarlierKeys() throws IOException {
        growFromOneKibibyte(1 << 20);

        assertThat(filter.bytes()).isEqualTo(81 << 10);
        assertThat(STORED).allMatch(filter::mayHold);
        assertThat(needlessLookups()).isLessThan(ROWS / 15);
    }

    @Test
    void stopsGrowingAtTheLimit() throws IOException {
        growFromOneKibibyte(10_001);

        assertThat(filter.bytes()).isEqualTo(10_001);
        assertThat(STORED).allMatch(filter::mayHold);
    }

    @Test
    void rewrittenRegistersDoNotFillTheFilter() {
        filter = new RegisterFilter(1_024, 1 << 20);
        for (int i = 0; i < ROWS; i++) {
            filter.add(STORED.get(i % 100));
        }
        filter.growIfFull();

        assertThat(filter.bytes()).isEqualTo(1_024);
    }

    private void growFromOneKibibyte(long bytesMax) throws IOException {
        filter = new RegisterFilter(1_024, bytesMax);
        try (Database empty = StoreFiles.database(emptyDir, StoreFiles.SMALL)) {
            filter.preload(empty, new RowDamage()).scanRest();
        }
        for (RegisterKey key : STORED) {
            filter.add(key);
            filter.growIfFull();
        }
    }

    @Test
    void aSmallFilterCostsMoreLookups() {
        useFilterOf(ROWS);

        scanToTheEnd();

        assertThat(needlessLookups()).isBetween(ROWS / 40L, ROWS / 25L);
    }

    @Test
    void undecodableKeyDoesNotDisableTheFilter() throws IOException {
        Batch batch = new Batch();
        int noRelation = 0;
        Keys.shard(batch.key(), 1).u8(noRelation).id("post").u8(0).id("user");
        batch.put(Family.REGISTERS, new byte[0]);
        database.write(batch);

        scanToTheEnd();

        assertThat(needlessLookups()).isLessThan(ROWS / 500);
    }

    @Test
    void staysDisabledAfterAFailedScan() throws IOException {
        Batch batch = new Batch();
        int noRelation = 0;
        for (int i = 0; i < 2 * UnreadableRows.ROWS_MAX; i++) {
            Keys.shard(batch.key(), 1).u8(noRelation).id("post").u8(0).id("user" + i);
            batch.put(Family.REGISTERS, new byte[0]);
        }
        database.write(batch);

        scanToTheEnd();

        assertThat(needlessLookups()).isEqualTo(ROWS);
    }

    private void scanToTheEnd() {
        preload.scanPage();
        assertThat(STORED).allMatch(filter::mayHold);
        preload.scanRest();
        assertThat(STORED).allMatch(filter::mayHold);
    }

    private long needlessLookups() {
        return ABSENT.stream().filter(filter::mayHold).count();
    }
}
