package dev.likewise.node.runtime.store;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.engine.DiskReads;
import dev.likewise.node.runtime.engine.EngineStore;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.runtime.store.Tables.OpenMode;
import dev.likewise.node.runtime.store.WritePath.StoreHealth;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rocksdb.TickerType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link NodeStore} backed by one {@link Database}. After a {@link StoreException}, {@link #needsReopen} indicates
 * whether to wait or to reopen the store.
 */
public final class RocksNodeStore implements EngineStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksNodeStore.class);

    private static final int BYTES_PER_REGISTER = 192;
    private static final int BYTES_PER_SHARD = 192;

    /** How often the store checks whether its {@link SavedFilter} is outdated. */
    private static final Duration FILTER_INTERVAL = Duration.ofSeconds(10);

    private final DataDirectory directory;
    private final Database database;
    private final long writeBufferBytes;
    private final StoreIdentity identity;
    private final ReplicaTable replicas;
    private final SavedFilter filter;
    private final DiskReads diskReads = new DiskReads();
    private DiskFaults faults = new DiskFaults();
    private WritePath writes;
    private final IdempotencyTable idempotencyRecords;
    private final RowCache counters;
    private final RowDamage damage = new RowDamage();
    private final LiveFiles files;
    private final Preload preload;

    /** Empty while the store is used offline, in which case the committing thread does the write-back itself. */
    private volatile Optional<Worker> background = Optional.empty();

    private volatile Optional<ExecutorService> readThreads = Optional.empty();

    private final List<RocksShardReader> readers;

    private RocksNodeStore(DataDirectory directory, Database database, StoreSettings options) {
        this.directory = directory;
        this.database = database;
        this.writeBufferBytes = options.writeBufferBytes();
        this.identity = readIdentity(database);
        this.replicas = ReplicaTable.read(database);
        this.filter = new SavedFilter(database, options, damage);
        this.counters = new RowCache(options.countCacheBytes());
        this.writes = new WritePath(database.dir(), database, this::hasSpace);
        this.idempotencyRecords = new IdempotencyTable(database, replicas, damage);
        RocksShardReader.Shared shared =
                new RocksShardReader.Shared(database, replicas, filter, diskReads, counters, damage);
        this.readers = IntStream.range(0, identity.placement().shards())
                .mapToObj(shard -> new RocksShardReader(shared, shard, Optional.empty()))
                .toList();
        this.files = new LiveFiles(directory, database);
        this.preload = new Preload(database, counters);
        // The first page covers a small store. A large one must open just as fast, so a worker scans the rest.
        preload.scanPage();
    }

    private boolean hasSpace() {
        return database.dir().toFile().getUsableSpace() >= writeBufferBytes;
    }

    /**
     * Starts this store's background work and reports its unreadable rows to the node's health checks. Call this once,
     * before the store is shared with other threads.
     */
    public RocksNodeStore supervisedBy(Supervisor supervisor) {
        damage.reportTo(supervisor.unreadableRows());
        readThreads = Optional.of(supervisor.pool("disk-read", DiskReads.THREADS));
        readThreads.ifPresent(diskReads::runOn);
        // One thread each for the write-back, the counters and the filter.
        Worker worker = supervisor.worker("store", 3);
        background = Optional.of(worker);
        database.writeBackOn(task -> worker.execute(() -> {
            task.run();
            filter.current().growIfFull();
        }));
        worker.retry(preload::scanRest);
        worker.retry(() -> {
            filter.complete();
            worker.repeat(FILTER_INTERVAL, filter::saveIfOutdated);
        });
        return this;
    }

    /** Returns the checks of this store's files. */
    public LiveFiles files() {
        return files;
    }

    /** Completes with a description when a read, a compaction or a check finds a damaged file. Listeners must not block. */
    public CompletionStage<String> damage() {
        return database.tables().damage();
    }

    /** Asks for the files to be verified soon, as an I/O error does. */
    public void suspect() {
        database.tables().suspect().set(true);
    }

    /** Returns whether a verification has been asked for since the last call. */
    public boolean pollSuspicion() {
        return database.tables().suspect().getAndSet(false);
    }

    /**
     * Reads all files of a store that is not open, and changes none. Blocks.
     *
     * @return a description of each damaged file; empty if the store is intact
     * @throws StoreException if there is no store of this version, or its files may not be read
     */
    public static List<String> verify(Path dir) {
        return verify(dir, table -> true, bytes -> {});
    }

    /**
     * Like {@link #verify(Path)}, but checks only the size of the table files that are not selected.
     *
     * @param pace see {@link LiveFiles#verify}
     */
    public static List<String> verify(Path dir, Predicate<Path> tables, IntConsumer pace) {
        try {
            return new DataDirectory(dir).inspect(StoreSettings.DEFAULT, tables, pace);
        } catch (IOException e) {
            throw new StoreException("cannot read the store in " + dir + " (" + e.getMessage() + ")", e);
        }
    }

    private static StoreIdentity readIdentity(Database database) {
        byte[] value = database.get(Family.META, Keys.IDENTITY);
        return Family.META.decode(Keys.IDENTITY, () -> StoreIdentity.of(value));
    }

    /** Applies injected disk faults to this store. Call this before the store is shared with other threads. */
    public RocksNodeStore withFaults(DiskFaults onDisk) {
        faults = onDisk;
        writes = new WritePath(database.dir(), onDisk.on(database), this::hasSpace);
        return this;
    }

    /** Whether a directory holds a store, opened or not. */
    public static boolean exists(Path dir) {
        return new DataDirectory(dir).holdsStore();
    }

    /**
     * Creates and opens a store. Blocks; durable on return.
     *
     * @param dir the data directory, which is created if missing
     * @throws StoreRejectedException if a store already exists, or the directory is in use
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
     * @throws StoreRejectedException if the store is missing, in use, or written by another version
     * @throws StoreDamagedException if opening it would lose data
     * @throws StoreException if the disk fails
     */
    public static RocksNodeStore open(Path dir, StoreSettings options) {
        return open(new DataDirectory(dir), options, OpenMode.READ_WRITE);
    }

    /** Like {@link #open(Path, StoreSettings)}, for reading a store with this known {@link #damage}. */
    public static RocksNodeStore openDamaged(Path dir, StoreSettings options, String damage) {
        RocksNodeStore store = open(new DataDirectory(dir), options, OpenMode.WITHOUT_COMPACTION);
        store.database.tables().damage().complete(damage);
        return store;
    }

    private static RocksNodeStore open(DataDirectory directory, StoreSettings options, OpenMode mode) {
        Database database = directory.open(options, mode);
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
     * @throws StoreRejectedException like {@link #open(Path, StoreSettings)}, or if cluster, shards or spread differ
     * @throws StoreException if the disk fails
     */
    public static RocksNodeStore open(Path dir, String cluster, ShardPlacement placement, StoreSettings options) {
        RocksNodeStore store = open(dir, options);
        try {
            DataDirectory.requireCluster(dir, store.identity, cluster, placement);
            return store;
        } catch (StoreRejectedException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Checks that the disk has enough space to open a store and accepts durable writes. Blocks.
     *
     * @throws StoreException if the check fails
     */
    public static void requireFreeSpace(Path dir, StoreSettings options) {
        new DataDirectory(dir).probeDisk(options.writeBufferBytes(), 0);
    }

    /**
     * Estimates the most disk space that a rebuild uses beside the store in a data directory, which need not open. The
     * table files of the new store take almost three times their final size while it compacts the snapshot. So do the
     * finished store and the {@link Salvage} copy together. Lists a directory.
     */
    public static long bytesForRebuild(Path dir, StoreSettings options) {
        return 3 * new DataDirectory(dir).diskBytes(".sst") + options.walBytesMax() + options.writeBufferBytes();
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
    public void commit(List<Commit> commits, List<IdempotencyRecord> records, long wallMillis) {
        database.requireOpen();
        if (commits.isEmpty() && records.isEmpty()) {
            return;
        }
        int registers =
                commits.stream().mapToInt(commit -> commit.registers().size()).sum();
        int capacity = registers * BYTES_PER_REGISTER + commits.size() * BYTES_PER_SHARD;
        CommitEncoder encoder = new CommitEncoder(new Batch(capacity), replicas);
        for (Commit commit : commits) {
            encoder.add(commit, shard(commit.shard()));
        }
        if (!records.isEmpty()) {
            encoder.add(idempotencyRecords, records, wallMillis);
        }
        Batch batch = encoder.finish();
        filter.commit(keys -> {
            commits.forEach(commit -> commit.registers().forEach(write -> {
                if (!write.after().isNone()) {
                    keys.add(write.key());
                }
            }));
            writes.write(batch);
        });
        encoder.written();
        cacheCounters(batch.changes());
        if (encoder.addsReplicas()) {
            database.copyMetadata();
        }
    }

    private void cacheCounters(ByteWriter changes) {
        byte[] bytes = changes.array();
        for (int at = 0; at < changes.size(); at = Change.end(bytes, at)) {
            if (Change.family(bytes, at) == Family.COUNTERS) {
                counters.put(bytes, at);
            }
        }
    }

    @Override
    public Optional<IdempotencyRecord> idempotencyRecord(String user, IdempotencyKey key) {
        return idempotencyRecords.find(user, key);
    }

    @Override
    public DiskReads diskReads() {
        return diskReads;
    }

    @Override
    public Duration oldestRead() {
        return database.tables().oldestRead();
    }

    @Override
    public List<String> possibleElements(Subject subject, List<String> elements) {
        return filter.current().possibleElements(subject, elements);
    }

    @Override
    public boolean lacksIdempotencyRecord(String user, IdempotencyKey key) {
        return idempotencyRecords.isDefinitelyAbsent(user, key);
    }

    @Override
    public IdempotencyPageFrame.Builder idempotencyRecords(ByteString from, int limit) {
        return idempotencyRecords.page(from, limit);
    }

    @Override
    public void sync() {
        writes.sync();
    }

    /** Returns whether the store accepts writes, based on the last attempt. */
    StoreHealth health() {
        return writes.health();
    }

    @Override
    public boolean needsReopen() {
        return writes.health() == StoreHealth.NEEDS_REOPEN;
    }

    /** All rows are still in memory, so a checkpoint makes the failed log unnecessary. */
    @Override
    public boolean resumeInPlace() {
        requireWorkingDisk(0);
        try {
            database.discardLog();
        } catch (IOException e) {
            LOG.debug("RocksDB cannot flush {} until it is reopened", database.dir(), e);
            return false;
        }
        writes.resume();
        return true;
    }

    /** Requires a readable log, and a successful durable write of as many bytes as its replay will flush. */
    @Override
    public void requireReopenable() {
        database.tables().requireIntact();
        requireWorkingDisk(unflushedBytes());
        DataDirectory.requireNone(verify(database.dir().getParent(), table -> false, bytes -> {}));
    }

    private void requireWorkingDisk(long bytesWritten) {
        faults.requireReopenable();
        directory.probeDisk(Math.max(writeBufferBytes, unflushedBytes()), bytesWritten);
    }

    /** Writes the identity row again, which changes no data. */
    @Override
    public void probe() {
        writes.write(new Batch().putMeta(Keys.IDENTITY, identity.toBytes()));
    }

    @Override
    public List<ElementRow> elementRows(Optional<ElementRow> after, int limit) {
        return elementRows(new byte[0], Keys.BEYOND_ELEMENTS, after, limit, Keys::elementRow);
    }

    @Override
    public List<ElementRow> elementRows(String element, Relation relation, Optional<ElementRow> after, int limit) {
        byte[] list = Keys.elementList(Keys.buffer(), element, relation).toBytes();
        return elementRows(
                list,
                Keys.after(list),
                after,
                limit,
                key -> Keys.elementRow(element, relation, new ByteReader(key, list.length)));
    }

    private List<ElementRow> elementRows(
            byte[] first, byte[] end, Optional<ElementRow> after, int limit, Function<byte[], ElementRow> decoder) {
        byte[] from =
                after.map(row -> Keys.next(Keys.elementRow(Keys.buffer(), row))).orElse(first);
        List<ElementRow> rows = new ArrayList<>();
        database.scanKeys(Family.ELEMENTS, from, end, key -> {
            damage.decodeOrSkip(Family.ELEMENTS, key, () -> decoder.apply(key)).ifPresent(rows::add);
            return rows.size() < limit;
        });
        return rows;
    }

    @Override
    public MemberTable members() {
        return DataDirectory.decodeMembers(database.get(Family.META, Keys.MEMBER_TABLE));
    }

    @Override
    public void saveMembers(MemberTable members) {
        saveMeta(Keys.MEMBER_TABLE, Canonical.MEMBER_TABLE.encode(members));
    }

    /** Returns the setting {@code reactions} that gives the stored kinds their meaning; empty if none is saved. */
    public String reactions() {
        return DataDirectory.decodeReactions(database.get(Family.META, Keys.REACTIONS));
    }

    /** Replaces {@link #reactions}; durable on return. */
    public void saveReactions(String setting) {
        saveMeta(Keys.REACTIONS, Ids.utf8(setting));
    }

    private void saveMeta(byte[] key, byte[] value) {
        writes.write(new Batch().putMeta(key, value));
        writes.sync();
        database.copyMetadata();
    }

    /**
     * Reassigns this store to another replica of the same node; durable on return. Reopen the store before using it.
     *
     * @param members the member table of that replica
     */
    public void reassignTo(ReplicaId replica, MemberTable members) {
        Batch batch = new Batch();
        batch.putMeta(Keys.IDENTITY, new StoreIdentity(identity.cluster(), identity.placement(), replica).toBytes());
        batch.putMeta(Keys.MEMBER_TABLE, Canonical.MEMBER_TABLE.encode(members));
        writes.write(batch);
        try {
            // DataDirectory.identity does not read the log.
            database.flush();
        } catch (IOException e) {
            throw new StoreException("cannot write to " + database.dir() + " (" + e.getMessage() + ")", e);
        }
    }

    /**
     * Copies this store while it is in use. The copy contains all earlier commits and a prefix of the concurrent ones.
     * On the same file system it shares files with the store, so it needs little time and space. Blocks, and
     * {@link #close} waits for it. The copy is not durable on return.
     *
     * @param to a directory that does not exist; its parent must exist
     * @throws StoreException if this store is not writable or the disk fails, in which case the copy is unusable
     * @throws IllegalStateException if this store is closed
     */
    public void checkpoint(Path to) {
        if (writes.health() != StoreHealth.WRITABLE) {
            throw new StoreException("the store is not accepting writes: retry once it has recovered", null);
        }
        try {
            database.copyTo(to);
        } catch (IOException e) {
            throw new StoreException("cannot copy the store to " + to + " (" + e.getMessage() + ")", e);
        }
    }

    /**
     * Moves all commits from the log into table files, and writes the other files again, which repairs any damage to them.
     * Does nothing while the store is failing or short of space. Blocks.
     *
     * @throws StoreException if the disk fails
     */
    public void flush() {
        if (writes.health() == StoreHealth.WRITABLE
                && hasSpace()
                && !database.tables().damage().isDone()) {
            try {
                database.flush();
            } catch (IOException e) {
                throw writes.failed(e);
            }
        }
    }

    /** Deletes expired idempotency records, which otherwise happens only with the first new record of a day. Blocks. */
    public void expireIdempotencyRecords(long wallMillis) {
        Batch batch = new Batch();
        idempotencyRecords.expire(batch, wallMillis);
        writes.write(batch);
    }

    /**
     * Rewrites all files of the store, so that none contains a row that was deleted before the call. Commits continue
     * in the meantime. Blocks.
     *
     * @throws StoreException if the disk fails, or has less free space than the store occupies
     * @throws IllegalStateException if the store is closed before or during the call
     */
    public void rewriteFiles() throws InterruptedException {
        database.tables().requireIntact();
        // A compaction that fills the disk would stop all writes.
        if (database.dir().toFile().getUsableSpace() < diskBytes()) {
            throw new StoreException(
                    "the disk has less free space than the store occupies, so its files cannot be rewritten: free some space",
                    null);
        }
        try {
            database.rewriteFiles();
            filter.rebuild();
        } catch (IOException e) {
            database.requireOpen();
            throw new StoreException("cannot rewrite the files in " + database.dir() + " (" + e.getMessage() + ")", e);
        }
    }

    /** Returns the approximate size of the delta log on disk and in memory. Trimmed deltas count until compacted. */
    public long logBytes() {
        return database.tables().property(Family.LOG, "rocksdb.live-sst-files-size")
                + database.unflushedBytes(Family.LOG);
    }

    /**
     * The store's size and background work.
     *
     * @throws StoreException if the store cannot be read
     * @throws IllegalStateException if the store is closed
     */
    public StoreLoad load() {
        Tables tables = database.tables();
        SortedMap<String, StoreLoad.FamilyLoad> families = new TreeMap<>();
        for (Family family : Family.values()) {
            families.put(
                    family.label(),
                    new StoreLoad.FamilyLoad(
                            tables.property(family, "rocksdb.live-sst-files-size"), tables.estimatedRows(family)));
        }
        return new StoreLoad(
                logBytes(),
                unflushedBytes(),
                // All families share one cache.
                tables.property(Family.REGISTERS, "rocksdb.block-cache-usage"),
                sum("rocksdb.estimate-pending-compaction-bytes"),
                tables.property(Family.REGISTERS, "rocksdb.num-running-compactions"),
                tables.property(Family.REGISTERS, "rocksdb.num-running-flushes"),
                tables.property(Family.REGISTERS, "rocksdb.is-write-stopped") != 0,
                tables.reads(),
                tables.count(TickerType.LAST_LEVEL_READ_COUNT, TickerType.NON_LAST_LEVEL_READ_COUNT),
                tables.count(TickerType.BLOCK_CACHE_HIT),
                tables.count(TickerType.BLOCK_CACHE_ADD),
                database.writtenRows(),
                families);
    }

    private long unflushedBytes() {
        return Stream.of(Family.values()).mapToLong(database::unflushedBytes).sum();
    }

    private long sum(String property) {
        long sum = 0;
        for (Family family : Family.values()) {
            sum += database.tables().property(family, property);
        }
        return sum;
    }

    /** The approximate size of the store on disk, including the WAL. */
    public long diskBytes() {
        return directory.diskBytes();
    }

    /** Aborts scans and waits for other reads and writes. Flushes the commits if the store is still writable. */
    @Override
    public void close() {
        background.ifPresent(Worker::cancel);
        try {
            files.checkSizes();
        } catch (IOException | IllegalStateException | StoreException e) {
            LOG.debug("Closing {} without a last check of its files", database.dir(), e);
        }
        database.close(writes.health() == StoreHealth.WRITABLE);
        readThreads.ifPresent(ExecutorService::shutdown);
        filter.awaitIdle();
    }

    /**
     * RocksDB's estimates of a store's size and background work.
     *
     * @param logBytes the delta log on disk and in memory; trimmed deltas count until they are compacted
     * @param memtableBytes rows that are not in table files yet
     * @param pendingCompactionBytes data that compaction must rewrite
     * @param writeStopped whether writes are stalled until compaction catches up
     * @param reads lookups and scans since the store was opened
     * @param fileReads reads from table files since then, including those of compactions
     * @param blockHits blocks that were found in the block cache since then
     * @param blockMisses blocks that were read into it
     * @param writtenRows rows written or deleted since the store was opened
     * @param families statistics by column family name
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
            long fileReads,
            long blockHits,
            long blockMisses,
            long writtenRows,
            SortedMap<String, FamilyLoad> families) {
        // The planning figures of docs/how-to/operate/sizing.md, in stored registers and counters.
        private static final long COMPARED_PER_SECOND = 5_000;
        private static final long AUDITED_PER_SECOND = 1_000;
        private static final long LOOKED_UP_PER_SECOND = 50;
        private static final long LOOKED_UP_MAX = 1_000_000;

        /** Returns the time to allow for an anti-entropy pass over a store of this size. */
        public Duration antiEntropyPass() {
            return Duration.ofSeconds(stored() / COMPARED_PER_SECOND);
        }

        /** Returns the time to allow for its background audit. */
        public Duration auditPass() {
            return Duration.ofSeconds(
                    stored() / AUDITED_PER_SECOND + Math.min(stored(), LOOKED_UP_MAX) / LOOKED_UP_PER_SECOND);
        }

        /** Returns the fraction of the element index that this audit checks, because each row needs a random read. */
        public double auditSample() {
            return LOOKED_UP_MAX / (double) Math.max(stored(), LOOKED_UP_MAX);
        }

        private long stored() {
            return families.get(Family.REGISTERS.label()).rows()
                    + families.get(Family.COUNTERS.label()).rows();
        }

        /**
         * One column family.
         *
         * @param tableBytes the size of its live table files
         * @param rows the approximate number of its rows
         */
        public record FamilyLoad(long tableBytes, long rows) {}
    }
}
