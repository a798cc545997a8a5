package dev.likewise.crdt;

import java.util.Optional;
import java.util.UUID;

/**
 * The key of one register, which identifies an LWW-element set and one of its elements.
 *
 * @param subject the set; for a like, the post
 * @param element the element; for a like, the user. See {@link Ids}.
 */
public record RegisterKey(Subject subject, String element) implements Comparable<RegisterKey> {
    private static final String IMPORTED = "import-";

    /** The key of a user's like of a post. */
    public static RegisterKey like(String post, String user) {
        return new RegisterKey(Subject.post(post), user);
    }

    /** The key of a post's base count, which represents imported likes whose users are unknown (ADR 0027). */
    public static RegisterKey base(String post) {
        return like(post, Relation.UNKNOWN_LIKERS);
    }

    /** The key of the register that is present if a post's author hides its count. */
    public static RegisterKey hideCount(String post) {
        return new RegisterKey(new Subject(Relation.HIDES_COUNT, post), Relation.FLAG);
    }

    /** The key of the register that is present if a user has chosen to see no counts. */
    public static RegisterKey hideAllCounts(String user) {
        return new RegisterKey(new Subject(Relation.HIDES_COUNTS, user), Relation.FLAG);
    }

    /** The key of the register that is present while a comment is pinned. */
    public static RegisterKey pin(String post, String comment) {
        return new RegisterKey(Subject.pins(post), comment);
    }

    /** The key of an imported viewer sketch. It is derived from the bytes, so it never replaces a different sketch. */
    public static RegisterKey importedSketch(String post, Body sketch) {
        return new RegisterKey(Subject.viewers(post), IMPORTED + UUID.nameUUIDFromBytes(sketch.bytes()));
    }

    /** Whether this key was created by {@link #importedSketch}. */
    public boolean isImportedSketch() {
        return subject.relation() == Relation.VIEWERS && element.startsWith(IMPORTED);
    }

    /** Whether this is the key of a {@linkplain #base base count}. */
    public boolean isBase() {
        return element.equals(Relation.UNKNOWN_LIKERS);
    }

    @Override
    public int compareTo(RegisterKey other) {
        int bySubject = subject.compareTo(other.subject);
        return bySubject != 0 ? bySubject : Ids.UTF8_ORDER.compare(element, other.element);
    }

    /** Returns a description for diagnostics, such as "u0 in likes of p0". */
    @Override
    public String toString() {
        return element + " in " + subject;
    }

    void writeTo(Canonical.Output out) {
        out.varint(subject.relation().id());
        out.text(subject.qualifiedId());
        out.text(element);
    }

    static RegisterKey readFrom(Canonical.Input in) {
        long relation = in.varint();
        in.require(relation >= 1 && relation <= Relation.MAX, "a relation out of range");
        return new RegisterKey(Subject.decode((int) relation, in.text()), Ids.check("member", in.text()));
    }

    /** Returns the comment or reply that this key names. For a reply, that is the parent. */
    public Optional<String> comment() {
        Relation relation = subject.relation();
        if (relation.subject() == Relation.IdType.POST_AND_COMMENT) {
            return Optional.of(subject.localId());
        }
        return relation.element() == Relation.IdType.COMMENT_ID ? Optional.of(element) : Optional.empty();
    }
}
