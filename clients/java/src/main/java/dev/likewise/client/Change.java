package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/**
 * One line of the {@linkplain ChangeFeed change feed}. It is a state and not an increment: of two changes for the same
 * ids, keep the one with the greater {@link Metadata#version}.
 */
public sealed interface Change {
    /**
     * A like or an unlike.
     *
     * @param reactionKind the position of the reaction in the setting {@code reactions}, from 0
     */
    record Like(
            String post, String user, boolean liked, int reactionKind, Optional<String> postAuthor, Metadata metadata)
            implements Change {}

    /** The number of a post's imported likes whose users are unknown. */
    record BaseCount(String post, int count, Metadata metadata) implements Change {}

    /**
     * An entry of a declared relation, such as {@code follows}.
     *
     * @param targetType {@code post} or {@code user}
     */
    record Relation(String relation, String targetType, String target, String user, boolean active, Metadata metadata)
            implements Change {}

    /**
     * Any other record, which is identified by {@code relationId}, {@code post}, {@code subject} and {@code element}.
     *
     * @param recordType such as {@code comment} or {@code block}; empty if the node does not know it
     * @param post the post of a record that is about a comment; otherwise empty
     * @param content its rank, of which a higher one wins over a greater version, and its fields as JSON, such as the
     *     text and status of a comment
     * @param context the authors that a comment or a like of a comment refers to
     */
    record Other(
            int relationId,
            String recordType,
            String post,
            String subject,
            String element,
            boolean present,
            int kind,
            Content content,
            Context context,
            Metadata metadata)
            implements Change {}

    /** A post's count, which replaces the previous one. Only {@link ChangeFeed.Content#COUNTS} has it. */
    record Count(String post, long count) implements Change {}

    /**
     * When and where a change was written.
     *
     * @param eventId identifies the write at every node; empty in an export
     * @param version is compared as a string
     * @param since when the record became present, which a repeated like does not change
     */
    record Metadata(Optional<String> eventId, String version, Instant since, String region, int shard) {
        private RegisterChange register(RegisterKey key, int weight, int kind, Content content, Context context) {
            key.subject().check();
            Ids.check("element", key.element());
            HybridTimestamp time = HybridTimestamp.ofMicros(ChronoUnit.MICROS.between(Instant.EPOCH, since));
            return new RegisterChange(
                    eventId.orElse(""), shard, key, weight, kind, content, time, Stamp.parse(version), context);
        }
    }

    /**
     * Parses a line of the change feed or of an export. Unknown fields are ignored, because a newer node may add some.
     *
     * @throws IllegalArgumentException if it is not such a line
     */
    static Change parse(String json) {
        JsonNode line = Json.parse(json.getBytes(StandardCharsets.UTF_8));
        if (line.has("count") && !line.has("version")) {
            return new Count(text(line, "post"), line.get("count").asLong());
        }
        Metadata metadata = new Metadata(
                Optional.ofNullable(line.path("event_id").textValue()),
                text(line, "version"),
                Instant.EPOCH.plus(line.required("date_us").asLong(), ChronoUnit.MICROS),
                text(line, "region"),
                line.required("shard").asInt());
        if (line.has("base_count")) {
            return new BaseCount(text(line, "post"), line.get("base_count").asInt(), metadata);
        }
        if (line.has("liked")) {
            return new Like(
                    text(line, "post"),
                    text(line, "user"),
                    line.get("liked").asBoolean(),
                    line.path("reaction_kind").asInt(),
                    Optional.ofNullable(line.path("post_author").textValue()),
                    metadata);
        }
        if (line.has("relation")) {
            return new Relation(
                    text(line, "relation"),
                    text(line, "target_type"),
                    text(line, "target"),
                    text(line, "user"),
                    line.required("active").asBoolean(),
                    metadata);
        }
        return new Other(
                line.required("relation_id").asInt(),
                line.path("record_type").asText(),
                line.path("post").asText(),
                text(line, "subject"),
                text(line, "element"),
                line.required("present").asBoolean(),
                line.path("kind").asInt(),
                new Content(
                        line.path("rank").asLong(),
                        line.path("author").asText(),
                        line.has("value") ? line.get("value").toString() : ""),
                new Context(
                        line.path("post_author").asText(),
                        line.path("parent_author").asText(),
                        line.path("reply_to_author").asText(),
                        line.path("comment_author").asText(),
                        line.path("parent_status").asText()),
                metadata);
    }

    private static String text(JsonNode line, String field) {
        return line.required(field).asText();
    }

    /**
     * Returns this change as a register, for a consumer that merges all kinds of records alike.
     *
     * @hidden
     * @throws IllegalArgumentException for a {@link Count}, or if a field is out of range
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
    default RegisterChange toRegister() {
        if (this instanceof Like like) {
            return like.metadata.register(
                    RegisterKey.like(like.post, like.user),
                    like.liked ? 1 : 0,
                    like.reactionKind,
                    Content.NONE,
                    Context.ofPost(like.postAuthor.orElse("")));
        }
        if (this instanceof BaseCount base) {
            return base.metadata.register(RegisterKey.base(base.post), base.count, 0, Content.NONE, Context.NONE);
        }
        if (this instanceof Relation entry) {
            IdType target = IdType.valueOf(entry.targetType.toUpperCase(Locale.ROOT));
            Subject subject = new Subject(dev.likewise.crdt.Relation.named(entry.relation, target), entry.target);
            return entry.metadata.register(
                    new RegisterKey(subject, entry.user), entry.active ? 1 : 0, 0, Content.NONE, Context.NONE);
        }
        if (this instanceof Other other) {
            dev.likewise.crdt.Relation relation = dev.likewise.crdt.Relation.of(other.relationId);
            Subject subject = other.post.isEmpty() || relation.subject() == IdType.POST
                    ? new Subject(relation, other.subject)
                    : Subject.ofComment(relation, other.post, other.subject);
            return other.metadata.register(
                    new RegisterKey(subject, other.element),
                    other.present ? 1 : 0,
                    other.kind,
                    other.content,
                    other.context);
        }
        throw new IllegalArgumentException("a count is not a register");
    }
}
