package dev.likewise.node.feature.changes;

import dev.likewise.node.http.server.ClientGroup;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The open streams of {@code /v1/changes}. Each stream polls for new changes on its event loop ten times a second, so
 * streams add no work to the write path.
 */
public final class ChangeStreams implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(15);
    private static final int READ_THREADS = 2;

    private final Map<ScheduledExecutorService, LoopStreams> loops = new ConcurrentHashMap<>();

    private final Worker ticker;

    /**
     * Dedicated threads, because a read waits for the next fsync and would delay all other reads on the shared pool.
     * Each stream has at most one read queued.
     */
    private final Worker readers;

    private final AtomicInteger open = new AtomicInteger();
    private final Runnable startPolls;
    private final Runnable startHeartbeats;

    /** Creates an instance, which polls only while it has streams. */
    public ChangeStreams(Supervisor supervisor) {
        this.ticker = supervisor.worker("change-streams");
        this.readers = supervisor.worker("change-stream-reads", READ_THREADS);
        this.startPolls = repeatWhileOpen(POLL_INTERVAL, onLoop -> onLoop.polls.forAll());
        this.startHeartbeats = repeatWhileOpen(HEARTBEAT_INTERVAL, onLoop -> onLoop.heartbeats.forAll());
    }

    private Runnable repeatWhileOpen(Duration interval, Consumer<LoopStreams> round) {
        return ticker.repeatOnDemand(interval, () -> {
            loops.values().forEach(round);
            return open.get() > 0;
        });
    }

    /** The streams on one event loop. */
    private static final class LoopStreams {
        private final ClientGroup<ChangeStream> streams;
        private final ClientGroup<ChangeStream>.Round polls;
        private final ClientGroup<ChangeStream>.Round heartbeats;

        LoopStreams(ScheduledExecutorService loop) {
            streams = new ClientGroup<>(loop);
            polls = streams.round(ChangeStream::poll);
            heartbeats = streams.round(ChangeStream::sendHeartbeat);
        }
    }

    /** Runs a blocking read, unless the node is shutting down. */
    void read(Worker.Job task) {
        readers.execute(task);
    }

    /** Registers a stream. Must be called on its event loop. */
    void register(ChangeStream stream) {
        loops.computeIfAbsent(stream.loop(), LoopStreams::new).streams.enter(stream);
        open.incrementAndGet();
        startPolls.run();
        startHeartbeats.run();
    }

    /** Unregisters a stream. Must be called once, on its event loop. */
    void unregister(ChangeStream stream) {
        loops.get(stream.loop()).streams.leave(stream);
        open.decrementAndGet();
    }

    @Override
    public void close() {
        ticker.cancel();
        readers.cancel();
    }
}
