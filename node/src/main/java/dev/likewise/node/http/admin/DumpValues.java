package dev.likewise.node.http.admin;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.node.http.comments.CommentIds;
import dev.likewise.node.http.comments.CommentsApi;
import dev.likewise.node.http.comments.HiddenWords;
import dev.likewise.node.http.likes.PostPolicy;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The bodies of registers as the {@code setting_value} of a {@link DumpLine}: one JSON object. A value passes the same
 * checks as a request, so a node can read each body that it has imported. Only a sketch of viewers travels as its bytes;
 * a node skips a sketch that it cannot read.
 *
 * <p>The methods that read throw {@link dev.likewise.node.http.server.ProblemException} or {@link
 * IllegalArgumentException}.
 */
final class DumpValues {
    private static final String STATUS = "status";
    private static final String TEXT = "text";
    private static final String PARENT = "parent";
    private static final String MENTION = "mention";
    private static final String EDITED = "edited_ms";
    private static final String RANK = "rank";
    private static final String REASON = "reason";
    private static final String SKETCH = "sketch";
    private static final String WORDS = "words";

    private DumpValues() {}

    /**
     * The value of a comment's line.
     *
     * @param parent the comment that this one replies to; empty for a top-level comment
     * @param rank see {@link Body#rank}
     */
    record Written(Comment comment, String parent, long rank) {
        /** @param author the user of the line; empty for a deleted comment */
        static Written read(String author, String value) {
            JsonFields fields = fields(value, STATUS, TEXT, PARENT, MENTION, EDITED, RANK);
            String[] labels = Arrays.stream(Status.values()).map(Status::label).toArray(String[]::new);
            Status status = Status.valueOf(
                    fields.oneOf(STATUS, Status.VISIBLE.label(), labels).toUpperCase(Locale.ROOT));
            String parent = fields.has(PARENT) ? CommentIds.check(PARENT, fields.text(PARENT)) : "";
            if (status == Status.DELETED) {
                fields.requireOnly(Set.of(STATUS, PARENT));
                require(author.isEmpty(), "user: a deleted comment has none");
                return new Written(Comment.DELETED, parent, Body.FINAL);
            }
            String text = CommentsApi.plainText(TEXT, fields.text(TEXT), Comment.TEXT_BYTES_MAX);
            String mention = fields.has(MENTION) ? Ids.checkUnreserved(MENTION, fields.text(MENTION)) : "";
            long edited = fields.integer(EDITED, 0);
            long rank = fields.integer(RANK, 1);
            require(!author.isEmpty(), "user: missing");
            require(!author.startsWith(Relation.VISITOR_PREFIX), "user: a visitor cannot write a comment");
            require(!text.isBlank(), "text: empty (expected: at least one character that is no space)");
            require(mention.isEmpty() || !parent.isEmpty(), "mention: only a reply has one");
            require(
                    edited >= 0 && edited <= HybridTimestamp.MAX_MICROS / 1_000,
                    "edited_ms: out of range (expected: milliseconds since 1970)");
            require(rank >= 1 && rank < Body.FINAL, "rank: out of range (expected: that of an export, or none)");
            return new Written(new Comment(status, author, text, mention, edited), parent, rank);
        }

        String value() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put(STATUS, comment.status().label());
            json.put(TEXT, comment.text());
            json.put(PARENT, parent);
            json.put(MENTION, comment.mention());
            json.put(EDITED, comment.editedMillis() == 0 ? "" : comment.editedMillis());
            json.put(RANK, rank == 1 || rank == Body.FINAL ? "" : rank);
            json.values().removeIf(""::equals);
            return JsonText.of(json);
        }
    }

    /** The value for the body of a register that is no comment; empty if its relation has no bodies. */
    static String value(int relation, Body body) {
        String text = new String(body.bytes(), StandardCharsets.UTF_8);
        return switch (relation) {
            case Relation.COMMENT_SETTINGS -> text;
            case Relation.HIDDEN_WORDS -> JsonText.of(Map.of(WORDS, HiddenWords.in(body)));
            case Relation.REPORT -> JsonText.of(Map.of(REASON, text));
            case Relation.VIEWERS ->
                JsonText.of(Map.of(SKETCH, Base64.getEncoder().encodeToString(body.bytes())));
            default -> "";
        };
    }

    /** The reverse of {@link #value}. */
    static Body body(int relation, String value) {
        return switch (relation) {
            case Relation.COMMENT_SETTINGS ->
                PostPolicy.inRequest(Ids.utf8(value)).toBody();
            case Relation.HIDDEN_WORDS -> HiddenWords.toBody(HiddenWords.inRequest(Ids.utf8(value)));
            case Relation.REPORT -> {
                String reason = fields(value, REASON).text(REASON);
                yield Body.of(
                        Body.UNRANKED, Ids.utf8(CommentsApi.plainText(REASON, reason, CommentsApi.REASON_BYTES_MAX)));
            }
            case Relation.VIEWERS ->
                Body.of(
                        Body.UNRANKED,
                        Base64.getDecoder().decode(fields(value, SKETCH).text(SKETCH)));
            default -> Body.NONE;
        };
    }

    private static JsonFields fields(String value, String... known) {
        JsonFields fields = JsonFields.read("setting_value", Ids.utf8(value));
        fields.requireOnly(Set.of(known));
        return fields;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
