package dev.likewise.crdt;

import java.util.Arrays;

/**
 * The payload of a register: opaque bytes and a rank. Immutable.
 *
 * <p>When two registers are merged, the higher rank wins, and the stamp only breaks ties. This lets a write win over a
 * concurrent write with a later stamp, as the deletion of a comment must (ADR 0034). Likes and settings are unranked.
 */
public final class Body {
    /** The maximum size of a body, in bytes. */
    public static final int BYTES_MAX = 12 << 10;

    /** The rank of a register that is ordered by its stamp alone. */
    public static final long UNRANKED = 0;

    /** The highest rank. A register of this rank is never replaced by one of another rank. */
    public static final long FINAL = Long.MAX_VALUE;

    /** No bytes and no rank. */
    public static final Body NONE = new Body(UNRANKED, new byte[0]);

    /** The body of a permanently removed register: no bytes, and the highest rank. */
    public static final Body ERASED = new Body(FINAL, new byte[0]);

    private final long rank;
    private final byte[] bytes;

    private Body(long rank, byte[] bytes) {
        this.rank = rank;
        this.bytes = bytes;
    }

    /**
     * Creates a body with a copy of the bytes.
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

    /** Returns the body of the tombstone that replaces this body. Removing a ranked register is permanent. */
    public Body removed() {
        return isRanked() ? ERASED : NONE;
    }

    void writeTo(Canonical.Output out) {
        out.varint(rank);
        out.bytes(bytes);
    }

    static Body readFrom(Canonical.Input in) {
        Body body = of(in.varint(), in.bytes());
        in.require(!body.isNone(), "an empty, unranked body");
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

    /** Omits the bytes, because they are user content and this string may be logged. */
    @Override
    public String toString() {
        return bytes.length + " bytes of rank " + (rank == FINAL ? "final" : Long.toString(rank));
    }
}
