package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Small stores for tests, and access to their raw rows. */
final class StoreFiles {
    static final ReplicaId A = ReplicaId.of("eu", "eu-1", "0a");
    static final ReplicaId B = ReplicaId.of("us", "us-1", "0b");
    static final ReplicaId C = ReplicaId.of("us", "us-1", "0b1");
    static final ShardPlacement PLACEMENT = new ShardPlacement(3, 1);
    static final StoreIdentity IDENTITY = new StoreIdentity("test", PLACEMENT, A);

    /** Small, so that tests also flush and compact. */
    static final StoreSettings SMALL = new StoreSettings(4 << 20, 1 << 20, 1 << 20, 1 << 20, 4 << 20, 16 << 20);

    /** So small that a few kilobytes of writes pass through every stage of a checkpoint. */
    static final StoreSettings TINY = new StoreSettings(4 << 20, 1 << 20, 1 << 20, 1 << 20, 64 << 10, 256 << 10);

    /** Sorts after all keys. */
    static final byte[] BEYOND = new byte[512];

    static {
        Arrays.fill(BEYOND, (byte) -1);
    }

    private StoreFiles() {}

    static RocksNodeStore create(Path dir) {
        return RocksNodeStore.create(dir, IDENTITY, SMALL);
    }

    static RocksNodeStore open(Path dir) {
        return RocksNodeStore.open(dir, SMALL);
    }

    /** Opens or creates a database that has no identity, in the same place as a store's. */
    static Database database(Path dir, StoreSettings settings) throws IOException {
        Path db = Files.createDirectories(dir.resolve("db"));
        if (Files.notExists(db.resolve("CURRENT"))) {
            new SyncMark(db, 0).close();
        }
        return Database.recover(Tables.open(db, settings, Tables.OpenMode.CREATE), settings);
    }

    /** Flips one bit in place. */
    static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            int before = open.read();
            open.seek(offset);
            open.write(before ^ 1);
        }
    }

    /** All rows of one family of a store that is not open. */
    static NavigableMap<byte[], byte[]> rows(Path dir, Family family) {
        NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        try (Database database = new DataDirectory(dir).open(SMALL, Tables.OpenMode.READ_WRITE)) {
            database.scan(family, new byte[0], BEYOND, true, (key, value) -> rows.put(key, value) == null);
        }
        return rows;
    }
}
