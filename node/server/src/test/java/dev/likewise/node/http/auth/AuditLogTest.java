package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawClient.ReceivedResponse;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests roles and the audit log on a real node behind a real gateway, which share one credentials file. */
@Slow
class AuditLogTest {
    private static final String ANN = TestTokens.longLived("ann", "");

    private Path file;
    private TestCells cells;
    private Node node;
    private Gateway gateway;
    private CapturedLog log;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        log = new CapturedLog();
        file = dir.resolve("credentials");
        Path token =
                Files.writeString(dir.resolve("token"), AdminCredentials.add(file, "gw", Role.GATEWAY, Instant.EPOCH));
        String secret =
                Files.writeString(dir.resolve("secret"), TestTokens.SECRET).toString();
        cells = new TestCells(dir);
        node = cells.cell(
                        "a",
                        config -> config.with("jwt-secret-file", secret)
                                .with("trusted-proxies", "127.0.0.1")
                                .with("redis", "127.0.0.1:0")
                                .with("relation", "saves")
                                .with("admin-credentials-file", file.toString()),
                        "us")
                .get("us");
        gateway = cells.gateway(cells.config("us")
                .with("jwt-secret-file", secret)
                .with("admin-credentials-file", file.toString())
                .with("relation", "saves")
                .with("cell-token-file", token.toString()));
    }

    @AfterEach
    void stop() {
        cells.close();
        log.close();
    }

    private static ReceivedResponse call(
            InetSocketAddress port, String token, String line, String body, String... more) {
        try (RawClient client = new RawClient(port)) {
            Stream<String> headers = Stream.of(
                    token.isEmpty() ? "Accept: */*" : "Authorization: Bearer " + token,
                    "Content-Type: application/json",
                    "Content-Length: " + body.length());
            String[] words = line.split(" ", 2);
            return client.request(
                            words[0],
                            words[1],
                            Stream.concat(headers, Stream.of(more)).toArray(String[]::new))
                    .send(body)
                    .response();
        }
    }

    /** Adds a credential while both processes run, and waits until they have it. */
    private String credential(String name, Role role) throws IOException {
        String token = AdminCredentials.add(file, name, role, Instant.EPOCH);
        for (InetSocketAddress port : List.of(node.adminAddress(), gateway.adminAddress())) {
            await().until(() -> call(port, token, "GET /metrics", "").status() != 401);
        }
        return token;
    }

    private List<String> entries(String... parts) {
        return log.lines().stream()
                .filter(line ->
                        line.startsWith("INFO audit ") && Stream.of(parts).allMatch(line::contains))
                .toList();
    }

    @Test
    void anErasureIsRecordedAtItsStartAndEndWithoutTheUsersId() throws IOException {
        String token = credential("alice", Role.ADMIN);
        String body = "{\"users\":[\"somebody\"]}";

        ReceivedResponse erased =
                call(node.adminAddress(), token, "POST /v1/admin/erasures", body, "X-Forwarded-For: 192.0.2.7");

        assertThat(erased.status()).isEqualTo(200);
        String proof = new Erasure(Erasure.Kind.USER, "somebody").proof();
        assertThat(entries("credential=\"alice\"", "client=\"192.0.2.7\"", "path=\"/v1/admin/erasures\"", proof))
                .extracting(line -> line.split(" ", -1)[2])
                .containsExactly("started", "completed");
        log.assertContainsNoneOf("somebody", token);
    }

    @Test
    void anImportedErasureIsRecordedByItsProofBeforeItIsWritten() throws IOException {
        String token = credential("alice", Role.ADMIN);
        byte[] lines = DumpLine.encode(List.of(
                new DumpLine("", "somebody", 1, DumpLine.NO_BASE, "erase_user"),
                new DumpLine("something", "", 1, DumpLine.NO_BASE, "erase_post")));

        try (RawClient client = new RawClient(node.adminAddress())) {
            client.request(
                    "POST",
                    "/v1/admin/import",
                    "Authorization: Bearer " + token,
                    "Content-Type: application/x-ndjson",
                    "Content-Length: " + lines.length);
            assertThat(client.send(new String(lines, StandardCharsets.UTF_8))
                            .response()
                            .status())
                    .isEqualTo(200);
        }

        String user = new Erasure(Erasure.Kind.USER, "somebody").proof();
        String post = new Erasure(Erasure.Kind.POST, "something").proof();
        assertThat(entries("credential=\"alice\"", "/v1/admin/import", user, post))
                .extracting(line -> line.split(" ", -1)[2])
                .containsExactly("started", "completed");
        log.assertContainsNoneOf("somebody", "something");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedPrivilegedCallsOnThePublicPortAreRecorded(boolean atGateway) {
        InetSocketAddress port = atGateway ? gateway.httpAddress() : node.httpAddress();
        for (String route : List.of(
                "GET /v1/moderation/queue",
                "PUT /v1/moderation/bans/{account}",
                "GET /v1/export",
                "GET /v1/changes",
                "PUT /v1/posts/{post}/settings")) {
            String line = route.replaceAll("[{}]", "");
            String path = "path=\"" + route.split(" ", 2)[1] + "\"";
            assertThat(call(port, ANN, line, "").status()).isEqualTo(403);
            assertThat(call(port, "", line, "").status()).isEqualTo(401);

            assertThat(entries("rejected", "user=\"ann\"", path)).as(route).hasSize(1);
            assertThat(entries("rejected", "token=\"missing\"", path)).as(route).hasSize(1);
        }
        assertThat(call(port, ANN, "GET /v1/me/blocked", "", "X-User-Id: bob").status())
                .isEqualTo(403);
        assertThat(entries("rejected", "user=\"ann\"", "users:act")).hasSize(1);

        int before = entries().size();
        assertThat(call(port, "", "POST /v1/posts/p/likes", "").status()).isEqualTo(401);
        assertThat(entries()).as("a like is not privileged").hasSize(before);
    }

    @Test
    void refusedRedisCommandsAreRecorded() throws IOException {
        String writer = TestTokens.longLived("app", "likes:batch");
        try (RedisSocket redis = new RedisSocket(ThroughGateway.redis(node))) {
            assertThat(redis.send("SADD p eve|AUTH " + ANN + "|AUTH " + writer + "|SCARD ~saves:p|QUIT")
                            .rest())
                    .contains("NOAUTH", "WRONGPASS", "NOPERM");
        }

        assertThat(entries("rejected", "command=\"sadd\"", "token=\"missing\"")).hasSize(1);
        assertThat(entries("rejected", "command=\"auth\"", "user=\"ann\"")).hasSize(1);
        assertThat(entries("rejected", "command=\"scard\"", "user=\"app\"")).hasSize(1);
    }

    @Test
    void anonymousRefusalsAreBoundedAndHideNoUser() {
        for (int i = 0; i < 500; i++) {
            String from = "X-Forwarded-For: 192.0.2." + i % 250;
            call(node.httpAddress(), "", "PUT /v1/moderation/bans/u" + i, "", from);
        }
        call(node.httpAddress(), ANN, "GET /v1/export", "");
        node.close();

        assertThat(entries("rejected", "user=\"ann\"", "/v1/export")).hasSize(1);
        assertThat(entries("rejected", "omitted=")).hasSize(1);
        assertThat(entries("rejected")).hasSizeBetween(AuditLog.KINDS_MAX, 4 * AuditLog.KINDS_MAX + 2);
    }

    @Test
    void aConsumerReadsThroughAGatewayWithItsOwnTokenUntilThatIsRevoked() throws IOException {
        String token = credential("kafka", Role.FEED);
        String signed = TestTokens.longLived("search", "events:read");
        assertThat(call(gateway.httpAddress(), ANN, "POST /v1/posts/p/likes", "")
                        .status())
                .isEqualTo(201);

        for (int i = 0; i < 3; i++) {
            assertThat(call(gateway.adminAddress(), token, "GET /v1/export?of=everything", "")
                            .body())
                    .contains("ann");
            assertThat(call(gateway.httpAddress(), signed, "GET /v1/changes", "")
                            .body())
                    .contains("ann");
        }
        assertThat(call(gateway.adminAddress(), signed, "GET /v1/export?of=everything", "")
                        .status())
                .isEqualTo(403);

        assertThat(entries("completed", "credential=\"kafka\"", "/v1/export", "everything"))
                .hasSize(2);
        assertThat(entries("completed", "credential=\"kafka\"", "forwarded")).hasSize(1);
        assertThat(entries("completed", "user=\"search\"", "/v1/changes", "forwarded"))
                .hasSize(1);
        try (RawClient stream = new RawClient(gateway.adminAddress())) {
            stream.request(
                    "GET", "/v1/changes?after=end", "Authorization: Bearer " + token, "Accept: text/event-stream");
            assertThat(stream.headResponse().status()).isEqualTo(200);

            Files.writeString(
                    file,
                    Files.readString(file)
                            .lines()
                            .filter(line -> !line.startsWith("kafka"))
                            .collect(Collectors.joining("\n")));

            assertThat(stream.rest()).contains("event: problem", "unauthorized");
        }
        await().until(() ->
                entries("revoked", "credential=\"kafka\"", "role=\"feed\"").size() == 2);
        assertThat(call(node.adminAddress(), token, "GET /v1/changes/ranges", "")
                        .status())
                .isEqualTo(401);
        assertThat(entries("rejected", "credential=\"kafka\"", "path=\"/v1/changes/ranges\""))
                .hasSize(1);
        gateway.close();
        assertThat(entries("credential=\"kafka\"", "/v1/export", "repeats=\"2\""))
                .hasSize(1);
    }

    @Test
    void aModeratorIsRecordedButAUserIsNot() {
        String moderator = TestTokens.longLived("mo", "moderate");
        String text = "{\"text\":\"the words of a comment\"}";
        var first = TestJson.tree(call(gateway.httpAddress(), ANN, "POST /v1/posts/p/comments", text)
                .body());
        var second = TestJson.tree(call(gateway.httpAddress(), ANN, "POST /v1/posts/q/comments", text)
                .body());
        String id = first.get("id").asText();
        String version = TestJson.tree(
                        call(node.httpAddress(), moderator, "GET /v1/moderation/comments/" + id + "?post=p", "")
                                .body())
                .get("version")
                .asText();
        String verdict = "{\"status\":\"filtered\",\"version\":\"" + version + "\"}";

        assertThat(call(node.httpAddress(), moderator, "PUT /v1/moderation/comments/" + id + "/status?post=p", verdict)
                        .status())
                .isEqualTo(200);
        assertThat(call(gateway.httpAddress(), moderator, "DELETE /v1/posts/p/comments/" + id, "")
                        .status())
                .isEqualTo(204);
        assertThat(call(
                                gateway.httpAddress(),
                                ANN,
                                "DELETE /v1/posts/q/comments/"
                                        + second.get("id").asText(),
                                "")
                        .status())
                .isEqualTo(204);

        assertThat(entries("completed", "user=\"mo\"", id, "filtered", "status=\"200\""))
                .hasSize(1);
        assertThat(entries("completed", "credential=\"gw\"", "user=\"mo\"", id, "DELETE", "forwarded"))
                .hasSize(1);
        for (int i = 0; i < 50; i++) {
            call(node.httpAddress(), moderator, "PUT /v1/moderation/comments/" + moderator + i + "/status", verdict);
        }
        assertThat(entries("status=\"400\""))
                .singleElement()
                .asString()
                .contains("/v1/moderation/comments/{id}/status");
        assertThat(entries("\"ann\"")).isEmpty();
        log.assertContainsNoneOf("the words of a comment", moderator);
    }

    @Test
    void aTokenThatIsRevokedDuringItsRequestIsRecorded() throws IOException {
        String before = Files.readString(file);
        String token = credential("eve", Role.ADMIN);
        try (RawClient client = new RawClient(node.adminAddress())) {
            client.request(
                    "POST",
                    "/v1/admin/erasures",
                    "Authorization: Bearer " + token,
                    "Content-Type: application/json",
                    "Content-Length: 2",
                    "Expect: 100-continue");
            assertThat(client.headResponse().status()).isEqualTo(100);
            Files.writeString(file, before);
            await().until(() -> entries("audit revoked", "\"eve\"").size() == 2);

            assertThat(client.send("{}").response().status()).isEqualTo(401);
        }
        assertThat(entries("rejected", "credential=\"eve\"", "/v1/admin/erasures"))
                .hasSize(1);
    }

    @Test
    void aFloodOfRejectionsIsCountedAndHidesNoStolenCredential() throws IOException {
        String stolen = credential("prometheus", Role.METRICS);
        int before = entries("rejected").size();

        for (int i = 0; i < 500; i++) {
            String from = "X-Forwarded-For: 192.0.2." + i % 250;
            assertThat(call(node.adminAddress(), "a-guess-at-a-token-" + i, "GET /v1/export", "", from)
                            .status())
                    .isEqualTo(401);
            assertThat(call(node.adminAddress(), ANN, "GET /v1/export", "", from)
                            .status())
                    .isEqualTo(403);
            assertThat(call(node.httpAddress(), ANN + i, "GET /v1/me/likes", "", from)
                            .status())
                    .isEqualTo(401);
        }
        assertThat(call(node.adminAddress(), stolen, "POST /v1/admin/erasures", "{}")
                        .status())
                .isEqualTo(403);

        assertThat(entries("rejected", "credential=\"prometheus\"", "/v1/admin/erasures"))
                .hasSize(1);
        node.close();
        assertThat(entries("rejected").size() - before).isBetween(AuditLog.KINDS_MAX, 3 * (2 * AuditLog.KINDS_MAX + 1));
        assertThat(entries("rejected", "omitted=")).hasSize(2);
        assertThat(entries("rejected", "client=\"192.0.2.1\"", "repeats=\"1\"").stream()
                        .filter(line -> !line.contains("user=")))
                .hasSize(2);
        log.assertContainsNoneOf("a-guess-at-a-token", ANN, stolen);
    }
}
