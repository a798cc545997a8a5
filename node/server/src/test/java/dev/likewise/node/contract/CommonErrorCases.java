package dev.likewise.node.contract;

import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Operation;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Generates the failures that are common to many operations. Each rule derives a case from the first successful case of
 * every operation to which it applies, so a status that many operations share is one line in {@link #RULES}.
 */
final class CommonErrorCases {
    private record Rule(String name, Predicate<Operation> where, UnaryOperator<ApiCase> how) {}

    private static final List<Rule> RULES = List.of(
            new Rule("with HEAD", op -> isGet(op) && !isSocket(op), call -> call.by("HEAD")),
            new Rule(
                    "with a bad token",
                    op -> !isAdmin(op),
                    call -> call.on(TestNodes::withTokens)
                            .with("Authorization", "Bearer none")
                            .rejected(401, "unauthorized")),
            new Rule(
                    "without the scope",
                    op -> op.usesSharedResponse(403, "Forbidden")
                            && !op.template().equals("/v1/me/adopt"),
                    call -> call.on(TestNodes::withTokens)
                            .with("Authorization", token("other"))
                            .rejected(403, "insufficient-scope")),
            new Rule(
                    "by a visitor",
                    op -> op.usesSharedResponse(403, "NeedsAccount") || op.usesSharedResponse(403, "CommentRejected"),
                    call -> call.on(TestNodes::withTokensAndVisitors)
                            .with("Authorization", "Bearer " + VisitorCases.TOKEN)
                            .rejected(403, "insufficient-scope")),
            new Rule(
                    "that the filter rejects",
                    op -> op.usesSharedResponse(403, "Filtered"),
                    call -> call.on(() -> TestNodes.withRejectingFilter(false)).rejected(403, "rejected-by-filter")),
            new Rule(
                    "whose feature is disabled",
                    op -> op.feature().isPresent(),
                    call -> call.on(TestNodes::withOnlyLikes).rejected(403, "feature-disabled")),
            new Rule(
                    "above the rate limit",
                    op -> !isAdmin(op),
                    call -> call.on(TestNodes::withTwoRequestsPerAddress)
                            .after(CommonErrorCases::calledBefore)
                            .rejected(429, "too-many-requests")),
            new Rule(
                    "above the user's rate limit",
                    op -> !isAdmin(op) && !isGet(op),
                    call -> call.on(TestNodes::withTwoRequestsPerUser)
                            .with("Authorization", token("other"))
                            .after(CommonErrorCases::calledBefore)
                            .rejected(429, "too-many-requests")),
            new Rule(
                    "without the admin port's token",
                    op -> isAdmin(op) && !op.isOpen(),
                    call -> call.on(TestNodes::withAdminToken).rejected(401, "unauthorized")),
            new Rule(
                    "from a foreign origin",
                    CommonErrorCases::isAdmin,
                    call -> call.with("Origin", "https://evil.example").rejected(403, "foreign-request")),
            new Rule(
                    "to an unknown path",
                    op -> true,
                    call -> call.to(call.call().target().replaceFirst("\\?|$", "/x/y?"))
                            .undocumented()
                            .rejected(404, "not-found")),
            new Rule(
                    "with an unsupported method",
                    op -> true,
                    call -> call.by("TRACE").undocumented().rejected(405, "method-not-allowed")),
            new Rule(
                    "that accepts only images",
                    Operation::hasContent,
                    call -> call.with("Accept", "image/png").rejected(406, "not-acceptable")),
            new Rule(
                    "with too large a body",
                    CommonErrorCases::takesJson,
                    call -> call.on(TestNodes::withSmallBodies)
                            .sendingJson(" ".repeat(3_000))
                            .rejected(413, "content-too-large")),
            new Rule(
                    "with an unsupported media type",
                    op -> !isGet(op),
                    call -> call.sending("text/plain", "x").rejected(415, "unsupported-media-type")),
            new Rule(
                    "with an unsupported content encoding",
                    CommonErrorCases::takesJson,
                    call -> call.with("Content-Encoding", "br").rejected(415, "unsupported-media-type")),
            new Rule(
                    "with an unsupported expectation",
                    op -> true,
                    call -> call.with("Expect", "wonders").rejected(417, "expectation-failed")),
            new Rule(
                    "that hits an internal error",
                    CommonErrorCases::reads,
                    call -> call.after(NodeFixtures::bug).rejected(500, "internal-error")),
            new Rule(
                    "while the store is unreadable",
                    CommonErrorCases::reads,
                    call -> call.after(NodeFixtures::unreadable).rejected(503, "not-readable")),
            new Rule(
                    "while the node is overloaded",
                    CommonErrorCases::taps,
                    call -> call.after(NodeFixtures::overloaded).rejected(503, "overloaded")),
            new Rule(
                    "whose register is full",
                    CommonErrorCases::taps,
                    call -> call.after(running -> running.node.registersFull = true)
                            .rejected(503, "register-full")),
            new Rule(
                    "while the body budget is exhausted",
                    CommonErrorCases::takesJson,
                    call -> call.on(TestNodes::withSmallBodyBudget)
                            .sendingJson(" ".repeat(300))
                            .rejected(503, "overloaded")));

    private CommonErrorCases() {}

    private static boolean isAdmin(Operation operation) {
        return operation.isAdmin();
    }

    private static boolean isGet(Operation operation) {
        return operation.method().equals("GET");
    }

    /** Returns whether the operation upgrades its connection to a WebSocket. */
    private static boolean isSocket(Operation operation) {
        return operation.statuses().contains("101");
    }

    private static boolean takesJson(Operation operation) {
        return operation.jsonBody().isPresent();
    }

    /** Returns whether a store failure can fail the operation. The 503 of /readyz has other causes. */
    private static boolean usesStore(Operation operation) {
        return operation.respondsWithMedia(503, "application/problem+json");
    }

    private static boolean reads(Operation operation) {
        return usesStore(operation)
                // A backup is read from its own files.
                && !operation.template().startsWith("/v1/admin/backups/")
                && (isGet(operation)
                        || List.of(
                                        "/v1/likes:lookup",
                                        "/v1/posts:warm",
                                        "/v1/changes",
                                        "/v1/export",
                                        "/v1/admin/users:export")
                                .contains(operation.template()));
    }

    private static boolean taps(Operation operation) {
        return usesStore(operation)
                && !reads(operation)
                && !isAdmin(operation)
                && !List.of("/v1/likes:batch", "/v1/views").contains(operation.template());
    }

    /** Sends the first requests from this address and user. */
    private static void calledBefore(RunningNode running) {
        running.get("/v1/me/likes", "Authorization", token("other"));
        running.get("/v1/me/likes", "Authorization", token("other"));
    }

    private static String token(String scope) {
        return "Bearer " + TestTokens.longLived("u1", scope);
    }

    /**
     * @param cases the handwritten cases; the first of each operation succeeds and uses all its parameters
     */
    static Stream<ApiCase> of(ApiDocument document, List<ApiCase> cases) {
        Map<String, ApiCase> firsts = ApiCases.firstByOperation(cases);
        return document.operations().stream()
                .filter(operation -> firsts.containsKey(operation.name()))
                .flatMap(operation -> of(operation, firsts.get(operation.name())));
    }

    private static Stream<ApiCase> of(Operation operation, ApiCase call) {
        return RULES.stream()
                .filter(rule -> rule.where().test(operation))
                .map(rule -> rule.how().apply(call.named("a call " + rule.name())));
    }
}
