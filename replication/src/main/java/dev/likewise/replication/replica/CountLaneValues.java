package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The receiving half of the count lane. It keeps columns of other replicas that arrived ahead of their records, until
 * these records are applied.
 *
 * <p>Invariant: the values are only shown in counts. They are never stored, relayed or put into a snapshot, and they do
 * not move the applied vector. If the origin loses its disk before it sends the records, the values must disappear.
 */
final class CountLaneValues {
    /** A report that was made before a message of the count lane can arrive up to this much later. */
    static final long CONFIRM_MILLIS = 3_000;

    private record Value(long seq, PnVector columns) {}

    /** The values of one origin, in the order of their record numbers. */
    private static final class Origin {
        private final Map<Subject, Value> values = new LinkedHashMap<>();
        private LogPosition newest = LogPosition.START;
        private long heardAt;

        private PnVector columns(Subject subject) {
            Value value = values.get(subject);
            return value == null ? PnVector.EMPTY : value.columns();
        }
    }

    private final CountLaneSettings settings;
    private final Rules rules;
    private final NavigableMap<ReplicaId, Origin> origins = new TreeMap<>();

    CountLaneValues(CountLaneSettings settings, Rules rules) {
        this.settings = settings;
        this.rules = rules;
    }

    /**
     * Keeps the columns that an origin has sent.
     *
     * @param end the position at which the origin's log reaches these columns
     * @param applied the number of the origin's last record that is applied here
     */
    void take(StepState step, ReplicaId origin, LogPosition end, Map<Subject, PnVector> columns, long applied) {
        Origin known = origins.computeIfAbsent(origin, added -> new Origin());
        boolean late = end.seq() < known.newest.seq();
        if (late || !rules.isAhead(end.seq(), applied)) {
            return;
        }
        known.newest = end;
        known.heardAt = step.now.ticks();
        columns.forEach((subject, owned) -> {
            Value older = known.values.remove(subject);
            if (older != null || known.values.size() < settings.subjectsMax()) {
                known.values.put(subject, new Value(end.seq(), owned));
                show(step, subject);
            }
        });
    }

    /** The log position in each origin's last message, if it is beyond the applied vector. */
    VersionVector beyond(VersionVector applied) {
        VersionVector ends = VersionVector.EMPTY;
        for (Map.Entry<ReplicaId, Origin> origin : origins.entrySet()) {
            LogPosition newest = origin.getValue().newest;
            if (newest.seq() > applied.seq(origin.getKey())) {
                ends = ends.with(origin.getKey(), newest);
            }
        }
        return ends;
    }

    /** Drops the values whose records are applied. */
    void settle(StepState step) {
        origins.forEach((origin, known) -> {
            Iterator<Map.Entry<Subject, Value>> eldest = known.values.entrySet().iterator();
            while (eldest.hasNext()) {
                Map.Entry<Subject, Value> next = eldest.next();
                if (rules.isAhead(next.getValue().seq(), step.applied.seq(origin))) {
                    break;
                }
                eldest.remove();
                show(step, next.getKey());
            }
        });
    }

    /**
     * An origin reports the end of its log. If the end is before the values, and the report cannot just be late, the
     * origin has lost their records. The values are then dropped.
     */
    void confirm(StepState step, ReplicaId origin, long end) {
        Origin known = origins.get(origin);
        boolean lost = known != null && end < known.newest.seq() && step.now.ticks() - known.heardAt >= CONFIRM_MILLIS;
        if (lost) {
            known.newest = LogPosition.START;
            drop(step, known, end);
        }
    }

    private void drop(StepState step, Origin known, long after) {
        List<Subject> dropped = known.values.entrySet().stream()
                .filter(entry -> entry.getValue().seq() > after)
                .map(Map.Entry::getKey)
                .toList();
        dropped.forEach(subject -> {
            known.values.remove(subject);
            show(step, subject);
        });
    }

    /** Drops the values of a retired origin. */
    void forget(StepState step, ReplicaId origin) {
        Origin known = origins.remove(origin);
        if (known != null) {
            known.values.keySet().forEach(subject -> show(step, subject));
        }
    }

    private void show(StepState step, Subject subject) {
        step.ahead.put(subject, over(subject, PnVector.EMPTY));
    }

    /** The columns to show: the component-wise maximum of the stored columns and the values of the count lane. */
    PnVector over(Subject subject, PnVector columns) {
        PnVector shown = columns;
        for (Origin origin : origins.values()) {
            shown = PnVector.merge(shown, origin.columns(subject));
        }
        return shown;
    }
}
