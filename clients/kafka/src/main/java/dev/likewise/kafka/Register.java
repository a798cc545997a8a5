package dev.likewise.kafka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One version of an LWW register, such as a user's like of a post.
 *
 * @param relation a {@link Relation#id}
 * @param subject a {@link Subject#qualifiedId}
 * @param weight 0 for a tombstone, the number of likes for a base count, and otherwise 1
 * @param kind the reaction of a like, or the status of a comment
 * @param author the author of a comment or a reported text; otherwise {@code null}
 * @param value the fields of its body, as in the change feed; {@code null} if it has none
 * @param context the authors that it refers to, as the node knew them
 * @param sinceMicros when the register became present, since the Unix epoch
 */
public record Register(
        int relation,
        String subject,
        String element,
        int weight,
        int kind,
        long rank,
        String author,
        ObjectNode value,
        Context context,
        long sinceMicros,
        String version,
        int shard) {
    /** Orders the versions of one register as the nodes do. The greater one wins. */
    public static final Comparator<Register> PRECEDENCE =
            Comparator.comparingLong(Register::rank).thenComparing(Register::version);

    public Register {
        context = Objects.requireNonNullElse(context, Context.NONE);
    }

    /** Returns a string that is the same for all versions of this register. No id contains a tab. */
    public String id() {
        return relation + "\t" + subject + "\t" + element;
    }

    public long sinceMillis() {
        return sinceMicros / 1_000;
    }

    public RegisterKey key() {
        return new RegisterKey(Subject.decode(relation, subject), element);
    }

    /** Returns the comment in this register, which may be a deletion marker, or empty if it holds none. */
    public Optional<Comment> comment() {
        if (weight == 0 || !Relation.of(relation).holdsComments()) {
            return Optional.empty();
        }
        CommentStatus status = CommentStatus.ofKind(kind);
        return Optional.of(
                status == CommentStatus.DELETED
                        ? Comment.DELETED
                        : new Comment(
                                status,
                                Ids.check("author", Objects.requireNonNull(author, "author: missing")),
                                Objects.requireNonNull(value, "value: missing")
                                        .required("text")
                                        .asText(),
                                value.path("reply_to").asText(),
                                value.path("edited_ms").asLong(),
                                value.path("locked").asBoolean()));
    }

    /** Returns this version as a change without its {@link #value}. */
    public RegisterChange withoutValue() {
        return new RegisterChange(
                "",
                shard,
                key(),
                weight,
                kind,
                new Content(rank, Objects.requireNonNullElse(author, ""), ""),
                HybridTimestamp.ofMicros(sinceMicros),
                Stamp.parse(version),
                context);
    }

    /** Returns a tombstone with the same version. */
    public Register removed() {
        return new Register(relation, subject, element, 0, 0, rank, null, null, context, sinceMicros, version, shard);
    }

    public Register withContext(Context other) {
        return new Register(
                relation, subject, element, weight, kind, rank, author, value, other, sinceMicros, version, shard);
    }

    /** Throws a {@link RuntimeException} unless a node could have written this register. */
    void validate() {
        RegisterKey key = key();
        Ids.check("element", element);
        Stream.of(context.postAuthor(), context.parentAuthor(), context.replyToAuthor(), context.commentAuthor())
                .filter(id -> !id.isEmpty())
                .forEach(id -> Ids.check("context", id));
        withoutValue();
        boolean hasBody =
                comment().isPresent() || (weight > 0 && Relation.of(relation).payload() == Relation.Payload.BODY);
        if (!hasBody && value != null) {
            throw new IllegalArgumentException("value: unexpected (expected: only in a register with a body)");
        }
        if (weight < 0 || (weight > 1 && !key.isBase()) || shard < 0 || sinceMicros < 0) {
            throw new IllegalArgumentException("weight, shard or since_micros: out of range");
        }
    }
}
