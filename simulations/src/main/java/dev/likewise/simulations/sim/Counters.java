package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Plan.Faults;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Counts the events of schedules, for the summary and for tests. */
final class Counters {
    /** The counted events. */
    enum Counter {
        TAPS("taps"),
        /** This counter and the next include only taps that were written. */
        REACTIONS("reactions"),
        COMMENT_CHANGES("comment_changes"),
        RESPONDED("acknowledged"),
        RETRIES("retries"),
        /** Requests that a home node has served for another entry node. */
        FORWARDED("forwarded"),
        DECLINED("declined"),
        FAILOVERS("failovers"),
        /** Attempts that were served from an idempotency record. */
        REPLAYS("replays"),
        /**
         * This counter and the next count the writes that a strict value of {@code acks} has acknowledged or failed.
         */
        COPIES_CONFIRMED("copies_confirmed"),
        UNCONFIRMED("writes_unconfirmed"),
        FRAMES_LOST("frames_lost"),
        CRASHES("crashes"),
        STORE_FAULTS("store_faults"),
        PARTITIONS("partitions"),
        /** Exports started by consumers of the change feed. */
        EXPORTS("exports"),
        /** Requests for an export that a node rejected because it was behind the consumer. */
        EXPORTS_DEFERRED("exports_deferred"),
        /** Erasure requests that were completed, or accepted in schedules with cells. */
        ERASURES("erasures"),
        /** Batches of imported lines. */
        IMPORTS("imports"),
        /** Deltas applied by any node, including local deltas. */
        DELTAS("deltas"),
        /** Deltas in received frames, including duplicates. */
        DELTAS_RECEIVED("deltas_received"),
        CORRECTIONS("corrections"),
        PULLS("pulls"),
        PURGES("purges"),
        /** Tombstones that were rewritten without their credits. */
        SETTLED("tombstones_settled"),
        ENTRIES_PURGED("counter_entries_purged"),
        SNAPSHOTS_MERGED("snapshots_merged"),
        SNAPSHOTS_ABANDONED("snapshots_abandoned"),
        /** Shards for which a new node has completed its initial sync. */
        JOINS("joins"),
        /** This counter and the next four count the events of {@link Disasters}. */
        LOST("disks_lost"),
        ROLLED_BACK("disks_rolled_back"),
        RESTORED("disks_restored"),
        COPIED("disks_copied"),
        DAMAGED("disks_damaged"),
        FOREIGN_NODES("foreign_nodes_started"),
        INTERVENTIONS("operator_interventions"),
        RETIRED("replicas_retired"),
        LOST_AFTER_RESPONSE("disks_lost_after_response"),
        LOST_WHILE_REBOOTSTRAPPING("disks_lost_while_rebootstrapping"),
        /** Splits of a cell that have cut over. */
        CUTOVERS("cutovers"),
        /** Wrong peers, names, backups and commands of {@link CellOperator}. */
        MISTAKES("operator_mistakes"),
        CELLS_RECOVERED("cells_recovered"),
        /** Nodes that have re-bootstrapped under a new replica id. */
        REBOOTSTRAPS("rebootstraps"),
        /** Recovered taps of previous incarnations. */
        RECOVERED("taps_recovered"),
        /** Taps below the horizon that recovery has withheld although the cluster never received them. */
        WITHHELD_UNREPLICATED("taps_withheld_unreplicated"),
        EVENTS("events"),
        VIRTUAL_MILLIS("virtual_ms");

        private final String jsonName;

        Counter(String jsonName) {
            this.jsonName = jsonName;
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

    void addAll(Counters other) {
        other.faults.forEach((kind, count) -> faults.merge(kind, count, Long::sum));
        other.counts.forEach(this::add);
    }

    long of(Counter counter) {
        return counts.getOrDefault(counter, 0L);
    }

    /** Returns every counter, by its name in JSON. */
    Map<String, Long> byName() {
        Map<String, Long> named = new LinkedHashMap<>();
        for (Counter counter : Counter.values()) {
            named.put(counter.jsonName, of(counter));
        }
        return named;
    }

    /** Returns how often each kind of fault was drawn, by its name in JSON. */
    Map<String, Long> faultsByName() {
        Map<String, Long> named = new LinkedHashMap<>();
        for (Faults.Kind kind : Faults.Kind.values()) {
            named.put(kind.name().toLowerCase(Locale.ROOT), faults.getOrDefault(kind, 0L));
        }
        return named;
    }
}
