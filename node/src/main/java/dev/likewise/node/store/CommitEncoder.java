package dev.likewise.node.store;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.NavigableMap;

/** Turns commits into the rows of one batch, including the rows of derived families. For one thread and one batch. */
final class CommitEncoder {
    private static final byte[] NO_VALUE = {};

    private final BatchWriter batch;
    private final ReplicaTable.ForBatch numbers;
    private final MemberLists.Note note;

    CommitEncoder(BatchWriter batch, ReplicaTable replicas, MemberLists.Note note) {
        this.note = note;
        this.batch = batch;
        this.numbers = replicas.new ForBatch();
    }

    void add(Commit commit) {
        int shard = commit.shard();
        commit.registers().forEach(write -> addRegister(shard, write));
        // Explicit rows come after the rows derived from registers, because the later change wins.
        commit.memberRows()
                .forEach(write -> note.add(write.row().key(), write.row().time(), write.there()));
        commit.columns().forEach((subject, columns) -> addColumns(shard, subject, columns));
        commit.records().forEach(record -> addRecord(shard, record));
        commit.trims().forEach((origin, last) -> trim(shard, origin, last));
        commit.stage().forEach(write -> addStage(shard, write));
        Keys.shardState(batch.key(), shard);
        Values.writeShardState(batch.value(), commit.state(), numbers);
        batch.put(Family.META);
    }

    void add(ReceiptTable table, List<Receipt> receipts, long wallMillis) {
        table.add(batch, receipts, wallMillis, numbers);
    }

    private void addRegister(int shard, RegisterWrite write) {
        Keys.register(batch.key(), shard, write.key());
        if (write.after().isNone()) {
            batch.delete(Family.EDGES);
        } else {
            Values.writeRegister(batch.value(), write.after(), numbers);
            batch.put(Family.EDGES);
        }
        moveMember(write.key(), write.before().register(), write.after().register());
        moveTombstone(shard, write);
    }

    private void moveMember(RegisterKey key, Register before, Register after) {
        HybridTimestamp left = before.since();
        HybridTimestamp entered = after.since();
        boolean stays = before.present() && after.present() && left.equals(entered);
        if (before.present() && !stays) {
            note.add(key, left, false);
        }
        if (after.present() && !stays) {
            note.add(key, entered, true);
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

    private void addColumns(int shard, Subject subject, NavigableMap<ReplicaId, PnCounter> columns) {
        columns.forEach((replica, column) -> {
            Keys.column(batch.key(), shard, subject, numbers.applyAsInt(replica));
            if (column.equals(PnCounter.ZERO)) {
                // PnVector has no zero columns. A derived column can become zero.
                batch.delete(Family.COLUMNS);
            } else {
                Values.writeColumn(batch.value(), column);
                batch.put(Family.COLUMNS);
            }
        });
    }

    private void addRecord(int shard, StoredRecord record) {
        Keys.log(batch.key(), shard, numbers.applyAsInt(record.origin()), record.seq());
        batch.put(Family.LOG, record.bytes());
    }

    private void trim(int shard, ReplicaId origin, long last) {
        int number = numbers.applyAsInt(origin);
        Keys.log(batch.key(), shard, number, 0);
        Keys.log(batch.value(), shard, number, last + 1);
        batch.deleteRange(Family.LOG);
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

    /** The whole batch, with the note and the replica numbers that are not written yet. */
    byte[] toBytes() {
        note.addTo(batch);
        for (ReplicaTable.Entry entry : numbers.unwritten()) {
            Keys.replica(batch.key(), entry.number());
            batch.value().text(entry.id().toString());
            batch.put(Family.META);
        }
        return batch.toBytes();
    }

    /** Call this after the batch was written. */
    void written() {
        numbers.written();
    }
}
