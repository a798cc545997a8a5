package dev.likewise.node.store;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.replication.proto.ReceiptsPage;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.wire.ReceiptEntries;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Keeps the receipts of idempotency keys in the family {@code receipts}. Safe for all threads.
 *
 * <p>A row's key begins with its day since 1970, so one range deletion removes expired days. A lookup tries all stored
 * days, so it finds a receipt even after the clock was changed.
 */
final class ReceiptTable {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final byte[] FIRST = {};
    private static final byte[] BEYOND = {-1};

    private final Database database;
    private final ReplicaTable replicas;
    private final RowDamage damage;
    private final NavigableSet<Integer> days = new ConcurrentSkipListSet<>();
    private final int keptDays;

    /**
     * Reads which days have receipts.
     *
     * @param ttlMillis the shortest time for which a receipt is kept
     */
    ReceiptTable(Database database, ReplicaTable replicas, long ttlMillis, RowDamage damage) {
        this.damage = damage;
        this.database = database;
        this.replicas = replicas;
        this.keptDays = Math.toIntExact(Math.floorDiv(ttlMillis + DAY_MILLIS - 1, DAY_MILLIS));
        byte[] from = FIRST;
        while (from != null) {
            from = addDayFrom(from);
        }
    }

    /**
     * Notes the day of the first row at or after a key. Returns the next day's prefix, or {@code null} without a row.
     */
    private byte[] addDayFrom(byte[] from) {
        byte[][] next = new byte[1][];
        database.scan(Family.RECEIPTS, from, BEYOND, true, (key, value) -> {
            int day = new ByteReader(key).u32();
            days.add(day);
            next[0] = Keys.receiptDay(Keys.buffer(), day + 1).toBytes();
            return false;
        });
        return next[0];
    }

    /** Adds receipts to a batch. The first batch of a day also deletes the expired days. */
    void add(BatchWriter batch, List<Receipt> receipts, long wallMillis, ToIntFunction<ReplicaId> numbers) {
        int today = day(wallMillis);
        if (days.add(today)) {
            expire(batch, wallMillis);
        }
        for (Receipt receipt : receipts) {
            Keys.receipt(batch.key(), today, receipt.user(), receipt.key());
            Values.writeReceipt(batch.value(), receipt, numbers);
            batch.put(Family.RECEIPTS);
        }
    }

    /** Adds the deletion of the expired days to a batch. */
    void expire(BatchWriter batch, long wallMillis) {
        int firstKept = day(wallMillis) - keptDays;
        days.headSet(firstKept).clear();
        Keys.receiptDay(batch.key(), 0);
        Keys.receiptDay(batch.value(), firstKept);
        batch.deleteRange(Family.RECEIPTS);
    }

    private static int day(long wallMillis) {
        return Math.toIntExact(Math.floorDiv(wallMillis, DAY_MILLIS));
    }

    Optional<Receipt> find(String user, ReceiptKey key) {
        database.requireOpen();
        for (int day : days.descendingSet()) {
            byte[] row = Keys.receipt(Keys.buffer(), day, user, key).toBytes();
            byte[] value = database.get(Family.RECEIPTS, row);
            if (value != null) {
                return Optional.of(
                        Family.RECEIPTS.decode(row, () -> Values.readReceipt(user, key, value, replicas::replica)));
            }
        }
        return Optional.empty();
    }

    /** Whether the memtables and the cached filters show that no day has this receipt. */
    boolean isSurelyAbsent(String user, ReceiptKey key) {
        database.requireOpen();
        for (int day : days) {
            Database.Peek peek = database.peek(
                    Family.RECEIPTS, Keys.receipt(Keys.buffer(), day, user, key).toBytes());
            if (!peek.isKnown() || peek.value() != null) {
                return false;
            }
        }
        return true;
    }

    /** Up to {@code limit} receipts of one day, beginning at the row with the key {@code from}. */
    ReceiptsPage.Builder page(ByteString from, int limit) {
        ReceiptsPage.Builder page = ReceiptsPage.newBuilder();
        database.scan(
                Family.RECEIPTS,
                from.toByteArray(),
                BEYOND,
                true,
                (row, value) -> damage.decodeOrSkip(Family.RECEIPTS, row, () -> {
                            ByteReader in = new ByteReader(row);
                            int day = in.u32();
                            if (page.getReceiptsCount() == limit
                                    || (page.getReceiptsCount() > 0 && day != page.getDay())) {
                                page.setNext(ByteString.copyFrom(row));
                                return false;
                            }
                            String user = in.terminatedId();
                            ReceiptKey key = new ReceiptKey(in.u64(), in.u64());
                            page.setDay(day)
                                    .addReceipts(ReceiptEntries.entry(
                                            Values.readReceipt(user, key, value, replicas::replica)));
                            return true;
                        })
                        .orElse(true));
        return page;
    }
}
