package dev.likewise.node.contract;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Bounds;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Generates requests in which one body member is missing, at its bounds, just beyond them or of the wrong type, and
 * requests with an extra member. The server must accept exactly what the document allows, which verifies the required
 * members and their bounds.
 */
final class BodyBoundaryCases {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ApiDocument document;
    private final Bounds bounds;

    private BodyBoundaryCases(ApiDocument document) {
        this.document = document;
        this.bounds = new Bounds(document);
    }

    /**
     * @param cases the handwritten cases; the first of each operation succeeds
     */
    static Stream<ApiCase> of(ApiDocument document, List<ApiCase> cases) {
        Map<String, ApiCase> firsts = ApiCases.firstByOperation(cases);
        BodyBoundaryCases close = new BodyBoundaryCases(document);
        return document.operations().stream()
                .flatMap(operation -> operation.jsonBody().stream()
                        .filter(schema -> firsts.containsKey(operation.name()))
                        .flatMap(schema -> close.of(schema, firsts.get(operation.name()), cases)));
    }

    private Stream<ApiCase> of(String schema, ApiCase call, List<ApiCase> handwritten) {
        ObjectNode body = read(call.call().body());
        JsonNode described = document.at(schema);
        Stream<ApiCase> others = Stream.of(
                call.named("a body that is not an object").sendingJson("[]").rejectedFor("body"),
                member(call, body, "surprise", "something else", JSON.createArrayNode())
                        // A tap reports its whole body as invalid, because the body may contradict the request.
                        .rejectedFor(schema.endsWith("/Reacting") ? "body" : "surprise"));
        Stream<ApiCase> members = described.path("properties").propertyStream().flatMap(member -> {
            boolean needed = described
                    .path("required")
                    .valueStream()
                    .anyMatch(name -> name.asText().equals(member.getKey()));
            ApiCase using =
                    ApiCases.firstUsing(handwritten, call, sent -> sent.body().contains("\"" + member.getKey() + "\""));
            return Stream.concat(
                    Stream.of(without(call, body, member.getKey(), needed)),
                    values(using, read(using.call().body()), member.getKey(), member.getValue()));
        });
        return Stream.concat(others, members);
    }

    private static ApiCase without(ApiCase call, ObjectNode body, String name, boolean needed) {
        ObjectNode shorter = body.deepCopy();
        shorter.remove(name);
        ApiCase without = call.named("a body without " + name).sendingJson(shorter.toString());
        return needed ? without.rejectedFor(name) : without;
    }

    private Stream<ApiCase> values(ApiCase call, ObjectNode body, String name, JsonNode schema) {
        Stream<ApiCase> taken = bounds.at(schema).entrySet().stream()
                .map(value -> member(call, body, name, value.getKey(), value.getValue()));
        Map<String, JsonNode> beyond = bounds.beyond(schema);
        beyond.put("an object", JSON.createObjectNode());
        Stream<ApiCase> rejected = beyond.entrySet().stream()
                .map(value -> member(call, body, name, value.getKey(), value.getValue())
                        .rejectedFor(name));
        return Stream.concat(taken, rejected);
    }

    private static ApiCase member(ApiCase call, ObjectNode body, String name, String what, JsonNode value) {
        ObjectNode changed = body.deepCopy();
        changed.set(name, value);
        return call.named(name + " in the body: " + what).sendingJson(changed.toString());
    }

    private static ObjectNode read(String body) {
        try {
            return (ObjectNode) JSON.readTree(body);
        } catch (JsonProcessingException e) {
            throw new AssertionError(body, e);
        }
    }
}
