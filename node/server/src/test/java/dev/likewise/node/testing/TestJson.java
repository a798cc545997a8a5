package dev.likewise.node.testing;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Reads responses independently of the node's mapper. Duplicate fields and trailing content are errors. */
public final class TestJson {
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private static final TypeReference<Map<String, Object>> MAP = new TypeReference<>() {};

    private TestJson() {}

    public static JsonNode tree(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(text, e);
        }
    }

    public static Map<String, Object> members(JsonNode object) {
        return MAPPER.convertValue(object, MAP);
    }

    /** Reads maps, lists, strings, longs, doubles, booleans and nulls. */
    public static Map<String, Object> object(String text) {
        try {
            return MAPPER.readerFor(MAP)
                    .with(DeserializationFeature.USE_LONG_FOR_INTS)
                    .readValue(text);
        } catch (IOException e) {
            throw new UncheckedIOException(text, e);
        }
    }

    /** Returns the value at a path of nested object members. */
    public static Object at(String text, String... path) {
        Object value = object(text);
        for (String name : path) {
            value = ((Map<?, ?>) value).get(name);
        }
        return value;
    }
}
