package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that every status, media type, header and member of a response is documented. */
public final class ResponseRules {
    /** The pointer to the response for undocumented requests. */
    static final String UNDOCUMENTED = "/components/responses/Problem";

    /** Headers that any response may have. */
    private static final Set<String> USUAL = Set.of(
            "cache-control",
            "connection",
            "content-length",
            "content-type",
            "date",
            "likewise-node",
            "likewise-region",
            "transfer-encoding",
            "vary",
            "x-request-id");

    private final ApiDocument document;
    private final StrictSchemas schemas;

    public ResponseRules(ApiDocument document) {
        this.document = document;
        this.schemas = new StrictSchemas(document);
    }

    /** Returns the violations in a response. The response for an undocumented path must be a problem. */
    public List<String> violations(Exchange exchange) {
        List<String> violations = new ArrayList<>();
        Optional<Operation> operation = document.operation(exchange.request().operation());
        int status = exchange.response().status();
        if (operation.isEmpty() && !exchange.request().template().isEmpty()) {
            violations.add("the operation is not in the document");
        } else if (operation.isEmpty() && exchange.isAccepted()) {
            violations.add("succeeded, but is not in the document");
        } else {
            Optional<String> place = operation.isEmpty()
                    ? Optional.of(UNDOCUMENTED)
                    : operation.get().response(status);
            place.ifPresentOrElse(
                    found -> check(found, exchange, violations),
                    () -> violations.add("the status is not in the document"));
        }
        return violations.stream().map(text -> exchange + ": " + text).toList();
    }

    private void check(String place, Exchange exchange, List<String> violations) {
        headers(place, exchange.response(), violations);
        JsonNode content = document.root().at(Pointers.down(place, "content"));
        String media = exchange.response().media();
        if (content.isMissingNode() ? !media.isEmpty() : !content.has(media)) {
            violations.add("of type '" + media + "' (documented: " + ApiDocument.names(content) + ")");
        } else if (!media.isEmpty() && !exchange.isHead()) {
            body(document.schema(place, media), media, exchange.response().body(), violations);
        } else if (!exchange.response().body().isEmpty()) {
            violations.add("has a body");
        }
    }

    private void body(String schema, String media, String body, List<String> violations) {
        try {
            for (JsonNode value : WireValues.body(media, body)) {
                schemas.violations(schema, value).forEach(why -> violations.add(why + " in " + body));
            }
        } catch (JsonProcessingException e) {
            violations.add("not JSON: " + body);
        }
    }

    private void headers(String place, Exchange.RecordedResponse response, List<String> violations) {
        String all = Pointers.down(place, "headers");
        List<String> documented = ApiDocument.names(document.root().at(all));
        for (Map.Entry<String, String> field : response.headers().entrySet()) {
            Optional<String> known = documented.stream()
                    .filter(name -> name.toLowerCase(Locale.ROOT).equals(field.getKey()))
                    .findFirst();
            if (known.isPresent()) {
                String schema = Pointers.down(document.resolve(Pointers.down(all, known.get())), "schema");
                schemas.violations(schema, WireValues.parameter(document.at(schema), field.getValue()))
                        .forEach(why -> violations.add(field + why));
            } else if (!USUAL.contains(field.getKey())) {
                violations.add("header " + field.getKey() + ": not in the document");
            }
        }
        for (String name : documented) {
            boolean required =
                    document.at(Pointers.down(all, name)).path("required").asBoolean();
            if (required && response.header(name).isEmpty()) {
                violations.add("header " + name + ": missing");
            }
        }
    }
}
