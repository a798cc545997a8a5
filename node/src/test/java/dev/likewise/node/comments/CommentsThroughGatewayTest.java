package dev.likewise.node.comments;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tests of comments and reactions, against a gateway over two real cells. */
@ExtendWith(ThroughGateway.class)
@Slow
class CommentsThroughGatewayTest {
    @Nested
    class CommentsAgain extends CommentsTest {}

    @Nested
    class ModerationAgain extends ModerationTest {}

    @Nested
    class ReactionsAgain extends ReactionsTest {}

    @Nested
    class FilterHookAgain extends FilterHookTest {}
}
