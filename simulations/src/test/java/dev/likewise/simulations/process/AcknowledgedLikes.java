package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Likes one post as distinct users from several threads, and records which likes were acknowledged. */
final class AcknowledgedLikes implements AutoCloseable {
    private static final int THREADS = 4;
    private static final long PAUSE_MILLIS = 10;

    private final LikeClient client = new LikeClient();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final Set<Integer> statuses = new ConcurrentSkipListSet<>();
    private final List<Future<?>> persistent = new ArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile String lastRejection = "";
    private final AtomicInteger users = new AtomicInteger();
    private final String post;

    AcknowledgedLikes(String post) {
        this.post = post;
    }

    /** Likes until the node stops responding. */
    List<Future<?>> likeUntilItDies(String url) {
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            running.add(threads.submit(() -> {
                String user = nextUser();
                while (client.like(url, post, user)) {
                    acknowledged.add(user);
                    user = nextUser();
                }
                return null;
            }));
        }
        return running;
    }

    /** Likes a few hundred times per second until {@link #stop}, retrying rejected likes. */
    void likeUntilStopped(String url) {
        for (int i = 0; i < THREADS; i++) {
            persistent.add(threads.submit(() -> {
                String user = nextUser();
                while (!stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    LikeClient.HttpResult response = client.tap(url, post, user);
                    statuses.add(response.status());
                    if (response.isAcknowledgment()) {
                        acknowledged.add(user);
                        user = nextUser();
                    } else {
                        lastRejection = response.body();
                    }
                }
                return null;
            }));
        }
    }

    /** Permanently ends {@link #likeUntilStopped}. */
    void stop() throws InterruptedException, ExecutionException {
        stopped.countDown();
        join(persistent);
        persistent.clear();
    }

    /** Returns the node's response to the last like that it rejected, or an empty string if there was none. */
    String lastRejection() {
        return lastRejection;
    }

    /** Returns the statuses of all responses to likes. */
    Set<Integer> statuses() {
        return statuses;
    }

    /** Returns a user whose like was acknowledged. */
    String anybody() {
        return acknowledged.iterator().next();
    }

    private String nextUser() {
        return "u" + users.incrementAndGet();
    }

    int size() {
        return acknowledged.size();
    }

    static void join(List<Future<?>> running) throws InterruptedException, ExecutionException {
        for (Future<?> one : running) {
            one.get();
        }
    }

    /**
     * Asserts that every acknowledged like is present, and that the count equals the number of likers, which may
     * include likes without a response.
     */
    void verify(String url) throws IOException, InterruptedException {
        long likers = 0;
        for (int i = 1; i <= users.get(); i++) {
            String user = "u" + i;
            boolean likes = client.likes(url, post, user);
            if (acknowledged.contains(user)) {
                assertThat(likes)
                        .as("%s, whose like was acknowledged, likes %s", user, post)
                        .isTrue();
            }
            likers += likes ? 1 : 0;
        }
        assertThat(client.count(url, post)).hasValue(likers);
    }

    @Override
    public void close() {
        stopped.countDown();
        threads.shutdownNow();
    }
}
