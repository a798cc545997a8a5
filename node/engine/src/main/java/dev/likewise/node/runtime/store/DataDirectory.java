package dev.likewise.node.runtime.store;

import dev.likewise.common.PrivateFiles;
import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.runtime.store.Tables.OpenMode;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoreException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Creates, validates and opens the database in a node's data directory.
 *
 * <p>The database lives in the subdirectory {@code db}, so that it can be moved even if the data directory is a mount
 * point. It is created as {@code db.new} and then renamed, so a crash never leaves a partial database.
 */
public final class DataDirectory {
    /** The only format that this version writes and reads. */
    private static final int FORMAT = 8;

    private static final String USE_ANOTHER_DIRECTORY = ", or use another data directory";
    private static final String UNFINISHED = "db.new";

    /** The temporary file of {@link #probeDisk}. It is left behind only if the process is killed during the probe. */
    private static final String PROBE_FILE = "trial";

    /** Roughly the minimum that opening a store writes. */
    private static final int PROBE_BYTES = 64 << 10;

    private final Path dir;

    DataDirectory(Path dir) {
        this.dir = dir.toAbsolutePath().normalize();
    }

    private Path db() {
        return dir.resolve("db");
    }

    /** Any file counts, because any other may be lost. */
    boolean holdsStore() {
        String[] files = db().toFile().list();
        return files != null && files.length > 0;
    }

    /** Creates a store that {@link #open} can open. */
    void create(StoreIdentity identity, MemberTable members) {
        if (holdsStore()) {
            throw new StoreRejectedException(dir + " already holds a store: open it, or use an empty directory");
        }
        Path unfinished = dir.resolve(UNFINISHED);
        try {
            PrivateFiles.createDirectories(unfinished);
            try (Tables tables = openLocked(unfinished, StoreSettings.DEFAULT, OpenMode.CREATE)) {
                tables.write(firstRows(identity, members));
                tables.flush(true);
            }
            new SyncMark(unfinished, 0).close();
            Files.move(unfinished, db(), StandardCopyOption.ATOMIC_MOVE);
            sync(dir);
        } catch (IOException e) {
            throw new StoreException(
                    "cannot create a store in " + dir + " (" + e.getMessage() + "): check the disk", e);
        }
    }

    private static Batch firstRows(StoreIdentity identity, MemberTable members) {
        Batch batch = new Batch();
        batch.key().raw(Keys.FORMAT);
        batch.value().varint(FORMAT);
        batch.put(Family.META);
        batch.putMeta(Keys.IDENTITY, identity.toBytes());
        batch.putMeta(
                Keys.SALT,
                Keys.buffer().u64(SubjectHash.of(identity.replica().toString())).toBytes());
        if (!members.equals(MemberTable.EMPTY)) {
            batch.putMeta(Keys.MEMBER_TABLE, Canonical.MEMBER_TABLE.encode(members));
        }
        return batch;
    }

    /** Makes a file or the names in a directory durable, even if the thread is interrupted. */
    static void sync(Path path) throws IOException {
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Checks that the disk accepts durable writes by writing and syncing a file.
     *
     * @param bytesFree the required free space
     * @param bytesWritten the least size of the file; a thinly provisioned disk may not have the space that it reports
     * @throws StoreException if the write fails or there is not enough free space
     */
    void probeDisk(long bytesFree, long bytesWritten) {
        Path trial = dir.resolve(PROBE_FILE);
        try {
            long usable = Files.getFileStore(dir).getUsableSpace();
            if (usable < bytesFree) {
                throw new StoreException(
                        "no space left in " + dir + ": " + mebibytes(usable) + " are free, and " + mebibytes(bytesFree)
                                + " may be needed to reopen the store: free some space, and writes resume automatically",
                        null,
                        true);
            }
            try (FileChannel channel = FileChannel.open(trial, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                ByteBuffer trialBytes = ByteBuffer.allocate(PROBE_BYTES);
                while (channel.position() < Math.max(PROBE_BYTES, bytesWritten)) {
                    // A partial write does not throw. The next write reports the error.
                    channel.write(trialBytes.clear());
                }
                channel.force(true);
            } finally {
                Files.deleteIfExists(trial);
            }
            sync(dir);
        } catch (IOException e) {
            throw new StoreException(
                    "cannot write durably to " + dir + " (" + e.getMessage()
                            + "): check the disk; writes resume automatically once it recovers",
                    e);
        }
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /**
     * Opens the database and checks its format, but not its cluster.
     *
     * @throws StoreDamagedException if it cannot be opened without losing data; the files are then unchanged
     */
    Database open(StoreSettings options, OpenMode mode) {
        try {
            // RocksDB takes a truncated manifest for a torn one, and would delete the files that it no longer lists.
            requireNone(inspect(options, table -> false, bytes -> {}));
            return Database.recover(openLocked(db(), options, mode), options);
        } catch (IOException e) {
            throw new StoreException(openFailureMessage(e, options), e, e instanceof DiskFullException);
        }
    }

    /**
     * Describes the damage to the manifest, the log and the table files of a store that is not open. Changes no file.
     *
     * @param toRead selects the table files to compare with their checksums; of the others, only the size is checked
     */
    List<String> inspect(StoreSettings options, Predicate<Path> toRead, IntConsumer pace) throws IOException {
        List<String> damage = new ArrayList<>();
        try (Tables tables = openReadOnly(options)) {
            for (TableFile table : tables.files()) {
                (toRead.test(table.path()) ? table.verify(pace) : table.checkSize()).ifPresent(damage::add);
            }
            damage.addAll(WalReader.read(db(), tables, (record, changes, afterGap) -> {}));
        } catch (StoreDamagedException e) {
            damage.add(e.getMessage());
        }
        return damage;
    }

    static void requireNone(List<String> damage) {
        if (!damage.isEmpty()) {
            throw new StoreDamagedException(String.join("; ", damage), null);
        }
    }

    private Tables openReadOnly(StoreSettings options) throws IOException {
        requireStore();
        Manifest.verify(db());
        // A damaged manifest can lose families and rows, so the copy decides which version has written the store.
        Optional<SortedMap<byte[], byte[]>> copy = MetadataCopy.read(db());
        if (copy.isPresent()) {
            requireFormat(copy.get().get(Keys.FORMAT));
        } else if (Files.notExists(db().resolve(SyncMark.FILE))) {
            requireFamilies();
        }
        Tables tables = Tables.open(db(), options, OpenMode.READ_ONLY);
        try {
            byte[] format = tables.get(Family.META, Keys.FORMAT);
            if (format == null) {
                throw new StoreDamagedException("the manifest in " + db() + " is incomplete", null);
            }
            requireFormat(format);
            return tables;
        } catch (RuntimeException e) {
            tables.close();
            throw e;
        }
    }

    private void requireStore() {
        if (!holdsStore()) {
            throw new StoreRejectedException("no store in " + dir + ": it has to be created first");
        }
    }

    /**
     * Reads the identity of the store in a data directory, even if it is damaged or another process has it open.
     * Does not modify the directory. Blocks.
     *
     * @throws StoreRejectedException if there is no store, or another version wrote it
     * @throws StoreException if the store cannot be read; if the store is in use, a retry may succeed
     */
    public static StoreIdentity identity(Path dir) {
        byte[] row = new DataDirectory(dir).metadata().get(Keys.IDENTITY);
        return Family.META.decode(Keys.IDENTITY, () -> StoreIdentity.of(row));
    }

    /**
     * Rejects a store in a format that this version does not read. A missing or damaged store passes. Does not modify
     * the directory. Blocks.
     *
     * @throws StoreRejectedException if another version wrote it
     */
    public static void requireKnownFormat(Path dir) {
        DataDirectory directory = new DataDirectory(dir);
        try {
            if (directory.holdsStore()) {
                directory.metadata();
            }
        } catch (StoreRejectedException e) {
            throw e;
        } catch (StoreException unreadable) {
            // Whoever reads the store next reports this, with the remedy that fits.
        }
    }

    /** Like {@link #identity}, for the member table. */
    public static MemberTable members(Path dir) {
        return decodeMembers(new DataDirectory(dir).metadata().get(Keys.MEMBER_TABLE));
    }

    /** Like {@link #identity}, for {@link RocksNodeStore#reactions}. */
    public static String reactions(Path dir) {
        return decodeReactions(new DataDirectory(dir).metadata().get(Keys.REACTIONS));
    }

    static String decodeReactions(byte[] row) {
        return row == null ? "" : new String(row, StandardCharsets.UTF_8);
    }

    /** Like {@link #identity}, for the latest readable state of each shard, by number. The store must not be open. */
    public static List<ShardState> shardStates(Path dir) {
        DataDirectory directory = new DataDirectory(dir);
        SortedMap<byte[], byte[]> rows = directory.metadata();
        try {
            MetadataCopy.rollForward(directory.db(), rows);
        } catch (IOException e) {
            throw directory.unreadable(e);
        }
        ReplicaTable replicas = new ReplicaTable();
        rows.subMap(Keys.REPLICAS, Keys.after(Keys.REPLICAS)).forEach(replicas::load);
        return IntStream.range(0, identity(dir).placement().shards())
                .mapToObj(shard -> RocksShardReader.readState(shard, replicas, (family, key) -> rows.get(key)))
                .toList();
    }

    static MemberTable decodeMembers(byte[] row) {
        return row == null
                ? MemberTable.EMPTY
                : Family.META.decode(Keys.MEMBER_TABLE, () -> Canonical.MEMBER_TABLE.decode(row));
    }

    /** Returns the rows of {@code meta}, as of the last checkpoint or change of the members. */
    private SortedMap<byte[], byte[]> metadata() {
        Optional<SortedMap<byte[], byte[]>> copy = MetadataCopy.read(db());
        if (copy.isPresent()) {
            requireFormat(copy.get().get(Keys.FORMAT));
            return copy.get();
        }
        try (Tables tables = openReadOnly(StoreSettings.DEFAULT)) {
            SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
            try (Tables.Cursor row =
                    tables.cursor(Family.META, new RowCursor.Range(new byte[0], new byte[] {-1}, false), true)) {
                for (row.seek(new byte[0]); row.key() != null; row.next()) {
                    rows.put(row.key(), row.value());
                }
            }
            return rows;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private StoreException unreadable(IOException e) {
        return new StoreException("cannot read the store in " + dir + " (" + e.getMessage() + "): check the disk", e);
    }

    private String openFailureMessage(IOException e, StoreSettings options) {
        if (e instanceof DiskFullException) {
            return "no space left in " + dir + " to open the store: free " + mebibytes(options.writeBufferBytes())
                    + " and try again; nothing is lost";
        }
        return "cannot open the store in " + dir + " (" + e.getMessage()
                + "): check the disk and the owner of the files";
    }

    private static Tables openLocked(Path path, StoreSettings options, OpenMode mode) throws IOException {
        try {
            return Tables.open(path, options, mode);
        } catch (IOException e) {
            if (e.getMessage() != null && e.getMessage().contains("/LOCK:")) {
                throw new StoreRejectedException(
                        path + " is in use by another process: stop it, or use another data directory", e);
            }
            throw e;
        }
    }

    private void requireFamilies() throws IOException {
        Set<String> expected =
                Arrays.stream(Family.values()).map(Family::label).collect(Collectors.toCollection(TreeSet::new));
        expected.add(new String(RocksDB.DEFAULT_COLUMN_FAMILY, StandardCharsets.US_ASCII));
        try (Options options = new Options()) {
            List<byte[]> names = RocksDB.listColumnFamilies(options, db().toString());
            Set<String> found = names.stream()
                    .map(name -> new String(name, StandardCharsets.UTF_8))
                    .collect(Collectors.toCollection(TreeSet::new));
            // An empty list means that RocksDB could not read the manifest. Opening the store reports the reason.
            if (!found.isEmpty() && !found.equals(expected)) {
                throw formatMismatch("families " + found);
            }
        } catch (RocksDBException e) {
            throw Tables.failure(e);
        }
    }

    private void requireFormat(byte[] value) {
        long format = value == null ? 0 : Family.META.decode(Keys.FORMAT, () -> new ByteReader(value).varint());
        if (format != FORMAT) {
            String detail = "data format " + format + ", but this version reads only format " + FORMAT;
            throw format > FORMAT
                    ? formatMismatch(detail)
                    : new StoreRejectedException(dir + " was written by an earlier version (" + detail
                            + "): start it with that version, run its 'likewise export FILE', and 'likewise import FILE'"
                            + " into a new cluster of this version with an empty data directory");
        }
    }

    private StoreRejectedException formatMismatch(String detail) {
        return new StoreRejectedException(dir + " was written by another version (" + detail
                + "): run the version that wrote it; to roll back, see docs/how-to/operate/upgrade.md");
    }

    /** Rejects a store that belongs to another cluster. */
    public static void requireCluster(Path dir, StoreIdentity identity, String cluster, ShardPlacement placement) {
        if (!identity.cluster().equals(cluster)) {
            throw new StoreRejectedException(dir + " belongs to cluster '" + identity.cluster() + "', not '" + cluster
                    + "': correct the cluster's name" + USE_ANOTHER_DIRECTORY);
        }
        if (!identity.placement().equals(placement)) {
            throw new StoreRejectedException(dir + " was created with " + text(identity.placement()) + ", not "
                    + text(placement) + ", which cannot be changed: correct the settings" + USE_ANOTHER_DIRECTORY);
        }
    }

    private static String text(ShardPlacement placement) {
        return placement.shards() + " shards and spread " + placement.spread();
    }

    /** Returns the size of the database files in bytes. Files created or deleted concurrently may be missed. */
    long diskBytes() {
        return diskBytes("");
    }

    /** As {@link #diskBytes()}, for the files whose names have a suffix. */
    long diskBytes(String suffix) {
        File[] files = db().toFile().listFiles((in, name) -> name.endsWith(suffix));
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    @Override
    public String toString() {
        return dir.toString();
    }
}
