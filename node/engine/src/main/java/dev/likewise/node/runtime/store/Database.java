package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.runtime.store.RowCursor.Range;
import dev.likewise.node.runtime.store.WritePath.Wal;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sorted key-value store with write-back (ADR 0042). Thread-safe. After {@link #close}, all methods throw
 * {@link IllegalStateException}.
 *
 * <ol>
 *   <li>A write appends its batch to the {@link WriteAheadLog} and adds it to the newest {@link Overlay}.
 *   <li>A full overlay is sorted and <em>written back</em> to RocksDB in the background, as one atomic batch that
 *       includes the number of its last record.
 *   <li>RocksDB flushes all its {@link Tables} atomically, so its files always contain the exact state after some
 *       record, the <em>checkpoint</em>. The log is deleted up to there, and the rest is replayed after a crash.
 * </ol>
 *
 * <p>Reads apply the overlays to the tables, so the delay is invisible.
 */
final class Database implements Wal, AutoCloseable {

    /** Visits one row and returns whether the scan continues. */
    interface RowVisitor {
        boolean visit(byte[] key, byte[] value);
    }

    private static final Logger LOG = LoggerFactory.getLogger(Database.class);

    private static final int OVERLAYS_PER_WRITE_BUFFER = 8;
    private static final long OVERLAY_BYTES_MAX = 16L << 20;
    /** If this many full overlays are waiting, writers wait too, which bounds memory. */
    private static final int BACKLOG_OVERLAYS = 2;

    /** Only a write-back shortens the log, so several must fit into it. */
    private static final int OVERLAYS_PER_LOG_MIN = 4;

    private static final int SEGMENTS_PER_LOG = 16;
    /** A segment is read into memory as a whole. */
    private static final long SEGMENT_BYTES_MAX = 16L << 20;

    private final Tables tables;
    private final WriteAheadLog log;
    private final long overlayBytes;
    private final long logBytesMax;

    /** Orders the writes. Acquired before {@link #overlaysLock}. */
    private final Object writeLock = new Object();
    /** Held during a write-back and whenever else the tables change. Acquired before {@link #overlaysLock}. */
    private final Object writeBackLock = new Object();
    /** Held to change the overlays, and to capture them together with a view of the tables. Never held during I/O. */
    private final Object overlaysLock = new Object();

    /** Oldest first. Only the last one receives changes; the others are waiting for their write-back. */
    private volatile List<Overlay> overlays = List.of(new Overlay());

    private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean writeBackScheduled = new AtomicBoolean();
    private final LongAdder writtenRows = new LongAdder();
    private volatile Executor background = Runnable::run;
    private volatile boolean writeBackFailed;

    /** The last record of the most recent flush that this class has requested. Guarded by {@link #writeBackLock}. */
    private long flushRequestedUpTo;

    /** Orders the writes of the {@link MetadataCopy}. Acquired after all other locks but {@link #overlaysLock}. */
    private final Object metadataLock = new Object();

    private volatile long checkpointInMetadata;

    private Database(Tables tables, StoreSettings settings) throws IOException {
        this.tables = tables;
        this.log = new WriteAheadLog(
                tables.dir(),
                Values.number(tables.get(Family.META, Keys.SALT)),
                Math.min(settings.walBytesMax() / SEGMENTS_PER_LOG, SEGMENT_BYTES_MAX));
        this.overlayBytes = Math.min(
                Math.min(settings.writeBufferBytes() / OVERLAYS_PER_WRITE_BUFFER, OVERLAY_BYTES_MAX),
                settings.walBytesMax() / OVERLAYS_PER_LOG_MIN);
        this.logBytesMax = settings.walBytesMax();
    }

    /** Replays the log that a crash has left behind. Everything is durable on return. Takes ownership of the tables. */
    static Database recover(Tables tables, StoreSettings settings) throws IOException {
        try {
            Database database = new Database(tables, settings);
            database.replay();
            return database;
        } catch (IOException | RuntimeException e) {
            tables.close();
            tables.requireIntact();
            throw e;
        }
    }

    private void replay() throws IOException {
        log.replay(checkpoint(), (record, changes) -> {
            if (add(record, changes, changes.length)) {
                writeBack(overlays.get(0));
            }
        });
        // A flush is needed even for records that look intact: after a failed sync, they may exist only in memory.
        discardLog();
    }

    /** Makes all writes durable without the log, which may have failed, and begins a new one. Blocks all writes. */
    void discardLog() throws IOException {
        synchronized (writeLock) {
            writeBackAndFlush();
            copyMetadata();
            log.deleteAll();
        }
    }

    /** Writes the {@link MetadataCopy}. Together with the log, it always has the current rows. */
    void copyMetadata() {
        synchronized (metadataLock) {
            long checkpoint = checkpoint();
            copyMetadata(dir(), checkpoint);
            checkpointInMetadata = checkpoint;
        }
    }

    private void copyMetadata(Path to, long checkpoint) {
        Batch rows = new Batch();
        scan(Family.META, new byte[0], new byte[] {-1}, false, (key, value) -> {
            rows.putMeta(key, value);
            return true;
        });
        MetadataCopy.write(
                to, rows.putMeta(Keys.CHECKPOINT, Keys.buffer().u64(checkpoint).toBytes()));
    }

    /** Runs write-backs on this executor from now on, rather than on the writing thread. */
    void writeBackOn(Executor executor) {
        background = executor;
    }

    /** Returns the tables, for their statistics. They lack the rows of the overlays. */
    Tables tables() {
        return tables;
    }

    Path dir() {
        return tables.dir();
    }

    /** Throws {@link IllegalStateException} if the database is closed. For callers that may return without reading. */
    void requireOpen() {
        tables.requireOpen();
    }

    /** Blocks while the write-back is too far behind, and fails while the write-back fails. */
    @Override
    public void write(Batch batch) throws IOException {
        if (isBehind()) {
            synchronized (writeBackLock) {
                while (isBehind()) {
                    writeBackOldest();
                }
            }
        }
        boolean full;
        synchronized (writeLock) {
            requireOpen();
            ByteWriter changes = batch.changes();
            full = add(log.append(changes), changes.array(), changes.size());
        }
        writtenRows.add(batch.size());
        if (full) {
            scheduleWriteBack();
        }
    }

    private boolean isBehind() {
        List<Overlay> all = overlays;
        return writeBackFailed || (all.size() > BACKLOG_OVERLAYS && bytes(all) > (BACKLOG_OVERLAYS + 1) * overlayBytes);
    }

    private static long bytes(List<Overlay> overlays) {
        return overlays.stream().mapToLong(Overlay::bytes).sum();
    }

    /** Returns whether the batch has filled the newest overlay, which is then sealed. */
    private boolean add(long record, byte[] changes, int length) {
        synchronized (overlaysLock) {
            Overlay newest = overlays.get(overlays.size() - 1);
            newest.add(record, changes, length);
            boolean full = newest.bytes() >= overlayBytes;
            if (full) {
                seal();
            }
            return full;
        }
    }

    /** Directs further changes to a new overlay, and returns the overlays that contain all changes so far. */
    private List<Overlay> seal() {
        synchronized (overlaysLock) {
            if (overlays.get(overlays.size() - 1).bytes() > 0) {
                List<Overlay> more = new ArrayList<>(overlays);
                more.add(new Overlay());
                overlays = List.copyOf(more);
            }
            return overlays.subList(0, overlays.size() - 1);
        }
    }

    @Override
    public void sync() throws IOException {
        requireOpen();
        if (!log.sync() && isInPlace()) {
            LOG.error("The write-ahead log in {} was deleted or truncated; replacing it with a checkpoint", dir());
            flush();
        }
        // Closing abandons the log without syncing it.
        requireOpen();
    }

    /** False if the whole directory was deleted or moved. The open files then still serve to send writes to the peers. */
    boolean isInPlace() {
        return Files.exists(dir().resolve("LOCK"));
    }

    void persistSyncMark() throws IOException {
        log.persistMark();
    }

    private void scheduleWriteBack() {
        if (writeBackScheduled.compareAndSet(false, true)) {
            background.execute(this::writeBackSealed);
        }
    }

    private void writeBackSealed() {
        writeBackScheduled.set(false);
        try {
            while (overlays.size() > 1) {
                writeBackOldest();
            }
        } catch (IOException | IllegalStateException | StoreException e) {
            // Nothing is lost. The next write repeats the attempt, and reports the failure if it persists.
            LOG.debug("The write-back to {} has stopped", dir(), e);
        }
    }

    /** Writes back the oldest sealed overlay, if there is one, and shortens the log. */
    private void writeBackOldest() throws IOException {
        synchronized (writeBackLock) {
            boolean succeeded = false;
            try {
                Overlay oldest = overlays.get(0);
                boolean sealed = overlays.size() > 1;
                if (sealed) {
                    writeBack(oldest);
                }
                long checkpoint = checkpoint();
                if (checkpoint > checkpointInMetadata) {
                    copyMetadata();
                }
                log.deleteUpTo(checkpoint);
                if (sealed && log.bytes() > logBytesMax / 2 && checkpoint >= flushRequestedUpTo) {
                    tables.flush(false);
                    flushRequestedUpTo = oldest.lastRecord();
                }
                succeeded = true;
            } finally {
                writeBackFailed = !succeeded;
            }
        }
    }

    private void writeBack(Overlay oldest) throws IOException {
        NativeBatch batch = tables.newBatch(Math.toIntExact(oldest.bytes()) + Keys.CAPACITY);
        oldest.addTo(batch);
        byte[] lastRecord = Keys.buffer().u64(oldest.lastRecord()).toBytes();
        batch.add(new Batch().putMeta(Keys.CHECKPOINT, lastRecord));
        tables.write(batch);
        synchronized (overlaysLock) {
            overlays = List.copyOf(overlays.subList(1, overlays.size()));
            snapshots.forEach(snapshot -> snapshot.writtenBack(oldest));
        }
    }

    /** Returns the number of the last record whose changes are in the table files. */
    private long checkpoint() {
        return Values.number(tables.getFlushed(Family.META, Keys.CHECKPOINT));
    }

    private void writeBackAndFlush() throws IOException {
        synchronized (writeBackLock) {
            for (Overlay sealed : seal()) {
                writeBack(sealed);
            }
        }
        tables.flush(true);
    }

    /** Moves the checkpoint past all earlier writes, and so replaces all {@link #replaceableFiles}. Blocks. */
    void flush() throws IOException {
        synchronized (writeLock) {
            requireOpen();
            log.endSegment();
        }
        synchronized (writeBackLock) {
            // RocksDB writes a new manifest only if there is something to flush.
            long writtenBack = Values.number(tables.get(Family.META, Keys.CHECKPOINT));
            tables.write(new Batch()
                    .putMeta(Keys.CHECKPOINT, Keys.buffer().u64(writtenBack).toBytes()));
        }
        writeBackAndFlush();
        copyMetadata();
        log.rewriteMark();
        log.deleteUpTo(checkpointInMetadata);
    }

    /**
     * Copies the database, with all earlier writes. Uses hard links if the target is on the same file system.
     *
     * @param to a directory that does not exist; its parent must exist
     */
    void copyTo(Path to) throws IOException {
        tables.requireIntact();
        writeBackAndFlush();
        long checkpoint = checkpoint();
        tables.copyTo(to);
        copyMetadata(to, checkpoint);
        new SyncMark(to, checkpoint).close();
    }

    /** Flushes and compacts everything. Afterward no file contains a row that was deleted before the call. */
    void rewriteFiles() throws IOException, InterruptedException {
        flush();
        // A compaction keeps the deleted rows that a snapshot can still see. Snapshots from now on see none of them.
        for (Snapshot snapshot : List.copyOf(snapshots)) {
            snapshot.released.await();
        }
        tables.compact();
    }

    /** Returns a row's value, or null if there is no such row. */
    byte[] get(Family family, byte[] key) {
        Lookup pending = find(overlays, family, key);
        return pending.isKnown() ? pending.value() : tables.get(family, key);
    }

    /** Reads one row from memory only; never waits for the disk. */
    Lookup peek(Family family, byte[] key) {
        Lookup pending = find(overlays, family, key);
        return pending.isKnown() ? pending : tables.peek(family, key);
    }

    private Lookup find(List<Overlay> layers, Family family, byte[] key) {
        requireOpen();
        Lookup found = Lookup.UNKNOWN;
        for (int i = layers.size() - 1; i >= 0 && !found.isKnown(); i--) {
            found = layers.get(i).find(family, key);
        }
        return found;
    }

    /**
     * Visits the rows of a range in key order, as of one moment during the call. Closing the database aborts the scan
     * with an {@link IllegalStateException}; the visitor itself must not close it.
     *
     * @param from the first key, inclusive
     * @param to the end key, exclusive
     * @param bypassCache see {@link Tables#cursor}
     */
    void scan(Family family, byte[] from, byte[] to, boolean bypassCache, RowVisitor visitor) {
        scan(family, new Range(from, to, false), bypassCache, withValues(visitor));
    }

    /** As {@link #scan}, but saves the native call that reads each value. */
    void scanKeys(Family family, byte[] from, byte[] to, Predicate<byte[]> visitor) {
        scan(family, new Range(from, to, false), false, row -> visitor.test(row.key()));
    }

    /** As {@link #scan}, from the last row before {@code to} down to {@code from}. */
    void scanBackwards(Family family, byte[] from, byte[] to, RowVisitor visitor) {
        scan(family, new Range(from, to, true), false, withValues(visitor));
    }

    private static Predicate<RowCursor> withValues(RowVisitor visitor) {
        return row -> visitor.visit(row.key(), row.value());
    }

    private void scan(Family family, Range range, boolean bypassCache, Predicate<RowCursor> visitor) {
        List<Overlay> layers;
        Tables.Cursor stored;
        // The lock ensures that the tables contain nothing newer than these overlays.
        synchronized (overlaysLock) {
            layers = overlays;
            stored = tables.cursor(family, range, bypassCache);
        }
        visit(stored, layers, family, range, visitor);
    }

    private void visit(
            Tables.Cursor stored, List<Overlay> layers, Family family, Range range, Predicate<RowCursor> visitor) {
        try (stored) {
            RowCursor rows = stored;
            for (Overlay layer : layers) {
                for (SortedRun run : layer.runs(family)) {
                    rows = run.over(rows, range);
                }
            }
            for (rows.seek(range.start()); rows.key() != null && visitor.test(rows); rows.next()) {
                requireOpen();
            }
        }
    }

    /** Returns the approximate size of a key range in bytes. */
    long approximateBytes(Family family, byte[] from, byte[] to) {
        Range range = new Range(from, to, false);
        return tables.approximateBytes(family, range)
                + overlays.stream()
                        .flatMap(overlay -> overlay.runs(family).stream())
                        .mapToLong(run -> run.bytesIn(range))
                        .sum();
    }

    /** Returns the number of changes since the database was opened. */
    long writtenRows() {
        return writtenRows.sum();
    }

    /** Returns the size of one family's changes that are not in table files yet. */
    long unflushedBytes(Family family) {
        return tables.property(family, "rocksdb.cur-size-all-mem-tables")
                + overlays.stream().mapToLong(overlay -> overlay.bytes(family)).sum();
    }

    /** Returns the files that the next start needs and that are not tables, each with its minimum size in bytes. */
    SortedMap<String, Long> replaceableFiles() {
        SortedMap<String, Long> files = tables.manifestFiles();
        files.putAll(log.files());
        return files;
    }

    /** Takes a snapshot of all rows. The caller must close it. */
    Snapshot snapshot() {
        Snapshot snapshot;
        synchronized (overlaysLock) {
            snapshot = new Snapshot(tables.snapshot(), seal());
            snapshots.add(snapshot);
        }
        if (overlays.size() > 1) {
            scheduleWriteBack();
        }
        return snapshot;
    }

    /** A snapshot of the tables, and the sealed overlays that apply to it. */
    private record View(Tables.Snapshot stored, List<Overlay> layers) {}

    /** A read snapshot of all rows. May be used by any thread, but by only one at a time. */
    final class Snapshot implements AutoCloseable {

        private final Tables.Snapshot initial;
        private final CountDownLatch released = new CountDownLatch(1);
        private volatile View view;

        private Snapshot(Tables.Snapshot stored, List<Overlay> layers) {
            this.initial = stored;
            this.view = new View(stored, layers);
        }

        /** Releases the overlays once the tables alone have this snapshot's state, because it may live for hours. */
        private void writtenBack(Overlay overlay) {
            List<Overlay> layers = view.layers();
            if (!layers.isEmpty() && layers.get(layers.size() - 1) == overlay) {
                view = new View(tables.snapshot(), List.of());
            }
        }

        byte[] get(Family family, byte[] key) {
            View current = currentView();
            Lookup pending = find(current.layers(), family, key);
            return pending.isKnown() ? pending.value() : current.stored().get(family, key);
        }

        void scan(Family family, byte[] from, byte[] to, RowVisitor visitor) {
            View current = currentView();
            Range range = new Range(from, to, false);
            visit(current.stored().cursor(family, range), current.layers(), family, range, withValues(visitor));
        }

        /** As {@link Database#requireOpen}, for this snapshot. */
        void requireOpen() {
            if (released.getCount() == 0) {
                // Closing the database releases its snapshots too.
                Database.this.requireOpen();
                throw new IllegalStateException("closed");
            }
        }

        private View currentView() {
            requireOpen();
            return view;
        }

        /** Releases the snapshot. Has no effect if it or the database is already closed. */
        @Override
        public void close() {
            synchronized (overlaysLock) {
                snapshots.remove(this);
            }
            initial.close();
            view.stored().close();
            released.countDown();
        }
    }

    /** As {@link #close(boolean)}, with a flush. */
    @Override
    public void close() {
        close(true);
    }

    /**
     * Waits until all threads have left native code, then frees everything. A second call does nothing.
     *
     * @param flush whether to make all writes durable in the table files, so that the next start has nothing to replay
     */
    void close(boolean flush) {
        tables.cancelCompaction();
        try (log;
                tables) {
            if (flush && tables.isOpen() && !tables.damage().isDone()) {
                flush();
            }
        } catch (IOException | IllegalStateException | StoreException e) {
            LOG.warn("Closed {} without a flush; the next start replays its log: {}", dir(), e.getMessage());
        } finally {
            snapshots.forEach(snapshot -> snapshot.released.countDown());
        }
    }
}
