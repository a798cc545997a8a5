package dev.likewise.crdt;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of one node's disk: {@code region/node/incarnation}.
 *
 * <p>A node makes a new incarnation when it creates its data directory and when it starts over. So two disks never
 * write the same column. Ids always sort by their text, never by the small numbers that stores and records use for
 * them.
 */
public final class ReplicaId implements Comparable<ReplicaId> {
    private static final Pattern FORM = Pattern.compile("([a-z0-9-]{1,32})/([a-z0-9-]{1,32})/([a-z0-9]{1,32})");

    private final String text;
    private final int regionEnd;
    private final int nodeEnd;

    private ReplicaId(String text, int regionEnd, int nodeEnd) {
        this.text = text;
        this.regionEnd = regionEnd;
        this.nodeEnd = nodeEnd;
    }

    /** Builds an id, with the checks of {@link #parse}. */
    public static ReplicaId of(String region, String node, String incarnation) {
        return parse(region + "/" + node + "/" + incarnation);
    }

    /**
     * Reads the text form.
     *
     * @throws IllegalArgumentException if it is not {@code region/node/incarnation}, region and node of
     *     {@code [a-z0-9-]}, the incarnation of {@code [a-z0-9]}, each of 1 to 32 characters
     */
    public static ReplicaId parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("replica: '" + text
                    + "' (expected: region/node/incarnation, each 1 to 32 of a-z, 0-9; '-' in the first two)");
        }
        return new ReplicaId(text, form.end(1), form.end(2));
    }

    public String region() {
        return text.substring(0, regionEnd);
    }

    public String node() {
        return text.substring(regionEnd + 1, nodeEnd);
    }

    /** {@code region/node}: the id without its incarnation. It stays when the node gets a new disk. */
    public String fullName() {
        return text.substring(0, nodeEnd);
    }

    /** Whether the other replica is in the same region, and is not this one. */
    public boolean isSiblingOf(ReplicaId other) {
        return text.regionMatches(0, other.text, 0, regionEnd + 1) && !equals(other);
    }

    public String incarnation() {
        return text.substring(nodeEnd + 1);
    }

    @Override
    public int compareTo(ReplicaId other) {
        return text.compareTo(other.text);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReplicaId that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(text);
    }

    /** The text form. */
    @Override
    public String toString() {
        return text;
    }
}
