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
 *
 * <p>A replica counts each kind of a register, such as a reaction, in a column of its own. The column of kind 0 has the
 * replica's id. The column of another kind has the id {@code region/node/incarnation#kind}, see {@link #forKind}. Only
 * {@link Credits} and {@link PnVector} hold such ids (ADR 0033).
 */
public final class ReplicaId implements Comparable<ReplicaId> {
    private static final Pattern FORM = Pattern.compile("([a-z0-9-]{1,32})/([a-z0-9-]{1,32})/([a-z0-9]{1,32})");

    private static final Pattern OF_KIND = Pattern.compile("([^#]+)#([1-9][0-9]?)");

    private final String text;
    private final int regionEnd;
    private final int nodeEnd;

    private final ReplicaId owner;
    private final int kind;

    private ReplicaId(ReplicaId owner, int kind) {
        this.text = owner.text + "#" + kind;
        this.regionEnd = owner.regionEnd;
        this.nodeEnd = owner.nodeEnd;
        this.owner = owner;
        this.kind = kind;
    }

    private ReplicaId(String text, int regionEnd, int nodeEnd) {
        this.owner = this;
        this.kind = 0;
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

    /** As {@link #parse}, and also reads the id of a kind's column. */
    public static ReplicaId parseColumn(String text) {
        Matcher form = OF_KIND.matcher(text);
        return form.matches() ? parse(form.group(1)).forKind(Integer.parseInt(form.group(2))) : parse(text);
    }

    /**
     * The id of this replica's column for a kind.
     *
     * @throws IllegalArgumentException if the kind is not from 0 to {@link Register#KINDS} − 1
     */
    public ReplicaId forKind(int other) {
        if (other < 0 || other >= Register.KINDS) {
            throw new IllegalArgumentException("kind: " + other + " (expected: 0 to " + (Register.KINDS - 1) + ")");
        }
        return other == 0 ? owner : new ReplicaId(owner, other);
    }

    /** The replica that moves the column with this id. */
    public ReplicaId owner() {
        return owner;
    }

    /** The kind that the column with this id counts. */
    public int kind() {
        return kind;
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
        return owner.text.substring(nodeEnd + 1);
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
