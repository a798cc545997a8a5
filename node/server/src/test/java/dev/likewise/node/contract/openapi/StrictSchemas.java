package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.SpecVersion.VersionFlag;
import com.networknt.schema.ValidationMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Interprets the schemas of a document more strictly than they are written: an object has only its listed members, and
 * a time has milliseconds and is in UTC. Clients must tolerate more, but a test should not.
 */
final class StrictSchemas {
    private static final String COMPONENTS = "#/components/schemas/";
    private static final String DEFINITIONS = "#/$defs/";
    private static final String TIME = "^\\d{4}-\\d{2}-\\d{2}T\\d{2}:\\d{2}:\\d{2}\\.\\d{3}Z$";
    private static final JsonSchemaFactory FACTORY = JsonSchemaFactory.getInstance(VersionFlag.V202012);
    private static final SchemaValidatorsConfig CONFIG =
            SchemaValidatorsConfig.builder().formatAssertionsEnabled(true).build();

    private final ApiDocument document;
    private final Map<String, JsonSchema> compiled = new HashMap<>();

    StrictSchemas(ApiDocument document) {
        this.document = document;
    }

    /** Returns the violations of the schema at a pointer by a value, one sentence each. */
    List<String> violations(String pointer, JsonNode value) {
        return compiled.computeIfAbsent(pointer, this::compile).validate(value).stream()
                .map(ValidationMessage::getMessage)
                .sorted()
                .toList();
    }

    /** Returns the violations of the meta-schema by the schema at a pointer. */
    List<String> schemaViolations(String pointer) {
        JsonSchema rules = FACTORY.getSchema(SchemaLocation.of("https://json-schema.org/draft/2020-12/schema"), CONFIG);
        return rules.validate(document.root().at(pointer)).stream()
                .map(ValidationMessage::getMessage)
                .sorted()
                .toList();
    }

    private JsonSchema compile(String pointer) {
        JsonNode schema = strict(document.root().at(pointer));
        if (!(schema instanceof ObjectNode object)) {
            throw new AssertionError("no schema at " + pointer);
        }
        ObjectNode definitions = object.objectNode();
        define(object, definitions);
        object.set("$defs", definitions);
        return FACTORY.getSchema(object, CONFIG);
    }

    /** Adds only the referenced schemas, because the validator compiles everything that it is given. */
    private void define(JsonNode schema, ObjectNode definitions) {
        for (String reference : schema.findValuesAsText("$ref")) {
            String name = reference.replace(DEFINITIONS, "");
            if (!definitions.has(name)) {
                JsonNode definition =
                        strict(document.root().at("/components/schemas").path(name));
                definitions.set(name, definition);
                define(definition, definitions);
            }
        }
    }

    private static JsonNode strict(JsonNode schema) {
        JsonNode copy = schema.deepCopy();
        tighten(copy);
        return copy;
    }

    private static void tighten(JsonNode node) {
        if (node instanceof ObjectNode object) {
            if (object.path("properties").isObject() && !object.has("additionalProperties")) {
                object.put("additionalProperties", false);
            }
            if (object.path("format").asText().equals("date-time")) {
                object.put("pattern", TIME);
            }
            String reference = object.path("$ref").asText();
            if (reference.startsWith(COMPONENTS)) {
                object.put("$ref", reference.replace(COMPONENTS, DEFINITIONS));
            }
        }
        node.forEach(StrictSchemas::tighten);
    }
}
