package dev.likewise.simulations.sim;

import java.util.EnumMap;
import java.util.Map;

/** Counts the events of schedules, for the summary line and for tests. */
final class Figures {
    /** The counted events. */
    enum Figure {
        TAPS("taps"),
        ANSWERED("answered"),
        UNKNOWN("unknown"),
        RETRIES("retries"),
        FRAMES("frames"),
        FRAMES_LOST("frames lost"),
        LINKS("links"),
        CRASHES("crashes"),
        COMMITS_LOST("commits lost"),
        STOPS("stops"),
        STORE_FAULTS("store faults"),
        CUTS("cuts"),
        /** Records that any node has applied; own records too. */
        RECORDS("records"),
        /** Records in received frames; repeated records too. */
        RECORDS_RECEIVED("received"),
        CORRECTIONS("corrections"),
        PULLS("pulls"),
        /** Commits that trim a log. */
        TRIMS("trims"),
        PURGES("purges"),
        SNAPSHOTS_ASKED("snapshots asked"),
        SNAPSHOTS_SERVED("served"),
        SNAPSHOTS_MERGED("merged"),
        SNAPSHOTS_ABANDONED("abandoned"),
        /** Shards that a new node has joined completely. */
        JOINS("joins"),
        /** Digests of a shard that one node sent to another. */
        DIGESTS("digests"),
        /** This and the next four count the events of {@link Lives}. */
        LOST("disks lost"),
        ROLLED_BACK("rolled back"),
        RESTORED("restored"),
        COPIED("copied"),
        RETIRED("retired"),
        /** Nodes that have begun a new life. */
        STARTED_OVER("started over"),
        /** Recovered taps of earlier lives. */
        RETAKEN("taps taken again"),
        FORKS("forks"),
        /** Frames with columns that travel ahead of their records. */
        LANES("columns ahead"),
        EVENTS("events"),
        VIRTUAL_MILLIS("virtual ms"),
        HEAL_MILLIS("ms to converge"),
        /** The slowest convergence, in percent of the allowed time. */
        HEAL_PERCENT_MAX("% of the bound at most");

        private final String label;

        Figure(String label) {
            this.label = label;
        }
    }

    private final Map<FaultPlan.Kind, Long> faults = new EnumMap<>(FaultPlan.Kind.class);
    private final Map<Figure, Long> counts = new EnumMap<>(Figure.class);

    void add(Figure figure, long by) {
        counts.merge(figure, by, Long::sum);
    }

    void increment(Figure figure) {
        add(figure, 1);
    }

    void increment(FaultPlan.Kind kind) {
        faults.merge(kind, 1L, Long::sum);
    }

    void max(Figure figure, long value) {
        counts.merge(figure, value, Math::max);
    }

    void addAll(Figures other) {
        other.faults.forEach((kind, count) -> faults.merge(kind, count, Long::sum));
        other.counts.forEach((figure, count) -> {
            if (figure == Figure.HEAL_PERCENT_MAX) {
                max(figure, count);
            } else {
                add(figure, count);
            }
        });
    }

    long of(Figure figure) {
        return counts.getOrDefault(figure, 0L);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Figure figure : Figure.values()) {
            text.append(text.isEmpty() ? "" : ", ")
                    .append(of(figure))
                    .append(' ')
                    .append(figure.label);
        }
        return text + "; faults " + faults;
    }
}
