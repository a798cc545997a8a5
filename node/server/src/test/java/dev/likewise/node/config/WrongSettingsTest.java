package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawClient.ReceivedResponse;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rolls a wrong value of every setting out to the nodes of a region, and to its gateways. The first process must refuse
 * to start, not become ready, or serve likes.
 */
@Slow
class WrongSettingsTest {
    private static final String ORIGIN = "https://www.example";

    /** By the first process's expected outcome. A value in braces is a file or a URL of this test. */
    private static final String VALUES = """
            refuses | cluster=tset, region=eu, name=us-9, shards=8, spread=2, data={secret}, reactions=love, auth=visitor
            refuses | gossip=192.0.2.1:9080, http=192.0.2.1:8080, admin=192.0.2.1:7080, redis=192.0.2.1:6379
            refuses | keys-dir={missing}, admin-credentials-file={secret}, visitor-key-file={secret}
            refuses | gossip-tls-cert-file={missing}, gossip-tls-key-file={missing}, gossip-tls-ca-file={missing}
            refuses | tls-cert-file={secret}, tls-key-file={secret}, admin-tls-cert-file={secret}, admin-tls-key-file={secret}
            refuses | jwt-ca-file={secret}, jwt-cache-file={secret}, jwt-jwks-file={secret}, jwt-secret-file={missing}
            refuses | filter-token-file={missing}, cell-token-file={missing}, cell-ca-file={secret}
            unready | jwt-issuer={url}/shpo, jwt-jwks-url={url}/kesy, jwt-audience=lieks, jwt-user-claim=email
            unready | cors-origins=https://www.exmple
            unready | filter-url={url}/fliter, filter-token-file={secret}, filter-timeout=1ms, cell-url=a={url}
            serves | cell=a, peer=127.0.0.1:1, advertise-gossip=127.0.0.1:1, advertise-http=http://127.0.0.1:1
            serves | region-url=eu=http://127.0.0.1:1, count-cache=1min, jwt-scope-claim=rolse, jwt-allow-anonymous=true
            serves | private-reads=true, likers-visibility=scope, trusted-proxies=0.0.0.0/0, insecure=true, chaos=true
            serves | rate-user=1, rate-address=1, rate-visitors=1, rate-new-posts=1, rate-comments=1, rate-views=1
            serves | visitor-work-bits=24, new-post-pattern=psot-.*, features=all, relation=mutes, filter-taps=pass
            serves | filter-on-timeout=reject, comment-edit-time=0ms, duplicate-posts=1, views-interval=1h
            serves | trending-visibility=everyone, writers=256, memory-budget=32KiB, connections-max=1
            serves | audit-interval=1ms, scrub-interval=1s, backup-age-limit=1ms, disk-free-percent-min=100
            serves | acks=node, acks-timeout=10ms, forward-timeout=10ms, max-clock-drift=0ms, link-timeout=1h
            serves | log-retention-bytes=0, events-retention=0ms, tap-age-limit=0ms, anti-entropy-interval=1ms
            serves | http-idle-timeout=1s, pause-threshold=1h, drain-notice=1ms, drain-timeout=0ms, live-tick=1min
            serves | log-format=json, log-level=error, access-log=true
            """;

    @TempDir
    Path dir;

    private final ECKey key = TestTokens.ec("key");
    private final Map<String, String> settings = new HashMap<>();
    private HttpServer dependencies;
    private String url;
    private TestCells cells;
    private int users;

    private record Change(String outcome, String name, String value) {}

    private record Server(InetSocketAddress http, InetSocketAddress admin) {}

    /** Replaces the first of two processes. */
    private interface Replacement {
        Server start(Map<String, String> changes);
    }

    /** Starts an identity provider, and a filter service that needs a token and a few milliseconds. */
    @BeforeEach
    void startDependencies() throws IOException {
        dependencies = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        url = "http://127.0.0.1:" + dependencies.getAddress().getPort();
        Map<String, String> pages = Map.of(
                "/shop/.well-known/openid-configuration",
                "{\"issuer\":\"" + url + "/shop\",\"jwks_uri\":\"" + url + "/keys\"}",
                "/keys",
                new JWKSet(key).toString(),
                "/filter Bearer right",
                "{\"verdict\":\"pass\"}");
        dependencies.createContext("/", exchange -> {
            try (exchange) {
                String token = exchange.getRequestHeaders().getFirst("Authorization");
                String page = pages.get(exchange.getRequestURI().getPath() + (token == null ? "" : " " + token));
                await().pollDelay(Duration.ofMillis(20)).until(() -> true);
                exchange.sendResponseHeaders(page == null ? 404 : 200, 0);
                exchange.getResponseBody().write(String.valueOf(page).getBytes(StandardCharsets.UTF_8));
            }
        });
        dependencies.start();
        Files.writeString(dir.resolve("secret"), "s".repeat(32));
        settings.putAll(Map.of(
                "jwt-issuer",
                url + "/shop",
                "jwt-audience",
                "likes",
                "cors-origins",
                ORIGIN,
                "filter-url",
                url + "/filter",
                "filter-token-file",
                Files.writeString(dir.resolve("token"), "right").toString(),
                "filter-timeout",
                "2s",
                "filter-taps",
                "reject"));
        cells = new TestCells(dir);
    }

    @AfterEach
    void stop() {
        cells.close();
        dependencies.stop(0);
    }

    private static Stream<Change> changes() {
        return VALUES.lines()
                .map(line -> line.split(" \\| "))
                .flatMap(row -> Stream.of(row[1].split(", "))
                        .map(pair -> new Change(row[0], pair.split("=", 2)[0], pair.split("=", 2)[1])));
    }

    @Test
    void everySettingHasAWrongValue() {
        assertThat(changes().map(Change::name))
                .containsAll(Stream.concat(NodeConfig.ITEMS.values().stream(), GatewayConfig.ITEMS.values().stream())
                        .filter(item -> !item.setting().fixed())
                        .map(SettingItem::name)
                        .toList());
    }

    @TestFactory
    Stream<DynamicTest> rollingUpdateOfNodes() throws Exception {
        TestCluster cluster = cells.cell("a", config -> config.with(settings), "us");
        Node second =
                cluster.bootstrap(cluster.config("us", "us-2").with(settings).with("cell", "a"));
        Replacement first = changes -> {
            if (cluster.get("us") != null) {
                cluster.stop("us");
            }
            Node node = cluster.start(
                    cluster.config("us").with(settings).with("cell", "a").with(changes));
            return new Server(node.httpAddress(), node.adminAddress());
        };
        return rollOut(
                changes().filter(change -> NodeConfig.ITEMS.containsKey(change.name())),
                first,
                new Server(second.httpAddress(), second.adminAddress()));
    }

    @TestFactory
    Stream<DynamicTest> rollingUpdateOfGateways() throws Exception {
        cells.cell("a", "us");
        Gateway second = cells.gateway(cells.config("us").with(settings));
        Gateway[] running = {null};
        Replacement first = changes -> {
            Stream.ofNullable(running[0]).forEach(Gateway::close);
            running[0] = cells.start(cells.config("us").with(settings).with(changes));
            return new Server(running[0].httpAddress(), running[0].adminAddress());
        };
        // A gateway has no data directory, and must not publish more than its nodes.
        Map<String, String> outcomes = Map.of(
                "region",
                "serves",
                "name",
                "serves",
                "cors-origins",
                "serves",
                "reactions",
                "unready",
                "jwt-allow-anonymous",
                "unready",
                "trending-visibility",
                "unready");
        return rollOut(
                changes()
                        .filter(change -> GatewayConfig.ITEMS.containsKey(change.name()))
                        .map(change -> new Change(
                                outcomes.getOrDefault(change.name(), change.outcome()), change.name(), change.value())),
                first,
                new Server(second.httpAddress(), second.adminAddress()));
    }

    private Stream<DynamicTest> rollOut(Stream<Change> changes, Replacement first, Server second) throws Exception {
        assertServes(first.start(Map.of()));
        // The accepted token is recorded in the background.
        await().during(Duration.ofMillis(500)).until(() -> isReady(second));
        return changes.map(change -> DynamicTest.dynamicTest(change.toString(), () -> {
            Map<String, String> wrong = Map.of(
                    change.name(),
                    change.value()
                            .replace("{url}", url)
                            .replace("{secret}", dir.resolve("secret").toString())
                            .replace("{missing}", dir.resolve("missing").toString()));
            switch (change.outcome()) {
                case "refuses" ->
                    assertThatThrownBy(() -> first.start(wrong))
                            .isInstanceOfAny(
                                    IllegalArgumentException.class,
                                    Node.StartException.class,
                                    UncheckedIOException.class);
                case "unready" -> assertStaysUnready(first.start(wrong));
                default -> assertServes(first.start(wrong));
            }
            assertServes(second);
        }));
    }

    @Test
    void processWithAnExpiredCertificateIsNotReadyUntilItIsRenewed() throws Exception {
        TestAuthority authority = new TestAuthority("public");
        Map<String, String> tls = certificate(authority.issueExpired());
        TestCluster cluster = cells.cell("a", config -> config.with(tls), "us");
        Gateway gateway = cells.gateway(cells.config("us").with(tls));
        List<Server> servers =
                List.of(new Server(null, cluster.get("us").adminAddress()), new Server(null, gateway.adminAddress()));
        servers.forEach(WrongSettingsTest::assertStaysUnready);

        certificate(authority.issueForLoopback());

        await().until(() -> servers.stream().allMatch(WrongSettingsTest::isReady));
    }

    private Map<String, String> certificate(TestAuthority.Issued issued) {
        return Map.of(
                "tls-cert-file",
                        TestAuthority.write(dir.resolve("public.pem"), issued.certificate())
                                .toString(),
                "tls-key-file",
                        TestAuthority.write(dir.resolve("public.key"), issued.key())
                                .toString());
    }

    @Test
    void outageOfTheFilterTakesNoProcessOutOfService() throws Exception {
        Node node = cells.cell("a", config -> config.with(settings), "us").get("us");
        Server server = new Server(node.httpAddress(), node.adminAddress());
        assertServes(server);

        dependencies.stop(0);

        assertThat(like(server).status()).isEqualTo(503);
        assertThat(isReady(server)).isTrue();
    }

    @Test
    void newGatewayIsNotReadyIfACellRefusesItButIsIfACellIsDown() throws Exception {
        cells.cell("a", "us");
        TestCluster b = cells.cell("b", "us");
        cells.gateway("us");
        String admin = "127.0.0.1:" + b.get("us").adminAddress().getPort();
        b.stop("us");
        Gateway duringOutage = cells.start(cells.config("us"));
        await().until(() -> isReady(new Server(null, duringOutage.adminAddress())));

        Path credentials = Files.writeString(dir.resolve("credentials"), "other gateway sha256:" + "0".repeat(64));
        b.bootstrap(b.config("us")
                .with(Map.of("cell", "b", "admin", admin, "admin-credentials-file", credentials.toString())));
        Gateway refused = cells.start(cells.config("us"));

        assertStaysUnready(new Server(null, refused.adminAddress()));
        assertThat(refused.status().reasons()).asString().contains("cell b", "cell-token-file");
        assertThat(isReady(new Server(null, duringOutage.adminAddress()))).isTrue();
    }

    private static void assertStaysUnready(Server server) {
        await().during(Duration.ofMillis(1_500)).until(() -> !isReady(server));
    }

    private void assertServes(Server server) throws Exception {
        await().until(() -> isReady(server));
        ReceivedResponse response = like(server);
        assertThat(response.status()).as(response.body()).isEqualTo(201);
    }

    private static boolean isReady(Server server) {
        try (RawClient client = new RawClient(server.admin())) {
            client.request("GET", "/readyz");
            return client.response().status() == 200;
        }
    }

    private ReceivedResponse like(Server server) throws Exception {
        Map<String, Object> claims = TestTokens.claims("user-" + ++users);
        claims.putAll(Map.of("iss", url + "/shop", "aud", "likes", "exp", 99_999_999_999L));
        String token = TestTokens.signed(JWSAlgorithm.ES256, key.getKeyID(), claims, new ECDSASigner(key));
        try (RawClient client = new RawClient(server.http())) {
            client.request("POST", "/v1/posts/p/likes", "Authorization: Bearer " + token, "Origin: " + ORIGIN);
            return client.response();
        }
    }
}
