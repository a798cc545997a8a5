package dev.likewise.node.feature.changes;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;

/** Writes the lines of the change feed and of exports. */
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
            Subject subject = change.key().subject();
            if (subject.isOfComment() || relation.isAboutComments()) {
                json.writeStringField("post", subject.ownerId());
            }
            json.writeStringField("subject", subject.localId());
            json.writeStringField("element", change.key().element());
        }
        json.writeBooleanField(isLike ? "liked" : relation.isNamed() ? "active" : "present", change.present());
        if (change.kind() != 0) {
            json.writeNumberField(isLike ? "reaction_kind" : "kind", change.kind());
        }
        Content content = change.content();
        if (content.rank() != Body.UNRANKED) {
            // Written as a string, because many JSON parsers round large numbers.
            json.writeStringField("rank", Long.toString(content.rank()));
        }
        writeIfNotEmpty(json, "author", content.author());
        if (!content.value().isEmpty()) {
            json.writeFieldName("value");
            json.writeRawValue(content.value());
        }
        Context context = change.context();
        writeIfNotEmpty(json, "post_author", context.postAuthor());
        writeIfNotEmpty(json, "parent_author", context.parentAuthor());
        writeIfNotEmpty(json, "reply_to_author", context.replyToAuthor());
        writeIfNotEmpty(json, "comment_author", context.commentAuthor());
        writeIfNotEmpty(json, "parent_status", context.parentStatus());
        json.writeNumberField("date_us", change.since().micros());
        json.writeStringField(
                "at", Json.time(Instant.ofEpochMilli(change.version().time().millis())));
        json.writeStringField("version", change.version().toString());
        json.writeStringField("region", change.version().replica().region());
        json.writeNumberField("shard", change.shard());
        json.writeEndObject();
    }

    private static void writeIfNotEmpty(JsonGenerator json, String name, String text) throws IOException {
        if (!text.isEmpty()) {
            json.writeStringField(name, text);
        }
    }
}
