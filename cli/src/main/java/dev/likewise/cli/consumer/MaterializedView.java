package dev.likewise.cli.consumer;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.notifications.NotificationStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * A consumer's local copy of all likes and counts, and of other registers that it passes in, stored in RocksDB. It compares each change with that copy and
 * reports the difference to a listener. As a result, the deltas of one user on one post alternate between +1 and −1
 * whatever failures the cluster had, and the deltas of a post sum to its count (ADR 0035).
 *
 * <p>Not thread-safe. Methods throw {@link Failure} if the disk fails.
 */
public final class MaterializedView implements FeedConsumer, AutoCloseable {
    /** How long an unlike is retained. It must win over an older like from a lagging node after a failover. */
    static final Duration UNLIKE_RETENTION = Duration.ofDays(8);

    /** The maximum number of rows that one batch examines for removal. */
    private static final int SWEEP_ROWS = 5_000;

    /** The empty file that marks a directory as holding a view. */
    private static final String MARKER_FILE = "likewise-view";

    private static final int BLOOM_BITS = 10;
    private static final int LOG_FILES = 3;

    // The first byte of a key. Numbers are big-endian.
    /** post, 0, user → a {@link Row}. */
    private static final byte LIKES = 'l';

    /**
     * relation, subject, 0, element → a {@link Row}. Holds the registers of other relations that a consumer passes in,
     * such as blocks and comments. They are merged and expired like likes, but are not counted.
     */
    private static final byte OTHERS = 's';
    /** post → its count, unless that is 0. */
    private static final byte COUNTS = 'c';
    /** time, the key in {@link #LIKES} → nothing. An index of unlikes by time, used to expire them. */
    private static final byte UNLIKES = 'u';
    /** The listener's rows. */
    private static final byte OWN = 'o';

    private static final byte[] CURSOR = {'k'};
    private static final byte[] CURSOR_BEFORE_EXPORT = {'b'};
    private static final byte[] EXPORT_NUMBER = {'e'};
    private static final byte[] NOTHING = {};

    /** Receives the deltas of a batch before the batch is committed. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Handles a batch's deltas. If this throws, the view commits nothing.
         *
         * @param deltas in order; empty if only time has passed
         * @param batch shows the view after the deltas; valid only during the call
         */
        void onDeltas(List<Delta> deltas, Batch batch);
    }

    /**
     * A change to one row of the view.
     *
     * @param before the row without its author, value and context; a tombstone if there was none
     * @param count the post's count after this delta; 0 for anything but its likes
     */
    public record Delta(RegisterChange before, RegisterChange change, long count, DeltaCause cause) {
        /** Returns 1 or −1; any number for a base count; 0 if only the version, reaction or status has changed. */
        public int delta() {
            return change.weight() - before.weight();
        }
    }

    /** Why a row has changed. */
    public enum DeltaCause {
        /** A change from the feed. */
        TAP,
        /** An export has a different version, either at the first start or when the view is resynchronized. */
        EXPORT,
        /**
         * The row was removed, because the unlike expired or an export lacks it. The change has the row's last version.
         */
        DROPPED
    }

    private final Path directory;
    private final Listener listener;
    private final Clock clock;
    private final BloomFilter bloom = new BloomFilter(BLOOM_BITS);
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setKeepLogFileNum(LOG_FILES)
            .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(bloom));
    private final ReadOptions reading = new ReadOptions();
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private RocksDB db;

    /** Each row records the number of the latest export at the time it was written. */
    private long exportNumber;

    /** No unlike remains before this key. Scanning from the start would have to skip all deleted rows. */
    private byte[] expiredUpTo = {UNLIKES};

    private MaterializedView(Path directory, Listener listener, Clock clock) {
        this.directory = directory;
        this.listener = listener;
        this.clock = clock;
    }

    /**
     * Opens a view, creating an empty one if necessary. The caller must close it.
     *
     * @param clock determines which unlikes have expired
     */
    public static MaterializedView open(Path directory, Listener listener, Clock clock) {
        RocksDB.loadLibrary();
        MaterializedView view = new MaterializedView(directory, listener, clock);
        try {
            claim(directory);
            view.db = RocksDB.open(view.options, directory.toString());
            PrivateFiles.restrict(directory);
            view.exportNumber = number(view.db.get(EXPORT_NUMBER));
            return view;
        } catch (IOException | RocksDBException e) {
            view.close();
            String reason = e instanceof IOException io ? Failure.fileReason(io) : e.getMessage();
            throw Failure.usage(
                    "cannot open " + directory + " (" + reason + "): specify a directory that nothing else uses",
                    new IOException(e));
        }
    }

    /** RocksDB deletes or renames every file whose name looks like one of its own, such as {@code 000001.log}. */
    private static void claim(Path directory) throws IOException {
        Path mark = directory.resolve(MARKER_FILE);
        PrivateFiles.createDirectories(directory);
        if (!Files.exists(mark)) {
            List<String> others = Trees.unknownEntries(directory, Set.of(MARKER_FILE, "lost+found"));
            if (!others.isEmpty()) {
                throw new IOException("it is not empty and has no consumer state; it contains '" + others.get(0) + "'");
            }
            Files.write(mark, NOTHING, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        }
    }

    @Override
    public Optional<String> cursor() {
        try (Batch batch = batch()) {
            return Optional.of(batch.cursor()).filter(cursor -> !cursor.isEmpty());
        }
    }

    @Override
    public Optional<String> notBefore() {
        Optional<String> current = cursor();
        try (Batch batch = batch()) {
            return current.or(() -> Optional.ofNullable(batch.read(CURSOR_BEFORE_EXPORT))
                    .map(bytes -> new String(bytes, StandardCharsets.UTF_8)));
        }
    }

    @Override
    public void changes(List<FeedLine> changes, String cursor) {
        runBatch(batch -> {
            List<Delta> deltas = new ArrayList<>();
            for (FeedLine line : changes) {
                RegisterChange change = line.change();
                Optional<Row> existing = batch.row(change.key());
                if (existing.isEmpty() || change.winsOver(existing.get().change())) {
                    deltas.add(batch.replace(existing, change, DeltaCause.TAP));
                }
            }
            batch.setCursor(cursor);
            expire(batch, deltas);
            return deltas;
        });
    }

    @Override
    public void idle() {
        runBatch(batch -> expire(batch, new ArrayList<>()));
    }

    private List<Delta> expire(Batch batch, List<Delta> deltas) {
        long oldMicros = 1_000 * (clock.millis() - UNLIKE_RETENTION.toMillis());
        for (Entry unlike : batch.range(batch.expired, unlikeKey(Math.max(0, oldMicros), NOTHING), SWEEP_ROWS)) {
            byte[] key = Arrays.copyOfRange(unlike.key(), 1 + Long.BYTES, unlike.key().length);
            deltas.add(batch.drop(Row.of(key, batch.read(key))));
            batch.expired = unlike.key();
        }
        return deltas;
    }

    @Override
    public void exportBegins() {
        runBatch(batch -> {
            if (!batch.cursor().isEmpty()) {
                batch.write(CURSOR_BEFORE_EXPORT, batch.read(CURSOR));
            }
            batch.setCursor("");
            batch.write(EXPORT_NUMBER, bytes(exportNumber + 1));
            return List.of();
        });
        exportNumber++;
    }

    /** An export wins even over a newer row, because the cluster may have lost that tap. */
    @Override
    public void exported(List<FeedLine> registers) {
        runBatch(batch -> {
            List<Delta> deltas = new ArrayList<>();
            for (FeedLine line : registers) {
                RegisterChange change = line.change();
                Optional<Row> existing = batch.row(change.key());
                Delta delta = batch.replace(existing, change, DeltaCause.EXPORT);
                if (existing.isEmpty()
                        || delta.delta() != 0
                        || !existing.get().change().version().equals(change.version())) {
                    deltas.add(delta);
                }
            }
            return deltas;
        });
    }

    /** Drops the rows that were not in the export. */
    @Override
    public void exportEnds(String cursor) {
        dropUnexported(LIKES);
        dropUnexported(OTHERS);
        changes(List.of(), cursor);
    }

    private void dropUnexported(byte table) {
        byte[] from = {table};
        while (true) {
            List<Entry> rows;
            try (Batch batch = batch()) {
                rows = batch.range(from, new byte[] {(byte) (table + 1)}, SWEEP_ROWS);
            }
            if (rows.isEmpty()) {
                break;
            }
            runBatch(batch -> rows.stream()
                    .map(entry -> Row.of(entry.key(), entry.value()))
                    .filter(row -> row.exportNumber() != exportNumber)
                    .map(batch::drop)
                    .toList());
            byte[] last = rows.get(rows.size() - 1).key();
            from = Arrays.copyOf(last, last.length + 1);
        }
    }

    private void runBatch(Function<Batch, List<Delta>> work) {
        try (Batch batch = batch()) {
            listener.onDeltas(work.apply(batch), batch);
            batch.commit();
        }
    }

    /** Opens a batch that is not reported to the listener. The caller must close it before opening another. */
    public Batch batch() {
        return new Batch();
    }

    @Override
    public void close() {
        if (db != null) {
            db.close();
        }
        synced.close();
        reading.close();
        options.close();
        bloom.close();
    }

    /** One row of a listener. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(byte[] key, byte[] value) {}

    /** A set of writes that become durable atomically. Reads through the batch see them immediately. */
    public final class Batch implements NotificationStore, AutoCloseable {
        private final WriteBatchWithIndex writes = new WriteBatchWithIndex(true);

        /** {@link #expiredUpTo} after this batch. */
        private byte[] expired = expiredUpTo;

        private Batch() {}

        /** The cursor of the feed; empty at first, and during an export. */
        public String cursor() {
            byte[] cursor = read(CURSOR);
            return cursor == null ? "" : new String(cursor, StandardCharsets.UTF_8);
        }

        private void setCursor(String cursor) {
            write(CURSOR, Ids.utf8(cursor));
        }

        /** The count of a post; 0 if it has no likes. */
        @Override
        public long count(String post) {
            return number(read(join(COUNTS, Ids.utf8(post))));
        }

        /** Returns whether a setting, such as a block, is present. */
        @Override
        public boolean isSet(RegisterKey setting) {
            return row(setting).filter(row -> row.change().present()).isPresent();
        }

        /** A row of the listener; {@code null} if there is none. */
        @Override
        public byte[] get(byte[] key) {
            return read(join(OWN, key));
        }

        @Override
        public void put(byte[] key, byte[] value) {
            write(join(OWN, key), value);
        }

        @Override
        public void delete(byte[] key) {
            erase(join(OWN, key));
        }

        @Override
        public List<byte[]> keys(byte[] from, int limit) {
            return scan(new byte[] {from[0]}, from, limit).stream()
                    .map(Entry::key)
                    .toList();
        }

        /** The first rows of the listener whose keys begin with a prefix, in the order of their unsigned bytes. */
        public List<Entry> scan(byte[] prefix, int limit) {
            return scan(prefix, prefix, limit);
        }

        /** Scans from a given key. A listener that deletes its first rows should start after them, which is faster. */
        public List<Entry> scan(byte[] prefix, byte[] from, int limit) {
            byte[] end = join(OWN, prefix);
            int last = end.length - 1;
            while (++end[last] == 0) {
                last--;
            }
            return range(join(OWN, from), Arrays.copyOf(end, last + 1), limit).stream()
                    .map(row -> new Entry(Arrays.copyOfRange(row.key(), 1, row.key().length), row.value()))
                    .toList();
        }

        /** Makes all writes durable. Only for a batch of {@link MaterializedView#batch}. */
        public void commit() {
            try {
                if (writes.count() > 0) {
                    db.write(synced, writes);
                }
                expiredUpTo = expired;
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        @Override
        public void close() {
            writes.close();
        }

        private Optional<Row> row(RegisterKey like) {
            byte[] key = rowKey(like);
            return Optional.ofNullable(read(key)).map(value -> Row.of(key, value));
        }

        private Delta replace(Optional<Row> existing, RegisterChange change, DeltaCause cause) {
            byte[] key = rowKey(change.key());
            existing.ifPresent(row -> unlist(row.change(), key));
            write(key, new Row(change, exportNumber).value());
            if (!change.present()) {
                byte[] unlike = unlikeKey(change.version().time().micros(), key);
                write(unlike, NOTHING);
                expired = Arrays.compareUnsigned(unlike, expired) < 0 ? unlike : expired;
            }
            RegisterChange before = existing.map(Row::change).orElseGet(() -> tombstone(change));
            return new Delta(before, change, addToCount(change, change.weight() - before.weight()), cause);
        }

        private Delta drop(Row row) {
            RegisterChange was = row.change();
            byte[] key = rowKey(was.key());
            unlist(was, key);
            erase(key);
            return new Delta(was, tombstone(was), addToCount(was, -was.weight()), DeltaCause.DROPPED);
        }

        private void unlist(RegisterChange was, byte[] key) {
            if (!was.present()) {
                erase(unlikeKey(was.version().time().micros(), key));
            }
        }

        private long addToCount(RegisterChange change, int delta) {
            if (!change.key().subject().isLikesOfPost()) {
                return 0;
            }
            byte[] key = join(COUNTS, Ids.utf8(change.key().subject().id()));
            long count = number(read(key)) + delta;
            if (delta != 0 && count == 0) {
                erase(key);
            } else if (delta != 0) {
                write(key, bytes(count));
            }
            return count;
        }

        private List<Entry> range(byte[] from, byte[] before, int limit) {
            List<Entry> rows = new ArrayList<>();
            try (Slice end = new Slice(before);
                    ReadOptions bounded = new ReadOptions().setIterateUpperBound(end);
                    RocksIterator at = writes.newIteratorWithBase(db.newIterator(bounded), bounded)) {
                for (at.seek(from); at.isValid() && rows.size() < limit; at.next()) {
                    rows.add(new Entry(at.key(), at.value()));
                }
                at.status();
                return rows;
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        private byte[] read(byte[] key) {
            try {
                return writes.getFromBatchAndDB(db, reading, key);
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        private void write(byte[] key, byte[] value) {
            try {
                writes.put(key, value);
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        private void erase(byte[] key) {
            try {
                writes.delete(key);
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }
    }

    private Failure failed(RocksDBException e) {
        return new Failure(
                ExitCode.BUG, "the disk under " + directory + " has failed (" + e.getMessage() + "): check it", e);
    }

    private static RegisterChange tombstone(RegisterChange of) {
        return new RegisterChange("", of.shard(), of.key(), 0, 0, Content.NONE, of.since(), of.version(), Context.NONE);
    }

    /** What merging needs of one register. The author and the text of a comment are not stored. */
    private record Row(RegisterChange change, long exportNumber) {
        private static final int FIXED_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES + 1;

        byte[] value() {
            byte[] replica = Ids.utf8(change.version().replica().toString());
            return ByteBuffer.allocate(FIXED_BYTES + replica.length)
                    .putLong(exportNumber)
                    .putInt(change.shard())
                    .putInt(change.weight())
                    .put((byte) change.kind())
                    .putLong(change.content().rank())
                    .putLong(change.since().packed())
                    .putLong(change.version().time().packed())
                    .put(replica)
                    .array();
        }

        static Row of(byte[] key, byte[] value) {
            ByteBuffer in = ByteBuffer.wrap(value);
            long exportNumber = in.getLong();
            int shard = in.getInt();
            int weight = in.getInt();
            int kind = in.get();
            Content content = new Content(in.getLong(), "", "");
            HybridTimestamp since = new HybridTimestamp(in.getLong());
            Stamp version = new Stamp(
                    new HybridTimestamp(in.getLong()),
                    ReplicaId.parse(StandardCharsets.UTF_8.decode(in).toString()));
            RegisterKey register = registerOf(key);
            return new Row(
                    new RegisterChange("", shard, register, weight, kind, content, since, version, Context.NONE),
                    exportNumber);
        }
    }

    /** No id has a control character. */
    private static byte[] rowKey(RegisterKey key) {
        byte[] ids = Ids.utf8(key.subject().qualifiedId() + '\0' + key.element());
        return key.subject().isLikesOfPost()
                ? join(LIKES, ids)
                : join(OTHERS, join((byte) key.subject().relation().id(), ids));
    }

    private static RegisterKey registerOf(byte[] rowKey) {
        int start = rowKey[0] == LIKES ? 1 : 2;
        String[] ids = new String(rowKey, start, rowKey.length - start, StandardCharsets.UTF_8).split("\0", -1);
        return rowKey[0] == LIKES
                ? RegisterKey.like(ids[0], ids[1])
                : new RegisterKey(Subject.decode(Byte.toUnsignedInt(rowKey[1]), ids[0]), ids[1]);
    }

    private static byte[] unlikeKey(long micros, byte[] likeKey) {
        return ByteBuffer.allocate(1 + Long.BYTES + likeKey.length)
                .put(UNLIKES)
                .putLong(micros)
                .put(likeKey)
                .array();
    }

    private static byte[] join(byte table, byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put(table).put(key).array();
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static long number(byte[] bytes) {
        return bytes == null ? 0 : ByteBuffer.wrap(bytes).getLong();
    }
}
