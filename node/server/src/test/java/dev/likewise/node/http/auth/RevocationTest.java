package dev.likewise.node.http.auth;

import static dev.likewise.node.testing.TestSettings.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections that outlive their request end when the key that signed their token is removed. */
@Slow
public class RevocationTest {
    private static final String TOKEN = TestTokens.longLived("u1", "events:read likes:batch");
    private static final String AUTH = "{\"type\":\"auth\",\"token\":\"" + TOKEN + "\"}";

    @TempDir
    Path dir;

    private RunningNode start(long beatMillis) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        JwtSettings jwt = TestSettings.jwt(Optional.of(secret), Optional.empty());
        return new RunningNode(TestSettings.with(
                TestSettings.auth(Optional.of(jwt), LikersVisibility.USERS, Optional.empty()),
                new LiveSettings(100, beatMillis, 4),
                new Timeouts(LONG, 10_000, LONG, 2_000)));
    }

    private void replaceKey(RunningNode node) throws IOException {
        Files.writeString(dir.resolve("secret"), "another secret of the required length");
        await().until(() ->
                node.get("/v1/ping", "Authorization", "Bearer " + TOKEN).statusCode() == 401);
    }

    private static EventWatcher watch(RunningNode node, String path) {
        return EventWatcher.Version.HTTP_1_1.watch(
                node.http.httpAddress(), path, "Accept", "text/event-stream", "Authorization", "Bearer " + TOKEN);
    }

    @Test
    void idleConnectionsOfARemovedKeyAreClosed() throws IOException {
        try (RunningNode node = start(100);
                RedisServer redisPort = node.startRedis();
                RedisSocket redis = new RedisSocket(redisPort.address().orElseThrow());
                SocketClient socket = SocketClient.to(node, "").send(AUTH);
                EventWatcher counts = watch(node, "/v1/posts/p/likes/stream");
                EventWatcher changes = watch(node, "/v1/changes")) {
            socket.next("hello");
            redis.send("AUTH " + TOKEN + "|SUBSCRIBE likes:p").expect("+OK|*3|$9|subscribe|$7|likes:p|:1");

            replaceKey(node);

            assertThat(socket.closeCode()).isEqualTo(4401);
            await().until(() -> counts.next() == null);
            await().until(() -> changes.next().contains("the token has been revoked"));
            assertThat(changes.next()).isNull();
            assertThat(redis.rest()).startsWith("-NOAUTH closing the connection");
        }
    }

    @Test
    void writesAreRejectedAsSoonAsTheKeyIsRemoved() throws IOException {
        try (RunningNode node = start(300_000);
                RedisServer redisPort = node.startRedis();
                RedisSocket redis = new RedisSocket(redisPort.address().orElseThrow());
                SocketClient socket = SocketClient.to(node, "").send(AUTH)) {
            socket.next("hello");
            redis.send("AUTH " + TOKEN).expect("+OK");

            replaceKey(node);

            redis.send("SADD p a").expect("-NOAUTH the token has been revoked");
            assertThat(socket.tap("like", "p", "k1").closeCode()).isEqualTo(4401);
            assertThat(node.get("/v1/posts/p/likes").body()).contains("\"count\":0");
        }
    }
}
