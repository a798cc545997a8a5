package dev.likewise.crdt;

/**
 * The state of one key, such as a user's like of a post: a last-writer-wins register with credits.
 *
 * <p>After a removal the register stays, as a tombstone. A key that was never written reads as {@link #NEVER}.
 *
 * <p>Source: Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 * Types", INRIA RR-7506, 2011, specification 8 (LWW register) and section 3.3.3 (LWW-element-set). The credits are our
 * addition, see {@link CountingRule}.
 *
 * @param stamp the time and the replica of the last write
 * @param present whether the member is in the set
 * @param credits how much each replica has counted; the sum is the {@link #weight}
 * @param since when the member joined the set; a repeated like does not change it. In an absent register it is the
 *     stamp's time. It travels with the stamp and never decides a merge. The canonical form omits it, because older
 *     nodes do not keep it and must compute the same digests.
 */
public record Register(Stamp stamp, boolean present, Credits credits, HybridTimestamp since) {
    /** The register of a key that was never written: absent, without credits, older than every write. */
    public static final Register NEVER = new Register(Stamp.NEVER, false, Credits.NONE);

    /** The largest {@link #weight}. Two replicas that both change a base count still fit their {@link Credits}. */
    public static final int WEIGHT_MAX = 500_000_000;

    /** A register whose {@code since} is the time of its stamp. */
    public Register(Stamp stamp, boolean present, Credits credits) {
        this(stamp, present, credits, stamp.time());
    }

    public Register {
        if (present ? since.compareTo(stamp.time()) > 0 : !since.equals(stamp.time())) {
            throw new IllegalArgumentException("since: " + since + " does not fit a register with the stamp " + stamp);
        }
        if (present ? credits.sum() < 1 || credits.sum() > WEIGHT_MAX : credits.sum() != 0) {
            throw new IllegalArgumentException(
                    "credits of " + (present ? "a present" : "an absent") + " edge add up to " + credits.sum());
        }
    }

    /** Takes the larger stamp. Stamps have a total order, so this is commutative, associative and idempotent. */
    public static Register merge(Register a, Register b) {
        return b.stamp.isAfter(a.stamp) ? b : a;
    }

    public boolean isNever() {
        return stamp.equals(Stamp.NEVER);
    }

    /** Whether the last write was a removal. */
    public boolean isTombstone() {
        return !present && !isNever();
    }

    /** Whether this is a tombstone with credits. It must be settled before it can be purged. */
    public boolean isUnsettled() {
        return !present && !credits.isEmpty();
    }

    /**
     * For how many likes the register stands: 1 if it is present, else 0. Only a {@linkplain RegisterKey#base base
     * count} has more.
     */
    public int weight() {
        return (int) credits.sum();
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
