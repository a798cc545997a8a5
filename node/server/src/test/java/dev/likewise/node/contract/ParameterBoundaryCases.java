package dev.likewise.node.contract;

import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Bounds;
import dev.likewise.node.contract.openapi.Operation;
import dev.likewise.node.contract.openapi.Parameter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Generates requests with one parameter at its documented bounds or just beyond them. The server must accept the
 * former, and reject the latter and name the parameter, which shows that it reads every parameter and enforces exactly
 * the documented bounds.
 */
final class ParameterBoundaryCases {
    private static final String SESSION = "Likewise-Session";
    /** Invalid values that cannot be derived from the bounds of a schema. */
    private static final Map<String, String> INVALID = Map.ofEntries(
            Map.entry("query reaction", "unknown"),
            Map.entry("path post", "%00"),
            Map.entry("path user", "%01"),
            Map.entry("path id", "x"),
            Map.entry("path reaction", "x"),
            Map.entry("query cursor", "x"),
            Map.entry("query file", "%00"),
            Map.entry("query not_before", "x"),
            Map.entry("query after", "x"),
            Map.entry("query users", "x"),
            Map.entry("query slice", "x"),
            Map.entry("header Idempotency-Key", "k".repeat(129)),
            Map.entry("header Likewise-Tap-Time", "0"),
            Map.entry("header Likewise-Tap-Before", "0"),
            Map.entry("header " + SESSION, "AAAA"),
            Map.entry("path relation", "Shares"));
    /** These parameters have no invalid value, or the server ignores one. The handwritten cases cover their effects. */
    private static final List<String> NEVER_INVALID = List.of(
            "header Prefer",
            "header Sec-Fetch-Site",
            "header If-None-Match",
            "header Last-Event-ID",
            "query cell",
            "path cell",
            "path peer",
            "path audit",
            "path backup");

    private final Bounds bounds;

    private ParameterBoundaryCases(ApiDocument document) {
        this.bounds = new Bounds(document);
    }

    /**
     * @param cases the handwritten cases; the first of each operation succeeds
     */
    static Stream<ApiCase> of(ApiDocument document, List<ApiCase> cases) {
        Map<String, ApiCase> firsts = ApiCases.firstByOperation(cases);
        ParameterBoundaryCases wrong = new ParameterBoundaryCases(document);
        return document.operations().stream()
                .filter(operation -> firsts.containsKey(operation.name()))
                .flatMap(operation -> wrong.of(operation, firsts.get(operation.name()), cases));
    }

    private Stream<ApiCase> of(Operation operation, ApiCase first, List<ApiCase> handwritten) {
        List<ApiCase> cases = new ArrayList<>();
        for (Parameter parameter : operation.parameters()) {
            ApiCase call = ApiCases.firstUsing(
                    handwritten,
                    first,
                    sent -> !parameter.in().equals("query")
                            || sent.target().matches(".*[?&]" + parameter.name() + "=.*"));
            wrong(parameter)
                    .forEach((why, value) -> cases.add(
                            rejected(parameter, set(call.named(parameter.name() + ": " + why), parameter, value))));
            bounds.at(parameter)
                    .forEach((why, value) ->
                            cases.add(set(call.named(parameter.name() + ": " + why), parameter, value)));
        }
        return cases.stream();
    }

    private Map<String, String> wrong(Parameter parameter) {
        String name = parameter.in() + " " + parameter.name();
        Map<String, String> values = new LinkedHashMap<>(bounds.beyond(parameter));
        if (INVALID.containsKey(name)) {
            values.put("wrong", INVALID.get(name));
        }
        if (values.isEmpty() && !NEVER_INVALID.contains(name)) {
            throw new AssertionError(name + ": no value is known that the server rejects");
        }
        return values;
    }

    private static ApiCase rejected(Parameter parameter, ApiCase call) {
        return parameter.name().equals(SESSION)
                ? call.rejected(400, "damaged-session")
                : call.rejectedFor(parameter.name());
    }

    private static ApiCase set(ApiCase call, Parameter parameter, String value) {
        String target = call.call().target();
        return switch (parameter.in()) {
            case "header" -> call.with(parameter.name(), value);
            case "query" -> call.to(target.replaceFirst("([?&]" + parameter.name() + "=)[^&]*", "$1" + value));
            default -> call.to(inPath(call.call().template(), target, "{" + parameter.name() + "}", value));
        };
    }

    private static String inPath(String template, String target, String name, String value) {
        String[] segments = target.split("/", -1);
        int at = List.of(template.split("/", -1)).indexOf(name);
        String query = segments[at].replaceFirst("^[^?]*", "");
        segments[at] = value + query;
        return String.join("/", segments);
    }
}
