package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Chain;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import dev.likewise.replication.wire.Message;

/**
 * Merges the deltas of other replicas, in log order and exactly once each.
 *
 * <p>Invariant: the applied vector states exactly which deltas the registers contain, because both change in one
 * commit. A duplicate is skipped, a delta after a gap is dropped and retransmitted later, and a delta that breaks the
 * hash chain is rejected. The merge itself is idempotent and commutative; the order is what lets a version vector
 * summarize the state.
 */
final class RemoteDeltas {
    private final ReplicaId self;
    private final HybridClock clock;
    private final Rules rules;
    private final Counting counting;
    private final ForkDetector forks;

    RemoteDeltas(ReplicaId self, HybridClock clock, Rules rules, Counting counting, ForkDetector forks) {
        this.self = self;
        this.clock = clock;
        this.rules = rules;
        this.counting = counting;
        this.forks = forks;
    }

    /**
     * Applies the new deltas of a message.
     *
     * @return whether any delta was applied
     */
    boolean apply(StepState step, ReplicaId from, Message.Deltas message) {
        boolean any = false;
        long seq = message.firstSeq();
        for (byte[] bytes : message.deltas()) {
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
        StoredDelta delta;
        DecodedDelta decoded;
        try {
            delta = new StoredDelta(origin, seq, bytes);
            if (!rules.extendsChain(Chain.next(before.chain(), bytes, Long.BYTES), delta.chain())) {
                step.fault(ReplicaFault.Kind.CHAIN_BROKEN, from, origin, "delta " + seq + " does not extend " + before);
                if (step.members.isRetired(origin)) {
                    forks.suspect(step, origin);
                }
                return false;
            }
            // All checks come before the first change.
            decoded = DeltaReader.read(delta);
        } catch (IllegalArgumentException unreadable) {
            step.fault(ReplicaFault.Kind.DELTA_UNREADABLE, from, origin, unreadable.getMessage());
            return false;
        }
        apply(step, from, delta, decoded);
        return true;
    }

    private void apply(StepState step, ReplicaId from, StoredDelta delta, DecodedDelta decoded) {
        ReplicaId origin = delta.origin();
        step.add(delta);
        step.advance(origin, delta.position());
        if (rules.acceptsEntry(origin, self, step.members.isRetired(origin))) {
            step.loadCounters(decoded.counterEntries().keySet());
            decoded.counterEntries()
                    .forEach((subject, owned) -> owned.forEach((id, entry) -> {
                        CounterEntry held = step.counterEntry(subject, id);
                        if (!entry.covers(held)) {
                            step.regressed.add(subject);
                        }
                        step.setEntry(subject, id, rules.mergeEntry(held, entry));
                    }));
        }
        if (origin.isSiblingOf(self)) {
            step.idempotencyRecords.addAll(decoded.idempotencyRecords());
        }
        observeClock(step, from, origin, decoded);
        step.load(decoded.registers().stream().map(DecodedDelta.Register::key).toList());
        decoded.registers().forEach(remote -> counting.merge(step, remote.key(), remote.register(), delta.seq()));
    }

    /**
     * Advances the hybrid clock to the origin's. Skipped if the wall clock is implausible, because the drift limit is
     * computed from it.
     */
    private void observeClock(StepState step, ReplicaId from, ReplicaId origin, DecodedDelta decoded) {
        long wallMicros = step.now.wallMicros();
        if (!WriteApplier.isPlausible(wallMicros)) {
            return;
        }
        if (!clock.observe(decoded.committedAt(), wallMicros)) {
            String detail = "its clock reads " + decoded.committedAt().micros() + " µs";
            step.fault(ReplicaFault.Kind.CLOCK_AHEAD, from, origin, detail);
        }
    }
}
