package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Operation;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.RawClient.ReceivedResponse;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code private-reads}, no protocol reveals data without a token. The routes come from the OpenAPI document. */
class PrivateReadsTest {
    private static final String TOKEN = TestTokens.longLived("u1", "");
    private static final List<Operation> OPERATIONS = ApiDocument.fromSource().operations().stream()
            .filter(operation -> !operation.isAdmin())
            .toList();
    private static final Map<String, ApiCase> EXAMPLES =
            ApiCases.firstByOperation(ApiCases.handwritten().toList());

    private RunningNode running;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        JwtSettings jwt = TestSettings.jwt(Optional.of(secret), Optional.empty());
        running = new RunningNode(TestSettings.with(new AuthSettings(
                "jwt", true, LikersVisibility.EVERYONE, Optional.empty(), jwt, AuthSettings.NONE.visitorSettings())));
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private static Stream<ApiCase> examples(boolean exempt) {
        List<ApiCase> found = OPERATIONS.stream()
                .filter(operation -> operation.isExemptFromPrivateReads() == exempt)
                .map(operation -> EXAMPLES.get(operation.name()))
                .toList();
        assertThat(found).isNotEmpty();
        return found.stream().map(example -> example.without("Authorization"));
    }

    private ReceivedResponse send(ApiCase example) {
        return ApiDriver.HTTP_1_1.execute(running.http.httpAddress(), example.call());
    }

    private static boolean isGet(ApiCase example) {
        return example.call().method().equals("GET");
    }

    @Test
    void everyOperationRejectsARequestWithoutAToken() {
        Stream<ApiCase> heads = examples(false).filter(PrivateReadsTest::isGet).map(example -> example.by("HEAD"));

        assertThat(Stream.concat(examples(false), heads)).allSatisfy(example -> {
            ReceivedResponse response = send(example);
            assertThat(response.status()).isEqualTo(401);
            assertThat(response.header("WWW-Authenticate")).isEqualTo("Bearer");
            assertThat(response.header("Cache-Control")).isEqualTo("no-store");
        });
    }

    @Test
    void everyOperationAcceptsATokenAndForbidsCaching() {
        String token = TestTokens.longLived("u1", "inspect trending:read moderate posts:write likes:batch events:read");

        assertThat(examples(false)).allSatisfy(example -> {
            // A stream responds to HEAD without waiting for its first event.
            ReceivedResponse response =
                    send((isGet(example) ? example.by("HEAD") : example).with("Authorization", "Bearer " + token));
            assertThat(response.status()).isNotEqualTo(401).isLessThan(500);
            assertThat(response.header("Cache-Control")).contains("no-store").doesNotContain("public");
        });
    }

    @Test
    void exemptOperationsAndPreflightsNeedNoToken() {
        assertThat(examples(true))
                .allSatisfy(example -> assertThat(send(example).status())
                        .isEqualTo(example.outcome().status()));
        assertThat(running.call("OPTIONS", running.uri("/v1/posts/p/likes"), "").statusCode())
                .isEqualTo(204);
    }

    @Test
    void onlyTheDocumentedRoutesAndTheApiReferenceAreExempt() {
        assertThat(running.http
                        .routes(Feature::routes)
                        .filter(spec -> spec.open() && !spec.template().startsWith("/docs"))
                        .map(spec -> spec.method() + " " + spec.template()))
                .containsExactlyInAnyOrderElementsOf(
                        examples(true).map(ApiCase::operation).toList());
    }

    @Test
    void socketSendsNothingWithoutAToken() {
        assertThat(examples(true)
                        .filter(example -> example.outcome().status() == 101)
                        .map(ApiCase::operation))
                .as("the sockets that this test covers")
                .containsExactly("GET /v1/live");
        try (SocketClient anonymous = SocketClient.to(running, "", "likewise.v1", "likewise.anonymous");
                SocketClient claimed = SocketClient.to(running, "?user=u1").subscribe("p")) {
            for (SocketClient socket : List.of(anonymous, claimed)) {
                assertThat(socket.closeCode()).isEqualTo(4401);
                assertThat(socket.isSilent()).isTrue();
            }
        }
    }

    @Test
    void noCountFollowsTheExpiryOfATokenUnlessItWasRenewed() {
        Instant expiry = Instant.now().plusSeconds(3_600);
        String expiring = TestTokens.expiring("u1", expiry.getEpochSecond());
        try (SocketClient socket = subscriber(expiring);
                SocketClient renewed = subscriber(expiring);
                EventWatcher stream = EventWatcher.Version.HTTP_1_1.watch(
                        running.http.httpAddress(),
                        "/v1/posts/p/likes/stream",
                        "Authorization",
                        "Bearer " + expiring)) {
            assertThat(stream.nextCount()).isZero();
            authenticate(renewed, TOKEN);

            running.setTime(expiry.plusSeconds(TestTokens.LEEWAY_SECONDS));
            running.like("p", "u2", "Authorization", "Bearer " + TestTokens.longLived("u2", ""));

            renewed.untilCount(1);
            assertThat(stream.next()).isNull();
            assertThat(socket.closeCode()).isEqualTo(4401);
            assertThat(socket.isSilent()).isTrue();
        }
    }

    private SocketClient subscriber(String token) {
        SocketClient socket = SocketClient.to(running, "");
        authenticate(socket, token);
        socket.subscribe("p").next("count");
        return socket;
    }

    private static void authenticate(SocketClient socket, String token) {
        socket.send("{\"type\":\"auth\",\"token\":\"" + token + "\"}").next("hello");
    }

    @Test
    void redisReadsNeedAToken() throws IOException {
        try (RedisServer port = running.startRedis();
                RedisSocket redis = new RedisSocket(port.address().orElseThrow())) {
            for (String command : List.of("SCARD p", "SMEMBERS p", "SUBSCRIBE likes:p", "PSUBSCRIBE likes:*")) {
                redis.send(command).expect("-NOAUTH Authentication required.");
            }
            redis.send("AUTH " + TestTokens.longLived("app", "likes:batch") + "|SCARD p")
                    .expect("+OK|:0");
        }
    }
}
