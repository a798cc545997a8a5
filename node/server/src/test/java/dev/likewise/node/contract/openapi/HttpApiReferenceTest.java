package dev.likewise.node.contract.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.testkit.GeneratedDocs;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the endpoint tables of {@code docs/reference/http-api.md} from the OpenAPI document. */
class HttpApiReferenceTest {
    private static final Pattern SCOPE = Pattern.compile("Requires\\s+the\\s+scope\\s+(`[^`]+`)");

    @Test
    void endpointsAreCurrent() throws IOException {
        ApiDocument document = ApiDocument.fromSource();

        GeneratedDocs.assertSection(
                "reference/http-api.md",
                "openapi.yaml",
                document.root()
                        .path("tags")
                        .valueStream()
                        .map(tag -> section(document, tag))
                        .collect(Collectors.joining("\n\n")));
    }

    private static String section(ApiDocument document, JsonNode tag) {
        String name = tag.path("name").asText();
        String description = tag.path("description").asText();
        String rows = document.operations().stream()
                .filter(operation -> operation.isTagged(name))
                .map(operation -> row(operation, description))
                .collect(Collectors.joining("\n"));
        return "## %s\n\n%s\n\n| Endpoint | Description |\n|---|---|\n%s".formatted(name, description, rows);
    }

    private static String row(Operation operation, String introduction) {
        String feature = operation
                .feature()
                .filter(name -> !introduction.contains("Needs the feature `" + name + "`"))
                .map(name -> " (feature `" + name + "`)")
                .orElse("");
        String scope = SCOPE.matcher(operation.node().path("description").asText())
                .results()
                .map(found -> " (scope " + found.group(1) + ")")
                .collect(Collectors.joining());
        return "| `%s` | %s%s%s%s |"
                .formatted(
                        operation.name(),
                        operation.node().path("summary").asText(),
                        feature,
                        scope,
                        operation.isOnBothPorts() ? "; also on the admin port" : "");
    }
}
