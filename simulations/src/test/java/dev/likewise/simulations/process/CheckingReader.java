package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads continuously from one node, and checks the responses against the likes that the node has acknowledged. */
final class CheckingReader implements AutoCloseable {
    private static final long PAUSE_MILLIS = 20;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final LikeClient client = new LikeClient();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicInteger responded = new AtomicInteger();
    private final AtomicInteger rejected = new AtomicInteger();
    private final Future<?> running;

    private CheckingReader(String url, String post, AcknowledgedLikes likes) {
        running = thread.submit(() -> {
            while (!stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                read(url, post, likes);
            }
            return null;
        });
    }

    /** Starts to read a post that has at least one like. */
    static CheckingReader of(String url, String post, AcknowledgedLikes likes) {
        return new CheckingReader(url, post, likes);
    }

    private void read(String url, String post, AcknowledgedLikes likes) throws InterruptedException {
        long least = likes.size();
        client.count(url, post).ifPresentOrElse(count -> check(count >= least, count + " < " + least), this::rejected);
        String user = likes.anybody();
        LikeClient.HttpResult liked = client.ask(url + "/v1/me/liked?posts=" + post, user);
        if (liked.isAcknowledgment()) {
            check(liked.body().contains("true"), user + ": " + liked.body());
        } else {
            rejected();
        }
    }

    private void check(boolean right, String response) {
        responded.incrementAndGet();
        if (!right) {
            wrong.add(response);
        }
    }

    private void rejected() {
        rejected.incrementAndGet();
    }

    /** Returns the number of successful reads. */
    int responded() {
        return responded.get();
    }

    /** Returns the number of failed reads. */
    int rejections() {
        return rejected.get();
    }

    /** Stops, and asserts that no response was wrong. */
    void verify() throws InterruptedException, ExecutionException {
        stopped.countDown();
        running.get();
        assertThat(wrong).isEmpty();
    }

    @Override
    public void close() {
        stopped.countDown();
        thread.shutdownNow();
    }
}
