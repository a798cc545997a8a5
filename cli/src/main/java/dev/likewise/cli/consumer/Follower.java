package dev.likewise.cli.consumer;

import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.ChangeFeed;
import dev.likewise.client.ChangeFeed.Content;
import dev.likewise.client.ChangeFeed.FeedPage;
import dev.likewise.client.NodeClient;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a cluster's change feed and passes it to a consumer, staying with one node for as long as it responds. If the
 * consumer has no cursor, or no node can resume from it, the follower reads an export. That export must come from a
 * node that has everything the consumer has read; otherwise the consumer would retract likes until that node caught up.
 * Nodes of other clusters reject the cursor, and are skipped like nodes that are down.
 */
public final class Follower {
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** After a 410, how long to wait for a node that is down. It may be able to resume, which avoids an export. */
    private static final Duration RETURN_WAIT = Duration.ofMinutes(1);

    private static final int GONE = 410;

    private final List<NodeClient> nodes;
    private final Time time;
    private final Counter changes;
    private final Counter exports;
    private final Counter failures;

    private int current;

    /** The number of consecutive nodes whose exports omitted unreadable rows. */
    private int incompleteExports;

    /** The rejections by other clusters since the last page, each of which is logged once. */
    private final Set<String> wrongClusters = ConcurrentHashMap.newKeySet();

    private List<String> missingCells = List.of();
    private boolean hasRead;
    private boolean isFailing;
    private boolean isCaughtUp;
    private boolean isNodeUpToDate;
    private volatile boolean stopped;
    private volatile boolean running;
    private volatile boolean exporting;
    private volatile long caughtUpNanos;

    /**
     * @param nodes at least one, in order of preference
     */
    public Follower(List<NodeClient> nodes, Time time, MeterRegistry meters) {
        this.nodes = List.copyOf(nodes);
        this.time = time;
        caughtUpNanos = time.nanos();
        changes = Counter.builder("likewise.consumer.changes")
                .description("Changes that the consumer has processed")
                .register(meters);
        exports = Counter.builder("likewise.consumer.exports")
                .description("Exports that the consumer has started")
                .register(meters);
        failures = Counter.builder("likewise.consumer.failures")
                .description("Rounds in which no node responded")
                .register(meters);
        Gauge.builder("likewise.consumer.exporting", () -> exporting ? 1 : 0)
                .description("1 while the consumer reads an export")
                .register(meters);
        Gauge.builder("likewise.consumer.wrong.cluster", () -> wrongClusters.isEmpty() ? 0 : 1)
                .description("1 if another cluster has rejected the cursor since the last page")
                .register(meters);
        Gauge.builder("likewise.consumer.lag.seconds", () -> running ? (time.nanos() - caughtUpNanos) / 1e9 : 0)
                .description("Time since the consumer was last caught up with its node; 0 while it is not running")
                .register(meters);
    }

    /**
     * Follows the feed until {@link #stop}. Exceptions from the consumer propagate, after which this may be called
     * again.
     *
     * @throws Failure if the nodes permanently reject the very first request, for example because the token is wrong
     */
    public void run(FeedConsumer consumer) {
        running = true;
        isNodeUpToDate = false;
        try {
            while (!isStopped()) {
                Optional<String> cursor = consumer.cursor();
                if (cursor.isEmpty() || !follow(consumer, cursor.get())) {
                    export(consumer);
                }
            }
        } finally {
            running = false;
        }
    }

    /** Makes {@link #run} return after the current page. Thread-safe. */
    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped || Thread.currentThread().isInterrupted();
    }

    /** Returns whether the current node accepts the consumer's cursor, and has everything that it has read. */
    public boolean isNodeUpToDate() {
        return isNodeUpToDate;
    }

    /**
     * For {@link FeedConsumer#idle}: true if the consumer has all changes, false if no node responds or a cell is
     * missing.
     */
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    /** Reads one page. Returns false if the consumer needs an export. */
    private boolean follow(FeedConsumer consumer, String cursor) {
        Optional<ParsedPage> read = request(consumer, feed -> feed.changes(cursor));
        if (read.isEmpty()) {
            return isStopped();
        }
        FeedPage page = read.get().page();
        isNodeUpToDate = !page.behind();
        if (!page.cursor().equals(cursor)) {
            consumer.changes(read.get().lines(), page.cursor());
            changes.increment(page.lines().size());
        }
        if (!page.missingCells().equals(missingCells)) {
            missingCells = page.missingCells();
            if (missingCells.isEmpty()) {
                LOG.info("Receiving changes from all cells again");
            } else {
                LOG.warn("Cells whose changes are delayed: {}", String.join(", ", missingCells));
            }
        }
        if (!page.more() && !missingCells.isEmpty()) {
            // Let the lag grow, so that the lag alert reveals the missing cell.
            idle(consumer);
        } else if (!page.more()) {
            caughtUpNanos = time.nanos();
            isCaughtUp = true;
            try {
                idle(consumer);
            } finally {
                isCaughtUp = false;
            }
        }
        return true;
    }

    private void export(FeedConsumer consumer) {
        exporting = true;
        try {
            Optional<String> notBefore = consumer.notBefore();
            Optional<ParsedPage> read = request(consumer, feed -> feed.export(notBefore));
            // Not earlier, because a consumer must keep its cursor while no node can export.
            if (read.isPresent()) {
                LOG.info("Reading an export from {}", nodes.get(current).url());
                exports.increment();
                consumer.exportBegins();
            }
            while (read.isPresent()) {
                FeedPage page = read.get().page();
                if (page.unreadableRows() > 0 && tryAnotherNode(page)) {
                    return;
                }
                consumer.exported(read.get().lines());
                if (!page.more()) {
                    consumer.exportEnds(page.cursor());
                    incompleteExports = 0;
                    LOG.info("The export is complete; following the changes");
                    return;
                }
                read = request(consumer, feed -> feed.continueExport(page.cursor()));
            }
            idle(consumer);
        } finally {
            exporting = false;
        }
    }

    /** A consumer treats a row missing from an export as removed, so an incomplete export is only a last resort. */
    private boolean tryAnotherNode(FeedPage incomplete) {
        boolean othersLeft = incompleteExports < nodes.size() - 1;
        LOG.error(
                "The export of {} lacks {} unreadable rows, so {}; run 'likewise cluster audit' there",
                nodes.get(current).url(),
                incomplete.unreadableRows(),
                othersLeft ? "the next node is tried" : "this consumer treats them as removed");
        if (othersLeft) {
            incompleteExports++;
            current = (current + 1) % nodes.size();
        }
        return othersLeft;
    }

    /**
     * Tries the nodes in turn until one responds. Returns empty if the follower is stopped or the cursor is unusable.
     */
    private Optional<ParsedPage> request(FeedConsumer consumer, Function<ChangeFeed, FeedPage> call) {
        OptionalLong goneSince = OptionalLong.empty();
        while (!isStopped()) {
            Failure gone = null;
            Failure failure = null;
            boolean isTemporary = false;
            for (int tried = 0; tried < nodes.size(); tried++, current = (current + 1) % nodes.size()) {
                try {
                    ParsedPage page = read(nodes.get(current), call);
                    responded();
                    return Optional.of(page);
                } catch (Failure e) {
                    if (e instanceof Rejected rejected && rejected.status() == GONE) {
                        gone = e;
                    }
                    if (Rejected.isWrongCluster(e) && wrongClusters.add(e.getMessage())) {
                        LOG.error(
                                "{}. To switch, restart this command with a new, empty location (--to for archive,"
                                        + " --data for notify). Until then it reads only its own cluster",
                                e.getMessage());
                    }
                    failure = failure == null || !e.isTemporary() ? e : failure;
                    isTemporary |= e.isTemporary();
                }
            }
            if (gone != null) {
                goneSince = OptionalLong.of(goneSince.orElseGet(time::nanos));
                if (!isTemporary || time.nanos() - goneSince.getAsLong() >= RETURN_WAIT.toNanos()) {
                    LOG.info("No node can resume from the cursor: {}", gone.getMessage());
                    return Optional.empty();
                }
            }
            failed(failure, isTemporary || !wrongClusters.isEmpty());
            idle(consumer);
        }
        return Optional.empty();
    }

    private record ParsedPage(FeedPage page, List<FeedLine> lines) {}

    private static ParsedPage read(NodeClient node, Function<ChangeFeed, FeedPage> call) {
        FeedPage page = call.apply(node.changeFeed(Content.EVERYTHING));
        try {
            return new ParsedPage(page, FeedLine.of(page));
        } catch (IllegalArgumentException e) {
            throw Unreachable.notLikewise(node.url(), "--url", e);
        }
    }

    private void responded() {
        if (isFailing) {
            LOG.info("{} is responding again", nodes.get(current).url());
        }
        isFailing = false;
        hasRead = true;
        wrongClusters.clear();
    }

    /** At startup a rejection is a usage error. Later it indicates an expired token, which an operator will replace. */
    private void failed(Failure failure, boolean isTemporary) {
        if (!hasRead && !isTemporary) {
            throw failure;
        }
        failures.increment();
        isNodeUpToDate = false;
        if (!isFailing && !Rejected.isWrongCluster(failure)) {
            LOG.warn("No node is responding; retrying: {}", failure.getMessage());
        }
        isFailing = true;
    }

    private void idle(FeedConsumer consumer) {
        consumer.idle();
        time.pause(PAUSE);
    }
}
