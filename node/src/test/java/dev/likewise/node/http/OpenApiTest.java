package dev.likewise.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.http.openapi.Alteration;
import dev.likewise.node.http.openapi.AnswerRules;
import dev.likewise.node.http.openapi.ApiDocument;
import dev.likewise.node.http.openapi.Coverage;
import dev.likewise.node.http.openapi.DocumentRules;
import dev.likewise.node.http.openapi.Exchange;
import dev.likewise.node.http.openapi.Operation;
import dev.likewise.node.http.openapi.RequestRules;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The server and {@code openapi.yaml}, as it is served, say the same: every call that the cases and the document make, in both
 * versions of HTTP, keeps to the document, and everything in the document was met.
 */
@Slow
class OpenApiTest {
    private static ApiDocument document;
    private static final List<Exchange> exchanges = new ArrayList<>();
    /** The responses that differ from what their case expects. */
    private static final List<String> mistakes = new ArrayList<>();

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void driveTheServer() {
        try (RunningNode running = new RunningNode()) {
            document = ApiDocument.parse(running.get("/openapi.yaml").body());
        }
        ApiCases.inBothVersions(document)
                .forEach(line -> Stream.of(ApiDriver.values()).forEach(version -> run(line, version)));
        ApiCases.inOneVersion(document).forEach(line -> run(line, ApiDriver.HTTP_1_1));
    }

    private static void run(ApiCase line, ApiDriver version) {
        Exchange exchange = version.run(line);
        exchanges.add(exchange);
        ApiCases.mistake(line, exchange).ifPresent(mistakes::add);
    }

    @Test
    void bothPortsServeTheDocument() {
        try (RunningNode running = new RunningNode()) {
            var open = running.get("/openapi.yaml");
            var admin = running.call("GET", running.adminUri("/openapi.yaml"), "");

            assertThat(admin.statusCode()).isEqualTo(200);
            assertThat(admin.headers().firstValue("Content-Type")).hasValue("application/yaml");
            assertThat(admin.body()).isEqualTo(open.body());
        }
    }

    @Test
    void theDocumentIsSound() {
        assertThat(new DocumentRules(document).complaints()).isEmpty();
    }

    @Test
    void everyCallComesOutAsItShould() {
        assertThat(mistakes).isEmpty();
    }

    @Test
    void whatTheServerTakesIsInTheDocument() {
        RequestRules rules = new RequestRules(document);
        assertThat(exchanges.stream().flatMap(each -> rules.complaints(each).stream()))
                .isEmpty();
    }

    @Test
    void whatTheServerSaysIsInTheDocument() {
        AnswerRules rules = new AnswerRules(document);
        assertThat(exchanges.stream().flatMap(each -> rules.complaints(each).stream()))
                .isEmpty();
    }

    @Test
    void whatIsInTheDocumentComes() {
        Coverage coverage = new Coverage(document);
        exchanges.forEach(coverage::note);
        assertThat(coverage.missing()).isEmpty();
    }

    @Test
    void everyRouteIsInTheDocumentOnItsPort() throws IOException {
        try (RunningNode running = new RunningNode()) {
            assertThat(documented(false)).isEqualTo(names(running.http.publicRoutes(TestSettings.usual(), Cors.NONE)));
            Set<String> admin = names(running.http.role().adminRoutes());
            admin.removeAll(names(Console.OPERATOR.routes()));
            admin.remove("GET /openapi.yaml");
            assertThat(documented(true)).isEqualTo(admin);
        }
    }

    @Test
    void theListOfProblemsIsTheOneInTheDocuments() throws IOException {
        List<String> slugs =
                Arrays.stream(ProblemType.values()).map(ProblemType::slug).toList();
        String prose = Files.readString(Path.of(System.getProperty("likewise.root"), "docs", "http-api.md"));
        List<String> inProse = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| \\d{3} \\|")
                .matcher(prose)
                .results()
                .map(match -> match.group(1))
                .toList();
        List<String> inDocument = document.at("/components/schemas/Problem/properties/type/enum")
                .valueStream()
                .map(type -> type.asText().replaceFirst("^/problems/", ""))
                .toList();

        assertThat(inDocument).isEqualTo(slugs);
        assertThat(inProse).isEqualTo(slugs);
    }

    private static Set<String> documented(boolean admin) {
        return document.operations().stream()
                .filter(operation -> operation.isTagged("admin") == admin || operation.isOnBothPorts())
                .map(Operation::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> names(List<RouteSpec> routes) {
        return routes.stream()
                .map(route -> route.method() + " " + route.template())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void whatCanBeDoneAtAPathIsWhatTheDocumentHas() {
        Map<String, Set<String>> methods = new TreeMap<>();
        Map<String, ApiCase> calls = new TreeMap<>();
        ApiCases.byHand().forEach(line -> calls.putIfAbsent(line.call().template(), line));
        for (Operation operation : document.operations()) {
            Set<String> allowed = methods.computeIfAbsent(operation.template(), t -> new TreeSet<>(Set.of("OPTIONS")));
            allowed.addAll(operation.method().equals("GET") ? List.of("GET", "HEAD") : List.of(operation.method()));
        }
        methods.forEach((template, allowed) -> {
            Exchange exchange =
                    ApiDriver.HTTP_1_1.run(calls.get(template).by("OPTIONS").undocumented());
            assertThat(exchange.answer().status()).isEqualTo(204);
            assertThat(Set.of(exchange.answer().headers().get("allow").split(", ")))
                    .as(template)
                    .isEqualTo(allowed);
        });
    }

    /** The rules above fail if the document or the server says less or more than the other. */
    @Nested
    class Mutations {
        private final List<Exchange> http1 = exchanges.stream()
                .filter(exchange -> exchange.name().endsWith("HTTP_1_1"))
                .toList();
        /** A few exchanges that cover the whole document. Each of the many altered documents is checked against these. */
        private List<Exchange> needed;

        @BeforeEach
        void selectExchanges() {
            Coverage whole = new Coverage(document);
            needed = http1.stream().filter(whole::note).toList();
            assertThat(whole.missing()).isEmpty();
        }

        @Test
        void aDocumentThatSaysLessIsFoundOut() {
            List<Alteration> unnoticed = Alteration.less(document).parallelStream()
                    .filter(less -> {
                        AnswerRules answers = new AnswerRules(less.document());
                        RequestRules requests = new RequestRules(less.document());
                        return needed.stream()
                                .filter(less::concerns)
                                .allMatch(each -> answers.complaints(each).isEmpty()
                                        && requests.complaints(each).isEmpty());
                    })
                    .toList();
            assertThat(unnoticed).isEmpty();
        }

        @Test
        void aDocumentThatSaysMoreIsFoundOut() {
            List<Alteration> unnoticed = Alteration.more(document).parallelStream()
                    .filter(more -> {
                        Coverage coverage = new Coverage(more.document());
                        needed.forEach(coverage::note);
                        return coverage.missing().isEmpty();
                    })
                    .toList();
            assertThat(unnoticed).isEmpty();
        }

        @Test
        void aServerThatSaysMoreIsFoundOut() {
            AnswerRules rules = new AnswerRules(document);
            Map<String, Exchange> one = new HashMap<>();
            http1.forEach(each -> one.put(
                    each.request().method()
                            + each.request().template()
                            + each.answer().status(),
                    each));
            for (Exchange exchange : one.values()) {
                for (Exchange more : exchange.withMore()) {
                    assertThat(rules.complaints(more))
                            .as(more + more.answer().body())
                            .isNotEmpty();
                }
            }
        }
    }
}
