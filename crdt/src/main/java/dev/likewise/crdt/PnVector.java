package dev.likewise.crdt;

import java.util.Arrays;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The state-based PN-counter of one subject: a vector with one {@link CounterEntry} entry per replica and kind. Its
 * value is the sum of all increments minus the sum of all decrements, and it is merged by entry-wise maximum.
 *
 * <p>Immutable, sorted by replica, and without zero entries. An update copies the vector, which is cheap because there
 * are few replicas.
 *
 * <p>Source: Shapiro et al., INRIA RR-7506, 2011, specification 7.
 */
public final class PnVector {
    /** The counter without entries. */
    public static final PnVector EMPTY = new PnVector(new ReplicaId[0], new CounterEntry[0]);

    private final ReplicaId[] replicas;
    private final CounterEntry[] counterEntries;

    private PnVector(ReplicaId[] replicas, CounterEntry[] entries) {
        this.replicas = replicas;
        this.counterEntries = entries;
    }

    /**
     * Creates a vector with one entry per replica. The arrays are copied.
     *
     * @throws IllegalArgumentException if the lengths differ, the replicas are not ascending, or an entry is zero
     */
    public static PnVector of(ReplicaId[] replicas, CounterEntry[] entries) {
        boolean valid = replicas.length == entries.length;
        for (int i = 0; valid && i < replicas.length; i++) {
            valid = !entries[i].equals(CounterEntry.ZERO) && (i == 0 || replicas[i - 1].compareTo(replicas[i]) < 0);
        }
        if (!valid) {
            throw new IllegalArgumentException("counter entries: " + Arrays.toString(entries) + " of "
                    + Arrays.toString(replicas) + " (expected: ascending replicas, each with a non-zero entry)");
        }
        return replicas.length == 0 ? EMPTY : new PnVector(replicas.clone(), entries.clone());
    }

    /** Creates a vector with one entry. */
    public static PnVector of(ReplicaId replica, CounterEntry entry) {
        return EMPTY.with(replica, entry);
    }

    /** Returns one replica's entry, or {@link CounterEntry#ZERO} if it has none. */
    public CounterEntry counterEntry(ReplicaId replica) {
        int at = Arrays.binarySearch(replicas, replica);
        return at < 0 ? CounterEntry.ZERO : counterEntries[at];
    }

    /** Returns a copy with one entry replaced. */
    public PnVector with(ReplicaId replica, CounterEntry entry) {
        int at = Arrays.binarySearch(replicas, replica);
        if (entry.equals(CounterEntry.ZERO)) {
            return at < 0 ? this : without(at);
        }
        if (at >= 0) {
            CounterEntry[] changed = counterEntries.clone();
            changed[at] = entry;
            return new PnVector(replicas, changed);
        }
        int index = -at - 1;
        int n = replicas.length;
        ReplicaId[] ids = Arrays.copyOf(replicas, n + 1);
        CounterEntry[] values = Arrays.copyOf(counterEntries, n + 1);
        System.arraycopy(replicas, index, ids, index + 1, n - index);
        System.arraycopy(counterEntries, index, values, index + 1, n - index);
        ids[index] = replica;
        values[index] = entry;
        return new PnVector(ids, values);
    }

    /** Removes an entry that has become zero, as a retired replica's can, so that equal counters are equal vectors. */
    private PnVector without(int at) {
        int n = replicas.length;
        if (n == 1) {
            return EMPTY;
        }
        ReplicaId[] ids = Arrays.copyOf(replicas, n - 1);
        CounterEntry[] values = Arrays.copyOf(counterEntries, n - 1);
        System.arraycopy(replicas, at + 1, ids, at, n - 1 - at);
        System.arraycopy(counterEntries, at + 1, values, at, n - 1 - at);
        return new PnVector(ids, values);
    }

    /** Merges two states of the same counter by entry-wise maximum. */
    public static PnVector merge(PnVector a, PnVector b) {
        PnVector merged = a;
        for (int i = 0; i < b.replicas.length; i++) {
            merged = merged.with(
                    b.replicas[i], CounterEntry.merge(merged.counterEntry(b.replicas[i]), b.counterEntries[i]));
        }
        return merged;
    }

    /**
     * Adds the counters of one subject from two shards, which count disjoint elements. Use {@link #merge} for two
     * states of the same shard, because a sum would count them twice.
     *
     * @throws ArithmeticException if an entry overflows
     */
    public static PnVector sum(PnVector a, PnVector b) {
        if (a.isEmpty()) {
            return b;
        }
        PnVector sum = a;
        for (int i = 0; i < b.replicas.length; i++) {
            sum = sum.with(b.replicas[i], CounterEntry.sum(sum.counterEntry(b.replicas[i]), b.counterEntries[i]));
        }
        return sum;
    }

    /** Returns the counter's value, which is temporarily negative if an unlike arrives before its like. */
    public long raw() {
        long sum = 0;
        for (CounterEntry entry : counterEntries) {
            sum += entry.net();
        }
        return sum;
    }

    /** Returns the count that clients see, which is {@link #raw} clamped at zero. */
    public long count() {
        return Math.max(0, raw());
    }

    /** Like {@link #raw()}, for one kind. The values of all kinds sum to {@link #raw()}. */
    public long raw(int kind) {
        long sum = 0;
        for (int i = 0; i < replicas.length; i++) {
            sum += replicas[i].kind() == kind ? counterEntries[i].net() : 0;
        }
        return sum;
    }

    /** Like {@link #count()}, for one kind. */
    public long count(int kind) {
        return Math.max(0, raw(kind));
    }

    /** Whether any entry counts a kind other than 0. */
    public boolean hasKinds() {
        for (ReplicaId replica : replicas) {
            if (replica.kind() != 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the entries that one replica owns, one for each kind that it has counted. */
    public PnVector ownedBy(ReplicaId owner) {
        PnVector owned = EMPTY;
        for (int i = 0; i < replicas.length; i++) {
            if (replicas[i].owner().equals(owner)) {
                owned = owned.with(replicas[i], counterEntries[i]);
            }
        }
        return owned;
    }

    /** Returns the number of entries. */
    public int size() {
        return replicas.length;
    }

    /** Returns the entries whose net value is not 0. Replicas may purge the others. */
    public PnVector withNonZeroNet() {
        PnVector kept = this;
        for (int i = 0; i < replicas.length; i++) {
            if (counterEntries[i].net() == 0) {
                kept = kept.with(replicas[i], CounterEntry.ZERO);
            }
        }
        return kept;
    }

    public boolean isEmpty() {
        return replicas.length == 0;
    }

    /** Visits all entries in the order of replica ids. */
    public void forEach(BiConsumer<ReplicaId, CounterEntry> visitor) {
        for (int i = 0; i < replicas.length; i++) {
            visitor.accept(replicas[i], counterEntries[i]);
        }
    }

    /** Returns all entries as an unmodifiable sorted map. */
    public NavigableMap<ReplicaId, CounterEntry> asMap() {
        NavigableMap<ReplicaId, CounterEntry> map = new TreeMap<>();
        forEach(map::put);
        return Collections.unmodifiableNavigableMap(map);
    }

    void writeTo(Canonical.Output out) {
        out.varint(replicas.length);
        forEach((replica, entry) -> {
            out.replica(replica);
            entry.writeTo(out);
        });
    }

    static PnVector readFrom(Canonical.Input in) {
        int n = in.count();
        ReplicaId[] ids = new ReplicaId[n];
        CounterEntry[] values = new CounterEntry[n];
        for (int i = 0; i < n; i++) {
            ids[i] = in.counterEntry();
            values[i] = CounterEntry.readFrom(in);
            in.require(i == 0 || ids[i - 1].compareTo(ids[i]) < 0, "counter entries out of order");
            in.require(!values[i].equals(CounterEntry.ZERO), "a counter entry of zero");
        }
        return n == 0 ? EMPTY : new PnVector(ids, values);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PnVector that
                && Arrays.equals(replicas, that.replicas)
                && Arrays.equals(counterEntries, that.counterEntries);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(replicas) + Arrays.hashCode(counterEntries);
    }

    @Override
    public String toString() {
        return asMap().toString();
    }
}
