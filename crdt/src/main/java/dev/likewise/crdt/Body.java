package dev.likewise.crdt;

import java.util.Arrays;

/**
 * What a register holds beside its presence: some bytes, and a rank. Immutable. Replicas never look into the bytes.
 *
 * <p>Of two registers, the higher rank wins, and the stamp decides only between equal ranks. So a write can win over a
 * later write that did not know it, as the deletion of a comment must (ADR 0034). Likes and settings have no rank.
 */
public final class Body {
    /** The most bytes of a body. */
    public static final int BYTES_MAX = 12 << 10;

    /** The rank of a register for which only the stamp decides. */
    public static final long UNRANKED = 0;

    /** The highest rank. No register of another rank ever replaces such a register. */
    public static final long FINAL = Long.MAX_VALUE;

    /** No bytes and no rank. */
    public static final Body NONE = new Body(UNRANKED, new byte[0]);

    /** No bytes, for ever. */
    public static final Body ERASED = new Body(FINAL, new byte[0]);

    private final long rank;
    private final byte[] bytes;

    private Body(long rank, byte[] bytes) {
        this.rank = rank;
        this.bytes = bytes;
    }

    /**
     * A body with a copy of the bytes.
     *
     * @throws IllegalArgumentException if the rank is negative, or there are more than {@link #BYTES_MAX} bytes
     */
    public static Body of(long rank, byte[] bytes) {
        if (rank < UNRANKED || bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException("body: rank " + rank + ", " + bytes.length
                    + " bytes (expected: a rank of at least 0, and up to " + BYTES_MAX + " bytes)");
        }
        return new Body(rank, bytes.clone());
    }

    public long rank() {
        return rank;
    }

    public boolean isRanked() {
        return rank != UNRANKED;
    }

    /** Whether the rank is {@link #FINAL}. */
    public boolean isFinal() {
        return rank == FINAL;
    }

    /** A copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** The number of bytes. */
    public int size() {
        return bytes.length;
    }

    /** Whether this equals {@link #NONE}. */
    public boolean isNone() {
        return rank == UNRANKED && bytes.length == 0;
    }

    /** The body of the tombstone that replaces this body. A ranked register is removed for ever. */
    public Body removed() {
        return isRanked() ? ERASED : NONE;
    }

    void writeTo(Canonical.Output out) {
        out.unsigned(rank);
        out.bytes(bytes);
    }

    static Body readFrom(Canonical.Input in) {
        Body body = of(in.unsigned(), in.bytes());
        in.require(!body.isNone(), "a body that says nothing");
        return body;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Body that && rank == that.rank && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(rank) + Arrays.hashCode(bytes);
    }

    /** Leaves the bytes out, because they are people's words and this text may reach a log. */
    @Override
    public String toString() {
        return bytes.length + " bytes of rank " + (rank == FINAL ? "final" : Long.toString(rank));
    }
}
