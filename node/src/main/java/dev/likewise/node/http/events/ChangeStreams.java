package dev.likewise.node.http.events;

import dev.likewise.node.http.server.LoopMembers;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The open streams of {@code /v1/changes}. Ten times a second each stream checks on its event loop whether there may be
 * new changes, so streams add no work to a tap.
 */
public final class ChangeStreams implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration BEAT_INTERVAL = Duration.ofSeconds(15);
    private static final int READ_THREADS = 2;

    private final Map<ScheduledExecutorService, Followers> loops = new ConcurrentHashMap<>();

    private final Worker ticker;

    /**
     * A read waits for the next sync, so streams on the shared read threads would delay all other reads. Each stream has
     * at most one read in the queue.
     */
    private final Worker readers;

    /** Call {@link #start} next. */
    public ChangeStreams(Supervisor supervisor) {
        this.ticker = supervisor.worker("change-streams");
        this.readers = supervisor.worker("change-stream-reads", READ_THREADS);
    }

    /** Starts the polls and heartbeats. */
    public void start() {
        ticker.repeat(POLL_INTERVAL, () -> loops.values().forEach(at -> at.polls.forAll()));
        ticker.repeat(BEAT_INTERVAL, () -> loops.values().forEach(at -> at.beats.forAll()));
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
    void read(Worker.Job task) {
        readers.execute(task);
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
        ticker.cancel();
        readers.cancel();
    }
}
