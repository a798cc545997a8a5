package dev.likewise.crdt;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of one node's data directory: {@code region/node/incarnation}.
 *
 * <p>A node generates a new incarnation when it creates its data directory and when it re-bootstraps, so that two disks
 * never write the same counter entry. Ids always sort by their string form, never by the small integers that stand for
 * them in stores and deltas.
 *
 * <p>A replica counts each kind of register, such as a reaction, in a separate counter entry. The entry for kind 0 has
 * the replica's id, and any other entry has the id {@code region/node/incarnation#kind}; see {@link #forKind}. Such ids
 * name credits and counter entries, but never a peer (ADR 0001).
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
     * Parses the string form.
     *
     * @throws IllegalArgumentException if it is not {@code region/node/incarnation} with 1 to 32 characters in each
     *     part, from {@code [a-z0-9-]} for region and node and from {@code [a-z0-9]} for the incarnation
     */
    public static ReplicaId parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("replica: '" + text
                    + "' (expected: region/node/incarnation, each 1 to 32 of a-z, 0-9; '-' in the first two)");
        }
        return new ReplicaId(text, form.end(1), form.end(2));
    }

    /** Like {@link #parse}, but also accepts the id of a counter entry with a kind. */
    public static ReplicaId parseEntry(String text) {
        Matcher form = OF_KIND.matcher(text);
        return form.matches() ? parse(form.group(1)).forKind(Integer.parseInt(form.group(2))) : parse(text);
    }

    /**
     * Returns the id of this replica's counter entry for a kind.
     *
     * @throws IllegalArgumentException if the kind is not from 0 to {@link LwwRegister#KINDS} − 1
     */
    public ReplicaId forKind(int other) {
        if (other < 0 || other >= LwwRegister.KINDS) {
            throw new IllegalArgumentException("kind: " + other + " (expected: 0 to " + (LwwRegister.KINDS - 1) + ")");
        }
        return other == 0 ? owner : new ReplicaId(owner, other);
    }

    /** Returns the replica that owns the counter entry with this id. */
    public ReplicaId owner() {
        return owner;
    }

    /** Returns the kind that the counter entry with this id counts. */
    public int kind() {
        return kind;
    }

    public String region() {
        return text.substring(0, regionEnd);
    }

    public String node() {
        return text.substring(regionEnd + 1, nodeEnd);
    }

    /** Returns {@code region/node}, which stays the same when the node gets a new disk. */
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

    /** Returns the string form. */
    @Override
    public String toString() {
        return text;
    }
}
