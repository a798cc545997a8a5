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
 *     stamp's time. The writer sets it and it travels with the stamp, so it never decides a merge, and all replicas
 *     that hold one stamp hold the same date.
 * @param body {@link Body#NONE} for a like; a tombstone has no bytes
 */
public record Register(Stamp stamp, boolean present, Credits credits, HybridTimestamp since, Body body) {
    /** How many kinds there are, numbered from 0. A kind is the reaction of a like, or the status of a comment. */
    public static final int KINDS = 32;

    /** The register of a key that was never written: absent, without credits, older than every write. */
    public static final Register NEVER = new Register(Stamp.NEVER, false, Credits.NONE);

    /** The largest {@link #weight}. Two replicas that both change a base count still fit their {@link Credits}. */
    public static final int WEIGHT_MAX = 500_000_000;

    // The flags of the canonical form.
    private static final int PRESENT = 1;
    private static final int WITH_BODY = 2;
    private static final int WITH_SINCE = 4;

    /** A register whose {@code since} is the time of its stamp. */
    public Register(Stamp stamp, boolean present, Credits credits) {
        this(stamp, present, credits, stamp.time());
    }

    /** A register without a body. */
    public Register(Stamp stamp, boolean present, Credits credits, HybridTimestamp since) {
        this(stamp, present, credits, since, Body.NONE);
    }

    public Register {
        if (!present && !body.equals(body.removed())) {
            throw new IllegalArgumentException("a tombstone with " + body);
        }
        if (credits.kinds() != 0 && !hasOneKind(credits)) {
            throw new IllegalArgumentException("credits " + credits + " (expected: they count one kind at most)");
        }
        if (present ? since.compareTo(stamp.time()) > 0 : !since.equals(stamp.time())) {
            throw new IllegalArgumentException("since: " + since + " does not fit a register with the stamp " + stamp);
        }
        if (present ? credits.sum() < 1 || credits.sum() > WEIGHT_MAX : credits.sum() != 0) {
            throw new IllegalArgumentException(
                    "credits of " + (present ? "a present" : "an absent") + " edge add up to " + credits.sum());
        }
    }

    /** Whether the credits of one kind add up to the weight, and those of each other kind to 0. */
    private static boolean hasOneKind(Credits credits) {
        int counted = kindOf(credits);
        for (int kinds = credits.kinds() | 1; kinds != 0; kinds &= kinds - 1) {
            int kind = Integer.numberOfTrailingZeros(kinds);
            if (kind != counted && credits.sum(kind) != 0) {
                return false;
            }
        }
        return true;
    }

    private static int kindOf(Credits credits) {
        for (int kinds = credits.kinds(); kinds != 0; kinds &= kinds - 1) {
            int kind = Integer.numberOfTrailingZeros(kinds);
            if (credits.sum(kind) > 0) {
                return kind;
            }
        }
        return 0;
    }

    /** Takes the winner. {@link #winsOver} is a total order, so this is commutative, associative and idempotent. */
    public static Register merge(Register a, Register b) {
        return b.winsOver(a) ? b : a;
    }

    /** The one order of registers: the higher {@linkplain Body#rank rank}, then the larger stamp. */
    public boolean winsOver(Register other) {
        return body.rank() != other.body.rank() ? body.rank() > other.body.rank() : stamp.isAfter(other.stamp);
    }

    /** The kind that the credits count; 0 for an absent register. */
    public int kind() {
        return kindOf(credits);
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
        boolean withSince = !since.equals(stamp.time());
        out.unsigned((present ? PRESENT : 0) | (body.isNone() ? 0 : WITH_BODY) | (withSince ? WITH_SINCE : 0));
        if (withSince) {
            out.fixed64(since.packed());
        }
        credits.writeTo(out);
        if (!body.isNone()) {
            body.writeTo(out);
        }
    }

    static Register readFrom(Canonical.Input in) {
        Stamp stamp = in.stamp();
        long flags = in.unsigned();
        in.require((flags & ~(PRESENT | WITH_BODY | WITH_SINCE)) == 0, "an unknown flag");
        boolean withSince = (flags & WITH_SINCE) != 0;
        HybridTimestamp since = withSince ? new HybridTimestamp(in.fixed64()) : stamp.time();
        in.require(!withSince || !since.equals(stamp.time()), "a date that repeats the time of the stamp");
        Credits credits = Credits.readFrom(in);
        Body body = (flags & WITH_BODY) == 0 ? Body.NONE : Body.readFrom(in);
        return new Register(stamp, (flags & PRESENT) != 0, credits, since, body);
    }
}
