package dev.likewise.crdt;

/**
 * The register of one key: a last-writer-wins element with credits.
 *
 * <p>A removed register stays as a tombstone. A key that was never written reads as {@link #NEVER}.
 *
 * <p>Source: Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 * Types", INRIA RR-7506, 2011, specification 8 (LWW register) and section 3.3.3 (LWW-element-set); the credits are ours,
 * see {@link CountingRule}.
 *
 * @param stamp when and by whom it was written
 * @param present whether the member is in the set
 * @param credits who has counted what for it; they add up to 1 if present, else to 0
 * @param since of a present register, when the member came in; a like that is repeated moves the stamp alone. Of an absent one the
 *     stamp's time. It comes with the stamp, so it is the same wherever the stamp is, and has no part in merges. Nor in the
 *     canonical form, as nodes of older versions do not keep it, and their digests have to be the same
 */
public record Register(Stamp stamp, boolean present, Credits credits, HybridTimestamp since) {
    /** What a key that was never written reads as: absent, with no credits, before every write. */
    public static final Register NEVER = new Register(Stamp.NEVER, false, Credits.NONE);

    /** A register whose last write changed something. */
    public Register(Stamp stamp, boolean present, Credits credits) {
        this(stamp, present, credits, stamp.time());
    }

    public Register {
        if (present ? since.compareTo(stamp.time()) > 0 : !since.equals(stamp.time())) {
            throw new IllegalArgumentException("an edge of " + stamp + " since " + since);
        }
        if (credits.sum() != (present ? 1 : 0)) {
            throw new IllegalArgumentException(
                    "credits of " + (present ? "a present" : "an absent") + " edge add up to " + credits.sum());
        }
    }

    /** The merge: the one with the larger stamp. Commutative, associative, idempotent, as stamps are a total order. */
    public static Register merge(Register a, Register b) {
        return b.stamp.isAfter(a.stamp) ? b : a;
    }

    public boolean isNever() {
        return stamp.equals(Stamp.NEVER);
    }

    /** Whether this is the mark that a removal left. */
    public boolean isTombstone() {
        return !present && !isNever();
    }

    void writeTo(Canonical.Output out) {
        out.stamp(stamp);
        out.unsigned(present ? 1 : 0);
        credits.writeTo(out);
    }

    static Register readFrom(Canonical.Input in) {
        Stamp stamp = in.stamp();
        long flag = in.unsigned();
        in.require(flag <= 1, "a flag that is neither 0 nor 1");
        return new Register(stamp, flag == 1, Credits.readFrom(in));
    }
}
