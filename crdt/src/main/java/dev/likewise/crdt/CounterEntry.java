package dev.likewise.crdt;

/**
 * One replica's entry in a PN-counter ({@link PnVector}): the total of its increments (P) and of its decrements (N).
 * Both totals only grow. Only the owning replica updates the entry, and other replicas merge it by maximum. The
 * exception is the entry of a retired replica, which each replica derives from the credits in its registers.
 *
 * <p>Source: Shapiro et al., INRIA RR-7506, 2011, specification 7.
 *
 * @param positive the sum of all increments, at least 0
 * @param negative the sum of all decrements, at least 0
 */
public record CounterEntry(long positive, long negative) {
    /** Nothing counted yet. */
    public static final CounterEntry ZERO = new CounterEntry(0, 0);

    public CounterEntry {
        if (positive < 0 || negative < 0) {
            throw new IllegalArgumentException(
                    "counter entry: +" + positive + " -" + negative + " (expected: both >= 0)");
        }
    }

    /** Returns the smallest entry with this net value. The derived entries of retired replicas have this form. */
    public static CounterEntry ofNet(long net) {
        return new CounterEntry(Math.max(net, 0), Math.max(-net, 0));
    }

    /** Adds {@code d} to the net value by increasing either P or N. */
    public CounterEntry plus(long d) {
        return d >= 0
                ? new CounterEntry(Math.addExact(positive, d), negative)
                : new CounterEntry(positive, Math.addExact(negative, Math.negateExact(d)));
    }

    /** Returns this entry's contribution to the count, P − N. */
    public long net() {
        return positive - negative;
    }

    /** Merges two states of the same entry by component-wise maximum. */
    public static CounterEntry merge(CounterEntry a, CounterEntry b) {
        return new CounterEntry(Math.max(a.positive, b.positive), Math.max(a.negative, b.negative));
    }

    /** Returns the component-wise sum, for a subject that is spread over several shards. */
    static CounterEntry sum(CounterEntry a, CounterEntry b) {
        return new CounterEntry(Math.addExact(a.positive, b.positive), Math.addExact(a.negative, b.negative));
    }

    /** Whether this entry dominates the other one, which means that neither of its totals is smaller. */
    public boolean covers(CounterEntry other) {
        return positive >= other.positive && negative >= other.negative;
    }

    void writeTo(Canonical.Output out) {
        out.varint(positive);
        out.varint(negative);
    }

    static CounterEntry readFrom(Canonical.Input in) {
        return new CounterEntry(in.varint(), in.varint());
    }
}
