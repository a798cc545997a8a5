package dev.likewise.cli.consumer;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.Change;
import dev.likewise.node.disk.Trees;
import dev.likewise.node.security.PrivateFiles;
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
 * A consumer's own copy of all likes and counts, in RocksDB. It compares each change with its copy, and tells a listener
 * the difference. So the deltas of one user on one post are +1 and −1 in turn, whatever the cluster went through, and the
 * deltas of a post add up to its count (ADR 0035).
 *
 * <p>For one thread. Methods throw {@link Failure} if the disk fails.
 */
public final class Ledger implements FeedConsumer, AutoCloseable {
    /** How long an unlike is kept. It must win over an older like from a node that is behind, after a fail-over. */
    static final Duration UNLIKES_KEPT = Duration.ofDays(8);

    /** The most rows that one batch looks at to drop them. */
    private static final int SWEEP_ROWS = 5_000;

    /** The empty file that marks a directory as a ledger's. */
    private static final String MARK = "likewise-ledger";

    private static final int BLOOM_BITS = 10;
    private static final int LOG_FILES = 3;

    // The first byte of a key. Numbers are big-endian.
    /** post, 0, user → a {@link Row}. */
    private static final byte LIKES = 'l';
    /** post → its count, unless that is 0. */
    private static final byte COUNTS = 'c';
    /** time, the key in {@link #LIKES} → nothing. One row for each unlike, to find the old ones. */
    private static final byte UNLIKES = 'u';
    /** The listener's rows. */
    private static final byte OWN = 'o';

    private static final byte[] CURSOR = {'k'};
    private static final byte[] EXPORT_NUMBER = {'e'};
    private static final byte[] NOTHING = {};

    /** Is told what a batch changes, before the batch is committed. */
    @FunctionalInterface
    public interface Listener {
        /**
         * If this throws, the ledger commits nothing.
         *
         * @param moves in order; none if only time has passed
         * @param batch shows the ledger after the moves; valid only during the call
         */
        void moved(List<Move> moves, Batch batch);
    }

    /**
     * One row of the ledger has changed.
     *
     * @param delta 1 or −1; any number for a base count; 0 if only the version or the reaction has changed
     * @param count of the post, after this move
     * @param isNew whether the ledger had no row for this user and post
     */
    public record Move(Change change, int delta, long count, Cause cause, boolean isNew) {}

    /** Why a row has changed. */
    public enum Cause {
        /** A change of the feed. */
        TAP,
        /** An export has another version: at the first start, or when the ledger is mended. */
        EXPORT,
        /** The row is gone: the unlike is old, or an export lacks the row. The change has the row's last version. */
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

    /** Each row has the number of the export that was the newest when it was written. */
    private long exportNumber;

    /** No unlike before this key is left. A search from the start would pass all deleted rows. */
    private byte[] expiredUpTo = {UNLIKES};

    private Ledger(Path directory, Listener listener, Clock clock) {
        this.directory = directory;
        this.listener = listener;
        this.clock = clock;
    }

    /** Opens a ledger, or makes an empty one. The caller must close it. */
    public static Ledger open(Path directory, Listener listener) {
        return open(directory, listener, Clock.systemUTC());
    }

    /** @param clock says which unlikes are old */
    public static Ledger open(Path directory, Listener listener, Clock clock) {
        RocksDB.loadLibrary();
        Ledger ledger = new Ledger(directory, listener, clock);
        try {
            claim(directory);
            ledger.db = RocksDB.open(ledger.options, directory.toString());
            PrivateFiles.restrict(directory);
            ledger.exportNumber = number(ledger.db.get(EXPORT_NUMBER));
            return ledger;
        } catch (IOException | RocksDBException e) {
            ledger.close();
            String why = e instanceof IOException io ? Failure.fileReason(io) : e.getMessage();
            throw Failure.usage(
                    "cannot open " + directory + " (" + why + "): give a directory that nothing else uses", e);
        }
    }

    /** RocksDB deletes or renames every file whose name looks like one of its own, such as {@code 000001.log}. */
    private static void claim(Path directory) throws IOException {
        Path mark = directory.resolve(MARK);
        PrivateFiles.createDirectories(directory);
        if (!Files.exists(mark)) {
            List<String> others = Trees.others(directory, Set.of(MARK, "lost+found"));
            if (!others.isEmpty()) {
                throw new IOException("it is not empty and holds no consumer's state, but '" + others.get(0) + "'");
            }
            Files.write(mark, NOTHING, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        }
    }

    @Override
    public boolean wantsEverything() {
        return false;
    }

    @Override
    public Optional<String> cursor() {
        try (Batch batch = batch()) {
            return Optional.of(batch.cursor()).filter(cursor -> !cursor.isEmpty());
        }
    }

    @Override
    public void changes(List<Change> changes, String cursor) {
        tell(batch -> {
            List<Move> moves = new ArrayList<>();
            for (Change change : changes) {
                Optional<Row> held = batch.row(change.key());
                if (held.isEmpty() || change.winsOver(held.get().change())) {
                    moves.add(batch.replace(held, change, Cause.TAP));
                }
            }
            batch.setCursor(cursor);
            expire(batch, moves);
            return moves;
        });
    }

    @Override
    public void idle() {
        tell(batch -> expire(batch, new ArrayList<>()));
    }

    private List<Move> expire(Batch batch, List<Move> moves) {
        long oldMicros = 1_000 * (clock.millis() - UNLIKES_KEPT.toMillis());
        for (Entry unlike : batch.range(batch.expired, unlikeKey(Math.max(0, oldMicros), NOTHING), SWEEP_ROWS)) {
            byte[] key = Arrays.copyOfRange(unlike.key(), 1 + Long.BYTES, unlike.key().length);
            moves.add(batch.drop(Row.of(key, batch.read(key))));
            batch.expired = unlike.key();
        }
        return moves;
    }

    @Override
    public void exportBegins() {
        tell(batch -> {
            batch.setCursor("");
            batch.write(EXPORT_NUMBER, bytes(exportNumber + 1));
            return List.of();
        });
        exportNumber++;
    }

    /** An export also wins over a newer row, because the cluster may have lost that tap. */
    @Override
    public void exported(List<Change> registers) {
        tell(batch -> {
            List<Move> moves = new ArrayList<>();
            for (Change change : registers) {
                Optional<Row> held = batch.row(change.key());
                Move move = batch.replace(held, change, Cause.EXPORT);
                if (held.isEmpty()
                        || move.delta() != 0
                        || !held.get().change().version().equals(change.version())) {
                    moves.add(move);
                }
            }
            return moves;
        });
    }

    /** Drops the rows that the export did not have. */
    @Override
    public void exportEnds(String cursor) {
        byte[] from = {LIKES};
        while (true) {
            List<Entry> rows;
            try (Batch batch = batch()) {
                rows = batch.range(from, new byte[] {LIKES + 1}, SWEEP_ROWS);
            }
            if (rows.isEmpty()) {
                break;
            }
            tell(batch -> rows.stream()
                    .map(entry -> Row.of(entry.key(), entry.value()))
                    .filter(row -> row.exportNumber() != exportNumber)
                    .map(batch::drop)
                    .toList());
            byte[] last = rows.get(rows.size() - 1).key();
            from = Arrays.copyOf(last, last.length + 1);
        }
        changes(List.of(), cursor);
    }

    private void tell(Function<Batch, List<Move>> work) {
        try (Batch batch = batch()) {
            listener.moved(work.apply(batch), batch);
            batch.commit();
        }
    }

    /** Removes all rows at once, also the cursor and the listener's rows. The listener is not told. */
    public void clear() {
        try {
            db.deleteRange(synced, NOTHING, new byte[] {(byte) 0xFF});
        } catch (RocksDBException e) {
            throw failed(e);
        }
        exportNumber = 0;
        expiredUpTo = new byte[] {UNLIKES};
    }

    /** A batch of which the listener is not told. The caller must close it, and open no other batch before. */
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

    /** Writes that become durable together. Reads see them at once. */
    public final class Batch implements AutoCloseable {
        private final WriteBatchWithIndex writes = new WriteBatchWithIndex(true);

        /** {@link #expiredUpTo} after this batch. */
        private byte[] expired = expiredUpTo;

        private Batch() {}

        /** The cursor of the feed; empty at first, and during an export. */
        public String cursor() {
            byte[] cursor = read(CURSOR);
            return cursor == null ? "" : new String(cursor, StandardCharsets.UTF_8);
        }

        public void setCursor(String cursor) {
            write(CURSOR, Ids.utf8(cursor));
        }

        /** The count of a post; 0 if it has no likes. */
        public long count(String post) {
            return number(read(join(COUNTS, Ids.utf8(post))));
        }

        /** The last change of a like, without id and author; empty if the ledger has no row. */
        public Optional<Change> like(RegisterKey key) {
            return row(key).map(Row::change);
        }

        /** Sets a like, whatever version the ledger has, and moves the count. */
        public void restore(Change change) {
            replace(row(change.key()), change, Cause.EXPORT);
        }

        /** Removes a like, and moves the count. */
        public void restoreDropped(RegisterKey key) {
            row(key).ifPresent(this::drop);
        }

        /** A row of the listener; {@code null} if there is none. */
        public byte[] get(byte[] key) {
            return read(join(OWN, key));
        }

        public void put(byte[] key, byte[] value) {
            write(join(OWN, key), value);
        }

        public void delete(byte[] key) {
            erase(join(OWN, key));
        }

        /** The first rows of the listener whose keys begin with a prefix, in the order of their unsigned bytes. */
        public List<Entry> scan(byte[] prefix, int limit) {
            return scan(prefix, prefix, limit);
        }

        /** The same from a key on. A listener that deletes its first rows should begin behind them: that is faster. */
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

        /** Makes all writes durable. Only for a batch of {@link Ledger#batch}. */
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
            byte[] key = likeKey(like);
            return Optional.ofNullable(read(key)).map(value -> Row.of(key, value));
        }

        private Move replace(Optional<Row> held, Change change, Cause cause) {
            byte[] key = likeKey(change.key());
            held.ifPresent(row -> unlist(row.change(), key));
            write(key, new Row(change, exportNumber).value());
            if (!change.present()) {
                byte[] unlike = unlikeKey(change.version().time().micros(), key);
                write(unlike, NOTHING);
                expired = Arrays.compareUnsigned(unlike, expired) < 0 ? unlike : expired;
            }
            int delta = change.weight() - held.map(row -> row.change().weight()).orElse(0);
            return new Move(change, delta, addToCount(change, delta), cause, held.isEmpty());
        }

        private Move drop(Row row) {
            Change was = row.change();
            byte[] key = likeKey(was.key());
            unlist(was, key);
            erase(key);
            Change gone = new Change("", was.shard(), was.key(), 0, 0, Body.NONE, was.since(), was.version(), "");
            return new Move(gone, -was.weight(), addToCount(was, -was.weight()), Cause.DROPPED, false);
        }

        private void unlist(Change was, byte[] key) {
            if (!was.present()) {
                erase(unlikeKey(was.version().time().micros(), key));
            }
        }

        private long addToCount(Change change, int delta) {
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
                ExitCode.BUG, "the disk under " + directory + " fails (" + e.getMessage() + "): check it", e);
    }

    /** One like or unlike. */
    private record Row(Change change, long exportNumber) {
        private static final int FIXED_BYTES = 3 * Long.BYTES + 2 * Integer.BYTES + 1;

        byte[] value() {
            byte[] replica = Ids.utf8(change.version().replica().toString());
            return ByteBuffer.allocate(FIXED_BYTES + replica.length)
                    .putLong(exportNumber)
                    .putInt(change.shard())
                    .putInt(change.weight())
                    .put((byte) change.kind())
                    .putLong(change.since().packed())
                    .putLong(change.version().time().packed())
                    .put(replica)
                    .array();
        }

        static Row of(byte[] key, byte[] value) {
            String[] ids = new String(key, 1, key.length - 1, StandardCharsets.UTF_8).split("\0");
            ByteBuffer in = ByteBuffer.wrap(value);
            long exportNumber = in.getLong();
            int shard = in.getInt();
            int weight = in.getInt();
            int kind = in.get();
            HybridTimestamp since = new HybridTimestamp(in.getLong());
            Stamp version = new Stamp(
                    new HybridTimestamp(in.getLong()),
                    ReplicaId.parse(StandardCharsets.UTF_8.decode(in).toString()));
            RegisterKey like = RegisterKey.like(ids[0], ids[1]);
            return new Row(new Change("", shard, like, weight, kind, Body.NONE, since, version, ""), exportNumber);
        }
    }

    /** No id has a control character. */
    private static byte[] likeKey(RegisterKey key) {
        return join(LIKES, Ids.utf8(key.subject().id() + '\0' + key.member()));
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
