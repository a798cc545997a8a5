package dev.likewise.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Waits;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a user who moves to a region that has not yet received their taps. */
public class SessionOverlayTest {
    private static final String HEADER = "Likewise-Session";

    private final RunningNode far = new RunningNode();
    private final RunningNode near = new RunningNode();
    private final ExecutorService threads = Executors.newFixedThreadPool(2);

    @AfterEach
    void stop() {
        threads.shutdown();
        far.close();
        near.close();
    }

    private static String session(HttpResponse<String> response) {
        String token = response.headers().firstValue(HEADER).orElseThrow();
        assertThat(token.length()).isLessThanOrEqualTo(512);
        return token;
    }

    private static Map<String, Object> count(RunningNode node, String post, String user, String session) {
        return TestJson.object(node.get("/v1/posts/" + post + "/likes?user=" + user, HEADER, session)
                .body());
    }

    /** Replicates the far region's write to the near one. */
    private void deliver(String post, String user) {
        var register = far.node.register(post, user);
        near.node.mergeRemote(post, user, register.present(), register.stamp().time());
    }

    @Test
    void unreplicatedLikeIsVisible() {
        String session = session(far.like("p", "u"));

        assertThat(count(near, "p", "u", session)).containsEntry("liked", true).containsEntry("count", 1L);
        assertThat(TestJson.at(
                        near.get("/v1/likes?posts=p,q&user=u", HEADER, session).body(), "posts", "p"))
                .isEqualTo(Map.of("count", 1L, "display", "1", "approx", false, "liked", true, "by_session", true));
        assertThat(TestJson.at(
                        near.get("/v1/me/liked?posts=p,q&user=u", HEADER, session)
                                .body(),
                        "liked"))
                .isEqualTo(Map.of("p", true, "q", false));
        assertThat(TestJson.object(near.get("/v1/posts/p/likes").body())).containsEntry("count", 0L);
    }

    /** Both read before either of them writes. */
    @Test
    void onlyOneOfConcurrentStrictUnlikesSucceeds() {
        CyclicBarrier both = new CyclicBarrier(2);
        near.node.afterRegisters = () -> {
            try {
                both.await(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (BrokenBarrierException | TimeoutException e) {
                throw new IllegalStateException(e);
            }
        };
        for (int round = 0; round < 10; round++) {
            String post = "p" + round;
            String session = session(far.like(post, "u"));
            List<HttpResponse<String>> responses = IntStream.range(0, 2)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> near.unlike(post, "u", HEADER, session, "Prefer", "handling=strict"), threads))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
            assertThat(responses.stream().filter(response -> response.statusCode() == 200))
                    .hasSize(1);
            assertThat(responses.stream().filter(response -> response.statusCode() == 409))
                    .hasSize(1);
        }
    }

    @Test
    void unreplicatedUnlikeIsVisible() {
        String session = session(far.like("p", "u"));
        deliver("p", "u");
        session = session(far.unlike("p", "u", HEADER, session));

        assertThat(count(near, "p", "u", session))
                .containsEntry("liked", false)
                .containsEntry("count", 0L)
                .containsEntry("by_session", true);
        assertThat(TestJson.object(near.get("/v1/posts/p/likes").body())).containsEntry("count", 1L);
    }

    @Test
    void replicatedTapIsNotCountedTwice() {
        String session = session(far.like("p", "u"));
        deliver("p", "u");

        assertThat(count(near, "p", "u", session))
                .containsEntry("liked", true)
                .containsEntry("count", 1L)
                .doesNotContainKey("by_session");
    }

    @Test
    void newerTapFromAnotherDeviceWinsOverTheSession() {
        String session = session(far.like("p", "u"));
        far.unlike("p", "u");
        deliver("p", "u");

        assertThat(count(near, "p", "u", session)).containsEntry("liked", false).containsEntry("count", 0L);
    }

    @Test
    void likeAfterAnUnreplicatedLikeChangesNothing() {
        String session = session(far.like("p", "u"));
        HttpResponse<String> again = near.like("p", "u", HEADER, session);

        assertThat(again.statusCode()).isEqualTo(200);
        assertThat(TestJson.object(again.body()))
                .containsEntry("changed", false)
                .containsEntry("liked", true);
    }

    @Test
    void unlikeAfterAnUnreplicatedLikeIsAChange() {
        String session = session(far.like("p", "u"));
        HttpResponse<String> unlike = near.unlike("p", "u", HEADER, session, "Prefer", "handling=strict");

        assertThat(unlike.statusCode()).isEqualTo(200);
        assertThat(unlike.headers().firstValue("Preference-Applied")).hasValue("handling=strict");
        assertThat(TestJson.object(unlike.body()))
                .containsEntry("changed", true)
                .containsEntry("liked", false)
                .containsEntry("count", 0L);
    }

    @Test
    void likeAfterAnUnreplicatedUnlikeIsCreated() {
        String session = session(far.like("p", "u"));
        deliver("p", "u");
        session = session(far.unlike("p", "u", HEADER, session));

        assertThat(near.like("p", "u", HEADER, session).statusCode()).isEqualTo(201);
    }

    @Test
    void theNextTapGetsALaterVersionEvenIfThisClockIsBehind() {
        for (int i = 0; i < 100; i++) {
            far.like("other" + i, "u");
        }
        HttpResponse<String> first = far.like("p", "u");
        HttpResponse<String> second = near.unlike("p", "u", HEADER, session(first));

        assertThat((String) TestJson.at(second.body(), "version"))
                .isGreaterThan((String) TestJson.at(first.body(), "version"));
    }

    @Test
    void strictUnlikeAfterAnUnlikeInTheSessionHasNoEffect() {
        String session = session(far.like("p", "u"));
        deliver("p", "u");
        session = session(far.unlike("p", "u", HEADER, session));
        HttpResponse<String> rejected = near.unlike("p", "u", HEADER, session, "Prefer", "handling=strict");

        assertThat(rejected.statusCode()).isEqualTo(409);
        assertThat(rejected.headers().firstValue("Preference-Applied")).hasValue("handling=strict");
        assertThat(near.node.register("p", "u").present()).isTrue();
    }

    @Test
    void sessionKeepsTheLastSixteenTaps() {
        String session = "";
        for (int i = 0; i < 20; i++) {
            session = session(far.like("p" + i, "u", HEADER, session));
        }

        assertThat(count(near, "p3", "u", session)).containsEntry("liked", false);
        assertThat(count(near, "p4", "u", session)).containsEntry("liked", true);
        assertThat(count(near, "p19", "u", session)).containsEntry("liked", true);
    }

    @Test
    void readsReturnTheSession() {
        String session = session(far.like("p", "u"));
        String handedOn = session(near.get("/v1/posts/q/likes?user=u", HEADER, session));

        assertThat(handedOn).isEqualTo(session);
        assertThat(far.get("/v1/posts/p/likes", HEADER, session).headers().firstValue(HEADER))
                .isEmpty();
    }

    @Test
    void sessionOfAnotherUserIsIgnored() {
        String session = session(far.like("p", "u"));

        assertThat(count(near, "p", "v", session)).containsEntry("liked", false).containsEntry("count", 0L);
    }

    @Test
    void corruptSessionIsRejected() {
        String session = session(far.like("p", "u"));
        for (int i = 0; i < session.length(); i++) {
            char other = session.charAt(i) == 'A' ? 'B' : 'A';
            String changed = session.substring(0, i) + other + session.substring(i + 1);
            String shorter = session.substring(0, i) + session.substring(i + 1);

            assertThat(near.like("p", "u", HEADER, changed).statusCode())
                    .as("changed at " + i)
                    .isEqualTo(400);
            assertThat(near.like("p", "u", HEADER, shorter).statusCode())
                    .as("shorter at " + i)
                    .isEqualTo(400);
        }
        assertThat(near.node.register("p", "u").stamp().time()).isEqualTo(HybridTimestamp.ZERO);
    }

    @Test
    void supersededTapReportsTheCurrentState() {
        String version = (String) TestJson.at(far.like("p", "u").body(), "version");
        HttpResponse<String> late = far.unlike("p", "u", "Likewise-Tap-Age", "60000");

        assertThat(TestJson.object(late.body()))
                .containsEntry("changed", false)
                .containsEntry("superseded", true)
                .containsEntry("liked", true)
                .containsEntry("version", version);
    }

    @Test
    void aSpreadPostIsCountedOverAllItsShards() {
        try (RunningNode spread = RunningNode.withSpread(2)) {
            spread.like("p", "u");
            spread.node.published = false;

            // Enough users that each shard has some.
            for (long count = 2; count <= 8; count++) {
                assertThat(TestJson.object(spread.like("p", "u" + count).body()))
                        .containsEntry("count", count);
            }
        }
    }
}
