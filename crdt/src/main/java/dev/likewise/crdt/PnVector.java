package dev.likewise.crdt;

import java.util.Arrays;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The columns of one subject: a {@link PnCounter} for each replica. Immutable, sorted by replica, without zeros. An
 * update copies the vector, which is cheap because there are few replicas.
 */
public final class PnVector {
    /** No columns. */
    public static final PnVector EMPTY = new PnVector(new ReplicaId[0], new PnCounter[0]);

    private final ReplicaId[] replicas;
    private final PnCounter[] columns;

    private PnVector(ReplicaId[] replicas, PnCounter[] columns) {
        this.replicas = replicas;
        this.columns = columns;
    }

    /**
     * A vector with one column for each replica. The arrays are copied.
     *
     * @throws IllegalArgumentException if the lengths differ, the replicas do not ascend, or a column is zero
     */
    public static PnVector of(ReplicaId[] replicas, PnCounter[] columns) {
        boolean valid = replicas.length == columns.length;
        for (int i = 0; valid && i < replicas.length; i++) {
            valid = !columns[i].equals(PnCounter.ZERO) && (i == 0 || replicas[i - 1].compareTo(replicas[i]) < 0);
        }
        if (!valid) {
            throw new IllegalArgumentException(
                    "columns: " + Arrays.toString(columns) + " of " + Arrays.toString(replicas)
                            + " (expected: ascending replicas, each with a column that is not zero)");
        }
        return replicas.length == 0 ? EMPTY : new PnVector(replicas.clone(), columns.clone());
    }

    /** A vector with one column. */
    public static PnVector of(ReplicaId replica, PnCounter column) {
        return EMPTY.with(replica, column);
    }

    /** One replica's column, {@link PnCounter#ZERO} if it has none. */
    public PnCounter column(ReplicaId replica) {
        int at = Arrays.binarySearch(replicas, replica);
        return at < 0 ? PnCounter.ZERO : columns[at];
    }

    /** This vector with one column replaced. */
    public PnVector with(ReplicaId replica, PnCounter column) {
        int at = Arrays.binarySearch(replicas, replica);
        if (column.equals(PnCounter.ZERO)) {
            return at < 0 ? this : without(at);
        }
        if (at >= 0) {
            PnCounter[] changed = columns.clone();
            changed[at] = column;
            return new PnVector(replicas, changed);
        }
        int place = -at - 1;
        int n = replicas.length;
        ReplicaId[] ids = Arrays.copyOf(replicas, n + 1);
        PnCounter[] values = Arrays.copyOf(columns, n + 1);
        System.arraycopy(replicas, place, ids, place + 1, n - place);
        System.arraycopy(columns, place, values, place + 1, n - place);
        ids[place] = replica;
        values[place] = column;
        return new PnVector(ids, values);
    }

    /** A retired replica's column can fall to zero. It is then removed, so that equal columns give equal vectors. */
    private PnVector without(int at) {
        int n = replicas.length;
        if (n == 1) {
            return EMPTY;
        }
        ReplicaId[] ids = Arrays.copyOf(replicas, n - 1);
        PnCounter[] values = Arrays.copyOf(columns, n - 1);
        System.arraycopy(replicas, at + 1, ids, at, n - 1 - at);
        System.arraycopy(columns, at + 1, values, at, n - 1 - at);
        return new PnVector(ids, values);
    }

    /** Component-wise maximum, column by column. */
    public static PnVector merge(PnVector a, PnVector b) {
        PnVector merged = a;
        for (int i = 0; i < b.replicas.length; i++) {
            merged = merged.with(b.replicas[i], PnCounter.merge(merged.column(b.replicas[i]), b.columns[i]));
        }
        return merged;
    }

    /**
     * Adds the columns of one subject from two shards, which have counted different members. For two states of the same
     * shard use {@link #merge}: a sum would count twice.
     *
     * @throws ArithmeticException if a column overflows
     */
    public static PnVector sum(PnVector a, PnVector b) {
        if (a.isEmpty()) {
            return b;
        }
        PnVector sum = a;
        for (int i = 0; i < b.replicas.length; i++) {
            sum = sum.with(b.replicas[i], PnCounter.sum(sum.column(b.replicas[i]), b.columns[i]));
        }
        return sum;
    }

    /** The sum of all nets. It is negative for a while if an unlike arrives before its like. */
    public long raw() {
        long sum = 0;
        for (PnCounter column : columns) {
            sum += column.net();
        }
        return sum;
    }

    /** The count that clients see: {@link #raw}, but never below zero. */
    public long count() {
        return Math.max(0, raw());
    }

    /** As {@link #raw()}, for one kind. The sums of all kinds add up to {@link #raw()}. */
    public long raw(int kind) {
        long sum = 0;
        for (int i = 0; i < replicas.length; i++) {
            sum += replicas[i].kind() == kind ? columns[i].net() : 0;
        }
        return sum;
    }

    /** As {@link #count()}, for one kind. */
    public long count(int kind) {
        return Math.max(0, raw(kind));
    }

    /** Whether a column counts a kind other than 0. */
    public boolean hasKinds() {
        for (ReplicaId replica : replicas) {
            if (replica.kind() != 0) {
                return true;
            }
        }
        return false;
    }

    /** The columns that one replica moves: one for each kind that it has counted. */
    public PnVector ownedBy(ReplicaId owner) {
        PnVector owned = EMPTY;
        for (int i = 0; i < replicas.length; i++) {
            if (replicas[i].owner().equals(owner)) {
                owned = owned.with(replicas[i], columns[i]);
            }
        }
        return owned;
    }

    /** How many columns there are. */
    public int size() {
        return replicas.length;
    }

    /** The columns whose net is not 0. Replicas may purge the others. */
    public PnVector counting() {
        PnVector kept = this;
        for (int i = 0; i < replicas.length; i++) {
            if (columns[i].net() == 0) {
                kept = kept.with(replicas[i], PnCounter.ZERO);
            }
        }
        return kept;
    }

    public boolean isEmpty() {
        return replicas.length == 0;
    }

    /** Visits all columns in the order of replica ids. */
    public void forEach(BiConsumer<ReplicaId, PnCounter> visitor) {
        for (int i = 0; i < replicas.length; i++) {
            visitor.accept(replicas[i], columns[i]);
        }
    }

    /** All columns as a sorted map that cannot be changed. */
    public NavigableMap<ReplicaId, PnCounter> asMap() {
        NavigableMap<ReplicaId, PnCounter> map = new TreeMap<>();
        forEach(map::put);
        return Collections.unmodifiableNavigableMap(map);
    }

    void writeTo(Canonical.Output out) {
        out.count(replicas.length);
        forEach((replica, column) -> {
            out.replica(replica);
            column.writeTo(out);
        });
    }

    static PnVector readFrom(Canonical.Input in) {
        int n = in.count();
        ReplicaId[] ids = new ReplicaId[n];
        PnCounter[] values = new PnCounter[n];
        for (int i = 0; i < n; i++) {
            ids[i] = in.column();
            values[i] = PnCounter.readFrom(in);
            in.require(i == 0 || ids[i - 1].compareTo(ids[i]) < 0, "columns out of order");
            in.require(!values[i].equals(PnCounter.ZERO), "a column of zero");
        }
        return n == 0 ? EMPTY : new PnVector(ids, values);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PnVector that
                && Arrays.equals(replicas, that.replicas)
                && Arrays.equals(columns, that.columns);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(replicas) + Arrays.hashCode(columns);
    }

    @Override
    public String toString() {
        return asMap().toString();
    }
}
