package dev.likewise.node.feature.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RawSocket;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.replication.store.StoreException;
import dev.likewise.testkit.Slow;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests counts over a WebSocket. They are sent on subscription and on every change, at most once per tick, and never to
 * a client that must not see them.
 */
public class LiveSocketTest {
    /** As in {@code TestSettings}. */
    private static final long TICK_MILLIS = 100;

    private static final int POSTS_MAX = 4;

    protected final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private void setCount(String post, long count) {
        running.node.setEntry(post, new CounterEntry(count, 0));
    }

    @Test
    void newSocketReceivesHello() {
        try (SocketClient anybody = SocketClient.to(running, "", "other", "likewise.v1");
                SocketClient user = SocketClient.to(running, "?user=u1")) {
            JsonNode hello = anybody.next("hello");
            assertThat(hello.has("user")).isFalse();
            assertThat(hello.get("region").asText()).isEqualTo("us");
            assertThat(hello.get("tick_ms").asLong()).isEqualTo(TICK_MILLIS);
            assertThat(anybody.protocol()).isEqualTo("likewise.v1");
            assertThat(user.next("hello").get("user").asText()).isEqualTo("u1");
            assertThat(user.protocol()).isEmpty();
        }
    }

    @Test
    void countIsSentInitiallyAndOnEveryChange() {
        running.like("p", "u1");
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("p")) {
            assertThat(client.next("count").toString())
                    .isEqualTo("{\"type\":\"count\",\"post\":\"p\",\"count\":1,\"display\":\"1\",\"approx\":false}");
            running.like("p", "u2");
            assertThat(client.next("count").get("count").asLong()).isEqualTo(2);
        }
    }

    @Test
    void eachSubscriptionGetsOnlyTheExtrasThatItAsksFor() {
        running.like("p", "u1");
        try (SocketClient plain = SocketClient.of(running, "u8").subscribe("p");
                SocketClient rich = SocketClient.to(running, "?with=comments")) {
            plain.next("count");
            rich.next("hello");
            JsonNode usual = rich.subscribe("p").next("count");
            assertThat(List.of(usual.has("comment_count"), usual.has("reactions")))
                    .containsExactly(true, false);

            rich.send("{\"type\":\"subscribe\",\"posts\":[\"p\"],\"with\":[\"reactions\"]}");
            assertThat(rich.next("count").has("comment_count")).isFalse();
            running.like("p", "u2");

            assertThat(rich.next("count").at("/reactions/👍").asLong()).isEqualTo(2);
            assertThat(plain.next("count").has("reactions")).isFalse();
            rich.send("{\"type\":\"subscribe\",\"posts\":[\"p\"],\"with\":[\"shares\"]}");
            assertThat(rich.until("error").get("field").asText()).isEqualTo("with");
        }
    }

    @Test
    void uncachedCountIsReadFromTheStore() {
        running.node.published = false;
        setCount("a", 3);
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("a")) {
            assertThat(client.next("count").get("count").asLong()).isEqualTo(3);
        }
    }

    @Test
    void changeBetweenReadAndSubscriptionIsSent() {
        setCount("a", 3);
        running.node.afterMemoryRead.set(() -> setCount("a", 4));
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("a")) {
            assertThat(client.next("count").get("count").asLong()).isEqualTo(3);
            assertThat(client.next("count").get("count").asLong()).isEqualTo(4);
        }
    }

    @Test
    void countIsShownAgainOnceTheViewersSettingCanBeRead() {
        try (RunningNode quick = TestNodes.withFastHeartbeats();
                SocketClient client = SocketClient.of(quick, "u9").subscribe("a")) {
            client.untilCount(0);
            quick.node.unreadable = RegisterKey.hideAllCounts("u9");
            AtomicLong count = new AtomicLong();
            await().until(() -> {
                quick.node.setEntry("a", new CounterEntry(count.incrementAndGet(), 0));
                return !client.next("count").has("count");
            });
            for (int heartbeat = 0; heartbeat < 5; heartbeat++) {
                assertThat(client.next("count").has("count")).isFalse();
            }
            quick.node.unreadable = null;
            await().until(() -> client.next("count").path("count").asLong() == count.get());
        }
    }

    @Test
    void countIsSentOnceAFailedReadSucceeds() {
        try (SocketClient client = SocketClient.to(running, "")) {
            client.next("hello");
            client.subscribe("a");
            client.untilCount(0);
            running.node.readFault = new StoreException("the disk fails", null);
            setCount("a", 1);
            await().until(() -> running.node.failedReads.get() > 0);
            running.node.readFault = null;
            assertThat(client.next("count").get("count").asLong()).isEqualTo(1);
        }
    }

    @Test
    void updatesAreCoalescedPerTick() {
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("p")) {
            client.untilCount(0);
            long begun = System.nanoTime();
            for (int count = 1; count <= 100_000; count++) {
                setCount("p", count);
            }
            int messages = client.untilCount(100_000);
            long ticks = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) / TICK_MILLIS;
            // The first change is sent immediately.
            assertThat(messages).isBetween(1, (int) ticks + 2);
        }
    }

    @Test
    void displaySubscriberIsNotifiedWhenTheDisplayChanges() {
        setCount("p", 12_300);
        try (SocketClient client = SocketClient.of(running, "u9");
                SocketClient exact = SocketClient.of(running, "u8").subscribe("p")) {
            client.send("{\"type\":\"subscribe\",\"posts\":[\"p\"],\"on\":\"display\"}");
            assertThat(client.next("count").get("display").asText()).isEqualTo("12.3K");
            exact.untilCount(12_300);
            for (int more = 1; more <= 3; more++) {
                setCount("p", 12_300 + more);
                exact.untilCount(12_300 + more);
            }
            setCount("p", 12_400);
            assertThat(client.next("count").get("display").asText()).isEqualTo("12.4K");
        }
    }

    @Test
    void unsubscribeStopsUpdates() {
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("a", "b")) {
            client.next("count");
            client.next("count");
            client.send("{\"type\":\"unsubscribe\",\"posts\":[\"a\",\"never\"]}");
            await().until(() -> running.used(Resource.SUBSCRIPTIONS) == 1);
            setCount("a", 5);
            setCount("b", 6);
            assertThat(client.next("count").get("post").asText()).isEqualTo("b");
        }
        await().until(() -> running.used(Resource.SUBSCRIPTIONS) == 0);
    }

    @Test
    void resubscribeMissesNothing() {
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("p")) {
            client.untilCount(0);
            for (int count = 1; count <= 50; count++) {
                setCount("p", count);
                client.send("{\"type\":\"unsubscribe\",\"posts\":[\"p\"]}");
                client.subscribe("p");
                client.untilCount(count);
                // A repeated subscription sends the count again.
                client.subscribe("p");
                client.untilCount(count);
            }
        }
    }

    @Test
    void hiddenCountIsSentOnlyToItsAuthor() {
        NodeFixtures.hidden(running);
        try (SocketClient reader = SocketClient.of(running, "reader").subscribe("p1");
                SocketClient author = SocketClient.of(running, "ann").subscribe("p1")) {
            assertThat(reader.next("count").toString())
                    .isEqualTo("{\"type\":\"count\",\"post\":\"p1\",\"hidden\":true}");
            long before = author.next("count").get("count").asLong();
            setCount("p1", 1_000);
            author.untilCount(before + 1_000);
            assertThat(reader.isSilent()).isTrue();
            running.call(
                    "PUT",
                    running.uri("/v1/posts/p1/settings"),
                    "{\"author\":\"ann\",\"hide_count\":false}",
                    "Content-Type",
                    "application/json");
            assertThat(reader.next("count").get("count").asLong()).isEqualTo(before + 1_000);
        }
    }

    /** A script in a browser cannot see pings, and a proxy may drop all traffic without closing the connection. */
    @Test
    void unchangedCountIsRepeatedAsAHeartbeat() {
        try (RunningNode quick = TestNodes.withFastHeartbeats();
                SocketClient client = SocketClient.to(quick, "?user=u9");
                EventWatcher watcher =
                        EventWatcher.Version.HTTP_1_1.watch(quick.http.httpAddress(), "/v1/posts/p1/likes/stream")) {
            assertThat(client.next("hello").get("beat_ms").asInt()).isEqualTo(100);
            client.subscribe("p1", "p2");
            for (int i = 0; i < 5; i++) {
                assertThat(client.next("count").get("count").asLong()).isZero();
                assertThat(watcher.nextCount()).isZero();
            }
        }
    }

    @Test
    protected void ownTapFromAnotherDeviceIsSentWithTheCount() {
        try (SocketClient own = SocketClient.of(running, "u8").subscribe("p1");
                SocketClient other = SocketClient.of(running, "u9").subscribe("p1")) {
            assertThat(own.next("count").has("liked")).isFalse();
            other.next("count");

            running.like("p1", "u8");
            JsonNode update = own.next("count");
            assertThat(update.get("count").asLong()).isEqualTo(1);
            assertThat(update.get("liked").asBoolean()).isTrue();
            assertThat(other.next("count").has("liked")).isFalse();

            running.like("p1", "u7");
            assertThat(own.next("count").has("liked"))
                    .as("liked is sent only once")
                    .isFalse();

            running.unlike("p1", "u8");
            assertThat(own.next("count").get("liked").asBoolean(true)).isFalse();
        }
    }

    /** A user who may not see the count must still see their heart change. */
    @Test
    void ownTapFromAnotherDeviceIsSentEvenIfTheCountIsHidden() {
        NodeFixtures.hidden(running);
        try (SocketClient own = SocketClient.of(running, "u8").subscribe("p1")) {
            assertThat(own.next("count").get("hidden").asBoolean()).isTrue();
            running.like("p1", "u8");
            JsonNode update = own.next("count");
            assertThat(update.get("hidden").asBoolean()).isTrue();
            assertThat(update.get("liked").asBoolean()).isTrue();
        }
    }

    @Test
    void subscriptionsPerSocketAreLimited() {
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("a", "b", "c")) {
            client.next("count");
            client.next("count");
            client.next("count");
            // Under auth none, every client has the gateway scope, whose subscription limit is 100 times as high.
            client.subscribe(IntStream.rangeClosed(3, 100 * POSTS_MAX)
                    .mapToObj(i -> "p" + i)
                    .toArray(String[]::new));
            JsonNode error = client.next("error");
            assertThat(error.get("field").asText()).isEqualTo("posts");
            assertThat(error.get("detail").asText()).contains(100 * POSTS_MAX + " in total");
            assertThat(running.used(Resource.SUBSCRIPTIONS)).isEqualTo(3);
            client.subscribe("a", "b", "c", "d");
            assertThat(client.next("count").get("post").asText()).isEqualTo("a");
        }
    }

    @Test
    void subscriptionsPerNodeAreLimited() {
        try (RunningNode full = TestNodes.withoutWatchers();
                SocketClient client = SocketClient.of(full, "u9").subscribe("p")) {
            JsonNode error = client.next("error");
            assertThat(error.get("problem").asText()).isEqualTo("/problems/overloaded");
            assertThat(error.get("retry_after").asInt()).isPositive();
        }
    }

    @Test
    @Slow
    void slowReaderGetsTheLatestCount() {
        int posts = 2_000;
        try (RunningNode wide = TestNodes.withManyPosts(posts);
                RawSocket slow = RawSocket.to(wide, "?user=slow");
                SocketClient other = SocketClient.of(wide, "u9")) {
            slow.subscribe(posts);
            await().until(() -> wide.used(Resource.SUBSCRIPTIONS) == posts);
            other.subscribe("post-0");
            other.until("count");
            // Repeatedly produces more than the connection can buffer.
            for (int count = 1; count <= 60; count++) {
                for (int post = 0; post < posts; post++) {
                    wide.node.setEntry("post-" + post, new CounterEntry(count, 0));
                }
                other.untilCount(count);
            }
            assertThat(slow.countsUntil(posts, 60)).isLessThan(posts * 50);
        }
    }

    @Test
    void shutdownSendsByeWithARetryDelay() {
        try (SocketClient client = SocketClient.of(running, "u9").subscribe("p")) {
            client.next("count");
            assertThat(running.drain()).isTrue();
            assertThat(client.next("bye").get("retry_ms").asInt()).isBetween(1_000, 5_000);
            assertThat(client.closeCode()).isEqualTo(1001);
        }
    }
}
