package dev.likewise.node.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * One line of {@code GET /v1/changes} or {@code GET /v1/export}: a register without its credits. Of two changes with one
 * key, a consumer keeps the one that {@linkplain #winsOver wins}. So order and repeats do not matter (ADR 0035).
 *
 * @param id the place of the write in its origin's log, the same at every node; empty in an export
 * @param weight 0 if the register is absent, else 1; a base count has its number
 * @param kind the reaction of a like, or the status of a comment
 * @param since when the user liked the post; a repeated like does not change it
 * @param author the author of the post of a like; empty if the node knows none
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

    /** The change that says a register. */
    public static Change of(String id, int shard, RegisterKey key, Register register, String author) {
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

    /** Whether the key and the body are valid for their relation. A malformed change has no line in a dump. */
    public boolean isWellFormed() {
        if (!present()) {
            return true;
        }
        try {
            if (Relation.holdsComments(key.subject().relation())) {
                var unused = Comment.of(kind, body);
            }
            return !key.subject().equals(Subject.likesOfComment(""));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** The order of {@link Register#winsOver}. */
    public boolean winsOver(Change other) {
        return body.rank() != other.body.rank() ? body.rank() > other.body.rank() : version.isAfter(other.version);
    }

    /** The time of the version, as RFC 3339 with milliseconds. */
    public String at() {
        return JsonText.time(Instant.ofEpochMilli(version.time().millis()));
    }

    /** Changes as NDJSON in UTF-8. */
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
        boolean isLike = key.subject().relation() == Relation.LIKE;
        if (isLike) {
            json.writeStringField("post", key.subject().id());
            if (key.isBase()) {
                json.writeNumberField("base_count", weight);
            } else {
                json.writeStringField("user", key.member());
            }
        } else {
            json.writeNumberField("relation", key.subject().relation());
            json.writeStringField("subject", key.subject().id());
            json.writeStringField("member", key.member());
        }
        json.writeBooleanField(isLike ? "liked" : "present", present());
        if (kind != 0) {
            json.writeNumberField(isLike ? "reaction_kind" : "kind", kind);
        }
        if (body.isRanked()) {
            // As text, because many readers of JSON round large numbers.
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
     * Reads what {@link #encode} wrote. Skips unknown members, because a newer node may add some.
     *
     * @throws JsonException that names the first bad line, but none of its content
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
        String member = Relation.UNKNOWN_LIKERS;
        String author = "";
        String version = "";
        int relation = Relation.LIKE;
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
                case "relation" -> relation = json.getIntValue();
                case "post", "subject" -> subject = json.getText();
                case "user", "member" -> member = json.getText();
                case "base_count" -> base = json.getIntValue();
                case "liked", "present" -> present = json.getBooleanValue();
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
        require(shard >= 0 && base >= 0 && base <= Register.WEIGHT_MAX && kind >= 0 && kind < Register.KINDS);
        return new Change(
                id,
                shard,
                new RegisterKey(new Subject(relation, Ids.check("subject", subject)), Ids.check("member", member)),
                present ? base : 0,
                kind,
                Body.of(rank, body),
                HybridTimestamp.ofMicros(sinceMicros),
                Stamp.parse(version),
                author);
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw new IllegalArgumentException();
        }
    }
}
