package dev.likewise.node.feature.viewers;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.feature.viewers.StoredSketches.PendingSketch;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers views in bounded memory, as one sketch per post, and flushes them periodically on its own thread. A post
 * therefore costs one write per interval, however many views it gets. Views that cannot be written are kept for the
 * next flush. Thread-safe.
 */
final class ViewBuffer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ViewBuffer.class);

    /** The number of posts per write. This keeps a write to about 1 MiB, so that taps can proceed in between. */
    private static final int BATCH_POSTS = 128;

    /** The approximate overhead of a post beyond its id and slots: the map entry and the sketch objects. */
    private static final int POST_BYTES = 200;

    private final StoredSketches stored;
    private final long intervalMillis;
    private final Budget budget;
    private final ViewCounters counters;
    private final Clock clock;
    private final Worker worker;

    // Guarded by this. Ordered oldest first.
    private final Map<String, PendingSketch> buffered = new LinkedHashMap<>();
    private final Map<Client, Lease> leases = new HashMap<>();
    private boolean finishing;

    // Confined to the worker thread.
    private List<PendingSketch> inFlight = List.of();
    private final List<Lease> inFlightLeases = new ArrayList<>();
    private List<String> written = new ArrayList<>();

    /** One view of a post by one person. */
    record View(String post, String viewer) {}

    ViewBuffer(
            StoredSketches stored,
            long intervalMillis,
            Budget budget,
            ViewCounters counters,
            Clock clock,
            Supervisor supervisor) {
        this.worker = supervisor.worker("views");
        this.stored = stored;
        this.intervalMillis = intervalMillis;
        this.budget = budget;
        this.counters = counters;
        this.clock = clock;
    }

    void start() {
        worker.repeat(Duration.ofMillis(intervalMillis), this::flush);
    }

    /**
     * Buffers views in order. The client is charged for their memory until the next successful flush.
     *
     * @throws ServiceException 429 or 503 if only some were accepted; resending all of them counts none twice
     */
    synchronized void add(Client client, List<View> views) {
        if (finishing) {
            throw new ServiceException(
                    ErrorCode.NOT_WRITABLE, "the node is shutting down; send the views to another node");
        }
        HybridTimestamp now = HybridTimestamp.ofMicros(TimeUnit.MILLISECONDS.toMicros(clock.millis()));
        for (int accepted = 0; accepted < views.size(); accepted++) {
            Optional<Rejection> rejection = budget.check(client, 1);
            if (rejection.isPresent()) {
                // Count views as dropped only if the node is out of memory, not if the client exceeds its own share.
                counters.dropped().add(rejection.get().cause() == Rejection.Cause.LIMIT ? views.size() - accepted : 0);
                throw ServiceException.of(
                        rejection.get(), (int) Math.max(1, TimeUnit.MILLISECONDS.toSeconds(intervalMillis)));
            }
            View view = views.get(accepted);
            long before = buffered.containsKey(view.post()) ? bytesOf(buffered.get(view.post())) : 0;
            PendingSketch pending =
                    buffered.computeIfAbsent(view.post(), post -> new PendingSketch(post, new ViewerSketch(), now));
            pending.sketch().add(view.post(), view.viewer());
            leases.computeIfAbsent(client, budget::lease).force(Math.max(0, bytesOf(pending) - before));
            counters.accepted().increment();
        }
    }

    private static long bytesOf(PendingSketch pending) {
        return POST_BYTES + 2L * pending.post().length() + pending.sketch().bytes();
    }

    /**
     * Writes all buffered views and compacts the posts of the previous flush. Blocks; must not be called concurrently.
     */
    void flush() throws InterruptedException {
        try {
            List<String> before = written;
            written = new ArrayList<>();
            written.addAll(stored.add(inFlight));
            inFlight = List.of();
            for (int left = beginFlush(); left > 0; left -= BATCH_POSTS) {
                inFlight = take(Math.min(left, BATCH_POSTS));
                written.addAll(stored.add(inFlight));
                inFlight = List.of();
            }
            inFlightLeases.forEach(Lease::release);
            inFlightLeases.clear();
            before.removeAll(new HashSet<>(written));
            for (int from = 0; from < before.size(); from += BATCH_POSTS) {
                stored.compact(before.subList(from, Math.min(before.size(), from + BATCH_POSTS)));
            }
        } catch (NotWrittenException | StoreException e) {
            LOG.debug("Keeping views for the next flush: {}", e.getMessage());
        } catch (RuntimeException | Error bug) {
            // The same views would fail again, so they are dropped.
            inFlight.forEach(pending -> counters.dropped().add(pending.sketch().estimate()));
            inFlight = List.of();
            throw bug;
        }
    }

    /** Returns the number of buffered posts and takes over their leases. */
    private synchronized int beginFlush() {
        inFlightLeases.addAll(leases.values());
        leases.clear();
        return buffered.size();
    }

    /** Removes and returns the oldest posts. */
    private synchronized List<PendingSketch> take(int posts) {
        List<PendingSketch> oldest = buffered.values().stream().limit(posts).toList();
        oldest.forEach(pending -> buffered.remove(pending.post()));
        return oldest;
    }

    /** Stops accepting views and flushes the buffer. Blocks for at most {@code millis}. */
    void finish(long millis) throws InterruptedException {
        synchronized (this) {
            finishing = true;
        }
        worker.execute(this::flush);
        worker.shutdownAndAwait(Duration.ofMillis(millis));
        if (budget.used() > 0) {
            LOG.warn("Shutting down with unwritten views, which are lost");
        }
    }

    /** Stops immediately and discards buffered views. */
    @Override
    public void close() {
        worker.close();
    }
}
