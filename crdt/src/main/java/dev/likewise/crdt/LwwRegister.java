package dev.likewise.crdt;

import java.util.Arrays;

/**
 * A last-writer-wins (LWW) register that holds the state of one element of a set, such as one user's like of a post.
 * The registers of one {@link Subject} form an LWW-element set.
 *
 * <p>Removing an element leaves its register behind as a tombstone, so that an older add cannot resurrect it. A key
 * that has never been written reads as {@link #NEVER}.
 *
 * <p>Source: Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 * Types", INRIA RR-7506, 2011, specification 8 (LWW register) and section 3.3.3 (LWW-element-set). The credits are our
 * addition; see {@link CountingRule}.
 *
 * @param stamp the time and the replica of the last write
 * @param present whether the element is in the set
 * @param credits how much each replica has counted for this element; their sum is the {@link #weight}
 * @param since when the element was added, which a repeated like does not change; the stamp's time if the element is
 *     absent. It is set by the writer and replicated with the stamp.
 * @param body {@link Body#NONE} for a like; the body of a tombstone has no bytes
 */
public record LwwRegister(Stamp stamp, boolean present, Credits credits, HybridTimestamp since, Body body) {
    /** The number of kinds, which are numbered from 0. A kind is the reaction of a like or the status of a comment. */
    public static final int KINDS = 32;

    /** The number of kinds that a reaction can have. The highest bit of the kind is reserved. */
    public static final int REACTIONS_MAX = KINDS / 2;

    /** The register of a key that has never been written: absent, without credits, and older than every write. */
    public static final LwwRegister NEVER = new LwwRegister(Stamp.NEVER, false, Credits.NONE);

    /** The maximum {@link #weight}, chosen so that concurrent changes of a base count still fit in {@link Credits}. */
    public static final int WEIGHT_MAX = 500_000_000;

    // Flag bits of the canonical encoding.
    private static final int PRESENT = 1;
    private static final int WITH_BODY = 2;
    private static final int WITH_SINCE = 4;

    /** Creates a register whose {@code since} is the time of its stamp. */
    public LwwRegister(Stamp stamp, boolean present, Credits credits) {
        this(stamp, present, credits, stamp.time());
    }

    /** Creates a register without a body. */
    public LwwRegister(Stamp stamp, boolean present, Credits credits, HybridTimestamp since) {
        this(stamp, present, credits, since, Body.NONE);
    }

    public LwwRegister {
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
                    "credits of " + (present ? "a present" : "an absent") + " register add up to " + credits.sum());
        }
    }

    /** Whether the credits of one kind sum to the weight, and those of every other kind to 0. */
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

    /**
     * Returns the winner. The merge is commutative, associative and idempotent, because {@link #winsOver} is a total
     * order. A replica calls {@code winsOver} directly, since it must also know whether its own register has lost.
     */
    public static LwwRegister merge(LwwRegister a, LwwRegister b) {
        return b.winsOver(a) ? b : a;
    }

    /**
     * Defines the total order of registers: by {@linkplain Body#rank rank}, then by stamp, and then by {@linkplain Canonical canonical encoding}.
     *
     * <p>Different writes can have the same stamp if the writer's disk was copied or rolled back. The encoding then puts a tombstone without credits below all others, so the winner does not depend on whether it has been purged.
     */
    public boolean winsOver(LwwRegister other) {
        if (body.rank() != other.body.rank()) {
            return body.rank() > other.body.rank();
        }
        if (!stamp.equals(other.stamp)) {
            return stamp.isAfter(other.stamp);
        }
        return !equals(other)
                && Arrays.compareUnsigned(Canonical.REGISTER.encode(this), Canonical.REGISTER.encode(other)) > 0;
    }

    /** Returns the kind that the credits count, or 0 for an absent register. */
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

    /** Whether this is a tombstone with credits, which must be settled before it can be purged. */
    public boolean isUnsettled() {
        return !present && !credits.isEmpty();
    }

    /**
     * Returns the register's contribution to the count: 1 if it is present, and otherwise 0. Only a
     * {@linkplain RegisterKey#base base count} can weigh more.
     */
    public int weight() {
        return (int) credits.sum();
    }

    void writeTo(Canonical.Output out) {
        out.stamp(stamp);
        boolean withSince = !since.equals(stamp.time());
        out.varint((present ? PRESENT : 0) | (body.isNone() ? 0 : WITH_BODY) | (withSince ? WITH_SINCE : 0));
        if (withSince) {
            out.u64(since.packed());
        }
        credits.writeTo(out);
        if (!body.isNone()) {
            body.writeTo(out);
        }
    }

    static LwwRegister readFrom(Canonical.Input in) {
        Stamp stamp = in.stamp();
        long flags = in.varint();
        in.require((flags & ~(PRESENT | WITH_BODY | WITH_SINCE)) == 0, "an unknown flag");
        boolean withSince = (flags & WITH_SINCE) != 0;
        HybridTimestamp since = withSince ? new HybridTimestamp(in.u64()) : stamp.time();
        in.require(!withSince || !since.equals(stamp.time()), "a date that repeats the time of the stamp");
        Credits credits = Credits.readFrom(in);
        Body body = (flags & WITH_BODY) == 0 ? Body.NONE : Body.readFrom(in);
        return new LwwRegister(stamp, (flags & PRESENT) != 0, credits, since, body);
    }
}
