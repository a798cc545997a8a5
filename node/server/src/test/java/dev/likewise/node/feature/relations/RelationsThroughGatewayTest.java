package dev.likewise.node.feature.relations;

import dev.likewise.node.ThroughGateway;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** Reruns the tests of relations against a gateway over two cells. */
@ExtendWith(ThroughGateway.class)
class RelationsThroughGatewayTest {
    @Nested
    class Routes extends RelationsTest {}
}
