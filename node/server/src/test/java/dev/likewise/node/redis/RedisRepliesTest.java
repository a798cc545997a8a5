package dev.likewise.node.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node and a real Redis must both give the replies in {@code redis-replies.txt}. */
@Slow
class RedisRepliesTest {
    @TempDir
    Path dir;

    private static void play(InetSocketAddress server) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/redis-replies.txt"));
        lines.removeIf(line -> line.isEmpty() || line.startsWith("#"));
        assertThat(lines).isNotEmpty();
        for (int i = 0; i < lines.size(); i += 2) {
            try (RedisSocket client = new RedisSocket(server)) {
                assertThat(client.send(lines.get(i) + "|QUIT").rest())
                        .as(lines.get(i))
                        .isEqualTo(lines.get(i + 1));
            }
        }
    }

    @Test
    void nodeMatchesTheTranscript() throws IOException {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = ThroughGateway.start(cluster, cluster.config("us").with("redis", "127.0.0.1:0"));
            play(ThroughGateway.redis(node));
        }
    }

    @Test
    @Tag("third-party")
    void realRedisMatchesTheTranscript() throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        Process redis = new ProcessBuilder(
                        "redis-server",
                        "--bind",
                        address.getAddress().getHostAddress(),
                        "--port",
                        "" + address.getPort(),
                        "--save",
                        "")
                .directory(dir.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Awaitility.await().ignoreExceptions().untilAsserted(() -> new RedisSocket(address).close());
            play(address);
        } finally {
            redis.destroyForcibly().waitFor();
        }
    }
}
