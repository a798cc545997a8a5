package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.disk.DataInspection.DirectoryMarker;
import dev.likewise.node.runtime.disk.DataInspection.DirectoryState;
import dev.likewise.node.runtime.disk.DataInspection.Store;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataInspectionTest {
    private static final StoreIdentity IDENTITY =
            new StoreIdentity("test", new ShardPlacement(4, 2), ReplicaId.parse("us/us-1/0a"));
    private static final Store STORE = new Store("test", "us/us-1/0a", 4, 2);

    @TempDir
    Path dir;

    /**
     * Returns every file with its hash and time, except the lock file, since closing it in this process releases the
     * lock.
     */
    private Map<String, String> all() throws IOException {
        Map<String, String> all = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(dir)) {
            for (Path path : paths.toList()) {
                String bytes = Files.isDirectory(path) || path.endsWith("LOCK")
                        ? ""
                        : "" + Arrays.hashCode(Files.readAllBytes(path));
                all.put(path.toString(), bytes + " " + Files.getLastModifiedTime(path));
            }
        }
        return all;
    }

    @Test
    void closedStoreReportsItsIdentityAndIsUnchanged() throws IOException {
        RocksNodeStore.create(dir, IDENTITY, StoreSettings.DEFAULT).close();
        Map<String, String> before = all();

        DataInspection inspection = DataInspection.of(dir);

        assertThat(inspection.state()).isEqualTo(DirectoryState.STORE);
        assertThat(inspection.store()).contains(STORE);
        assertThat(inspection.holder()).isEmpty();
        assertThat(inspection.marks()).isEmpty();
        assertThat(all()).isEqualTo(before);
    }

    @Test
    void openStoreReportsItsProcessAndKeepsItsLock() throws IOException {
        try (RocksNodeStore store = RocksNodeStore.create(dir, IDENTITY, StoreSettings.DEFAULT)) {
            Map<String, String> before = all();

            DataInspection inspection = DataInspection.of(dir);

            assertThat(inspection.store()).contains(STORE);
            assertThat(inspection.holder()).hasValue(ProcessHandle.current().pid());
            assertThat(all()).isEqualTo(before);
            assertThat(DataInspection.holder(dir.resolve("db/LOCK")))
                    .hasValue(ProcessHandle.current().pid());
            assertThat(store.identity()).isEqualTo(IDENTITY);
        }
        assertThat(DataInspection.of(dir).holder()).isEmpty();
    }

    @Test
    void markersAreListedInOrder() throws IOException {
        RocksNodeStore.create(dir, IDENTITY, StoreSettings.DEFAULT).close();
        for (String name : new String[] {"joining", "rebootstrapping", "restoring", "unsent"}) {
            Files.createFile(dir.resolve(name));
        }
        for (String name : new String[] {"quarantined", "db.new", "backup.new"}) {
            Files.createDirectory(dir.resolve(name));
        }

        assertThat(DataInspection.of(dir).marks()).containsExactly(DirectoryMarker.values());
    }

    @Test
    void directoriesWithoutAStoreAreClassified() throws IOException {
        assertThat(DataInspection.of(dir.resolve("x")).state()).isEqualTo(DirectoryState.MISSING);
        assertThat(DataInspection.of(Files.createFile(dir.resolve("file"))).state())
                .isEqualTo(DirectoryState.NO_DIRECTORY);
        Path empty = Files.createDirectory(dir.resolve("empty"));
        Files.createDirectory(empty.resolve("lost+found"));
        assertThat(DataInspection.of(empty).state()).isEqualTo(DirectoryState.EMPTY);
        assertThat(DataInspection.of(empty).others()).isEmpty();
        Files.createFile(empty.resolve("photos"));
        assertThat(DataInspection.of(empty).others()).containsExactly("photos");
    }

    @Test
    void damagedStoreIsReportedAsUnreadable() throws IOException {
        RocksNodeStore.create(dir, IDENTITY, StoreSettings.DEFAULT).close();
        Files.writeString(dir.resolve("db/CURRENT"), "MANIFEST-999999\n");

        DataInspection inspection = DataInspection.of(dir);

        assertThat(inspection.store()).isEmpty();
        assertThat(inspection.unreadable())
                .hasValueSatisfying(why -> assertThat(why)
                        .contains("cannot read the store in " + dir)
                        .contains("check the disk"));
    }

    @Test
    void lockOnTheSameInodeOfAnotherDiskIsIgnored() {
        List<String> locks = List.of(
                "1: POSIX  ADVISORY  WRITE 9000001 07:00:15 0 EOF",
                "2: POSIX  ADVISORY  WRITE 9000002 103:101:15 0 EOF");

        assertThat(DataInspection.lockOwner(locks.stream(), 0x700, 15)).contains(9_000_001L);
        assertThat(DataInspection.lockOwner(locks.stream(), 0x701, 15)).isEmpty();
        assertThat(DataInspection.lockOwner(locks.stream(), 0x110301, 15)).contains(9_000_002L);
    }
}
