package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.ShedReason;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.feature.sample.SampleRoutesTest;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code auth jwt} and the admin port's token, through real sockets. */
public class BearerTokenTest {
    private static final String COUNT = "/v1/posts/p1/likes";
    private static final String ADMIN_TOKEN = "open-sesame-please";

    private static final String MUTATIONS =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.=+/,; \"{}\u00FF";

    @TempDir
    static Path dir;

    private RunningNode running;

    @BeforeEach
    void start() throws IOException {
        running = new RunningNode(TestSettings.with(settings(LikersVisibility.USERS)));
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private static AuthSettings settings(LikersVisibility likers) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        Path admin = Files.writeString(dir.resolve("admin"), TestCredentials.line("ops", "admin", ADMIN_TOKEN));
        return TestSettings.auth(
                Optional.of(TestSettings.jwt(Optional.of(secret), Optional.empty())), likers, Optional.of(admin));
    }

    private void restart(AuthSettings settings) {
        running.close();
        running = new RunningNode(TestSettings.with(settings));
    }

    private static String[] bearer(String user, String scope) {
        return new String[] {"Authorization", "Bearer " + TestTokens.longLived(user, scope)};
    }

    private static void assertProblem(HttpResponse<String> response, int status, String slug, String challenge) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(TestJson.at(response.body(), "type")).isEqualTo("/problems/" + slug);
        assertThat(response.headers().allValues("WWW-Authenticate")).containsExactly(challenge);
        assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store");
    }

    private static void assertRejected(HttpResponse<String> response, String reason) {
        assertProblem(
                response, 401, "unauthorized", "Bearer error=\"invalid_token\", error_description=\"" + reason + "\"");
    }

    @Test
    void theSubjectOfATokenIsTheUser() {
        HttpResponse<String> first = running.call("POST", running.uri(COUNT), "", bearer("u1", ""));
        HttpResponse<String> again = running.call("POST", running.uri(COUNT), "", bearer("u1", ""));

        assertThat(first.statusCode()).isEqualTo(201);
        assertThat(TestJson.at(first.body(), "user")).isEqualTo("u1");
        assertThat(again.statusCode()).isEqualTo(200);
        assertThat(TestJson.at(running.get(COUNT, bearer("u1", "")).body(), "liked"))
                .isEqualTo(true);
        assertThat(TestJson.at(running.get(COUNT, bearer("u2", "")).body(), "liked"))
                .isEqualTo(false);
    }

    @Test
    void schemeIsCaseInsensitive() {
        assertThat(running.get(COUNT, "Authorization", "bEARER " + TestTokens.longLived("u1", ""))
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void identityClaimedWithoutATokenIsIgnored() {
        assertProblem(running.like("p1", "u1"), 401, "unauthorized", "Bearer");
        assertProblem(running.call("POST", running.uri(COUNT), "", "X-User-Id", "u1"), 401, "unauthorized", "Bearer");
        assertThat(TestJson.object(
                        running.get(COUNT + "?user=u1", "X-User-Id", "u1").body()))
                .doesNotContainKey("liked");
    }

    @Test
    void namingAnotherUserRequiresTheScopeToAct() {
        String challenge = "Bearer error=\"insufficient_scope\", scope=\"users:act\"";
        String[] withHeader = {"X-User-Id", "u2", "Authorization", "Bearer " + TestTokens.longLived("u1", "likes:batch")
        };

        assertProblem(likeAs("u2", bearer("u1", "")), 403, "insufficient-scope", challenge);
        assertProblem(running.call("POST", running.uri(COUNT), "", withHeader), 403, "insufficient-scope", challenge);
        assertThat(TestJson.at(running.get(COUNT).body(), "count")).hasToString("0");
        assertThat(likeAs("u1", bearer("u1", "")).statusCode()).isEqualTo(201);
    }

    @Test
    void backEndActsForTheNamedUser() {
        assertThat(TestJson.at(likeAs("u2", bearer("shop", "users:act")).body(), "user"))
                .isEqualTo("u2");
        assertThat(TestJson.at(running.get(COUNT, bearer("u2", "")).body(), "liked"))
                .isEqualTo(true);
        assertThat(TestJson.at(running.get(COUNT, bearer("shop", "users:act")).body(), "liked"))
                .isEqualTo(false);
        assertThat(likeAs("~visitor:abc", bearer("shop", "users:act")).statusCode())
                .isEqualTo(400);
    }

    @Test
    void userDoesNotGainTheScopesOfTheBackEnd() {
        String[] shop = bearer("shop", "users:act moderate");

        assertThat(running.get("/v1/moderation/queue", shop).statusCode()).isEqualTo(200);
        assertThat(running.get("/v1/moderation/queue?user=u2", shop).statusCode())
                .isEqualTo(403);
    }

    private HttpResponse<String> likeAs(String user, String[] bearer) {
        return running.call("POST", running.uri(COUNT + "?user=" + user), "", bearer);
    }

    @Test
    void publicRoutesNeedNoTokenButRejectAnInvalidOne() {
        for (String path : List.of(COUNT, "/v1/likes?posts=p1", "/v1/regions", "/v1/ping", "/openapi.yaml")) {
            assertThat(running.get(path).statusCode()).as(path).isIn(200, 204);
            assertRejected(
                    running.get(path, "Authorization", "Bearer YQ.YQ.YQ"),
                    "the header of the token cannot be read, or its alg is not a signature");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Basic dTE6cHc=",
                "Bearer",
                "Bearer ",
                "Bearer  a.b.c",
                "Token x",
                "Bearer a.b.c, Bearer a.b.c",
                "Bearer\ta.b.c",
                "",
                "eyJhbGciOiJub25lIn0.e30."
            })
    void malformedTokenIsRejected(String header) {
        try (RawClient client = running.raw()) {
            client.send("GET " + COUNT + " HTTP/1.1\r\nHost: a\r\nAuthorization: " + header + "\r\n\r\n");

            assertThat(client.response().status()).isEqualTo(401);
        }
        assertThat(running.get(COUNT, bearer("u1", "")).statusCode()).isEqualTo(200);
    }

    @Test
    void duplicateTokenIsRejected() {
        String token = "Bearer " + TestTokens.longLived("u1", "");

        assertRejected(running.get(COUNT, "Authorization", token, "Authorization", token), "given more than once");
    }

    @Test
    void oversizedTokenIsRejected() {
        assertRejected(
                running.get(COUNT, "Authorization", "Bearer " + "a".repeat(24_577)),
                "the token is longer than 24576 characters; issue it with fewer groups or roles");
        assertThat(running.get(COUNT, bearer("u1", "s".repeat(5_000))).statusCode())
                .isEqualTo(200);
    }

    @Test
    void expiredTokenIsRejectedForReadsAndTaps() {
        String[] expired = {"Authorization", "Bearer " + TestTokens.hs256(expired())};

        assertRejected(running.get(COUNT, expired), "the token has expired (claim exp)");
        assertRejected(running.call("POST", running.uri(COUNT), "", expired), "the token has expired (claim exp)");
        assertThat(running.node.register("p1", "u1").present()).isFalse();
    }

    /** A new key may reach the issuer before it reaches all nodes. The client then keeps the tap and retries it. */
    @Test
    void onlyTokensThatMayBecomeValidAreRetryable() {
        String token = TestTokens.longLived("u1", "");
        String ofAnotherKey = token.substring(0, token.lastIndexOf('.') + 1) + "A".repeat(43);

        for (int time = 0; time < 2; time++) {
            HttpResponse<String> response = running.get(COUNT, "Authorization", "Bearer " + ofAnotherKey);
            assertRejected(response, "the signature is invalid");
            assertThat(response.headers().firstValue("Retry-After")).hasValue("5");
        }
        assertThat(running.get(COUNT, "Authorization", "Bearer " + TestTokens.hs256(expired()))
                        .headers()
                        .firstValue("Retry-After"))
                .isEmpty();
    }

    private static Map<String, Object> expired() {
        Map<String, Object> claims = TestTokens.claims("u1");
        claims.put("exp", 1_000_000_000L);
        return claims;
    }

    @ParameterizedTest
    @CsvSource({"/v1/posts/p1/vector,inspect", "/v1/posts/p1/likers/u1,inspect"})
    void someRoutesNeedAScope(String path, String scope) {
        assertProblem(running.get(path), 401, "unauthorized", "Bearer");
        assertProblem(
                running.get(path, bearer("u1", "other in" + scope)),
                403,
                "insufficient-scope",
                "Bearer error=\"insufficient_scope\", scope=\"" + scope + "\"");
        assertThat(running.get(path, bearer("u1", "other " + scope)).statusCode())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "EVERYONE, 200, 200, 200, '[u1]', '[u1]'",
        "USERS,    401, 200, 200, '[u1]', '[u1]'",
        "SCOPE,    401, 403, 200, '[]',   '[]'"
    })
    void likersVisibilityFollowsTheSetting(
            LikersVisibility likers, int anonymous, int user, int scoped, String sample, String usersSample)
            throws IOException {
        restart(settings(likers));
        running.call("POST", running.uri(COUNT), "", bearer("u1", ""));
        String path = "/v1/posts/p1/likers";

        assertThat(running.get(path).statusCode()).isEqualTo(anonymous);
        assertThat(running.get(path, bearer("u2", "")).statusCode()).isEqualTo(user);
        assertThat(running.get(path, bearer("u2", "likers:read")).statusCode()).isEqualTo(scoped);
        assertThat(sample("")).hasToString(sample);
        running.node.published = false;
        assertThat(sample("")).hasToString(sample);
        assertThat(sample("", bearer("u2", ""))).hasToString(usersSample);
        assertThat(sample("", bearer("u2", "likers:read"))).hasToString("[u1]");
    }

    private List<String> sample(String parameters, String... headers) {
        return SampleRoutesTest.users(running.get(COUNT + "?with=sample&" + parameters, headers), "sample");
    }

    @Test
    void followsOfARequestRevealNoMoreThanTheListOfLikers() {
        for (int i = 0; i < 7; i++) {
            running.call("POST", running.uri(COUNT), "", bearer("u" + i, ""));
        }
        assertThat(sample("follows=u3")).containsExactly("u6", "u5", "u4");
        assertThat(sample("follows=u3", bearer("me", ""))).containsExactly("u3", "u6", "u5");

        running.call(
                "PUT",
                running.uri("/v1/posts/p1/settings"),
                "{\"author\":null,\"hide_count\":true}",
                "Content-Type",
                "application/json",
                "Authorization",
                bearer("app", "posts:write")[1]);
        assertThat(sample("follows=u3", bearer("me", ""))).containsExactly("u0", "u1", "u2");
        assertThat(sample("follows=u3", bearer("me", "likers:read"))).containsExactly("u3", "u0", "u1");
    }

    @Test
    void everyoneSeesLikersWithoutAuthentication() {
        running.close();
        running = new RunningNode(
                TestSettings.with(TestSettings.auth(Optional.empty(), LikersVisibility.SCOPE, Optional.empty())));

        assertThat(running.get("/v1/posts/p1/likers").statusCode()).isEqualTo(200);
        assertThat(running.get("/v1/posts/p1/vector").statusCode()).isEqualTo(200);
    }

    @Test
    void pipelinedTapsKeepTheirOrderDuringTokenVerification() throws IOException {
        for (int i = 0; i < 200; i++) {
            String user = "u" + i;
            String head = " /v1/posts/p1/likes HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer "
                    + TestTokens.longLived(user, "") + "\r\n\r\n";
            try (RawClient client = running.raw()) {
                client.send("POST" + head + "DELETE" + head + "POST" + head + "DELETE" + head);

                assertThat(client.response().status()).isEqualTo(201);
                for (int more = 0; more < 3; more++) {
                    client.response();
                }
            }
            assertThat(running.node.register("p1", user).present()).as(user).isFalse();
        }
    }

    @Test
    void excessNewTokensAreShedWhileKnownOnesAreServed() throws IOException {
        StringBuilder requests = new StringBuilder();
        int sent = 128;
        for (int i = 0; i < sent; i++) {
            requests.append("GET /v1/posts/p1/likes HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ")
                    .append(TestTokens.longLived("u" + i, "x".repeat(500)))
                    .append("\r\n\r\n");
        }
        int shed = 0;
        assertThat(running.get(COUNT, bearer("known", "")).statusCode()).isEqualTo(200);
        try (RawClient client = running.raw()) {
            // Fills the queue, because the verifier may otherwise keep up with the requests.
            Budget.Lease others = running.http
                    .services()
                    .budgets()
                    .of(Resource.QUEUED_TOKEN_CHECKS)
                    .lease(Client.TRUSTED);
            others.force(running.http
                    .services()
                    .budgets()
                    .of(Resource.QUEUED_TOKEN_CHECKS)
                    .usage()
                    .limit());
            client.send(requests.toString());
            await().until(() -> running.counters.sheds().get(ShedReason.BUDGET) > 0);
            assertThat(running.call("POST", running.uri(COUNT), "", bearer("known", ""))
                            .statusCode())
                    .isEqualTo(201);
            others.release();
            for (int i = 0; i < sent; i++) {
                RawClient.ReceivedResponse response = client.response();
                assertThat(response.status()).isIn(200, 503);
                if (response.status() == 503) {
                    shed++;
                    assertThat(response.header("Retry-After")).isEqualTo("1");
                }
            }
        }
        assertThat(shed).isPositive();
        assertThat(running.counters.sheds().get(ShedReason.BUDGET)).isEqualTo(shed);
        assertThat(running.get(COUNT, bearer("u1", "")).statusCode()).isEqualTo(200);
    }

    @Test
    void batchRequiresAToken() {
        try (RawClient client = running.raw()) {
            client.request(
                    "POST",
                    "/v1/likes:batch",
                    "Content-Type: application/x-ndjson",
                    "Content-Length: 8000000",
                    "Expect: 100-continue");
            assertThat(client.response().status()).isEqualTo(401);
        }
    }

    @Test
    @Slow
    void mutatedTokensGetAtMost401AndTheNextValidTokenIsAccepted() {
        long seed = Long.getLong("seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        String good = TestTokens.longLived("u1", "inspect");
        try (RawClient client = running.raw()) {
            for (int round = 0; round < 320; round++) {
                List<String> mutants = new ArrayList<>();
                for (int i = 0; i < 64; i++) {
                    String mutant = TestTokens.mutant(good, MUTATIONS, random);
                    mutants.add(mutant.strip().equals(good) ? "x" : mutant);
                }
                mutants.forEach(mutant -> client.request("GET", COUNT, "Authorization: Bearer " + mutant));
                client.request("GET", COUNT, "Authorization: Bearer " + good);
                for (String mutant : mutants) {
                    assertThat(client.response().status())
                            .as("-Dseed=%d: %s", seed, mutant)
                            .isEqualTo(401);
                }
                assertThat(client.response().status()).isEqualTo(200);
            }
        }
    }

    @Test
    void adminPortRequiresOnlyItsToken() {
        String path = "/v1/admin/status";
        String good = "Bearer " + ADMIN_TOKEN;

        assertProblem(running.call("GET", running.adminUri(path), ""), 401, "unauthorized", "Bearer");
        assertRejected(
                running.call("GET", running.adminUri(path), "", "Authorization", good + "x"),
                "the token is not in admin-credentials-file");
        assertThat(running.call("GET", running.adminUri(path), "", bearer("u1", "inspect"))
                        .statusCode())
                .isEqualTo(403);
        try (RawClient client = running.rawAdmin()) {
            client.send("GET " + path + " HTTP/1.1\r\nHost: admin.example\r\nOrigin: https://console.example\r\n"
                    + "Authorization: " + good + "\r\n\r\n");
            assertThat(client.response().status()).isEqualTo(200);
        }
        assertThat(running.call("DELETE", running.adminUri("/v1/admin/links/eu"), "", "Authorization", good)
                        .statusCode())
                .isEqualTo(200);
        assertProblem(
                running.call("DELETE", running.adminUri("/v1/admin/links/eu"), "", "Content-Type", "application/json"),
                401,
                "unauthorized",
                "Bearer");
    }

    @Test
    void livenessAndReadinessNeedNoToken() {
        assertThat(running.call("GET", running.adminUri("/healthz"), "").statusCode())
                .isEqualTo(200);
        assertThat(running.call("GET", running.adminUri("/readyz"), "").statusCode())
                .isEqualTo(200);
    }

    @Test
    void aNodeDoesNotStartWithoutItsKeys() throws IOException {
        Path missing = dir.resolve("missing");
        ApiSettings settings =
                TestSettings.with(TestSettings.auth(Optional.empty(), LikersVisibility.USERS, Optional.of(missing)));

        assertThatThrownBy(() -> Auth.requireReadable(settings.auth(), Optional.empty()))
                .isInstanceOf(KeyFileException.class)
                .hasMessageStartingWith("admin-credentials-file: '" + missing + "' cannot be read: no such file");
    }
}
