package dev.likewise.node.feature.changes;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.json.Json;
import dev.likewise.node.json.JsonException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One line of {@code GET /v1/changes} or {@code GET /v1/export}: a register without its credits. Of two changes with
 * the same key, a consumer keeps the one that {@linkplain #winsOver wins}, so reordering and duplicates are harmless
 * (ADR 0035).
 *
 * @param id the position of the write in its origin's delta log, which is the same on every node; empty in an export
 * @param weight 0 if the register is absent, the number of likes for a base count, and otherwise 1
 * @param kind the reaction of a like, or the status of a comment
 * @param since when the user liked the post; a repeated like does not change it
 * @param author for a like, the author of the post; empty if unknown
 */
public record Change(
        String id,
        int shard,
        RegisterKey key,
        int weight,
        int kind,
        Body body,
        HybridTimestamp since,
        Stamp version,
        String author) {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int USUAL_BYTES = 300;

    /** Returns the change that describes a register. */
    public static Change of(String id, int shard, RegisterKey key, LwwRegister register, String author) {
        return new Change(
                id,
                shard,
                key,
                register.weight(),
                register.kind(),
                register.body(),
                register.since(),
                register.stamp(),
                author);
    }

    public Change withAuthor(String other) {
        return new Change(id, shard, key, weight, kind, body, since, version, other);
    }

    public boolean present() {
        return weight > 0;
    }

    /** Returns whether the key and body are valid for their relation. A malformed change is omitted from dumps. */
    public boolean isWellFormed() {
        if (!present()) {
            return true;
        }
        try {
            if (key.subject().relation().holdsComments()) {
                var unused = Comment.of(kind, body);
            }
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Orders by rank and then by version, like {@link LwwRegister#winsOver}. Only the branches of a forked log can tie, and a fork makes the consumer export again. */
    public boolean winsOver(Change other) {
        return body.rank() != other.body.rank() ? body.rank() > other.body.rank() : version.isAfter(other.version);
    }

    /** Returns the time of the version, as RFC 3339 with milliseconds. */
    public String at() {
        return Json.time(Instant.ofEpochMilli(version.time().millis()));
    }

    /** Encodes changes as NDJSON in UTF-8. It streams, because it runs for every write and consumer. */
    public static byte[] encode(List<Change> changes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(USUAL_BYTES * changes.size());
        try (JsonGenerator json = JSON.createGenerator(bytes).setRootValueSeparator(null)) {
            for (Change change : changes) {
                change.write(json);
                json.writeRaw('\n');
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        if (!id.isEmpty()) {
            json.writeStringField("event_id", id);
        }
        Relation relation = key.subject().relation();
        boolean isLike = relation == Relation.LIKE;
        if (isLike) {
            json.writeStringField("post", key.subject().id());
            if (key.isBase()) {
                json.writeNumberField("base_count", weight);
            } else {
                json.writeStringField("user", key.element());
            }
        } else if (relation.isNamed()) {
            json.writeStringField("relation", relation.name());
            json.writeStringField("target_type", relation.subject() == IdType.USER ? "user" : "post");
            json.writeStringField("target", key.subject().id());
            json.writeStringField("user", key.element());
        } else {
            json.writeNumberField("relation_id", relation.id());
            if (relation.recordType().isPresent()) {
                json.writeStringField("record_type", relation.recordType().get());
            }
            json.writeStringField("subject", key.subject().id());
            json.writeStringField("element", key.element());
        }
        json.writeBooleanField(isLike ? "liked" : relation.isNamed() ? "active" : "present", present());
        if (kind != 0) {
            json.writeNumberField(isLike ? "reaction_kind" : "kind", kind);
        }
        if (body.isRanked()) {
            // Written as a string, because many JSON parsers round large numbers.
            json.writeStringField("rank", Long.toString(body.rank()));
        }
        if (body.size() > 0) {
            json.writeBinaryField("body", body.bytes());
        }
        if (!author.isEmpty()) {
            json.writeStringField("post_author", author);
        }
        json.writeNumberField("date_us", since.micros());
        json.writeStringField("at", at());
        json.writeStringField("version", version.toString());
        json.writeStringField("region", version.replica().region());
        json.writeNumberField("shard", shard);
        json.writeEndObject();
    }

    /**
     * Parses the output of {@link #encode}. Unknown fields are skipped, because a newer node may add some.
     *
     * @throws JsonException if a line is invalid; the message has its number but none of its content
     */
    public static List<Change> decode(byte[] ndjson) {
        List<Change> changes = new ArrayList<>();
        try (JsonParser json = JSON.createParser(ndjson)) {
            while (json.nextToken() != null) {
                changes.add(read(json));
            }
            return changes;
        } catch (IOException | IllegalArgumentException e) {
            throw new JsonException(
                    "line " + (changes.size() + 1) + ": not a change (expected: a line of /v1/changes or /v1/export)");
        }
    }

    private static Change read(JsonParser json) throws IOException {
        require(json.currentToken() == JsonToken.START_OBJECT);
        String id = "";
        String subject = "";
        String element = Relation.UNKNOWN_LIKERS;
        String author = "";
        String version = "";
        Relation relation = Relation.LIKE;
        String relationName = "";
        IdType targetType = IdType.OPAQUE;
        int shard = -1;
        int base = 1;
        int kind = 0;
        boolean present = false;
        long rank = Body.UNRANKED;
        long sinceMicros = -1;
        byte[] body = {};
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            switch (name) {
                case "event_id" -> id = json.getText();
                case "relation" -> relationName = json.getText();
                case "target_type" -> targetType = IdType.valueOf(json.getText().toUpperCase(Locale.ROOT));
                case "relation_id" -> relation = Relation.of(json.getIntValue());
                case "post", "target", "subject" -> subject = json.getText();
                case "user", "element" -> element = json.getText();
                case "base_count" -> base = json.getIntValue();
                case "liked", "active", "present" -> present = json.getBooleanValue();
                case "reaction_kind", "kind" -> kind = json.getIntValue();
                case "rank" -> rank = Long.parseLong(json.getText());
                case "body" -> body = json.getBinaryValue();
                case "post_author" -> author = json.getText();
                case "date_us" -> sinceMicros = json.getLongValue();
                case "version" -> version = json.getText();
                case "shard" -> shard = json.getIntValue();
                default -> json.skipChildren();
            }
        }
        if (!relationName.isEmpty()) {
            relation = Relation.named(relationName, targetType);
        }
        require(shard >= 0 && base >= 0 && base <= LwwRegister.WEIGHT_MAX && kind >= 0 && kind < LwwRegister.KINDS);
        return new Change(
                id,
                shard,
                new RegisterKey(new Subject(relation, Ids.check("subject", subject)), Ids.check("element", element)),
                present ? base : 0,
                kind,
                Body.of(rank, body),
                HybridTimestamp.ofMicros(sinceMicros),
                Stamp.parse(version),
                author);
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException();
        }
    }
}
