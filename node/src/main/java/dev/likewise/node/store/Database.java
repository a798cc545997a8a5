package dev.likewise.node.store;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.node.store.WritePath.Wal;
import dev.likewise.replication.store.StoreException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB behind a {@link CloseGuard}: rows of bytes in families. All methods may be called from any thread; after
 * {@link #close} all throw {@link IllegalStateException}.
 */
final class Database implements Wal, AutoCloseable {
    /** Visits one row and returns whether the scan continues. */
    interface RowVisitor {
        boolean visit(byte[] key, byte[] value);
    }

    private static final Logger LOG = LoggerFactory.getLogger(Database.class);

    /** With fewer bytes than this in memtables, reading the WAL again takes less time than a flush. */
    private static final long FLUSHED_AT_CLOSE_BYTES = 1L << 20;

    /** Includes memtables that are being flushed. */
    private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";

    static {
        // Some classes of RocksDB do not load the native library themselves.
        RocksDB.loadLibrary();
    }

    private final Path dir;
    private final NativeStack natives;
    private final RocksDB rocks;
    private final Map<Family, ColumnFamilyHandle> handles;
    private final ReadOptions readOptions;
    /** Reads memtables and the block cache only. */
    private final ReadOptions inMemory;

    private final WriteOptions writeOptions;
    private final CloseGuard guard = new CloseGuard();
    private final Set<Pin> pins = ConcurrentHashMap.newKeySet();
    private final LongAdder reads = new LongAdder();

    /** For {@link #rewriteFiles}. Closing cancels it, because it may run for an hour. */
    private final CompactRangeOptions rewriting;

    private Database(Path dir, NativeStack natives, RocksDB rocks, Map<Family, ColumnFamilyHandle> handles) {
        this.dir = dir;
        this.natives = natives;
        this.rocks = rocks;
        this.handles = handles;
        this.readOptions = natives.add(new ReadOptions());
        this.inMemory = natives.add(new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER));
        this.writeOptions = natives.add(new WriteOptions());
        this.rewriting = natives.add(new CompactRangeOptions())
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    }

    /**
     * Opens the database in a directory.
     *
     * @param create whether to make what is missing; otherwise that is an error
     */
    static Database open(Path dir, StoreSettings options, boolean create) throws RocksDBException {
        NativeStack natives = new NativeStack();
        try {
            Tuning tuning = new Tuning(natives, options);
            List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
            for (Family family : Family.values()) {
                descriptors.add(new ColumnFamilyDescriptor(family.diskName(), tuning.family(family)));
            }
            // RocksDB insists on its default family; it stays empty.
            descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, tuning.family(Family.META)));
            List<ColumnFamilyHandle> opened = new ArrayList<>();
            RocksDB rocks = RocksDB.open(tuning.database(create), dir.toString(), descriptors, opened);
            natives.add(rocks);
            opened.forEach(natives::add);
            Map<Family, ColumnFamilyHandle> handles = new EnumMap<>(Family.class);
            Iterator<ColumnFamilyHandle> next = opened.iterator();
            for (Family family : Family.values()) {
                handles.put(family, next.next());
            }
            return new Database(dir, natives, rocks, handles);
        } catch (RocksDBException | RuntimeException e) {
            natives.close();
            throw e;
        }
    }

    Path dir() {
        return dir;
    }

    /** Throws {@link IllegalStateException} if the database is closed. For callers that may answer without a read. */
    void requireOpen() {
        guard.check();
    }

    /** The family's number in a write batch. */
    int familyNumber(Family family) {
        guard.enter();
        try {
            return handles.get(family).getID();
        } finally {
            guard.leave();
        }
    }

    /** One row's value, null if there is no such row. */
    byte[] get(Family family, byte[] key) {
        guard.enter();
        try {
            reads.increment();
            return rocks.get(handles.get(family), readOptions, key);
        } catch (RocksDBException e) {
            throw unreadable(family, e);
        } finally {
            guard.leave();
        }
    }

    /** Reads one row from memory only; never waits for the disk. */
    Peek peek(Family family, byte[] key) {
        guard.enter();
        try {
            reads.increment();
            byte[] value = rocks.get(handles.get(family), inMemory, key);
            return value == null ? Peek.NOTHING : new Peek(true, value);
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return Peek.UNKNOWN;
            }
            throw unreadable(family, e);
        } finally {
            guard.leave();
        }
    }

    /**
     * The result of a read from memory.
     *
     * @param isKnown false if only the disk has the answer
     * @param value the row's value, {@code null} if there is none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Peek(boolean isKnown, byte[] value) {
        private static final Peek NOTHING = new Peek(true, null);
        private static final Peek UNKNOWN = new Peek(false, null);
    }

    /**
     * Visits the rows of a range in order, as they were at the start of the call. Closing the database ends the visit
     * with an {@link IllegalStateException}; the visitor must not close it itself.
     *
     * @param from the first key
     * @param to the first key not to be visited
     * @param once whether the blocks read are not worth caching
     */
    void scan(Family family, byte[] from, byte[] to, boolean once, RowVisitor visitor) {
        guard.enter();
        try (ReadOptions options = new ReadOptions().setFillCache(!once)) {
            scan(family, from, to, options, visitor);
        } finally {
            guard.leave();
        }
    }

    /** As {@link #scan}, from the last row before {@code to} down to {@code from}. */
    void scanBackwards(Family family, byte[] from, byte[] to, RowVisitor visitor) {
        guard.enter();
        reads.increment();
        try (Slice lower = new Slice(from);
                Slice upper = new Slice(to);
                ReadOptions options =
                        new ReadOptions().setIterateLowerBound(lower).setIterateUpperBound(upper);
                RocksIterator rows = rocks.newIterator(handles.get(family), options)) {
            for (rows.seekToLast(); rows.isValid() && visitor.visit(rows.key(), rows.value()); rows.prev()) {
                guard.check();
            }
            rows.status();
        } catch (RocksDBException e) {
            throw unreadable(family, e);
        } finally {
            guard.leave();
        }
    }

    /** The caller must have entered the guard. */
    private void scan(Family family, byte[] from, byte[] to, ReadOptions options, RowVisitor visitor) {
        reads.increment();
        // Keep this order: the iterator refers to the bound and must be closed first.
        try (Slice bound = new Slice(to);
                RocksIterator rows = rocks.newIterator(handles.get(family), options.setIterateUpperBound(bound))) {
            for (rows.seek(from); rows.isValid() && visitor.visit(rows.key(), rows.value()); rows.next()) {
                guard.check();
            }
            rows.status();
        } catch (RocksDBException e) {
            throw unreadable(family, e);
        }
    }

    /** About how many bytes a range of rows takes, in table files and in memory. */
    long approximateBytes(Family family, byte[] from, byte[] to) {
        guard.enter();
        try (Slice first = new Slice(from);
                Slice end = new Slice(to)) {
            Range range = new Range(first, end);
            long files = rocks.getApproximateSizes(
                            handles.get(family), List.of(range), SizeApproximationFlag.INCLUDE_FILES)[0];
            return files + rocks.getApproximateMemTableStats(handles.get(family), range).size;
        } finally {
            guard.leave();
        }
    }

    /** Takes a snapshot of all rows. The caller must close it. */
    Pin pin() {
        guard.enter();
        try {
            Pin pin = new Pin(rocks.getSnapshot());
            pins.add(pin);
            return pin;
        } finally {
            guard.leave();
        }
    }

    /** All rows as they were at one moment. Any thread, one at a time. */
    final class Pin implements AutoCloseable {
        private final Snapshot snapshot;
        private final ReadOptions options;
        private final CountDownLatch released = new CountDownLatch(1);
        private boolean open = true;

        private Pin(Snapshot snapshot) {
            this.snapshot = snapshot;
            this.options = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
        }

        byte[] get(Family family, byte[] key) {
            enter();
            try {
                reads.increment();
                return rocks.get(handles.get(family), options, key);
            } catch (RocksDBException e) {
                throw unreadable(family, e);
            } finally {
                guard.leave();
            }
        }

        void scan(Family family, byte[] from, byte[] to, RowVisitor visitor) {
            enter();
            try (ReadOptions bounded = new ReadOptions(options)) {
                Database.this.scan(family, from, to, bounded, visitor);
            } finally {
                guard.leave();
            }
        }

        /** As {@link Database#requireOpen}, for this pin. */
        void requireOpen() {
            enter();
            guard.leave();
        }

        private void enter() {
            guard.enter();
            if (!open) {
                guard.leave();
                throw new IllegalStateException("closed");
            }
        }

        /** Closing twice, or after the database, does nothing. */
        @Override
        public void close() {
            try {
                guard.enter();
            } catch (IllegalStateException databaseClosed) {
                // Closing the database has released the snapshot.
                return;
            }
            try {
                if (pins.remove(this)) {
                    release();
                }
            } finally {
                guard.leave();
            }
        }

        private void release() {
            open = false;
            options.close();
            rocks.releaseSnapshot(snapshot);
            snapshot.close();
            released.countDown();
        }
    }

    @Override
    public void write(byte[] batch) throws RocksDBException {
        guard.enter();
        try (WriteBatch rows = new WriteBatch(batch)) {
            rocks.write(writeOptions, rows);
        } finally {
            guard.leave();
        }
    }

    @Override
    public void sync() throws RocksDBException {
        guard.enter();
        try {
            rocks.syncWal();
        } finally {
            guard.leave();
        }
    }

    /**
     * Copies the database. Uses hard links if the target is on the same file system.
     *
     * @param to a directory that does not exist; its parent must exist
     */
    void checkpoint(Path to) throws RocksDBException {
        guard.enter();
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            checkpoint.createCheckpoint(to.toString());
        } finally {
            guard.leave();
        }
    }

    /** Flushes and compacts all families. Afterwards no file has a row that was deleted before the call. */
    void rewriteFiles() throws RocksDBException, InterruptedException {
        // A compaction keeps the deleted rows that a pin can still see.
        for (Pin pin : List.copyOf(pins)) {
            pin.released.await();
        }
        guard.enter();
        try (FlushOptions waiting = new FlushOptions()) {
            // Only a flush of all families frees the old WAL.
            rocks.flush(waiting, List.copyOf(handles.values()));
            for (ColumnFamilyHandle family : handles.values()) {
                rocks.compactRange(family, null, null, rewriting);
            }
        } finally {
            guard.leave();
        }
    }

    /** The table files, the manifest and {@code CURRENT}, by name, each with the bytes that it must have at least. */
    SortedMap<String, Long> liveFiles() {
        guard.enter();
        try {
            SortedMap<String, Long> files = new TreeMap<>(Map.of("CURRENT", 1L));
            RocksDB.LiveFiles live = rocks.getLiveFiles(false);
            live.files.stream()
                    .filter(file -> file.contains("MANIFEST"))
                    .forEach(file -> files.put(Path.of(file).getFileName().toString(), live.manifestFileSize));
            rocks.getLiveFilesMetaData()
                    .forEach(table ->
                            files.put(Path.of(table.fileName()).getFileName().toString(), table.size()));
            return files;
        } catch (RocksDBException e) {
            throw unreadable(Family.META, e);
        } finally {
            guard.leave();
        }
    }

    /** A numeric property of a family, see {@code DB::Properties} in RocksDB. */
    long property(Family family, String name) {
        guard.enter();
        try {
            return rocks.getLongProperty(handles.get(family), name);
        } catch (RocksDBException e) {
            throw unreadable(family, e);
        } finally {
            guard.leave();
        }
    }

    /** The lookups and scans since the database was opened. */
    long reads() {
        return reads.sum();
    }

    /** The rows that were ever written or erased. RocksDB gives each of them a sequence number. */
    long writtenRows() {
        guard.enter();
        try {
            return rocks.getLatestSequenceNumber();
        } finally {
            guard.leave();
        }
    }

    /** The size of all memtables. Replaying the WAL writes at most this much. */
    long memtableBytes() {
        guard.enter();
        try {
            return rocks.getAggregatedLongProperty(MEMTABLE_BYTES);
        } catch (RocksDBException e) {
            throw unreadable(Family.META, e);
        } finally {
            guard.leave();
        }
    }

    private StoreException unreadable(Family family, RocksDBException e) {
        return new StoreException(
                "cannot read " + family.label() + " in " + dir + " (" + e.getMessage() + "): check the disk", e);
    }

    /** As {@link #close(boolean)}, without saving. */
    @Override
    public void close() {
        close(false);
    }

    /**
     * Waits until all threads have left native code, then frees everything. A second call does nothing.
     *
     * @param save whether to sync the WAL and flush large memtables, so that the next start is fast
     */
    void close(boolean save) {
        cancelRewriting();
        if (guard.shut()) {
            try {
                if (save) {
                    save();
                }
            } catch (RocksDBException e) {
                LOG.warn("closing {} without a last sync: {}", dir, e.getMessage());
            } finally {
                pins.forEach(Pin::release);
                pins.clear();
                natives.close();
            }
        }
    }

    private void cancelRewriting() {
        try {
            guard.enter();
        } catch (IllegalStateException closedAlready) {
            return;
        }
        try {
            rewriting.setCanceled(true);
        } finally {
            guard.leave();
        }
    }

    private void save() throws RocksDBException {
        rocks.syncWal();
        long unflushed = rocks.getAggregatedLongProperty(MEMTABLE_BYTES);
        if (unflushed > FLUSHED_AT_CLOSE_BYTES) {
            try (FlushOptions options = new FlushOptions()) {
                rocks.flush(options, List.copyOf(handles.values()));
            }
        }
    }

    /**
     * Counts the threads in native code, so that no native object is freed while it is in use. RocksDB answers a read
     * during or after {@code close()} with a segmentation fault (its issue 5234). Any number of threads may be inside.
     * After {@link #shut}, no thread can enter.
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

        /**
         * Long scans call this regularly, so that they do not delay closing.
         *
         * @throws IllegalStateException if the guard is shut; the caller must leave
         */
        void check() {
            if (inside.get() < 0) {
                throw closed();
            }
        }

        /**
         * Refuses new threads and waits until all others have left. The caller must not be inside.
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
     * Closes native objects in the reverse order of their creation, so each one closes before the objects that it uses.
     * RocksDB's objects have no finalizers. For one thread at a time.
     */
    static final class NativeStack implements AutoCloseable {

        private final Deque<AbstractNativeReference> objects = new ArrayDeque<>();

        /** Keeps an object until {@link #close}. */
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
