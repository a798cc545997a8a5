package dev.likewise.node.audit;

import dev.likewise.crdt.Subject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The result of all audits so far: for each slot, the wrong posts and the time of the last check. Each shard is a slot.
 * The member rows are not sharded and form one more slot. Thread-safe.
 */
final class KnownDrift {
    /** The most wrong posts that are counted in a slot. */
    private static final int POSTS_MAX = 100_000;

    private final List<Set<Subject>> drifted = new ArrayList<>();
    private final Instant[] checkedAt;

    KnownDrift(int shards) {
        checkedAt = new Instant[shards + 1];
        for (int slot = 0; slot <= shards; slot++) {
            drifted.add(new HashSet<>());
        }
    }

    /** The slot of the member rows. */
    int rowsSlot() {
        return checkedAt.length - 1;
    }

    /** Records a check of a whole slot that began at {@code at}. */
    synchronized void checked(int slot, Collection<Subject> wrong, Instant at) {
        drifted.get(slot).clear();
        add(slot, wrong);
        checkedAt[slot] = at;
    }

    /** Records a check of some posts of a slot. */
    synchronized void checkedPosts(int slot, Collection<Subject> looked, Collection<Subject> wrong) {
        drifted.get(slot).removeAll(looked);
        add(slot, wrong);
    }

    private void add(int slot, Collection<Subject> wrong) {
        Set<Subject> known = drifted.get(slot);
        wrong.stream().limit(Math.max(0, POSTS_MAX - known.size())).forEach(known::add);
    }

    synchronized boolean isWrong(int slot, Subject subject) {
        return drifted.get(slot).contains(subject);
    }

    /** How many posts are wrong. */
    synchronized long posts() {
        Set<Subject> all = new HashSet<>();
        drifted.forEach(all::addAll);
        return all.size();
    }

    /** The time of the oldest check among the slots; empty if a slot was never checked. */
    synchronized Optional<Instant> checkedAt() {
        List<Instant> times = Arrays.asList(checkedAt);
        return times.stream().allMatch(Objects::nonNull) ? Optional.of(Collections.min(times)) : Optional.empty();
    }
}
