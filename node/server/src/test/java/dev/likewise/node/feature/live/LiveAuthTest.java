package dev.likewise.node.feature.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.contract.VisitorCases;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawSocket;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the authentication of WebSockets with tokens. */
@Slow
public class LiveAuthTest {
    private final RunningNode running = TestNodes.withTokens();

    @AfterEach
    void stop() {
        running.close();
    }

    private static String auth(String token) {
        return "{\"type\":\"auth\",\"token\":\"" + token + "\"}";
    }

    private SocketClient authenticated(String token) {
        return SocketClient.to(running, "", "likewise.v1").send(auth(token));
    }

    @Test
    void largeTokenIsAcceptedInTheFirstFrame() {
        String token = TestTokens.longLived("u1", "s".repeat(5_500));
        assertThat(token).hasSizeGreaterThan(7 << 10);
        try (SocketClient client = authenticated(token)) {
            assertThat(client.protocol()).isEqualTo("likewise.v1");
            JsonNode hello = client.next("hello");
            assertThat(hello.get("user").asText()).isEqualTo("u1");
            assertThat(hello.get("posts_max").asInt()).isEqualTo(4);
            assertThat(client.tap("like", "p", "k1").next("ack").get("user").asText())
                    .isEqualTo("u1");
        }
    }

    @Test
    void gatewayScopeRaisesTheSubscriptionLimit() {
        try (SocketClient client = authenticated(TestTokens.longLived("edge", "live:gateway"))) {
            assertThat(client.next("hello").get("posts_max").asInt()).isEqualTo(400);
        }
    }

    @Test
    void tokenIsAcceptedAsTheFirstMessage() {
        try (SocketClient client = SocketClient.to(running, "")) {
            client.send(auth(TestTokens.longLived("u1", "")));
            // These are sent before the token is verified, and processed afterward.
            client.subscribe("p").tap("like", "p", "k1");
            assertThat(client.next("hello").get("user").asText()).isEqualTo("u1");
            assertThat(client.until("ack").get("user").asText()).isEqualTo("u1");
        }
    }

    @Test
    void anonymousSocketMayOnlySubscribe() {
        try (SocketClient client = SocketClient.to(running, "", "likewise.v1", "likewise.anonymous")) {
            assertThat(client.next("hello").has("user")).isFalse();
            assertThat(client.subscribe("p").next("count").get("post").asText()).isEqualTo("p");
            assertThat(client.tap("like", "p", "k1")
                            .until("error")
                            .get("status")
                            .asInt())
                    .isEqualTo(401);
            assertThat(client.send(auth(TestTokens.longLived("u1", ""))).closeCode())
                    .isEqualTo(4403);
        }
    }

    @Test
    void firstMessageMustBeAuth() {
        try (SocketClient client = SocketClient.to(running, "").subscribe("p")) {
            assertThat(client.closeCode()).isEqualTo(4401);
        }
    }

    @Test
    void missingAuthMessageTimesOut() {
        try (SocketClient client = SocketClient.to(running, "")) {
            assertThat(client.closeCode()).isEqualTo(4401);
        }
    }

    @Test
    void invalidTokenClosesTheSocket() {
        try (SocketClient client = SocketClient.to(running, "").send(auth("no.token.atall"))) {
            assertThat(client.closeCode()).isEqualTo(4401);
        }
        assertThat(handshake("Authorization: Bearer no.token.atall").status()).isEqualTo(401);
    }

    @Test
    void foreignOriginIsRejectedAlthoughThePortAcceptsIt() {
        assertThat(running.get("/v1/ping", "Origin", "https://evil.example").statusCode())
                .isLessThan(300);
        assertThat(handshake("Origin: https://evil.example").status()).isEqualTo(403);
    }

    @Test
    void tokenInASubprotocolDoesNotAuthenticate() {
        byte[] token = TestTokens.longLived("u1", "").getBytes(StandardCharsets.US_ASCII);
        String offered =
                "likewise.bearer." + Base64.getUrlEncoder().withoutPadding().encodeToString(token);
        try (SocketClient client = SocketClient.to(running, "?user=u1", "likewise.v1", offered)) {
            assertThat(client.tap("like", "p", "k1").closeCode()).isEqualTo(4401);
            assertThat(client.isSilent()).isTrue();
        }
    }

    @Test
    void visitorTokenInTheFirstFrameIdentifiesTheSocketUnderAuthNone() {
        try (RunningNode dev = TestNodes.withVisitors();
                SocketClient client = SocketClient.to(dev, "", "likewise.v1")) {
            client.send(auth(VisitorCases.TOKEN)).tap("like", "p", "k1");
            assertThat(client.until("ack").get("user").asText()).startsWith("~visitor:");
        }
    }

    @Test
    void refreshedTokenMustBelongToTheSameUser() {
        try (SocketClient client = authenticated(TestTokens.longLived("u1", ""))) {
            client.next("hello");
            client.send(auth(TestTokens.longLived("u1", "live:gateway")));
            assertThat(client.next("hello").get("posts_max").asInt()).isEqualTo(400);
            client.send(auth(TestTokens.longLived("u2", "")));
            assertThat(client.closeCode()).isEqualTo(4403);
        }
    }

    @Test
    void tokenExpiryClosesSocketsAndStreams() {
        String token = TestTokens.longLived("u1", "");
        try (RunningNode quick = new RunningNode(TestSettings.with(
                        TestSettings.auth(Optional.of(TestNodes.JWT), LikersVisibility.SCOPE, Optional.empty()),
                        new LiveSettings(100, 100, 4)));
                SocketClient client = SocketClient.to(quick, "").send(auth(token));
                EventWatcher watcher = EventWatcher.Version.HTTP_1_1.watch(
                        quick.http.httpAddress(), "/v1/posts/p/likes/stream", "Authorization", "Bearer " + token)) {
            client.subscribe("p").next("hello");
            quick.setTime(TestTokens.LONG_LIVED_EXPIRY);
            assertThat(client.closeCode()).isEqualTo(4401);
            await().until(() -> watcher.next() == null);
        }
    }

    /** The socket must not stay open until the next heartbeat, which never comes here. */
    @Test
    void messageAfterTokenExpiryClosesTheSocketImmediately() {
        try (SocketClient client = authenticated(TestTokens.longLived("u1", ""))) {
            client.next("hello");
            running.setTime(TestTokens.LONG_LIVED_EXPIRY);
            client.subscribe("p");
            assertThat(client.closeCode()).isEqualTo(4401);
        }
    }

    private RawClient.ReceivedResponse handshake(String... more) {
        try (RawClient client = running.raw()) {
            String[] lines = new String[RawSocket.handshake().length + more.length];
            System.arraycopy(RawSocket.handshake(), 0, lines, 0, RawSocket.handshake().length);
            System.arraycopy(more, 0, lines, RawSocket.handshake().length, more.length);
            return client.request("GET", "/v1/live", lines).response();
        }
    }
}
