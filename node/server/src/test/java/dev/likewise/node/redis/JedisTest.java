package dev.likewise.node.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.resps.ScanResult;

/** Runs a stock client against real nodes, whose posts are spread over shards and writers. */
@Slow
class JedisTest {
    @TempDir
    Path dir;

    private static Node start(TestCluster cluster, String region, String name) {
        return ThroughGateway.start(
                cluster,
                cluster.config(region, name)
                        .with("redis", "127.0.0.1:0")
                        .with("spread", "4")
                        .with("live-tick", "100ms")
                        .with("drain-timeout", "200ms"));
    }

    private static Jedis connect(Node node, RedisProtocol protocol) {
        return new Jedis(
                new HostAndPort("127.0.0.1", ThroughGateway.redis(node).getPort()),
                DefaultJedisClientConfig.builder()
                        .protocol(protocol)
                        .clientName("test")
                        .timeoutMillis((int) Waits.TIMEOUT.toMillis())
                        .blockingSocketTimeoutMillis((int) Waits.TIMEOUT.toMillis())
                        .build());
    }

    @ParameterizedTest
    @EnumSource(RedisProtocol.class)
    void setsPipelinesAndTransactionsWork(RedisProtocol protocol) {
        try (TestCluster cluster = new TestCluster(dir);
                Jedis jedis = connect(start(cluster, "us", "us-1"), protocol)) {
            String[] users = IntStream.range(0, 35).mapToObj(i -> "Jörg " + i).toArray(String[]::new);
            assertThat(jedis.sadd("café", users)).isEqualTo(35);
            assertThat(ThroughGateway.count(cluster.get("us"), "café")).isEqualTo(35);
            assertThat(jedis.mget("café", "none")).containsExactly("35", "0");
            assertThat(jedis.exists("café")).isTrue();
            assertThat(jedis.type("none")).isEqualTo("none");
            assertThat(jedis.smembers("café")).containsExactlyInAnyOrder(users);
            assertThat(jedis.sadd("tea", users[0], "bob")).isEqualTo(2);
            assertThat(jedis.sinter("café", "tea")).containsExactly(users[0]);
            assertThat(jedis.srandmember("none")).isNull();
            assertThat(jedis.srandmember("café", 30))
                    .hasSize(30)
                    .doesNotHaveDuplicates()
                    .isSubsetOf(users);
            assertThatThrownBy(() -> jedis.del("café")).hasMessageContaining("remove likes with SREM");

            ScanResult<String> page = jedis.sscan("café", "0");
            String cursor = page.getCursor();
            assertThatThrownBy(() -> jedis.sscan("other", cursor)).hasMessage("ERR invalid cursor");
            List<String> scanned = new ArrayList<>(page.getResult());
            while (!page.isCompleteIteration()) {
                page = jedis.sscan("café", page.getCursor());
                scanned.addAll(page.getResult());
            }
            assertThat(scanned).containsExactlyInAnyOrder(users);

            var transaction = jedis.multi();
            transaction.srem("café", users[0]);
            transaction.scard("café");
            assertThat(transaction.exec()).containsExactly(1L, 34L);
            assertPipelineActsAsASet(jedis.pipelined());
        }
    }

    private static void assertPipelineActsAsASet(Pipeline pipeline) {
        SplittableRandom random = new SplittableRandom(1);
        Set<String> likers = new HashSet<>();
        List<Object> expected = new ArrayList<>();
        for (int i = 1; i <= 2_000; i++) {
            String user = "u" + random.nextInt(50);
            if (i % 100 == 0) {
                pipeline.scard("p");
                expected.add((long) likers.size());
                pipeline.sismember("p", user);
                expected.add(likers.contains(user));
            } else if (random.nextBoolean()) {
                pipeline.sadd("p", user);
                expected.add(likers.add(user) ? 1L : 0L);
            } else {
                pipeline.srem("p", user);
                expected.add(likers.remove(user) ? 1L : 0L);
            }
        }
        assertThat(pipeline.syncAndReturnAll()).isEqualTo(expected);
    }

    @Test
    void subscriberReceivesALikeFromAnotherRegion() {
        try (TestCluster cluster = new TestCluster(dir);
                Jedis us = connect(start(cluster, "us", "us-1"), RedisProtocol.RESP2);
                Jedis eu = connect(start(cluster, "eu", "eu-1"), RedisProtocol.RESP3)) {
            Set<String> received = new HashSet<>();
            JedisPubSub listener = new JedisPubSub() {
                @Override
                public void onPSubscribe(String pattern, int subscriptions) {
                    TestCluster.write(cluster.get("us"), new RegisterKey(Subject.likesOfComment("p", "c"), "ann"), true)
                            .join();
                    us.sadd("p", "ann");
                }

                @Override
                public void onPMessage(String pattern, String channel, String count) {
                    received.add(channel + " " + count);
                    punsubscribe();
                }
            };
            eu.psubscribe(listener, "likes:*");
            assertThat(received).containsExactly("likes:p 1");
        }
    }

    @Test
    void replyWaitsUntilTheWriteIsDurableOnTheSibling() {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node a = start(cluster, "eu", "eu-1");
            Node b = start(cluster, "eu", "eu-2");
            Awaitility.await()
                    .until(() -> a.view().region().siblings().stream()
                            .anyMatch(sibling -> sibling.serving() && sibling.inSync()));
            b.faults().orElseThrow().putDiskFault(new DiskFault(100, false));
            try (Jedis first = connect(a, RedisProtocol.RESP2);
                    Jedis second = connect(b, RedisProtocol.RESP2)) {
                assertThat(second.scard("p")).isZero();
                assertThat(first.sadd("p", "ann")).isOne();
                assertThat(second.scard("p")).isOne();
                assertThat(second.sadd("p", "ann")).isZero();
            }
        }
    }

    @Test
    void portIsDisabledByDefaultAndRequiresTokensAndTlsBeyondLoopback() {
        Map<String, List<String>> flags =
                Map.of("cluster", List.of("c"), "region", List.of("r"), "name", List.of("n"), "data", List.of("d"));
        Map<String, String> tokens = Map.of("LIKEWISE_AUTH", "jwt", "LIKEWISE_JWT_SECRET_FILE", "s");
        Map<String, String> tls = Map.of("LIKEWISE_TLS_CERT_FILE", "c", "LIKEWISE_TLS_KEY_FILE", "k");
        Map<String, String> both = new HashMap<>();
        for (Map<String, String> half : List.of(tokens, tls)) {
            NodeConfig config = NodeConfig.parse(flags, half);
            assertThat(config.api().ports().redis()).isEmpty();
            assertThatThrownBy(() -> config.with("redis", "0.0.0.0:6380"))
                    .hasMessageContaining("others need auth jwt and tls-cert-file");
            both.putAll(half);
        }
        assertThat(NodeConfig.parse(flags, both)
                        .with("redis", "0.0.0.0:6380")
                        .api()
                        .ports()
                        .redis())
                .isPresent();
    }
}
