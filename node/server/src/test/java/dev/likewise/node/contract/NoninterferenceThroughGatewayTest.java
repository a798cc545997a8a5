package dev.likewise.node.contract;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** Reruns the test of noninterference against a gateway over two cells. */
@ExtendWith(ThroughGateway.class)
@Slow
class NoninterferenceThroughGatewayTest {
    @Nested
    class Responses extends NoninterferenceTest {}
}
