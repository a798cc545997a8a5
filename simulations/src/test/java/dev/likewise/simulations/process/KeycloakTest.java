package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with the settings of the guide's recipe, and a real Keycloak that rotates its keys and then fails. */
@Slow
class KeycloakTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int CLIENTS = 3;
    private static final int LIKES_MAX = 100_000;

    private static final String REALM = """
            {"realm": "shop", "enabled": true, "accessTokenLifespan": 1800,
             "roles": {"client": {"likewise": [{"name": "moderate"}, {"name": "users:act"}]}},
             "clients": [
               {"clientId": "likewise", "standardFlowEnabled": false},
               {"clientId": "other", "fullScopeAllowed": false, "publicClient": true, "directAccessGrantsEnabled": true},
               {"clientId": "web", "fullScopeAllowed": false, "publicClient": true, "directAccessGrantsEnabled": true,
                "protocolMappers": [%1$s]},
               {"clientId": "portal", "fullScopeAllowed": false, "publicClient": true, "directAccessGrantsEnabled": true,
                "protocolMappers": [%1$s,
                  {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
                   "config": {"claim.name": "groups", "full.path": "true", "access.token.claim": "true"}}]},
               {"clientId": "backend", "fullScopeAllowed": false, "secret": "secret", "serviceAccountsEnabled": true,
                "protocolMappers": [%1$s]}],
             "groups": [%3$s],
             "clientScopeMappings": {"likewise": [
               {"client": "web", "roles": ["moderate"]}, {"client": "backend", "roles": ["users:act"]}]},
             "users": [
               {"username": "ann", "email": "ann@shop.example", %2$s, "groups": [%4$s]},
               {"username": "mod", "email": "mod@shop.example", %2$s, "clientRoles": {"likewise": ["moderate"]}},
               {"username": "service-account-backend", "enabled": true, "serviceAccountClientId": "backend",
                "clientRoles": {"likewise": ["users:act"]}}]}
            """.formatted("""
            {"name": "audience", "protocol": "openid-connect", "protocolMapper": "oidc-audience-mapper",
             "config": {"included.client.audience": "likewise", "access.token.claim": "true"}}
            """, """
            "enabled": true, "firstName": "A", "lastName": "B", "credentials": [{"type": "password", "value": "secret"}]
            """, groups("{\"name\": \"%s\"}"), groups("\"/%s\""));

    @TempDir
    Path home;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ObjectMapper json = new ObjectMapper();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final String provider = "http://" + HOST + ":" + NodeProcess.freePort(HOST);
    private ChildProcess keycloak;
    private NodeProcess node;

    private static String groups(String format) {
        return IntStream.range(0, 160)
                .mapToObj(i -> format.formatted(
                        "CN=Team " + i + ",OU=Security Groups,OU=Europe,OU=Departments,DC=corp,DC=shop,DC=example"))
                .collect(Collectors.joining(","));
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        if (node != null) {
            node.close();
        }
        if (keycloak != null) {
            keycloak.kill();
        }
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void usersSignInThroughRotationsAndAnOutage() throws Exception {
        startKeycloak();
        start(Map.of("jwt-scope-claim", ""));
        awaitReadiness(200, "");
        checkRequestedScopeGrantsNothing();
        start(Map.of());
        awaitReadiness(200, "");

        checkClaims();
        checkManyGroups();
        checkWrongSettings();
        String old = accessToken("web", "ann");
        assertThat(like("old", old).statusCode()).isEqualTo(201);
        rotateKeysUnderTraffic();
        assertThat(like("still", old).statusCode()).isEqualTo(201);

        withdraw(header(old).getKeyID());
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> like("old", old).statusCode() == 401);

        String beforeOutage = accessToken("web", "ann");
        keycloak.freeze();
        assertThat(like("outage", beforeOutage).statusCode()).isEqualTo(201);
        restartNode();
        assertThat(like("hanging", beforeOutage).statusCode()).isEqualTo(201);
        keycloak.kill();
        restartNode();
        assertThat(like("dead", beforeOutage).statusCode()).isEqualTo(201);
        assertThat(like("dead", old).statusCode()).isEqualTo(503);
        assertThat(node.output()).contains("(timed out)", "(connection refused)");
    }

    /** Starts or restarts the node with the recipe's settings, except for some changes. An empty value removes one. */
    private void start(Map<String, String> changes) throws Exception {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "jwt-issuer", provider + "/realms/shop",
                "jwt-audience", "likewise",
                "jwt-scope-claim", "resource_access.likewise.roles"));
        settings.putAll(changes);
        settings.values().removeIf(String::isEmpty);
        Path file = Files.write(
                home.resolve("auth.properties"),
                settings.entrySet().stream().map(Object::toString).toList());
        if (node == null) {
            node = new NodeProcess(home, "us").with(LenientSettings.forNode()).with("--config=" + file);
        } else {
            node.kill();
        }
        node.start(List.of());
    }

    /** Any user can request an optional client scope. */
    private void checkRequestedScopeGrantsNothing() throws Exception {
        admin("POST", "/client-scopes", """
                {"id": "act", "name": "users:act", "protocol": "openid-connect"}""");
        String web = json.readTree(admin("GET", "/clients?clientId=web", ""))
                .at("/0/id")
                .asText();
        admin("PUT", "/clients/" + web + "/optional-client-scopes/act", "");
        String token = grant("shop", "grant_type=password&scope=users:act&password=secret&client_id=web&username=ann")
                .path("access_token")
                .asText();
        assertThat(JWSObject.parse(token).getPayload().toJSONObject().get("scope"))
                .asString()
                .contains("users:act");

        assertThat(call("GET", node.url() + "/v1/me/blocked?user=bob", token, "")
                        .statusCode())
                .isEqualTo(403);
        assertThat(like("own", token).statusCode()).isEqualTo(201);
    }

    private void checkManyGroups() throws Exception {
        String token = accessToken("portal", "ann");

        assertThat(token.length()).isGreaterThan(16 << 10);
        assertThat(like("groups", token).statusCode()).isEqualTo(201);
    }

    /** The realm master exists too, and has valid keys. */
    private void checkWrongSettings() throws Exception {
        Map<Map<String, String>, String> reasons = Map.of(
                Map.of("jwt-issuer", provider + "/realms/shpo"), "status 404",
                Map.of("jwt-jwks-url", provider + "/realms/master/protocol/openid-connect/certs"), "jwt-jwks-url is",
                Map.of("jwt-audience", "likewsie"), "jwt-audience is");
        for (Map.Entry<Map<String, String>, String> wrong : reasons.entrySet()) {
            start(wrong.getKey());
            awaitReadiness(503, wrong.getValue());
        }
        start(Map.of());
        awaitReadiness(200, "");
    }

    private void awaitReadiness(int status, String reason) {
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            HttpResponse<String> readiness = call("GET", node.adminUrl() + "/readyz", "", "");
            assertThat(readiness.statusCode()).isEqualTo(status);
            assertThat(readiness.body()).contains(reason);
        });
    }

    private void checkClaims() throws Exception {
        String ann = accessToken("web", "ann");
        assertThat(json.readTree(like("p", ann).body()).path("user").asText())
                .isEqualTo(JWSObject.parse(ann).getPayload().toJSONObject().get("sub"));
        assertThat(call("GET", node.url() + "/v1/moderation/queue", ann, "").statusCode())
                .isEqualTo(403);
        assertThat(call("GET", node.url() + "/v1/moderation/queue", accessToken("web", "mod"), "")
                        .statusCode())
                .isEqualTo(200);

        assertThat(like("p", accessToken("other", "mod")).body()).contains("aud", "jwt-audience");
        assertThat(like("p", adminToken()).body()).contains("the claim iss does not match jwt-issuer");
        JsonNode all = signIn("shop", "web", "ann");
        assertThat(like("p", all.path("id_token").asText()).body()).contains("this is not an access token");
        assertThat(like("p", all.path("refresh_token").asText()).statusCode()).isEqualTo(401);
    }

    /** Each request has a new token, and Keycloak signs with a new key as soon as it has one. */
    private void rotateKeysUnderTraffic() throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        AtomicInteger likes = new AtomicInteger();
        Map<String, Set<String>> keysByAlgorithm = new ConcurrentHashMap<>();
        List<Future<?>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(threads.submit(() -> {
                while (running.get() && likes.get() < LIKES_MAX) {
                    String token = grant("shop", "grant_type=client_credentials&client_id=backend&client_secret=secret")
                            .path("access_token")
                            .asText();
                    String url = node.url() + "/v1/posts/hot/likes?user=u" + likes.incrementAndGet();
                    HttpResponse<String> response = call("POST", url, token, "");
                    assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
                    keysByAlgorithm
                            .computeIfAbsent(
                                    header(token).getAlgorithm().getName(), any -> ConcurrentHashMap.newKeySet())
                            .add(header(token).getKeyID());
                }
                return null;
            }));
        }
        awaitKeys(keysByAlgorithm, "RS256", 1, clients);
        admin("POST", "/components", """
                {"name": "second", "providerId": "rsa-generated", "providerType": "org.keycloak.keys.KeyProvider",
                 "config": {"priority": ["200"]}}""");
        awaitKeys(keysByAlgorithm, "RS256", 2, clients);
        for (String algorithm : List.of("PS256", "EdDSA", "ES256")) {
            admin("PUT", "", "{\"defaultSignatureAlgorithm\": \"" + algorithm + "\"}");
            awaitKeys(keysByAlgorithm, algorithm, 1, clients);
        }
        running.set(false);
        for (Future<?> client : clients) {
            client.get();
        }
        String count = call("GET", node.url() + "/v1/posts/hot/likes", "", "").body();
        assertThat(json.readTree(count).path("count").asInt()).isEqualTo(likes.get());
    }

    private static void awaitKeys(Map<String, Set<String>> seen, String algorithm, int keys, List<Future<?>> clients) {
        await().atMost(TIMEOUT).until(() -> {
            for (Future<?> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            return seen.getOrDefault(algorithm, Set.of()).size() >= keys;
        });
    }

    private void withdraw(String keyId) throws Exception {
        for (JsonNode key : json.readTree(admin("GET", "/keys", "")).path("keys")) {
            if (key.path("kid").asText().equals(keyId)) {
                admin("DELETE", "/components/" + key.path("providerId").asText(), "");
            }
        }
    }

    private void restartNode() throws InterruptedException {
        node.kill();
        node.start(List.of());
        awaitReadiness(200, "");
    }

    /** Keycloak writes into its installation, so it runs from a copy. */
    private void startKeycloak() throws IOException {
        Path copy = home.resolve("keycloak");
        Path program = Prerequisites.program("kc.sh", "Keycloak");
        Command.run("cp", "-r", program.toRealPath().getParent().getParent().toString(), copy.toString());
        Files.writeString(Files.createDirectories(copy.resolve("data/import")).resolve("shop-realm.json"), REALM);
        keycloak = ChildProcess.start(
                home.resolve("keycloak.log"),
                List.of(
                        "env",
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "JAVA_OPTS_APPEND=-XX:TieredStopAtLevel=1",
                        "KC_BOOTSTRAP_ADMIN_USERNAME=admin",
                        "KC_BOOTSTRAP_ADMIN_PASSWORD=secret",
                        "sh",
                        copy.resolve("bin/kc.sh").toString(),
                        "start-dev",
                        "--import-realm",
                        "--http-host=" + HOST,
                        "--http-port=" + URI.create(provider).getPort()));
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(keycloak::requireAlive)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> call("GET", provider + "/realms/shop", "", "").statusCode() == 200);
    }

    private static JWSHeader header(String token) throws Exception {
        return JWSObject.parse(token).getHeader();
    }

    private String accessToken(String client, String user) throws Exception {
        return signIn("shop", client, user).path("access_token").asText();
    }

    private String adminToken() throws Exception {
        return signIn("master", "admin-cli", "admin").path("access_token").asText();
    }

    private JsonNode signIn(String realm, String client, String user) throws Exception {
        return grant(
                realm, "grant_type=password&scope=openid&password=secret&client_id=" + client + "&username=" + user);
    }

    private JsonNode grant(String realm, String form) throws Exception {
        HttpResponse<String> response =
                call("POST", provider + "/realms/" + realm + "/protocol/openid-connect/token", "", form);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return json.readTree(response.body());
    }

    private String admin(String method, String path, String body) throws Exception {
        HttpResponse<String> response = call(method, provider + "/admin/realms/shop" + path, adminToken(), body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    private HttpResponse<String> like(String post, String token) throws Exception {
        return call("POST", node.url() + "/v1/posts/" + post + "/likes", token, "");
    }

    private HttpResponse<String> call(String method, String url, String token, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).method(method, BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        if (!body.isEmpty()) {
            request.header(
                    "Content-Type", body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded");
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
