package dev.likewise.node.store;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.node.store.Database.NativeStack;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.replication.store.StoreException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.util.StdErrLogger;

/**
 * Creates, checks and opens the database in a node's data directory.
 *
 * <p>The database is in the subdirectory {@code db}, so it can be moved even if the data directory is a mount point. It
 * is created as {@code db.new} and then renamed, so a crash never leaves half a database.
 */
public final class DataDirectory {
    /** The only format that this version writes and reads. */
    private static final int FORMAT = 1;

    private static final String OR_ANOTHER = ", or use another data directory";
    private static final String UNFINISHED = "db.new";

    /** The temporary file of {@link #tryOut}. It stays only if the process is killed meanwhile. */
    private static final String TRIAL = "trial";

    /** Opening a store writes at least about this much. */
    private static final int TRIAL_BYTES = 64 << 10;

    private final Path dir;
    private final String name;

    DataDirectory(Path dir) {
        this(dir, "db");
    }

    private DataDirectory(Path dir, String name) {
        this.dir = dir.toAbsolutePath().normalize();
        this.name = name;
    }

    /** A directory whose database is still named {@code db.new}. */
    static DataDirectory unfinished(Path dir) {
        return new DataDirectory(dir, UNFINISHED);
    }

    private Path db() {
        return dir.resolve(name);
    }

    boolean holdsStore() {
        return Files.exists(db().resolve("CURRENT"));
    }

    /** Makes a store that {@link #open} finds. */
    void create(StoreIdentity identity, MemberTable members) {
        if (holdsStore()) {
            throw new StoreRefusedException(dir + " already holds a store: open it, or use an empty directory");
        }
        Path unfinished = dir.resolve(UNFINISHED);
        try {
            PrivateFiles.createDirectories(unfinished);
            try (Database database = openLocked(unfinished, StoreSettings.DEFAULT, true)) {
                database.write(firstRows(database, identity, members));
                database.sync();
            }
            Files.move(unfinished, db(), StandardCopyOption.ATOMIC_MOVE);
            syncDirectory(dir);
        } catch (IOException | RocksDBException e) {
            throw new StoreException("cannot make a store in " + dir + " (" + e.getMessage() + "): check the disk", e);
        }
    }

    private static byte[] firstRows(Database database, StoreIdentity identity, MemberTable members) {
        BatchWriter batch = new BatchWriter(database::familyNumber, Keys.CAPACITY);
        batch.key().raw(Keys.FORMAT);
        batch.value().varint(FORMAT);
        batch.put(Family.META);
        batch.putMeta(Keys.IDENTITY, identity.toBytes());
        if (!members.equals(MemberTable.EMPTY)) {
            batch.putMeta(Keys.MEMBER_TABLE, Canonical.MEMBER_TABLE.encode(members));
        }
        return batch.toBytes();
    }

    private static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Tests with a small file whether the disk takes writes and makes them durable.
     *
     * @param bytesFree the free space that is required
     * @throws StoreException if the write fails, or the disk has less space
     */
    void tryOut(long bytesFree) {
        Path trial = dir.resolve(TRIAL);
        try {
            long usable = Files.getFileStore(dir).getUsableSpace();
            if (usable < bytesFree) {
                throw new StoreException(
                        "no space left in " + dir + ": " + mebibytes(usable) + " are free, and " + mebibytes(bytesFree)
                                + " may be needed to open the store again: free some, and writes go on by themselves",
                        null);
            }
            try (FileChannel channel = FileChannel.open(trial, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                ByteBuffer trialBytes = ByteBuffer.allocate(TRIAL_BYTES);
                while (trialBytes.hasRemaining()) {
                    // A partial write does not throw. The next write reports the error.
                    channel.write(trialBytes);
                }
                channel.force(true);
            } finally {
                Files.deleteIfExists(trial);
            }
            syncDirectory(dir);
        } catch (IOException e) {
            throw new StoreException(
                    "cannot write durably to " + dir + " (" + e.getMessage()
                            + "): check the disk; once it takes writes they go on by themselves",
                    e);
        }
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /** Opens the database and checks its format, but not its cluster. */
    Database open(StoreSettings options) {
        requireStore();
        try {
            requireFamilies();
            Database database = openLocked(db(), options, false);
            try {
                requireFormat(database.get(Family.META, Keys.FORMAT));
                return database;
            } catch (RuntimeException e) {
                database.close();
                throw e;
            }
        } catch (RocksDBException e) {
            throw new StoreException(notOpened(e, options), e);
        }
    }

    private void requireStore() {
        if (!holdsStore()) {
            throw new StoreRefusedException("no store in " + dir + ": it has to be created first");
        }
    }

    /**
     * Reads the identity of the store in a data directory, even while another process uses it. Changes nothing on the
     * disk. Blocks while RocksDB reads the WAL.
     *
     * @throws StoreRefusedException if there is no store, or another version wrote it
     * @throws StoreException if the store cannot be read; for a store in use, another try may succeed
     */
    public static StoreIdentity identity(Path dir) {
        DataDirectory directory = new DataDirectory(dir);
        directory.requireStore();
        RocksDB.loadLibrary();
        try (NativeStack natives = new NativeStack()) {
            DBOptions options = natives.add(new DBOptions());
            // Without a logger, even a read-only RocksDB begins a new LOG file in the directory.
            options.setLogger(natives.add(new StdErrLogger(InfoLogLevel.FATAL_LEVEL)));
            ColumnFamilyOptions families = natives.add(new ColumnFamilyOptions());
            List<ColumnFamilyDescriptor> wanted = List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, families),
                    new ColumnFamilyDescriptor(Family.META.diskName(), families));
            List<ColumnFamilyHandle> opened = new ArrayList<>();
            RocksDB rocks =
                    natives.add(RocksDB.openReadOnly(options, directory.db().toString(), wanted, opened));
            opened.forEach(natives::add);
            ColumnFamilyHandle meta = opened.get(1);
            directory.requireFormat(rocks.get(meta, Keys.FORMAT));
            return StoreIdentity.of(rocks.get(meta, Keys.IDENTITY));
        } catch (RocksDBException | IllegalArgumentException e) {
            throw new StoreException(
                    "cannot read the store in " + dir + " (" + e.getMessage() + "): check the disk", e);
        }
    }

    private String notOpened(RocksDBException e, StoreSettings options) {
        if (WritePath.isNoSpace(e)) {
            return "no space left in " + dir + " to open the store: free " + mebibytes(options.writeBufferBytes())
                    + " and try again; nothing is lost";
        }
        return "cannot open the store in " + dir + " (" + e.getMessage()
                + "): check the disk; only if what is on it is damaged, set the directory aside and let the node"
                + " start over";
    }

    private static Database openLocked(Path path, StoreSettings options, boolean create) throws RocksDBException {
        try {
            return Database.open(path, options, create);
        } catch (RocksDBException e) {
            if (e.getMessage() != null && e.getMessage().contains("/LOCK:")) {
                throw new StoreRefusedException(
                        path + " is in use by another process: stop it, or use another data directory", e);
            }
            throw e;
        }
    }

    private void requireFamilies() throws RocksDBException {
        Set<String> expected =
                Arrays.stream(Family.values()).map(Family::label).collect(Collectors.toCollection(TreeSet::new));
        expected.add(new String(RocksDB.DEFAULT_COLUMN_FAMILY, StandardCharsets.US_ASCII));
        try (Options options = new Options()) {
            List<byte[]> names = RocksDB.listColumnFamilies(options, db().toString());
            Set<String> found = names.stream()
                    .map(name -> new String(name, StandardCharsets.UTF_8))
                    .collect(Collectors.toCollection(TreeSet::new));
            // An empty list means that RocksDB could not read it. Opening reports the reason.
            if (!found.isEmpty() && !found.equals(expected)) {
                throw otherFormat("families " + found);
            }
        }
    }

    private void requireFormat(byte[] value) {
        long format = value == null ? 0 : Family.META.decode(Keys.FORMAT, () -> new ByteReader(value).varint());
        if (format != FORMAT) {
            throw otherFormat("format " + format + ", expected " + FORMAT);
        }
    }

    private StoreRefusedException otherFormat(String detail) {
        return new StoreRefusedException(dir + " was written by another version (" + detail
                + "): run that version, or use another data directory");
    }

    /** Refuses a store of another cluster. */
    void requireCluster(StoreIdentity identity, String cluster, ShardPlacement placement) {
        if (!identity.cluster().equals(cluster)) {
            throw new StoreRefusedException(dir + " belongs to cluster '" + identity.cluster() + "', not '" + cluster
                    + "': correct the cluster's name" + OR_ANOTHER);
        }
        if (!identity.placement().equals(placement)) {
            throw new StoreRefusedException(dir + " was made with " + text(identity.placement()) + ", not "
                    + text(placement) + ", which cannot be changed: correct the settings" + OR_ANOTHER);
        }
    }

    private static String text(ShardPlacement placement) {
        return placement.shards() + " shards and spread " + placement.spread();
    }

    /** The size of the database's files in bytes. It may miss files that are created or deleted meanwhile. */
    long diskBytes() {
        File[] files = db().toFile().listFiles();
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    @Override
    public String toString() {
        return dir.toString();
    }
}
