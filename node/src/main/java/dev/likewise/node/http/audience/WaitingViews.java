package dev.likewise.node.http.audience;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.config.AudienceSettings;
import dev.likewise.node.http.audience.StoredSketches.Fresh;
import dev.likewise.node.http.server.HttpCounters.ViewCounters;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers views in bounded memory, one sketch a post, and writes them at an interval on its own thread. So a post costs
 * one write in each interval, however many views it gets. Views that cannot be written stay for the next round. Safe
 * for all threads.
 */
final class WaitingViews implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingViews.class);

    /** How many posts share a write. Taps find room between two writes, which have about 1 MiB at most. */
    private static final int GROUP = 128;

    /** About what a post takes beside its id and its slots: the objects of the map and of the sketch. */
    private static final int POST_BYTES = 200;

    private final StoredSketches stored;
    private final AudienceSettings settings;
    private final ViewCounters counters;
    private final Clock clock;
    private final Worker worker;

    // Guarded by this. The oldest post comes first.
    private final Map<String, Fresh> waiting = new LinkedHashMap<>();
    private long bytes;
    private boolean finishing;

    // Used by the thread only.
    private List<Fresh> underWay = List.of();
    private List<String> written = new ArrayList<>();

    /** One person has seen one post. */
    record View(String post, String viewer) {}

    WaitingViews(
            StoredSketches stored,
            AudienceSettings settings,
            ViewCounters counters,
            Clock clock,
            Supervisor supervisor) {
        this.worker = supervisor.worker("views");
        this.stored = stored;
        this.settings = settings;
        this.counters = counters;
        this.clock = clock;
    }

    void start() {
        worker.repeat(Duration.ofMillis(settings.intervalMillis()), this::round);
    }

    /**
     * Takes views in their order, until the memory is full or the node stops.
     *
     * @return whether it has taken all
     */
    synchronized boolean add(List<View> views) {
        if (finishing) {
            return false;
        }
        HybridTimestamp now = HybridTimestamp.ofMicros(TimeUnit.MILLISECONDS.toMicros(clock.millis()));
        int taken = 0;
        while (taken < views.size() && bytes < settings.memoryBytes()) {
            View view = views.get(taken++);
            Fresh fresh = waiting.get(view.post());
            if (fresh == null) {
                fresh = new Fresh(view.post(), new ViewerSketch(), now);
                waiting.put(view.post(), fresh);
            } else {
                bytes -= bytesOf(fresh);
            }
            fresh.sketch().add(view.post(), view.viewer());
            bytes += bytesOf(fresh);
        }
        counters.taken().add(taken);
        counters.dropped().add(views.size() - taken);
        counters.waitingBytes().set(bytes);
        return taken == views.size();
    }

    private static long bytesOf(Fresh fresh) {
        return POST_BYTES + 2L * fresh.post().length() + fresh.sketch().bytes();
    }

    /** Writes all that waits now, and tidies the posts of the round before. One thread at a time; blocks. */
    void round() throws InterruptedException {
        try {
            List<String> before = written;
            written = new ArrayList<>();
            written.addAll(stored.add(underWay));
            done();
            for (int left = size(); left > 0; left -= GROUP) {
                underWay = take(Math.min(left, GROUP));
                written.addAll(stored.add(underWay));
                done();
            }
            before.removeAll(new HashSet<>(written));
            for (int from = 0; from < before.size(); from += GROUP) {
                stored.tidy(before.subList(from, Math.min(before.size(), from + GROUP)));
            }
        } catch (NotWrittenException | StoreException e) {
            LOG.debug("Views wait for the next round: {}", e.getMessage());
        } catch (RuntimeException | Error bug) {
            // The same views would fail again, so they are dropped.
            underWay.forEach(fresh -> counters.dropped().add(fresh.sketch().estimate()));
            done();
            throw bug;
        }
    }

    private synchronized int size() {
        return waiting.size();
    }

    /** The oldest posts. They count against the memory until {@link #done}. */
    private synchronized List<Fresh> take(int posts) {
        List<Fresh> oldest = waiting.values().stream().limit(posts).toList();
        oldest.forEach(fresh -> waiting.remove(fresh.post()));
        return oldest;
    }

    private synchronized void done() {
        underWay.forEach(fresh -> bytes -= bytesOf(fresh));
        underWay = List.of();
        counters.waitingBytes().set(bytes);
    }

    /** Takes no more views, and writes those that wait. Blocks up to the limit. */
    void finish(long millis) throws InterruptedException {
        synchronized (this) {
            finishing = true;
        }
        worker.execute(this::round);
        worker.finish(Duration.ofMillis(millis));
        if (counters.waitingBytes().get() > 0) {
            LOG.warn("Stopping with views that are not written; they are lost");
        }
    }

    /** Stops at once. Views that wait are lost. */
    @Override
    public void close() {
        worker.close();
    }
}
