package dev.likewise.crdt;

import java.util.HexFormat;

/**
 * The identity of a cluster's data (ADR 0074). Unlike the cluster's name, it is not a setting: it is created when the
 * cluster is founded or restored from a backup, and every node that joins inherits it. It is not a secret.
 *
 * @param value a hash of the id of the cluster's founder; 0 for {@link #NONE}
 */
public record ClusterId(long value) {
    /** The identity of an empty node that has neither joined nor founded a cluster. */
    public static final ClusterId NONE = new ClusterId(0);

    /** Returns the identity of the cluster that a replica founds. Replica ids are unique, so this one is too. */
    public static ClusterId foundedBy(ReplicaId founder) {
        return new ClusterId(SubjectHash.of(founder.toString()) | 1);
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException unless the text consists of 16 hexadecimal digits
     */
    public static ClusterId parse(String text) {
        if (!text.matches("[0-9a-f]{16}")) {
            throw new IllegalArgumentException(
                    "cluster id: '" + text + "' (expected: 16 hexadecimal digits, as 'likewise status' shows them)");
        }
        return new ClusterId(HexFormat.fromHexDigitsToLong(text));
    }

    /** Prefers any identity to {@link #NONE}. The handshake ensures that two different ones are never merged. */
    static ClusterId merge(ClusterId a, ClusterId b) {
        return Long.compareUnsigned(a.value, b.value) >= 0 ? a : b;
    }

    public boolean isNone() {
        return value == 0;
    }

    /** Returns whether both identities are known, and differ. */
    public boolean conflictsWith(ClusterId other) {
        return !isNone() && !other.isNone() && value != other.value;
    }

    /** Returns 16 hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
