package dev.likewise.node.runtime.store;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.engine.DiskReads;
import dev.likewise.node.runtime.engine.DiskReads.Waiter;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reads one shard, either its current rows or those of a {@link #readSnapshot}. Only a read snapshot holds native
 * resources.
 */
final class RocksShardReader implements ShardReader {
    /** The parts of a store that the readers of all shards use. */
    record Shared(
            Database database,
            ReplicaTable replicas,
            SavedFilter filter,
            DiskReads diskReads,
            RowCache counters,
            RowDamage damage) {}

    private final Shared shared;
    private final Database database;
    private final ReplicaTable replicas;
    private final RowDamage damage;
    private final int shard;

    /** Present in a view created by {@link #skipping}. */
    private final Optional<Consumer<UnreadableRow>> skipped;

    RocksShardReader(Shared shared, int shard, Optional<Consumer<UnreadableRow>> skipped) {
        this.shared = shared;
        this.database = shared.database();
        this.replicas = shared.replicas();
        this.damage = shared.damage();
        this.shard = shard;
        this.skipped = skipped;
    }

    @Override
    public ShardReader skipping(Consumer<UnreadableRow> listener) {
        return new RocksShardReader(shared, shard, Optional.of(listener));
    }

    @Override
    public ShardState state() {
        return readState(database::get);
    }

    private ShardState readState(BiFunction<Family, byte[], byte[]> rows) {
        return readState(shard, replicas, rows);
    }

    static ShardState readState(int shard, ReplicaTable replicas, BiFunction<Family, byte[], byte[]> rows) {
        byte[] key = Keys.shardState(Keys.buffer(), shard).toBytes();
        byte[] value = rows.apply(Family.META, key);
        return value == null
                ? ShardState.EMPTY
                : Family.META.decode(key, () -> Values.readShardState(value, replicas::replica));
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        database.requireOpen();
        List<Lookup> rows = shared.diskReads()
                .loadAll(Waiter.STEP, keys, this::peek, key -> Lookup.of(database.get(Family.REGISTERS, rowOf(key))));
        List<StoredRegister> registers = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] value = rows.get(i).value();
            registers.add(value == null ? StoredRegister.NONE : registerOrNone(keys.get(i), rowOf(keys.get(i)), value));
        }
        return registers;
    }

    private boolean mayHold(RegisterKey key) {
        return shared.filter().current().mayHold(key);
    }

    /** Returns null if the lookup needs the disk. */
    private Lookup peek(RegisterKey key) {
        return mayHold(key) ? database.peek(Family.REGISTERS, rowOf(key)).orNull() : Lookup.ABSENT;
    }

    private byte[] rowOf(RegisterKey key) {
        return Keys.register(Keys.buffer(), shard, key).toBytes();
    }

    @Override
    public StoredRegister register(RegisterKey key) {
        database.requireOpen();
        if (!mayHold(key)) {
            return StoredRegister.NONE;
        }
        byte[] row = rowOf(key);
        return register(row, database.get(Family.REGISTERS, row));
    }

    @Override
    public StoredRegister registerInMemory(RegisterKey key) {
        database.requireOpen();
        if (!mayHold(key)) {
            return StoredRegister.NONE;
        }
        byte[] row = rowOf(key);
        Lookup peek = database.peek(Family.REGISTERS, row);
        return peek.isKnown() ? register(row, peek.value()) : null;
    }

    private StoredRegister register(byte[] row, byte[] value) {
        try {
            return value == null
                    ? StoredRegister.NONE
                    : Family.REGISTERS.decode(row, () -> Values.readRegister(value, replicas::replica));
        } catch (UnreadableRowException e) {
            damage.record(Family.REGISTERS, row, e);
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
            key = Family.REGISTERS.decode(row, () -> checked(Keys.register(row)));
        } catch (UnreadableRowException e) {
            damage.record(Family.REGISTERS, row, e);
            skipped.ifPresent(listener -> listener.accept(
                    new UnreadableRow(Arrays.hashCode(row), Optional.empty(), Optional.empty(), e.getMessage())));
            return Optional.empty();
        }
        StoredRegister stored = registerOrNone(key, row, value);
        return stored.isNone() ? Optional.empty() : Optional.of(new KeyedRegister(key, stored));
    }

    /** An invalid id could be neither the cursor of the next page nor sent to a peer or a consumer. */
    private static RegisterKey checked(RegisterKey key) {
        key.subject().check();
        Ids.check("element", key.element());
        return key;
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        database.requireOpen();
        byte[] row = counterKey(subject);
        return counter(subject, row, shared.counters().get(row, () -> database.get(Family.COUNTERS, row)));
    }

    @Override
    public List<PnVector> counters(List<Subject> subjects) {
        database.requireOpen();
        return shared.diskReads().loadAll(Waiter.STEP, subjects, this::counterEntriesInMemory, this::counterEntries);
    }

    @Override
    public PnVector counterEntriesInMemory(Subject subject) {
        // The cache outlives the database, so cached counts stay available while a failed store is being reopened.
        byte[] row = counterKey(subject);
        Lookup cached = shared.counters().find(row);
        return cached.isKnown() ? counter(subject, row, cached.value()) : null;
    }

    @Override
    public boolean isCounterInMemory(Subject subject) {
        return shared.counters().knows(() -> counterKey(subject));
    }

    private byte[] counterKey(Subject subject) {
        return Keys.subject(Keys.buffer(), shard, subject).toBytes();
    }

    private PnVector counter(Subject subject, byte[] row, byte[] value) {
        try {
            return value == null
                    ? PnVector.EMPTY
                    : Family.COUNTERS.decode(row, () -> Values.readCounter(value, replicas::replica));
        } catch (UnreadableRowException e) {
            skipCounter(Optional.of(subject), row, e);
            return PnVector.EMPTY;
        }
    }

    /** Decodes a row that a scan has found; empty if the scan must skip it. */
    private Optional<SubjectCounter> scannedCounter(byte[] row, byte[] value) {
        Subject subject;
        try {
            subject = Family.COUNTERS.decode(row, () -> Keys.counterSubject(row).check());
        } catch (UnreadableRowException e) {
            skipCounter(Optional.empty(), row, e);
            return Optional.empty();
        }
        PnVector counter = counter(subject, row, value);
        return counter.isEmpty() ? Optional.empty() : Optional.of(new SubjectCounter(subject, counter));
    }

    /** Reports an undecodable counter, and rethrows the error unless this view skips such rows. */
    private void skipCounter(Optional<Subject> subject, byte[] row, UnreadableRowException error) {
        damage.record(Family.COUNTERS, row, error);
        subject.ifPresent(known -> damage.announceCounter(known, shard));
        skipped.orElseThrow(() -> error)
                .accept(new UnreadableRow(Arrays.hashCode(row), subject, Optional.empty(), error.getMessage()));
    }

    @Override
    public List<StoredDelta> deltas(ReplicaId origin, long afterSeq, int maxBytes) {
        database.requireOpen();
        int number = replicas.find(origin);
        if (number == 0 || afterSeq == Long.MAX_VALUE || afterSeq < trimmed(number)) {
            return List.of();
        }
        byte[] from = Keys.log(Keys.buffer(), shard, number, afterSeq + 1).toBytes();
        byte[] to = Keys.after(Keys.origin(Keys.buffer(), shard, number).toBytes());
        List<StoredDelta> deltas = new ArrayList<>();
        long[] bytes = new long[1];
        database.scan(Family.LOG, from, to, false, (key, value) -> {
            long seq = Keys.lastLong(key);
            bytes[0] += value.length;
            // Stop at a gap or at the limit. The first delta may exceed the limit.
            if (seq != afterSeq + deltas.size() + 1 || (bytes[0] > maxBytes && !deltas.isEmpty())) {
                return false;
            }
            deltas.add(Family.LOG.decode(key, () -> new StoredDelta(origin, seq, value)));
            return bytes[0] < maxBytes;
        });
        return deltas;
    }

    @Override
    public void forEachRegister(BiConsumer<RegisterKey, StoredRegister> visitor) {
        visitRegisters(Keys.shard(Keys.buffer(), shard).toBytes(), true, visitor);
    }

    @Override
    public void forEachRegisterOf(Subject subject, BiConsumer<RegisterKey, StoredRegister> visitor) {
        visitRegisters(Keys.subject(Keys.buffer(), shard, subject).toBytes(), false, visitor);
    }

    private void visitRegisters(byte[] prefix, boolean bypassCache, BiConsumer<RegisterKey, StoredRegister> visitor) {
        scan(Family.REGISTERS, prefix, bypassCache, (row, value) -> {
            scanned(row, value).ifPresent(found -> visitor.accept(found.key(), found.stored()));
            return true;
        });
    }

    @Override
    public List<PresentElement> presentElements(Subject subject, String after, int limit) {
        byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
        List<PresentElement> elements = new ArrayList<>();
        database.scan(Family.REGISTERS, firstKey(subject, after), Keys.after(prefix), false, collect(elements, limit));
        return elements;
    }

    @Override
    public List<PresentElement> presentElementsBefore(Subject subject, String before, int limit) {
        byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
        byte[] end = before.isEmpty()
                ? Keys.after(prefix)
                : Keys.register(Keys.buffer(), shard, new RegisterKey(subject, before))
                        .toBytes();
        List<PresentElement> elements = new ArrayList<>();
        database.scanBackwards(Family.REGISTERS, prefix, end, collect(elements, limit));
        return elements;
    }

    private Database.RowVisitor collect(List<PresentElement> elements, int limit) {
        return (row, value) -> {
            scanned(row, value)
                    .filter(found -> found.stored().register().present())
                    .ifPresent(found -> elements.add(new PresentElement(
                            found.key().element(), found.stored().register())));
            return elements.size() < limit;
        };
    }

    /** The key at which a page of a subject's registers begins; {@code after} is "" for the first page. */
    private byte[] firstKey(Subject subject, String after) {
        return after.isEmpty()
                ? Keys.subject(Keys.buffer(), shard, subject).toBytes()
                : Keys.next(Keys.register(Keys.buffer(), shard, new RegisterKey(subject, after)));
    }

    @Override
    public void forEachCounter(BiConsumer<Subject, PnVector> visitor) {
        scan(Family.COUNTERS, Keys.shard(Keys.buffer(), shard).toBytes(), true, (row, value) -> {
            scannedCounter(row, value).ifPresent(found -> visitor.accept(found.subject(), found.counterEntries()));
            return true;
        });
    }

    @Override
    public LogExtent logExtent(ReplicaId origin) {
        database.requireOpen();
        int number = replicas.find(origin);
        if (number == 0) {
            return LogExtent.NONE;
        }
        byte[] from =
                Keys.log(Keys.buffer(), shard, number, trimmed(number) + 1).toBytes();
        byte[] to = Keys.after(Keys.origin(Keys.buffer(), shard, number).toBytes());
        long[] first = new long[1];
        database.scan(Family.LOG, from, to, false, (key, value) -> {
            first[0] = Keys.lastLong(key);
            return false;
        });
        if (first[0] == 0) {
            return LogExtent.NONE;
        }
        // Trimmed deltas remain in the files until a compaction, and must not count.
        byte[] retained = Keys.log(Keys.buffer(), shard, number, first[0]).toBytes();
        return new LogExtent(first[0], database.approximateBytes(Family.LOG, retained, to));
    }

    /**
     * Returns the position after which a scan of an origin's log must begin. Trimmed deltas stay in the files until a
     * compaction, and a seek into them would read them all, which can be a gigabyte.
     */
    private long trimmed(int replica) {
        byte[] key = Keys.trimmed(Keys.buffer(), shard, replica).toBytes();
        return Values.number(database.get(Family.META, key));
    }

    @Override
    public List<Tombstone> tombstones(
            ReplicaId origin, Optional<Tombstone> after, long firstSeq, long lastSeq, int limit) {
        database.requireOpen();
        int number = replicas.find(origin);
        List<Tombstone> found = new ArrayList<>();
        if (number != 0) {
            byte[] from = after.map(
                            row -> Keys.next(Keys.tombstone(Keys.buffer(), shard, number, row.seq(), row.key())))
                    .orElseGet(() ->
                            Keys.log(Keys.buffer(), shard, number, firstSeq).toBytes());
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
    public ShardReadSnapshot readSnapshot() {
        return new RocksReadSnapshot(database.snapshot());
    }

    private void scan(Family family, byte[] prefix, boolean bypassCache, Database.RowVisitor visitor) {
        database.scan(family, prefix, Keys.after(prefix), bypassCache, visitor);
    }

    /** Reads this shard from a {@link Database.Snapshot}. */
    private final class RocksReadSnapshot implements ShardReadSnapshot {
        private final Database.Snapshot snapshot;

        RocksReadSnapshot(Database.Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public ShardState state() {
            return readState(snapshot::get);
        }

        @Override
        public PnVector counterEntries(Subject subject) {
            byte[] row = counterKey(subject);
            return counter(subject, row, snapshot.get(Family.COUNTERS, row));
        }

        @Override
        public List<SubjectCounter> counterEntries(Optional<Subject> after, int limit) {
            byte[] prefix = Keys.shard(Keys.buffer(), shard).toBytes();
            byte[] from = after.map(subject -> Keys.after(counterKey(subject))).orElse(prefix);
            List<SubjectCounter> rows = new ArrayList<>();
            snapshot.scan(Family.COUNTERS, from, Keys.after(prefix), (row, value) -> {
                scannedCounter(row, value).ifPresent(rows::add);
                return rows.size() < limit;
            });
            return rows;
        }

        @Override
        public List<KeyedRegister> registers(Optional<RegisterKey> after, int limit) {
            byte[] prefix = Keys.shard(Keys.buffer(), shard).toBytes();
            byte[] from =
                    after.map(key -> firstKey(key.subject(), key.element())).orElse(prefix);
            return registers(from, Keys.after(prefix), limit);
        }

        @Override
        public List<KeyedRegister> registers(Subject subject, String after, int limit) {
            byte[] prefix = Keys.subject(Keys.buffer(), shard, subject).toBytes();
            return registers(firstKey(subject, after), Keys.after(prefix), limit);
        }

        private List<KeyedRegister> registers(byte[] from, byte[] to, int limit) {
            List<KeyedRegister> rows = new ArrayList<>();
            snapshot.scan(Family.REGISTERS, from, to, (key, value) -> {
                scanned(key, value).ifPresent(rows::add);
                return rows.size() < limit;
            });
            return rows;
        }

        @Override
        public List<StoredRegister> registers(List<RegisterKey> keys) {
            List<StoredRegister> registers = new ArrayList<>(keys.size());
            for (RegisterKey key : keys) {
                byte[] row = rowOf(key);
                byte[] value = snapshot.get(Family.REGISTERS, row);
                registers.add(registerOrNone(key, row, value));
            }
            return registers;
        }

        @Override
        public Set<ElementRow> elementRows(Collection<ElementRow> rows) {
            snapshot.requireOpen();
            return rows.stream()
                    .filter(row -> snapshot.get(
                                    Family.ELEMENTS,
                                    Keys.elementRow(Keys.buffer(), row).toBytes())
                            != null)
                    .collect(Collectors.toSet());
        }

        @Override
        public void close() {
            snapshot.close();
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
}
