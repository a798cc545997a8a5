package dev.likewise.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.store.Keys.Family;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** The filter alone. {@link RocksNodeStoreTest} reads through the filter after commits, restarts and crashes. */
class RegisterFilterTest {
    private static final int ROWS = RegisterFilter.PAGE_ROWS * 5 / 2;
    private static final List<RegisterKey> STORED = likes("stored");
    private static final List<RegisterKey> ABSENT = likes("absent");

    private Database database;
    private RegisterFilter filter;

    /** One heavy user has half of the likes, and one hot post has the other half. */
    private static List<RegisterKey> likes(String prefix) {
        return IntStream.range(0, ROWS)
                .mapToObj(i ->
                        i % 2 == 0 ? RegisterKey.like(prefix + i, "heavy") : RegisterKey.like("hot", prefix + "é" + i))
                .toList();
    }

    @BeforeEach
    void open(@TempDir Path dir) throws RocksDBException {
        database = Database.open(dir, StoreFiles.SMALL, true);
        BatchWriter batch = new BatchWriter(database::familyNumber, Keys.CAPACITY);
        for (int i = 0; i < ROWS; i++) {
            Keys.register(batch.key(), i % ShardPlacement.MAX_SHARDS, STORED.get(i));
            batch.put(Family.EDGES, new byte[0]);
        }
        database.write(batch.toBytes());
        filter = new RegisterFilter(database, 4L * ROWS);
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void deniesNoStoredKeyDuringTheScanOrAfterIt() {
        RegisterKey late = RegisterKey.like("a", "late");
        assertThat(filter.scanPage()).isTrue();
        filter.add(late);

        scanToTheEnd();

        assertThat(filter.mayHold(late)).isTrue();
    }

    @Test
    void deniesNearlyAllAbsentKeysAfterTheScan() {
        filter.scanRest();

        assertThat(needlessLookups()).isLessThan(ROWS / 500);
        assertThat(STORED).allMatch(filter::mayHold);
    }

    @Test
    void aSmallFilterCostsMoreLookups() {
        filter = new RegisterFilter(database, ROWS);

        scanToTheEnd();

        assertThat(needlessLookups()).isBetween(ROWS / 40L, ROWS / 25L);
    }

    @Test
    void deniesNothingAfterAScanThatFailed() throws RocksDBException {
        BatchWriter batch = new BatchWriter(database::familyNumber, Keys.CAPACITY);
        int noRelation = 0;
        Keys.relation(batch.key(), 1, noRelation).id("post").u8(0).id("user");
        batch.put(Family.EDGES, new byte[0]);
        database.write(batch.toBytes());

        scanToTheEnd();

        assertThat(needlessLookups()).isEqualTo(ROWS);
    }

    private void scanToTheEnd() {
        for (boolean more = true; more; ) {
            more = filter.scanPage();
            assertThat(STORED).allMatch(filter::mayHold);
        }
    }

    private long needlessLookups() {
        return ABSENT.stream().filter(filter::mayHold).count();
    }
}
