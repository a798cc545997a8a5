package dev.likewise.client;

import static dev.likewise.client.ScriptedNode.problem;
import static dev.likewise.client.ScriptedNode.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The responses of the change feed after which the client asks another node. */
class ChangeFeedTest {
    private static final ScriptedNode.Step GONE = problem(410, "events-gone");
    private static final ScriptedNode.Step FOREIGN = problem(409, "wrong-cluster");
    private static final ScriptedNode.Step COMPLETE =
            respond(200, "", "Likewise-Cursor", "next", "Likewise-More", "false");
    private static final ScriptedNode.Step DAMAGED =
            respond(200, "", "Likewise-Cursor", "next", "Likewise-More", "false", "Likewise-Unreadable-Rows", "2");

    private final List<ScriptedNode> nodes = List.of(new ScriptedNode(), new ScriptedNode());
    private final Likewise likes = Likewise.builder()
            .seed(nodes.get(0).url())
            .seed(nodes.get(1).url())
            .attemptTimeout(Waits.TIMEOUT)
            .timeout(Waits.TIMEOUT)
            .build();
    private final ChangeFeed feed = likes.changeFeed(ChangeFeed.Content.LIKES);

    @AfterEach
    void stop() {
        likes.close();
        nodes.forEach(ScriptedNode::close);
    }

    /** Lets each node respond once, in the order in which they are asked. */
    private void play(ScriptedNode.Step first, ScriptedNode.Step second) {
        AtomicBoolean wasAsked = new AtomicBoolean();
        nodes.forEach(node -> node.play(exchange -> (wasAsked.getAndSet(true) ? second : first).play(exchange)));
    }

    @Test
    void cursorExpiresOnlyIfNoNodeCanContinue() {
        play(GONE, COMPLETE);
        assertThat(feed.changes("old").cursor()).isEqualTo("next");

        play(GONE, GONE);
        assertThatThrownBy(() -> feed.changes("old")).matches(ChangeFeed::hasExpired);
    }

    @Test
    void nodeOfAnotherClusterDecidesNothingWhileAnOwnNodeWorks() {
        play(FOREIGN, COMPLETE);
        assertThat(feed.changes("old").cursor()).isEqualTo("next");

        play(FOREIGN, FOREIGN);
        assertThatThrownBy(() -> feed.changes("old")).matches(ChangeFeed::isWrongCluster);

        play(GONE, FOREIGN);
        nodes.forEach(node -> node.play(GONE));
        assertThatThrownBy(() -> feed.changes("old")).matches(ChangeFeed::hasExpired);
    }

    @Test
    void incompleteExportIsTheLastResort() {
        play(DAMAGED, COMPLETE);
        assertThat(feed.export(Optional.empty()).unreadableRows()).isZero();

        play(DAMAGED, DAMAGED);
        assertThat(feed.export(Optional.empty()).unreadableRows()).isEqualTo(2);
    }

    @Test
    @Slow
    void truncatedLineIsReadAgainFromAnotherNode() {
        play(respond(200, "{\"post\":\"p", "Likewise-Cursor", "truncated", "Likewise-More", "false"), COMPLETE);
        assertThat(feed.changes("old").cursor()).isEqualTo("next");
    }
}
