package dev.likewise.node.http.admin;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Report;
import dev.likewise.crdt.ReportedText;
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
    private static final String LOCKED = "locked";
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
            JsonFields fields = fields(value, STATUS, TEXT, PARENT, MENTION, EDITED, LOCKED, RANK);
            String[] labels = Arrays.stream(Status.values()).map(Status::label).toArray(String[]::new);
            Status status = Status.valueOf(
                    fields.oneOf(STATUS, Status.VISIBLE.label(), labels).toUpperCase(Locale.ROOT));
            String parent = fields.has(PARENT) ? CommentIds.check(PARENT, fields.text(PARENT)) : "";
            if (status == Status.DELETED) {
                fields.requireOnly(Set.of(STATUS, PARENT));
                require(author.isEmpty(), "user: a deleted comment has none");
                return new Written(Comment.DELETED, parent, Body.FINAL);
            }
            String text = CommentsApi.commentText(TEXT, fields.text(TEXT));
            String mention = fields.has(MENTION) ? Ids.checkUnreserved(MENTION, fields.text(MENTION)) : "";
            long edited = editedMillis(fields);
            long rank = fields.integer(RANK, 1);
            require(!author.isEmpty(), "user: missing");
            require(!author.startsWith(Relation.VISITOR_PREFIX), "user: a visitor cannot write a comment");
            require(mention.isEmpty() || !parent.isEmpty(), "mention: only a reply has one");
            require(rank >= 1 && rank < Body.FINAL, "rank: out of range (expected: that of an export, or none)");
            return new Written(
                    new Comment(status, author, text, mention, edited, fields.flag(LOCKED, false)), parent, rank);
        }

        String value() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put(STATUS, comment.status().label());
            json.put(TEXT, comment.text());
            json.put(PARENT, parent);
            json.put(MENTION, comment.mention());
            json.put(EDITED, comment.editedMillis() == 0 ? "" : comment.editedMillis());
            json.put(LOCKED, comment.locked() ? true : "");
            json.put(RANK, rank == 1 || rank == Body.FINAL ? "" : rank);
            json.values().removeIf(""::equals);
            return JsonText.of(json);
        }
    }

    /** The value for the body of a register that is no comment; empty if its relation has no bodies. */
    static String value(int relation, Body body) {
        return switch (relation) {
            case Relation.COMMENT_SETTINGS -> new String(body.bytes(), StandardCharsets.UTF_8);
            case Relation.HIDDEN_WORDS -> JsonText.of(Map.of(WORDS, HiddenWords.in(body)));
            case Relation.REPORT -> value(Report.in(body).orElse(new Report("", 0)));
            case Relation.VIEWERS ->
                JsonText.of(Map.of(SKETCH, Base64.getEncoder().encodeToString(body.bytes())));
            default -> "";
        };
    }

    private static String value(Report report) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put(REASON, report.reason());
        if (report.editedMillis() != 0) {
            json.put(EDITED, report.editedMillis());
        }
        return JsonText.of(json);
    }

    /** The value for a reported text, whose author is the user of the line. */
    static String value(ReportedText copy) {
        return JsonText.of(Map.of(TEXT, copy.text()));
    }

    /** The reverse of {@link #value(ReportedText)}. */
    static ReportedText reportedText(String author, String value) {
        return new ReportedText(
                author, CommentsApi.commentText(TEXT, fields(value, TEXT).text(TEXT)));
    }

    /** The reverse of {@link #value(int, Body)}. */
    static Body body(int relation, String value) {
        return switch (relation) {
            case Relation.COMMENT_SETTINGS ->
                PostPolicy.inRequest(Ids.utf8(value)).toBody();
            case Relation.HIDDEN_WORDS -> HiddenWords.toBody(HiddenWords.inRequest(Ids.utf8(value)));
            case Relation.REPORT -> {
                JsonFields fields = fields(value, REASON, EDITED);
                String reason = CommentsApi.plainText(REASON, fields.text(REASON), CommentsApi.REASON_BYTES_MAX);
                yield new Report(reason, editedMillis(fields)).body();
            }
            case Relation.VIEWERS ->
                Body.of(
                        Body.UNRANKED,
                        Base64.getDecoder().decode(fields(value, SKETCH).text(SKETCH)));
            default -> Body.NONE;
        };
    }

    private static long editedMillis(JsonFields fields) {
        long edited = fields.integer(EDITED, 0);
        require(
                edited >= 0 && edited <= HybridTimestamp.MAX_MICROS / 1_000,
                "edited_ms: out of range (expected: milliseconds since 1970)");
        return edited;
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
