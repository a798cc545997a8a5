package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.Preflight;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.json.Json;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawClient.ReceivedResponse;
import dev.likewise.node.testing.TestCertificate;
import dev.likewise.testkit.Slow;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restarts a node or a gateway with wrong settings, with deliberate changes, and while its provider is down. */
@Slow
class AuthReadinessTest {
    private static final String DISCOVERY = "/.well-known/openid-configuration";

    enum Kind {
        NODE,
        GATEWAY
    }

    @TempDir
    Path dir;

    private final Map<String, String> pages = new ConcurrentHashMap<>();
    private final Map<String, String> settings = new HashMap<>();
    private ECKey key = TestTokens.ec("first");
    private volatile boolean isDown;
    private HttpServer provider;
    private String base;
    private TestCells cells;
    private TestCluster cluster;
    private Node node;
    private Gateway gateway;
    private int likes;

    @BeforeEach
    void startProvider() throws IOException {
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/", exchange -> {
            try (exchange) {
                String page = pages.get(exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(isDown ? 503 : page == null ? 404 : 200, 0);
                exchange.getResponseBody().write(String.valueOf(page).getBytes(StandardCharsets.UTF_8));
            }
        });
        provider.start();
        base = "http://127.0.0.1:" + provider.getAddress().getPort();
        publish("/shop", key);
        publish("/staff", TestTokens.ec("staff"));
        settings.putAll(Map.of("jwt-issuer", base + "/shop", "jwt-audience", "likes", "jwt-scope-claim", "roles"));
        cells = new TestCells(dir);
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void stop() {
        cells.close();
        cluster.close();
        provider.stop(0);
    }

    private void publish(String realm, ECKey published) {
        pages.put(realm + DISCOVERY, Json.text(Map.of("issuer", base + realm, "jwks_uri", base + realm + "/keys")));
        pages.put(realm + "/keys", new JWKSet(published).toString());
    }

    private NodeConfig nodeWith(Map<String, String> changes) {
        return cluster.config("us").with(settings).with(changes);
    }

    private GatewayConfig gatewayWith(Map<String, String> changes) {
        if (cells.get("a") == null) {
            cells.cell("a", "us");
        }
        return cells.config("us")
                .with(settings)
                .with("jwt-cache-file", dir.resolve("cache").toString())
                .with(changes);
    }

    private void restart(Kind kind, Map<String, String> changes) {
        if (kind == Kind.NODE) {
            if (node != null) {
                cluster.stop("us");
            }
            node = cluster.bootstrap(nodeWith(changes));
        } else {
            // As in a rolling update, the old gateway stops only when the new one has started.
            Gateway old = gateway;
            gateway = cells.gateway(gatewayWith(changes));
            if (old != null) {
                old.close();
            }
        }
        await().until(() -> !readiness().body().contains("no node has reported"));
    }

    private void startAndLike(Kind kind) {
        restart(kind, Map.of());
        assertReady();
        assertThat(like(token(Map.of())).status()).isEqualTo(201);
        settle();
    }

    /** The history is saved in the background. */
    private void settle() {
        await().during(Duration.ofMillis(500)).until(() -> readiness().status() == 200);
    }

    private static ReceivedResponse call(InetSocketAddress address, String method, String path, String... headers) {
        try (RawClient client = new RawClient(address)) {
            client.request(method, path, headers);
            return client.response();
        }
    }

    private ReceivedResponse readiness() {
        return call(node != null ? node.adminAddress() : gateway.adminAddress(), "GET", "/readyz");
    }

    private InetSocketAddress publicPort() {
        return node != null ? node.httpAddress() : gateway.httpAddress();
    }

    private ReceivedResponse like(String token) {
        return call(publicPort(), "POST", "/v1/posts/p" + ++likes + "/likes", "Authorization: Bearer " + token);
    }

    private Map<String, Object> claims(Map<String, Object> changes) {
        Map<String, Object> claims = TestTokens.claims("ann");
        claims.putAll(Map.of("iss", base + "/shop", "aud", "likes", "exp", 99_999_999_999L, "roles", List.of("a")));
        claims.putAll(changes);
        return claims;
    }

    private String token(Map<String, Object> changes) {
        try {
            return TestTokens.signed(JWSAlgorithm.ES256, key.getKeyID(), claims(changes), new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    private String file(String name, String content) throws IOException {
        return Files.writeString(dir.resolve(name), content).toString();
    }

    private void assertReady() {
        ReceivedResponse response = readiness();
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private void assertStopsAt(Kind kind, Map<String, String> changes, String reason) {
        if (kind == Kind.NODE) {
            assertThatThrownBy(() -> Preflight.check(nodeWith(changes))).hasMessageContaining(reason);
        }
        restart(kind, changes);
        ReceivedResponse response = readiness();
        assertThat(response.status()).as(changes.toString()).isEqualTo(503);
        assertThat(response.body()).contains(reason);
        assertThat(
                        kind == Kind.NODE
                                ? node.view().health().issues()
                                : gateway.status().reasons())
                .asString()
                .contains(reason);
    }

    @ParameterizedTest
    @EnumSource
    void savedKeysHideNoWrongProvider(Kind kind) throws IOException {
        startAndLike(kind);

        assertStopsAt(kind, Map.of("jwt-jwks-url", base + "/shop/kesy"), "status 404");
        assertStopsAt(kind, Map.of("jwt-issuer", base + "/shpo"), "status 404");
        assertStopsAt(kind, Map.of("jwt-issuer", base + "/shop/"), "set jwt-issuer to exactly the iss");
        assertStopsAt(kind, Map.of("jwt-jwks-url", "http://127.0.0.1:1/keys"), "connection refused");
        assertThatThrownBy(() -> Preflight.check(gatewayWith(Map.of("jwt-issuer", base + "/shpo"))))
                .hasMessageContaining("status 404");

        isDown = true;
        TlsFiles tls = TestCertificate.files(dir);
        TestCertificate.make(Algorithm.ecp256).write(tls);
        assertStopsAt(kind, Map.of("jwt-ca-file", tls.certificates().path().toString()), "status 503");
        restart(kind, Map.of());
        assertReady();
        assertThat(like(token(Map.of())).status()).isEqualTo(201);
    }

    @ParameterizedTest
    @EnumSource
    void settingsThatRejectEarlierTokensStopTheProcess(Kind kind) {
        startAndLike(kind);

        assertStopsAt(kind, Map.of("jwt-audience", "lieks"), "jwt-audience is 'lieks', but the requests");
        assertStopsAt(kind, Map.of("jwt-user-claim", "sbu"), "jwt-user-claim is 'sbu'");
        assertStopsAt(kind, Map.of("jwt-scope-claim", "role"), "jwt-scope-claim is 'role'");
        assertStopsAt(kind, Map.of("jwt-jwks-url", base + "/staff/keys"), "jwt-jwks-url is '" + base);
        assertStopsAt(kind, Map.of("jwt-issuer", base + "/staff"), "need '" + base + "/shop'");
        assertStopsAt(kind, Map.of("jwt-issuer", "shop", "jwt-jwks-url", base + "/shop/keys"), "jwt-issuer is 'shop'");
        restart(kind, Map.of());
        assertReady();
    }

    @ParameterizedTest
    @EnumSource
    void wrongKeyFileStopsTheProcessButAMovedOrRotatedOneDoesNot(Kind kind) throws IOException {
        String keys = new JWKSet(key).toString();
        settings.putAll(Map.of(
                "auth", "jwt,visitor",
                "jwt-jwks-file", file("keys", keys),
                "jwt-secret-file", file("secret", TestTokens.SECRET),
                "visitor-key-file", file("visitors", "v".repeat(32))));
        startAndLike(kind);
        assertThat(like(TestTokens.hs256(claims(Map.of()))).status()).isEqualTo(201);
        String issued = call(publicPort(), "POST", "/v1/visitors").body();
        assertThat(like(issued.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1"))
                        .status())
                .isEqualTo(201);
        settle();

        String other = file("other", "o".repeat(32));
        assertStopsAt(kind, Map.of("jwt-secret-file", other), "jwt-secret-file is '" + other);
        assertStopsAt(kind, Map.of("visitor-key-file", other), "visitor-key-file is '" + other);
        assertStopsAt(kind, Map.of("jwt-jwks-file", file("staff", pages.get("/staff/keys"))), "jwt-jwks-file is");

        Map<String, String> moved = Map.of(
                "jwt-jwks-file", file("keys2", keys),
                "jwt-secret-file", file("secret2", TestTokens.SECRET),
                "visitor-key-file", file("visitors2", "v".repeat(32)));
        if (kind == Kind.NODE) {
            Preflight.check(nodeWith(moved));
        }
        restart(kind, moved);
        assertReady();
        file("secret", "r".repeat(32));
        restart(kind, Map.of());
        assertReady();
    }

    @ParameterizedTest
    @EnumSource
    void oneValidTokenConfirmsADeliberateChange(Kind kind) {
        startAndLike(kind);
        Map<String, String> renamed = Map.of("jwt-audience", "likewise");
        restart(kind, renamed);

        String valid = token(Map.of("aud", "likewise"));
        String forged = TestTokens.es256(key.getKeyID(), claims(Map.of("aud", "likewise")));
        assertThat(like(forged).status()).isEqualTo(401);
        assertThat(readiness().status()).isEqualTo(503);
        assertThat(call(publicPort(), "GET", "/v1/posts/p/likes", "Authorization: Bearer " + valid)
                        .status())
                .isEqualTo(200);
        assertReady();

        settle();
        restart(kind, renamed);
        assertReady();
        restart(kind, Map.of());
        assertReady();
    }

    @ParameterizedTest
    @EnumSource
    void harmlessChangesNeedNoToken(Kind kind) {
        restart(kind, Map.of("jwt-audience", "never-worked"));
        assertThat(like(token(Map.of())).status()).isEqualTo(401);
        startAndLike(kind);

        restart(kind, Map.of("jwt-audience", "likewise,likes", "jwt-jwks-url", base + "/shop/keys"));
        assertReady();
        key = TestTokens.ec("second");
        publish("/shop", key);
        restart(kind, Map.of());
        assertReady();
    }

    @Test
    void rejectedTokensAndAnEmptyKeySetLeaveANodeReady() {
        node = cluster.bootstrap(nodeWith(Map.of()).with("jwt-refresh-interval", "100ms"));
        assertThat(like(token(Map.of("aud", "forum"))).status()).isEqualTo(401);
        assertThat(like(TestTokens.es256("forged", claims(Map.of()))).status()).isEqualTo(401);
        settle();
        assertThat(dir.resolve("us").resolve(TokenHistory.FILE)).doesNotExist();

        pages.put("/shop/keys", "{\"keys\":[]}");
        await().until(() -> like(token(Map.of())).status() == 401);
        assertReady();
    }

    @ParameterizedTest
    @EnumSource
    void processWithoutKeysBecomesReadyWhenTheProviderReturns(Kind kind) {
        isDown = true;
        restart(kind, Map.of());
        assertThat(readiness().status()).isEqualTo(503);

        isDown = false;
        await().atMost(Duration.ofSeconds(20)).until(() -> readiness().status() == 200);
    }

    @Test
    void checkOnlyWarnsOfAnOutageThatSavedKeysBridge() throws IOException {
        startAndLike(Kind.NODE);
        isDown = true;

        assertThat(Preflight.check(nodeWith(Map.of()))).anyMatch(warning -> warning.contains("status 503"));
    }

    @Test
    void privateProviderCannotSendTheNodeToPublicKeysWithoutTls() {
        pages.put(
                "/shop" + DISCOVERY, Json.text(Map.of("issuer", base + "/shop", "jwks_uri", "http://id.invalid/keys")));
        restart(Kind.NODE, Map.of());

        assertThat(readiness().body()).contains("publishes its keys without TLS");
    }

    @Test
    void issuerOfOwnTokensNeedsDiscoveryTurnedOff() throws IOException {
        settings.putAll(Map.of("jwt-issuer", base + "/own", "jwt-secret-file", file("secret", TestTokens.SECRET)));
        restart(Kind.NODE, Map.of());
        assertThat(readiness().body()).contains("set jwt-jwks-url=disabled");

        restart(Kind.NODE, Map.of("jwt-jwks-url", "disabled"));
        assertReady();
    }
}
