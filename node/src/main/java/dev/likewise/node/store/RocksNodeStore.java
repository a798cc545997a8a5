package dev.likewise.node.store;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.engine.EngineStore;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.node.store.RocksShardReader.SparseRelations;
import dev.likewise.node.store.WritePath.StoreHealth;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.ReceiptsPage;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;

/**
 * A {@link NodeStore} on disk, in one RocksDB. After a {@link StoreException}, {@link #needsReopen} tells whether to
 * wait or to open the store again.
 */
public final class RocksNodeStore implements EngineStore {
    private static final int BYTES_PER_REGISTER = 128;

    private final DataDirectory directory;
    private final Database database;
    private final long writeBufferBytes;
    private final StoreIdentity identity;
    private final ReplicaTable replicas;
    private final SparseRelations sparse;
    private final RegisterFilter filter;
    private DiskFaults faults = new DiskFaults();
    private WritePath writes;
    private final ReceiptTable receipts;
    private final MemberLists lists;
    private final RowDamage damage = new RowDamage();
    private final LiveFiles files;
    private final boolean filterUnfinished;

    /** Empty while the store is used offline. The committing thread then writes the lists itself. */
    private volatile Optional<Worker> background = Optional.empty();

    private final List<RocksShardReader> readers;
    private final Map<Family, Integer> familyNumbers = new EnumMap<>(Family.class);

    private RocksNodeStore(DataDirectory directory, Database database, StoreSettings options) {
        this.directory = directory;
        this.database = database;
        this.writeBufferBytes = options.writeBufferBytes();
        this.identity = readIdentity(database);
        this.replicas = ReplicaTable.read(database);
        this.sparse = SparseRelations.of(database, identity.placement().shards(), damage);
        this.filter = new RegisterFilter(database, options.registerFilterBytes());
        this.writes = new WritePath(database.dir(), database);
        this.receipts = new ReceiptTable(database, replicas, options.receiptTtlMillis(), damage);
        this.lists = new MemberLists(database, this::batch, batch -> writes.write(batch), this::inBackground, damage);
        this.readers = IntStream.range(0, identity.placement().shards())
                .mapToObj(shard ->
                        new RocksShardReader(database, replicas, sparse, filter, damage, shard, Optional.empty()))
                .toList();
        for (Family family : Family.values()) {
            familyNumbers.put(family, database.familyNumber(family));
        }
        this.files = new LiveFiles(database);
        // The first page is all of a small store. A large one must open as fast, so the rest waits for a worker.
        this.filterUnfinished = filter.scanPage();
    }

    private void inBackground(Runnable task) {
        background.ifPresentOrElse(worker -> worker.execute(task::run), task);
    }

    /**
     * Starts this store's background work, and reports its unreadable rows to a node's health. Call this once, before
     * other threads get the store.
     */
    public RocksNodeStore supervisedBy(Supervisor supervisor) {
        damage.reportTo(supervisor.unreadableRows());
        // One thread for the lists, and one for the filter.
        Worker worker = supervisor.worker("store", 2);
        background = Optional.of(worker);
        if (filterUnfinished) {
            worker.retry(filter::scanRest);
        }
        return this;
    }

    /**
     * The files that this store needs for its next start, and that are missing or truncated; a sentence each. Blocks.
     *
     * @throws IllegalStateException if the store is closed
     */
    public List<String> damagedFiles() throws IOException {
        return files.damaged();
    }

    private static StoreIdentity readIdentity(Database database) {
        byte[] value = database.get(Family.META, Keys.IDENTITY);
        return Family.META.decode(Keys.IDENTITY, () -> StoreIdentity.of(value));
    }

    /** Makes injected disk faults apply to this store. Call this before other threads get the store. */
    public RocksNodeStore under(DiskFaults onDisk) {
        faults = onDisk;
        writes = new WritePath(database.dir(), onDisk.on(database));
        return this;
    }

    /** Whether a directory holds a store, opened or not. */
    public static boolean exists(Path dir) {
        return new DataDirectory(dir).holdsStore();
    }

    /**
     * Makes a store and opens it. Blocks; durable on return.
     *
     * @param dir the data directory; made if it is missing
     * @throws StoreRefusedException if there is a store already, or the directory is in use
     * @throws StoreException if the disk fails
     */
    public static RocksNodeStore create(Path dir, StoreIdentity identity, StoreSettings options) {
        return create(dir, identity, MemberTable.EMPTY, options);
    }

    /** Like {@link #create(Path, StoreIdentity, StoreSettings)}, with an initial member table. */
    public static RocksNodeStore create(Path dir, StoreIdentity identity, MemberTable members, StoreSettings options) {
        new DataDirectory(dir).create(identity, members);
        return open(dir, options);
    }

    /**
     * Opens a store of any cluster. Blocks; after a crash it replays the WAL, see {@link StoreSettings#walBytesMax}.
     *
     * @throws StoreRefusedException if the store is missing, in use, or written by another version
     * @throws StoreException if the disk fails
     */
    public static RocksNodeStore open(Path dir, StoreSettings options) {
        return open(new DataDirectory(dir), options);
    }

    /**
     * Opens the store in {@code db.new}, before its rename to {@code db}. Throws like {@link #open(Path,
     * StoreSettings)}.
     */
    public static RocksNodeStore openUnfinished(Path dir, StoreSettings options) {
        return open(DataDirectory.unfinished(dir), options);
    }

    private static RocksNodeStore open(DataDirectory directory, StoreSettings options) {
        Database database = directory.open(options);
        try {
            return new RocksNodeStore(directory, database, options);
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /**
     * Opens a store and checks its cluster.
     *
     * @throws StoreRefusedException like {@link #open(Path, StoreSettings)}, or if cluster, shards or spread differ
     * @throws StoreException if the disk fails
     */
    public static RocksNodeStore open(Path dir, String cluster, ShardPlacement placement, StoreSettings options) {
        RocksNodeStore store = open(dir, options);
        try {
            store.directory.requireCluster(store.identity, cluster, placement);
            return store;
        } catch (StoreRefusedException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Tests whether a disk has room to open a store, and takes durable writes. Blocks.
     *
     * @throws StoreException if the test fails
     */
    public static void requireRoom(Path dir, StoreSettings options) {
        new DataDirectory(dir).tryOut(options.writeBufferBytes());
    }

    /** The store's cluster and replica. */
    public StoreIdentity identity() {
        return identity;
    }

    @Override
    public int shards() {
        return identity.placement().shards();
    }

    @Override
    public ShardReader shard(int shard) {
        return readers.get(shard);
    }

    @Override
    public void commit(List<Commit> commits) {
        commit(commits, List.of(), 0);
    }

    @Override
    public void commit(List<Commit> commits, List<Receipt> answered, long wallMillis) {
        database.requireOpen();
        if (commits.isEmpty() && answered.isEmpty()) {
            return;
        }
        int registers =
                commits.stream().mapToInt(commit -> commit.registers().size()).sum();
        MemberLists.Note note = lists.newNote(registers);
        CommitEncoder encoder = new CommitEncoder(batch(registers * BYTES_PER_REGISTER), replicas, note);
        for (Commit commit : commits) {
            Objects.checkIndex(commit.shard(), shards());
            encoder.add(commit);
            commit.registers().forEach(write -> {
                sparse.add(write.key().subject());
                filter.add(write.key());
            });
        }
        if (!answered.isEmpty()) {
            encoder.add(receipts, answered, wallMillis);
        }
        writes.write(encoder.toBytes());
        encoder.written();
        lists.written(note);
    }

    @Override
    public Optional<Receipt> receipt(String user, ReceiptKey key) {
        return receipts.find(user, key);
    }

    @Override
    public boolean lacksReceipt(String user, ReceiptKey key) {
        return receipts.isSurelyAbsent(user, key);
    }

    @Override
    public ReceiptsPage.Builder receipts(ByteString from, int limit) {
        return receipts.page(from, limit);
    }

    private BatchWriter batch(int capacity) {
        return new BatchWriter(familyNumbers::get, capacity);
    }

    @Override
    public void sync() {
        writes.sync();
    }

    /** Whether the store takes writes, as far as the last attempt showed. */
    StoreHealth health() {
        return writes.health();
    }

    @Override
    public boolean needsReopen() {
        return writes.health() == StoreHealth.NEEDS_REOPEN;
    }

    /** Requires room for all memtables, and a durable write of a file beside the database. */
    @Override
    public void requireReopenable() {
        faults.requireReopenable();
        directory.tryOut(Math.max(writeBufferBytes, database.memtableBytes()));
    }

    /** Writes the identity row again, which changes no data. */
    @Override
    public void probe() {
        BatchWriter batch = batch(Keys.CAPACITY);
        batch.putMeta(Keys.IDENTITY, identity.toBytes());
        writes.write(batch.toBytes());
    }

    @Override
    public List<MemberRow> memberRows(Optional<MemberRow> after, int limit) {
        return lists.page(after, limit);
    }

    @Override
    public List<MemberRow> memberRows(String member, int relation, Optional<MemberRow> after, int limit) {
        return lists.page(member, relation, after, limit);
    }

    @Override
    public MemberTable members() {
        byte[] value = database.get(Family.META, Keys.MEMBER_TABLE);
        return value == null
                ? MemberTable.EMPTY
                : Family.META.decode(Keys.MEMBER_TABLE, () -> Canonical.MEMBER_TABLE.decode(value));
    }

    @Override
    public void saveMembers(MemberTable members) {
        BatchWriter batch = batch(Keys.CAPACITY);
        batch.putMeta(Keys.MEMBER_TABLE, Canonical.MEMBER_TABLE.encode(members));
        writes.write(batch.toBytes());
        writes.sync();
    }

    /**
     * Gives this store to another replica of the same node; durable on return. Open the store again before using it.
     *
     * @param members the member table of that replica
     */
    public void become(ReplicaId replica, MemberTable members) {
        BatchWriter batch = batch(Keys.CAPACITY);
        batch.putMeta(Keys.IDENTITY, new StoreIdentity(identity.cluster(), identity.placement(), replica).toBytes());
        batch.putMeta(Keys.MEMBER_TABLE, Canonical.MEMBER_TABLE.encode(members));
        writes.write(batch.toBytes());
        writes.sync();
    }

    /**
     * Copies this store while it is in use. The copy has all earlier commits, and a prefix of the concurrent ones. On
     * the same file system it shares files with the store, and so takes little time and space. Blocks, and
     * {@link #close} waits for it. The copy is not durable on return.
     *
     * @param to a directory that does not exist; its parent must exist
     * @throws StoreException if this store takes no writes, or the disk fails; the copy is unusable then
     * @throws IllegalStateException if this store is closed
     */
    public void checkpoint(Path to) {
        if (writes.health() != StoreHealth.WRITABLE) {
            throw new StoreException("the store takes no writes at the moment: try again when it does", null);
        }
        try {
            database.checkpoint(to);
        } catch (RocksDBException e) {
            throw new StoreException("cannot copy the store to " + to + " (" + e.getMessage() + ")", e);
        }
    }

    /** Deletes the expired receipts. Otherwise only the first new receipt of a day does that. Blocks. */
    public void expireReceipts(long wallMillis) {
        BatchWriter batch = batch(Keys.CAPACITY);
        receipts.expire(batch, wallMillis);
        writes.write(batch.toBytes());
    }

    /**
     * Writes all files of the store again, so that no file keeps a row that was deleted before the call. Commits go on
     * meanwhile. Blocks.
     *
     * @throws StoreException if the disk fails, or has less free space than the store takes
     * @throws IllegalStateException if the store is closed, also meanwhile
     */
    public void rewriteFiles() throws InterruptedException {
        // A compaction that fills the disk would stop all writes.
        if (database.dir().toFile().getUsableSpace() < diskBytes()) {
            throw new StoreException(
                    "the disk has less free space than the store takes, so its files are not rewritten: free some",
                    null);
        }
        lists.writeRows();
        try {
            database.rewriteFiles();
        } catch (RocksDBException e) {
            database.requireOpen();
            throw new StoreException("cannot rewrite the files in " + database.dir() + " (" + e.getMessage() + ")", e);
        }
    }

    /** About how many bytes all log records take on disk and in memory; trimmed ones count until they are compacted. */
    public long logBytes() {
        return database.property(Family.LOG, "rocksdb.live-sst-files-size")
                + database.property(Family.LOG, "rocksdb.cur-size-all-mem-tables");
    }

    /**
     * The store's size and background work.
     *
     * @throws StoreException if the store cannot be read
     * @throws IllegalStateException if the store is closed
     */
    public StoreLoad load() {
        SortedMap<String, StoreLoad.FamilyLoad> families = new TreeMap<>();
        for (Family family : Family.values()) {
            families.put(
                    family.label(),
                    new StoreLoad.FamilyLoad(
                            database.property(family, "rocksdb.live-sst-files-size"),
                            database.property(family, "rocksdb.estimate-num-keys")));
        }
        return new StoreLoad(
                logBytes(),
                database.memtableBytes(),
                // All families share one cache.
                database.property(Family.EDGES, "rocksdb.block-cache-usage"),
                sum("rocksdb.estimate-pending-compaction-bytes"),
                database.property(Family.EDGES, "rocksdb.num-running-compactions"),
                database.property(Family.EDGES, "rocksdb.num-running-flushes"),
                database.property(Family.EDGES, "rocksdb.is-write-stopped") != 0,
                database.reads(),
                database.writtenRows(),
                families);
    }

    private long sum(String property) {
        long sum = 0;
        for (Family family : Family.values()) {
            sum += database.property(family, property);
        }
        return sum;
    }

    /** The approximate size of the store on disk, including the WAL. */
    public long diskBytes() {
        return directory.diskBytes();
    }

    /** Aborts scans and waits for other reads and writes. Makes commits durable if the store still takes writes. */
    @Override
    public void close() {
        if (writes.health() == StoreHealth.WRITABLE) {
            // Leaves complete lists on disk, so that the next open has no notes to load.
            lists.tryToWriteRows();
        }
        background.ifPresent(Worker::cancel);
        database.close(writes.health() == StoreHealth.WRITABLE);
    }

    /**
     * RocksDB's estimates of a store's size and background work.
     *
     * @param logBytes all log records on disk and in memory; trimmed records count until they are compacted
     * @param memtableBytes rows that are not in table files yet
     * @param pendingCompactionBytes data that compaction must rewrite
     * @param writeStopped whether writes wait until compaction has caught up
     * @param reads lookups and scans since the store was opened
     * @param writtenRows rows that were written or erased since the store was made
     * @param families by the name of each column family
     */
    public record StoreLoad(
            long logBytes,
            long memtableBytes,
            long blockCacheBytes,
            long pendingCompactionBytes,
            long runningCompactions,
            long runningFlushes,
            boolean writeStopped,
            long reads,
            long writtenRows,
            SortedMap<String, FamilyLoad> families) {
        /**
         * One column family.
         *
         * @param tableBytes the size of its live table files
         * @param rows the approximate number of its rows
         */
        public record FamilyLoad(long tableBytes, long rows) {}
    }
}
