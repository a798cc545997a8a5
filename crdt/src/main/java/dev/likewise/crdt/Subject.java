package dev.likewise.crdt;

/**
 * An LWW-element set together with its PN-counter, for example the likes of one post.
 *
 * @param id what {@link Relation#subject} specifies. It is one id (see {@link Ids}), or for a subject {@linkplain
 *     #ofComment under a comment} two.
 */
public record Subject(Relation relation, String id) implements Comparable<Subject> {
    /** Joins a post and a comment id. No id contains a control character. */
    static final char SEPARATOR = '\u001f';

    /** The subject for the likes of a post. */
    public static Subject post(String id) {
        return new Subject(Relation.LIKE, id);
    }

    /** The subject for the comments of a post. */
    public static Subject comments(String post) {
        return new Subject(Relation.COMMENT, post);
    }

    /** The subject for the replies to a comment. */
    public static Subject replies(String post, String comment) {
        return ofComment(Relation.REPLY, post, comment);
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
    public static Subject reports(String post, String comment) {
        return ofComment(Relation.REPORT, post, comment);
    }

    /** The subject for the versions of a comment or a reply that were reported. */
    public static Subject reportedTexts(String post, String comment) {
        return ofComment(Relation.REPORTED_TEXT, post, comment);
    }

    /** The subject for the likes of a comment or a reply. */
    public static Subject likesOfComment(String post, String comment) {
        return ofComment(Relation.COMMENT_LIKE, post, comment);
    }

    /**
     * Returns a subject that belongs to a comment. Its id begins with the post, so that the subjects of one discussion
     * are adjacent in the store, and share the post's shards and cell (ADR 0037).
     */
    public static Subject ofComment(Relation relation, String post, String comment) {
        return new Subject(relation, post + SEPARATOR + comment);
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
            return new Subject(Relation.of(relation), qualifiedId).check();
        }
        int colon = qualifiedId.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("subject: lacks the name of its relation (expected: NAME:ID)");
        }
        return new Subject(
                Relation.of(relation, qualifiedId.substring(0, colon)),
                Ids.check("subject", qualifiedId.substring(colon + 1)));
    }

    /**
     * Checks that this subject can be stored. A relation of a newer version may belong to a comment too.
     *
     * @return this subject
     * @throws IllegalArgumentException if an id is invalid, or the relation needs another number of ids
     */
    public Subject check() {
        boolean needsComment = relation.subject() == Relation.IdType.POST_AND_COMMENT;
        if (isOfComment() && (needsComment || relation.subject() == Relation.IdType.OPAQUE)) {
            Ids.check("post", ownerId());
            Ids.check("comment", localId());
        } else if (needsComment) {
            throw new IllegalArgumentException("subject: lacks the post of its comment");
        } else {
            Ids.check("subject", id);
        }
        return this;
    }

    /** Whether this subject was created by {@link #ofComment}. */
    public boolean isOfComment() {
        return id.indexOf(SEPARATOR) >= 0;
    }

    /** Returns the post if this subject {@link #isOfComment}, and otherwise the id. It decides the shards and the cell. */
    public String ownerId() {
        int end = id.indexOf(SEPARATOR);
        return end < 0 ? id : id.substring(0, end);
    }

    /** Returns the comment if this subject {@link #isOfComment}, and otherwise the id. */
    public String localId() {
        return id.substring(id.indexOf(SEPARATOR) + 1);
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
        return relation.label() + " of " + localId() + (isOfComment() ? " under " + ownerId() : "");
    }
}
