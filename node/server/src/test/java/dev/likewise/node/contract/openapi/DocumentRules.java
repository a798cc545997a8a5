package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Validates a document against OpenAPI 3.1 and the assumptions of the other rules. */
public final class DocumentRules {
    private static final Pattern IN_BRACES = Pattern.compile("\\{([^}]*)}");
    private static final Pattern COMPONENT_SCHEMA = Pattern.compile("/components/schemas/[^/]+");
    private static final Pattern PATH = Pattern.compile("/paths/[^/]+");
    private static final List<String> COMPONENTS = List.of("schemas", "responses", "parameters", "headers");

    private final ApiDocument document;
    private final List<String> violations = new ArrayList<>();
    private final Set<String> referred = new TreeSet<>();

    public DocumentRules(ApiDocument document) {
        this.document = document;
    }

    /** Returns the document's violations. */
    public List<String> violations() {
        if (!document.root().path("openapi").asText().startsWith("3.1.")) {
            violations.add("openapi: not 3.1");
        }
        if (document.defaultStatuses().isEmpty()) {
            violations.add("the description does not say for which statuses `default` stands");
        }
        references("", document.root());
        components();
        operations();
        return violations;
    }

    private void references(String place, JsonNode node) {
        String target = node.path("$ref").asText();
        if (!target.isEmpty()) {
            boolean found = target.startsWith("#/")
                    && !document.root().at(target.substring(1)).isMissingNode();
            require(found, place + ": leads nowhere: " + target);
            referred.add(target);
        }
        if (node.isObject() && node.path("schema").isObject()) {
            schema(Pointers.down(place, "schema"));
        }
        require(!node.has("allOf") && !node.has("anyOf"), place + ": cannot be read strictly");
        generated(place, node);
        ApiDocument.names(node).forEach(name -> references(Pointers.down(place, name), node.get(name)));
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            references(Pointers.down(place, String.valueOf(i)), node.get(i));
        }
    }

    /** Checks what client generators require; otherwise their code does not compile or rejects responses. */
    private void generated(String place, JsonNode node) {
        boolean isSchema = !place.endsWith("/properties");
        boolean isNamed = COMPONENT_SCHEMA.matcher(place).matches();
        require(
                !isSchema || !node.path("properties").isObject() || isNamed,
                place + ": members, but no name (expected: below /components/schemas)");
        require(!isSchema || !node.has("oneOf") || !node.has("properties"), place + ": `oneOf` beside `properties`");
        require(!isSchema || !node.has("enum") || node.has("type"), place + ": values, but no type (expected: `type`)");
        require(
                !node.path("const").isTextual() || node.has("type"),
                place + ": a value, but no type (expected: `type`)");
        require(
                !node.path("const").isBoolean() || place.endsWith("/not"),
                place + ": `const` of a boolean (expected: `not: {const: …}`)");
        require(
                !PATH.matcher(place).matches() || !node.has("servers"),
                place + ": `servers` of its own (expected: none, and an `Admin` tag)");
    }

    private void schema(String place) {
        new StrictSchemas(document).schemaViolations(place).forEach(why -> violations.add(place + ": " + why));
    }

    private void components() {
        for (String kind : COMPONENTS) {
            for (String name : ApiDocument.names(document.root().at("/components/" + kind))) {
                String place = Pointers.down("/components", kind, name);
                require(referred.contains("#" + place), place + ": never referenced");
                if (kind.equals("schemas")) {
                    schema(place);
                }
            }
        }
    }

    private void operations() {
        Set<String> ids = new HashSet<>();
        Set<String> tags = document.root()
                .path("tags")
                .valueStream()
                .map(tag -> tag.path("name").asText())
                .collect(Collectors.toSet());
        for (Operation operation : document.operations()) {
            JsonNode node = operation.node();
            String id = node.path("operationId").asText();
            require(!id.isEmpty() && ids.add(id), operation.name() + ": operationId missing or duplicated: " + id);
            String parameters =
                    id.isEmpty() ? "" : id.substring(0, 1).toUpperCase(Locale.ROOT) + id.substring(1) + "Request";
            require(
                    !document.root().at("/components/schemas").has(parameters),
                    operation.name() + ": TypeScript clients name its parameters " + parameters
                            + ", which is also the name of a schema");
            node.path("security").forEach(way -> ApiDocument.names(way).forEach(this::scheme));
            require(node.hasNonNull("summary"), operation.name() + ": without a summary");
            require(tags.stream().anyMatch(operation::isTagged), operation.name() + ": without a tag");
            require(operation.statuses().contains("default"), operation.name() + ": without a default");
            require(
                    operation.statuses().stream().anyMatch(status -> status.startsWith("2") || status.equals("101")),
                    operation.name() + ": has no successful response");
            parameters(operation);
            responses(operation);
        }
    }

    private void scheme(String name) {
        require(document.root().at("/components/securitySchemes").has(name), "security: no such scheme: " + name);
    }

    private void parameters(Operation operation) {
        Set<String> inPath = IN_BRACES
                .matcher(operation.template())
                .results()
                .map((MatchResult found) -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> declared = new TreeSet<>();
        Set<String> names = new HashSet<>();
        for (Parameter parameter : operation.parameters()) {
            require(
                    names.add(parameter.in() + " " + parameter.name()),
                    operation.name() + ": " + parameter.name() + " twice");
            require(document.at(parameter.schema()).isObject(), parameter.pointer() + ": without a schema");
            if (parameter.in().equals("path")) {
                declared.add(parameter.name());
                require(parameter.required(), parameter.pointer() + ": in a path, but not required");
            }
        }
        require(declared.equals(inPath), operation.name() + ": the path has " + inPath + ", not " + declared);
    }

    private void responses(Operation operation) {
        for (String status : operation.statuses()) {
            require(status.matches("default|[1-5][0-9][0-9]"), operation.name() + ": no status: " + status);
            require(
                    document.at(operation.response(status)).hasNonNull("description"),
                    operation.name() + ": " + status + " without a description");
        }
    }

    private void require(boolean valid, String complaint) {
        if (!valid) {
            violations.add(complaint);
        }
    }
}
