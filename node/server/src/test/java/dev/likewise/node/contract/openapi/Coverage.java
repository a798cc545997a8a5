package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Tracks whether every documented status, media type, header, member and parameter was exercised. */
public final class Coverage {
    private final ApiDocument document;
    private final Set<String> seen = new TreeSet<>();
    private final SchemaMembers responded;
    private final SchemaMembers asked;

    public Coverage(ApiDocument document) {
        this.document = document;
        this.responded = new SchemaMembers(document);
        this.asked = new SchemaMembers(document);
    }

    /** Records a conforming exchange, and returns whether it covered something new. */
    public boolean add(Exchange exchange) {
        int before = covered();
        Optional<Operation> operation = document.operation(exchange.request().operation());
        if (operation.isEmpty()) {
            addHeaders(ResponseRules.UNDOCUMENTED, exchange.response());
        } else {
            addResponse(operation.get(), exchange);
            if (exchange.isAccepted()) {
                addRequest(operation.get(), exchange.request());
            }
        }
        return covered() > before;
    }

    private int covered() {
        return seen.size() + responded.found().size() + asked.found().size();
    }

    private void addResponse(Operation operation, Exchange exchange) {
        Exchange.RecordedResponse response = exchange.response();
        String status = String.valueOf(response.status());
        String listed = operation.statuses().contains(status) ? status : "default";
        String place = operation.response(listed);
        seen.add(status(operation, listed));
        addHeaders(place, response);
        if (!exchange.isHead()) {
            addBody(responded, operation.content(place), response.media(), response.body());
        }
    }

    private void addHeaders(String place, Exchange.RecordedResponse response) {
        ApiDocument.names(document.root().at(Pointers.down(place, "headers"))).stream()
                .filter(name -> !response.header(name).isEmpty())
                .forEach(name -> seen.add(Pointers.down(place, "headers", name)));
    }

    private void addRequest(Operation operation, Exchange.Request request) {
        List<SentParameter> sent = SentParameter.of(request);
        operation.parameters().stream()
                .filter(parameter -> sent.stream().anyMatch(each -> each.is(parameter)))
                .forEach(parameter -> seen.add(used(operation, parameter)));
        addBody(asked, operation.bodies(), request.header("Content-Type").orElse(""), request.body());
    }

    private void addBody(SchemaMembers members, Map<String, String> schemas, String media, String body) {
        if (schemas.containsKey(media)) {
            seen.add(schemas.get(media));
            try {
                for (JsonNode value : WireValues.body(media, body)) {
                    members.seen(schemas.get(media), value);
                }
            } catch (JsonProcessingException e) {
                throw new AssertionError(body, e);
            }
        }
    }

    /** Returns what was never exercised. */
    public Set<String> missing() {
        Set<String> documented = new TreeSet<>();
        SchemaMembers responses = new SchemaMembers(document);
        SchemaMembers bodies = new SchemaMembers(document);
        for (Operation operation : document.operations()) {
            operation.parameters().forEach(parameter -> documented.add(used(operation, parameter)));
            operation.bodies().values().forEach(schema -> {
                documented.add(schema);
                bodies.documented(schema);
            });
            for (String status : operation.statuses()) {
                documented.add(status(operation, status));
                String place = operation.response(status);
                ApiDocument.names(document.root().at(Pointers.down(place, "headers")))
                        .forEach(name -> documented.add(Pointers.down(place, "headers", name)));
                operation.content(place).values().forEach(schema -> {
                    documented.add(schema);
                    responses.documented(schema);
                });
            }
        }
        documented.removeAll(seen);
        documented.addAll(without("response member ", responses, responded));
        documented.addAll(without("request member ", bodies, asked));
        return documented;
    }

    private static Set<String> without(String what, SchemaMembers documented, SchemaMembers seen) {
        Set<String> missing = new TreeSet<>();
        documented.found().stream()
                .filter(member -> !seen.found().contains(member))
                .forEach(member -> missing.add(what + member));
        return missing;
    }

    private static String status(Operation operation, String status) {
        return operation.name() + " responds with " + status;
    }

    private static String used(Operation operation, Parameter parameter) {
        return operation.name() + " accepts " + parameter.in() + " " + parameter.name();
    }
}
