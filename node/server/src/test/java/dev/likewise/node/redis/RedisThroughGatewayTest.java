package dev.likewise.node.redis;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tests of the Redis protocol, against a gateway over two real cells. */
@ExtendWith(ThroughGateway.class)
@Slow
class RedisThroughGatewayTest {
    @Nested
    class RedisRepliesAgain extends RedisRepliesTest {}

    @Nested
    class JedisAgain extends JedisTest {}
}
