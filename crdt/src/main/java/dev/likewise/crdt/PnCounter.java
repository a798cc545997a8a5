package dev.likewise.crdt;

/**
 * One replica's column: how much the replica has added, and how much it has taken back. Both numbers only grow. Only
 * that replica changes the column; other replicas merge it.
 *
 * <p>Source: Shapiro et al., INRIA RR-7506, specification 7.
 *
 * @param positive the sum of all increments, at least 0
 * @param negative the sum of all decrements, at least 0
 */
public record PnCounter(long positive, long negative) {
    /** Nothing counted yet. */
    public static final PnCounter ZERO = new PnCounter(0, 0);

    public PnCounter {
        if (positive < 0 || negative < 0) {
            throw new IllegalArgumentException("column: +" + positive + " -" + negative + " (expected: both >= 0)");
        }
    }

    /** The smallest column with this net. Columns of retired replicas have this form. */
    public static PnCounter ofNet(long net) {
        return new PnCounter(Math.max(net, 0), Math.max(-net, 0));
    }

    /** Adds {@code d} to the net: one of the two numbers grows. */
    public PnCounter plus(long d) {
        return d >= 0
                ? new PnCounter(Math.addExact(positive, d), negative)
                : new PnCounter(positive, Math.addExact(negative, Math.negateExact(d)));
    }

    /** This column's part of the count. */
    public long net() {
        return positive - negative;
    }

    /** Component-wise maximum. */
    public static PnCounter merge(PnCounter a, PnCounter b) {
        return new PnCounter(Math.max(a.positive, b.positive), Math.max(a.negative, b.negative));
    }

    /** Component-wise sum, for a column that is spread over shards. */
    static PnCounter sum(PnCounter a, PnCounter b) {
        return new PnCounter(Math.addExact(a.positive, b.positive), Math.addExact(a.negative, b.negative));
    }

    /** Whether both numbers are at least as large as those of the other column. */
    public boolean covers(PnCounter other) {
        return positive >= other.positive && negative >= other.negative;
    }

    void writeTo(Canonical.Output out) {
        out.unsigned(positive);
        out.unsigned(negative);
    }

    static PnCounter readFrom(Canonical.Input in) {
        return new PnCounter(in.unsigned(), in.unsigned());
    }
}
