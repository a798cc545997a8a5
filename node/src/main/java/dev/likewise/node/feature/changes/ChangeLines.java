package dev.likewise.node.feature.changes;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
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

/** Writes the lines of the change feed, and reads those that a gateway receives from its cells. */
public final class ChangeLines {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int USUAL_BYTES = 300;

    private ChangeLines() {}

    /** Encodes changes as NDJSON in UTF-8. It streams, because it runs for every write and consumer. */
    public static byte[] encode(List<RegisterChange> changes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(USUAL_BYTES * changes.size());
        try (JsonGenerator json = JSON.createGenerator(bytes).setRootValueSeparator(null)) {
            for (RegisterChange change : changes) {
                write(change, json);
                json.writeRaw('\n');
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(RegisterChange change, JsonGenerator json) throws IOException {
        json.writeStartObject();
        if (!change.id().isEmpty()) {
            json.writeStringField("event_id", change.id());
        }
        Relation relation = change.key().subject().relation();
        boolean isLike = relation == Relation.LIKE;
        if (isLike) {
            json.writeStringField("post", change.key().subject().id());
            if (change.key().isBase()) {
                json.writeNumberField("base_count", change.weight());
            } else {
                json.writeStringField("user", change.key().element());
            }
        } else if (relation.isNamed()) {
            json.writeStringField("relation", relation.name());
            json.writeStringField("target_type", relation.subject() == IdType.USER ? "user" : "post");
            json.writeStringField("target", change.key().subject().id());
            json.writeStringField("user", change.key().element());
        } else {
            json.writeNumberField("relation_id", relation.id());
            if (relation.recordType().isPresent()) {
                json.writeStringField("record_type", relation.recordType().get());
            }
            json.writeStringField("subject", change.key().subject().id());
            json.writeStringField("element", change.key().element());
        }
        json.writeBooleanField(isLike ? "liked" : relation.isNamed() ? "active" : "present", change.present());
        if (change.kind() != 0) {
            json.writeNumberField(isLike ? "reaction_kind" : "kind", change.kind());
        }
        if (change.body().isRanked()) {
            // Written as a string, because many JSON parsers round large numbers.
            json.writeStringField("rank", Long.toString(change.body().rank()));
        }
        if (change.body().size() > 0) {
            json.writeBinaryField("body", change.body().bytes());
        }
        if (!change.author().isEmpty()) {
            json.writeStringField("post_author", change.author());
        }
        json.writeNumberField("date_us", change.since().micros());
        json.writeStringField(
                "at", Json.time(Instant.ofEpochMilli(change.version().time().millis())));
        json.writeStringField("version", change.version().toString());
        json.writeStringField("region", change.version().replica().region());
        json.writeNumberField("shard", change.shard());
        json.writeEndObject();
    }

    /**
     * Parses the output of {@link #encode}. Unknown fields are skipped, because a newer node may add some.
     *
     * @throws JsonException if a line is invalid; the message has its number but none of its content
     */
    public static List<RegisterChange> decode(byte[] ndjson) {
        List<RegisterChange> changes = new ArrayList<>();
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

    private static RegisterChange read(JsonParser json) throws IOException {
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
        return new RegisterChange(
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
