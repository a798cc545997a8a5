package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks requests against the document: every part of a request must be documented, and a request that the server
 * accepts must be valid according to the document.
 */
public final class RequestRules {
    private final ApiDocument document;
    private final StrictSchemas schemas;

    public RequestRules(ApiDocument document) {
        this.document = document;
        this.schemas = new StrictSchemas(document);
    }

    /** Returns the violations in a request. */
    public List<String> violations(Exchange exchange) {
        return document.operation(exchange.request().operation())
                .map(operation -> violations(operation, exchange))
                .orElse(List.of());
    }

    private List<String> violations(Operation operation, Exchange exchange) {
        List<String> violations = new ArrayList<>();
        List<SentParameter> sent = SentParameter.of(exchange.request());
        for (SentParameter each : sent) {
            if (operation.parameters().stream().noneMatch(each::is)) {
                violations.add(each.in() + " parameter " + each.name() + ": not in the document");
            }
        }
        if (exchange.isAccepted()) {
            for (Parameter parameter : operation.parameters()) {
                parameter(parameter, sent, violations);
            }
            body(operation, exchange.request(), violations);
        }
        return violations.stream().map(text -> exchange + ": " + text).toList();
    }

    private void parameter(Parameter parameter, List<SentParameter> sent, List<String> violations) {
        List<SentParameter> given =
                sent.stream().filter(each -> each.is(parameter)).toList();
        if (given.isEmpty() && parameter.required()) {
            violations.add(parameter.name() + ": required by the document, not by the server");
        }
        JsonNode schema = document.at(parameter.schema());
        for (SentParameter each : given) {
            boolean encoded =
                    !each.in().equals("header") && !schema.path("type").asText().equals("array");
            String text = encoded ? WireValues.decoded(each.text()) : each.text();
            schemas.violations(parameter.schema(), WireValues.parameter(schema, text))
                    .forEach(why -> violations.add(parameter.name() + ": accepted, but" + why));
        }
    }

    private void body(Operation operation, Exchange.Request request, List<String> violations) {
        Map<String, String> known = operation.bodies();
        if (request.body().isEmpty() || !operation.hasBody()) {
            if (operation.needsBody()) {
                violations.add("a body is required by the document, not by the server");
            }
            return;
        }
        String media = request.header("Content-Type").orElse("");
        String schema = known.get(media);
        if (schema == null) {
            violations.add("a body of '" + media + "': accepted, but not in the document");
            return;
        }
        try {
            for (JsonNode value : WireValues.body(media, request.body())) {
                schemas.violations(schema, value).forEach(why -> violations.add("the body was accepted, but" + why));
            }
        } catch (JsonProcessingException e) {
            violations.add("the body was accepted, but is not JSON");
        }
    }
}
