package dev.likewise.node.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Runs Spring Data Redis with its defaults against a real node. */
@Slow
class SpringRedisTest {
    @Test
    void stringTemplateWritesAndReadsLikes(@TempDir Path dir) {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = ThroughGateway.start(cluster, cluster.config("us").with("redis", "127.0.0.1:0"));
            LettuceConnectionFactory connections = new LettuceConnectionFactory(
                    "127.0.0.1", ThroughGateway.redis(node).getPort());
            connections.start();
            try {
                StringRedisTemplate redis = new StringRedisTemplate(connections);

                assertThat(redis.opsForSet().add("café", "Jörg", "bob")).isEqualTo(2);
                assertThat(redis.opsForSet().remove("café", "bob")).isEqualTo(1);
                assertThat(redis.opsForSet().isMember("café", "Jörg")).isTrue();
                assertThat(redis.opsForSet().size("café")).isEqualTo(1);
                assertThat(redis.opsForValue().multiGet(List.of("café", "none")))
                        .containsExactly("1", "0");
            } finally {
                connections.destroy();
            }
        }
    }
}
