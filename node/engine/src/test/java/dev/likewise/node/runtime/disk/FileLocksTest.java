package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileLocksTest {
    private static final StoreIdentity IDENTITY =
            new StoreIdentity("test", new ShardPlacement(4, 2), ReplicaId.parse("us/us-1/0a"));

    @TempDir
    Path dir;

    @Test
    void storeIsLockedWhileItIsOpen() throws IOException {
        Path lock = dir.resolve("db/LOCK");
        assertThat(FileLocks.isLocked(lock)).isFalse();
        try (RocksNodeStore store = RocksNodeStore.create(dir, IDENTITY, StoreSettings.DEFAULT)) {
            assertThat(FileLocks.isLocked(lock)).isTrue();
            assertThat(FileLocks.isLocked(lock))
                    .as("the first check has not released it")
                    .isTrue();
            assertThat(store.identity()).isEqualTo(IDENTITY);
        }
        assertThat(FileLocks.isLocked(lock)).isFalse();
    }

    @Test
    void lockOnTheSameInodeOfAnotherDiskIsIgnored() {
        List<String> locks = List.of(
                "1: POSIX  ADVISORY  WRITE 9000001 07:00:15 0 EOF",
                "2: POSIX  ADVISORY  WRITE 9000002 103:101:15 0 EOF");

        assertThat(FileLocks.lockOwner(locks.stream(), 0x700, 15)).contains(9_000_001L);
        assertThat(FileLocks.lockOwner(locks.stream(), 0x701, 15)).isEmpty();
        assertThat(FileLocks.lockOwner(locks.stream(), 0x110301, 15)).contains(9_000_002L);
    }
}
