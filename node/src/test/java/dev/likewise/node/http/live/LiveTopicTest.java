package dev.likewise.node.http.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** When a post is quiet. */
class LiveTopicTest {
    private static final long TICK = 100;

    private static long[] atOnce(long... changes) {
        LiveHub.LiveTopic topic = new LiveHub.LiveTopic("p");
        long start = System.nanoTime();
        return LongStream.of(changes).filter(at -> topic.wake(start + at, TICK)).toArray();
    }

    @Test
    void changesThatAreATickApartAllGoAtOnce() {
        assertThat(atOnce(0, 100, 200, 299)).containsExactly(0, 100, 200);
    }

    @Test
    void afterAChangeThatWaitedForItsSlotThePostNeedsTwoTicksToBeQuiet() {
        assertThat(atOnce(0, 1, 150, 300, 500)).containsExactly(0, 500);
    }
}
