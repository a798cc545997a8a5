package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One method on one path of a document. */
public final class Operation {
    private final ApiDocument document;
    private final String template;
    private final String method;
    private final String pointer;

    Operation(ApiDocument document, String template, String method) {
        this.document = document;
        this.template = template;
        this.method = method.toUpperCase(Locale.ROOT);
        this.pointer = Pointers.down("/paths", template, method);
    }

    /** Returns the name, such as {@code GET /v1/likes}. */
    public String name() {
        return method + " " + template;
    }

    /** Returns the method in upper case. */
    public String method() {
        return method;
    }

    /** The path, with names in braces. */
    public String template() {
        return template;
    }

    /** Returns whether the operation has this tag. */
    public boolean isTagged(String tag) {
        return node().path("tags").valueStream().anyMatch(each -> each.asText().equals(tag));
    }

    /** Returns whether the admin port serves the operation instead of the public port. */
    public boolean isAdmin() {
        return node().path("tags").path(0).asText().startsWith("Admin: ");
    }

    /** This is an extension and not a second tag, because generators emit an operation once for each tag. */
    public boolean isOnBothPorts() {
        return node().path("x-also-on-admin-port").asBoolean();
    }

    /** Returns the name that the setting {@code features} must list, unless the operation is always available. */
    public Optional<String> feature() {
        return Optional.ofNullable(node().path("x-feature").textValue());
    }

    /** Returns whether the operation accepts a request without a token even under {@code private-reads}. */
    public boolean isExemptFromPrivateReads() {
        return node().path("x-exempt-from-private-reads").asBoolean();
    }

    /** Returns whether the operation never requires authentication. */
    public boolean isOpen() {
        return node().has("security") && node().get("security").isEmpty();
    }

    /** Returns the roles that may call the operation on the admin port. */
    public List<String> roles() {
        return node().path("security")
                .valueStream()
                .flatMap(way -> way.path("adminToken").valueStream())
                .map(JsonNode::asText)
                .toList();
    }

    JsonNode node() {
        return document.root().at(pointer);
    }

    /** Returns the parameters of the operation and of its path. */
    public List<Parameter> parameters() {
        List<Parameter> all = new ArrayList<>();
        for (String place : List.of(Pointers.down("/paths", template), pointer)) {
            JsonNode list = document.root().at(place).path("parameters");
            for (int i = 0; i < list.size(); i++) {
                String at = document.resolve(Pointers.down(place, "parameters", String.valueOf(i)));
                JsonNode described = document.at(at);
                all.add(new Parameter(
                        described.path("name").asText(),
                        described.path("in").asText(),
                        described.path("required").asBoolean(),
                        at));
            }
        }
        return all;
    }

    /** The schemas of the body by media type; none if it takes no body. */
    Map<String, String> bodies() {
        return content(document.resolve(Pointers.down(pointer, "requestBody")));
    }

    /** Returns the pointer to the schema of the request body, if that is JSON. */
    public Optional<String> jsonBody() {
        return Optional.ofNullable(bodies().get("application/json")).map(document::resolve);
    }

    boolean needsBody() {
        return document.at(Pointers.down(pointer, "requestBody"))
                .path("required")
                .asBoolean();
    }

    /** Returns whether the operation has a request body, required or not. */
    boolean hasBody() {
        return !document.at(Pointers.down(pointer, "requestBody")).isMissingNode();
    }

    /** Returns the listed statuses, including {@code default}. */
    public List<String> statuses() {
        return ApiDocument.names(node().path("responses"));
    }

    /** Returns whether a listed status has this media type. */
    public boolean respondsWithMedia(int status, String media) {
        String listed = String.valueOf(status);
        return statuses().contains(listed) && content(response(listed)).containsKey(media);
    }

    /** Returns whether a listed status refers to the shared response with this name. */
    public boolean usesSharedResponse(int status, String name) {
        return response(String.valueOf(status)).equals("/components/responses/" + name);
    }

    /** Returns whether responses other than problems have a body. */
    public boolean hasContent() {
        return statuses().stream()
                .filter(status -> status.startsWith("2"))
                .anyMatch(status -> !content(response(status)).isEmpty());
    }

    /** Returns the pointer to the response for a status, possibly {@code default}; empty if it is undocumented. */
    Optional<String> response(int status) {
        List<String> documented = statuses();
        if (documented.contains(String.valueOf(status))) {
            return Optional.of(response(String.valueOf(status)));
        }
        boolean covered =
                documented.contains("default") && document.defaultStatuses().contains(status);
        return covered ? Optional.of(response("default")) : Optional.empty();
    }

    /** Returns the pointer to the response for a listed status. */
    String response(String status) {
        return document.resolve(Pointers.down(pointer, "responses", status));
    }

    /** Returns the schemas of a request body or a response, keyed by media type. */
    Map<String, String> content(String place) {
        Map<String, String> schemas = new TreeMap<>();
        ApiDocument.names(document.root().at(Pointers.down(place, "content")))
                .forEach(media -> schemas.put(media, document.schema(place, media)));
        return schemas;
    }
}
