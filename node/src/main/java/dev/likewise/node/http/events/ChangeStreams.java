package dev.likewise.node.http.events;

import dev.likewise.node.http.server.LoopMembers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The open streams of {@code /v1/changes}. Ten times a second each stream checks on its event loop whether there may be
 * new changes, so streams add no work to a tap.
 */
public final class ChangeStreams implements AutoCloseable {
    private static final long POLL_MILLIS = 100;
    private static final long BEAT_MILLIS = 15_000;
    private static final int READ_THREADS = 2;

    private final Map<ScheduledExecutorService, Followers> loops = new ConcurrentHashMap<>();

    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "likewise-events"));

    /**
     * A read waits for the next sync, so streams on the shared read threads would delay all other reads. Each stream has
     * at most one read in the queue.
     */
    private final ExecutorService readers =
            Executors.newFixedThreadPool(READ_THREADS, task -> new Thread(task, "likewise-changes-read"));

    /** Starts the polls and heartbeats. */
    public void start() {
        ticker.scheduleWithFixedDelay(
                () -> loops.values().forEach(at -> at.polls.forAll()), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        ticker.scheduleWithFixedDelay(
                () -> loops.values().forEach(at -> at.beats.forAll()), BEAT_MILLIS, BEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The followers on one event loop. */
    private static final class Followers {
        private final LoopMembers<ChangeStream> here;
        private final LoopMembers<ChangeStream>.Round polls;
        private final LoopMembers<ChangeStream>.Round beats;

        Followers(ScheduledExecutorService loop) {
            here = new LoopMembers<>(loop);
            polls = here.round(ChangeStream::poll);
            beats = here.round(ChangeStream::beat);
        }
    }

    /** Runs a blocking read, unless the node is stopping. */
    void read(Runnable task) {
        try {
            readers.execute(task);
        } catch (RejectedExecutionException stopping) {
            // The server closes the stream.
        }
    }

    /** Adds a follower. Call on its event loop. */
    void enter(ChangeStream follower) {
        loops.computeIfAbsent(follower.loop(), Followers::new).here.enter(follower);
    }

    /** Removes a follower. Call on its event loop. */
    void leave(ChangeStream follower) {
        loops.get(follower.loop()).here.leave(follower);
    }

    @Override
    public void close() {
        ticker.shutdownNow();
        readers.shutdownNow();
    }
}
