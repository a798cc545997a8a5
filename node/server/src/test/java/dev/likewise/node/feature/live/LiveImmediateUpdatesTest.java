package dev.likewise.node.feature.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestSettings;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests the updates that do not wait for the tick. The tick is longer than any test here, so every update that arrives
 * was sent without it.
 */
class LiveImmediateUpdatesTest {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static RunningNode node(long tickMillis) {
        return new RunningNode(TestSettings.with(new LiveSettings(tickMillis, DAY_MILLIS, 4)));
    }

    private static SocketClient watching(RunningNode node, String user) {
        SocketClient client = SocketClient.of(node, user).subscribe("hot", "quiet");
        client.next("count");
        client.next("count");
        return client;
    }

    @Test
    void firstChangeIsSentImmediatelyAndLaterOnesWait() {
        try (RunningNode node = node(DAY_MILLIS);
                SocketClient socket = watching(node, "reader");
                EventWatcher stream = EventWatcher.Version.HTTP_2.watch(
                        node.http.httpAddress(), "/v1/likes/stream?posts=hot,quiet")) {
            stream.nextCount();
            stream.nextCount();

            node.like("hot", "u1");
            assertThat(socket.next("count").get("count").asInt()).isOne();
            assertThat(stream.nextCount()).isOne();

            for (int count = 2; count < 1_000; count++) {
                node.node.setEntry("hot", new CounterEntry(count, 0));
            }
            node.like("quiet", "u1");
            assertThat(socket.next("count").get("post").asText()).isEqualTo("quiet");
            assertThat(stream.nextData()).contains("quiet");
        }
    }

    @Test
    void likeOnAnotherDeviceIsSentImmediatelyAndOnlyToItsUserEvenOnAHotPost() {
        try (RunningNode node = node(DAY_MILLIS);
                SocketClient own = watching(node, "me");
                SocketClient other = watching(node, "reader")) {
            node.like("hot", "u1");
            own.next("count");
            other.next("count");

            node.like("hot", "me");

            JsonNode update = own.next("count");
            assertThat(update.get("liked").asBoolean()).isTrue();
            assertThat(update.get("count").asInt()).isEqualTo(2);
            node.like("quiet", "u1");
            assertThat(other.next("count").get("post").asText()).isEqualTo("quiet");
        }
    }
}
