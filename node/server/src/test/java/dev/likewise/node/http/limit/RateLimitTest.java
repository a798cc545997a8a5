package dev.likewise.node.http.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.common.AddressBlock;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rate limits through real sockets, with a clock that advances only when the test moves it. */
public class RateLimitTest {
    private static final String COUNT = "/v1/posts/p1/likes";

    /** The rate whose burst is two requests. */
    private static final int ONE_PER_SECOND = 1;

    private RunningNode running;

    @AfterEach
    void stop() {
        running.close();
    }

    private void start(AuthSettings auth, int user, int address, String... proxies) {
        List<AddressBlock> trusted = NodeConfig.of("c", "eu", "eu-1", Path.of("d"))
                .with("insecure", "true")
                .with("trusted-proxies", proxies)
                .api()
                .rates()
                .trustedProxies();
        running = new RunningNode(TestSettings.with(auth, TestSettings.rates(user, address, trusted)));
    }

    private static void assertRateLimited(HttpResponse<String> response) {
        assertThat(response.statusCode()).isEqualTo(429);
        assertThat(TestJson.at(response.body(), "type")).isEqualTo("/problems/too-many-requests");
        assertThat(response.headers().firstValueAsLong("Retry-After")).hasValue(1);
        assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store");
    }

    @Test
    void userIsLimitedAndRejectedRequestsHaveNoEffect() {
        start(AuthSettings.NONE, ONE_PER_SECOND, 0);
        running.like("p1", "u1");
        running.like("p2", "u1");

        assertRateLimited(running.like("p3", "u1"));
        assertThat(running.node.register("p3", "u1").present()).isFalse();
        assertThat(running.like("p3", "u2").statusCode()).isEqualTo(201);
        for (int i = 0; i < 3; i++) {
            assertThat(running.get(COUNT).statusCode()).isEqualTo(200);
        }
        running.nanos.addAndGet(1_000_000_000);
        assertThat(running.like("p3", "u1").statusCode()).isEqualTo(201);
        assertRateLimited(running.like("p4", "u1"));
    }

    @Test
    void unroutedRequestsCountToo() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND);
        assertThat(running.get("/nowhere").statusCode()).isEqualTo(404);
        assertThat(running.call("PATCH", running.uri("/v1/ping"), "").statusCode())
                .isEqualTo(405);
        assertRateLimited(running.get("/nowhere"));
        assertRateLimited(running.get(COUNT));
    }

    @Test
    void preflightsAreNeitherCountedNorRejected() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND);
        String[] preflight = {"Access-Control-Request-Method", "GET"};

        for (int expected : new int[] {200, 200, 429, 429}) {
            assertThat(running.call("OPTIONS", running.uri(COUNT), "", preflight)
                            .statusCode())
                    .isEqualTo(204);
            assertThat(running.get(COUNT, preflight).statusCode()).isEqualTo(expected);
        }
    }

    @Test
    void limitAppliesOnlyToTheUserOfTheToken(@TempDir Path dir) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        JwtSettings jwt = TestSettings.jwt(Optional.of(secret), Optional.empty());
        start(TestSettings.auth(Optional.of(jwt), LikersVisibility.USERS, Optional.empty()), ONE_PER_SECOND, 0);
        String[] token = {"Authorization", "Bearer " + TestTokens.longLived("u1", "")};
        for (int i = 0; i < 5; i++) {
            assertThat(running.get(COUNT + "?user=u1", "X-User-Id", "u1").statusCode())
                    .isEqualTo(200);
            assertThat(running.get(COUNT, "Authorization", "Bearer " + "a".repeat(100))
                            .statusCode())
                    .isEqualTo(401);
        }

        assertThat(running.get(COUNT, token).statusCode()).isEqualTo(200);
        assertThat(running.get(COUNT, "Authorization", "Bearer " + TestTokens.longLived("u1", "other"))
                        .statusCode())
                .isEqualTo(200);
        assertRateLimited(running.get(COUNT, token));
    }

    @Test
    void backEndIsExemptButAnEndUserWithAScopeIsNot() {
        start(
                TestSettings.auth(Optional.of(TestNodes.JWT), LikersVisibility.USERS, Optional.empty()),
                ONE_PER_SECOND,
                ONE_PER_SECOND);
        String[] backEnd = {"Authorization", "Bearer " + TestTokens.longLived("shop", "posts:write")};
        String[] user = {"Authorization", "Bearer " + TestTokens.longLived("u1", "likers:read follows:bob")};
        assertThat(running.get(COUNT, backEnd).statusCode()).isEqualTo(200);
        assertThat(running.get(COUNT, user).statusCode()).isEqualTo(200);

        for (int i = 0; i < 5; i++) {
            assertThat(running.get(COUNT, backEnd).statusCode()).isEqualTo(200);
            assertRateLimited(running.get(COUNT, user));
        }
    }

    @Test
    void addressIsLimitedAcrossUsers() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND);
        running.like("p1", "u1");
        running.get("/v1/ping");

        assertRateLimited(running.like("p1", "u2"));
        assertRateLimited(running.get("/v1/ping"));
        assertRateLimited(running.get("/v1/regions"));
        assertRateLimited(running.get("/openapi.yaml"));
        assertRateLimited(running.call("OPTIONS", running.uri(COUNT), ""));
        assertThat(running.call("GET", running.adminUri("/healthz"), "").statusCode())
                .isEqualTo(200);
    }

    @Test
    void addressIsRejectedBeforeItsTokenIsVerified(@TempDir Path dir) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        JwtSettings jwt = TestSettings.jwt(Optional.of(secret), Optional.empty());
        start(TestSettings.auth(Optional.of(jwt), LikersVisibility.USERS, Optional.empty()), 0, ONE_PER_SECOND);
        running.get("/v1/ping");
        running.get("/v1/ping");

        assertRateLimited(running.get("/v1/ping", "Authorization", "Bearer bad"));
    }

    @Test
    void manyUsersBehindOneLimitedAddressProduceAProxyHint() {
        start(AuthSettings.NONE, 0, 8);
        for (int user = 0; user < 16; user++) {
            running.like("p1", "u" + user);
        }
        assertThat(running.http.services().rates().hint())
                .as("no request has been rate limited")
                .isEmpty();
        assertRateLimited(running.like("p1", "u16"));
        running.nanos.addAndGet(15_000_000_000L);
        for (int time = 0; time < 9; time++) {
            running.like("p1", "u" + time);
        }
        running.like("p1", "u0");
        assertThat(running.http.services().rates().hint())
                .as("no hint for the few users of one household")
                .isEmpty();

        running.like("p1", "u9");
        assertThat(running.http.services().rates().hint().orElseThrow())
                .startsWith("many users connect from 127.0.0.1, ")
                .contains("set trusted-proxies");
    }

    @Test
    void forwardedHeadersProduceAProxyHintWithoutUsers() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND);
        running.get("/v1/ping");
        running.get("/v1/ping");
        for (int client = 0; client < 10; client++) {
            assertThat(running.http.services().rates().hint()).isEmpty();
            assertRateLimited(running.get("/v1/ping", "X-Forwarded-For", "203.0.113." + client));
        }

        assertThat(running.http.services().rates().hint()).isPresent();
    }

    @Test
    void forwardedHeaderOfAnUntrustedPeerIsIgnored() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND, "10.0.0.0/8");
        running.get("/v1/ping", "X-Forwarded-For", "203.0.113.1");
        running.get("/v1/ping", "X-Forwarded-For", "203.0.113.2");

        assertRateLimited(running.get("/v1/ping", "X-Forwarded-For", "203.0.113.3"));
    }

    @Test
    void eachClientBehindATrustedProxyHasItsOwnLimit() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND, "127.0.0.1");
        for (int i = 0; i < 4; i++) {
            assertThat(running.get("/v1/ping", "X-Forwarded-For", "203.0.113." + i)
                            .statusCode())
                    .isEqualTo(204);
        }
        running.get("/v1/ping", "X-Forwarded-For", "1.1.1.1, 203.0.113.0");

        assertRateLimited(running.get("/v1/ping", "X-Forwarded-For", "2.2.2.2, 203.0.113.0"));
    }

    /** Exhausts a limit with anonymous requests that have this header, in which # stands for the client's number. */
    private String hintAfterManyClients(String header, String value) {
        for (int client = 1; client <= 12; client++) {
            running.get("/v1/ping", header, value.replace("#", Integer.toString(client)));
        }
        return running.http.services().rates().hint().orElseThrow();
    }

    @Test
    void hintNamesAnUnreadableEntryOfATrustedProxy() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND, "127.0.0.1");

        assertThat(hintAfterManyClients("X-Forwarded-For", "203.0.113.#, unknown"))
                .contains("127.0.0.1", "\"unknown\"", "not an IP address")
                .doesNotContain("set trusted-proxies");
    }

    @ParameterizedTest
    @CsvSource({"Forwarded, for=203.0.113.#", "X-Real-IP, 203.0.113.#"})
    void hintNamesTheHeaderThatATrustedProxyOmits(String header, String value) {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND, "127.0.0.1");

        assertThat(hintAfterManyClients(header, value))
                .contains("append its client's address to X-Forwarded-For")
                .doesNotContain("set trusted-proxies");
    }

    @Test
    void usersBehindATrustedProxyWithoutTheHeaderProduceAHint() {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND, "127.0.0.1");
        for (int user = 0; user < 10; user++) {
            running.get("/v1/ping");
            running.get("/v1/ping");
            assertRateLimited(running.get("/v1/ping"));
            running.nanos.addAndGet(1_000_000_000);
            assertThat(running.like("p1", "u" + user).statusCode()).isEqualTo(201);
        }

        assertThat(running.http.services().rates().hint().orElseThrow())
                .contains("append its client's address to X-Forwarded-For");
    }

    @ParameterizedTest
    @ValueSource(strings = {"198.51.100.7", "2001:db8::7", "64:ff9b::198.51.100.7"})
    void trustingTheAddressInTheHintEndsTheSharedLimit(String cdn) {
        start(AuthSettings.NONE, 0, ONE_PER_SECOND, "127.0.0.1");
        String hint = hintAfterManyClients("X-Forwarded-For", "203.0.113.#, " + cdn);
        running.close();

        start(AuthSettings.NONE, 0, ONE_PER_SECOND, "127.0.0.1", hint.replaceAll(".* connect from |, .*", ""));
        for (int client = 0; client < 12; client++) {
            assertThat(running.get("/v1/ping", "X-Forwarded-For", "203.0.113." + client + ", " + cdn)
                            .statusCode())
                    .isEqualTo(204);
        }
    }
}
