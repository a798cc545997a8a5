package dev.likewise.node.http.admin;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Change;
import dev.likewise.node.http.admin.DumpValues.Written;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.json.JsonException;
import dev.likewise.replication.replica.Input.Dated;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * One line of an import or an export: a like, a base count, or another register, which its setting names (ADR 0027).
 * The admin port and the command line share it. A text that the line does not have is empty.
 *
 * @param user empty for a base count
 * @param dateMicros since 1970
 * @param baseCount 0 to {@link Register#WEIGHT_MAX}, or {@link #NO_BASE}
 * @param setting the label of a {@link DumpSetting}; it says which other texts the line has
 * @param reactionKind the place of a reaction in the setting {@code reactions}, from 0; 0 in other lines
 * @param settingKey the id of a comment, a second user, or a hash
 * @param settingValue a JSON object, see {@link DumpValues}
 */
public record DumpLine(
        String post,
        String user,
        long dateMicros,
        long baseCount,
        String setting,
        int reactionKind,
        String settingKey,
        String settingValue) {
    /** The most lines of one request. */
    public static final int LINES_MAX = 10_000;

    /** The {@link #baseCount} of a line that is no base count. */
    public static final long NO_BASE = -1;

    /** The longest {@link #settingValue}. The longest body fits, also if JSON escapes each of its bytes. */
    private static final int VALUE_CHARS_MAX = 6 * Body.BYTES_MAX;

    private static final JsonFactory JSON = new JsonFactory();

    /** What a node says about a line. */
    public enum Outcome {
        /** The node has written the line. */
        ADDED,
        /** A dry run only: the node would write the line. */
        MISSING,
        /** The node has it already; a like has the same date, too. */
        THERE,
        /** The node has this like with another date. That date stays. */
        OTHER_DATE,
        /** A newer unlike, base count or setting wins over the line. */
        OVERRULED,
        /** Not written: the post has another base count with the same date. */
        CONFLICT,
        /** The line names a user or a post that the cluster has forgotten. */
        FORGOTTEN,
        /** Not written: the node has purged unlikes that are newer than the dump. */
        TOO_OLD,
        /** Not written: the date is ahead of the node's clock. */
        FUTURE,
        /** Not written: the line refers to a comment that neither its post nor an earlier line of the request has. */
        ORPHAN;

        private final String label = name().toLowerCase(Locale.ROOT);

        /** The name in the API. */
        public String label() {
            return label;
        }
    }

    /** A line that removes a like unless the like is newer. */
    public static DumpLine unlike(String post, String user, long dateMicros) {
        return new DumpLine(post, user, dateMicros, NO_BASE, DumpSetting.UNLIKE.label());
    }

    /** A line without a reaction, a key or a value. */
    public DumpLine(String post, String user, long dateMicros, long baseCount, String setting) {
        this(post, user, dateMicros, baseCount, setting, 0, "", "");
    }

    /** @throws IllegalArgumentException with a message for the user */
    public DumpLine {
        DumpSetting named = setting.isEmpty() ? null : DumpSetting.named(setting);
        if (baseCount < NO_BASE || baseCount > Register.WEIGHT_MAX) {
            throw new IllegalArgumentException(
                    "base_count: " + baseCount + " (expected: 0 to " + Register.WEIGHT_MAX + ")");
        }
        if (baseCount != NO_BASE && !setting.isEmpty()) {
            throw new IllegalArgumentException("a line has a base count or a setting, not both");
        }
        if (reactionKind < 0 || reactionKind >= Register.KINDS) {
            throw new IllegalArgumentException(
                    "reaction_kind: out of range (expected: 0 to " + (Register.KINDS - 1) + ")");
        }
        if (reactionKind != 0 && (baseCount != NO_BASE || (named != null && !named.hasReactionKind()))) {
            throw new IllegalArgumentException("reaction_kind: only a like or a reaction has one");
        }
        if (!settingValue.isEmpty()
                && (settingValue.length() > VALUE_CHARS_MAX
                        || !StandardCharsets.UTF_8.newEncoder().canEncode(settingValue))) {
            throw new IllegalArgumentException("setting_value: too long, or not valid Unicode (expected: up to "
                    + VALUE_CHARS_MAX + " characters)");
        }
        if (user.equals(Relation.UNKNOWN_LIKERS)) {
            throw new IllegalArgumentException("user: U+10FFFF is reserved (for unknown likers, give a base_count)");
        }
        if (named == null) {
            checkId("post", post, true);
            checkId("user", user, baseCount == NO_BASE);
            require(
                    settingKey.isEmpty() && settingValue.isEmpty(),
                    "setting: missing, but the line has its key or value");
        } else {
            try {
                named.check(post, user, settingKey, settingValue);
            } catch (ProblemException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
        if (dateMicros < 0 || dateMicros > HybridTimestamp.MAX_MICROS) {
            throw new IllegalArgumentException("date: missing or out of range (expected: 1970 or later, until now)");
        }
    }

    static void checkId(String name, String id, boolean wanted) {
        if (wanted == id.isEmpty()) {
            throw new IllegalArgumentException(
                    name + (wanted ? ": missing" : ": must be empty with this base count or setting"));
        }
        if (wanted && name.equals("user")) {
            Ids.checkAccountOrVisitor(name, id);
        } else if (wanted) {
            Ids.checkUnreserved(name, id);
        }
    }

    /**
     * The line that exports a register. It is empty for an absent register, for a row that points to no comment, and for
     * the registers that only their own cluster needs.
     *
     * @param places finds, by the id of a comment or a reply, the subject that has it as a member
     */
    public static Optional<DumpLine> of(Change change, Function<String, Optional<Subject>> places) {
        RegisterKey key = change.key();
        if (!change.present()) {
            return Optional.empty();
        }
        Optional<DumpLine> line = key.isBase()
                ? Optional.empty()
                : DumpSetting.of(key.subject()).flatMap(setting -> setting.line(change, places));
        if (line.isPresent() || !key.subject().isLikesOfPost()) {
            return line;
        }
        String post = key.subject().id();
        return Optional.of(
                key.isBase()
                        ? new DumpLine(post, "", change.version().time().micros(), change.weight(), "")
                        : new DumpLine(
                                post, key.member(), change.since().micros(), NO_BASE, "", change.kind(), "", ""));
    }

    /** Whether {@link #of} needs the places of comments for the registers of a subject, or finds such a place in them. */
    public static boolean involvesComments(Subject subject) {
        return DumpSetting.of(subject).filter(DumpSetting::isAboutComment).isPresent();
    }

    /** Whether this line is a comment or a reply. */
    public boolean isComment() {
        return setting.equals(DumpSetting.COMMENT.label());
    }

    boolean isAboutComment() {
        return !setting.isEmpty() && DumpSetting.named(setting).isAboutComment();
    }

    /**
     * The id of the comment that must exist before this line is imported: the parent of a reply, or the comment that is
     * liked, pinned or reported. It is empty for all other lines.
     */
    public Optional<String> requiredComment() {
        String id = isComment() ? Written.read(user, settingValue).parent() : isAboutComment() ? settingKey : "";
        return id.isEmpty() ? Optional.empty() : Optional.of(id);
    }

    /** {@link #encode} needs at most this many bytes for this line. */
    public int bytesMax() {
        return 1_000 + 6 * (settingKey.length() + settingValue.length());
    }

    public boolean isBase() {
        return baseCount != NO_BASE;
    }

    public boolean isLike() {
        return !isBase() && setting.isEmpty();
    }

    public boolean isUnlike() {
        return setting.equals(DumpSetting.UNLIKE.label());
    }

    /** Whether importing this line starts the erasure of a user or a post. */
    public boolean startsErasure() {
        return setting.equals(DumpSetting.FORGET_USER.label()) || setting.equals(DumpSetting.FORGET_POST.label());
    }

    /** The tap that imports this line. */
    public Dated tap() {
        if (!setting.isEmpty()) {
            return DumpSetting.named(setting).tap(this);
        }
        RegisterKey key = isBase() ? RegisterKey.base(post) : RegisterKey.like(post, user);
        return new Dated(
                key, isBase() ? (int) baseCount : 1, HybridTimestamp.ofMicros(dateMicros), reactionKind, Body.NONE);
    }

    /** Lines as NDJSON in UTF-8. */
    public static byte[] encode(List<DumpLine> lines) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(80 * lines.size());
        try (JsonGenerator json = JSON.createGenerator(bytes).setRootValueSeparator(null)) {
            for (DumpLine line : lines) {
                json.writeStartObject();
                writeIfGiven(json, "post", line.post);
                writeIfGiven(json, "user", line.user);
                json.writeNumberField("date_us", line.dateMicros);
                if (line.isBase()) {
                    json.writeNumberField("base_count", line.baseCount);
                }
                writeIfGiven(json, "setting", line.setting);
                if (line.reactionKind != 0) {
                    json.writeNumberField("reaction_kind", line.reactionKind);
                }
                writeIfGiven(json, "setting_key", line.settingKey);
                writeIfGiven(json, "setting_value", line.settingValue);
                json.writeEndObject();
                json.writeRaw('\n');
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void writeIfGiven(JsonGenerator json, String name, String text) throws IOException {
        if (!text.isEmpty()) {
            json.writeStringField(name, text);
        }
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws JsonException that names the first bad line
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
            throw new JsonException("line " + (lines.size() + 1) + ": not JSON, or a number is too large");
        } catch (IOException | IllegalArgumentException e) {
            throw new JsonException("line " + (lines.size() + 1) + ": " + e.getMessage());
        }
    }

    private static DumpLine read(JsonParser json) throws IOException {
        require(json.currentToken() == JsonToken.START_OBJECT, "not an object");
        String post = "";
        String user = "";
        String setting = "";
        String key = "";
        String value = "";
        long date = -1;
        long base = NO_BASE;
        long kind = 0;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            switch (name) {
                case "post" -> post = text(json, name);
                case "user" -> user = text(json, name);
                case "setting" -> setting = text(json, name);
                case "setting_key" -> key = text(json, name);
                case "setting_value" -> value = text(json, name);
                case "reaction_kind" -> kind = number(json, name);
                case "date_us" -> date = number(json, name);
                case "base_count" -> base = number(json, name);
                default ->
                    throw new IllegalArgumentException(
                            "an unknown member (expected: post, user, date_us, base_count, setting, reaction_kind, setting_key, setting_value)");
            }
        }
        return new DumpLine(post, user, date, base, setting, (int) Math.min(kind, Register.KINDS), key, value);
    }

    private static String text(JsonParser json, String name) throws IOException {
        String text = json.nextTextValue();
        if (text == null || text.isEmpty()) {
            throw new IllegalArgumentException(name + ": empty or no text");
        }
        return text;
    }

    private static long number(JsonParser json, String name) throws IOException {
        long number = json.nextLongValue(-1);
        if (number < 0) {
            throw new IllegalArgumentException(name + ": not a whole number of at least 0");
        }
        return number;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
