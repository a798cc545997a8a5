package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Operation;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawSocket;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls every route of the admin port with every kind of token. */
class RoleMatrixTest {
    private RunningNode running;
    private List<RouteSpec> routes;

    private static String token(Role role) {
        return "the-token-with-the-role-" + role.label();
    }

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(
                dir.resolve("credentials"),
                Role.ofCredentials().stream()
                        .map(role -> TestCredentials.line("a-" + role.label(), role.label(), token(role)))
                        .collect(Collectors.joining()));
        running = new RunningNode(TestSettings.with(
                TestSettings.auth(Optional.of(TestNodes.JWT), LikersVisibility.USERS, Optional.of(file))));
        routes = running.http.routes(Feature::adminRoutes).toList();
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private static String name(RouteSpec spec) {
        return spec.method() + " " + spec.template();
    }

    private static String path(RouteSpec spec) {
        return spec.template().replaceAll("[{}]", "");
    }

    /** Returns the status of a request that passes all checks before the route, except that of the token. */
    private int call(RouteSpec spec, Optional<String> token) {
        List<String> headers = new ArrayList<>();
        token.ifPresent(value -> headers.add("Authorization: Bearer " + value));
        if (spec.media() == Media.NONE) {
            headers.addAll(List.of(RawSocket.handshake()));
        }
        boolean hasBody = spec.body() != RouteSpec.BodyMode.IGNORED;
        if (hasBody) {
            Media media = spec.body() == RouteSpec.BodyMode.LINES ? Media.NDJSON : Media.JSON;
            headers.addAll(List.of("Content-Type: " + media.type(), "Content-Length: 2"));
        }
        try (RawClient client = running.rawAdmin()) {
            client.request(spec.method().name(), path(spec), headers.toArray(String[]::new));
            return client.send(hasBody ? "{}" : "").headResponse().status();
        }
    }

    private List<String> allowedWith(Optional<String> token, int statusOtherwise) {
        List<String> allowed = new ArrayList<>();
        for (RouteSpec spec : routes) {
            int status = call(spec, token);
            if (status == 401 || status == 403) {
                assertThat(status).as(name(spec)).isEqualTo(statusOtherwise);
            } else {
                allowed.add(name(spec));
            }
        }
        return allowed;
    }

    private List<String> declaredFor(Role... roles) {
        return routes.stream()
                .filter(spec -> spec.open() || Stream.of(roles).anyMatch(spec.roles()::contains))
                .map(RoleMatrixTest::name)
                .toList();
    }

    @Test
    void eachRoleReachesExactlyTheRoutesThatDeclareIt() {
        for (Role role : Role.ofCredentials()) {
            assertThat(allowedWith(Optional.of(token(role)), 403))
                    .as(role.label())
                    .isEqualTo(role == Role.ADMIN ? declaredFor(Role.values()) : declaredFor(role));
        }
    }

    @Test
    void strangersReachOnlyHealthChecksAndStaticFiles() {
        String forged = TestTokens.longLived("eve", "moderate") + "x";
        for (Optional<String> token :
                List.of(Optional.<String>empty(), Optional.of("a-token-that-nobody-has"), Optional.of(forged))) {
            assertThat(allowedWith(token, 401))
                    .contains("GET /healthz", "GET /readyz")
                    .allMatch(route ->
                            route.matches("GET /(healthz|readyz|v1/ping|openapi.yaml|moderation|console/.*)?"));
        }
    }

    @Test
    void theIdentityProviderGrantsOnlyTheFeed() {
        Map.of(
                        "admin operator metrics gateway moderator feed privacy users:act likes:batch inspect",
                                declaredFor(),
                        "moderate", declaredFor(),
                        "events:read", declaredFor(Role.FEED))
                .forEach((scopes, expected) -> assertThat(
                                allowedWith(Optional.of(TestTokens.longLived("ann", scopes)), 403))
                        .as(scopes)
                        .isEqualTo(expected));
    }

    @Test
    void prometheusAndGatewaysReachOneRouteEach() {
        assertThat(routes.stream().filter(spec -> spec.roles().contains(Role.METRICS)))
                .extracting(RouteSpec::template)
                .containsExactly("/metrics");
        assertThat(routes.stream().filter(spec -> spec.roles().contains(Role.GATEWAY)))
                .extracting(RouteSpec::template)
                .isSubsetOf("/v1/admin/gateway");
    }

    @Test
    void privacyOnlyErasesExportsOneUserAndFindsTheCells() {
        assertThat(allowedWith(Optional.of(token(Role.PRIVACY)), 403))
                .filteredOn(route -> !declaredFor().contains(route))
                .containsExactlyInAnyOrder(
                        "POST /v1/admin/erasures", "POST /v1/admin/users:export", "GET /v1/admin/cells");
    }

    @Test
    void theApiDocumentStatesTheRolesOfEachRoute() {
        Map<String, Operation> documented = ApiDocument.parse(
                        running.get("/openapi.yaml").body())
                .operations()
                .stream()
                .collect(Collectors.toMap(Operation::name, operation -> operation));

        for (RouteSpec spec : routes) {
            // A gateway has one route for all that only nodes offer.
            if (!spec.open() && !spec.template().contains("{what}")) {
                assertThat(documented.get(name(spec)).roles())
                        .as(name(spec))
                        .containsExactlyInAnyOrderElementsOf(
                                spec.roles().stream().map(Role::label).toList());
            }
        }
    }

    @Test
    void everyRouteThatAnOperatorCannotCallWritesToTheAuditLog() {
        try (CapturedLog log = new CapturedLog()) {
            for (RouteSpec spec : routes) {
                int status = call(spec, Optional.of(token(Role.ADMIN)));
                String entry = "[credential=\"a-admin\", client=\"127.0.0.1\", method=\"" + spec.method()
                        + "\", path=\"" + path(spec) + "\",";

                assertThat(log.lines())
                        .as(name(spec))
                        .filteredOn(line -> line.replaceAll("[{}]", "").startsWith("INFO audit completed " + entry))
                        .allMatch(line -> line.contains("status=\"" + status + "\""))
                        .hasSize(declaredFor(Role.OPERATOR).contains(name(spec)) ? 0 : 1);
            }
            log.assertContainsNoneOf(token(Role.ADMIN));
        }
    }
}
