package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Outcome.Fault;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.Chain;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;

/**
 * Applies the records of other replicas, in the order of each log and each exactly once.
 *
 * <p>Invariant: the applied vector says exactly which records are in the registers, because both change in one commit.
 * A duplicate is skipped. A record after a gap is dropped and sent again later. A record that breaks the chain is
 * refused.
 */
final class RemoteRecords {
    private final ReplicaId self;
    private final HybridClock clock;
    private final Rules rules;
    private final Counting counting;
    private final ForkDetector forks;

    RemoteRecords(ReplicaId self, HybridClock clock, Rules rules, Counting counting, ForkDetector forks) {
        this.self = self;
        this.clock = clock;
        this.rules = rules;
        this.counting = counting;
        this.forks = forks;
    }

    /**
     * Applies the new records of a message.
     *
     * @return whether any record was applied
     */
    boolean apply(StepState step, ReplicaId from, Message.Records message) {
        boolean any = false;
        long seq = message.firstSeq();
        for (byte[] bytes : message.records()) {
            if (seq > step.applied.seq(message.origin())) {
                if (!applyNext(step, from, message.origin(), seq, bytes)) {
                    return any;
                }
                any = true;
            }
            seq++;
        }
        return any;
    }

    private boolean applyNext(StepState step, ReplicaId from, ReplicaId origin, long seq, byte[] bytes) {
        LogPosition before = step.applied.of(origin);
        if (!rules.isNext(before, seq)) {
            return false;
        }
        StoredRecord record;
        DecodedRecord decoded;
        try {
            record = new StoredRecord(origin, seq, bytes);
            if (!rules.extendsChain(Chain.next(before.chain(), bytes, Long.BYTES), record.chain())) {
                step.fault(Fault.Kind.CHAIN_BROKEN, from, origin, "record " + seq + " does not extend " + before);
                if (step.members.isRetired(origin)) {
                    forks.suspect(step, origin);
                }
                return false;
            }
            // All checks come before the first change.
            decoded = RecordReader.read(record);
        } catch (IllegalArgumentException unreadable) {
            step.fault(Fault.Kind.RECORD_UNREADABLE, from, origin, unreadable.getMessage());
            return false;
        }
        apply(step, from, record, decoded);
        return true;
    }

    private void apply(StepState step, ReplicaId from, StoredRecord record, DecodedRecord decoded) {
        ReplicaId origin = record.origin();
        step.add(record);
        step.advance(origin, record.position());
        if (rules.takesColumn(origin, self, step.members.isRetired(origin))) {
            decoded.columns()
                    .forEach((subject, owned) -> owned.forEach((id, column) ->
                            step.setColumn(subject, id, rules.heardColumn(step.column(subject, id), column))));
        }
        if (origin.isSiblingOf(self)) {
            step.receipts.addAll(decoded.receipts());
        }
        follow(step, from, origin, decoded);
        step.load(decoded.taps().stream().map(DecodedRecord.Tap::key).toList());
        decoded.taps().forEach(tap -> counting.merge(step, tap.key(), tap.register(), record.seq()));
    }

    /** Lets the own clock follow the origin's clock. Skipped if the wall clock is wrong, as the limit is wrong too. */
    private void follow(StepState step, ReplicaId from, ReplicaId origin, DecodedRecord decoded) {
        long wallMicros = step.now.wallMicros();
        if (!LocalTaps.isPlausible(wallMicros)) {
            return;
        }
        decoded.taps().forEach(tap -> clock.observe(tap.register().stamp().time(), wallMicros));
        if (!clock.observe(decoded.committedAt(), wallMicros)) {
            String detail = "its clock says " + decoded.committedAt().micros() + " µs";
            step.fault(Fault.Kind.CLOCK_AHEAD, from, origin, detail);
        }
    }
}
