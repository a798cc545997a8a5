package dev.likewise.cli.dump;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.likewise.cli.dump.Columns.Role;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.Change;
import dev.likewise.node.json.JsonException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a file into rows of texts, once. Each format has one method. The readers are our own, because a bad line must
 * get its number and must not stop the rest, and because one line of Redis may hold millions of users.
 */
final class Rows {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern COPY = Pattern.compile("COPY .+? \\((.+)\\) FROM stdin;");
    private static final Pattern EXPORTED = Pattern.compile("\\{.*\"date_us\":.*\"version\":.*\"shard\":[0-9]+}");
    private static final Pattern REDIS_COMMAND = Pattern.compile("\"(SMEMBERS|ZRANGE|GET) .*");

    /** The texts of one row, by meaning. A text that the row lacks is empty. */
    static final class Row {
        private final Map<Role, String> texts = new EnumMap<>(Role.class);

        String get(Role role) {
            return texts.getOrDefault(role, "");
        }

        Row with(Role role, String text) {
            texts.put(role, text);
            return this;
        }
    }

    /** Gets the rows in the order of the file. */
    interface Sink {
        void row(long line, Row row);

        void bad(long line, String why);
    }

    private final Chars in;
    private final Columns columns;
    private final Sink sink;

    Rows(Chars in, Columns columns, Sink sink) {
        this.in = in;
        this.columns = columns;
        this.sink = sink;
    }

    /**
     * Reads the whole file. Its first line tells the format.
     *
     * @param header the names of the columns; empty if the file has them
     * @return the name of the format
     */
    String read(String firstLine, List<String> header) throws IOException {
        if (header.isEmpty()) {
            if (EXPORTED.matcher(firstLine).matches()) {
                exported();
                return "an export for consumers";
            }
            if (firstLine.startsWith("{")) {
                ndjson();
                return "NDJSON";
            }
            if (firstLine.startsWith("[")) {
                throw Failure.usage("the file is one JSON array: make lines of it with jq -c '.[]'");
            }
            if (REDIS_COMMAND.matcher(firstLine).matches()) {
                redis();
                return "redis-cli";
            }
            if (firstLine.startsWith("--") || firstLine.startsWith("COPY ")) {
                pgDump();
                return "pg_dump";
            }
        }
        if (firstLine.indexOf('\t') >= 0) {
            copy(header.isEmpty() ? copyFields(nextFilledLine()) : header);
            return "COPY text";
        }
        csv(firstLine.indexOf(',') < 0 && firstLine.indexOf(';') >= 0 ? ';' : ',', header);
        return "CSV";
    }

    /** The next line that is not empty; empty at the end. */
    String nextFilledLine() throws IOException {
        String line = "";
        while (line.isEmpty() && in.peek() != Chars.END) {
            line = in.restOfLine();
        }
        return line;
    }

    /** One user on each line, as {@code redis-cli SMEMBERS} prints into a pipe. */
    void users(String post) throws IOException {
        while (in.peek() != Chars.END) {
            long line = in.line();
            String user = in.restOfLine();
            if (!user.isEmpty()) {
                sink.row(line, new Row().with(Role.POST, post).with(Role.USER, user));
            }
        }
    }

    private void row(long line, List<Role> roles, List<String> fields) {
        if (fields.size() != roles.size()) {
            sink.bad(line, Text.count(fields.size(), "field") + " (expected: " + roles.size() + ")");
            return;
        }
        Row row = new Row();
        for (int i = 0; i < fields.size(); i++) {
            row.with(roles.get(i), fields.get(i));
        }
        sink.row(line, row);
    }

    /** RFC 4180. */
    private void csv(char separator, List<String> header) throws IOException {
        List<Role> roles = header.isEmpty() ? null : columns.rolesOf(header);
        List<String> fields = new ArrayList<>();
        while (in.peek() != Chars.END) {
            long line = in.line();
            fields.clear();
            if (!csvFields(separator, fields)) {
                long last = in.line();
                in.restOfLine();
                sink.bad(line, "a quote is not closed properly" + (last > line ? "; skipped up to line " + last : ""));
            } else if (fields.size() > 1 || !fields.get(0).isEmpty()) {
                if (roles == null) {
                    roles = columns.rolesOf(fields);
                } else {
                    row(line, roles, fields);
                }
            }
        }
    }

    /** Reads one row with its end. Returns false if it stopped at wrong quotes. */
    private boolean csvFields(char separator, List<String> fields) throws IOException {
        do {
            if (in.skip('"')) {
                StringBuilder text = new StringBuilder();
                for (int c = in.next(); c != '"' || in.skip('"'); c = in.next()) {
                    if (c == Chars.END || text.length() > Chars.TEXT_CHARS_MAX) {
                        return false;
                    }
                    text.append((char) c);
                }
                if (!in.until(separator).isEmpty()) {
                    return false;
                }
                fields.add(text.toString());
            } else {
                fields.add(in.until(separator));
            }
        } while (in.next() == separator);
        return true;
    }

    /** The lines of {@code GET /v1/export}. They include unlikes, which an import does not need. */
    private void exported() throws IOException {
        while (in.peek() != Chars.END) {
            long line = in.line();
            try {
                for (Change change : Change.decode(Ids.utf8(in.restOfLine()))) {
                    if (!change.id().isEmpty() || !change.key().subject().isLikesOfPost()) {
                        throw Failure.usage("line " + line + " is no like of an export: import a file of 'likewise"
                                + " export', without --of or with --of likes");
                    }
                    if (change.present()) {
                        sink.row(line, row(change));
                    }
                }
            } catch (JsonException e) {
                sink.bad(line, "not a line of an export");
            }
        }
    }

    private static Row row(Change like) {
        Row row = new Row().with(Role.POST, like.key().subject().id());
        return like.key().isBase()
                ? row.with(Role.BASE_COUNT, Integer.toString(like.weight()))
                        .with(Role.DATE, Dates.text(like.version().time().micros()))
                : row.with(Role.USER, like.key().member())
                        .with(Role.DATE, Dates.text(like.since().micros()))
                        .with(Role.REACTION_KIND, Integer.toString(like.kind()));
    }

    private void ndjson() throws IOException {
        while (in.peek() != Chars.END) {
            long line = in.line();
            String text = in.restOfLine();
            if (!text.isBlank()) {
                try (JsonParser json = JSON.createParser(text)) {
                    sink.row(line, object(json));
                } catch (JsonProcessingException e) {
                    sink.bad(line, "not JSON");
                } catch (IllegalArgumentException e) {
                    sink.bad(line, e.getMessage());
                }
            }
        }
    }

    private Row object(JsonParser json) throws IOException {
        Row row = new Row();
        boolean isObject = json.nextToken() == JsonToken.START_OBJECT;
        while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
            Role role = columns.roleOf(json.currentName());
            JsonToken value = json.nextToken();
            if (role == Role.SKIP) {
                json.skipChildren();
            } else if (value == JsonToken.VALUE_STRING || value.isNumeric()) {
                row.with(role, json.getText());
            } else if (value != JsonToken.VALUE_NULL) {
                throw new IllegalArgumentException(role.label() + ": neither a text nor a number");
            }
        }
        if (!isObject || json.nextToken() != null) {
            throw new IllegalArgumentException("not one JSON object");
        }
        return row;
    }

    /** The output of {@code pg_dump} for one table. */
    private void pgDump() throws IOException {
        boolean found = false;
        while (in.peek() != Chars.END) {
            Matcher statement = COPY.matcher(in.restOfLine());
            if (statement.matches()) {
                if (found) {
                    throw Failure.usage("the dump has several tables: dump only the likes, with pg_dump --table");
                }
                found = true;
                if (!copy(List.of(statement.group(1).replace("\"", "").split(", ")))) {
                    throw Failure.usage("the dump ends in the middle of its table: take it again");
                }
            }
        }
        if (!found) {
            throw Failure.usage("the SQL has no 'COPY ... FROM stdin': use pg_dump without --inserts");
        }
    }

    /** The text format of COPY. Returns whether it ended with its mark, and not only with the file. */
    private boolean copy(List<String> names) throws IOException {
        List<Role> roles = columns.rolesOf(names);
        while (in.peek() != Chars.END) {
            long line = in.line();
            String text = in.restOfLine();
            if (text.equals("\\.")) {
                return true;
            }
            if (!text.isEmpty()) {
                row(line, roles, copyFields(text));
            }
        }
        return false;
    }

    private static List<String> copyFields(String line) {
        List<String> fields = Arrays.asList(line.split("\t", -1));
        fields.replaceAll(field -> field.equals("\\N") ? "" : unescaped(field));
        return fields;
    }

    /**
     * The output of {@code redis-cli --csv}, where an ECHO of the command and the key comes before each reply. SMEMBERS
     * gives users, ZRANGE gives users with their dates, and GET gives a total.
     */
    private void redis() throws IOException {
        for (String echo = nextFilledLine(); !echo.isEmpty(); echo = nextFilledLine()) {
            long line = in.line();
            Matcher command = REDIS_COMMAND.matcher(echo);
            if (!command.matches() || !echo.endsWith("\"")) {
                sink.bad(
                        line - 1,
                        "not the ECHO of a command (expected: \"SMEMBERS key\", \"ZRANGE key\" or \"GET key\")");
            } else if (in.peek() == Chars.END) {
                sink.bad(line - 1, "the file ends before the reply");
            } else {
                String key = unescaped(echo.substring(command.end(1) + 1, echo.length() - 1));
                redisReply(line, command.group(1), key);
                String rest = in.restOfLine();
                // NULL is a counter that was deleted during the dump.
                if (!rest.isEmpty() && !rest.equals("NULL")) {
                    sink.bad(line, "not a reply with values: " + Text.cut(Text.printable(rest), 80));
                }
            }
        }
    }

    private void redisReply(long line, String command, String key) throws IOException {
        try {
            while (in.peek() == '"') {
                Row row = new Row()
                        .with(Role.POST, key)
                        .with(command.equals("GET") ? Role.TOTAL : Role.USER, redisValue());
                sink.row(line, command.equals("ZRANGE") ? row.with(Role.DATE, redisValue()) : row);
            }
        } catch (IllegalArgumentException e) {
            sink.bad(line, e.getMessage());
        }
    }

    /** Takes one quoted value and the comma after it. */
    private String redisValue() throws IOException {
        StringBuilder text = new StringBuilder();
        boolean opened = in.skip('"');
        while (!opened || !in.skip('"')) {
            if (!opened || in.peek() == '\n' || in.peek() == Chars.END || text.length() > Chars.TEXT_CHARS_MAX) {
                throw new IllegalArgumentException("a value is cut off, or a score is missing");
            }
            if (in.skip('\\')) {
                text.append('\\');
            }
            text.append((char) in.next());
        }
        in.skip(',');
        return unescaped(text.toString());
    }

    /** Undoes the backslashes of COPY and of redis-cli, which writes each byte beyond ASCII like {@code \xc3}. */
    private static String unescaped(String text) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        try {
            ByteBuffer in = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            while (in.hasRemaining()) {
                byte b = in.get();
                out.write(b == '\\' && in.hasRemaining() ? escaped(in) : b);
            }
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(out.toByteArray()))
                    .toString();
        } catch (CharacterCodingException | NumberFormatException e) {
            return Chars.NOT_UTF8;
        }
    }

    private static int escaped(ByteBuffer in) {
        byte b = in.get();
        if (b == 'x' && in.remaining() >= 2) {
            return HexFormat.fromHexDigit(in.get()) << 4 | HexFormat.fromHexDigit(in.get());
        }
        // These stand for control characters. No id may have one, so it does not matter which.
        return "abfnrtv".indexOf(b) >= 0 ? '\n' : b;
    }
}
