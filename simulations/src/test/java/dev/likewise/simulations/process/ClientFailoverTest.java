package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.client.Likewise;
import dev.likewise.client.TapResult;
import dev.likewise.client.UserClient;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Relay;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the nearest of three regions while the Java client is under load. */
@Slow
class ClientFailoverTest {
    private static final int KILLS = Integer.getInteger("kills", 2);
    private static final int USERS = 16;
    private static final int CALLS_PER_PHASE = 300;

    /** Few enough for a session to cover them all. */
    private static final List<String> POSTS =
            IntStream.range(0, 8).mapToObj(i -> "p" + i).toList();

    @TempDir
    Path home;

    private final ExecutorService threads = Executors.newFixedThreadPool(USERS);
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final Map<String, AtomicInteger> served = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> likers = new HashMap<>();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void noCallFailsAndTrafficReturns() throws Exception {
        POSTS.forEach(post -> likers.put(post, ConcurrentHashMap.newKeySet()));
        try (Relay toUs = new Relay(Duration.ZERO);
                Relay toEu = new Relay(Duration.ofMillis(100));
                Relay toAp = new Relay(Duration.ofMillis(300));
                NodeProcess us = node("us", toUs);
                NodeProcess eu = node("eu", toEu);
                NodeProcess ap = node("ap", toAp)) {
            List<NodeProcess> nodes = List.of(us, eu, ap);
            nodes.forEach(node -> node.start(nodes));
            nodes.forEach(NodeProcess::awaitReady);

            // The client knows only the farthest region at first.
            try (Likewise likes = Likewise.builder()
                    .seed(toAp.url())
                    .timeout(Waits.TIMEOUT)
                    .listener(attempt -> {
                        if (attempt.status().orElse(0) / 100 == 2) {
                            servedBy(attempt.node().toString()).incrementAndGet();
                        }
                    })
                    .build()) {
                List<CompletableFuture<Void>> users = IntStream.range(0, USERS)
                        .mapToObj(user -> CompletableFuture.runAsync(() -> tapAndRead(likes, user), threads))
                        .toList();
                for (int kill = 0; kill < KILLS; kill++) {
                    awaitTraffic(toUs, users);
                    us.kill();
                    awaitTraffic(toEu, users);
                    us.start(nodes);
                    us.awaitReady();
                }
                awaitTraffic(toUs, users);
                isOver.set(true);
                users.forEach(CompletableFuture::join);
            }

            LikeClient reader = new LikeClient();
            for (NodeProcess node : nodes) {
                likers.forEach((post, users) -> await().untilAsserted(() -> assertThat(reader.count(node.url(), post))
                        .as("%s at %s", post, node.name())
                        .hasValue((long) users.size())));
            }
        }
    }

    private NodeProcess node(String region, Relay relay) {
        NodeProcess node =
                new NodeProcess(home, region).with(LenientSettings.forNode()).with("--advertise-http=" + relay.url());
        relay.forwardTo(URI.create(node.url()).getPort());
        return node;
    }

    private AtomicInteger servedBy(String url) {
        return served.computeIfAbsent(url, any -> new AtomicInteger());
    }

    private void awaitTraffic(Relay region, List<CompletableFuture<Void>> users) {
        int before = servedBy(region.url()).get();
        await().until(() -> {
            users.forEach(user -> user.getNow(null));
            return servedBy(region.url()).get() >= before + CALLS_PER_PHASE;
        });
    }

    private void tapAndRead(Likewise likes, int number) {
        String id = "u" + number;
        UserClient user = likes.as(id);
        SplittableRandom random = new SplittableRandom(number);
        while (!isOver.get()) {
            String post = POSTS.get(random.nextInt(POSTS.size()));
            boolean like = likers.get(post).add(id) || !likers.get(post).remove(id);
            TapResult result = like ? user.like(post) : user.unlike(post);

            assertThat(result.liked())
                    .as("the result of %s's tap on %s: %s", id, post, result)
                    .isEqualTo(like);
            user.lookup(POSTS)
                    .forEach((each, state) -> assertThat(state.liked())
                            .as("whether %s likes %s", id, each)
                            .isEqualTo(likers.get(each).contains(id)));
        }
    }
}
