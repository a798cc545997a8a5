package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Random operations give the same results on a database as on sorted maps, wherever the rows currently are. */
class DatabaseModelTest {
    private static final int OPERATIONS = 1_500;
    private static final int SNAPSHOTS_MAX = 4;

    private record ModelSnapshot(Database.Snapshot snapshot, RowModel rows) {}

    /** The test decides when write-backs run, so that sealed overlays accumulate. */
    private final Queue<Runnable> writeBacks = new ArrayDeque<>();

    private final List<ModelSnapshot> snapshots = new ArrayList<>();
    /** The states that a power failure may leave: that of the last sync, and all later ones. */
    private final List<RowModel> recoverable = new ArrayList<>();

    @TempDir
    private Path temp;

    private Path dir;
    private StoreSettings settings;
    private SplittableRandom random;
    private Database database;
    private RowModel rows = new RowModel();
    private Map<String, Long> durable;

    @AfterEach
    void close() {
        database.close(false);
    }

    /** With a small buffer, overlays fill up and RocksDB flushes. With a large one, rows stay in the memtables. */
    @ParameterizedTest(name = "seed {0}, write buffer of {1} KiB")
    @CsvSource({"1, 64", "2, 64", "3, 256", "4, 8192"})
    void databaseBehavesLikeSortedMaps(long seed, long bufferKib) throws IOException {
        random = new SplittableRandom(seed);
        settings = new StoreSettings(4 << 20, 0, 1 << 10, 1 << 10, bufferKib << 10, bufferKib << 12);
        open(temp.resolve("first"));
        synced();
        for (int operation = 0; operation < OPERATIONS; operation++) {
            try {
                runRandomOperation(operation);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ", operation " + operation + ": " + e.getMessage(), e);
            }
        }
        database.close();
        open(dir);
        assertThat(RowModel.allOf(database)).as("seed %s", seed).isEqualTo(rows.all());
    }

    private void runRandomOperation(int operation) throws IOException {
        int choice = random.nextInt(1_000);
        if (choice < 400) {
            database.write(rows.change(random));
            recoverable.add(rows.copy());
        } else if (choice < 550) {
            lookUp();
        } else if (choice < 800) {
            scan();
        } else if (choice < 950) {
            snapshots.forEach(this::read);
        } else if (choice < 965) {
            replaceSnapshot();
        } else if (choice < 985) {
            while (!writeBacks.isEmpty()) {
                writeBacks.remove().run();
            }
        } else if (choice < 995) {
            database.sync();
            synced();
        } else if (choice < 997) {
            database.flush();
            assertThat(DiskImage.segments(dir)).isEmpty();
            synced();
        } else {
            losePower(temp.resolve("after-" + operation));
        }
    }

    private void open(Path path) throws IOException {
        dir = path;
        snapshots.clear();
        writeBacks.clear();
        database = StoreFiles.database(dir, settings);
        database.writeBackOn(writeBacks::add);
    }

    private void synced() {
        durable = DiskImage.walBytes(dir);
        recoverable.clear();
        recoverable.add(rows.copy());
    }

    private void losePower(Path image) throws IOException {
        DiskImage.copy(dir, image, durable, random.split());
        database.close(false);
        open(image);
        List<String> found = RowModel.allOf(database);
        rows = recoverable.stream()
                .filter(state -> state.all().equals(found))
                .findAny()
                .orElseThrow(() -> new AssertionError("the rows are not those of any batch since the last sync"));
        synced();
    }

    private void lookUp() {
        for (int i = 0; i < 10; i++) {
            Family family = RowModel.family(random);
            byte[] key = RowModel.key(random);
            Lookup peeked = database.peek(family, key);
            assertThat(database.get(family, key)).isEqualTo(rows.of(family).get(key));
            if (peeked.isKnown()) {
                assertThat(peeked.value()).isEqualTo(rows.of(family).get(key));
            }
        }
    }

    private void scan() {
        Family family = RowModel.family(random);
        byte[][] bounds = RowModel.bounds(random);
        int limit = random.nextInt(1, 100);
        NavigableMap<byte[], byte[]> range = rows.of(family).subMap(bounds[0], true, bounds[1], false);

        assertThat(RowModel.scanned(limit, visitor -> database.scan(family, bounds[0], bounds[1], false, visitor)))
                .isEqualTo(RowModel.text(range).stream().limit(limit).toList());
        assertThat(RowModel.scanned(limit, visitor -> database.scanBackwards(family, bounds[0], bounds[1], visitor)))
                .isEqualTo(RowModel.text(range.descendingMap()).stream()
                        .limit(limit)
                        .toList());
    }

    private void replaceSnapshot() {
        if (snapshots.size() == SNAPSHOTS_MAX) {
            snapshots.remove(random.nextInt(SNAPSHOTS_MAX)).snapshot().close();
        }
        snapshots.add(new ModelSnapshot(database.snapshot(), rows.copy()));
    }

    private void read(ModelSnapshot model) {
        Family family = RowModel.family(random);
        NavigableMap<byte[], byte[]> expected = model.rows().of(family);
        byte[][] bounds = RowModel.bounds(random);

        assertThat(model.snapshot().get(family, bounds[0])).isEqualTo(expected.get(bounds[0]));
        assertThat(RowModel.scanned(
                        Integer.MAX_VALUE, visitor -> model.snapshot().scan(family, bounds[0], bounds[1], visitor)))
                .isEqualTo(RowModel.text(expected.subMap(bounds[0], bounds[1])));
    }

    @Test
    void concurrentReadsSeeWholeBatchesAndNeverGoBack() throws Exception {
        database = StoreFiles.database(temp, StoreFiles.TINY);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            database.writeBackOn(threads);
            writeVersion(0);
            Future<?> writer = threads.submit(() -> {
                for (int version = 1; version <= 1_000; version++) {
                    writeVersion(version);
                }
                return null;
            });
            for (int seen = 0; !writer.isDone(); ) {
                seen = readVersion(seen);
            }
            writer.get();
            readVersion(1_000);
        } finally {
            threads.shutdown();
        }
    }

    /** Replaces all rows with four others, whose keys and values depend on the version. */
    private void writeVersion(int version) throws IOException {
        Batch batch = new Batch();
        batch.key().u8(0);
        batch.value().u8(-1);
        batch.deleteRange(Family.LOG);
        for (int row = 0; row < 4; row++) {
            batch.key().u8(row * (1 + (version % 7)));
            batch.value().u32(version).raw(new byte[40]);
            batch.put(Family.LOG);
        }
        database.write(batch);
    }

    private int readVersion(int atLeast) {
        int got = ByteBuffer.wrap(database.get(Family.LOG, new byte[1])).getInt();
        List<Integer> scanned = new ArrayList<>();
        List<Integer> inSnapshot = new ArrayList<>();
        database.scan(Family.LOG, new byte[0], StoreFiles.BEYOND, false, versionsTo(scanned));
        if (got > atLeast && got % 16 == 0) {
            try (Database.Snapshot snapshot = database.snapshot()) {
                snapshot.scan(Family.LOG, new byte[0], StoreFiles.BEYOND, versionsTo(inSnapshot));
            }
            assertThat(inSnapshot).hasSize(4).containsOnly(inSnapshot.get(0));
            assertThat(inSnapshot.get(0)).isGreaterThanOrEqualTo(scanned.get(0));
        }
        assertThat(scanned).hasSize(4).containsOnly(scanned.get(0));
        assertThat(got).isBetween(atLeast, scanned.get(0));
        return scanned.get(0);
    }

    private static Database.RowVisitor versionsTo(List<Integer> versions) {
        return (key, value) -> versions.add(ByteBuffer.wrap(value).getInt());
    }
}
