package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Generates values at the bounds of a schema, which a server must accept, and just beyond them, which it must reject.
 * This shows that the document's bounds are neither wider nor narrower than the server's.
 */
public final class Bounds {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ApiDocument document;

    public Bounds(ApiDocument document) {
        this.document = document;
    }

    /** Returns invalid values of a parameter as strings, keyed by the violation. */
    public Map<String, String> beyond(Parameter parameter) {
        JsonNode schema = document.at(parameter.schema());
        Map<String, String> texts = texts(beyond(schema));
        if (schema.has("items") && !schema.has("minItems")) {
            // One empty item reads as an empty list.
            texts.values().removeIf(String::isEmpty);
        }
        return texts;
    }

    /**
     * Returns valid boundary values of a parameter. Covers only numbers and lists, because other strings have a
     * meaning.
     */
    public Map<String, String> at(Parameter parameter) {
        JsonNode schema = document.at(parameter.schema());
        return schema.path("type").asText().equals("string") ? Map.of() : texts(at(schema));
    }

    private static Map<String, String> texts(Map<String, JsonNode> values) {
        Map<String, String> texts = new LinkedHashMap<>();
        values.forEach((why, value) -> texts.put(why, text(value)));
        return texts;
    }

    private static String text(JsonNode value) {
        StringBuilder text = new StringBuilder();
        value.forEach(item -> text.append(text.isEmpty() ? "" : ",").append(item.asText()));
        return value.isArray() ? text.toString() : value.asText();
    }

    /** Returns values just beyond the bounds, keyed by the violation. */
    public Map<String, JsonNode> beyond(JsonNode described) {
        JsonNode schema = document.follow(described);
        Map<String, JsonNode> values = new LinkedHashMap<>();
        ApiDocument.names(schema).forEach(keyword -> {
            JsonNode bound = schema.get(keyword);
            switch (keyword) {
                case "enum" -> values.put("another value", NODES.textNode("surprise"));
                case "minimum" -> values.put("too little", number(bound, -1));
                case "maximum" -> values.put("too much", number(bound, 1));
                case "minLength" -> values.put("too short", text(bound.asInt() - 1));
                case "maxLength" -> values.put("too long", text(bound.asInt() + 1));
                case "minItems" -> values.put("too few", items(schema, bound.asInt() - 1));
                case "maxItems" -> values.put("too many", items(schema, bound.asInt() + 1));
                case "items" -> beyond(bound).forEach((why, item) -> values.put("an item " + why, list(item)));
                default -> {}
            }
        });
        return values;
    }

    /** Returns values exactly at the bounds. */
    public Map<String, JsonNode> at(JsonNode described) {
        JsonNode schema = document.follow(described);
        Map<String, JsonNode> values = new LinkedHashMap<>();
        ApiDocument.names(schema).forEach(keyword -> {
            JsonNode bound = schema.get(keyword);
            switch (keyword) {
                case "enum" -> bound.forEach(value -> values.put(value.asText(), value));
                case "minimum" -> values.put("the least", bound);
                case "maximum" -> values.put("the most", bound);
                case "minLength" -> values.put("the shortest", text(bound.asInt()));
                case "maxLength" -> values.put("the longest", text(bound.asInt()));
                case "minItems" -> values.put("the fewest", items(schema, bound.asInt()));
                case "maxItems" -> values.put("the most", items(schema, bound.asInt()));
                case "items" -> at(bound).forEach((why, item) -> values.put("an item, " + why, list(item)));
                default -> {}
            }
        });
        return values;
    }

    private static JsonNode text(int length) {
        return NODES.textNode("u".repeat(length));
    }

    private static JsonNode list(JsonNode item) {
        return NODES.arrayNode().add(item);
    }

    private static JsonNode number(JsonNode bound, int more) {
        return NODES.numberNode(bound.decimalValue().add(BigDecimal.valueOf(more)));
    }

    /** Makes up distinct items, or repeats the example of an item where they would not fit its pattern. */
    private ArrayNode items(JsonNode schema, int size) {
        JsonNode item = document.follow(schema.path("items"));
        Pattern pattern = Pattern.compile(item.path("pattern").asText());
        ArrayNode items = NODES.arrayNode();
        for (int i = 0; i < size; i++) {
            String madeUp = "u" + i;
            items.add(
                    pattern.matcher(madeUp).find()
                            ? madeUp
                            : item.path("examples").path(0).asText(madeUp));
        }
        return items;
    }
}
