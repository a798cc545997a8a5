package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaBuilder;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The tail of this replica's delta log. It accumulates the changes of a step in an open delta, and starts another one
 * when that is full. Deltas have consecutive sequence numbers, and each one extends the hash chain of its predecessor.
 *
 * <p>A delta is a fragment of the shard's state: the registers that this replica has written and the new values of its
 * counter entries. Because it batches several mutations, it is what the paper calls a delta-group.
 *
 * <p>Source: Almeida, Shoker, Baquero, "Delta state replicated data types", JPDC 111, 2018.
 */
final class DeltaLog {
    /** Identifies one entry of a subject's PN-counter. */
    record CounterEntryKey(Subject subject, ReplicaId id) {}

    private final ReplicaId self;
    private final int deltaBytes;
    private final HybridClock clock;
    /** In the order of their first change, which keeps the encoding deterministic. */
    private final Set<CounterEntryKey> changedEntries = new LinkedHashSet<>();

    private LogPosition end;
    private DeltaBuilder open;

    DeltaLog(ReplicaId self, int deltaBytes, HybridClock clock, LogPosition end) {
        this.self = self;
        this.deltaBytes = deltaBytes;
        this.clock = clock;
        this.end = end;
        this.open = new DeltaBuilder(self);
    }

    /** Returns the position of the last sealed delta. */
    LogPosition end() {
        return end;
    }

    /** Returns the sequence number that the open delta will have. */
    long openSeq() {
        return end.seq() + 1;
    }

    /** Adds a register write. The caller adds its idempotency record, and then calls {@link #sealIfFull}. */
    void addRegister(RegisterKey key, LwwRegister register) {
        open.register(key, register);
    }

    void addIdempotencyRecord(IdempotencyRecord idempotencyRecord) {
        open.idempotencyRecord(idempotencyRecord);
    }

    /**
     * Marks a local counter entry as changed, so that the open delta carries it. The caller then calls
     * {@link #sealIfFull}.
     */
    void markEntryChanged(Subject subject, ReplicaId entry) {
        if (changedEntries.add(new CounterEntryKey(subject, entry))) {
            open.reserveEntry(subject, entry.kind());
        }
    }

    void sealIfFull(StepState step) {
        if (open.bytes() >= deltaBytes) {
            seal(step);
        }
    }

    /** Seals the open delta, unless it is empty, and adds it to the step's commit. */
    void seal(StepState step) {
        if (open.isEmpty()) {
            return;
        }
        Map<Subject, PnVector> entries = new LinkedHashMap<>();
        for (CounterEntryKey changed : changedEntries) {
            PnVector entry = PnVector.of(changed.id(), step.counterEntry(changed.subject(), changed.id()));
            entries.merge(changed.subject(), entry, PnVector::merge);
        }
        StoredDelta sealed = open.seal(openSeq(), end.chain(), commitTime(step.now.wallMicros()), entries);
        step.add(sealed);
        end = sealed.position();
        open = new DeltaBuilder(self);
        changedEntries.clear();
    }

    /**
     * Returns the time from which a delta's retention counts. Imports and retractions take no timestamp from the hybrid
     * clock, which is zero on a new disk and old after a long stop. The commit then advances it to the wall clock.
     */
    private HybridTimestamp commitTime(long wallMicros) {
        return WriteApplier.isPlausible(wallMicros)
                ? HybridTimestamp.max(clock.latest(), HybridTimestamp.ofMicros(wallMicros))
                : clock.latest();
    }
}
