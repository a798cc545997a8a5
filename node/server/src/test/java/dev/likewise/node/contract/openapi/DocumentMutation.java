package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A document with one small addition or omission.
 *
 * @param what the location and kind of the change
 * @param hint a string that occurs in the exchanges that concern that location
 * @param document the altered document
 */
public record DocumentMutation(String what, String hint, ApiDocument document) {
    private static final String SURPRISE = "surprise";
    private static final Pattern OPERATION = Pattern.compile("/paths/[^/]+/(get|put|post|patch|delete)");
    private static final Pattern PATH = Pattern.compile("/paths/[^/]+");
    /** Documented headers that may accompany any response. */
    private static final Set<String> ANYWHERE = Set.of("Vary", "Cache-Control");

    /** Returns all documents that lack one operation, parameter, status, header, media type or member. */
    public static List<DocumentMutation> omissions(ApiDocument document) {
        List<DocumentMutation> all = new ArrayList<>();
        walk("", document.root(), place -> {
            JsonNode node = document.root().at(place);
            for (int i = 0; node.isArray() && place.endsWith("/parameters") && i < node.size(); i++) {
                int index = i;
                all.add(of(document, place, String.valueOf(i), "", list -> ((ArrayNode) list).remove(index)));
            }
            ApiDocument.names(node).stream()
                    .filter(name -> isMissedWithout(document, place, name))
                    .forEach(name -> all.add(of(
                            document, place, name, hint(place, name), parent -> ((ObjectNode) parent).remove(name))));
        });
        return all;
    }

    private static boolean isMissedWithout(ApiDocument document, String place, String name) {
        if (place.endsWith("/responses") && !place.startsWith("/components")) {
            return name.matches("\\d+") && !document.defaultStatuses().contains(Integer.valueOf(name));
        }
        if (place.endsWith("/headers")) {
            return !place.equals("/components/headers") && !ANYWHERE.contains(name);
        }
        return place.endsWith("/properties")
                || place.endsWith("/content")
                || OPERATION.matcher(Pointers.down(place, name)).matches();
    }

    private static String hint(String place, String name) {
        return place.endsWith("/properties") ? "\"" + name + "\"" : "";
    }

    /** Returns all documents that have one extra operation, parameter, status, header, media type or member. */
    public static List<DocumentMutation> additions(ApiDocument document) {
        List<DocumentMutation> all = new ArrayList<>();
        walk("", document.root(), place -> {
            JsonNode node = document.root().at(place);
            if (place.endsWith("/parameters") && node.isArray()) {
                all.add(of(
                        document,
                        place,
                        SURPRISE,
                        "",
                        list -> ((ArrayNode) list)
                                .addObject()
                                .put("name", SURPRISE)
                                .put("in", "query")));
            }
            String name = surprise(place);
            if (node.isObject() && !name.isEmpty()) {
                all.add(of(
                        document,
                        place,
                        name,
                        "",
                        parent -> ((ObjectNode) parent)
                                .putObject(name)
                                .putObject("responses")
                                .putObject("200")));
            }
        });
        return all;
    }

    private static String surprise(String place) {
        if (place.startsWith("/components/headers") || place.equals("/components/responses")) {
            return "";
        }
        if (place.endsWith("/responses")) {
            return "299";
        }
        if (PATH.matcher(place).matches()) {
            return "trace";
        }
        boolean open = place.endsWith("/headers") || place.endsWith("/properties") || place.endsWith("/content");
        return open ? SURPRISE : "";
    }

    private static DocumentMutation of(
            ApiDocument document, String place, String name, String hint, Consumer<JsonNode> change) {
        return new DocumentMutation(Pointers.down(place, name), hint, document.with(place, change));
    }

    private static void walk(String place, JsonNode node, Consumer<String> visit) {
        visit.accept(place);
        ApiDocument.names(node).forEach(name -> walk(Pointers.down(place, name), node.get(name), visit));
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            walk(Pointers.down(place, String.valueOf(i)), node.get(i), visit);
        }
    }

    /** Returns whether an exchange may concern the altered location. */
    public boolean concerns(Exchange exchange) {
        if (what.startsWith("/paths/")) {
            return what.startsWith(Pointers.down("/paths", exchange.request().template()) + "/");
        }
        return exchange.response().body().contains(hint)
                || exchange.request().body().contains(hint);
    }

    @Override
    public String toString() {
        return what;
    }
}
