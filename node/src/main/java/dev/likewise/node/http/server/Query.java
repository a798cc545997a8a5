package dev.likewise.node.http.server;

import dev.likewise.crdt.Ids;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * The query of a request, parsed only when a route asks. It has the encoding of forms, because client libraries
 * write that: a plus sign is a space; a list has commas, encoded or not, or repeats its parameter. Netty's decoder
 * replaces bad UTF-8 silently, which would turn two ids into one.
 */
public final class Query {
    /** No parameters. */
    static final Query NONE = new Query("");

    private final String raw;

    Query(String raw) {
        this.raw = raw;
    }

    String raw() {
        return raw;
    }

    /**
     * One parameter, decoded; {@code null} if it is not there.
     *
     * @throws ProblemException 400 if it is there twice or not decodable
     */
    public String text(String name) {
        List<String> values = values(name);
        if (values.size() > 1) {
            throw ProblemException.field(name, name + ": given twice");
        }
        return values.isEmpty() ? null : values.get(0);
    }

    /**
     * A boolean parameter; false if it is missing.
     *
     * @throws ProblemException 400 if it is neither {@code true} nor {@code false}
     */
    public boolean flag(String name) {
        String text = text(name);
        if (text != null && !text.equals("true") && !text.equals("false")) {
            throw ProblemException.field(name, name + ": not a flag (expected: true or false)");
        }
        return "true".equals(text);
    }

    /** Whether a parameter is there, and not empty. Generated clients send an empty list as {@code name=}. */
    public boolean has(String name) {
        return values(name).stream().anyMatch(value -> !value.isEmpty());
    }

    /**
     * The words in a list, such as {@code with=a,b}; empty if the parameter is missing or empty.
     *
     * @throws ProblemException 400 if a word is not known
     */
    public Set<String> words(String name, List<String> known) {
        List<String> values = values(name);
        if (values.stream().allMatch(String::isEmpty)) {
            return Set.of();
        }
        Set<String> words = new LinkedHashSet<>();
        values.forEach(value -> words.addAll(List.of(value.split(",", -1))));
        if (!known.containsAll(words)) {
            throw ProblemException.field(name, name + ": another value (expected: " + String.join(", ", known) + ")");
        }
        return words;
    }

    /**
     * One parameter that is an id.
     *
     * @throws ProblemException 400 if it is missing or no id
     */
    public String id(String name) {
        String id = text(name);
        if (id == null) {
            throw ProblemException.field(name, name + ": missing (expected: an id)");
        }
        return checkedId(name, id);
    }

    /**
     * A list of ids, without repetitions, in order. An id with a comma cannot be in it.
     *
     * @throws ProblemException 400 if it is missing, too long, or one of the ids is not an id
     */
    public List<String> ids(String name, int max) {
        List<String> values = values(name);
        if (values.isEmpty()) {
            throw ProblemException.field(name, name + ": missing (expected: 1 to " + max + " ids)");
        }
        Set<String> ids = new LinkedHashSet<>();
        int given = 0;
        for (String value : values) {
            // One more than allowed is enough to know.
            String[] parts = value.split(",", max + 1);
            given += parts.length;
            if (given > max) {
                throw ProblemException.field(name, name + ": too many ids (expected: 1 to " + max + ")");
            }
            for (String part : parts) {
                ids.add(checkedId(name, part));
            }
        }
        return List.copyOf(ids);
    }

    /**
     * Refuses unknown parameters, for routes where an ignored parameter would mislead the client.
     *
     * @param why is added to the problem's detail
     */
    public void requireOnly(Set<String> known, String why) {
        for (String pair : raw.split("&", -1)) {
            String name = pair.split("=", 2)[0];
            if (!name.isEmpty() && !known.contains(name)) {
                String shown = JsonFields.shown(name);
                throw ProblemException.field(shown, shown + ": not a parameter here (" + why + ")");
            }
        }
    }

    /** All values of a parameter, decoded. */
    private List<String> values(String name) {
        List<String> values = new ArrayList<>(1);
        for (int from = 0; from < raw.length(); ) {
            int amp = raw.indexOf('&', from);
            int to = amp < 0 ? raw.length() : amp;
            int nameEnd = from + name.length();
            if (raw.startsWith(name, from) && (nameEnd == to || raw.startsWith("=", nameEnd))) {
                String value = raw.substring(Math.min(nameEnd + 1, to), to);
                values.add(decode(name, value.replace('+', ' ')));
            }
            from = to + 1;
        }
        return values;
    }

    /**
     * Turns text from a client into the id of a post or an account. All accessors for ids in paths, queries and bodies
     * end here.
     *
     * @throws ProblemException 400 if it fails {@link Ids#checkUnreserved}
     */
    public static String checkedId(String field, String id) {
        return checked(Ids::checkUnreserved, field, id);
    }

    /**
     * The id of a user whom an operator or a back end refers to.
     *
     * @throws ProblemException 400 if it fails {@link Ids#checkAccountOrVisitor}
     */
    public static String checkedAccountOrVisitor(String field, String id) {
        return checked(Ids::checkAccountOrVisitor, field, id);
    }

    /**
     * An id that may be reserved, because a sibling or a gateway has sent it, or because it names no post or user.
     *
     * @throws ProblemException 400 if it fails {@link Ids#check}
     */
    public static String checkedInternalId(String field, String id) {
        return checked(Ids::check, field, id);
    }

    private static String checked(BinaryOperator<String> rule, String field, String id) {
        try {
            return rule.apply(field, id);
        } catch (IllegalArgumentException e) {
            throw ProblemException.field(field, e.getMessage());
        }
    }

    /**
     * Decodes one path segment or query value.
     *
     * @param field names it in the problem
     * @throws ProblemException 400 if an escape is broken or the bytes are not UTF-8
     */
    public static String decode(String field, String raw) {
        return raw.indexOf('%') < 0 ? raw : utf8(field, unescaped(field, raw), "UTF-8, percent-encoded");
    }

    /**
     * Decodes a header value whose bytes are UTF-8; Netty hands over one char a byte.
     *
     * @param otherwise how to say it where a client cannot send UTF-8
     * @throws ProblemException 400 if the bytes are not UTF-8
     */
    public static String decodeHeader(String field, String value, String otherwise) {
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) >= 0x80) {
                return utf8(field, ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1)), otherwise);
            }
        }
        return value;
    }

    private static ByteBuffer unescaped(String field, String raw) {
        byte[] bytes = new byte[raw.length()];
        int n = 0;
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c == '%') {
                bytes[n++] = (byte) escape(field, raw, i);
                i += 2;
            } else {
                // A request target is ASCII, which was checked when it came.
                bytes[n++] = (byte) c;
            }
        }
        return ByteBuffer.wrap(bytes, 0, n);
    }

    private static int escape(String field, String raw, int at) {
        boolean whole = at + 2 < raw.length();
        int high = whole ? hexDigit(raw.charAt(at + 1)) : -1;
        int low = whole ? hexDigit(raw.charAt(at + 2)) : -1;
        if (high < 0 || low < 0) {
            throw ProblemException.field(field, field + ": a broken percent escape at index " + at);
        }
        return high << 4 | low;
    }

    private static int hexDigit(char c) {
        return c < 0x80 ? Character.digit(c, 16) : -1;
    }

    private static String utf8(String field, ByteBuffer bytes, String expected) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw ProblemException.field(field, field + ": not UTF-8 (expected: " + expected + ")");
        }
    }
}
