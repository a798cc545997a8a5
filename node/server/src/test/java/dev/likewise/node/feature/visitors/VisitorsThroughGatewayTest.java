package dev.likewise.node.feature.visitors;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tests of visitors, against gateways over two real cells in two regions. */
@ExtendWith(ThroughGateway.class)
@Slow
class VisitorsThroughGatewayTest {
    @Nested
    @ThroughGateway.Except({
        "nodeWithoutPeersGeneratesAndPersistsItsKey: a gateway has no disk, so it is given its key",
        "restoredNodeAcceptsTheTokensOfItsGeneratedKey: a gateway has no generated key to back up",
        "damagedKeyIsRepairedButAReplacedOneIsNot: a gateway has no generated key"
    })
    class VisitorsViaGateway extends VisitorsTest {}
}
