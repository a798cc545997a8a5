package dev.likewise.node.http.server;

import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * A request's query string, parsed on demand. It uses form encoding, because that is what client libraries send: a plus
 * sign is a space, and a list is either comma-separated (encoded or not) or a repeated parameter. Netty's decoder is
 * not used because it silently replaces invalid UTF-8, which would map two IDs to one.
 */
public final class Query {
    /** No parameters. */
    static final Query NONE = new Query("");

    private static final int SHOWN_CHARS_MAX = 32;

    private final String raw;

    Query(String raw) {
        this.raw = raw;
    }

    String raw() {
        return raw;
    }

    /**
     * Returns a decoded parameter, or {@code null} if it is missing.
     *
     * @throws ServiceException 400 if it is repeated or cannot be decoded
     */
    public String text(String name) {
        List<String> values = values(name);
        if (values.size() > 1) {
            throw ServiceException.field(name, name + ": given twice");
        }
        return values.isEmpty() ? null : values.get(0);
    }

    /**
     * A boolean parameter; false if it is missing.
     *
     * @throws ServiceException 400 if it is neither {@code true} nor {@code false}
     */
    public boolean flag(String name) {
        String text = text(name);
        if (text != null && !text.equals("true") && !text.equals("false")) {
            throw ServiceException.field(name, name + ": not a flag (expected: true or false)");
        }
        return "true".equals(text);
    }

    /** Whether a parameter is present and not empty. Generated clients send an empty list as {@code name=}. */
    public boolean has(String name) {
        return values(name).stream().anyMatch(value -> !value.isEmpty());
    }

    /**
     * The words in a list, such as {@code with=a,b}; empty if the parameter is missing or empty.
     *
     * @throws ServiceException 400 if a word is not known
     */
    public Set<String> words(String name, List<String> known) {
        List<String> values = values(name);
        if (values.isEmpty() || values.stream().allMatch(String::isEmpty)) {
            return Set.of();
        }
        Set<String> words = new LinkedHashSet<>();
        values.forEach(value -> words.addAll(List.of(value.split(",", -1))));
        if (!known.containsAll(words)) {
            throw ServiceException.field(name, name + ": another value (expected: " + String.join(", ", known) + ")");
        }
        return words;
    }

    /**
     * Returns a parameter that is an ID.
     *
     * @throws ServiceException 400 if it is missing or not a valid ID
     */
    public String id(String name) {
        String id = text(name);
        if (id == null) {
            throw ServiceException.field(name, name + ": missing (expected: an id)");
        }
        return checkedId(name, id);
    }

    /**
     * A list of ids, without repetitions, in order. An id with a comma cannot be in it.
     *
     * @throws ServiceException 400 if it is missing, too long, or one of the ids is not an id
     */
    public List<String> ids(String name, int max) {
        List<String> values = values(name);
        if (values.isEmpty()) {
            throw ServiceException.field(name, name + ": missing (expected: 1 to " + max + " ids)");
        }
        // Splitting off one more than allowed is enough to detect an excess.
        String[] given = (values.size() == 1 ? values.get(0) : String.join(",", values)).split(",", max + 1);
        if (given.length > max) {
            throw ServiceException.field(name, name + ": too many ids (expected: 1 to " + max + ")");
        }
        Set<String> seen = new HashSet<>(2 * given.length);
        List<String> ids = new ArrayList<>(given.length);
        for (String id : given) {
            if (seen.add(checkedId(name, id))) {
                ids.add(id);
            }
        }
        return ids;
    }

    /**
     * Rejects unknown parameters, for routes where an ignored parameter would mislead the client.
     *
     * @param reason is added to the problem's detail
     */
    public void requireOnly(Set<String> known, String reason) {
        if (raw.isEmpty()) {
            return;
        }
        for (String pair : raw.split("&", -1)) {
            String name = pair.split("=", 2)[0];
            if (!name.isEmpty() && !known.contains(name)) {
                String shown = shown(name);
                throw ServiceException.field(shown, shown + ": not a parameter here (" + reason + ")");
            }
        }
    }

    /** Shortens a name that a client has sent, for an error message, and replaces its unpaired surrogates. */
    static String shown(String name) {
        String shown = name.length() <= SHOWN_CHARS_MAX ? name : name.substring(0, SHOWN_CHARS_MAX) + "…";
        return shown.replaceAll("\\p{Cs}", "\ufffd");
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
     * Validates a client-supplied post or account ID. All accessors for IDs in paths, queries and bodies go through
     * here.
     *
     * @throws ServiceException 400 if it fails {@link Ids#checkUnreserved}
     */
    public static String checkedId(String field, String id) {
        return checked(Ids::checkUnreserved, field, id);
    }

    /**
     * The id of a user whom an operator or a back end refers to.
     *
     * @throws ServiceException 400 if it fails {@link Ids#checkAccountOrVisitor}
     */
    public static String checkedAccountOrVisitor(String field, String id) {
        return checked(Ids::checkAccountOrVisitor, field, id);
    }

    /**
     * An id that may be reserved, because a sibling or a gateway has sent it, or because it names no post or user.
     *
     * @throws ServiceException 400 if it fails {@link Ids#check}
     */
    public static String checkedInternalId(String field, String id) {
        return checked(Ids::check, field, id);
    }

    private static String checked(BinaryOperator<String> rule, String field, String id) {
        try {
            return rule.apply(field, id);
        } catch (IllegalArgumentException e) {
            throw ServiceException.field(field, e.getMessage());
        }
    }

    /**
     * Decodes one path segment or query value.
     *
     * @param field names it in the problem
     * @throws ServiceException 400 if an escape is broken or the bytes are not UTF-8
     */
    public static String decode(String field, String raw) {
        return raw.indexOf('%') < 0 ? raw : utf8(field, unescaped(field, raw), "UTF-8, percent-encoded");
    }

    /**
     * Decodes a header value as UTF-8; Netty delivers one char per byte.
     *
     * @param otherwise the alternative to suggest to a client that cannot send UTF-8
     * @throws ServiceException 400 if the bytes are not UTF-8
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
                // The request target was verified to be ASCII on arrival.
                bytes[n++] = (byte) c;
            }
        }
        return ByteBuffer.wrap(bytes, 0, n);
    }

    private static int escape(String field, String raw, int at) {
        if (at + 2 >= raw.length()
                || !HexFormat.isHexDigit(raw.charAt(at + 1))
                || !HexFormat.isHexDigit(raw.charAt(at + 2))) {
            throw ServiceException.field(field, field + ": a broken percent escape at index " + at);
        }
        return HexFormat.fromHexDigits(raw, at + 1, at + 3);
    }

    private static String utf8(String field, ByteBuffer bytes, String expected) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw ServiceException.field(field, field + ": not UTF-8 (expected: " + expected + ")");
        }
    }
}
