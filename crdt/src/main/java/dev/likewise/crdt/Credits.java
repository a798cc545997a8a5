package dev.likewise.crdt;

import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/**
 * Records how much each replica has added to its counter entry on behalf of one register; see {@link CountingRule}.
 * Immutable, sorted by replica, and without zero amounts.
 *
 * <p>The credits of a register sum to its {@link LwwRegister#weight}. Nearly every register has at most one entry, so
 * this class uses two arrays instead of a map.
 */
public final class Credits {
    /** No credits. */
    public static final Credits NONE = new Credits(new ReplicaId[0], new int[0]);

    /**
     * The maximum absolute credit of one replica, chosen so that the difference of two credits fits in an {@code int}.
     * Each unit requires a like in one region and an unlike in another, so normal use stays far below the limit.
     */
    public static final int MAX_AMOUNT = (1 << 30) - 1;

    private final ReplicaId[] replicas;
    private final int[] amounts;

    private Credits(ReplicaId[] replicas, int[] amounts) {
        this.replicas = replicas;
        this.amounts = amounts;
    }

    /** Creates credits for a single replica; {@link #NONE} if the amount is 0. */
    public static Credits of(ReplicaId replica, int amount) {
        return NONE.plus(replica, amount);
    }

    /**
     * Returns a copy with {@code d} added to one replica's credit.
     *
     * @throws ArithmeticException if the result is beyond {@link #MAX_AMOUNT}
     */
    public Credits plus(ReplicaId replica, int d) {
        if (d == 0) {
            return this;
        }
        int at = Arrays.binarySearch(replicas, replica);
        long amount = (at < 0 ? 0L : amounts[at]) + d;
        if (!isAmount(amount)) {
            throw new ArithmeticException(
                    "credit of " + replica + ": " + amount + " (expected: up to " + MAX_AMOUNT + ")");
        }
        if (at < 0) {
            return inserted(-at - 1, replica, d);
        }
        return amount == 0 ? removed(at) : replaced(at, (int) amount);
    }

    private static boolean isAmount(long amount) {
        return -MAX_AMOUNT <= amount && amount <= MAX_AMOUNT;
    }

    private Credits inserted(int at, ReplicaId replica, int amount) {
        int n = replicas.length;
        ReplicaId[] ids = Arrays.copyOf(replicas, n + 1);
        int[] values = Arrays.copyOf(amounts, n + 1);
        System.arraycopy(replicas, at, ids, at + 1, n - at);
        System.arraycopy(amounts, at, values, at + 1, n - at);
        ids[at] = replica;
        values[at] = amount;
        return new Credits(ids, values);
    }

    private Credits removed(int at) {
        int n = replicas.length;
        if (n == 1) {
            return NONE;
        }
        ReplicaId[] ids = Arrays.copyOf(replicas, n - 1);
        int[] values = Arrays.copyOf(amounts, n - 1);
        System.arraycopy(replicas, at + 1, ids, at, n - 1 - at);
        System.arraycopy(amounts, at + 1, values, at, n - 1 - at);
        return new Credits(ids, values);
    }

    private Credits replaced(int at, int amount) {
        int[] values = amounts.clone();
        values[at] = amount;
        return new Credits(replicas, values);
    }

    /** Returns the credit of one replica, or 0 if it has none. */
    public int of(ReplicaId replica) {
        // Linear search, because there are seldom more than two entries.
        for (int i = 0; i < replicas.length; i++) {
            if (replicas[i].equals(replica)) {
                return amounts[i];
            }
        }
        return 0;
    }

    /** Returns the sum over all replicas. */
    public long sum() {
        long sum = 0;
        for (int amount : amounts) {
            sum += amount;
        }
        return sum;
    }

    /** Returns the sum over all replicas for one kind. */
    public long sum(int kind) {
        long sum = 0;
        for (int i = 0; i < replicas.length; i++) {
            sum += replicas[i].kind() == kind ? amounts[i] : 0;
        }
        return sum;
    }

    /** Returns a bit mask of the non-zero kinds that have a credit. */
    int kinds() {
        int kinds = 0;
        for (ReplicaId replica : replicas) {
            kinds |= 1 << replica.kind();
        }
        return kinds & ~1;
    }

    public boolean isEmpty() {
        return replicas.length == 0;
    }

    /** The number of replicas with a credit. */
    public int size() {
        return replicas.length;
    }

    /** Whether these are the credits of a plain like: +1 for its writer, and no other entry. */
    public boolean isOnly(ReplicaId writer) {
        return replicas.length == 1 && amounts[0] == 1 && replicas[0].equals(writer);
    }

    /** Visits all entries in the order of replica ids. */
    public void forEach(ObjIntConsumer<ReplicaId> visitor) {
        for (int i = 0; i < replicas.length; i++) {
            visitor.accept(replicas[i], amounts[i]);
        }
    }

    void writeTo(Canonical.Output out) {
        out.varint(replicas.length);
        for (int i = 0; i < replicas.length; i++) {
            out.replica(replicas[i]);
            out.zigzag(amounts[i]);
        }
    }

    static Credits readFrom(Canonical.Input in) {
        int n = in.count();
        ReplicaId[] ids = new ReplicaId[n];
        int[] values = new int[n];
        for (int i = 0; i < n; i++) {
            ids[i] = in.counterEntry();
            long amount = in.zigzag();
            in.require(amount != 0 && isAmount(amount), "a credit that is zero or out of range");
            values[i] = (int) amount;
            in.require(i == 0 || ids[i - 1].compareTo(ids[i]) < 0, "credits out of order");
        }
        return n == 0 ? NONE : new Credits(ids, values);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Credits that
                && Arrays.equals(replicas, that.replicas)
                && Arrays.equals(amounts, that.amounts);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(replicas) + Arrays.hashCode(amounts);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        forEach((replica, amount) -> text.append(text.length() > 1 ? ", " : "")
                .append(replica)
                .append(amount > 0 ? ":+" : ":")
                .append(amount));
        return text.append('}').toString();
    }
}
