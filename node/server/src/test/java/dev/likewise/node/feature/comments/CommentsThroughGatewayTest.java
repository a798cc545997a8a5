package dev.likewise.node.feature.comments;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the tests of comments and reactions against a gateway over two real cells. */
@ExtendWith(ThroughGateway.class)
@Slow
class CommentsThroughGatewayTest {
    @Nested
    class CommentsViaGateway extends CommentsTest {}

    @Nested
    class ModerationViaGateway extends ModerationTest {}

    @Nested
    class SpamViaGateway extends SpamTest {}

    @Nested
    class BansViaGateway extends BansTest {}

    @Nested
    class CommentCountViaGateway extends CommentCountTest {}

    @Nested
    class BlocksViaGateway extends BlocksTest {}

    @Nested
    class ReactionsViaGateway extends ReactionsTest {}

    @Nested
    class FilterHookViaGateway extends FilterHookTest {}
}
