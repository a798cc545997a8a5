package dev.likewise.node.feature.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.budget.Resource;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code /v1/changes} as server-sent events. */
// Uses a separate thread, because a thread that is blocked on a socket cannot be interrupted.
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
class ChangeStreamTest {
    private static final String[] STREAM = {"Accept", "text/event-stream"};

    private final RunningNode running = new RunningNode();

    /** The changes up to a checkpoint, and its id. */
    private record Page(List<Map<String, Object>> changes, String cursor) {
        List<Object> each(String element) {
            return changes.stream().map(change -> change.get(element)).toList();
        }
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private void likeSome(int users) {
        for (int i = 0; i < users; i++) {
            running.like("p" + i, "u" + i);
        }
    }

    @Test
    void readingRequiresTheScope() {
        try (RunningNode strict = TestNodes.withTokens()) {
            assertThat(strict.get("/v1/changes").statusCode()).isEqualTo(401);
            String other = "Bearer " + TestTokens.longLived("u1", "inspect");
            assertThat(strict.get("/v1/changes", "Authorization", other).statusCode())
                    .isEqualTo(403);
            String right = "Bearer " + TestTokens.longLived("u1", "inspect events:read");
            assertThat(strict.get("/v1/changes", "Authorization", right).statusCode())
                    .isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "text/event-stream",
                "text/*",
                "application/x-ndjson;q=0, */*",
                "text/event-stream, application/json",
                "application/x-ndjson;q=0.5, text/event-stream"
            })
    void clientThatAcceptsEventsGetsAStream(String accept) {
        try (EventWatcher follower = follow(EventWatcher.Version.HTTP_1_1, "", "Accept", accept)) {
            assertThat(follower.next()).startsWith("retry: ");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"*/*", "application/*", "application/x-ndjson, text/event-stream", "text/event-stream;q=0.1, */*"
            })
    void otherClientsGetJsonLines(String accept) {
        assertThat(running.get("/v1/changes", "Accept", accept).headers().firstValue("content-type"))
                .contains("application/x-ndjson");
    }

    private EventWatcher follow(EventWatcher.Version version, String query, String... headers) {
        String[] all = headers.length > 0 ? headers : STREAM;
        return version.watch(running.http.httpAddress(), "/v1/changes" + query, all);
    }

    private static String data(String event) {
        return event.substring(event.indexOf("data: ") + 6).strip();
    }

    private static Page nextPage(Supplier<String> events) {
        List<Map<String, Object>> changes = new ArrayList<>();
        while (true) {
            String event = events.get();
            assertThat(event).as("the next event").isNotNull();
            if (event.startsWith("id: ")) {
                assertThat(event).contains("\nevent: checkpoint\ndata: {\"more\":");
                return new Page(changes, event.substring(4, event.indexOf('\n')));
            }
            if (!event.startsWith("retry: ")) {
                assertThat(event).startsWith("event: change\ndata: ");
                changes.add(TestJson.object(data(event)));
            }
        }
    }

    /** Reads whole pages until they have this many changes. */
    private static Page next(Supplier<String> events, int count) {
        List<Map<String, Object>> changes = new ArrayList<>();
        Page page;
        do {
            page = nextPage(events);
            changes.addAll(page.changes());
        } while (changes.size() < count);
        return new Page(changes, page.cursor());
    }

    /** Reads to the end of a stream, whose last event must be a problem. */
    private static String finalProblem(EventWatcher follower) {
        List<String> rest =
                Stream.generate(follower::next).takeWhile(Objects::nonNull).toList();
        assertThat(rest).noneMatch(event -> event.contains("event: change"));
        assertThat(rest).last().asString().startsWith("event: problem\n");
        return data(rest.get(rest.size() - 1));
    }

    @ParameterizedTest
    @EnumSource
    void streamDeliversNewChangesAndResumesFromLastEventId(EventWatcher.Version version) {
        likeSome(3);
        Page later;
        try (EventWatcher follower = follow(version, "?limit=2")) {
            assertThat(next(follower::next, 3).each("post")).containsExactlyInAnyOrder("p0", "p1", "p2");
            running.like("later", "u");
            later = next(follower::next, 1);
        }
        assertThat(later.each("post")).containsExactly("later");
        await().until(() -> running.used(Resource.CHANGE_STREAMS) == 0);
        running.like("missed", "u");
        try (EventWatcher follower =
                follow(version, "?after=0", "Accept", "text/event-stream", "Last-Event-ID", later.cursor())) {
            assertThat(nextPage(follower::next).each("post")).containsExactly("missed");
        }
    }

    @Test
    void invalidLastEventIdIsNamedInTheProblem() {
        HttpResponse<String> response =
                running.get("/v1/changes?after=0", "Accept", "text/event-stream", "Last-Event-ID", "nonsense");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(TestJson.object(response.body())).containsEntry("field", "Last-Event-ID");
    }

    @Test
    void streamsThatWaitForTheDiskDoNotDelayOtherReads() {
        List<EventWatcher> followers = Stream.generate(() -> follow(EventWatcher.Version.HTTP_1_1, ""))
                .limit(16)
                .peek(follower -> nextPage(follower::next))
                .toList();
        try {
            running.node.stallLogReads();
            int before = running.node.logReads.get();
            running.like("p", "u");
            await().until(() -> running.node.logReads.get() > before);

            await().during(Duration.ofMillis(500))
                    .until(() ->
                            running.get("/v1/posts/p/likers", "X-User-Id", "u").statusCode() == 200);
        } finally {
            running.node.resumeLogReads();
            followers.forEach(EventWatcher::close);
        }
    }

    @Test
    void streamFromTheEndBeginsWithACheckpointThatPagesAcceptToo() {
        likeSome(1);
        Page first;
        try (EventWatcher follower = follow(EventWatcher.Version.HTTP_1_1, "?after=end")) {
            first = nextPage(follower::next);
        }
        running.like("missed", "u");

        assertThat(first.changes()).isEmpty();
        assertThat(running.get("/v1/changes?after=" + first.cursor()).body().lines())
                .singleElement()
                .asString()
                .contains("\"missed\"");
    }

    @Test
    void countsAndAllRegistersAreStreamedToo() {
        try (EventWatcher counts = follow(EventWatcher.Version.HTTP_1_1, "?of=counts");
                EventWatcher everything = follow(EventWatcher.Version.HTTP_1_1, "?of=everything")) {
            running.send("PUT", "/v1/me/relations/shares/p", "u", "");
            running.like("p", "u");

            assertThat(next(counts::next, 1).changes()).containsExactly(Map.of("post", "p", "count", 1L));
            assertThat(next(everything::next, 2).each("relation")).contains("shares");
        }
    }

    @Test
    void otherRegistersHaveTheirRecordType() {
        try (EventWatcher everything = follow(EventWatcher.Version.HTTP_1_1, "?of=everything")) {
            running.send("PUT", "/v1/me/blocked/tom", "ann", "");

            assertThat(next(everything::next, 1).each("record_type")).containsExactly("block");
        }
    }

    @Test
    void stalledClientBuffersOnePageAndMissesNothing() {
        int likes = 200;
        likeSome(likes);
        try (Http2Client slow = Http2Client.to(running.http.httpAddress()).withWindow(300)) {
            int stream = slow.request("GET", "/v1/changes?limit=10", "accept", "text/event-stream");
            await().until(() -> running.used(Resource.CHANGE_STREAMS) == 1);
            // Without back-pressure the slow stream would read all its 20 pages.
            await().during(Duration.ofMillis(300)).until(() -> running.node.logReads.get() < 10);
            try (EventWatcher other = follow(EventWatcher.Version.HTTP_1_1, "")) {
                assertThat(next(other::next, likes).changes()).hasSize(likes);
            }
            await().until(() -> running.used(Resource.CHANGE_STREAMS) == 1);

            slow.window(stream, 1_000_000);
            slow.window(0, 1_000_000);
            assertThat(next(() -> slow.nextEvent(stream), likes).each("user"))
                    .hasSize(likes)
                    .doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @EnumSource
    void streamWhoseCursorIsTrimmedEndsWithTheProblem(EventWatcher.Version version) {
        likeSome(1);
        String last;
        try (EventWatcher follower = follow(version, "")) {
            last = next(follower::next, 1).cursor();
            // Both happen between two reads of the stream.
            synchronized (running.node) {
                NodeFixtures.everyKindOfRegister(running);
                running.node.trimLogs();
            }
            assertThat(finalProblem(follower)).contains("/problems/events-gone", "\"status\":410");
        }
        assertThat(running.get("/v1/changes", "Accept", "text/event-stream", "Last-Event-ID", last)
                        .statusCode())
                .isEqualTo(410);
    }

    @Test
    void idleStreamEndsWhenItsNodeNoLongerHasAllUsers() {
        try (EventWatcher follower = follow(EventWatcher.Version.HTTP_1_1, "")) {
            nextPage(follower::next);
            await().until(() -> running.node.logReads.get() >= 2);
            NodeFixtures.twoCells(running);
            assertThat(finalProblem(follower)).contains("/problems/misdirected");
        }
    }

    @Test
    void streamEndsWhenItsTokenExpires() {
        try (RunningNode strict = TestNodes.withTokens()) {

            try (EventWatcher follower = EventWatcher.Version.HTTP_1_1.watch(
                    strict.http.httpAddress(),
                    "/v1/changes",
                    "Accept",
                    "text/event-stream",
                    "Authorization",
                    "Bearer " + TestTokens.longLived("u1", "events:read"))) {
                strict.setTime(TestTokens.LONG_LIVED_EXPIRY);
                assertThat(finalProblem(follower)).contains("\"status\":401");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void failedReadIsRetried(EventWatcher.Version version) {
        // Starts the HTTP client now, because the stream retries for only three seconds.
        running.get("/v1/ping");
        try (EventWatcher follower = follow(version, "")) {
            assertThat(follower.next()).startsWith("retry: ");
            NodeFixtures.unreadable(running);
            running.like("p", "u");
            await().until(() -> running.node.failedReads.get() > 0);
            running.node.readFault = null;
            assertThat(next(follower::next, 1).each("post")).containsExactly("p");
        }
    }

    @Test
    void streamEndsWithTheProblemIfReadsKeepFailing() {
        try (EventWatcher follower = follow(EventWatcher.Version.HTTP_1_1, "")) {
            nextPage(follower::next);
            NodeFixtures.unreadable(running);

            // Not a heartbeat, which would claim that the client has all changes.
            assertThat(follower.next()).startsWith("event: problem\n").contains("\"status\":503");
            assertThat(follower.next()).isNull();
            assertThat(running.get("/v1/changes").statusCode()).isEqualTo(503);
        }
    }

    @Test
    void idleStreamRepeatsItsCheckpointAsAHeartbeat() {
        try (EventWatcher follower = follow(EventWatcher.Version.HTTP_1_1, "")) {
            Page first = nextPage(follower::next);

            assertThat(nextPage(follower::next)).isEqualTo(first);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shutdownEndsTheStream(EventWatcher.Version version) {
        try (EventWatcher follower = follow(version, "")) {
            nextPage(follower::next);
            assertThat(running.drain()).isTrue();
            assertThat(follower.next()).isNull();
            assertThat(running.used(Resource.CHANGE_STREAMS)).isZero();
        }
    }

    @Test
    void burstOfClientsCannotExceedTheLimit() {
        int limit = 4;
        List<RawClient> clients = new ArrayList<>();
        try (RunningNode small = new RunningNode(TestSettings.withFollowersMax(limit))) {
            // No stream can begin before all requests have been sent.
            small.node.stallLogReads();
            for (int i = 0; i < limit + 20; i++) {
                clients.add(small.raw()
                        .send("GET /v1/changes HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n"));
            }
            small.node.resumeLogReads();

            await().during(Duration.ofMillis(500)).until(() -> small.used(Resource.CHANGE_STREAMS) == limit);
        } finally {
            clients.forEach(RawClient::close);
        }
    }

    @Test
    void excessStreamsAreRejectedButPagesAreServed() {
        try (RunningNode small = TestNodes.withoutFollowers()) {
            HttpResponse<String> away = small.get("/v1/changes", "Accept", "text/event-stream");
            assertThat(away.statusCode()).isEqualTo(503);
            assertThat(away.headers().firstValue("Retry-After")).isPresent();
            assertThat(small.get("/v1/changes").statusCode()).isEqualTo(200);
        }
    }
}
