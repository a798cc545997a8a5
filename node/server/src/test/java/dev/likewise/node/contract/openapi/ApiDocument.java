package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An OpenAPI 3.1 document. Immutable. */
public final class ApiDocument {
    private static final Set<String> METHODS =
            Set.of("get", "put", "post", "delete", "options", "head", "patch", "trace");
    /** Matches the sentence in the schema of problems that lists the statuses that {@code default} covers. */
    private static final Pattern ANYWHERE = Pattern.compile("request\\s+can\\s+receive:([0-9,\\s]+)\\.");

    /** Thousands of altered documents are searched for the same pointers. */
    private static final Map<String, JsonPointer> POINTERS = new ConcurrentHashMap<>();

    private final JsonNode root;
    private final Map<String, Operation> operations = new LinkedHashMap<>();

    private ApiDocument(JsonNode root) {
        this.root = root;
        for (String template : names(root.path("paths"))) {
            String pointer = Pointers.down("/paths", template);
            names(at(pointer)).stream()
                    .filter(METHODS::contains)
                    .map(method -> new Operation(this, template, method))
                    .forEach(operation -> operations.put(operation.name(), operation));
        }
    }

    /** Parses a document. */
    public static ApiDocument parse(String yaml) {
        try {
            return new ApiDocument(new YAMLMapper().readTree(yaml));
        } catch (JsonProcessingException e) {
            throw new AssertionError("not YAML", e);
        }
    }

    /** Reads {@code docs/openapi.yaml}. */
    public static ApiDocument fromSource() {
        try {
            return parse(Files.readString(Repository.ROOT.resolve("docs/openapi.yaml")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A document that differs in the direct children of one node, and shares all other nodes with this one. */
    ApiDocument with(String place, Consumer<JsonNode> change) {
        return new ApiDocument(changed(root, JsonPointer.compile(place), change));
    }

    private static JsonNode changed(JsonNode node, JsonPointer place, Consumer<JsonNode> change) {
        JsonNode copy = node instanceof ObjectNode object
                ? object.objectNode().setAll(object)
                : ((ArrayNode) node).arrayNode().addAll((ArrayNode) node);
        if (place.matches()) {
            change.accept(copy);
        } else if (copy instanceof ObjectNode object) {
            String name = place.getMatchingProperty();
            object.set(name, changed(node.get(name), place.tail(), change));
        } else {
            int index = place.getMatchingIndex();
            ((ArrayNode) copy).set(index, changed(node.get(index), place.tail(), change));
        }
        return copy;
    }

    /** All operations in the order of the document. */
    public List<Operation> operations() {
        return List.copyOf(operations.values());
    }

    /** Finds an operation by its name, such as {@code GET /v1/likes}. */
    public Optional<Operation> operation(String name) {
        return Optional.ofNullable(operations.get(name));
    }

    /** Returns the statuses that {@code default} covers. */
    Set<Integer> defaultStatuses() {
        Matcher found = ANYWHERE.matcher(
                root.at("/components/schemas/Problem/description").asText());
        return !found.find()
                ? Set.of()
                : Stream.of(found.group(1).split(","))
                        .map(status -> Integer.valueOf(status.trim()))
                        .collect(Collectors.toSet());
    }

    /** Returns the root node. */
    JsonNode root() {
        return root;
    }

    /** Returns the node at a pointer, following references. */
    public JsonNode at(String pointer) {
        return literallyAt(resolve(pointer));
    }

    private JsonNode literallyAt(String pointer) {
        return root.at(POINTERS.computeIfAbsent(pointer, JsonPointer::compile));
    }

    /** Returns the node itself, or its target if it is a reference. */
    JsonNode follow(JsonNode node) {
        String target = node.path("$ref").asText();
        return target.startsWith("#/") ? at(target.substring(1)) : node;
    }

    /** Returns the pointer that results from following references. */
    String resolve(String pointer) {
        JsonNode node = literallyAt(pointer);
        String target = node.path("$ref").asText();
        return target.startsWith("#/") ? resolve(target.substring(1)) : pointer;
    }

    /** Returns the pointer to the schema of a request or response body, or for JSON lines to the schema of one line. */
    String schema(String place, String media) {
        String schema = Pointers.down(place, "content", media, "schema");
        String line = Pointers.down(schema, "contentSchema");
        return root.at(line).isMissingNode() ? schema : line;
    }

    /** Returns the member names of an object, in order. */
    static List<String> names(JsonNode object) {
        List<String> names = new ArrayList<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }
}
