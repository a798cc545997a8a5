package dev.likewise.node.runtime.store;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.Holder;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Statistics;
import org.rocksdb.Status;
import org.rocksdb.TickerType;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB instance behind a {@link CloseGuard}. It runs without RocksDB's own write-ahead log, so a write is durable
 * only after a flush; see {@link Database}. Thread-safe. After {@link #close}, all methods throw
 * {@link IllegalStateException}.
 */
final class Tables implements AutoCloseable {

    static {
        // Some classes of RocksDB do not load the native library themselves.
        RocksDB.loadLibrary();
    }

    /** How a database is opened. */
    enum OpenMode {
        /** Creates a missing database or column family. */
        CREATE,
        /** As {@link #CREATE}, for a copy that must take little space. Compresses new files as much as old ones. */
        CREATE_COMPACT,
        READ_WRITE,
        /** For a damaged database, in which a compaction would fail and make all flushes fail. */
        WITHOUT_COMPACTION,
        /** Changes no file, and does not lock the database. */
        READ_ONLY
    }

    private static final long SCAN_READAHEAD_BYTES = 256 << 10;

    /** Enough for a few hundred rows, so that a page of a snapshot needs one read from each table at most. */
    private static final long PAGE_READAHEAD_BYTES = 32 << 10;

    private final Path dir;
    private final Statistics statistics;
    private final NativeStack natives;
    private final RocksDB rocks;
    private final Map<Family, ColumnFamilyHandle> handles;
    private final Map<Family, Integer> familyIds = new EnumMap<>(Family.class);
    private final ReadOptions readOptions;
    /** Reads table files only. */
    private final ReadOptions flushed;

    private final WriteOptions writeOptions;
    /** Closing cancels a manual compaction, because it may run for an hour. */
    private final CompactRangeOptions compaction;

    private final CloseGuard guard = new CloseGuard();
    private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();
    private final PendingReads pending = new PendingReads();
    private final LongAdder reads = new LongAdder();
    private final CompletableFuture<String> damage = new CompletableFuture<>();
    private final AtomicBoolean suspect = new AtomicBoolean();

    private Tables(
            Path dir,
            Statistics statistics,
            NativeStack natives,
            RocksDB rocks,
            Map<Family, ColumnFamilyHandle> handles) {
        this.dir = dir;
        this.statistics = statistics;
        this.natives = natives;
        this.rocks = rocks;
        this.handles = handles;
        handles.forEach((family, handle) -> familyIds.put(family, handle.getID()));
        this.readOptions = natives.add(new ReadOptions());
        this.flushed = natives.add(new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER));
        this.writeOptions = natives.add(new WriteOptions().setDisableWAL(true));
        this.compaction = natives.add(new CompactRangeOptions())
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    }

    /**
     * Opens the database in a directory.
     *
     * @throws StoreDamagedException if a file is missing or corrupt
     */
    static Tables open(Path dir, StoreSettings options, OpenMode mode) throws IOException {
        NativeStack natives = new NativeStack();
        try {
            Tuning tuning = new Tuning(natives, options);
            List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
            for (Family family : Family.values()) {
                ColumnFamilyOptions tuned =
                        mode == OpenMode.CREATE_COMPACT ? tuning.compact(family) : tuning.family(family);
                descriptors.add(new ColumnFamilyDescriptor(
                        family.diskName(), tuned.setDisableAutoCompactions(mode == OpenMode.WITHOUT_COMPACTION)));
            }
            // RocksDB requires its default column family, which stays empty.
            descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, tuning.family(Family.META)));
            List<ColumnFamilyHandle> opened = new ArrayList<>();
            RocksDB rocks = mode == OpenMode.READ_ONLY
                    ? RocksDB.openReadOnly(tuning.readOnlyDatabase(), dir.toString(), descriptors, opened)
                    : RocksDB.open(
                            tuning.database(mode == OpenMode.CREATE || mode == OpenMode.CREATE_COMPACT),
                            dir.toString(),
                            descriptors,
                            opened);
            natives.add(rocks);
            opened.forEach(natives::add);
            Map<Family, ColumnFamilyHandle> handles = new EnumMap<>(Family.class);
            Iterator<ColumnFamilyHandle> next = opened.iterator();
            for (Family family : Family.values()) {
                handles.put(family, next.next());
            }
            return new Tables(dir, tuning.statistics(), natives, rocks, handles);
        } catch (RocksDBException e) {
            natives.close();
            // In the other modes, an I/O error may come from a write.
            if (mode == OpenMode.READ_ONLY ? isDamage(e) : isCorruption(e)) {
                throw new StoreDamagedException(dir + " cannot be opened (" + e.getMessage() + ")", e);
            }
            throw failure(e);
        } catch (RuntimeException e) {
            natives.close();
            throw e;
        }
    }

    /** Converts an error of RocksDB, which recovers by itself from a full disk. */
    static IOException failure(RocksDBException e) {
        Status status = e.getStatus();
        boolean noSpace = status != null
                && status.getCode() == Status.Code.IOError
                && status.getSubCode() == Status.SubCode.NoSpace;
        return noSpace ? new DiskFullException(e) : new IOException(e.getMessage(), e);
    }

    private static boolean isCorruption(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    }

    /** Whether a read has failed because of a file's content or absence, and not for lack of permissions or resources. */
    static boolean isDamage(RocksDBException e) {
        return (e.getStatus() != null && e.getStatus().getCode() != Status.Code.IOError)
                || String.valueOf(e.getMessage()).matches("(?s).*(No such file or directory|Input/output error).*");
    }

    /** Completes with a description when a file is first found to be damaged. */
    CompletableFuture<String> damage() {
        return damage;
    }

    /** Throws {@link StoreDamagedException} if damage has been found. */
    void requireIntact() {
        if (damage.isDone()) {
            throw new StoreDamagedException(damage.join(), null);
        }
    }

    /** Set by an error that only a verification of the files can tell from damage. */
    AtomicBoolean suspect() {
        return suspect;
    }

    private void record(RocksDBException e) {
        if (isCorruption(e)) {
            damage.complete(e.getMessage());
        } else if (isDamage(e)) {
            suspect.set(true);
        }
    }

    Path dir() {
        return dir;
    }

    boolean isOpen() {
        return guard.isOpen();
    }

    void requireOpen() {
        guard.check();
    }

    private interface Read<T> {
        T run() throws RocksDBException;
    }

    private <T> T read(Family family, Read<T> read) {
        guard.enter();
        try {
            return read.run();
        } catch (RocksDBException e) {
            throw unreadable(family, e);
        } finally {
            guard.leave();
        }
    }

    private <T> T readDisk(Family family, Read<T> read) {
        try (PendingReads.Reader reader = pending.open()) {
            reader.begin();
            return read(family, read);
        }
    }

    private StoreException unreadable(Family family, RocksDBException e) {
        record(e);
        String message = "cannot read " + family.label() + " in " + dir + " (" + e.getMessage() + ")";
        return isDamage(e)
                ? new StoreDamagedException(message, e)
                : new StoreException(message + ": check the disk", e);
    }

    private interface Update {
        void run() throws RocksDBException;
    }

    private void update(Update update) throws IOException {
        guard.enter();
        try {
            update.run();
        } catch (RocksDBException e) {
            record(e);
            throw failure(e);
        } finally {
            guard.leave();
        }
    }

    /** Returns a row's value, or null if there is no such row. */
    byte[] get(Family family, byte[] key) {
        return get(family, key, readOptions);
    }

    /** Like {@link #get(Family, byte[])}, but ignores the writes since the last completed flush. */
    byte[] getFlushed(Family family, byte[] key) {
        return get(family, key, flushed);
    }

    private byte[] get(Family family, byte[] key, ReadOptions options) {
        reads.increment();
        return readDisk(family, () -> rocks.get(handles.get(family), options, key));
    }

    /** Reads one row from memory only; never waits for the disk. */
    Lookup peek(Family family, byte[] key) {
        reads.increment();
        return read(family, () -> {
            // A get that may not read the disk would report a miss with an exception, which takes 20 µs.
            Holder<byte[]> value = new Holder<>();
            if (!rocks.keyMayExist(handles.get(family), readOptions, key, value)) {
                return Lookup.ABSENT;
            }
            // RocksDB reports some misses as an empty value.
            return value.getValue() == null || value.getValue().length == 0
                    ? Lookup.UNKNOWN
                    : Lookup.of(value.getValue());
        });
    }

    /**
     * Opens a cursor on the current rows, without I/O. The caller must close it on the same thread.
     *
     * @param bypassCache for one long scan, which reads far ahead and keeps its blocks out of the block cache
     */
    Cursor cursor(Family family, RowCursor.Range range, boolean bypassCache) {
        return new Cursor(
                family,
                range,
                () -> new ReadOptions()
                        .setFillCache(!bypassCache)
                        .setReadaheadSize(bypassCache ? SCAN_READAHEAD_BYTES : 0));
    }

    /** An iterator of RocksDB, which stays inside the guard until it is closed. */
    final class Cursor implements RowCursor, AutoCloseable {

        private final Family family;
        private final boolean descending;
        private final PendingReads.Reader reader;
        private final NativeStack owned = new NativeStack();
        private final RocksIterator rows;
        private final byte[] keyBuffer = new byte[2 * Keys.CAPACITY];
        private byte[] key;

        private Cursor(Family family, RowCursor.Range range, Supplier<ReadOptions> options) {
            this.family = family;
            this.descending = range.descending();
            guard.enter();
            reads.increment();
            this.rows = owned.add(rocks.newIterator(
                    handles.get(family),
                    owned.add(options.get())
                            .setIterateLowerBound(owned.add(new Slice(range.from())))
                            .setIterateUpperBound(owned.add(new Slice(range.to())))));
            this.reader = pending.open();
        }

        @Override
        public void seek(byte[] target) {
            reader.begin();
            if (descending) {
                rows.seekForPrev(target);
            } else {
                rows.seek(target);
            }
            moved();
            if (descending && Arrays.equals(key, target)) {
                next();
            }
        }

        @Override
        public void next() {
            reader.begin();
            if (descending) {
                rows.prev();
            } else {
                rows.next();
            }
            moved();
        }

        /** Allocating an array in native code costs more than copying it here. */
        private byte[] readKey() {
            int length = rows.key(keyBuffer);
            return length <= keyBuffer.length ? Arrays.copyOf(keyBuffer, length) : rows.key();
        }

        private void moved() {
            reader.end();
            key = rows.isValid() ? readKey() : null;
            if (key == null) {
                try {
                    rows.status();
                } catch (RocksDBException e) {
                    throw unreadable(family, e);
                }
            }
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return rows.value();
        }

        @Override
        public void close() {
            reader.close();
            owned.close();
            guard.leave();
        }
    }

    /** Takes a snapshot of all rows. The caller must close it. */
    Snapshot snapshot() {
        return read(Family.META, () -> {
            Snapshot snapshot = new Snapshot(rocks.getSnapshot());
            snapshots.add(snapshot);
            return snapshot;
        });
    }

    /**
     * A snapshot of RocksDB, which must not be used after it is closed. It is read in pages, each of which seeks in all
     * sorted runs. Without the block cache, each page would read their indexes and current blocks from the disk again.
     */
    final class Snapshot implements AutoCloseable {

        private final org.rocksdb.Snapshot snapshot;
        private final ReadOptions options;

        private Snapshot(org.rocksdb.Snapshot snapshot) {
            this.snapshot = snapshot;
            this.options = new ReadOptions().setSnapshot(snapshot);
        }

        byte[] get(Family family, byte[] key) {
            return Tables.this.get(family, key, options);
        }

        Cursor cursor(Family family, RowCursor.Range range) {
            return new Cursor(family, range, () -> new ReadOptions(options).setReadaheadSize(PAGE_READAHEAD_BYTES));
        }

        /** Has no effect if the snapshot or the tables are already closed. */
        @Override
        public void close() {
            ifOpen(() -> {
                if (snapshots.remove(this)) {
                    release();
                }
            });
        }

        private void release() {
            options.close();
            rocks.releaseSnapshot(snapshot);
            snapshot.close();
        }
    }

    private void ifOpen(Runnable action) {
        try {
            guard.enter();
        } catch (IllegalStateException closed) {
            return;
        }
        try {
            action.run();
        } finally {
            guard.leave();
        }
    }

    /** Returns an empty batch for {@link #write}. */
    NativeBatch newBatch(int capacity) {
        return new NativeBatch(familyIds::get, capacity);
    }

    /** Writes a batch to the memtables atomically. Blocks while flushes or compactions are too far behind. */
    void write(NativeBatch batch) throws IOException {
        update(() -> {
            try (WriteBatch rows = new WriteBatch(batch.toBytes())) {
                rocks.write(writeOptions, rows);
            }
        });
    }

    void write(Batch changes) throws IOException {
        NativeBatch batch = newBatch(changes.changes().size());
        batch.add(changes);
        write(batch);
    }

    /** Flushes the memtables of all families atomically, and optionally waits until that is durable. */
    void flush(boolean wait) throws IOException {
        update(() -> {
            try (FlushOptions options = new FlushOptions().setWaitForFlush(wait).setAllowWriteStall(true)) {
                rocks.flush(options, List.copyOf(handles.values()));
            }
        });
    }

    /** Rewrites all table files, which drops the deleted rows that no snapshot can see. */
    void compact() throws IOException {
        update(() -> {
            for (ColumnFamilyHandle family : handles.values()) {
                rocks.compactRange(family, null, null, compaction);
            }
        });
    }

    /** Makes all running and future calls of {@link #compact} fail. */
    void cancelCompaction() {
        ifOpen(() -> compaction.setCanceled(true));
    }

    /** See {@link Database#copyTo}. */
    void copyTo(Path to) throws IOException {
        update(() -> {
            try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
                checkpoint.createCheckpoint(to.toString());
            }
        });
    }

    /** Returns the approximate size of a key range in bytes, in table files and memtables. */
    long approximateBytes(Family family, RowCursor.Range keys) {
        return readDisk(family, () -> {
            try (Slice first = new Slice(keys.from());
                    Slice end = new Slice(keys.to())) {
                Range range = new Range(first, end);
                long files = rocks.getApproximateSizes(
                                handles.get(family), List.of(range), SizeApproximationFlag.INCLUDE_FILES)[0];
                return files + rocks.getApproximateMemTableStats(handles.get(family), range).size;
            }
        });
    }

    /** Returns the table files that the database needs. */
    List<TableFile> files() {
        return files(table -> true);
    }

    /** Returns the table files of one family. */
    List<TableFile> files(Family family) {
        return files(table -> Arrays.equals(table.columnFamilyName(), family.diskName()));
    }

    private List<TableFile> files(Predicate<LiveFileMetaData> selected) {
        return read(
                Family.META,
                () -> rocks.getLiveFilesMetaData().stream()
                        .filter(selected)
                        .map(table -> new TableFile(
                                dir.resolve(Path.of(table.fileName()).getFileName()),
                                table.size(),
                                ByteBuffer.wrap(table.fileChecksum()).getInt()))
                        .toList());
    }

    /**
     * Visits the keys that one table file has a value for. Closing aborts the scan.
     *
     * @return false if a compaction has removed the file
     */
    boolean scanKeys(Family family, TableFile table, Consumer<byte[]> visitor) {
        return read(family, () -> {
            try (NativeStack owned = new NativeStack()) {
                SstFileReader reader = owned.add(new SstFileReader(owned.add(new Options())));
                reader.open(table.path().toString());
                SstFileReaderIterator rows = owned.add(reader.newIterator(
                        owned.add(new ReadOptions()).setFillCache(false).setReadaheadSize(SCAN_READAHEAD_BYTES)));
                for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                    guard.check();
                    visitor.accept(rows.key());
                }
                rows.status();
                return true;
            } catch (RocksDBException e) {
                if (files().contains(table)) {
                    throw e;
                }
                return false;
            }
        });
    }

    /** Returns the names of the manifest and {@code CURRENT}, each with its minimum size in bytes. */
    SortedMap<String, Long> manifestFiles() {
        return read(Family.META, () -> {
            SortedMap<String, Long> files = new TreeMap<>(Map.of("CURRENT", (long) "MANIFEST-000000\n".length()));
            RocksDB.LiveFiles live = rocks.getLiveFiles(false);
            live.files.stream()
                    .filter(file -> file.contains("MANIFEST"))
                    .forEach(file -> files.put(Path.of(file).getFileName().toString(), live.manifestFileSize));
            return files;
        });
    }

    /** A numeric property of a family, see {@code DB::Properties} in RocksDB. */
    long property(Family family, String name) {
        return read(family, () -> rocks.getLongProperty(handles.get(family), name));
    }

    long estimatedRows(Family family) {
        return property(family, "rocksdb.estimate-num-keys");
    }

    /** Returns the number of lookups and scans since the tables were opened. */
    long reads() {
        return reads.sum();
    }

    /** See {@link PendingReads#oldest}. */
    Duration oldestRead() {
        return pending.oldest();
    }

    /** Returns the sum of some of RocksDB's counters. */
    long count(TickerType... tickers) {
        return read(
                Family.META,
                () -> Stream.of(tickers).mapToLong(statistics::getTickerCount).sum());
    }

    /** Waits until all threads have left native code, then frees everything without flushing. Idempotent. */
    @Override
    public void close() {
        cancelCompaction();
        if (guard.shut()) {
            snapshots.forEach(Snapshot::release);
            snapshots.clear();
            natives.close();
        }
    }

    /**
     * Counts the threads in native code, so that no native object is freed while in use. Reading during or after
     * {@code close()} crashes RocksDB with a segmentation fault (RocksDB issue 5234). Any number of threads may be
     * inside at once, but none can enter after {@link #shut}.
     */
    static final class CloseGuard {
        private static final int SHUT = 1 << 31;

        private final AtomicInteger inside = new AtomicInteger();

        /**
         * Enters. After a successful call, the same thread must call {@link #leave}.
         *
         * @throws IllegalStateException if the guard is shut
         */
        void enter() {
            if (inside.incrementAndGet() < 0) {
                leave();
                throw closed();
            }
        }

        void leave() {
            if (inside.decrementAndGet() == SHUT) {
                synchronized (this) {
                    notifyAll();
                }
            }
        }

        boolean isOpen() {
            return inside.get() >= 0;
        }

        /**
         * Long scans call this regularly, so that they do not delay closing.
         *
         * @throws IllegalStateException if the guard is shut; the caller must leave
         */
        void check() {
            if (!isOpen()) {
                throw closed();
            }
        }

        /**
         * Rejects new threads and waits until all others have left. The caller must not be inside.
         *
         * @return whether this call shut the guard
         */
        boolean shut() {
            boolean first = inside.getAndUpdate(n -> n | SHUT) >= 0;
            awaitEmpty();
            return first;
        }

        private synchronized void awaitEmpty() {
            boolean interrupted = false;
            while (inside.get() != SHUT) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }

        private static IllegalStateException closed() {
            return new IllegalStateException("the store is closed");
        }
    }

    /**
     * Closes native objects in reverse order of creation, so that each is closed before the objects it depends on.
     * RocksDB's objects have no finalizers. Not thread-safe.
     */
    static final class NativeStack implements AutoCloseable {

        private final Deque<AbstractNativeReference> objects = new ArrayDeque<>();

        /** Registers an object to be closed by {@link #close}. */
        <T extends AbstractNativeReference> T add(T object) {
            objects.push(object);
            return object;
        }

        @Override
        public void close() {
            while (!objects.isEmpty()) {
                objects.pop().close();
            }
        }
    }
}
