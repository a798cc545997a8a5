package dev.likewise.node.runtime.store;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.wire.IdempotencyEntries;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Stores idempotency records in the {@code idempotency_records} column family. Thread-safe.
 *
 * <p>Each key starts with the epoch day, so a single range deletion removes the expired days. A lookup tries every
 * stored day, so it finds a record even after the clock has been changed.
 */
final class IdempotencyTable {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final byte[] FIRST = {};
    private static final byte[] BEYOND = {-1};

    private final Database database;
    private final ReplicaTable replicas;
    private final RowDamage damage;
    private final NavigableSet<Integer> days = new ConcurrentSkipListSet<>();

    /**
     * Loads the set of days that have records.
     */
    IdempotencyTable(Database database, ReplicaTable replicas, RowDamage damage) {
        this.damage = damage;
        this.database = database;
        this.replicas = replicas;
        byte[] from = FIRST;
        while (from != null) {
            from = addDayFrom(from);
        }
    }

    /**
     * Registers the day of the first row at or after a key. Returns the next day's prefix, or {@code null} if there is
     * no such row.
     */
    private byte[] addDayFrom(byte[] from) {
        byte[][] next = new byte[1][];
        database.scan(Family.IDEMPOTENCY_RECORDS, from, BEYOND, true, (key, value) -> {
            int day = new ByteReader(key).u32();
            days.add(day);
            next[0] = Keys.idempotencyDay(Keys.buffer(), day + 1).toBytes();
            return false;
        });
        return next[0];
    }

    /** Adds records to a batch. The first batch of a day also deletes the expired days. */
    void add(
            Batch batch,
            List<IdempotencyRecord> idempotencyRecords,
            long wallMillis,
            ToIntFunction<ReplicaId> numbers) {
        int today = day(wallMillis);
        if (days.add(today)) {
            expire(batch, wallMillis);
        }
        for (IdempotencyRecord idempotencyRecord : idempotencyRecords) {
            Keys.idempotencyRecord(batch.key(), today, idempotencyRecord.user(), idempotencyRecord.key());
            Values.writeIdempotencyRecord(batch.value(), idempotencyRecord, numbers);
            batch.put(Family.IDEMPOTENCY_RECORDS);
        }
    }

    /** Adds the deletion of the expired days to a batch. */
    void expire(Batch batch, long wallMillis) {
        int firstKept = day(wallMillis) - IdempotencyRecords.KEPT_DAYS;
        days.headSet(firstKept).clear();
        Keys.idempotencyDay(batch.key(), 0);
        Keys.idempotencyDay(batch.value(), firstKept);
        batch.deleteRange(Family.IDEMPOTENCY_RECORDS);
    }

    private static int day(long wallMillis) {
        return Math.toIntExact(Math.floorDiv(wallMillis, DAY_MILLIS));
    }

    Optional<IdempotencyRecord> find(String user, IdempotencyKey key) {
        database.requireOpen();
        for (int day : days.descendingSet()) {
            byte[] row = Keys.idempotencyRecord(Keys.buffer(), day, user, key).toBytes();
            byte[] value = database.get(Family.IDEMPOTENCY_RECORDS, row);
            if (value != null) {
                return Optional.of(Family.IDEMPOTENCY_RECORDS.decode(
                        row, () -> Values.readIdempotencyRecord(user, key, value, replicas::replica)));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the overlays, memtables and cached filters prove that no day has this record. */
    boolean isDefinitelyAbsent(String user, IdempotencyKey key) {
        database.requireOpen();
        for (int day : days) {
            Lookup peek = database.peek(
                    Family.IDEMPOTENCY_RECORDS,
                    Keys.idempotencyRecord(Keys.buffer(), day, user, key).toBytes());
            if (!peek.isKnown() || peek.value() != null) {
                return false;
            }
        }
        return true;
    }

    /** Returns up to {@code limit} records of one day, starting at the row with the key {@code from}. */
    IdempotencyPageFrame.Builder page(ByteString from, int limit) {
        IdempotencyPageFrame.Builder page = IdempotencyPageFrame.newBuilder();
        database.scan(
                Family.IDEMPOTENCY_RECORDS,
                from.toByteArray(),
                BEYOND,
                true,
                (row, value) -> damage.decodeOrSkip(Family.IDEMPOTENCY_RECORDS, row, () -> {
                            ByteReader in = new ByteReader(row);
                            int day = in.u32();
                            if (page.getIdempotencyRecordsCount() == limit
                                    || (page.getIdempotencyRecordsCount() > 0 && day != page.getDay())) {
                                page.setNext(ByteString.copyFrom(row));
                                return false;
                            }
                            String user = in.terminatedId();
                            IdempotencyKey key = new IdempotencyKey(in.u64(), in.u64());
                            page.setDay(day)
                                    .addIdempotencyRecords(IdempotencyEntries.entry(
                                            Values.readIdempotencyRecord(user, key, value, replicas::replica)));
                            return true;
                        })
                        .orElse(true));
        return page;
    }
}
