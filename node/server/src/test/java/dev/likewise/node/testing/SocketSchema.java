package dev.likewise.node.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion.VersionFlag;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Validates messages against {@code docs/live.schema.json}, more strictly than it is written, because the schema lets
 * clients tolerate unlisted members.
 */
public final class SocketSchema {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final JsonNode DOCUMENT = document();
    private static final JsonSchema CLIENT = of("client");
    private static final JsonSchema SERVER = of("server");

    private SocketSchema() {}

    private static JsonNode document() {
        try {
            JsonNode document = JSON.readTree(Files.readString(Repository.ROOT.resolve("docs/live.schema.json")));
            for (JsonNode kind : document.at("/$defs/server/oneOf")) {
                String name = kind.get("$ref").asText().substring("#/$defs/".length());
                ((ObjectNode) document.at("/$defs/" + name)).put("unevaluatedProperties", false);
            }
            return document;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonSchema of(String side) {
        ObjectNode schema = JSON.createObjectNode();
        schema.put("$ref", "#/$defs/" + side);
        schema.set("$defs", DOCUMENT.get("$defs"));
        return JsonSchemaFactory.getInstance(VersionFlag.V202012).getSchema(schema);
    }

    /** Returns the violations in a server message, one sentence each. */
    public static List<String> serverViolations(JsonNode message) {
        return violations(SERVER, message);
    }

    /** Returns the violations in a client message. */
    public static List<String> clientViolations(JsonNode message) {
        return violations(CLIENT, message);
    }

    private static List<String> violations(JsonSchema schema, JsonNode message) {
        return schema.validate(message).stream().map(Object::toString).toList();
    }

    public static JsonNode definition(String name) {
        return DOCUMENT.at("/$defs/" + name);
    }
}
