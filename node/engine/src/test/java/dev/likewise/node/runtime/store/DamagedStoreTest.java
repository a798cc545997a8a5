package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedStoreTest {
    private static final StoredRegister LIKE = StoredRegister.of(
            new LwwRegister(
                    new Stamp(HybridTimestamp.ofMicros(1_000), StoreFiles.A), true, Credits.of(StoreFiles.A, 1)),
            0);

    @TempDir
    Path dir;

    private static void like(RocksNodeStore store, String user) {
        RegisterWrite write = new RegisterWrite(RegisterKey.like("p", user), StoredRegister.NONE, LIKE);
        store.commit(List.of(new Commit(
                0,
                List.of(write),
                new TreeMap<>(),
                List.of(),
                Map.of(),
                List.of(),
                List.of(),
                store.shard(0).state())));
    }

    private List<Path> files(String part) throws IOException {
        try (Stream<Path> all = Files.list(dir.resolve("db"))) {
            return all.filter(file -> file.getFileName().toString().contains(part))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", WriteAheadLog.SUFFIX, "MANIFEST", "CURRENT", SyncMark.FILE})
    @Slow
    @EnabledOnOs(OS.LINUX)
    void runningStoreReplacesDeletedFiles(String kind, @TempDir Path crashed) throws Exception {
        try (RocksNodeStore store = withAnnInATableAndBobInTheLog()) {
            for (Path file : files(kind)) {
                Files.delete(file);
            }

            store.files().checkSizes();

            assertThat(store.damage()).isNotDone();
            DiskImage.copy(dir, crashed);
        }
        assertThat(likers(crashed)).containsExactly("ann", "bob");
    }

    @Test
    void syncIntoADeletedSegmentSavesAllWrites(@TempDir Path crashed) throws Exception {
        try (RocksNodeStore store = withAnnInATableAndBobInTheLog()) {
            Files.delete(DiskImage.segments(dir).get(0));

            like(store, "cy");
            store.sync();

            DiskImage.copy(dir, crashed);
        }
        assertThat(likers(crashed)).containsExactly("ann", "bob", "cy");
    }

    @Test
    void failedLogIsDiscardedWithoutClosingTheStore(@TempDir Path crashed) throws Exception {
        DiskFaults faults = new DiskFaults();
        try (RocksNodeStore store = withAnnInATableAndBobInTheLog().withFaults(faults)) {
            faults.put(new DiskFault(0, true));
            assertThatThrownBy(store::sync).isInstanceOf(StoreException.class);
            StoreFiles.flip(DiskImage.segments(dir).get(0), 20);
            faults.put(DiskFault.NONE);
            assertThatThrownBy(store::requireReopenable).isInstanceOf(StoreDamagedException.class);

            assertThat(store.resumeInPlace()).isTrue();

            like(store, "cy");
            store.sync();
            DiskImage.copy(dir, crashed);
        }
        assertThat(likers(crashed)).containsExactly("ann", "bob", "cy");
    }

    @Test
    void logOfAnotherStoreIsDamage(@TempDir Path other, @TempDir Path crashed) throws Exception {
        StoreIdentity peer = new StoreIdentity("test", StoreFiles.PLACEMENT, StoreFiles.B);
        try (RocksNodeStore own = StoreFiles.create(dir);
                RocksNodeStore theirs = RocksNodeStore.create(other, peer, StoreFiles.SMALL)) {
            like(own, "ann");
            own.sync();
            like(theirs, "bob");
            DiskImage.copy(dir, crashed);
            Files.write(
                    DiskImage.segments(crashed).get(0),
                    Files.readAllBytes(DiskImage.segments(other).get(0)));
        }
        assertThatThrownBy(() -> likers(crashed)).isInstanceOf(StoreDamagedException.class);
    }

    /** Like a file on a bad sector, a directory can be opened but not read. */
    @Test
    void unreadableSyncMarkIsDamage() throws Exception {
        withAnnInATableAndBobInTheLog().close();
        Path mark = files(SyncMark.FILE).get(0);
        Files.delete(mark);
        Files.createDirectory(mark);
        assertThatThrownBy(() -> likers(dir))
                .isInstanceOf(StoreDamagedException.class)
                .hasMessageContaining(mark.toString());
    }

    @Test
    void verificationFindsABitThatNoReadHasReached() throws Exception {
        try (RocksNodeStore store = withAnnInATableAndBobInTheLog()) {
            assertThat(store.files().verify(bytes -> {})).isTrue();
            Path table = files(".sst").get(0);
            StoreFiles.flip(table, Files.size(table) - 20);

            assertThat(store.files().verify(bytes -> {})).isFalse();

            assertThat(store.damage()).isCompletedWithValue(table + " does not match its checksum");
            assertThatThrownBy(() -> store.checkpoint(dir.resolve("copy"))).isInstanceOf(StoreDamagedException.class);
        }
        assertThat(RocksNodeStore.verify(dir)).hasSize(1);
    }

    /** RocksDB itself accepts a truncated manifest, and silently returns to an earlier state. */
    @ParameterizedTest
    @ValueSource(strings = {".sst", WriteAheadLog.SUFFIX, "MANIFEST", "CURRENT"})
    void storeWithATruncatedFileIsRejectedUntouched(String kind, @TempDir Path crashed) throws Exception {
        Path file;
        try (RocksNodeStore store = withAnnInATableAndBobInTheLog()) {
            store.flush();
            like(store, "cy");
            store.sync();
            DiskImage.copy(dir, crashed);
            file = crashed.resolve(dir.relativize(files(kind).get(0)));
        }
        byte[] intact = Files.readAllBytes(file);
        int used = kind.equals(WriteAheadLog.SUFFIX) ? DiskImage.recordsEnd(intact) : intact.length;

        for (int length = used - 1; length >= 0; length -= used / 8) {
            Files.write(file, Arrays.copyOf(intact, length));
            Map<String, ByteBuffer> evidence = DiskImage.content(crashed);

            assertThatThrownBy(() -> likers(crashed)).isInstanceOf(StoreDamagedException.class);
            assertThat(DiskImage.content(crashed)).isEqualTo(evidence);
        }
        Files.write(file, intact);
        assertThat(likers(crashed)).containsExactly("ann", "bob", "cy");
    }

    /** RocksDB itself never returns from a manifest in which this bit marks a record as recycled. */
    @Test
    void flippedRecordTypeInTheManifestIsDamage() throws IOException {
        StoreFiles.create(dir).close();
        Path manifest = files("MANIFEST").get(0);
        byte[] intact = Files.readAllBytes(manifest);
        ByteBuffer records = ByteBuffer.wrap(intact).order(ByteOrder.LITTLE_ENDIAN);

        for (int at = 0; at < intact.length; at += 7 + records.getShort(at + 4)) {
            byte[] damaged = intact.clone();
            damaged[at + 6] ^= 4;
            Files.write(manifest, damaged);

            assertThat(RocksNodeStore.verify(dir)).containsExactly(manifest + " does not match its checksums");
        }
    }

    private RocksNodeStore withAnnInATableAndBobInTheLog() throws InterruptedException {
        RocksNodeStore store = StoreFiles.create(dir);
        like(store, "ann");
        store.rewriteFiles();
        like(store, "bob");
        store.sync();
        return store;
    }

    private static List<String> likers(Path dir) {
        try (RocksNodeStore store = StoreFiles.open(dir)) {
            return store.shard(0).presentElements(Subject.post("p"), "", 10).stream()
                    .map(PresentElement::element)
                    .toList();
        }
    }

    /** Rows that sort between ann and bob, and whose keys are not UTF-8. */
    private void plantUndecodableKeys(int rows) throws IOException {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            like(store, "ann");
            like(store, "bob");
        }
        try (Database database = new DataDirectory(dir).open(StoreFiles.SMALL, Tables.OpenMode.READ_WRITE)) {
            Batch batch = new Batch();
            for (int i = 0; i < rows; i++) {
                Keys.register(batch.key(), 0, RegisterKey.like("p", "ann" + i)).u8(0xff);
                batch.put(Family.REGISTERS, new byte[0]);
            }
            batch.key().id("ann").u8(0).u8(Relation.LIKE.id());
            batch.put(Family.ELEMENTS, new byte[0]);
            database.write(batch);
        }
    }

    @Test
    void pagesStayFullAroundUndecodableKeysWhichAreCountedOnce() throws IOException {
        plantUndecodableKeys(3);
        Supervisor supervisor = new Supervisor();
        try (RocksNodeStore store = StoreFiles.open(dir).supervisedBy(supervisor)) {
            assertThat(store.shard(0).presentElements(Subject.post("p"), "", 2))
                    .extracting(PresentElement::element)
                    .containsExactly("ann", "bob");
            assertThat(store.shard(0).presentElementsBefore(Subject.post("p"), "", 2))
                    .hasSize(2);
            assertThat(store.elementRows(Optional.empty(), 2)).hasSize(2);

            assertThat(supervisor.unreadableRows().counts()).isEqualTo(Map.of("registers", 3, "elements", 1));
        }
    }

    @Test
    void scanFailsWhenTooManyRowsAreUnreadable() throws IOException {
        plantUndecodableKeys(UnreadableRows.ROWS_MAX + 1);
        try (RocksNodeStore store = StoreFiles.open(dir)) {
            assertThatThrownBy(() -> store.shard(0).forEachRegister((key, stored) -> {}))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("more than 1000 rows of registers");
        }
    }
}
