package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReader;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Deletes the counter entries of an erased subject, because their keys contain its id (ADR 0028). Each replica does
 * this independently. Only entries with a net value of 0 are deleted, so no count changes.
 *
 * <p>Because replicas merge entries by maximum, two rules are needed:
 *
 * <ul>
 *   <li>An entry is kept until all members have its final value, since a snapshot without it could not correct an older
 *       value.
 *   <li>The local entry must never restart at 0, since a peer may still hold the old value. That value is therefore
 *       moved to a subject identified by a hash, and the next like continues from it.
 * </ul>
 */
final class CounterEntryPurging {
    /** The maximum number of queued requests per shard. Further ones are dropped, and the next scrub repeats them. */
    private static final int REQUESTS_MAX = 100_000;

    private static final int PURGES_PER_STEP = 500;

    /** The counter entries of a subject, and the applied vector at which they were read. */
    private record Seen(PnVector counterEntries, VersionVector applied) {}

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private final DeltaLog log;
    private final NavigableMap<Subject, Seen> requests = new TreeMap<>();

    /** Whether the shard may hold purged entries. If not, the first like of a post needs no second read. */
    private boolean hasPurgedEntries;

    CounterEntryPurging(ReplicaId self, Rules rules, ShardReader store, DeltaLog log) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.log = log;
        try (ShardReadSnapshot readSnapshot = store.readSnapshot()) {
            // All hashes sort after this id.
            Subject before = new Subject(Relation.PURGED_ENTRY, "-");
            hasPurgedEntries = readSnapshot.counterEntries(Optional.of(before), 1).stream()
                    .anyMatch(row -> row.subject().relation() == Relation.PURGED_ENTRY);
        }
    }

    /** Returns the value from which a local counter entry continues. */
    CounterEntry ownEntry(StepState step, Subject subject, ReplicaId entry) {
        CounterEntry stored = step.counterEntry(subject, entry);
        return hasPurgedEntries && stored.equals(CounterEntry.ZERO)
                ? rules.continuesAt(step.counterEntries(hashedSubject(subject)).counterEntry(entry))
                : stored;
    }

    /** A hash collision is harmless, because an entry may continue from any larger value with a net of 0. */
    private static Subject hashedSubject(Subject subject) {
        return new Subject(Relation.PURGED_ENTRY, Long.toHexString(SubjectHash.of(subject.id())));
    }

    /** Queues a purge, recording the subject's counter entries as they were before this step. */
    void request(StepState step, Subject subject) {
        PnVector entries = store.counterEntries(subject);
        if (!entries.isEmpty() && entries.withNonZeroNet().isEmpty() && requests.size() < REQUESTS_MAX) {
            requests.put(subject, new Seen(entries, step.state.applied()));
        }
    }

    boolean hasRequests() {
        return !requests.isEmpty();
    }

    /**
     * @param cut the applied vectors of all active members, which form a consistent cut
     */
    void purge(StepState step, List<VersionVector> cut) {
        List<Subject> due = requests.entrySet().stream()
                .limit(PURGES_PER_STEP)
                .filter(request -> cut.stream()
                        .allMatch(reported ->
                                rules.hasEntries(reported, request.getValue().applied())))
                .map(Map.Entry::getKey)
                .toList();
        for (Subject subject : due) {
            Seen seen = requests.remove(subject);
            if (step.counterEntries(subject).equals(seen.counterEntries())) {
                delete(step, subject, seen);
            }
        }
    }

    private void delete(StepState step, Subject subject, Seen seen) {
        Subject kept = hashedSubject(subject);
        seen.counterEntries().ownedBy(self).forEach((id, own) -> {
            step.setEntry(kept, id, CounterEntry.merge(step.counterEntry(kept, id), own));
            log.markEntryChanged(kept, id);
            hasPurgedEntries = true;
        });
        seen.counterEntries().forEach((replica, entry) -> step.setEntry(subject, replica, CounterEntry.ZERO));
        // A member whose disk is rolled back to before these deltas detects from this that it must re-bootstrap.
        Map<ReplicaId, LogPosition> needed = new TreeMap<>();
        seen.applied().asMap().forEach((origin, end) -> needed.put(origin, new LogPosition(end.seq(), 0)));
        step.markPurged(VersionVector.of(needed), HybridTimestamp.ZERO);
        log.sealIfFull(step);
    }
}
