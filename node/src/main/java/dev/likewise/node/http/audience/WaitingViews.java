package dev.likewise.node.http.audience;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.http.audience.StoredSketches.Fresh;
import dev.likewise.node.http.server.HttpCounters.ViewCounters;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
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
    private final long intervalMillis;
    private final Budget budget;
    private final ViewCounters counters;
    private final Clock clock;
    private final Worker worker;

    // Guarded by this. The oldest post comes first.
    private final Map<String, Fresh> waiting = new LinkedHashMap<>();
    private final Map<Client, Lease> leases = new HashMap<>();
    private boolean finishing;

    // Used by the thread only.
    private List<Fresh> underWay = List.of();
    private final List<Lease> leasesUnderWay = new ArrayList<>();
    private List<String> written = new ArrayList<>();

    /** One person has seen one post. */
    record View(String post, String viewer) {}

    WaitingViews(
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
        worker.repeat(Duration.ofMillis(intervalMillis), this::round);
    }

    /**
     * Takes views in their order. The client is charged for their memory until the next successful round.
     *
     * @throws ProblemException 429 or 503 if only some were taken. Sending all of them again counts none twice
     */
    synchronized void add(Client client, List<View> views) {
        if (finishing) {
            throw new ProblemException(ProblemType.OVERLOADED, "this node is stopping; send the views to another")
                    .retryAfter(1);
        }
        HybridTimestamp now = HybridTimestamp.ofMicros(TimeUnit.MILLISECONDS.toMicros(clock.millis()));
        for (int taken = 0; taken < views.size(); taken++) {
            Optional<Rejection> rejection = budget.check(client, 1);
            if (rejection.isPresent()) {
                // A client that exceeds its own share is no sign that the node is short of memory.
                counters.dropped().add(rejection.get().cause() == Rejection.Cause.LIMIT ? views.size() - taken : 0);
                throw ProblemException.of(
                        rejection.get(), (int) Math.max(1, TimeUnit.MILLISECONDS.toSeconds(intervalMillis)));
            }
            View view = views.get(taken);
            long before = waiting.containsKey(view.post()) ? bytesOf(waiting.get(view.post())) : 0;
            Fresh fresh = waiting.computeIfAbsent(view.post(), post -> new Fresh(post, new ViewerSketch(), now));
            fresh.sketch().add(view.post(), view.viewer());
            leases.computeIfAbsent(client, budget::lease).force(Math.max(0, bytesOf(fresh) - before));
            counters.taken().increment();
        }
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
            underWay = List.of();
            for (int left = beginRound(); left > 0; left -= GROUP) {
                underWay = take(Math.min(left, GROUP));
                written.addAll(stored.add(underWay));
                underWay = List.of();
            }
            leasesUnderWay.forEach(Lease::release);
            leasesUnderWay.clear();
            before.removeAll(new HashSet<>(written));
            for (int from = 0; from < before.size(); from += GROUP) {
                stored.tidy(before.subList(from, Math.min(before.size(), from + GROUP)));
            }
        } catch (NotWrittenException | StoreException e) {
            LOG.debug("Views wait for the next round: {}", e.getMessage());
        } catch (RuntimeException | Error bug) {
            // The same views would fail again, so they are dropped.
            underWay.forEach(fresh -> counters.dropped().add(fresh.sketch().estimate()));
            underWay = List.of();
            throw bug;
        }
    }

    /** Returns the number of waiting posts, and takes over the leases that pay for them. */
    private synchronized int beginRound() {
        leasesUnderWay.addAll(leases.values());
        leases.clear();
        return waiting.size();
    }

    /** Removes and returns the oldest posts. */
    private synchronized List<Fresh> take(int posts) {
        List<Fresh> oldest = waiting.values().stream().limit(posts).toList();
        oldest.forEach(fresh -> waiting.remove(fresh.post()));
        return oldest;
    }

    /** Takes no more views, and writes those that wait. Blocks up to the limit. */
    void finish(long millis) throws InterruptedException {
        synchronized (this) {
            finishing = true;
        }
        worker.execute(this::round);
        worker.finish(Duration.ofMillis(millis));
        if (budget.used() > 0) {
            LOG.warn("Stopping with views that are not written; they are lost");
        }
    }

    /** Stops at once. Views that wait are lost. */
    @Override
    public void close() {
        worker.close();
    }
}
