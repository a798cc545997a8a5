package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Under {@code auth none}, the public port rejects cross-site requests and DNS rebinding. */
class ForeignPageTest {
    private static final String LIKE = "POST /v1/posts/p/likes?user=ann";

    private static RunningNode start(String setting, String value) {
        return new RunningNode(NodeConfig.of("c", "us", "us-1", Path.of("unused"))
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with(setting, value)
                .api());
    }

    /** @param headers separated by bars */
    private static int status(RunningNode node, String request, String headers) {
        return status(node.raw(), request, headers);
    }

    private static int status(RawClient client, String request, String headers) {
        try (client) {
            client.send(request + " HTTP/1.1\r\n" + headers.replace("|", "\r\n") + "\r\n\r\n");
            return client.response().status();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Host: localhost:8080, 201",
        "Host: [0:0:0:0:0:0:0:1]:8080, 201",
        "Host: 127.0.0.1:8080|Origin: http://127.0.0.1:8080, 201",
        "Host: 127.0.0.1:8080|Origin: https://app.example, 201",
        "Host: 127.0.0.1:8080|Origin: http://localhost:5173|Sec-Fetch-Site: same-origin, 201",
        "Host: 127.0.0.1:8080|Origin: http://localhost:5173|Sec-Fetch-Site: same-site, 403",
        "Host: 127.0.0.1:8080|Origin: https://evil.example, 403",
        "Host: 127.0.0.1:8080|Origin: null, 403",
        "Host: evil.example:8080|Origin: http://evil.example:8080|Sec-Fetch-Site: same-origin, 403",
        "Host: localhost.evil.example, 403"
    })
    void likeCountsOnlyFromAnAllowedPageAndALoopbackHost(String headers, int expected) {
        try (RunningNode node = start("cors-origins", "https://App.Example:443/")) {
            assertThat(status(node, LIKE, headers)).isEqualTo(expected);
            assertThat(node.get("/v1/posts/p/likes?user=ann").body()).contains("\"liked\":" + (expected == 201));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /v1/changes", "GET /v1/export", "DELETE /v1/posts/p/comments/c?user=ann"})
    void foreignHostIsRejectedEvenIfEveryOriginIsAllowed(String request) {
        try (RunningNode node = start("cors-origins", "*")) {
            assertThat(status(node, request, "Host: evil.example")).isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "app.localhost, true",
        "API.my_app.LocalHost:8080, true",
        "localhost., true",
        "app.localhost.:8080, true",
        "127.0.0.2.:8080, true",
        "[::ffff:7f00:1]:8080, true",
        "localhost.evil.example, false",
        "app.localhost.evil.example., false",
        "evillocalhost, false",
        "evil-localhost:8080, false",
        "localhost.., false",
        "127.0.0.1.evil.example, false",
        "127.0.0.256, false",
        "0.0.0.0:8080, false",
        "[::], false",
        "[64:ff9b::7f00:1], false"
    })
    void bothPortsAcceptExactlyTheNamesOfThisMachine(String authority, boolean isLocal) {
        String handshake = "|Upgrade: websocket|Connection: Upgrade|Sec-WebSocket-Version: 13"
                + "|Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==";
        try (RunningNode node = start("cors-origins", "localhost")) {
            for (String headers : List.of("Host: " + authority, "Host: localhost|Origin: http://" + authority)) {
                assertThat(status(node, "GET /v1/ping", headers)).as(headers).isEqualTo(isLocal ? 204 : 403);
                assertThat(status(node, "GET /v1/live", headers + handshake))
                        .as(headers)
                        .isEqualTo(isLocal ? 101 : 403);
                assertThat(status(node.rawAdmin(), "GET /metrics", headers))
                        .as(headers)
                        .isEqualTo(isLocal ? 200 : 403);
            }
        }
    }

    @Test
    void insecureAcceptsAnyHostButNoForeignOrigin() {
        try (RunningNode node = start("insecure", "true")) {
            assertThat(status(node, LIKE, "Host: likewise:8080|Origin: https://evil.example"))
                    .isEqualTo(403);
            assertThat(status(node, LIKE, "Host: likewise:8080|Origin: http://likewise:8080"))
                    .isEqualTo(201);
        }
    }

    @Test
    void portWithTokensAcceptsAnyHost() {
        try (RunningNode node = TestNodes.withTokens()) {
            assertThat(status(
                            node, LIKE, "Host: likes.example|Authorization: Bearer " + TestTokens.longLived("ann", "")))
                    .isEqualTo(201);
        }
    }
}
