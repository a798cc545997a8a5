package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.likewise.node.Node;
import dev.likewise.node.Preflight;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawClient.ReceivedResponse;
import dev.likewise.node.testing.TestCertificate;
import dev.likewise.testkit.Slow;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A real node, and an identity provider that rotates its keys, fails and misbehaves. */
@Slow
class ProviderKeysTest {
    private static final String DISCOVERY = "/realm/.well-known/openid-configuration";
    private static final ECKey FIRST = TestTokens.ec("first");
    private static final ECKey SECOND = TestTokens.ec("second");

    @TempDir
    Path dir;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> requested = new CopyOnWriteArrayList<>();
    private final AtomicInteger users = new AtomicInteger();
    private volatile HttpHandler discovery;
    private volatile HttpHandler keys;
    private HttpsServer provider;
    private String base;
    private TestCluster cluster;
    private NodeConfig config;
    private Node node;

    @BeforeEach
    void startProvider() throws IOException {
        TlsFiles files = TestCertificate.files(dir);
        provider = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.setHttpsConfigurator(new HttpsConfigurator(
                TestCertificate.make(Algorithm.ecp256).write(files).serving()));
        provider.setExecutor(threads);
        provider.createContext("/", exchange -> {
            try (exchange) {
                requested.add(exchange.getRequestURI().getPath());
                (exchange.getRequestURI().getPath().equals(DISCOVERY) ? discovery : keys).handle(exchange);
            }
        });
        provider.start();
        base = "https://127.0.0.1:" + provider.getAddress().getPort();
        discovery = describing(base + "/realm", base + "/keys");
        publish(FIRST);
        cluster = new TestCluster(dir);
        config = cluster.config("us")
                .with(Map.of(
                        "jwt-issuer",
                        base + "/realm",
                        "jwt-audience",
                        "likes",
                        "jwt-ca-file",
                        files.certificates().path().toString(),
                        "rate-address",
                        "0"));
    }

    @AfterEach
    void stop() {
        cluster.close();
        provider.stop(0);
        threads.shutdownNow();
    }

    private void start(NodeConfig settings) {
        if (node != null) {
            cluster.stop("us");
        }
        node = cluster.bootstrap(settings);
    }

    private static HttpHandler responding(int status, String body) {
        return exchange -> {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        };
    }

    private static HttpHandler describing(String issuer, String keysUrl) {
        return responding(200, "{\"issuer\":\"" + issuer + "\",\"jwks_uri\":\"" + keysUrl + "\",\"other\":[null]}");
    }

    /** Sends spaces until the client gives up. */
    private static void endless(HttpExchange exchange, int bytes, Duration pause) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        for (int i = 0; i < 10_000 && !Thread.currentThread().isInterrupted(); i++) {
            exchange.getResponseBody().write(" ".repeat(bytes).getBytes(StandardCharsets.US_ASCII));
            exchange.getResponseBody().flush();
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private void publish(JWK... published) {
        keys = responding(200, new JWKSet(List.of(published)).toString(true));
    }

    private Map<String, Object> claims() {
        Map<String, Object> claims = TestTokens.claims("u" + users.incrementAndGet());
        claims.putAll(Map.of("iss", base + "/realm", "aud", "likes", "exp", 99_999_999_999L));
        return claims;
    }

    private String token(ECKey key) {
        return token(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()), key);
    }

    private String token(JWSHeader.Builder header, ECKey key) {
        try {
            return TestTokens.signed(header.build(), claims(), new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    private ReceivedResponse like(String token) {
        try (RawClient client = send(List.of(token))) {
            return client.response();
        }
    }

    private RawClient send(List<String> tokens) {
        RawClient client = new RawClient(node.httpAddress());
        tokens.forEach(token -> client.request("POST", "/v1/posts/p/likes", "Authorization: Bearer " + token));
        return client;
    }

    private List<String> alerts() {
        return node.view().health().issues().stream().map(HealthIssue::alert).toList();
    }

    @Test
    void issuerAndAudienceFindTheKeys() {
        assertThat(Preflight.check(config.with("peer", "127.0.0.1:1")))
                .noneMatch(warning -> warning.startsWith("jwt-"));
        assertThat(dir.resolve("us")).doesNotExist();
        requested.clear();
        start(config);

        assertThat(like(token(FIRST)).status()).isEqualTo(201);
        assertThat(requested).containsExactly(DISCOVERY, "/keys");
        assertThat(node.view().warnings()).isEmpty();
    }

    @Test
    void jwksUrlNeedsNoDiscovery() {
        start(config.with("jwt-jwks-url", base + "/elsewhere"));

        assertThat(like(token(FIRST)).status()).isEqualTo(201);
        assertThat(requested).containsExactly("/elsewhere");
    }

    @Test
    void rotationFailsNoRequestDuringAFloodOfUnknownKeyIds() {
        start(config);
        long begun = System.nanoTime();
        // This uses up the rate, and the new key's tokens are then hard to tell from the forged ones.
        assertThat(like(token(SECOND)).status()).isEqualTo(401);
        List<RawClient> flood = new ArrayList<>();
        for (int connection = 0; connection < 20; connection++) {
            List<String> forged = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                forged.add(token(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(connection + "-" + i), SECOND));
            }
            flood.add(send(forged));
        }
        publish(FIRST, SECOND);

        assertThat(like(token(FIRST)).status()).isEqualTo(201);
        assertThat(like(token(SECOND)).status()).isEqualTo(201);
        for (RawClient client : flood) {
            try (client) {
                for (int i = 0; i < 10; i++) {
                    assertThat(client.response().body()).contains("no key of jwt-issuer has the kid");
                }
            }
        }
        long intervals = Duration.ofNanos(System.nanoTime() - begun).toSeconds() / 5 + 2;
        assertThat(Collections.frequency(requested, "/keys")).isBetween(3, (int) (2 * intervals));
        assertThat(Collections.frequency(requested, DISCOVERY)).isOne();
    }

    @Test
    void requestsThatShareAWaitingTokenAreBoundedEvenAfterTheirClientsLeave() {
        start(config);
        keys = exchange -> LockSupport.parkNanos(Duration.ofMinutes(1).toNanos());
        List<String> same = Collections.nCopies(100, token(SECOND));

        for (int connection = 0; connection < 30; connection++) {
            send(same).close();
        }
        await().until(() -> awaitingKeys("likewise_budget_rejections_total") > 0);
        assertThat(like(token(FIRST)).status()).isEqualTo(201);
        await().until(() -> awaitingKeys("likewise_budget_used") == 0);
    }

    private double awaitingKeys(String metric) {
        return Scrape.of(node.adminAddress()).sum(metric, "resource", "tokens_awaiting_keys");
    }

    @Test
    void socketWaitsForItsKeyAndIsToldToRetryDuringAnOutage() throws Exception {
        start(config);
        keys = exchange -> LockSupport.parkNanos(Duration.ofMinutes(1).toNanos());
        CompletableFuture<Integer> closeCode = new CompletableFuture<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
                closeCode.complete(code);
                return null;
            }
        };

        HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("likewise.v1")
                .buildAsync(URI.create("ws://127.0.0.1:" + node.httpAddress().getPort() + "/v1/live"), listener)
                .thenCompose(socket -> socket.sendText("{\"type\":\"auth\",\"token\":\"" + token(SECOND) + "\"}", true))
                .get();
        assertThat(closeCode.get()).isEqualTo(1013);
    }

    @Test
    void likesThatWaitForAKeyLoseToALaterUnlike() throws Exception {
        start(config);
        CompletableFuture<Void> unliked = new CompletableFuture<>();
        publish(FIRST, SECOND);
        HttpHandler rotated = keys;
        keys = exchange -> {
            unliked.join();
            rotated.handle(exchange);
        };
        String waiting = token(SECOND);
        users.decrementAndGet();
        String known = token(FIRST);
        CompletableFuture<String> ack = new CompletableFuture<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
                if (text.toString().contains("\"k1\"")) {
                    ack.complete(text.toString());
                }
                return WebSocket.Listener.super.onText(socket, text, last);
            }
        };

        HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("likewise.v1")
                .buildAsync(URI.create("ws://127.0.0.1:" + node.httpAddress().getPort() + "/v1/live"), listener)
                .thenCompose(socket -> socket.sendText("{\"type\":\"auth\",\"token\":\"" + waiting + "\"}", true))
                .thenCompose(socket -> socket.sendText("{\"type\":\"like\",\"post\":\"p\",\"id\":\"k1\"}", true))
                .get();
        try (RawClient like = send(List.of(waiting));
                RawClient unlike = new RawClient(node.httpAddress())) {
            await().during(Duration.ofMillis(300)).until(() -> awaitingKeys("likewise_budget_used") == 2);
            unlike.request("DELETE", "/v1/posts/p/likes", "Authorization: Bearer " + known);
            assertThat(unlike.response().status()).isEqualTo(200);
            unliked.complete(null);

            assertThat(like.response().status()).isEqualTo(200);
            assertThat(ack.get()).contains("\"superseded\":true");
        }
        assertThat(TestCluster.count(node, "p")).isZero();
    }

    @Test
    void keysWithoutAnIdCanBeRotated() {
        ECKey next = TestTokens.ec(null);
        publish(TestTokens.ec(null));
        start(config);
        publish(next);

        assertThat(like(token(next)).status()).isEqualTo(201);
    }

    @Test
    void keyThatOneResponseLacksIsFetchedAgain() {
        publish(FIRST, SECOND);
        start(config);
        publish(FIRST);
        assertThat(like(token(TestTokens.ec("forged"))).status()).isEqualTo(401);
        publish(FIRST, SECOND);

        assertThat(like(token(SECOND)).status()).isEqualTo(201);
    }

    @Test
    void oddKeysPreventNeitherRotationNorWithdrawal() {
        start(config);
        keys = responding(200, """
                {"keys":[{"kty":"EC","use":"enc","crv":"BP-256","x":"AA","y":"AA"},{"kty":"RSA","x5c":["AA"]},7,%s]}
                """.formatted(SECOND.toPublicJWK()));

        assertThat(like(token(SECOND)).status()).isEqualTo(201);
        assertThat(like(token(FIRST)).status()).isEqualTo(401);
    }

    @Test
    void cacheFileDoesNotOverwriteAKeySet() throws IOException {
        Path own = Files.writeString(dir.resolve("jwks.json"), new JWKSet(FIRST).toString());

        assertThatThrownBy(() -> start(config.with("jwt-cache-file", own.toString())))
                .hasMessageContaining("belong in jwt-jwks-file");
    }

    @Test
    void otherInvalidTokensCauseNoFetch() {
        start(config);
        requested.clear();
        Map<String, Object> foreign = claims();
        foreign.put("iss", base + "/other");

        assertThat(like(token(TestTokens.ec("first"))).body()).contains("the signature is invalid");
        assertThat(like(TestTokens.es256("e1", foreign)).body()).contains("the claim iss");
        assertThat(like(TestTokens.hs256(claims())).body()).contains("no key of jwt-secret-file");
        assertThat(requested).isEmpty();
    }

    @Test
    void tokenCannotChooseTheUrlOfItsKey() {
        start(config);
        JWSHeader.Builder header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .keyID(base + "/kid")
                .jwkURL(URI.create(base + "/jku"))
                .x509CertURL(URI.create(base + "/x5u"))
                .jwk(SECOND.toPublicJWK());

        assertThat(like(token(header, SECOND)).status()).isEqualTo(401);
        assertThat(requested).containsOnly(DISCOVERY, "/keys");
    }

    @Test
    void withdrawnKeyStopsWorkingWithoutAnyNewToken() {
        publish(FIRST, SECOND);
        start(config.with("jwt-refresh-interval", "100ms"));
        String old = token(FIRST);
        assertThat(like(old).status()).isEqualTo(201);

        publish(SECOND);
        await().until(() -> like(old).status() == 401);
        assertThat(like(token(SECOND)).status()).isEqualTo(201);

        String last = token(SECOND);
        publish();
        await().until(() -> like(last).status() == 401);
        await().until(() -> alerts().contains("LikewiseNoProviderKeys"));
    }

    @Test
    void keyThatWasWithdrawnWhileTheNodeWasDownIsNeverAccepted() {
        start(config);
        publish(SECOND);
        start(config);
        assertThat(like(token(FIRST)).status()).isEqualTo(401);

        keys = responding(503, "");
        start(config);
        assertThat(like(token(FIRST)).status()).isEqualTo(503);
        assertThat(like(token(SECOND)).status()).isEqualTo(201);
    }

    @Test
    void knownKeysSurviveAnOutageAndARestart() {
        start(config);
        discovery = keys = responding(503, "");
        start(config);

        assertThat(like(token(FIRST)).status()).isEqualTo(201);
        ReceivedResponse unknown = like(token(SECOND));
        assertThat(unknown.status()).isEqualTo(503);
        assertThat(unknown.body()).contains("/problems/dependency-unavailable");
        assertThat(unknown.header("Retry-After")).isEqualTo("5");
        await().until(() -> alerts().contains("LikewiseProviderKeysStale"));

        discovery = describing(base + "/realm", base + "/moved");
        publish(SECOND);
        assertThat(like(token(SECOND)).status()).isEqualTo(201);
        await().until(() -> !alerts().contains("LikewiseProviderKeysStale"));
    }

    @Test
    void savedKeysOfAnotherSourceOrInADamagedFileAreNotUsed() throws IOException {
        start(config);
        discovery = keys = responding(503, "");
        start(config.with("jwt-jwks-url", base + "/other"));
        assertThat(like(token(FIRST)).status()).isEqualTo(503);

        start(config.with("jwt-issuer", base + "/realm/"));
        await().until(() -> alerts().contains("LikewiseNoProviderKeys"));

        Path saved = dir.resolve("us/provider-keys");
        Files.writeString(saved, Files.readString(saved).replace("first", "other"));
        start(config);
        assertThat(like(token(new JWSHeader.Builder(JWSAlgorithm.ES256), FIRST)).status())
                .isEqualTo(503);
        await().until(() -> alerts().contains("LikewiseNoProviderKeys"));
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void cacheOfAnotherUserIsNotUsed() throws IOException {
        start(config);
        discovery = keys = responding(503, "");
        Files.setAttribute(dir.resolve("us/provider-keys"), "unix:uid", 65_534);

        start(config);

        assertThat(like(token(FIRST)).status()).isEqualTo(503);
    }

    @Test
    void cacheThatBecomesUnwritableIsReported() throws IOException {
        Path blocked = dir.resolve("keys");
        start(config.with("jwt-cache-file", blocked.toString()));
        Files.createDirectory(dir.resolve("keys.new"));
        publish(SECOND);

        assertThat(like(token(SECOND)).status()).isEqualTo(201);
        await().until(() -> node.view().warnings().toString().contains("jwt-cache-file: '" + blocked));
    }

    @Test
    void publishedSecretsAreNotUsed() {
        JWK secret = new OctetSequenceKey.Builder(TestTokens.SECRET.getBytes(StandardCharsets.UTF_8)).build();
        keys = responding(200, new JWKSet(List.of(secret, SECOND, FIRST.toPublicJWK())).toString(false));
        start(config);

        assertThat(like(TestTokens.hs256(claims())).status()).isEqualTo(401);
        assertThat(like(token(SECOND)).status()).isEqualTo(401);
        assertThat(like(token(FIRST)).status()).isEqualTo(201);
    }

    @Test
    void badKeyResponsesLeaveTheKnownKeysInUse() {
        Map<HttpHandler, String> reasons = new LinkedHashMap<>();
        reasons.put(exchange -> endless(exchange, 1, Duration.ofMillis(100)), "timed out");
        reasons.put(exchange -> LockSupport.parkNanos(Duration.ofMinutes(1).toNanos()), "timed out");
        reasons.put(exchange -> endless(exchange, 1 << 16, Duration.ZERO), "a body of more than");
        reasons.put(responding(404, "{\"keys\":[]}"), "status 404");
        for (String garbage :
                List.of("", "<html>", "null", "{}", "{\"keys\":[null]}", "{\"keys\":[{\"kty\":\"EC\"}]}")) {
            reasons.put(responding(200, garbage), "is not a JWK set");
        }
        reasons.put(responding(200, "{\"keys\":" + "[".repeat(200_000)), "is not a JWK set");
        reasons.put(
                responding(200, new JWKSet(Collections.<JWK>nCopies(101, SECOND)).toString()),
                "has more than 100 keys");
        start(config);

        reasons.forEach((response, reason) -> {
            keys = response;
            start(config);
            assertThat(like(token(FIRST)).status()).as(reason).isEqualTo(201);
            await().untilAsserted(() -> assertThat(node.view().warnings())
                    .singleElement()
                    .asString()
                    .startsWith("jwt-issuer: " + base + "/keys ")
                    .contains(reason));
        });
    }

    @Test
    void checkExplainsWhyDiscoveryFails() {
        config = config.with("peer", "127.0.0.1:1");
        assertThatThrownBy(() -> Preflight.check(config.with("jwt-ca-file"))).hasMessageContaining("set jwt-ca-file");
        assertThatThrownBy(() -> Preflight.check(config.with("jwt-issuer", base + "/realm/")))
                .hasMessageContaining("describes " + base + "/realm, not " + base + "/realm/: set jwt-issuer");

        discovery = describing(base + "/realm", "http://127.0.0.1:1/keys");
        assertThatThrownBy(() -> Preflight.check(config)).hasMessageContaining("publishes its keys without TLS");
        for (HttpHandler wrong :
                List.of(responding(200, "<html>"), responding(200, "{}"), describing(base + "/realm", "file:///k"))) {
            discovery = wrong;
            assertThatThrownBy(() -> Preflight.check(config))
                    .hasMessageContaining("is not an OpenID Connect discovery");
        }
    }
}
