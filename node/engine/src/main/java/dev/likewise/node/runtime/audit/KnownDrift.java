package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Subject;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The cumulative result of all audits: the subjects with drift, and the time of each slot's last check. Each shard is a
 * slot, and the element index, which is not sharded, is one more. Thread-safe.
 */
final class KnownDrift {
    /** The maximum number of drifted subjects tracked. */
    static final int SUBJECTS_MAX = 100_000;

    /** The part of a subject that is in one shard. */
    record ShardSubject(int shard, Subject subject) {}

    private final Set<ShardSubject> drifted = new HashSet<>();
    private final Instant[] checkedAt;

    KnownDrift(int shards) {
        checkedAt = new Instant[shards + 1];
    }

    /** Returns the slot of the element index. */
    int rowsSlot() {
        return checkedAt.length - 1;
    }

    /** Records a check of a whole slot. */
    synchronized void checked(int slot, Instant at) {
        checkedAt[slot] = at;
    }

    /** Replaces what is known about the subjects that an audit has visited. */
    synchronized void update(Set<ShardSubject> visited, Collection<ShardSubject> wrong) {
        drifted.removeAll(visited);
        wrong.stream().limit(SUBJECTS_MAX - drifted.size()).forEach(drifted::add);
    }

    synchronized List<ShardSubject> subjects() {
        return List.copyOf(drifted);
    }

    /** Returns the number of posts with drift. */
    synchronized long posts() {
        return drifted.stream().map(ShardSubject::subject).distinct().count();
    }

    synchronized Optional<Instant> checkedAt(int slot) {
        return Optional.ofNullable(checkedAt[slot]);
    }

    /** The time of the oldest check among the slots; empty if a slot was never checked. */
    synchronized Optional<Instant> checkedAt() {
        List<Instant> times = Arrays.asList(checkedAt);
        return times.stream().allMatch(Objects::nonNull) ? Optional.of(Collections.min(times)) : Optional.empty();
    }
}
