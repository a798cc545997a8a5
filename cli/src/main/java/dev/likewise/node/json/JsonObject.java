package dev.likewise.node.json;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** A parsed JSON object. Accessors throw {@link JsonException} if a member is missing or has the wrong type. */
public final class JsonObject {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int SHOWN_MAX = 80;

    private final Map<String, Object> members;

    JsonObject(Map<String, Object> members) {
        this.members = Collections.unmodifiableMap(members);
    }

    /**
     * Reads one object. Jackson's own limits bound its depth and sizes.
     *
     * @throws JsonException if the bytes are anything else
     */
    public static JsonObject read(byte[] utf8) {
        try (JsonParser parser = FACTORY.createParser(utf8)) {
            parser.nextToken();
            if (value(parser) instanceof JsonObject object && parser.nextToken() == null) {
                return object;
            }
        } catch (IOException e) {
            throw new JsonException("not JSON: " + e.getMessage());
        }
        throw new JsonException("not one JSON object");
    }

    private static Object value(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == null) {
            throw new JsonException("unexpected end of input");
        }
        return switch (token) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser);
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            default -> throw new JsonException("unexpected " + token);
        };
    }

    /** Rejects a number that is out of range, because it could not be serialized as JSON again. */
    private static Number number(JsonParser parser) throws IOException {
        Number number = parser.getNumberValue();
        if (!Double.isFinite(number.doubleValue())) {
            throw new JsonException("a number is out of range");
        }
        return number;
    }

    private static JsonObject object(JsonParser parser) throws IOException {
        Map<String, Object> members = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            members.put(name, value(parser));
        }
        return new JsonObject(members);
    }

    private static List<Object> array(JsonParser parser) throws IOException {
        List<Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(value(parser));
        }
        return elements;
    }

    /**
     * Binds this object to a record. Unknown members are ignored; missing strings, numbers and lists are empty or zero.
     */
    public <T extends Record> T as(Class<T> type) {
        return RecordBinder.bind(this, type);
    }

    /**
     * Returns the members in document order. Values are strings, {@link Number}s, {@link Boolean}s, lists, objects or
     * null.
     */
    @JsonValue
    public Map<String, Object> members() {
        return members;
    }

    public boolean has(String name) {
        return members.get(name) != null;
    }

    public String text(String name) {
        return member(name, String.class);
    }

    public Optional<String> optionalText(String name) {
        return has(name) ? Optional.of(text(name)) : Optional.empty();
    }

    public long number(String name) {
        return member(name, Number.class).longValue();
    }

    public double decimal(String name) {
        return member(name, Number.class).doubleValue();
    }

    public boolean flag(String name) {
        return member(name, Boolean.class);
    }

    /** Returns false if the member is missing. */
    public boolean optionalFlag(String name) {
        return has(name) && flag(name);
    }

    public JsonObject object(String name) {
        return member(name, JsonObject.class);
    }

    /** Converts each member of a nested object of objects. Returns an empty map if the nested object is missing. */
    public <T> Map<String, T> objects(String name, Function<JsonObject, T> converter) {
        Map<String, T> values = new LinkedHashMap<>();
        if (has(name)) {
            JsonObject object = object(name);
            object.members().keySet().forEach(key -> values.put(key, converter.apply(object.object(key))));
        }
        return values;
    }

    /** Returns the elements of an array of objects, or an empty list if the member is missing. */
    public List<JsonObject> list(String name) {
        return elements(name, JsonObject.class);
    }

    /** Returns the elements of an array of objects as records, or an empty list if the member is missing. */
    public <T extends Record> List<T> list(String name, Class<T> type) {
        return list(name).stream().map(element -> element.as(type)).toList();
    }

    /** Returns the elements of an array of strings, or an empty list if the member is missing. */
    public List<String> texts(String name) {
        return elements(name, String.class);
    }

    private <T> List<T> elements(String name, Class<T> type) {
        if (!has(name)) {
            return List.of();
        }
        List<?> elements = member(name, List.class);
        return elements.stream().map(element -> cast(name, element, type)).toList();
    }

    private <T> T member(String name, Class<T> type) {
        return cast(name, members.get(name), type);
    }

    static <T> T cast(String name, Object value, Class<T> type) {
        if (!type.isInstance(value)) {
            throw new JsonException("\"" + name + "\" is " + (value == null ? "missing" : shown(value)) + " (expected: "
                    + type.getSimpleName() + ")");
        }
        return type.cast(value);
    }

    private static String shown(Object value) {
        String text = JsonText.of(value);
        return text.length() <= SHOWN_MAX
                ? text
                : text.substring(0, SHOWN_MAX / 2) + "…" + text.substring(text.length() - SHOWN_MAX / 2 + 1);
    }

    @Override
    public String toString() {
        return JsonText.of(members);
    }
}
