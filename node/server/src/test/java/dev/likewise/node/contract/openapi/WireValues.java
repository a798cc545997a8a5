package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Converts the strings in requests and responses into the JSON values that schemas describe. */
final class WireValues {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private WireValues() {}

    /** Returns the values in a body: a single one, or one per line. */
    static List<JsonNode> body(String media, String body) throws JsonProcessingException {
        if (media.endsWith("json") && !media.endsWith("x-ndjson")) {
            return List.of(JSON.readTree(body));
        }
        if (!media.endsWith("x-ndjson")) {
            return List.of(NODES.textNode(body));
        }
        List<JsonNode> lines = new ArrayList<>();
        for (String line : body.split("\n", -1)) {
            if (!line.isBlank()) {
                lines.add(JSON.readTree(line));
            }
        }
        return lines;
    }

    /** Converts a parameter or header to the type that its schema names. */
    static JsonNode parameter(JsonNode schema, String text) {
        return switch (schema.path("type").asText()) {
            case "array" -> list(text);
            case "integer" ->
                text.matches("-?\\d{1,18}") ? NODES.numberNode(Long.parseLong(text)) : NODES.textNode(text);
            case "number" ->
                text.matches("-?\\d+(\\.\\d+)?") ? NODES.numberNode(Double.parseDouble(text)) : NODES.textNode(text);
            default -> NODES.textNode(text);
        };
    }

    /** Splits at commas, whether or not they are encoded. */
    private static ArrayNode list(String text) {
        ArrayNode list = NODES.arrayNode();
        for (String item : text.isEmpty() ? new String[0] : decoded(text).split(",", -1)) {
            list.add(item);
        }
        return list;
    }

    /** Percent-decodes a string, leaving plus signs unchanged. */
    static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
