package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Plan.Faults;
import java.util.EnumMap;
import java.util.Map;

/** Counts the events of schedules, for the summary line and for tests. */
final class Counters {
    /** The counted events. */
    enum Counter {
        TAPS("taps"),
        /** This and the next one count taps that were written. */
        REACTIONS("reactions"),
        COMMENT_CHANGES("changes of comments"),
        ANSWERED("answered"),
        UNKNOWN("unknown"),
        RETRIES("retries"),
        /** Requests that a home has answered for another entry node. */
        FORWARDED("forwarded"),
        DECLINED("declined"),
        FAILOVERS("failovers"),
        /** Attempts that a receipt has answered. */
        REPLAYS("replays"),
        /** Attempts that were answered with the durability "region". */
        IN_REGION("durable in the region"),
        FRAMES("frames"),
        FRAMES_LOST("frames lost"),
        LINKS("links"),
        CRASHES("crashes"),
        COMMITS_LOST("commits lost"),
        STOPS("stops"),
        STORE_FAULTS("store faults"),
        CUTS("cuts"),
        /** Exports that the consumers of the cluster's changes have begun. */
        EXPORTS("exports"),
        /** Records that any node has applied; own records too. */
        RECORDS("records"),
        /** Records in received frames; repeated records too. */
        RECORDS_RECEIVED("received"),
        CORRECTIONS("corrections"),
        PULLS("pulls"),
        /** Commits that trim a log. */
        TRIMS("trims"),
        PURGES("purges"),
        /** Tombstones that were written again without their credits. */
        SETTLED("settled"),
        COLUMNS_PURGED("columns purged"),
        SNAPSHOTS_ASKED("snapshots asked"),
        SNAPSHOTS_SERVED("served"),
        SNAPSHOTS_MERGED("merged"),
        SNAPSHOTS_ABANDONED("abandoned"),
        /** Shards that a new node has joined completely. */
        JOINS("joins"),
        /** Digests of a shard that one node sent to another. */
        DIGESTS("digests"),
        /** This and the next four count the events of {@link Disasters}. */
        LOST("disks lost"),
        ROLLED_BACK("rolled back"),
        RESTORED("restored"),
        COPIED("copied"),
        RETIRED("retired"),
        LOST_AFTER_ANSWER("disks lost right after an answer"),
        LOST_STARTING_OVER("while starting over"),
        /** Nodes that have started over under a new replica id. */
        STARTED_OVER("started over"),
        /** Recovered taps of earlier incarnations. */
        RECOVERED("taps recovered"),
        FORKS("forks"),
        /** Frames with columns that travel ahead of their records. */
        COUNT_LANE_FRAMES("columns ahead"),
        EVENTS("events"),
        VIRTUAL_MILLIS("virtual ms"),
        HEAL_MILLIS("ms to converge"),
        /** The slowest convergence, in percent of the allowed time. */
        HEAL_PERCENT_MAX("% of the bound at most");

        private final String label;

        Counter(String label) {
            this.label = label;
        }
    }

    private final Map<Faults.Kind, Long> faults = new EnumMap<>(Faults.Kind.class);
    private final Map<Counter, Long> counts = new EnumMap<>(Counter.class);

    void add(Counter counter, long by) {
        counts.merge(counter, by, Long::sum);
    }

    void increment(Counter counter) {
        add(counter, 1);
    }

    void increment(Faults.Kind kind) {
        faults.merge(kind, 1L, Long::sum);
    }

    void max(Counter counter, long value) {
        counts.merge(counter, value, Math::max);
    }

    void addAll(Counters other) {
        other.faults.forEach((kind, count) -> faults.merge(kind, count, Long::sum));
        other.counts.forEach((counter, count) -> {
            if (counter == Counter.HEAL_PERCENT_MAX) {
                max(counter, count);
            } else {
                add(counter, count);
            }
        });
    }

    long of(Counter counter) {
        return counts.getOrDefault(counter, 0L);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Counter counter : Counter.values()) {
            text.append(text.isEmpty() ? "" : ", ")
                    .append(of(counter))
                    .append(' ')
                    .append(counter.label);
        }
        return text + "; faults " + faults;
    }
}
