package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Coverage;
import dev.likewise.node.contract.openapi.DocumentMutation;
import dev.likewise.node.contract.openapi.Exchange;
import dev.likewise.node.contract.openapi.Operation;
import dev.likewise.node.contract.openapi.RequestRules;
import dev.likewise.node.contract.openapi.ResponseRules;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.ops.console.ApiReference;
import dev.likewise.node.ops.console.Console;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the server agrees with the {@code openapi.yaml} that it serves. Every handwritten and derived request
 * conforms to the document in both versions of HTTP, and everything in the document is exercised.
 */
@Slow
class OpenApiTest {
    private static ApiDocument document;
    private static final List<Exchange> exchanges = new ArrayList<>();
    /** The responses that differ from what their case expects. */
    private static final List<String> mismatches = new ArrayList<>();

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void runAllCases(@TempDir Path dir) {
        try (RunningNode running = new RunningNode()) {
            document = ApiDocument.parse(running.get("/openapi.yaml").body());
        }
        ApiCases.inBothVersions(document)
                .forEach(line -> Stream.of(ApiDriver.values()).forEach(version -> run(line, version)));
        ApiCases.inOneVersion(document).forEach(line -> run(line, ApiDriver.HTTP_1_1));
        runWithACellDown(dir);
    }

    /** Only a gateway sends partial responses. */
    private static void runWithACellDown(Path dir) {
        try (TestCells cells = new TestCells(dir)) {
            cells.cell("a", "us");
            cells.cell("b", "us");
            Gateway gateway = cells.gateway("us");
            cells.get("b").stop("us");
            String user = TestCells.usersOf(gateway.map(), "a").findFirst().orElseThrow();
            String name = "with a cell down";
            Stream.of(
                            ApiCase.of(name, "POST", "/v1/posts/{post}/likes", "/v1/posts/p/likes"),
                            ApiCase.of(name, "GET", "/v1/posts/{post}/likes", "/v1/posts/p/likes"),
                            ApiCase.of(name, "GET", "/v1/likes", "/v1/likes?posts=p&with=relations,viewers"),
                            ApiCase.of(
                                    name, "PUT", "/v1/me/relations/{relation}/{target}", "/v1/me/relations/shares/p"),
                            ApiCase.of(name, "GET", "/v1/relations/{relation}/{target}", "/v1/relations/shares/p"))
                    .forEach(line ->
                            exchanges.add(ApiDriver.HTTP_1_1.run(line.with("X-User-Id", user), gateway.httpAddress())));
            for (String list : List.of("/v1/moderation/queue", "/v1/moderation/bans")) {
                exchanges.add(ApiDriver.HTTP_1_1.run(ApiCase.of(name, "GET", list, list), gateway.httpAddress()));
            }
        }
    }

    private static void run(ApiCase line, ApiDriver version) {
        Exchange exchange = version.run(line);
        exchanges.add(exchange);
        ApiCases.mismatch(line, exchange).ifPresent(mismatches::add);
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
    void everyCaseHasItsExpectedOutcome() {
        assertThat(mismatches).isEmpty();
    }

    @Test
    void acceptedRequestsAreDocumented() {
        RequestRules rules = new RequestRules(document);
        assertThat(exchanges.stream().flatMap(each -> rules.violations(each).stream()))
                .isEmpty();
    }

    @Test
    void responsesAreDocumented() {
        ResponseRules rules = new ResponseRules(document);
        assertThat(exchanges.stream().flatMap(each -> rules.violations(each).stream()))
                .isEmpty();
    }

    @Test
    void everythingDocumentedIsExercised() {
        Coverage coverage = new Coverage(document);
        exchanges.forEach(coverage::add);
        assertThat(coverage.missing()).isEmpty();
    }

    @Test
    void everyRouteIsInTheDocumentOnItsPort() throws IOException {
        try (RunningNode running = new RunningNode()) {
            Set<String> open = names(running.http.routes(Feature::routes).toList());
            open.removeAll(names(ApiReference.ROUTES));
            open.removeAll(names(Console.PUBLIC_RUNBOOKS));
            assertThat(documented(false)).isEqualTo(open);
            Set<String> admin = names(running.http.routes(Feature::adminRoutes).toList());
            admin.removeAll(names(Console.OPERATOR.routes()));
            admin.remove("GET /openapi.yaml");
            assertThat(documented(true)).isEqualTo(admin);
        }
    }

    @Test
    void problemTypesMatchTheDocumentation() throws IOException {
        List<String> slugs = Problems.types().stream()
                .map(type -> type.uri().replaceFirst("^/problems/", ""))
                .toList();
        String prose = Files.readString(Repository.ROOT.resolve("docs/reference/http-conventions.md"));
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
                .filter(operation -> operation.isAdmin() == admin || operation.isOnBothPorts())
                .map(Operation::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> names(List<RouteSpec> routes) {
        return routes.stream()
                .map(route -> route.method() + " " + route.template())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void allowedMethodsMatchTheDocument() {
        Map<String, Set<String>> methods = new TreeMap<>();
        Map<String, ApiCase> calls = new TreeMap<>();
        ApiCases.handwritten().forEach(line -> calls.putIfAbsent(line.call().template(), line));
        for (Operation operation : document.operations()) {
            Set<String> allowed = methods.computeIfAbsent(operation.template(), t -> new TreeSet<>(Set.of("OPTIONS")));
            allowed.addAll(operation.method().equals("GET") ? List.of("GET", "HEAD") : List.of(operation.method()));
        }
        methods.forEach((template, allowed) -> {
            Exchange exchange =
                    ApiDriver.HTTP_1_1.run(calls.get(template).by("OPTIONS").undocumented());
            assertThat(exchange.response().status()).isEqualTo(204);
            assertThat(Set.of(exchange.response().headers().get("allow").split(", ")))
                    .as(template)
                    .isEqualTo(allowed);
        });
    }

    /** Shows that the rules above fail if the document or the server has anything that the other lacks. */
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
            needed = http1.stream().filter(whole::add).toList();
            assertThat(whole.missing()).isEmpty();
        }

        @Test
        void omissionFromTheDocumentIsDetected() {
            List<DocumentMutation> unnoticed = DocumentMutation.omissions(document).parallelStream()
                    .filter(less -> {
                        ResponseRules responses = new ResponseRules(less.document());
                        RequestRules requests = new RequestRules(less.document());
                        return needed.stream()
                                .filter(less::concerns)
                                .allMatch(each -> responses.violations(each).isEmpty()
                                        && requests.violations(each).isEmpty());
                    })
                    .toList();
            assertThat(unnoticed).isEmpty();
        }

        @Test
        void additionToTheDocumentIsDetected() {
            List<DocumentMutation> unnoticed = DocumentMutation.additions(document).parallelStream()
                    .filter(more -> {
                        Coverage coverage = new Coverage(more.document());
                        needed.forEach(coverage::add);
                        return coverage.missing().isEmpty();
                    })
                    .toList();
            assertThat(unnoticed).isEmpty();
        }

        @Test
        void undocumentedResponseContentIsDetected() {
            ResponseRules rules = new ResponseRules(document);
            Map<String, Exchange> one = new HashMap<>();
            http1.forEach(each -> one.put(
                    each.request().method()
                            + each.request().template()
                            + each.response().status(),
                    each));
            for (Exchange exchange : one.values()) {
                for (Exchange more : exchange.withAdditions()) {
                    assertThat(rules.violations(more))
                            .as(more + more.response().body())
                            .isNotEmpty();
                }
            }
        }
    }
}
