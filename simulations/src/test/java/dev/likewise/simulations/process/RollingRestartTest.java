package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts all six nodes of three regions under load, one node of each region at a time. No request may fail, each
 * response must be correct, and the counts must be exact.
 */
@Slow
class RollingRestartTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final List<String> REGIONS = List.of("us", "eu", "ap");

    /** The pause of a client between two users. */
    private static final long PAUSE_MILLIS = 50;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Load> loads = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong likes = new AtomicLong();
    private volatile long pauseMillis = PAUSE_MILLIS;
    private volatile boolean over;

    @TempDir
    Path home;

    @AfterEach
    void end() throws InterruptedException {
        over = true;
        threads.shutdownNow();
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    @Test
    void noRequestFailsAndTheCountsAreExact() throws Exception {
        startCluster();
        for (int region = 0; region < REGIONS.size(); region++) {
            List<URI> urls = nodes.subList(2 * region, 2 * region + 2).stream()
                    .map(node -> URI.create(node.url()))
                    .toList();
            for (int client = 0; client < 4; client++) {
                loads.add(new Load("c" + loads.size(), new StrictClient(urls, client % 2, client >= 2)));
            }
        }
        loads.forEach(load -> load.running = threads.submit(load));
        for (int wave = 0; wave < 2; wave++) {
            awaitProgress();
            restart(List.of(nodes.get(wave), nodes.get(2 + wave), nodes.get(4 + wave)));
        }
        awaitProgress();
        over = true;
        for (Load load : loads) {
            load.running.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        LikeClient reader = new LikeClient();
        for (NodeProcess node : nodes) {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(reader.count(node.url(), "p")).contains(likes.get()));
            assertThat(node.output()).doesNotContain("Stopping with unreplicated deltas", "left without a response");
        }
        System.out.println(loads.stream().mapToInt(load -> load.users.get()).sum() + " users, " + likes + " likes");
    }

    private void startCluster() {
        for (String region : REGIONS) {
            for (String name : List.of(region + "-1", region + "-2")) {
                nodes.add(new NodeProcess(home, region, name)
                        .with(LenientSettings.forNode())
                        .with("--shards=4"));
            }
        }
        nodes.forEach(node -> node.start(nodes));
        nodes.forEach(NodeProcess::awaitReady);
    }

    private void restart(List<NodeProcess> wave) throws Exception {
        List<Future<?>> restarts = new ArrayList<>();
        for (NodeProcess node : wave) {
            restarts.add(threads.submit(() -> {
                node.stop();
                node.start(nodes);
                return null;
            }));
        }
        for (Future<?> restart : restarts) {
            restart.get();
        }
        // The load is light until a port is open. On a small machine it would starve the JVMs that start.
        pauseMillis = 1_000;
        LikeClient probe = new LikeClient();
        await().atMost(TIMEOUT)
                .until(() -> probe.ask(wave.get(0).url() + "/v1/ping", "").status() != 0);
        pauseMillis = PAUSE_MILLIS;
        wave.forEach(NodeProcess::awaitReady);
    }

    /** Waits until each client has served some more users, and throws the failure of a client. */
    private void awaitProgress() throws Exception {
        Map<Load, Integer> before = loads.stream().collect(Collectors.toMap(load -> load, load -> load.users.get()));
        for (Load load : loads) {
            await().atMost(TIMEOUT).until(() -> load.running.isDone() || load.users.get() >= before.get(load) + 3);
            if (load.running.isDone()) {
                load.running.get();
            }
        }
    }

    /** One client. Each of its users likes the post; every second one unlikes it and repeats the like's key. */
    private final class Load implements Callable<Void> {
        private final String name;
        private final StrictClient client;
        private final AtomicInteger users = new AtomicInteger();
        private Future<?> running;

        Load(String name, StrictClient client) {
            this.name = name;
            this.client = client;
        }

        @Override
        public Void call() throws Exception {
            try (client) {
                while (!over) {
                    tap(name + "-" + users, users.get() % 2 == 1);
                    users.incrementAndGet();
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                }
                // The first key is older than all restarts.
                repeatKey(name + "-0");
            }
            return null;
        }

        private void tap(String user, boolean staysLiked) throws Exception {
            expect(201, "POST", "/v1/posts/p/likes?user=" + user, "k");
            if (staysLiked) {
                likes.incrementAndGet();
            } else {
                expect(200, "DELETE", "/v1/posts/p/likes?user=" + user, "");
                repeatKey(user);
            }
            assertThat(expect(200, "GET", "/v1/me/liked?posts=p&user=" + user, "")
                            .body())
                    .as(user)
                    .contains("\"p\":" + staysLiked);
        }

        private void repeatKey(String user) throws Exception {
            assertThat(expect(201, "POST", "/v1/posts/p/likes?user=" + user, "k")
                            .headers())
                    .as(user)
                    .containsEntry("idempotent-replayed", "true");
        }

        private StrictClient.Response expect(int status, String method, String path, String key) throws Exception {
            StrictClient.Response response = client.send(method, path, key);
            assertThat(response.status())
                    .as("%s %s: %s", method, path, response)
                    .isEqualTo(status);
            return response;
        }
    }
}
