package dev.likewise.crdt;

/**
 * A set whose members are counted. In the relation {@link Relation#LIKE} it is a post.
 *
 * @param relation from 1 to 255, see {@link Relation}
 * @param id see {@link Ids}
 */
public record Subject(int relation, String id) implements Comparable<Subject> {
    /** The comments that wait for a moderator. */
    public static final Subject QUEUE = new Subject(Relation.QUEUE, Relation.FLAG);

    public Subject {
        if (relation < 1 || relation > Relation.MAX) {
            throw new IllegalArgumentException("relation: " + relation + " (expected: 1 to " + Relation.MAX + ")");
        }
    }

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

    /** The subject for the ids of a user's comments and replies. An erasure finds them through it. */
    public static Subject writtenBy(String user) {
        return new Subject(Relation.WROTE, user);
    }

    /** The subject for the likes of a comment or a reply. */
    public static Subject likesOfComment(String comment) {
        return post(Relation.COMMENT_PREFIX + comment);
    }

    /** Whether {@link #likesOfComment} has made this subject. */
    public boolean isLikesOfComment() {
        return relation == Relation.LIKE && id.startsWith(Relation.COMMENT_PREFIX);
    }

    /** Whether the members are the users who like a post, and not a comment. */
    public boolean isLikesOfPost() {
        return relation == Relation.LIKE && !isLikesOfComment();
    }

    @Override
    public int compareTo(Subject other) {
        int byRelation = Integer.compare(relation, other.relation);
        return byRelation != 0 ? byRelation : Ids.UTF8_ORDER.compare(id, other.id);
    }
}
