package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.CounterWrite;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Derives the PN-counters that readers see from those in the store, within one generation. Thread-safe; never blocks.
 * There are two differences:
 *
 * <ul>
 *   <li>The store shows a commit before it is durable. Until then, readers see the counters that it has replaced.
 *   <li>Counter entries that the count lane has delivered ahead of their deltas are merged in.
 * </ul>
 */
final class PublishedCounts {

    private static final class Shard {
        /** The counter writes of each commit that is not durable yet, oldest first. */
        private final Queue<Map<Subject, CounterWrite>> unsynced = new ConcurrentLinkedQueue<>();

        private final Map<Subject, PnVector> early = new ConcurrentHashMap<>();
    }

    private final List<Shard> shards;

    PublishedCounts(int shards) {
        this.shards = Stream.generate(Shard::new).limit(shards).toList();
    }

    /** Hides the counters of a commit until it is published. Call this before the commit is written. */
    void withhold(Commit commit) {
        shards.get(commit.shard()).unsynced.add(commit.counters());
    }

    /** Publishes a durable step. Steps must be published in the order in which their commits were withheld. */
    void publish(StepOutcome outcome) {
        Shard shard = shards.get(outcome.view().shard());
        if (outcome.commit().isPresent()) {
            shard.unsynced.remove();
        }
        // This must come second, because the counters above replace the early entries that are removed here.
        outcome.laneEntries().forEach((subject, entries) -> {
            if (entries.isEmpty()) {
                shard.early.remove(subject);
            } else {
                shard.early.put(subject, entries);
            }
        });
    }

    /**
     * Returns the published counter of a subject.
     *
     * @param stored reads the counter from the store; if it returns null, so does this method
     */
    PnVector get(int shardNumber, Subject subject, Supplier<PnVector> stored) {
        Shard shard = shards.get(shardNumber);
        // The order of these three reads is the reverse of that of the writes, so a counter never regresses and is
        // never ahead of the disk.
        PnVector early = shard.early.getOrDefault(subject, PnVector.EMPTY);
        PnVector counter = stored.get();
        for (Map<Subject, CounterWrite> commit : shard.unsynced) {
            CounterWrite write = commit.get(subject);
            if (write != null) {
                counter = write.before();
                break;
            }
        }
        return counter == null ? null : PnVector.merge(counter, early);
    }
}
