package dev.likewise.crdt;

import java.util.UUID;

/**
 * The key of one register: a set and one of its members.
 *
 * @param subject the set that is counted; for a like, the post
 * @param member for a like, the user; see {@link Ids}
 */
public record RegisterKey(Subject subject, String member) implements Comparable<RegisterKey> {
    private static final String IMPORTED = "import-";

    /** The key of a user's like of a post. */
    public static RegisterKey like(String post, String user) {
        return new RegisterKey(Subject.post(post), user);
    }

    /** The key of a post's base count: imported likes whose users nobody knows (ADR 0027). */
    public static RegisterKey base(String post) {
        return like(post, Relation.UNKNOWN_LIKERS);
    }

    /** The register that is present if a post's author hides its count. It replicates like a like. */
    public static RegisterKey hideCount(String post) {
        return new RegisterKey(new Subject(Relation.HIDES_COUNT, post), Relation.FLAG);
    }

    /** The register that is present if a user wants to see no counts. */
    public static RegisterKey hideAllCounts(String user) {
        return new RegisterKey(new Subject(Relation.HIDES_COUNTS, user), Relation.FLAG);
    }

    /** The register that is present while a comment is in the moderators' queue. */
    public static RegisterKey queued(String comment) {
        return new RegisterKey(Subject.QUEUE, comment);
    }

    /** The register that is present while a comment is pinned. */
    public static RegisterKey pin(String post, String comment) {
        return new RegisterKey(Subject.pins(post), comment);
    }

    /** The key for a sketch of viewers from an export. It depends on the bytes, so it replaces no other sketch. */
    public static RegisterKey importedSketch(String post, Body sketch) {
        return new RegisterKey(Subject.viewers(post), IMPORTED + UUID.nameUUIDFromBytes(sketch.bytes()));
    }

    /** Whether {@link #importedSketch} has made this key. */
    public boolean isImportedSketch() {
        return subject.relation() == Relation.VIEWERS && member.startsWith(IMPORTED);
    }

    /** Whether this is the key of a {@linkplain #base base count}. */
    public boolean isBase() {
        return member.equals(Relation.UNKNOWN_LIKERS);
    }

    @Override
    public int compareTo(RegisterKey other) {
        int bySubject = subject.compareTo(other.subject);
        return bySubject != 0 ? bySubject : Ids.UTF8_ORDER.compare(member, other.member);
    }

    void writeTo(Canonical.Output out) {
        out.unsigned(subject.relation());
        out.text(subject.id());
        out.text(member);
    }

    static RegisterKey readFrom(Canonical.Input in) {
        long relation = in.unsigned();
        in.require(relation >= 1 && relation <= Relation.MAX, "a relation out of range");
        String subject = Ids.check("subject", in.text());
        return new RegisterKey(new Subject((int) relation, subject), Ids.check("member", in.text()));
    }
}
