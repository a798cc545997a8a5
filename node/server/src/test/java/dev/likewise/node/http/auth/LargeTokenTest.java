package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.config.Limits;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.testkit.Slow;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The token of a user with hundreds of groups, which is nearly as long as a token may be, on every protocol. */
@Slow
class LargeTokenTest {
    @TempDir
    Path dir;

    private final String token = token();

    private static String token() {
        List<String> groups = new ArrayList<>(List.of("likes:batch", "events:read"));
        for (int i = 0; i < 460; i++) {
            groups.add("690222be-ff1a-4d56-abd1-%012d".formatted(i));
        }
        return TestTokens.hs256(Map.of("sub", "ann", "exp", 99_999_999_999L, "groups", groups));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyProtocolAcceptsIt(boolean throughGateway) throws Exception {
        assertThat(token.length()).isBetween(Limits.TOKEN_BYTES_MAX - 1_024, Limits.TOKEN_BYTES_MAX);
        Map<String, String> settings = Map.of(
                "jwt-secret-file",
                Files.writeString(dir.resolve("secret"), TestTokens.SECRET).toString(),
                "jwt-scope-claim",
                "groups",
                "redis",
                "127.0.0.1:0");
        try (TestCells cells = new TestCells(dir)) {
            Node node = cells.cell("a", config -> config.with(settings), "us").get("us");
            Gateway gateway = throughGateway ? cells.gateway(cells.config("us").with(settings)) : null;
            InetSocketAddress http = throughGateway ? gateway.httpAddress() : node.httpAddress();

            overHttp1(http);
            overHttp2(http);
            overWebSocket(http);
            try (RedisSocket redis =
                    new RedisSocket((throughGateway ? gateway.redisAddress() : node.redisAddress()).orElseThrow())) {
                redis.send("*2|$4|AUTH|$" + token.length() + "|" + token + "|").expect("+OK");
                redis.send("AUTH " + token + "|").expect("+OK");
            }
        }
    }

    private void overHttp1(InetSocketAddress address) {
        String[] headers = {"Authorization: Bearer " + token, "Cookie: " + "c".repeat(4_096)};
        try (RawClient client = new RawClient(address)) {
            assertThat(client.request("POST", "/v1/posts/a/likes", headers)
                            .response()
                            .status())
                    .isEqualTo(201);
            // A gateway forwards the scopes for the first, and the token itself for the second.
            for (String path : List.of("/v1/me/likes", "/v1/changes")) {
                assertThat(client.request("GET", path, headers).response().status())
                        .as(path)
                        .isEqualTo(200);
            }
        }
    }

    private void overHttp2(InetSocketAddress address) {
        try (Http2Client client = Http2Client.to(address)) {
            int stream = client.request("POST", "/v1/posts/b/likes", "authorization", "Bearer " + token);

            assertThat(client.response(stream).status()).isEqualTo(201);
        }
    }

    private void overWebSocket(InetSocketAddress address) throws Exception {
        CompletableFuture<String> ack = new CompletableFuture<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
                if (text.toString().matches(".*\"(k1|error)\".*")) {
                    ack.complete(text.toString());
                }
                return WebSocket.Listener.super.onText(socket, text, last);
            }
        };
        WebSocket open = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("likewise.v1")
                .buildAsync(URI.create("ws://127.0.0.1:" + address.getPort() + "/v1/live"), listener)
                .thenCompose(socket -> socket.sendText("{\"type\":\"auth\",\"token\":\"" + token + "\"}", true))
                .thenCompose(socket -> socket.sendText("{\"type\":\"like\",\"post\":\"c\",\"id\":\"k1\"}", true))
                .get();

        assertThat(ack.get()).contains("\"liked\":true");
        open.abort();
    }
}
