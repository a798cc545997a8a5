package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.Payload;
import dev.likewise.crdt.ReportedText;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.feature.comments.CommentText;
import dev.likewise.node.feature.comments.HiddenWords;
import dev.likewise.node.feature.likes.PostPolicy;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.json.JsonText;
import dev.likewise.node.json.JsonText.Omit;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Converts register bodies to and from the {@code record_value} of a {@link DumpLine}, which is a JSON object. Values
 * are validated like API requests, so a node can always read a body that it has imported. The exception is a viewer
 * sketch, which is transferred as raw bytes and skipped later if it is unreadable.
 *
 * <p>The parsing methods throw {@link dev.likewise.node.api.ServiceException} or {@link IllegalArgumentException}.
 */
final class DumpValues {
    private static final String STATUS = "status";
    private static final String TEXT = "text";
    private static final String PARENT = "parent";
    private static final String REPLY_TO = "reply_to";
    private static final String EDITED = "edited_ms";
    private static final String LOCKED = "locked";
    private static final String RANK = "rank";
    private static final String REASON = "reason";
    private static final String SKETCH = "sketch";
    private static final String WORDS = "words";

    private static final Map<Relation, Codec> CODECS = Map.of(
            Relation.COMMENT_SETTINGS,
            new Codec(
                    body -> new String(body.bytes(), StandardCharsets.UTF_8),
                    value -> PostPolicy.parse(Ids.utf8(value)).toBody()),
            Relation.HIDDEN_WORDS,
            new Codec(
                    body -> JsonText.of(Map.of(WORDS, HiddenWords.fromBody(body))),
                    value -> HiddenWords.toBody(HiddenWords.parse(Ids.utf8(value)))),
            Relation.REPORT,
            new Codec(body -> value(CommentReport.in(body).orElse(new CommentReport("", 0))), DumpValues::reportBody),
            Relation.VIEWERS,
            new Codec(
                    body -> JsonText.of(Map.of(SKETCH, Base64.getEncoder().encodeToString(body.bytes()))),
                    value -> Body.of(
                            Body.UNRANKED,
                            Base64.getDecoder().decode(fields(value, SKETCH).text(SKETCH)))));

    private record Codec(Function<Body, String> toValue, Function<String, Body> toBody) {}

    private record CommentJson(
            String status,
            @Omit String text,
            @Omit String parent,
            @Omit String replyTo,
            @Omit(when = "0") long editedMillis,
            @Omit(when = "false") boolean locked,
            @Omit(when = "1") long rank) {}

    private record ReportJson(
            String reason, @Omit(when = "0") long editedMillis) {}

    private DumpValues() {}

    /**
     * The value of a comment line.
     *
     * @param parent the comment that this one replies to; empty for a top-level comment
     * @param rank see {@link Body#rank}
     */
    record CommentValue(Comment comment, String parent, long rank) {
        /** @param author the user of the line; empty for a deleted comment */
        static CommentValue read(String author, String value) {
            JsonFields fields = fields(value, STATUS, TEXT, PARENT, REPLY_TO, EDITED, LOCKED, RANK);
            String[] labels = Arrays.stream(CommentStatus.values())
                    .map(CommentStatus::label)
                    .toArray(String[]::new);
            CommentStatus status = CommentStatus.valueOf(
                    fields.oneOf(STATUS, CommentStatus.VISIBLE.label(), labels).toUpperCase(Locale.ROOT));
            String parent = fields.has(PARENT) ? CommentIds.check(PARENT, fields.text(PARENT)) : "";
            if (status == CommentStatus.DELETED) {
                fields.requireOnly(Set.of(STATUS, PARENT));
                require(author.isEmpty(), "user: a deleted comment has none");
                return new CommentValue(Comment.DELETED, parent, Body.FINAL);
            }
            String text = CommentText.commentText(TEXT, fields.text(TEXT));
            String replyTo = fields.has(REPLY_TO) ? CommentIds.check(REPLY_TO, fields.text(REPLY_TO)) : "";
            long edited = editedMillis(fields);
            long rank = fields.integer(RANK, 1);
            require(!author.isEmpty(), "user: missing");
            require(!author.startsWith(Relation.VISITOR_PREFIX), "user: a visitor cannot write a comment");
            require(replyTo.isEmpty() || !parent.isEmpty(), "reply_to: only a reply has one");
            require(rank >= 1 && rank < Body.FINAL, "rank: out of range (expected: the exported value, or none)");
            return new CommentValue(
                    new Comment(status, author, text, replyTo, edited, fields.flag(LOCKED, false)), parent, rank);
        }

        String value() {
            return JsonText.of(new CommentJson(
                    comment.status().label(),
                    comment.text(),
                    parent,
                    comment.replyTo(),
                    comment.editedMillis(),
                    comment.locked(),
                    rank == Body.FINAL ? 1 : rank));
        }
    }

    private static Codec codec(Relation relation) {
        Codec codec = CODECS.get(relation);
        if (codec == null) {
            throw new IllegalStateException("relation " + relation + " has a body, but no codec in DumpValues");
        }
        return codec;
    }

    /** Returns the value for a body other than a comment or reported text; empty if the relation has no bodies. */
    static String value(Relation relation, Body body) {
        return relation.payload() == Payload.BODY ? codec(relation).toValue().apply(body) : "";
    }

    private static String value(CommentReport report) {
        return JsonText.of(new ReportJson(report.reason(), report.editedMillis()));
    }

    /** Returns the value for a reported text. Its author goes into the line's {@code user} field. */
    static String value(ReportedText copy) {
        return JsonText.of(Map.of(TEXT, copy.text()));
    }

    /** The inverse of {@link #value(ReportedText)}. */
    static ReportedText reportedText(String author, String value) {
        return new ReportedText(
                author, CommentText.commentText(TEXT, fields(value, TEXT).text(TEXT)));
    }

    /** The inverse of {@link #value(Relation, Body)}. */
    static Body body(Relation relation, String value) {
        return relation.payload() == Payload.BODY ? codec(relation).toBody().apply(value) : Body.NONE;
    }

    private static Body reportBody(String value) {
        JsonFields fields = fields(value, REASON, EDITED);
        String reason = CommentText.plainText(REASON, fields.text(REASON), CommentText.REASON_BYTES_MAX);
        return new CommentReport(reason, editedMillis(fields)).body();
    }

    private static long editedMillis(JsonFields fields) {
        long edited = fields.integer(EDITED, 0);
        require(
                edited >= 0 && edited <= HybridTimestamp.MAX_MICROS / 1_000,
                "edited_ms: out of range (expected: milliseconds since 1970)");
        return edited;
    }

    private static JsonFields fields(String value, String... known) {
        JsonFields fields = JsonFields.read("record_value", Ids.utf8(value));
        fields.requireOnly(Set.of(known));
        return fields;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
