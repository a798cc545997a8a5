package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordBuilder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The end of this replica's own log. It collects the changes of a step into a record, and begins another one when that
 * is full. Records have consecutive numbers, and each continues the chain of the one before.
 */
final class OwnLog {
    private final ReplicaId self;
    private final int recordBytes;
    private final HybridClock clock;
    private final Map<Subject, Set<ReplicaId>> moved = new HashMap<>();
    private LogPosition end;
    private RecordBuilder open;

    OwnLog(ReplicaId self, int recordBytes, HybridClock clock, LogPosition end) {
        this.self = self;
        this.recordBytes = recordBytes;
        this.clock = clock;
        this.end = end;
        this.open = new RecordBuilder(self);
    }

    /** The position of the last sealed record. */
    LogPosition end() {
        return end;
    }

    /** The number that the open record gets. */
    long openSeq() {
        return end.seq() + 1;
    }

    /** Adds a tap. The caller adds its receipt, and then calls {@link #sealIfFull}. */
    void tap(RegisterKey key, Register register) {
        open.tap(key, register);
    }

    void receipt(Receipt receipt) {
        open.receipt(receipt);
    }

    /** One of the own columns has changed, so the open record must carry it. The caller then calls {@link #sealIfFull}. */
    void column(Subject subject, ReplicaId column) {
        if (moved.computeIfAbsent(subject, first -> new HashSet<>()).add(column)) {
            open.reserveColumn(subject, column.kind());
        }
    }

    void sealIfFull(StepState step) {
        if (open.bytes() >= recordBytes) {
            seal(step);
        }
    }

    /** Ends the open record, unless it is empty, and adds it to the step's commit. */
    void seal(StepState step) {
        if (open.isEmpty()) {
            return;
        }
        Map<Subject, PnVector> columns = new TreeMap<>();
        moved.forEach((subject, ids) -> ids.forEach(id -> columns.put(
                subject, columns.getOrDefault(subject, PnVector.EMPTY).with(id, step.column(subject, id)))));
        StoredRecord sealed = open.seal(openSeq(), end.chain(), clock.highWater(), columns);
        step.add(sealed);
        end = sealed.position();
        open = new RecordBuilder(self);
        moved.clear();
    }
}
