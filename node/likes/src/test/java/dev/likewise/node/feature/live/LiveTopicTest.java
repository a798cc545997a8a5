package dev.likewise.node.feature.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Subject;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests when a post counts as idle. */
class LiveTopicTest {
    private static final long TICK = 100;

    private static long[] atOnce(long... changes) {
        LiveHub.Topic topic = new LiveHub.Topic(Subject.post("p"));
        long start = System.nanoTime();
        return LongStream.of(changes)
                .filter(at -> topic.recordChange(start + at, TICK))
                .toArray();
    }

    @Test
    void changesOneTickApartArePushedImmediately() {
        assertThat(atOnce(0, 100, 200, 299)).containsExactly(0, 100, 200);
    }

    @Test
    void postNeedsTwoTicksToBecomeIdleAfterDeferredChange() {
        assertThat(atOnce(0, 1, 150, 300, 500)).containsExactly(0, 500);
    }
}
