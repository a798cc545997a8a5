package dev.likewise.node.runtime.store;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;

/**
 * Encodes commits as the rows of one write batch, including the rows of derived column families. Single use; not
 * thread-safe.
 */
final class CommitEncoder {
    private static final byte[] NO_VALUE = {};

    private final Batch batch;
    private final ReplicaTable.ForBatch numbers;

    CommitEncoder(Batch batch, ReplicaTable replicas) {
        this.batch = batch;
        this.numbers = replicas.new ForBatch();
    }

    /** @param stored the shard before this batch */
    void add(Commit commit, ShardReader stored) {
        int shard = commit.shard();
        commit.registers().forEach(write -> addRegister(shard, write));
        // Explicit rows come after the rows derived from registers, because the later change wins.
        commit.elementRows().forEach(write -> addRow(write.row(), write.present()));
        commit.counters().forEach((subject, write) -> addCounter(shard, subject, write.after()));
        commit.deltas().forEach(delta -> addDelta(shard, delta));
        commit.trims().forEach((origin, last) -> {
            trim(shard, origin, stored.logExtent(origin).firstSeq(), last);
            // After a fork, the log can continue below the trimmed position.
            markTrimmed(shard, origin, Math.min(last, commit.state().applied().seq(origin)));
        });
        commit.stage().forEach(write -> addStage(shard, write));
        Keys.shardState(batch.key(), shard);
        Values.writeShardState(batch.value(), commit.state(), numbers);
        batch.put(Family.META);
    }

    void add(IdempotencyTable table, List<IdempotencyRecord> idempotencyRecords, long wallMillis) {
        table.add(batch, idempotencyRecords, wallMillis, numbers);
    }

    private void addRegister(int shard, RegisterWrite write) {
        Keys.register(batch.key(), shard, write.key());
        if (write.after().isNone()) {
            batch.delete(Family.REGISTERS);
        } else {
            Values.writeRegister(batch.value(), write.after(), numbers);
            batch.put(Family.REGISTERS);
        }
        moveElement(write.key(), write.before().register(), write.after().register());
        moveDerivedRows(write);
        moveTombstone(shard, write);
    }

    private void moveElement(RegisterKey key, LwwRegister before, LwwRegister after) {
        HybridTimestamp left = before.since();
        HybridTimestamp entered = after.since();
        boolean stays = before.present() && after.present() && left.equals(entered);
        if (before.present() && !stays) {
            addElement(key, left, false);
        }
        if (after.present() && !stays) {
            addElement(key, entered, true);
        }
    }

    private void addElement(RegisterKey key, HybridTimestamp since, boolean present) {
        Keys.elementRow(batch.key(), key, since);
        endElementRow(present);
    }

    private void moveDerivedRows(RegisterWrite write) {
        List<ElementRow> before =
                ElementRow.derivedFrom(write.key(), write.before().register());
        List<ElementRow> after =
                ElementRow.derivedFrom(write.key(), write.after().register());
        if (!before.isEmpty() || !after.isEmpty()) {
            before.stream().filter(row -> !after.contains(row)).forEach(row -> addRow(row, false));
            after.stream().filter(row -> !before.contains(row)).forEach(row -> addRow(row, true));
        }
    }

    private void addRow(ElementRow row, boolean present) {
        Keys.elementRow(batch.key(), row);
        endElementRow(present);
    }

    private void endElementRow(boolean present) {
        if (present) {
            batch.put(Family.ELEMENTS, NO_VALUE);
        } else {
            batch.delete(Family.ELEMENTS);
        }
    }

    private void moveTombstone(int shard, RegisterWrite write) {
        StoredRegister before = write.before();
        StoredRegister after = write.after();
        // This also works if both keys are equal, because the later entry of a batch wins.
        if (before.register().isTombstone()) {
            tombstoneKey(shard, write.key(), before);
            batch.delete(Family.TOMBSTONES);
        }
        if (after.register().isTombstone()) {
            tombstoneKey(shard, write.key(), after);
            batch.put(Family.TOMBSTONES, NO_VALUE);
        }
    }

    private void tombstoneKey(int shard, RegisterKey key, StoredRegister stored) {
        int origin = numbers.applyAsInt(stored.register().stamp().replica());
        Keys.tombstone(batch.key(), shard, origin, stored.tombstoneSeq(), key);
    }

    private void addCounter(int shard, Subject subject, PnVector counter) {
        Keys.subject(batch.key(), shard, subject);
        if (counter.isEmpty()) {
            batch.delete(Family.COUNTERS);
        } else {
            Values.writeCounter(batch.value(), counter, numbers);
            batch.put(Family.COUNTERS);
        }
    }

    private void addDelta(int shard, StoredDelta delta) {
        Keys.log(batch.key(), shard, numbers.applyAsInt(delta.origin()), delta.seq());
        batch.put(Family.LOG, delta.bytes());
    }

    /** A range that covered earlier trims would make RocksDB rewrite them again while a snapshot can see them. */
    private void trim(int shard, ReplicaId origin, long first, long last) {
        if (first <= last) {
            int number = numbers.applyAsInt(origin);
            Keys.log(batch.key(), shard, number, first);
            Keys.log(batch.value(), shard, number, last + 1);
            batch.deleteRange(Family.LOG);
        }
    }

    private void markTrimmed(int shard, ReplicaId origin, long last) {
        Keys.trimmed(batch.key(), shard, numbers.applyAsInt(origin));
        batch.value().u64(last);
        batch.put(Family.META);
    }

    private void addStage(int shard, StageWrite write) {
        if (write instanceof StageWrite.Put put) {
            Keys.stage(batch.key(), shard, put.id(), put.chunk());
            batch.put(Family.STAGE, put.content());
        } else if (write instanceof StageWrite.Erase erase && erase.first() == erase.last()) {
            Keys.stage(batch.key(), shard, erase.id(), erase.first());
            batch.delete(Family.STAGE);
        } else if (write instanceof StageWrite.Erase erase) {
            Keys.stage(batch.key(), shard, erase.id(), erase.first());
            // The range's end is exclusive. An overflow is harmless, because the key's last part is unsigned.
            Keys.stage(batch.value(), shard, erase.id(), erase.last() + 1);
            batch.deleteRange(Family.STAGE);
        }
    }

    /** Returns the complete batch, including any replica numbers not yet persisted. */
    Batch finish() {
        for (ReplicaTable.Entry entry : numbers.unwritten()) {
            Keys.replica(batch.key(), entry.number());
            batch.value().text(entry.id().toString());
            batch.put(Family.META);
        }
        return batch;
    }

    /** Whether the batch assigns a number to a replica. */
    boolean addsReplicas() {
        return !numbers.unwritten().isEmpty();
    }

    /** Call this after the batch was written. */
    void written() {
        numbers.written();
    }
}
