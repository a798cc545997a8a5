package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One of two nodes fails under load and loses its disk, while its region is partitioned from the other region.
 *
 * <p>The victim delays its outgoing frames in its own process. Its last deltas are therefore lost with it, and a
 * response that did not wait for the sibling loses a like. The last round proves this with {@code acks node}.
 */
@Slow
class LostSiblingTest {
    private static final int CLIENTS_PER_NODE = 8;
    private static final int CLIENT_PAUSE_MILLIS = 10;
    private static final int WARM_UP_LIKES = 600;
    private static final int LIKES_AFTER_FAILURE = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Http http = new Http();
    private final LikeClient client = new LikeClient();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private NodeProcess victim;
    private NodeProcess survivor;
    private NodeProcess far;
    private List<NodeProcess> all;

    /** A like, with the {@link System#nanoTime} at which it was sent. */
    private record Like(NodeProcess node, String user, long begin, LikeClient.HttpResult response) {
        boolean isAcknowledged() {
            return response.isAcknowledgment();
        }

        boolean isOnTwoDisks() {
            return response.body().contains("\"durability\":\"region\"");
        }
    }

    /** The likes of one post. */
    private record Round(String post, List<Like> likes) {
        List<String> users(Predicate<Like> which) {
            return likes.stream().filter(which).map(Like::user).toList();
        }
    }

    private interface Failure {
        void begin() throws Exception;
    }

    @BeforeEach
    void start(@TempDir Path home) {
        victim = new NodeProcess(home, "us", "us-1");
        survivor = new NodeProcess(home, "us", "us-2");
        far = new NodeProcess(home, "eu");
        all = List.of(victim, survivor, far);
        // The link to a frozen victim stays open, so the survivor must take over through the two short timeouts.
        all.forEach(node -> node.with(
                LenientSettings.forNode("--link-timeout=10m", "--forward-timeout=150ms", "--acks-timeout=250ms")));
        all.forEach(node -> node.with("--chaos=true").start(all));
        all.forEach(NodeProcess::awaitReady);
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        for (NodeProcess node : all) {
            node.kill();
        }
    }

    @Test
    void noRegionDurableLikeIsLostAndTheSiblingTakesOver() throws Exception {
        Round killed = play("sigkill", Like::isOnTwoDisks, victim::kill);
        rejoin();
        assertNothingIsMissing(killed);

        Round frozen = play("sigstop", Like::isOnTwoDisks, victim::freeze);
        victim.with("--acks=node");
        rejoin();
        assertNothingIsMissing(frozen);

        Round control = play("control", Like::isAcknowledged, () -> {
            // A longer delay makes the loss certain on a slow machine too.
            delayVictim(5_000);
            long before = client.count(victim.url(), "control").orElseThrow();
            await().atMost(TIMEOUT)
                    .until(() -> client.count(victim.url(), "control").orElseThrow() > before + 200);
            victim.kill();
        });
        Set<String> lost = new HashSet<>(control.users(Like::isAcknowledged));
        lost.removeAll(likers(survivor, control.post()));
        System.out.printf("acks node: %d acknowledged likes are lost%n", lost.size());
        assertThat(lost).as("likes that are lost with acks node").isNotEmpty();
    }

    /** @param warm the victim fails after enough likes of this kind */
    private Round play(String post, Predicate<Like> warm, Failure failure) throws Exception {
        link(victim, far, "{\"state\":\"partitioned\"}");
        link(survivor, far, "{\"state\":\"partitioned\"}");
        delayVictim(40);
        Queue<Like> likes = new ConcurrentLinkedQueue<>();
        CountDownLatch over = new CountDownLatch(1);
        List<Future<Void>> clients = new ArrayList<>();
        for (int i = 0; i < 2 * CLIENTS_PER_NODE; i++) {
            NodeProcess node = i % 2 == 0 ? victim : survivor;
            String prefix = "u" + i + "-";
            clients.add(threads.submit(() -> likeUntil(over, node, post, prefix, likes)));
        }
        await().atMost(TIMEOUT).until(() -> likes.stream().filter(warm).count() >= WARM_UP_LIKES);

        failure.begin();
        long failedAt = System.nanoTime();
        Predicate<Like> takenOver = like -> like.node() == survivor && like.begin() - failedAt > 0;
        await().atMost(TIMEOUT).until(() -> likes.stream().filter(takenOver).count() >= LIKES_AFTER_FAILURE);
        over.countDown();
        victim.kill();
        for (Future<Void> one : clients) {
            one.get();
        }
        assertThat(likes).filteredOn(takenOver).allMatch(Like::isAcknowledged);
        victim.loseDisk();
        link(survivor, far, "{}");
        return new Round(post, List.copyOf(likes));
    }

    private Void likeUntil(CountDownLatch over, NodeProcess node, String post, String prefix, Queue<Like> likes)
            throws InterruptedException {
        for (int i = 0; !over.await(CLIENT_PAUSE_MILLIS, TimeUnit.MILLISECONDS) && node.isAlive(); i++) {
            long begin = System.nanoTime();
            LikeClient.HttpResult response = client.tap(node.url(), post, prefix + i);
            likes.add(new Like(node, prefix + i, begin, response));
        }
        return null;
    }

    private void rejoin() {
        victim.start(all);
        victim.awaitReady();
    }

    private void assertNothingIsMissing(Round round) {
        for (NodeProcess node : all) {
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                Set<String> likers = likers(node, round.post());
                assertThat(round.users(like -> like.isOnTwoDisks() && !likers.contains(like.user())))
                        .as("missing at %s after %s", node.name(), round.post())
                        .isEmpty();
                assertThat(client.count(node.url(), round.post())).hasValue((long) likers.size());
            });
        }
    }

    private Set<String> likers(NodeProcess node, String post) throws InterruptedException {
        String url = node.url() + "/v1/posts/" + post + "/likers?limit=1000&user=checker";
        Set<String> likers = new HashSet<>();
        String cursor = null;
        do {
            JsonNode page = http.get(cursor == null ? url : url + "&cursor=" + Http.encode(cursor))
                    .orElseThrow();
            likers.addAll(page.path("likers").findValuesAsText("user"));
            cursor = page.path("next_cursor").textValue();
        } while (cursor != null);
        return likers;
    }

    private void delayVictim(int millis) {
        link(victim, survivor, "{\"direction\":\"out\",\"delay_ms\":" + millis + "}");
    }

    /** Repeats the call, because a node that is ready may not know all its peers yet. */
    private void link(NodeProcess node, NodeProcess peer, String fault) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> http.call("PUT", node.adminUrl() + "/v1/admin/links/" + peer.name(), fault));
    }
}
