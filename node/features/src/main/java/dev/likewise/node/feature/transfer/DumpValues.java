package dev.likewise.node.feature.transfer;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Comment.HoldReason;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.Payload;
import dev.likewise.crdt.ReportedText;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.feature.comments.CommentText;
import dev.likewise.node.feature.comments.HiddenWords;
import dev.likewise.node.feature.comments.PostPolicy;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Ban;
import dev.likewise.node.text.Fingerprint;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts register bodies to and from JSON objects: the {@code record_value} of a {@link DumpLine}, and the
 * {@code value} in the change feed. Values are validated like API requests, so a node can always read a body that it has imported. The exception is a viewer
 * sketch, which is transferred as raw bytes and skipped later if it is unreadable.
 *
 * <p>The parsing methods throw {@link dev.likewise.node.api.ServiceException} or {@link IllegalArgumentException}.
 */
public final class DumpValues {

    private static final Map<Relation, Codec> CODECS = Map.of(
            Relation.COMMENT_SETTINGS,
            storedAsJson(PostPolicy.class, PostPolicy::toBody),
            Relation.BAN,
            storedAsJson(Ban.class, Ban::toBody),
            Relation.HIDDEN_WORDS,
            new Codec(
                    body -> Json.text(Map.of("words", HiddenWords.fromBody(body))),
                    value -> HiddenWords.toBody(HiddenWords.parse(Ids.utf8(value)))),
            Relation.REPORT,
            new Codec(body -> value(CommentReport.in(body).orElse(new CommentReport("", 0))), DumpValues::reportBody),
            Relation.VIEWERS,
            new Codec(
                    body -> Json.text(new SketchJson(Base64.getEncoder().encodeToString(body.bytes()))),
                    value -> Body.of(
                            Body.UNRANKED,
                            Base64.getDecoder()
                                    .decode(parse(value, SketchJson.class).sketch()))));

    private record Codec(Function<Body, String> toValue, Function<String, Body> toBody) {}

    @JsonInclude(NON_ABSENT)
    private record CommentJson(
            @JsonProperty(defaultValue = "visible") CommentStatus status,
            Optional<String> text,
            Optional<String> parent,
            Optional<String> replyTo,
            @JsonInclude(NON_DEFAULT) long editedMillis,
            @JsonInclude(NON_DEFAULT) boolean locked,
            Optional<HoldReason> heldFor,
            Optional<Long> rank) {}

    private record SketchJson(String sketch) {}

    private record TextJson(String text) {}

    private record ReportJson(
            String reason, @JsonInclude(NON_DEFAULT) long editedMillis) {}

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
            CommentJson json = parse(value, CommentJson.class);
            String parent =
                    json.parent().map(id -> CommentIds.check("parent", id)).orElse("");
            if (json.status() == CommentStatus.DELETED) {
                CommentJson bare =
                        new CommentValue(Comment.DELETED, json.parent().orElse(""), Body.FINAL).json();
                require(
                        json.equals(bare),
                        "record_value: too many fields for a deleted comment (expected: status, parent)");
                require(author.isEmpty(), "user: a deleted comment has none");
                return new CommentValue(Comment.DELETED, parent, Body.FINAL);
            }
            String text = CommentText.commentText("text", JsonBody.require("text", json.text()));
            String replyTo =
                    json.replyTo().map(id -> CommentIds.check("reply_to", id)).orElse("");
            long edited = checkedEditTime(json.editedMillis());
            long rank = json.rank().orElse(1L);
            require(!author.isEmpty(), "user: missing");
            require(!Ids.isVisitor(author), "user: a visitor cannot write a comment");
            require(replyTo.isEmpty() || !parent.isEmpty(), "reply_to: only a reply has one");
            require(
                    json.heldFor().isEmpty() || json.status() == CommentStatus.PENDING,
                    "held_for: only a pending comment has one");
            require(rank >= 1 && rank < Body.FINAL, "rank: out of range (expected: the exported value, or none)");
            return new CommentValue(
                    new Comment(
                            json.status(),
                            author,
                            text,
                            replyTo,
                            edited,
                            json.locked(),
                            json.heldFor().orElse(HoldReason.NONE),
                            Fingerprint.keyOf(text)),
                    parent,
                    rank);
        }

        String value() {
            return Json.text(json());
        }

        private CommentJson json() {
            return new CommentJson(
                    comment.status(),
                    unlessEmpty(comment.text()),
                    unlessEmpty(parent),
                    unlessEmpty(comment.replyTo()),
                    comment.editedMillis(),
                    comment.locked(),
                    Optional.of(comment.heldFor()).filter(reason -> reason != HoldReason.NONE),
                    rank == 1 || rank == Body.FINAL ? Optional.empty() : Optional.of(rank));
        }
    }

    private static <T extends Record> Codec storedAsJson(Class<T> type, Function<T, Body> toBody) {
        return new Codec(body -> Json.text(Json.read(body.bytes(), type)), value -> toBody.apply(parse(value, type)));
    }

    private static Codec codec(Relation relation) {
        Codec codec = CODECS.get(relation);
        if (codec == null) {
            throw new IllegalStateException("relation " + relation + " has a body, but no codec in DumpValues");
        }
        return codec;
    }

    /** Returns the change that describes a register. It is not well-formed if the body cannot be decoded. */
    public static RegisterChange change(String id, int shard, RegisterKey key, LwwRegister register, Context context) {
        return new RegisterChange(
                id,
                shard,
                key,
                register.weight(),
                register.kind(),
                content(key, register),
                register.since(),
                register.stamp(),
                context);
    }

    private static Content content(RegisterKey key, LwwRegister register) {
        Body body = register.body();
        try {
            if (register.present() && key.subject().relation().payload() == Payload.BODY) {
                String author =
                        DerivedEntry.authorOf(key, register.kind(), body).orElse("");
                return new Content(body.rank(), author, value(key, register.kind(), body));
            }
        } catch (IllegalArgumentException malformed) {
            // The change has no value, like one without a body.
        }
        return body.isRanked() ? new Content(body.rank(), "", "") : Content.NONE;
    }

    /** Returns the value of a body. It omits the rank and the author, which lines have in separate fields. */
    static String value(RegisterKey key, int kind, Body body) {
        Relation relation = key.subject().relation();
        if (relation.holdsComments()) {
            String parent = relation == Relation.REPLY ? key.subject().localId() : "";
            return new CommentValue(Comment.of(kind, body), parent, 1).value();
        }
        if (relation == Relation.REPORTED_TEXT) {
            ReportedText copy = ReportedText.in(body).orElseThrow(IllegalArgumentException::new);
            return Json.text(new TextJson(copy.text()));
        }
        // Only a newer version can decode the bodies of its relations.
        return relation.recordType().isEmpty()
                ? Json.text(Map.of("base64", body.bytes()))
                : codec(relation).toValue().apply(body);
    }

    private static String value(CommentReport report) {
        return Json.text(new ReportJson(report.reason(), report.editedMillis()));
    }

    /** Parses the value of a reported text. */
    static ReportedText reportedText(String author, String value) {
        return new ReportedText(
                author,
                CommentText.commentText("text", parse(value, TextJson.class).text()));
    }

    /** Parses a value other than that of a comment or a reported text. */
    static Body body(Relation relation, String value) {
        return relation.payload() == Payload.BODY ? codec(relation).toBody().apply(value) : Body.NONE;
    }

    private static Body reportBody(String value) {
        ReportJson json = parse(value, ReportJson.class);
        String reason = CommentText.plainText("reason", json.reason(), CommentText.REASON_BYTES_MAX);
        return new CommentReport(reason, checkedEditTime(json.editedMillis())).body();
    }

    private static long checkedEditTime(long edited) {
        require(
                edited >= 0 && edited <= HybridTimestamp.MAX_MICROS / 1_000,
                "edited_ms: out of range (expected: milliseconds since 1970)");
        return edited;
    }

    private static <T> T parse(String value, Class<T> type) {
        return JsonBody.read("record_value", Ids.utf8(value), type);
    }

    private static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
