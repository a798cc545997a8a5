package dev.likewise.node.feature.viewers;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the tests of views and trends against a gateway over two real cells. */
@ExtendWith(ThroughGateway.class)
@Slow
class ViewerThroughGatewayTest {
    @Nested
    class ViewerApi extends ViewersFeatureTest {}
}
