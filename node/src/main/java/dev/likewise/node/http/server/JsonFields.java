package dev.likewise.node.http.server;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A request body that consists of one flat JSON object. Every validation error is a 400 that names the member. */
public final class JsonFields {
    private static final String BODY = "body";
    private static final int TEXT_SHOWN = 32;
    private static final int EXPONENT_DIGITS = 5;
    private static final Object NULL = new Object();

    /** Jackson keeps thousands of member names in a table that all parsers share, so their length needs a limit. */
    private static final int NAME_BYTES_MAX = 128;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(NAME_BYTES_MAX)
                    .build())
            .build();

    private final Map<String, Object> values;

    private JsonFields(Map<String, Object> values) {
        this.values = values;
    }

    /** Reads a whole body. */
    public static JsonFields read(byte[] body) {
        return read(BODY, body);
    }

    /**
     * Parses input that consists of exactly one object.
     *
     * @param what its name in error messages
     */
    public static JsonFields read(String what, byte[] text) {
        Map<String, Object> values = new TreeMap<>();
        try (JsonParser json = FACTORY.createParser(text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw ServiceException.field(what, what + ": not a JSON object");
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                json.nextToken();
                if (values.put(name, value(json, name)) != null) {
                    throw ServiceException.field(name, shown(name) + ": given twice");
                }
            }
            if (json.nextToken() != null) {
                throw ServiceException.field(what, what + ": unexpected content after the object");
            }
        } catch (StreamConstraintsException e) {
            throw ServiceException.field(
                    what, what + ": a name or number is too long (expected: up to " + NAME_BYTES_MAX + " bytes)");
        } catch (IOException e) {
            throw ServiceException.field(what, what + ": not JSON");
        }
        return new JsonFields(values);
    }

    /**
     * Splits a body into lines, without terminators. Blank lines are kept, so that line numbers stay correct.
     *
     * @throws ServiceException 413 if there are more than {@code max}
     */
    public static List<byte[]> lines(byte[] body, int max) {
        List<byte[]> lines = new ArrayList<>();
        int from = 0;
        while (from < body.length) {
            int to = from;
            while (to < body.length && body[to] != '\n') {
                to++;
            }
            if (lines.size() == max) {
                throw new ServiceException(
                        ErrorCode.CONTENT_TOO_LARGE, "the batch has more lines than " + max + ": send it in parts");
            }
            int end = to > from && body[to - 1] == '\r' ? to - 1 : to;
            lines.add(Arrays.copyOfRange(body, from, end));
            from = to + 1;
        }
        return lines;
    }

    private static Object value(JsonParser json, String name) throws IOException {
        JsonToken token = json.currentToken();
        if (token == JsonToken.VALUE_STRING) {
            return json.getText();
        }
        if (token != null && token.isNumeric()) {
            // Kept exact: the route decides whether it wants a whole number.
            String number = json.getText();
            if (number.length() <= TEXT_SHOWN && exponent(number) <= EXPONENT_DIGITS) {
                return new BigDecimal(number);
            }
        }
        if (token == JsonToken.VALUE_NULL) {
            return NULL;
        }
        if (token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE) {
            return json.getBooleanValue();
        }
        if (token == JsonToken.START_ARRAY) {
            return texts(json, name);
        }
        throw ServiceException.field(name, shown(name) + ": neither a string nor a usual number");
    }

    /** The length of a number's exponent. {@link BigDecimal} fails on more than nine digits. */
    private static int exponent(String number) {
        int e = Math.max(number.indexOf('e'), number.indexOf('E'));
        return e < 0 ? 0 : number.length() - e - 1;
    }

    private static List<String> texts(JsonParser json, String name) throws IOException {
        List<String> texts = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (json.currentToken() != JsonToken.VALUE_STRING) {
                throw ServiceException.field(name, shown(name) + ": not an array of strings");
            }
            texts.add(json.getText());
        }
        return texts;
    }

    /** Rejects unknown members, so that a typo does not silently select a default. */
    public void requireOnly(Set<String> known) {
        for (String name : values.keySet()) {
            if (!known.contains(name)) {
                throw ServiceException.field(
                        shown(name),
                        shown(name) + ": not known (expected: " + String.join(", ", new TreeSet<>(known)) + ")");
            }
        }
    }

    /** Whether {@code known} has each member of this object, with the same value. */
    public boolean isWithin(Map<String, Object> known) {
        return known.entrySet().containsAll(values.entrySet());
    }

    /** This object without one member. */
    public JsonFields without(String name) {
        Map<String, Object> rest = new TreeMap<>(values);
        rest.remove(name);
        return new JsonFields(rest);
    }

    /** Whether there is such a member. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Refuses an object without this member. */
    public void require(String name) {
        if (!values.containsKey(name)) {
            throw ServiceException.field(name, name + ": missing");
        }
    }

    /** Returns a required string. */
    public String text(String name) {
        require(name);
        if (values.get(name) instanceof String text) {
            return text;
        }
        throw ServiceException.field(name, name + ": not a string");
    }

    /** Returns an ID that is required but may be {@code null}. */
    public Optional<String> idOrNull(String name) {
        require(name);
        return values.get(name) == NULL ? Optional.empty() : Optional.of(Query.checkedId(name, text(name)));
    }

    /** Returns a string that must be one of the allowed values. */
    public String oneOf(String name, String defaultValue, String... allowed) {
        Object value = values.getOrDefault(name, defaultValue);
        if (!List.of(allowed).contains(value)) {
            throw ServiceException.field(name, name + ": another value (expected: " + String.join(", ", allowed) + ")");
        }
        return (String) value;
    }

    /** True or false. */
    public boolean flag(String name, boolean defaultValue) {
        Object value = values.getOrDefault(name, defaultValue);
        if (value instanceof Boolean flag) {
            return flag;
        }
        throw ServiceException.field(name, name + ": neither true nor false");
    }

    /** An array of at most {@code max} ids that pass {@link Query#checkedId}; empty if the member is missing. */
    public List<String> ids(String name, int max) {
        return strings(name, max).stream().map(id -> Query.checkedId(name, id)).toList();
    }

    /** An array of at most {@code max} unchecked strings; empty if the member is missing. */
    public List<String> strings(String name, int max) {
        if (!(values.getOrDefault(name, List.of()) instanceof List<?> list)) {
            throw ServiceException.field(name, name + ": not an array of strings");
        }
        if (list.size() > max) {
            throw ServiceException.field(name, name + ": " + list.size() + " of them (expected: at most " + max + ")");
        }
        return list.stream().map(String.class::cast).toList();
    }

    /** A whole number that fits a {@code long}. */
    public long integer(String name, long defaultValue) {
        try {
            return decimal(name, BigDecimal.valueOf(defaultValue)).longValueExact();
        } catch (ArithmeticException e) {
            throw ServiceException.field(name, name + ": not a whole number");
        }
    }

    /** A number. */
    public double number(String name, double defaultValue) {
        return decimal(name, BigDecimal.valueOf(defaultValue)).doubleValue();
    }

    private BigDecimal decimal(String name, BigDecimal defaultValue) {
        Object value = values.get(name);
        if (value == null) {
            return defaultValue;
        }
        if (value instanceof BigDecimal number && Math.abs((long) number.scale()) <= TEXT_SHOWN) {
            return number;
        }
        throw ServiceException.field(name, name + ": not a number");
    }

    static String shown(String name) {
        return name.length() <= TEXT_SHOWN ? name : name.substring(0, TEXT_SHOWN) + "…";
    }
}
