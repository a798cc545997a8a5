package dev.likewise.node.contract;

import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Exchange;
import dev.likewise.node.testing.TestJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** All API cases: the handwritten ones, and those derived from the OpenAPI document. */
public final class ApiCases {
    private ApiCases() {}

    static Stream<ApiCase> inBothVersions(ApiDocument document) {
        return usual(document).filter(line -> !isSocket(line));
    }

    private static Stream<ApiCase> usual(ApiDocument document) {
        List<ApiCase> handwritten = handwritten().toList();
        return Stream.concat(handwritten.stream(), CommonErrorCases.of(document, handwritten));
    }

    /**
     * Returns the cases that depend only on a request's content, not on its transport, and those that HTTP/2 cannot
     * express.
     */
    static Stream<ApiCase> inOneVersion(ApiDocument document) {
        List<ApiCase> handwritten = handwritten().toList();
        return Stream.of(
                        ParameterBoundaryCases.of(document, handwritten),
                        BodyBoundaryCases.of(document, handwritten),
                        usual(document).filter(ApiCases::isSocket))
                .flatMap(cases -> cases);
    }

    private static boolean isSocket(ApiCase line) {
        return line.operation().endsWith(" /v1/live")
                || line.operation().endsWith(" /v1/admin/gateway")
                || line.call().headers().stream()
                        .anyMatch(field -> field.getKey().equals("Upgrade"));
    }

    /**
     * Returns the handwritten cases. The first case of each operation succeeds, as does the first that uses an input.
     */
    public static Stream<ApiCase> handwritten() {
        return Stream.of(
                        TapCases.all(),
                        VisitorCases.all(),
                        ReadCases.all(),
                        RelationCases.all(),
                        ViewerCases.all(),
                        CommentCases.all(),
                        AdminCases.all())
                .flatMap(cases -> cases);
    }

    /** Returns the first case of each operation, keyed by the operation's name. */
    public static Map<String, ApiCase> firstByOperation(List<ApiCase> cases) {
        Map<String, ApiCase> firstByOperation = new TreeMap<>();
        cases.forEach(line -> firstByOperation.putIfAbsent(line.operation(), line));
        return firstByOperation;
    }

    /** Returns the first successful case of the same operation that uses an input, or else the given case. */
    static ApiCase firstUsing(List<ApiCase> cases, ApiCase first, Predicate<ApiCase.Call> usesInput) {
        return cases.stream()
                .filter(line -> line.operation().equals(first.operation())
                        && line.outcome().problem().isEmpty()
                        && usesInput.test(line.call()))
                .findFirst()
                .orElse(first);
    }

    /** Describes the actual response if it differs from the expected one. */
    static Optional<String> mismatch(ApiCase line, Exchange exchange) {
        ApiCase.Outcome outcome = line.outcome();
        Exchange.RecordedResponse response = exchange.response();
        boolean same = response.status() == outcome.status()
                && "us".equals(response.headers().get("likewise-region"))
                && "us-1".equals(response.headers().get("likewise-node"))
                && response.headers().containsKey("date");
        if (same && !outcome.problem().isEmpty()) {
            Map<String, Object> problem = TestJson.object(response.body());
            same = problem.get("type").equals("/problems/" + outcome.problem())
                    && problem.get("status").equals((long) outcome.status())
                    && (outcome.field().isEmpty() || outcome.field().equals(problem.get("field")));
        }
        return same ? Optional.empty() : Optional.of(exchange + " (expected: " + outcome + "): " + response.body());
    }
}
