package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.runtime.store.Keys.Family;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A large table file has the even rows. A small one adds some odd rows and deletes some even ones, and the log adds two. */
class SalvageTest {

    private static final int ROWS = 2_000;
    private static final int VALUE_BYTES = 100;
    private static final int ROWS_PER_BLOCK = 4096 / VALUE_BYTES;
    private static final IntPredicate IN_LARGE_FILE = row -> row % 2 == 0;
    private static final IntPredicate IN_SMALL_FILE = row -> row % 10 == 1;
    private static final IntPredicate DELETED = row -> row % 10 == 0;
    private static final IntPredicate IN_LOG = List.of(3, 5)::contains;
    private static final IntPredicate LIVE =
            IN_LARGE_FILE.or(IN_SMALL_FILE).or(IN_LOG).and(DELETED.negate());

    private final SplittableRandom random = new SplittableRandom(1);

    @TempDir
    private Path temp;

    private Path dir;
    private List<String> lostRecords;

    @BeforeEach
    void writeAndCrash() throws IOException {
        dir = temp.resolve("damaged");
        StoreFiles.create(dir).close();
        Database database = StoreFiles.database(dir, StoreFiles.SMALL);
        database.write(puts(IN_LARGE_FILE));
        database.flush();
        Batch second = puts(IN_SMALL_FILE);
        for (int row : rows(DELETED)) {
            second.key().u32(row);
            second.delete(Family.REGISTERS);
        }
        database.write(second);
        database.flush();
        database.write(puts(row -> row == 3));
        database.write(puts(row -> row == 5));
        database.sync();
        database.close(false);
    }

    @Test
    void lostManifestCostsNoRowAndRevivesNone() throws IOException {
        Files.delete(dir.resolve("db")
                .resolve(Files.readString(dir.resolve("db/CURRENT")).strip()));

        assertThat(salvage()).isEqualTo(rows(LIVE));
        assertThat(lostRecords).isEmpty();
    }

    @Test
    void badBlocksCostOnlyTheirOwnRows() throws IOException {
        StoreFiles.flip(largeFile(), 10);
        StoreFiles.flip(largeFile(), Files.size(largeFile()) / 2);

        List<Integer> salvaged = salvage();

        List<Integer> lost = new ArrayList<>(rows(LIVE));
        lost.removeAll(salvaged);
        assertThat(salvaged).isSubsetOf(rows(LIVE));
        assertThat(lost).hasSizeBetween(ROWS_PER_BLOCK, 2 * ROWS_PER_BLOCK).allMatch(IN_LARGE_FILE::test);
    }

    @Test
    void unreadableFileCostsOnlyItsOwnRows() throws IOException {
        Files.write(largeFile(), new byte[100]);

        assertThat(salvage()).isEqualTo(rows(IN_SMALL_FILE.or(IN_LOG)));
    }

    @Test
    void recordsAfterABadOneAreSavedAndTheLossIsReported() throws IOException {
        StoreFiles.flip(DiskImage.segments(dir).get(0), 20);

        assertThat(salvage()).isEqualTo(rows(LIVE.and(row -> row != 3)));
        assertThat(lostRecords).singleElement().asString().contains("record 3", ".wal");
    }

    @Test
    void identityAndLogSurviveTheLossOfAllTables() throws IOException {
        for (Path table : tables()) {
            Files.delete(table);
        }

        assertThat(DataDirectory.identity(dir)).isEqualTo(StoreFiles.IDENTITY);
        assertThat(salvage()).isEqualTo(rows(IN_LOG));
        assertThat(lostRecords).isEmpty();
    }

    private List<Integer> salvage() throws IOException {
        Map<String, ByteBuffer> evidence = DiskImage.content(dir);
        Path copy = temp.resolve("copy");
        lostRecords = Salvage.copy(dir, copy, StoreFiles.SMALL, () -> false).lostRecords();
        assertThat(DiskImage.content(dir)).isEqualTo(evidence);
        return StoreFiles.rows(copy, Family.REGISTERS).keySet().stream()
                .map(key -> ByteBuffer.wrap(key).getInt())
                .toList();
    }

    private List<Path> tables() {
        return DiskImage.files(dir.resolve("db")).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .toList();
    }

    private Path largeFile() {
        return tables().stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
    }

    private static List<Integer> rows(IntPredicate selected) {
        return IntStream.range(0, ROWS).filter(selected).boxed().toList();
    }

    private Batch puts(IntPredicate selected) {
        Batch batch = new Batch();
        byte[] value = new byte[VALUE_BYTES];
        for (int row : rows(selected)) {
            random.nextBytes(value);
            batch.key().u32(row);
            batch.put(Family.REGISTERS, value);
        }
        return batch;
    }
}
