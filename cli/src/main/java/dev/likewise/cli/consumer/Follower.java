package dev.likewise.cli.consumer;

import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeClient.ChangesPage;
import dev.likewise.cli.client.Refused;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the changes of a cluster, and gives them to a consumer. It stays with one node while that node answers. It makes
 * an export if the consumer has no cursor, or if no node can go on from the cursor. That export comes from a node that has
 * all that the consumer has read. Else the consumer would take likes back until that node has caught up.
 */
public final class Follower {
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** After a 410, a node that is down gets this time to come back. It may be able to go on, which saves an export. */
    private static final Duration RETURN_WAIT = Duration.ofMinutes(1);

    private static final int BAD_REQUEST = 400;
    private static final int GONE = 410;

    private final List<NodeClient> nodes;
    private final Supplier<Who> who;
    private final Time time;
    private final Counter changes;
    private final Counter exports;
    private final Counter failures;

    private int current;

    /** How many nodes in a row have left unreadable rows out of their exports. */
    private int incompleteExports;

    private List<String> replicas = List.of();
    /** The newest cursor of the changes. The consumer forgets it when an export begins. */
    private Optional<String> lastCursor = Optional.empty();

    private String missingCells = "";
    private boolean hasRead;
    private boolean isFailing;
    private boolean isCaughtUp;
    private boolean nodeHasAll;
    private volatile boolean stopped;
    private volatile boolean running;
    private volatile boolean exporting;
    private volatile long caughtUpNanos;

    /**
     * @param nodes of one cluster, at least one; the first is asked first
     * @param who is asked for each call, so that a token can be replaced while the follower runs
     */
    public Follower(List<NodeClient> nodes, Supplier<Who> who, Time time, MeterRegistry meters) {
        this.nodes = List.copyOf(nodes);
        this.who = who;
        this.time = time;
        caughtUpNanos = time.nanos();
        changes = Counter.builder("likewise.consumer.changes")
                .description("Changes that the consumer has taken")
                .register(meters);
        exports = Counter.builder("likewise.consumer.exports")
                .description("Exports that the consumer has begun")
                .register(meters);
        failures = Counter.builder("likewise.consumer.failures")
                .description("Rounds in which no node answered")
                .register(meters);
        Gauge.builder("likewise.consumer.exporting", () -> exporting ? 1 : 0)
                .description("1 while the consumer reads an export")
                .register(meters);
        Gauge.builder("likewise.consumer.lag.seconds", () -> running ? (time.nanos() - caughtUpNanos) / 1e9 : 0)
                .description("Time since the consumer had all changes of its node; 0 while it does not follow")
                .register(meters);
    }

    /**
     * Follows until {@link #stop}. An exception of the consumer passes through, and the method may be called again.
     *
     * @throws Failure if the nodes refuse the very first call for good, as with a wrong token
     */
    public void run(FeedConsumer consumer) {
        running = true;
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

    /** Lets {@link #run} return after the current page. Safe for all threads. */
    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped || Thread.currentThread().isInterrupted();
    }

    /** Whether the node of the last page had all that the consumer has read. Else its export would go back in time. */
    public boolean nodeHasAll() {
        return nodeHasAll;
    }

    /** A hash of each replica that the cluster of the last export ever had. Two clusters have none in common. */
    public List<String> replicas() {
        return replicas;
    }

    /** For {@link FeedConsumer#idle}: true if the consumer has all changes, false if no node answers or a cell is missing. */
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    /** Reads one page. Returns false if the consumer needs an export. */
    private boolean follow(FeedConsumer consumer, String cursor) {
        lastCursor = Optional.of(cursor);
        Optional<ChangesPage> read = ask(consumer, node -> node.changes(who.get(), cursor, consumer.wantsEverything()));
        if (read.isEmpty()) {
            return isStopped();
        }
        ChangesPage page = read.get();
        lastCursor = Optional.of(page.cursor());
        nodeHasAll = !page.isBehind();
        if (!page.cursor().equals(cursor)) {
            consumer.changes(page.changes(), page.cursor());
            changes.increment(page.changes().size());
        }
        if (!page.missingCells().equals(missingCells)) {
            missingCells = page.missingCells();
            LOG.warn("Cells whose changes are late: {}", missingCells.isEmpty() ? "none any more" : missingCells);
        }
        if (!page.more() && !missingCells.isEmpty()) {
            // The lag grows, so that the alert tells of the cell.
            rest(consumer);
        } else if (!page.more()) {
            caughtUpNanos = time.nanos();
            isCaughtUp = true;
            try {
                rest(consumer);
            } finally {
                isCaughtUp = false;
            }
        }
        return true;
    }

    private void export(FeedConsumer consumer) {
        exporting = true;
        try {
            Optional<ChangesPage> read = lastCursor.isEmpty()
                    ? exportPage(consumer, Optional.empty())
                    : ask(
                            consumer,
                            node -> node.exportNotBefore(who.get(), lastCursor.get(), consumer.wantsEverything()));
            // Only now: a consumer must not give up its cursor while no node can export.
            if (read.isPresent()) {
                LOG.info("Reading an export from {}", nodes.get(current).url());
                exports.increment();
                replicas = read.get().replicas();
                consumer.exportBegins();
            }
            while (read.isPresent()) {
                ChangesPage page = read.get();
                if (page.unreadableRows() > 0 && tryAnotherNode(page)) {
                    return;
                }
                consumer.exported(page.changes());
                if (!page.more()) {
                    consumer.exportEnds(page.cursor());
                    incompleteExports = 0;
                    LOG.info("The export is complete; following the changes");
                    return;
                }
                read = exportPage(consumer, Optional.of(page.cursor()));
            }
            rest(consumer);
        } finally {
            exporting = false;
        }
    }

    /** A consumer takes a row that an export lacks for removed, so it accepts that only if no node does better. */
    private boolean tryAnotherNode(ChangesPage incomplete) {
        boolean othersLeft = incompleteExports < nodes.size() - 1;
        LOG.error(
                "The export of {} lacks {} unreadable rows, so {}; run 'likewise audit' there",
                nodes.get(current).url(),
                incomplete.unreadableRows(),
                othersLeft ? "the next node is asked" : "this consumer takes them for removed");
        if (othersLeft) {
            incompleteExports++;
            current = (current + 1) % nodes.size();
        }
        return othersLeft;
    }

    private Optional<ChangesPage> exportPage(FeedConsumer consumer, Optional<String> cursor) {
        return ask(consumer, node -> node.export(who.get(), cursor, consumer.wantsEverything()));
    }

    /** Asks the nodes in turn, until one answers. Empty if the follower is stopped, or if the cursor is of no use. */
    private Optional<ChangesPage> ask(FeedConsumer consumer, Function<NodeClient, ChangesPage> call) {
        OptionalLong goneSince = OptionalLong.empty();
        while (!isStopped()) {
            Failure gone = null;
            Failure failure = null;
            boolean isTemporary = false;
            for (int tried = 0; tried < nodes.size(); tried++, current = (current + 1) % nodes.size()) {
                try {
                    ChangesPage page = call.apply(nodes.get(current));
                    answered();
                    return Optional.of(page);
                } catch (Failure e) {
                    if (e instanceof Refused refused && refused.status() == GONE) {
                        gone = e;
                    }
                    failure = failure == null || !e.isTemporary() ? e : failure;
                    isTemporary |= e.isTemporary();
                }
            }
            if (gone != null) {
                goneSince = OptionalLong.of(goneSince.orElseGet(time::nanos));
                if (!isTemporary || time.nanos() - goneSince.getAsLong() >= RETURN_WAIT.toNanos()) {
                    LOG.info("No node can go on from the cursor: {}", gone.getMessage());
                    return Optional.empty();
                }
            }
            failed(failure, isTemporary);
            rest(consumer);
        }
        return Optional.empty();
    }

    private void answered() {
        if (isFailing) {
            LOG.info("{} answers again", nodes.get(current).url());
        }
        isFailing = false;
        hasRead = true;
    }

    /** At the start, a refusal is a mistake in the command. Later it is an expired token, which somebody will replace. */
    private void failed(Failure failure, boolean isTemporary) {
        if (!hasRead && !isTemporary) {
            if (lastCursor.isPresent() && failure instanceof Refused refused && refused.status() == BAD_REQUEST) {
                throw Failure.refused(
                        "the node rejects this consumer's stored cursor, which probably belongs to another"
                                + " cluster: check --url, or give the consumer a new location. "
                                + failure.getMessage());
            }
            throw failure;
        }
        failures.increment();
        if (!isFailing) {
            LOG.warn("No node answers; trying again: {}", failure.getMessage());
        }
        isFailing = true;
    }

    private void rest(FeedConsumer consumer) {
        consumer.idle();
        time.pause(PAUSE);
    }
}
