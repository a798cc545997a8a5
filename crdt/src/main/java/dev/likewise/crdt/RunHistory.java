package dev.likewise.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The latest runs of one replica, where a run is the lifetime of one process. Immutable.
 *
 * <p>Each run records the clock that the store had when the run began. A process that starts on an older copy of the
 * store therefore continues from a point that the replica is known to have passed, and its history branches off
 * (ADR 0074). PostgreSQL's timeline history serves the same purpose.
 *
 * @param runs at most {@link #RUNS_MAX}, oldest first
 */
public record RunHistory(List<Run> runs) {
    /** The number of runs that a history retains. */
    public static final int RUNS_MAX = 32;

    /** The history of a replica that is not known to have run. */
    public static final RunHistory NONE = new RunHistory(List.of());

    private static final HybridTimestamp NEVER = new HybridTimestamp(Long.MAX_VALUE);

    private static final Comparator<RunHistory> BY_LATEST_RUN =
            Comparator.comparing(RunHistory::start).thenComparing(RunHistory::fields, Arrays::compare);

    /**
     * One run.
     *
     * @param id random
     * @param start the run has continued from everything that the replica did up to this time
     */
    public record Run(long id, HybridTimestamp start) {}

    public RunHistory {
        if (runs.size() > RUNS_MAX) {
            throw new IllegalArgumentException(runs.size() + " runs of one member (expected: up to " + RUNS_MAX + ")");
        }
        runs = List.copyOf(runs);
    }

    /** Returns the id of the latest run, or 0 if there is none. */
    public long current() {
        return runs.isEmpty() ? 0 : runs.get(runs.size() - 1).id();
    }

    /** Returns the start of the latest run. */
    public HybridTimestamp start() {
        return runs.isEmpty() ? HybridTimestamp.ZERO : runs.get(runs.size() - 1).start();
    }

    /**
     * Returns this history with another run.
     *
     * @param storedClock the latest clock of any shard, before the run has changed the store
     */
    public RunHistory then(long id, HybridTimestamp storedClock) {
        List<Run> longer = new ArrayList<>(runs.subList(Math.max(0, runs.size() - RUNS_MAX + 1), runs.size()));
        HybridTimestamp earliest = start().equals(NEVER) ? NEVER : start().next();
        longer.add(new Run(id, HybridTimestamp.max(storedClock, earliest)));
        return new RunHistory(longer);
    }

    /** Returns a history in which a run continues this one, and every other branch that has ended by a given time. */
    public RunHistory supersededBy(long id, HybridTimestamp now) {
        return new RunHistory(List.of(new Run(id, then(id, now).start())));
    }

    /** Returns a history with only the latest run, which continues nothing and is never continued. It marks a store as a copy. */
    public RunHistory detached() {
        return new RunHistory(List.of(new Run(current(), HybridTimestamp.ZERO)));
    }

    /** Whether this history was {@link #detached}, in this run or in an earlier one. */
    public boolean isDetached() {
        return !runs.isEmpty() && runs.get(0).start().equals(HybridTimestamp.ZERO);
    }

    /**
     * Whether the latest run has everything that the other history's latest run is known to have done.
     *
     * @param heardUntil a time up to which that run is known to have been active
     */
    public boolean continues(RunHistory other, HybridTimestamp heardUntil) {
        if (other.runs.isEmpty() || runs.isEmpty()) {
            return other.runs.isEmpty();
        }
        // A run that is no longer retained has ended before the oldest one that is.
        HybridTimestamp end = endOf(other.current()).orElse(runs.get(0).start());
        return current() == other.current()
                || (!other.isDetached() && end.compareTo(heardUntil) >= 0 && end.compareTo(other.start()) > 0);
    }

    /** Returns the time at which a retained run has ended, which is the maximum for the latest one. */
    public Optional<HybridTimestamp> endOf(long id) {
        for (int i = 0; i < runs.size(); i++) {
            if (runs.get(i).id() == id) {
                return Optional.of(i + 1 < runs.size() ? runs.get(i + 1).start() : NEVER);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether this branch is detached, or has left the common history earlier than the other and so comes from the older
     * store. That is true of neither if both began on the same state, or if they have no run in common.
     */
    public boolean branchesOff(RunHistory other) {
        if (isDetached() != other.isDetached()) {
            return isDetached();
        }
        return leaves(other)
                .flatMap(own -> other.leaves(this).filter(theirs -> own.compareTo(theirs) < 0))
                .isPresent();
    }

    private Optional<HybridTimestamp> leaves(RunHistory other) {
        return runs.stream()
                .filter(run -> other.endOf(run.id()).isPresent())
                .reduce((earlier, later) -> later)
                .flatMap(common -> endOf(common.id()));
    }

    /** Returns the history whose latest run started last. The handshake ensures that it continues the other. */
    static RunHistory merge(RunHistory a, RunHistory b) {
        return BY_LATEST_RUN.compare(a, b) >= 0 ? a : b;
    }

    private long[] fields() {
        return runs.stream()
                .flatMapToLong(
                        run -> Arrays.stream(new long[] {run.id(), run.start().packed()}))
                .toArray();
    }

    void writeTo(Canonical.Output out) {
        out.varint(runs.size());
        runs.forEach(run -> out.u64(run.id()).u64(run.start().packed()));
    }

    static RunHistory readFrom(Canonical.Input in) {
        List<Run> runs = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            runs.add(new Run(in.u64(), new HybridTimestamp(in.u64())));
        }
        return new RunHistory(runs);
    }
}
