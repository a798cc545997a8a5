package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.StoreFiles.IDENTITY;
import static dev.likewise.node.runtime.store.StoreFiles.PLACEMENT;
import static dev.likewise.node.runtime.store.StoreFiles.SMALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Which data directories can be opened, and the errors for the others. */
class DataDirectoryTest {
    @TempDir
    private Path temp;

    private Path dir;

    @BeforeEach
    void chooseDirectory() {
        dir = temp.resolve("some").resolve("data");
    }

    private static void rejected(ThrowingCallable call, String... parts) {
        assertThatThrownBy(call).isInstanceOf(StoreRejectedException.class).hasMessageContainingAll(parts);
    }

    @Test
    void createdStoreExistsAndKnowsItsIdentity() {
        assertThat(RocksNodeStore.exists(dir)).isFalse();
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            assertThat(store.identity()).isEqualTo(IDENTITY);
            assertThat(store.shards()).isEqualTo(3);
            assertThat(RocksNodeStore.exists(dir)).isTrue();
        }
        try (RocksNodeStore store = RocksNodeStore.open(dir, "test", PLACEMENT, SMALL)) {
            assertThat(store.identity()).isEqualTo(IDENTITY);
        }
        assertThat(dir).isDirectoryNotContaining("glob:**.new");
    }

    @Test
    void missingStoreIsRejected() throws IOException {
        rejected(() -> StoreFiles.open(dir), "no store in " + dir, "created first");
        Files.createDirectories(dir);
        rejected(() -> StoreFiles.open(dir), "no store in " + dir);
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void creatingTwiceIsRejected() {
        StoreFiles.create(dir).close();
        rejected(() -> StoreFiles.create(dir), dir.toString(), "already holds a store", "empty directory");
        StoreFiles.open(dir).close();
    }

    @Test
    void storeThatIsOpenIsRejected() {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            rejected(() -> StoreFiles.open(dir), "in use by another process", "stop it");
            assertThat(store.shard(0).state()).isNotNull();
        }
        StoreFiles.open(dir).close();
    }

    @Test
    void otherClusterIsRejected() {
        StoreFiles.create(dir).close();
        rejected(
                () -> RocksNodeStore.open(dir, "prod", PLACEMENT, SMALL),
                "belongs to cluster 'test', not 'prod'",
                "correct the cluster's name, or use another data directory");
        StoreFiles.open(dir).close();
    }

    @Test
    void otherShardsOrSpreadAreRejected() {
        StoreFiles.create(dir).close();
        rejected(
                () -> RocksNodeStore.open(dir, "test", new ShardPlacement(16, 1), SMALL),
                "created with 3 shards and spread 1, not 16 shards and spread 1",
                "cannot be changed");
        rejected(() -> RocksNodeStore.open(dir, "test", new ShardPlacement(3, 2), SMALL), "not 3 shards and spread 2");
    }

    @Test
    void earlierFormatIsRejected() throws IOException {
        StoreFiles.create(dir).close();
        StoreFormats.set(dir, 1);
        rejected(
                () -> StoreFiles.open(dir),
                "an earlier version",
                "format 1, but this version reads only format 8",
                "likewise export FILE");
    }

    @Test
    void foreignDatabaseIsRejected() throws RocksDBException, IOException {
        Path db = Files.createDirectories(dir.resolve("db"));
        try (Options options = new Options().setCreateIfMissing(true)) {
            RocksDB.open(options, db.toString()).close();
        }
        rejected(() -> StoreFiles.open(dir), "another version", "families [default]");
    }

    @Test
    void partiallyCreatedStoreIsRecreated() throws IOException {
        StoreFiles.create(dir).close();
        Files.move(dir.resolve("db"), dir.resolve("db.new"));
        assertThat(RocksNodeStore.exists(dir)).isFalse();
        StoreIdentity other = new StoreIdentity("test", PLACEMENT, StoreFiles.B);
        RocksNodeStore.create(dir, other, SMALL).close();
        try (RocksNodeStore store = StoreFiles.open(dir)) {
            assertThat(store.identity()).isEqualTo(other);
        }
    }

    @Test
    void uncreatableDirectoryIsADiskFailure() throws IOException {
        Path file = Files.createFile(temp.resolve("file"));
        assertThatThrownBy(() -> StoreFiles.create(file.resolve("data")))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("cannot create a store in " + file);
    }

    @Test
    void corruptDatabaseIsReportedAsDamaged() throws IOException {
        StoreFiles.create(dir).close();
        Files.writeString(dir.resolve("db").resolve("CURRENT"), "MANIFEST-999999\n");
        assertThatThrownBy(() -> StoreFiles.open(dir))
                .isInstanceOf(StoreDamagedException.class)
                .hasMessageContaining("MANIFEST-999999");
    }
}
