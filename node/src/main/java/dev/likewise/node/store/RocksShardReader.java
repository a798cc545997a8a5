package dev.likewise.node.store;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads one shard: its current rows, or the rows of one {@link #moment}. Only a moment holds native resources. */
final class RocksShardReader implements ShardReader {
    private final Database database;
    private final ReplicaTable replicas;
    private final SparseRelations sparse;
    private final RegisterFilter filter;
    private final RowDamage damage;
    private final int shard;

    /** Present in a view that {@link #skipping} has made. */
    private final Optional<Consumer<UnreadableRow>> skipped;

    RocksShardReader(
            Database database,
            ReplicaTable replicas,
            SparseRelations sparse,
            RegisterFilter filter,
            RowDamage damage,
            int shard,
            Optional<Consumer<UnreadableRow>> skipped) {
        this.database = database;
        this.replicas = replicas;
        this.sparse = sparse;
        this.filter = filter;
        this.damage = damage;
        this.shard = shard;
        this.skipped = skipped;
    }

    @Override
    public ShardReader skipping(Consumer<UnreadableRow> listener) {
        return new RocksShardReader(database, replicas, sparse, filter, damage, shard, Optional.of(listener));
    }

    @Override
    public ShardState state() {
        return readState(database::get);
    }

    private ShardState readState(BiFunction<Family, byte[], byte[]> rows) {
        byte[] key = Keys.shardState(Keys.buffer(), shard).toBytes();
        byte[] value = rows.apply(Family.META, key);
        return value == null
                ? ShardState.EMPTY
                : Family.META.decode(key, () -> Values.readShardState(value, replicas::replica));
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        database.requireOpen();
        List<StoredRegister> registers = new ArrayList<>(keys.size());
        for (RegisterKey key : keys) {
            registers.add(mayHold(key) ? read(key) : StoredRegister.NONE);
        }
        return registers;
    }

    private boolean mayHold(RegisterKey key) {
        return sparse.mayHold(key.subject()) && filter.mayHold(key);
    }

    private StoredRegister read(RegisterKey key) {
        byte[] row = Keys.register(Keys.buffer(), shard, key).toBytes();
        return registerOrNone(key, row, database.get(Family.EDGES, row));
    }

    @Override
    public StoredRegister register(RegisterKey key) {
        database.requireOpen();
        if (!mayHold(key)) {
            return StoredRegister.NONE;
        }
        byte[] row = Keys.register(Keys.buffer(), shard, key).toBytes();
        return register(row, database.get(Family.EDGES, row));
    }

    @Override
    public StoredRegister registerInMemory(RegisterKey key) {
        database.requireOpen();
        if (!mayHold(key)) {
            return StoredRegister.NONE;
        }
        byte[] row = Keys.register(Keys.buffer(), shard, key).toBytes();
        Database.Peek peek = database.peek(Family.EDGES, row);
        return peek.isKnown() ? register(row, peek.value()) : null;
    }

    private StoredRegister register(byte[] row, byte[] value) {
        try {
            return value == null
                    ? StoredRegister.NONE
                    : Family.EDGES.decode(row, () -> Values.readRegister(value, replicas::replica));
        } catch (UnreadableRowException e) {
            damage.record(Family.EDGES, row, e);
            throw e;
        }
    }

    private StoredRegister registerOrNone(RegisterKey key, byte[] row, byte[] value) {
        try {
            return register(row, value);
        } catch (UnreadableRowException e) {
            skipped.ifPresent(listener -> listener.accept(UnreadableRow.of(key, e.getMessage())));
            return StoredRegister.NONE;
        }
    }

    /** Decodes a row that a scan has found; empty if the scan must skip it. */
    private Optional<KeyedRegister> scanned(byte[] row, byte[] value) {
        RegisterKey key;
        try {
            key = Family.EDGES.decode(row, () -> checked(Keys.register(row)));
        } catch (UnreadableRowException e) {
            damage.record(Family.EDGES, row, e);
            skipped.ifPresent(listener -> listener.accept(
                    new UnreadableRow(Arrays.hashCode(row), Optional.empty(), Optional.empty(), e.getMessage())));
            return Optional.empty();
        }
        StoredRegister stored = registerOrNone(key, row, value);
        return stored.isNone() ? Optional.empty() : Optional.of(new KeyedRegister(key, stored));
    }

    /** An invalid id could be neither the cursor of the next page nor sent to a peer or a consumer. */
    private static RegisterKey checked(RegisterKey key) {
        Ids.check("subject", key.subject().id());
        Ids.check("member", key.member());
        return key;
    }

    @Override
    public PnVector columns(Subject subject) {
        byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
        ColumnsCollector collector = new ColumnsCollector((found, columns) -> {});
        scan(Family.COLUMNS, prefix, false, collector);
        return collector.columns();
    }

    @Override
    public List<StoredRecord> records(ReplicaId origin, long afterSeq, int maxBytes) {
        database.requireOpen();
        int number = replicas.find(origin);
        if (number == 0 || afterSeq == Long.MAX_VALUE) {
            return List.of();
        }
        byte[] from = Keys.log(Keys.buffer(), shard, number, afterSeq + 1).toBytes();
        byte[] to = Keys.after(Keys.origin(Keys.buffer(), shard, number).toBytes());
        List<StoredRecord> records = new ArrayList<>();
        long[] bytes = new long[1];
        database.scan(Family.LOG, from, to, false, (key, value) -> {
            long seq = Keys.lastLong(key);
            bytes[0] += value.length;
            // Stop at a gap or at the limit. The first record may exceed the limit.
            if (seq != afterSeq + records.size() + 1 || (bytes[0] > maxBytes && !records.isEmpty())) {
                return false;
            }
            records.add(Family.LOG.decode(key, () -> new StoredRecord(origin, seq, value)));
            return bytes[0] < maxBytes;
        });
        return records;
    }

    @Override
    public void forEachRegister(BiConsumer<RegisterKey, StoredRegister> visitor) {
        visitRegisters(Keys.shard(Keys.buffer(), shard).toBytes(), true, visitor);
    }

    @Override
    public void forEachRegisterOf(Subject subject, BiConsumer<RegisterKey, StoredRegister> visitor) {
        visitRegisters(Keys.subject(Keys.buffer(), shard, subject).toBytes(), false, visitor);
    }

    private void visitRegisters(byte[] prefix, boolean once, BiConsumer<RegisterKey, StoredRegister> visitor) {
        scan(Family.EDGES, prefix, once, (row, value) -> {
            scanned(row, value).ifPresent(found -> visitor.accept(found.key(), found.stored()));
            return true;
        });
    }

    @Override
    public List<PresentMember> presentMembers(Subject subject, String after, int limit) {
        byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
        List<PresentMember> members = new ArrayList<>();
        database.scan(Family.EDGES, firstKey(subject, after), Keys.after(prefix), false, collect(members, limit));
        return members;
    }

    @Override
    public List<PresentMember> presentMembersBefore(Subject subject, String before, int limit) {
        byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
        byte[] end = before.isEmpty()
                ? Keys.after(prefix)
                : Keys.register(Keys.buffer(), shard, new RegisterKey(subject, before))
                        .toBytes();
        List<PresentMember> members = new ArrayList<>();
        database.scanBackwards(Family.EDGES, prefix, end, collect(members, limit));
        return members;
    }

    private Database.RowVisitor collect(List<PresentMember> members, int limit) {
        return (row, value) -> {
            scanned(row, value)
                    .filter(found -> found.stored().register().present())
                    .ifPresent(found -> members.add(new PresentMember(
                            found.key().member(), found.stored().register())));
            return members.size() < limit;
        };
    }

    /** The key at which a page of a subject's registers begins; {@code after} is "" for the first page. */
    private byte[] firstKey(Subject subject, String after) {
        return after.isEmpty()
                ? Keys.subject(Keys.buffer(), shard, subject).toBytes()
                : Keys.next(Keys.register(Keys.buffer(), shard, new RegisterKey(subject, after)));
    }

    @Override
    public void forEachColumns(BiConsumer<Subject, PnVector> visitor) {
        ColumnsCollector collector = new ColumnsCollector(visitor);
        scan(Family.COLUMNS, Keys.shard(Keys.buffer(), shard).toBytes(), true, collector);
        collector.end();
    }

    @Override
    public LogExtent logExtent(ReplicaId origin) {
        database.requireOpen();
        int number = replicas.find(origin);
        if (number == 0) {
            return LogExtent.NONE;
        }
        byte[] from = Keys.origin(Keys.buffer(), shard, number).toBytes();
        byte[] to = Keys.after(from);
        long[] first = new long[1];
        database.scan(Family.LOG, from, to, false, (key, value) -> {
            first[0] = Keys.lastLong(key);
            return false;
        });
        return first[0] == 0
                ? LogExtent.NONE
                : new LogExtent(first[0], database.approximateBytes(Family.LOG, from, to));
    }

    @Override
    public List<Tombstone> tombstones(ReplicaId origin, Optional<Tombstone> after, long lastSeq, int limit) {
        database.requireOpen();
        int number = replicas.find(origin);
        List<Tombstone> found = new ArrayList<>();
        if (number != 0) {
            byte[] from = after.map(
                            row -> Keys.next(Keys.tombstone(Keys.buffer(), shard, number, row.seq(), row.key())))
                    .orElseGet(() -> Keys.origin(Keys.buffer(), shard, number).toBytes());
            byte[] to = Keys.log(Keys.buffer(), shard, number, lastSeq + 1).toBytes();
            database.scan(Family.TOMBSTONES, from, to, false, (key, value) -> {
                found.add(Family.TOMBSTONES.decode(key, () -> Keys.tombstone(key)));
                return found.size() < limit;
            });
        }
        return found;
    }

    @Override
    public Optional<StagedSnapshot> staged() {
        StagedRows rows = new StagedRows();
        scan(Family.STAGE, Keys.shard(Keys.buffer(), shard).toBytes(), true, rows);
        return rows.staged();
    }

    @Override
    public byte[] stagedChunk(long id, int chunk) {
        return database.get(
                Family.STAGE, Keys.stage(Keys.buffer(), shard, id, chunk).toBytes());
    }

    @Override
    public ShardMoment moment() {
        return new RocksMoment(database.pin());
    }

    private void scan(Family family, byte[] prefix, boolean once, Database.RowVisitor visitor) {
        database.scan(family, prefix, Keys.after(prefix), once, visitor);
    }

    /** Reads this shard from a RocksDB snapshot. */
    private final class RocksMoment implements ShardMoment {
        private final Database.Pin pin;

        /** Made at its first use, because only audits need it. */
        private Predicate<MemberRow> listed;

        RocksMoment(Database.Pin pin) {
            this.pin = pin;
        }

        @Override
        public ShardState state() {
            return readState(pin::get);
        }

        @Override
        public PnVector columns(Subject subject) {
            byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
            ColumnsCollector collector = new ColumnsCollector((found, columns) -> {});
            pin.scan(Family.COLUMNS, prefix, Keys.after(prefix), collector);
            return collector.columns();
        }

        @Override
        public List<SubjectColumns> columns(Optional<Subject> after, int limit) {
            byte[] prefix = Keys.shard(Keys.buffer(), shard).toBytes();
            byte[] from = after.map(subject -> Keys.after(
                            Keys.subject(Keys.buffer(), shard, subject).toBytes()))
                    .orElse(prefix);
            List<SubjectColumns> rows = new ArrayList<>();
            ColumnsCollector collector =
                    new ColumnsCollector((subject, columns) -> rows.add(new SubjectColumns(subject, columns)));
            pin.scan(
                    Family.COLUMNS,
                    from,
                    Keys.after(prefix),
                    (key, value) -> collector.visit(key, value) && rows.size() < limit);
            if (rows.size() < limit) {
                collector.end();
            }
            return rows;
        }

        @Override
        public List<KeyedRegister> registers(Optional<RegisterKey> after, int limit) {
            byte[] prefix = Keys.shard(Keys.buffer(), shard).toBytes();
            byte[] from = after.map(key -> Keys.next(Keys.register(Keys.buffer(), shard, key)))
                    .orElse(prefix);
            return registers(from, Keys.after(prefix), limit);
        }

        @Override
        public List<KeyedRegister> registers(Subject subject, String after, int limit) {
            byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
            return registers(firstKey(subject, after), Keys.after(prefix), limit);
        }

        private List<KeyedRegister> registers(byte[] from, byte[] to, int limit) {
            List<KeyedRegister> rows = new ArrayList<>();
            pin.scan(Family.EDGES, from, to, (key, value) -> {
                scanned(key, value).ifPresent(rows::add);
                return rows.size() < limit;
            });
            return rows;
        }

        @Override
        public List<StoredRegister> registers(List<RegisterKey> keys) {
            List<StoredRegister> registers = new ArrayList<>(keys.size());
            for (RegisterKey key : keys) {
                byte[] row = Keys.register(Keys.buffer(), shard, key).toBytes();
                byte[] value = pin.get(Family.EDGES, row);
                registers.add(registerOrNone(key, row, value));
            }
            return registers;
        }

        @Override
        public Set<MemberRow> memberRows(Collection<MemberRow> rows) {
            pin.requireOpen();
            if (listed == null) {
                listed = MemberLists.at(pin);
            }
            return rows.stream().filter(listed).collect(Collectors.toSet());
        }

        @Override
        public void close() {
            pin.close();
        }
    }

    /** Puts the rows of {@code columns} together, subject by subject. */
    private final class ColumnsCollector implements Database.RowVisitor {
        private final BiConsumer<Subject, PnVector> visitor;
        private Subject subject;
        private PnVector columns = PnVector.EMPTY;

        /** Whether a row of this subject was unreadable. Its other columns alone would give a wrong count. */
        private boolean incomplete;

        /** @param visitor called for each subject when its last row was seen; for the last subject by {@link #end} */
        ColumnsCollector(BiConsumer<Subject, PnVector> visitor) {
            this.visitor = visitor;
        }

        @Override
        public boolean visit(byte[] key, byte[] value) {
            Optional<Subject> known = Optional.empty();
            try {
                Subject of = Family.COLUMNS.decode(key, () -> Keys.columnSubject(key));
                if (!of.equals(subject)) {
                    end();
                    subject = of;
                }
                known = Optional.of(of);
                columns = Family.COLUMNS.decode(
                        key, () -> columns.with(replicas.replica(Keys.lastNumber(key)), Values.readColumn(value)));
            } catch (UnreadableRowException e) {
                damage.record(Family.COLUMNS, key, e);
                skipped.orElseThrow(() -> e)
                        .accept(new UnreadableRow(Arrays.hashCode(key), known, Optional.empty(), e.getMessage()));
                incomplete |= known.isPresent();
            }
            return true;
        }

        PnVector columns() {
            return incomplete ? PnVector.EMPTY : columns;
        }

        void end() {
            if (!columns().isEmpty()) {
                visitor.accept(subject, columns);
            }
            incomplete = false;
            columns = PnVector.EMPTY;
        }
    }

    /** Finds the staged chunks among one shard's rows of {@code stage}. */
    private static final class StagedRows implements Database.RowVisitor {
        private long id;
        private byte[] notes;
        private int first;
        private int last;

        @Override
        public boolean visit(byte[] key, byte[] value) {
            int chunk = Keys.lastNumber(key);
            if (chunk == 0) {
                id = Keys.stageId(key);
                notes = value;
            } else {
                first = first == 0 ? chunk : first;
                last = chunk;
            }
            return true;
        }

        Optional<StagedSnapshot> staged() {
            return notes == null ? Optional.empty() : Optional.of(new StagedSnapshot(id, notes, first, last));
        }
    }

    /**
     * Knows which subjects may have registers in the relations of settings. Few users set them, but every count
     * read checks them. A bitmap by hash answers "none" without a lookup. A shared bit or a purged register causes a
     * needless lookup: with a million subjects, in one read of eight. Unlike the {@link RegisterFilter}, the bitmap is
     * complete when the store opens, and likes do not fill it.
     *
     * <p>Safe for all threads: a thread that sees a commit also sees the bits of its subjects.
     */
    static final class SparseRelations {
        private static final int[] RELATIONS = {Relation.HIDES_COUNT, Relation.HIDES_COUNTS, Relation.COMMENT_SETTINGS};

        /** 1 MiB. */
        private static final int BITS = 1 << 23;

        private final AtomicLongArray words = new AtomicLongArray(BITS / Long.SIZE);

        /** Builds the bitmap from all rows of these relations. */
        static SparseRelations of(Database database, int shards, RowDamage damage) {
            SparseRelations sparse = new SparseRelations();
            ByteWriter writer = Keys.buffer();
            for (int shard = 0; shard < shards; shard++) {
                for (int relation : RELATIONS) {
                    byte[] from = Keys.relation(writer.clear(), shard, relation).toBytes();
                    database.scan(Family.EDGES, from, Keys.after(from), true, (row, value) -> {
                        damage.decodeOrSkip(Family.EDGES, row, () -> Keys.register(row))
                                .ifPresent(key -> sparse.add(key.subject()));
                        return true;
                    });
                }
            }
            return sparse;
        }

        /** Marks a subject; call this before its registers are written. Ignores other relations. */
        void add(Subject subject) {
            if (isSparse(subject)) {
                int bit = bit(subject);
                words.getAndUpdate(bit / Long.SIZE, word -> word | 1L << bit);
            }
        }

        /** Whether a subject may have registers; always true for other relations. */
        boolean mayHold(Subject subject) {
            if (!isSparse(subject)) {
                return true;
            }
            int bit = bit(subject);
            return (words.get(bit / Long.SIZE) & 1L << bit) != 0;
        }

        private static boolean isSparse(Subject subject) {
            for (int relation : RELATIONS) {
                if (subject.relation() == relation) {
                    return true;
                }
            }
            return false;
        }

        private static int bit(Subject subject) {
            return (int) (SubjectHash.mix(subject.id().hashCode()) + subject.relation()) & (BITS - 1);
        }
    }
}
