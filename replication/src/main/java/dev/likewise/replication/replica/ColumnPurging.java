package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardReader;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Deletes the columns of a forgotten subject, because their keys hold its name (ADR 0028). Each replica does this
 * alone. Only columns with a net of 0 are deleted, so no count changes.
 *
 * <p>Replicas merge columns by maximum. That needs two rules:
 *
 * <ul>
 *   <li>A column stays until all members have its last value. A snapshot without it could not correct an older value.
 *   <li>The own column must never begin at 0 again, because a peer may still have the old value. So the old value moves
 *       to a subject that is named by a hash, and the next like continues from there.
 * </ul>
 */
final class ColumnPurging {
    /** The most requests that wait in a shard. Further ones are dropped; the next scrub asks again. */
    private static final int REQUESTS_MAX = 100_000;

    private static final int PURGES_A_STEP = 500;

    /** The columns of a subject, and the records that had made them. */
    private record Seen(PnVector columns, VersionVector applied) {}

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private final OwnLog log;
    private final NavigableMap<Subject, Seen> requests = new TreeMap<>();

    /** Whether the shard may hold purged columns. If not, the first like of a post needs no second read. */
    private boolean any;

    ColumnPurging(ReplicaId self, Rules rules, ShardReader store, OwnLog log) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.log = log;
        try (ShardMoment moment = store.moment()) {
            // All hashes sort after this id.
            Subject before = new Subject(Relation.PURGED_COLUMN, "-");
            any = moment.columns(Optional.of(before), 1).stream()
                    .anyMatch(row -> row.subject().relation() == Relation.PURGED_COLUMN);
        }
    }

    /** The value from which an own column of a subject continues. */
    PnCounter ownColumn(StepState step, Subject subject, ReplicaId column) {
        PnCounter held = step.column(subject, column);
        return any && held.equals(PnCounter.ZERO)
                ? rules.continuesAt(step.peek(nameless(subject)).column(column))
                : held;
    }

    /** Subjects with equal hashes share a value. That is harmless, because any larger value with a net of 0 will do. */
    private static Subject nameless(Subject subject) {
        return new Subject(Relation.PURGED_COLUMN, Long.toHexString(SubjectHash.of(subject.id())));
    }

    /** Notes the subject's columns as they were before this step. */
    void request(StepState step, Subject subject) {
        PnVector columns = store.columns(subject);
        if (!columns.isEmpty() && columns.counting().isEmpty() && requests.size() < REQUESTS_MAX) {
            requests.put(subject, new Seen(columns, step.state.applied()));
        }
    }

    boolean hasRequests() {
        return !requests.isEmpty();
    }

    /** @param cut the applied vectors of all active members */
    void purge(StepState step, List<VersionVector> cut) {
        List<Subject> due = requests.entrySet().stream()
                .limit(PURGES_A_STEP)
                .filter(request -> cut.stream()
                        .allMatch(reported ->
                                rules.hasColumns(reported, request.getValue().applied())))
                .map(Map.Entry::getKey)
                .toList();
        for (Subject subject : due) {
            Seen seen = requests.remove(subject);
            if (step.columns(subject).equals(seen.columns())) {
                delete(step, subject, seen);
            }
        }
    }

    private void delete(StepState step, Subject subject, Seen seen) {
        Subject kept = nameless(subject);
        seen.columns().ownedBy(self).forEach((id, own) -> {
            step.setColumn(kept, id, PnCounter.merge(step.column(kept, id), own));
            log.column(kept, id);
            any = true;
        });
        seen.columns().forEach((replica, column) -> step.setColumn(subject, replica, PnCounter.ZERO));
        // A member whose disk is put back to before these records sees from this that it must start over.
        Map<ReplicaId, LogPosition> needed = new TreeMap<>();
        seen.applied().asMap().forEach((origin, end) -> needed.put(origin, new LogPosition(end.seq(), 0)));
        step.markPurged(VersionVector.of(needed), HybridTimestamp.ZERO);
        log.sealIfFull(step);
    }
}
