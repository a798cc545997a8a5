package dev.likewise.kafka;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.Base64;
import java.util.Comparator;
import java.util.Optional;

/**
 * One version of an LWW register, such as a user's like of a post.
 *
 * @param relation a {@link Relation#id}
 * @param subject a {@link Subject#qualifiedId}
 * @param weight 0 for a tombstone, the number of likes for a base count, and otherwise 1
 * @param kind the reaction of a like, or the status of a comment
 * @param body a comment's bytes in Base64; otherwise {@code null}
 * @param postAuthor for a like, the post's author as the node knew it; may be {@code null}
 * @param sinceMillis when the register became present, since the Unix epoch
 */
public record Register(
        int relation,
        String subject,
        String element,
        int weight,
        int kind,
        long rank,
        String body,
        String postAuthor,
        long sinceMillis,
        String version,
        int shard) {
    /** Orders the versions of one register as the nodes do. The greater one wins. */
    public static final Comparator<Register> PRECEDENCE =
            Comparator.comparingLong(Register::rank).thenComparing(Register::version);

    /** Returns a string that is the same for all versions of this register. No id contains a tab. */
    public String id() {
        return relation + "\t" + subject + "\t" + element;
    }

    public RegisterKey key() {
        return new RegisterKey(Subject.decode(relation, subject), element);
    }

    /** Returns the comment in this register, which may be a deletion marker, or empty if it holds none. */
    public Optional<Comment> comment() {
        return weight > 0 && Relation.of(relation).holdsComments()
                ? Optional.of(Comment.of(kind, Body.of(rank, Base64.getDecoder().decode(body))))
                : Optional.empty();
    }

    /** Returns a tombstone with the same version. */
    public Register removed() {
        return new Register(relation, subject, element, 0, 0, rank, null, postAuthor, sinceMillis, version, shard);
    }

    public Register withPostAuthor(String author) {
        return new Register(relation, subject, element, weight, kind, rank, body, author, sinceMillis, version, shard);
    }

    /** Throws a {@link RuntimeException} unless a node could have written this register. */
    void validate() {
        RegisterKey key = key();
        Ids.check("subject", key.subject().id());
        Ids.check("element", element);
        if (postAuthor != null) {
            Ids.check("post_author", postAuthor);
        }
        Stamp.parse(version);
        if (comment().isEmpty() && body != null && !body.isEmpty()) {
            throw new IllegalArgumentException("body: unexpected (expected: only in a comment)");
        }
        if (weight < 0 || (weight > 1 && !key.isBase()) || shard < 0 || sinceMillis < 0) {
            throw new IllegalArgumentException("weight, shard or since_millis: out of range");
        }
    }
}
