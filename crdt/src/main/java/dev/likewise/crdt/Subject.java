package dev.likewise.crdt;

/**
 * An LWW-element set together with its PN-counter, for example the likes of one post.
 *
 * @param id a post, a user or a comment, as {@link Relation#subject} specifies; see {@link Ids}
 */
public record Subject(Relation relation, String id) implements Comparable<Subject> {
    /** The subject for the likes of a post. */
    public static Subject post(String id) {
        return new Subject(Relation.LIKE, id);
    }

    /** The subject for the comments of a post. */
    public static Subject comments(String post) {
        return new Subject(Relation.COMMENT, post);
    }

    /** The subject for the replies to a comment. */
    public static Subject replies(String comment) {
        return new Subject(Relation.REPLY, comment);
    }

    /** The subject for the sketches of a post's viewers. */
    public static Subject viewers(String post) {
        return new Subject(Relation.VIEWERS, post);
    }

    /** The subject for the pinned comments of a post. */
    public static Subject pins(String post) {
        return new Subject(Relation.PINNED, post);
    }

    /** The subject for the users who have reported a comment or a reply. */
    public static Subject reports(String comment) {
        return new Subject(Relation.REPORT, comment);
    }

    /** The subject for the versions of a comment or a reply that were reported. */
    public static Subject reportedTexts(String comment) {
        return new Subject(Relation.REPORTED_TEXT, comment);
    }

    /** The subject for the likes of a comment or a reply. */
    public static Subject likesOfComment(String comment) {
        return new Subject(Relation.COMMENT_LIKE, comment);
    }

    /** The subject for the proofs of completed erasures. The other subjects of its relation hold the open requests. */
    public static Subject erasureProofs() {
        return new Subject(Relation.ERASURE, "proofs");
    }

    /**
     * Decodes a subject from the id of its relation and its {@link #qualifiedId}.
     *
     * @throws IllegalArgumentException if either is invalid
     */
    public static Subject decode(int relation, String qualifiedId) {
        if (!Relation.hasNames(relation)) {
            return new Subject(Relation.of(relation), Ids.check("subject", qualifiedId));
        }
        int colon = qualifiedId.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("subject: lacks the name of its relation (expected: NAME:ID)");
        }
        return new Subject(
                Relation.of(relation, qualifiedId.substring(0, colon)),
                Ids.check("subject", qualifiedId.substring(colon + 1)));
    }

    /** Returns the id for encodings. In a named relation, it begins with the name, as in {@code follows:alice}. */
    public String qualifiedId() {
        return Relation.hasNames(relation.id()) ? relation.name() + ':' + id : id;
    }

    /** Returns whether the elements are the users who like a post. */
    public boolean isLikesOfPost() {
        return relation == Relation.LIKE;
    }

    @Override
    public int compareTo(Subject other) {
        int byRelation = relation.compareTo(other.relation);
        return byRelation != 0 ? byRelation : Ids.UTF8_ORDER.compare(id, other.id);
    }

    /** Returns a description for diagnostics, such as "likes of p0". */
    @Override
    public String toString() {
        return relation.label() + " of " + id;
    }
}
