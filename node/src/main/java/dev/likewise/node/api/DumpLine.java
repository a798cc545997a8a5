package dev.likewise.node.api;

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
import dev.likewise.node.json.JsonException;
import dev.likewise.replication.replica.Input.Dated;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One line of an import or an export: a like, a base count, a share, a save or a setting (ADR 0027). The admin
 * port and the command line share it. A text that the line does not have is empty.
 *
 * @param post empty only for {@link #HIDE_COUNTS}
 * @param user empty for a base count and for {@link #HIDE_COUNT}
 * @param dateMicros since 1970
 * @param baseCount 0 to {@link Register#WEIGHT_MAX}, or {@link #NO_BASE}
 * @param setting {@link #AUTHOR}, {@link #HIDE_COUNT}, {@link #HIDE_COUNTS}, {@link #SHARE}, {@link #SAVE},
 *     or empty
 * @param reactionKind the place of a like's reaction in the setting {@code reactions}, from 0; 0 in other lines
 */
public record DumpLine(String post, String user, long dateMicros, long baseCount, String setting, int reactionKind) {
    /** The most lines of one request or answer. */
    public static final int LINES_MAX = 10_000;

    /** The {@link #baseCount} of a line that is no base count. */
    public static final long NO_BASE = -1;

    private static final String AUTHOR = "author";
    private static final String HIDE_COUNT = "hide_count";
    private static final String HIDE_COUNTS = "hide_counts";
    private static final String SHARE = "share";
    private static final String SAVE = "save";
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
        /** The line names a user or a post that the cluster has forgotten. */
        FORGOTTEN,
        /** Not written: the node has purged unlikes that are newer than the dump. */
        TOO_OLD,
        /** Not written: the date is ahead of the node's clock. */
        FUTURE;

        private final String label = name().toLowerCase(Locale.ROOT);

        /** The name in the API. */
        public String label() {
            return label;
        }
    }

    /** A line without a reaction. */
    public DumpLine(String post, String user, long dateMicros, long baseCount, String setting) {
        this(post, user, dateMicros, baseCount, setting, 0);
    }

    /** @throws IllegalArgumentException with a message for the user */
    public DumpLine {
        if (!setting.isEmpty()
                && !List.of(AUTHOR, HIDE_COUNT, HIDE_COUNTS, SHARE, SAVE).contains(setting)) {
            throw new IllegalArgumentException(
                    "setting: unknown (expected: author, hide_count, hide_counts, share or save)");
        }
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
        if (reactionKind != 0 && (baseCount != NO_BASE || !setting.isEmpty())) {
            throw new IllegalArgumentException("reaction_kind: only a like has one");
        }
        checkId("post", post, !setting.equals(HIDE_COUNTS));
        checkId("user", user, baseCount == NO_BASE && !setting.equals(HIDE_COUNT));
        if (user.equals(Relation.UNKNOWN_LIKERS)) {
            throw new IllegalArgumentException("user: U+10FFFF is reserved (for unknown likers, give a base_count)");
        }
        if (setting.equals(AUTHOR) && user.startsWith(Relation.VISITOR_PREFIX)) {
            throw new IllegalArgumentException("user: a visitor cannot be an author, because everybody sees authors");
        }
        if (dateMicros < 0 || dateMicros > HybridTimestamp.MAX_MICROS) {
            throw new IllegalArgumentException("date: missing or out of range (expected: 1970 or later, until now)");
        }
    }

    private static void checkId(String name, String id, boolean wanted) {
        if (wanted == id.isEmpty()) {
            throw new IllegalArgumentException(
                    name + (wanted ? ": missing" : ": must be empty with this base count or setting"));
        }
        if (wanted) {
            Ids.check(name, id);
        }
    }

    /** The line that exports a register; empty for an absent register, and for those that stay in their cluster. */
    public static Optional<DumpLine> of(RegisterKey key, Register register) {
        // Comments stay, so their likes would belong to nothing.
        if (!register.present() || key.subject().isLikesOfComment()) {
            return Optional.empty();
        }
        String id = key.subject().id();
        // Likes, shares and saves show since when they exist. For the other lines, the last change decides who wins.
        long changed = register.stamp().time().micros();
        return Optional.ofNullable(
                switch (key.subject().relation()) {
                    case Relation.LIKE ->
                        key.isBase()
                                ? new DumpLine(id, "", changed, register.weight(), "")
                                : new DumpLine(
                                        id, key.member(), register.since().micros(), NO_BASE, "", register.kind());
                    case Relation.SHARE ->
                        new DumpLine(id, key.member(), register.since().micros(), NO_BASE, SHARE);
                    case Relation.SAVE ->
                        new DumpLine(id, key.member(), register.since().micros(), NO_BASE, SAVE);
                    case Relation.AUTHOR ->
                        key.isBase() ? null : new DumpLine(id, key.member(), changed, NO_BASE, AUTHOR);
                    case Relation.HIDES_COUNT -> new DumpLine(id, "", changed, NO_BASE, HIDE_COUNT);
                    case Relation.HIDES_COUNTS ->
                        id.equals(Relation.UNKNOWN_LIKERS) ? null : new DumpLine("", id, changed, NO_BASE, HIDE_COUNTS);
                    default -> null;
                });
    }

    public boolean isBase() {
        return baseCount != NO_BASE;
    }

    public boolean isLike() {
        return !isBase() && setting.isEmpty();
    }

    /** The tap that imports this line. */
    public Dated tap() {
        RegisterKey key = switch (setting) {
            case AUTHOR -> new RegisterKey(new Subject(Relation.AUTHOR, post), user);
            case SHARE -> new RegisterKey(new Subject(Relation.SHARE, post), user);
            case SAVE -> new RegisterKey(new Subject(Relation.SAVE, post), user);
            case HIDE_COUNT -> RegisterKey.hideCount(post);
            case HIDE_COUNTS -> RegisterKey.hideAllCounts(user);
            default -> isBase() ? RegisterKey.base(post) : RegisterKey.like(post, user);
        };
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
        long date = -1;
        long base = NO_BASE;
        long kind = 0;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            switch (name) {
                case "post" -> post = text(json, name);
                case "user" -> user = text(json, name);
                case "setting" -> setting = text(json, name);
                case "reaction_kind" -> kind = number(json, name);
                case "date_us" -> date = number(json, name);
                case "base_count" -> base = number(json, name);
                default ->
                    throw new IllegalArgumentException(
                            "an unknown member (expected: post, user, date_us, base_count, setting, reaction_kind)");
            }
        }
        return new DumpLine(post, user, date, base, setting, (int) Math.min(kind, Register.KINDS));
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
