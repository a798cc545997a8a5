package dev.likewise.node.http.audience;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tests of views and trends, against a gateway over two real cells. */
@ExtendWith(ThroughGateway.class)
@Slow
class AudienceThroughGatewayTest {
    @Nested
    class AudienceApiAgain extends AudienceApiTest {}
}
