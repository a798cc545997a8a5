package dev.likewise.node.feature.transfer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.transfer.DumpValues.CommentValue;
import dev.likewise.node.json.Json;
import dev.likewise.node.json.JsonException;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One line of an import or export: a like, a base count, or another register, which is identified by its record type
 * (ADR 0027). The admin port and the CLI share this format. Absent string fields are empty.
 *
 * @param user empty for a base count
 * @param dateMicros microseconds since the Unix epoch
 * @param baseCount 0 to {@link LwwRegister#WEIGHT_MAX}, or {@link #NO_BASE}
 * @param recordType the label of a {@link RecordType}, which determines the other fields; empty for a like or a base
 *     count
 * @param reactionKind the zero-based index of a reaction in the {@code reactions} setting; 0 in other lines
 * @param recordKey a comment id, a second user, or a hash
 * @param recordValue a JSON object; see {@link DumpValues}
 */
public record DumpLine(
        String post,
        String user,
        long dateMicros,
        long baseCount,
        String recordType,
        int reactionKind,
        String recordKey,
        String recordValue) {
    /** The maximum number of lines in one request. */
    public static final int LINES_MAX = 10_000;

    /** The {@link #baseCount} of a line that is not a base count. */
    public static final long NO_BASE = -1;

    /** The maximum length of {@link #recordValue}. The largest body fits even if JSON escapes every byte. */
    private static final int VALUE_CHARS_MAX = 6 * Body.BYTES_MAX;

    /** The dates in files: RFC 3339 in UTC, always with six fractional digits. */
    public static final DateTimeFormatter DATE_FORMAT =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** The result of importing one line. */
    public enum ImportOutcome {
        /** The line was written. */
        ADDED,
        /** Dry run only: the line would be written. */
        MISSING,
        /** The register is already present and, if it is a like, has the same date. */
        UNCHANGED,
        /** The like is already present with a different date, which is kept. */
        OTHER_DATE,
        /** A newer write to the register, such as an unlike, wins over the line. */
        SUPERSEDED,
        /** Not written: the post has a different base count with the same date. */
        CONFLICT,
        /** The line refers to an erased user or post. */
        ERASED,
        /** Not written: the node has purged unlikes that are newer than the dump. */
        TOO_OLD,
        /** Not written: the date is ahead of the node's clock. */
        FUTURE,
        /** Not written: the line refers to a comment that is neither under its post nor earlier in the request. */
        ORPHAN,
        /** Not written: the line relates a user to themselves, or to a user who has blocked them. */
        NOT_ALLOWED;

        private final String label = name().toLowerCase(Locale.ROOT);

        /** Returns the name used in the API. */
        public String label() {
            return label;
        }
    }

    /** Describes the non-empty values of {@link #recordType}, for an error message. */
    public static String recordTypes() {
        return String.join(", ", RecordType.labels());
    }

    /** Returns whether this is a non-empty value of {@link #recordType}. */
    public static boolean isRecordType(String label) {
        return RecordType.exists(label);
    }

    /** Returns a line that removes a like, unless the like is newer. */
    public static DumpLine unlike(String post, String user, long dateMicros) {
        return new DumpLine(post, user, dateMicros, NO_BASE, RecordType.UNLIKE.label());
    }

    /** Returns a line of a named relation. */
    public static DumpLine of(Relation relation, String user, String target, long dateMicros) {
        Ids.checkUnreserved("target", target);
        boolean isPost = relation.subject() == Relation.IdType.POST;
        String type = relation.recordType().orElseThrow();
        return new DumpLine(isPost ? target : "", user, dateMicros, NO_BASE, type, 0, isPost ? "" : target, "");
    }

    /** Creates a line without a reaction, key or value. */
    public DumpLine(String post, String user, long dateMicros, long baseCount, String recordType) {
        this(post, user, dateMicros, baseCount, recordType, 0, "", "");
    }

    /**
     * @throws IllegalArgumentException if a field is invalid; the message is meant for the user
     */
    public DumpLine {
        RecordType named = recordType.isEmpty() ? null : RecordType.named(recordType, post);
        if (baseCount < NO_BASE || baseCount > LwwRegister.WEIGHT_MAX) {
            throw new IllegalArgumentException(
                    "base_count: " + baseCount + " (expected: 0 to " + LwwRegister.WEIGHT_MAX + ")");
        }
        if (baseCount != NO_BASE && !recordType.isEmpty()) {
            throw new IllegalArgumentException("a line can have a base count or a record type, but not both");
        }
        if (reactionKind < 0 || reactionKind >= LwwRegister.REACTIONS_MAX) {
            throw new IllegalArgumentException(
                    "reaction_kind: out of range (expected: 0 to " + (LwwRegister.REACTIONS_MAX - 1) + ")");
        }
        if (reactionKind != 0 && (baseCount != NO_BASE || (named != null && !named.hasReactionKind()))) {
            throw new IllegalArgumentException("reaction_kind: only a like has one");
        }
        if (!recordValue.isEmpty()
                && (recordValue.length() > VALUE_CHARS_MAX
                        || !StandardCharsets.UTF_8.newEncoder().canEncode(recordValue))) {
            throw new IllegalArgumentException("record_value: too long, or not valid Unicode (expected: up to "
                    + VALUE_CHARS_MAX + " characters)");
        }
        if (user.equals(Relation.UNKNOWN_LIKERS)) {
            throw new IllegalArgumentException("user: U+10FFFF is reserved (for unknown likers, give a base_count)");
        }
        if (named == null) {
            checkId("post", post, true);
            checkId("user", user, baseCount == NO_BASE);
            require(
                    recordKey.isEmpty() && recordValue.isEmpty(),
                    "record_type: missing, but the line has a record_key or record_value");
        } else {
            try {
                named.check(post, user, recordKey, recordValue);
            } catch (ServiceException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
        if (dateMicros < 0 || dateMicros > HybridTimestamp.MAX_MICROS) {
            throw new IllegalArgumentException("date: missing or out of range (expected: 1970 or later, until now)");
        }
    }

    static void checkId(String name, String id, boolean required) {
        if (required == id.isEmpty()) {
            throw new IllegalArgumentException(
                    name + (required ? ": missing" : ": must be empty for a base count or for this record type"));
        }
        if (required && name.equals("user")) {
            Ids.checkAccountOrVisitor(name, id);
        } else if (required) {
            Ids.checkUnreserved(name, id);
        }
    }

    /**
     * Returns the line that exports a register. The result is empty if the register is absent, or is only
     * meaningful within its own cluster.
     */
    public static Optional<DumpLine> of(RegisterChange change) {
        RegisterKey key = change.key();
        if (!change.present()) {
            return Optional.empty();
        }
        Optional<DumpLine> line =
                key.isBase() ? Optional.empty() : RecordType.of(key.subject()).flatMap(type -> type.line(change));
        if (line.isPresent() || !key.subject().isLikesOfPost()) {
            return line;
        }
        String post = key.subject().id();
        return Optional.of(
                key.isBase()
                        ? new DumpLine(post, "", change.version().time().micros(), change.weight(), "")
                        : new DumpLine(
                                post, key.element(), change.since().micros(), NO_BASE, "", change.kind(), "", ""));
    }

    /** Returns whether this line is a comment or a reply. */
    public boolean isComment() {
        return recordType.equals(RecordType.COMMENT.label());
    }

    /**
     * Returns the id of the comment that must exist before this line is imported: the parent of a reply, or the comment
     * that is liked, pinned or reported. Empty for all other lines.
     */
    public Optional<String> requiredComment() {
        String id = isComment()
                ? CommentValue.read(user, recordValue).parent()
                : relation().isAboutComments() ? recordKey : "";
        return id.isEmpty() ? Optional.empty() : Optional.of(id);
    }

    /** Returns an upper bound on the number of bytes that {@link #encode} produces for this line. */
    public int bytesMax() {
        return 1_000 + 6 * (recordKey.length() + recordValue.length());
    }

    /** Returns the relation of the register that this line writes. */
    public Relation relation() {
        return recordType.isEmpty()
                ? Relation.LIKE
                : RecordType.named(recordType, post).relation();
    }

    /** Returns the name that the setting {@code features} must list for a node to import this line. */
    public String feature() {
        return RecordType.featureOf(relation()).label();
    }

    public boolean isBase() {
        return baseCount != NO_BASE;
    }

    public boolean isLike() {
        return !isBase() && recordType.isEmpty();
    }

    public boolean isUnlike() {
        return recordType.equals(RecordType.UNLIKE.label());
    }

    /** Returns whether importing this line starts the erasure of a user or post. */
    public boolean startsErasure() {
        return recordType.equals(RecordType.ERASE_USER.label()) || recordType.equals(RecordType.ERASE_POST.label());
    }

    /** Returns whether this line records a completed erasure. */
    public boolean isErasureProof() {
        return key().subject().equals(Erasure.PROOFS);
    }

    /** Returns the register that this line writes. */
    public RegisterKey key() {
        return toWrite().key();
    }

    /** Returns the write that imports this line. */
    public BackdatedWrite toWrite() {
        if (!recordType.isEmpty()) {
            return RecordType.named(recordType, post).toWrite(this);
        }
        RegisterKey key = isBase() ? RegisterKey.base(post) : RegisterKey.like(post, user);
        return new BackdatedWrite(
                key, isBase() ? (int) baseCount : 1, HybridTimestamp.ofMicros(dateMicros), reactionKind, Body.NONE);
    }

    /** Formats this line for an NDJSON export or import file, without the line break. The API uses {@link #encode}. */
    public String toFileJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("post", post);
        json.put("user", user);
        json.put("date", DATE_FORMAT.format(Instant.EPOCH.plus(dateMicros, ChronoUnit.MICROS)));
        json.put("base_count", isBase() ? baseCount : "");
        json.put("record_type", recordType);
        json.put("reaction_kind", reactionKind == 0 ? "" : reactionKind);
        json.put("record_key", recordKey);
        json.put("record_value", recordValue);
        json.values().removeIf(""::equals);
        return Json.text(json);
    }

    /** Encodes lines as NDJSON in UTF-8. It streams, because an import runs it several times for every like. */
    public static byte[] encode(List<DumpLine> lines) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(80 * lines.size());
        try (JsonGenerator json = JSON.createGenerator(bytes).setRootValueSeparator(null)) {
            for (DumpLine line : lines) {
                json.writeStartObject();
                writeIfNotEmpty(json, "post", line.post);
                writeIfNotEmpty(json, "user", line.user);
                json.writeNumberField("date_us", line.dateMicros);
                if (line.isBase()) {
                    json.writeNumberField("base_count", line.baseCount);
                }
                writeIfNotEmpty(json, "record_type", line.recordType);
                if (line.reactionKind != 0) {
                    json.writeNumberField("reaction_kind", line.reactionKind);
                }
                writeIfNotEmpty(json, "record_key", line.recordKey);
                writeIfNotEmpty(json, "record_value", line.recordValue);
                json.writeEndObject();
                json.writeRaw('\n');
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void writeIfNotEmpty(JsonGenerator json, String name, String text) throws IOException {
        if (!text.isEmpty()) {
            json.writeStringField(name, text);
        }
    }

    /**
     * Parses the output of {@link #encode}.
     *
     * @throws JsonException if a line is invalid; the message identifies the first such line
     */
    public static List<DumpLine> decode(byte[] ndjson) {
        List<DumpLine> lines = new ArrayList<>();
        try (JsonParser json = JSON.createParser(ndjson)) {
            while (json.nextToken() != null) {
                require(lines.size() < LINES_MAX, "too many lines (expected: up to " + LINES_MAX + ")");
                lines.add(read(json));
            }
            return lines;
        } catch (JsonProcessingException e) {
            throw new JsonException(
                    "line " + (lines.size() + 1) + ": not JSON, a field is repeated, or a number is too large");
        } catch (IOException | IllegalArgumentException e) {
            throw new JsonException("line " + (lines.size() + 1) + ": " + e.getMessage());
        }
    }

    private static DumpLine read(JsonParser json) throws IOException {
        require(json.currentToken() == JsonToken.START_OBJECT, "not an object");
        String post = "";
        String user = "";
        String recordType = "";
        String key = "";
        String value = "";
        long date = -1;
        long base = NO_BASE;
        long kind = 0;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            switch (name) {
                case "post" -> post = text(json, name);
                case "user" -> user = text(json, name);
                case "record_type" -> recordType = text(json, name);
                case "record_key" -> key = text(json, name);
                case "record_value" -> value = text(json, name);
                case "reaction_kind" -> kind = number(json, name);
                case "date_us" -> date = number(json, name);
                case "base_count" -> base = number(json, name);
                default ->
                    throw new IllegalArgumentException(
                            "unknown field (expected: post, user, date_us, base_count, record_type, reaction_kind, record_key, record_value)");
            }
        }
        return new DumpLine(
                post, user, date, base, recordType, (int) Math.min(kind, LwwRegister.REACTIONS_MAX), key, value);
    }

    private static String text(JsonParser json, String name) throws IOException {
        String text = json.nextTextValue();
        if (text == null || text.isEmpty()) {
            throw new IllegalArgumentException(name + ": empty or not a string");
        }
        return text;
    }

    private static long number(JsonParser json, String name) throws IOException {
        long number = json.nextLongValue(-1);
        if (number < 0) {
            throw new IllegalArgumentException(name + ": not a non-negative integer");
        }
        return number;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
