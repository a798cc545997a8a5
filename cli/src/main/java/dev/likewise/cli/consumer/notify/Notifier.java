package dev.likewise.cli.consumer.notify;

import dev.likewise.cli.consumer.FeedConsumer;
import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.consumer.MaterializedView;
import dev.likewise.cli.consumer.MaterializedView.Delta;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.Relation;
import dev.likewise.notifications.Activity;
import dev.likewise.notifications.Notification;
import dev.likewise.notifications.NotificationRules;
import dev.likewise.notifications.NotificationRules.Outcome;
import dev.likewise.notifications.OptOuts;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the feed to a view, and runs the {@link NotificationRules} and the outbox in each of the view's batches. Not
 * thread-safe. After an exception it must be closed, because its in-memory state may be ahead of the disk.
 */
final class Notifier implements FeedConsumer, AutoCloseable {
    /** How long timers wait for the feed to be read to its end. */
    static final Duration CATCH_UP_MAX = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final int TIMERS_PER_BATCH = 10_000;

    /** What the notifier needs from its follower. */
    interface FeedStatus {
        /** Whether the last page was the end of the feed. */
        boolean isCaughtUp();

        /** Pauses briefly. Returns false if the command is stopped. */
        boolean pause();
    }

    private final NotificationRules.Policy policy;
    private final Supplier<OptOuts> off;
    private final Outbox outbox;
    private final FeedStatus feed;
    private final Clock clock;
    private final Map<Outcome, Counter> outcomes = new EnumMap<>(Outcome.class);
    private final Map<Notification.MessageType, Counter> messages = new EnumMap<>(Notification.MessageType.class);
    private final MaterializedView view;

    private long timersFromMillis;
    private long caughtUpAtMillis;

    Notifier(
            Path directory,
            NotificationRules.Policy policy,
            Supplier<OptOuts> off,
            Outbox outbox,
            FeedStatus feed,
            Clock clock,
            MeterRegistry meters) {
        this.policy = policy;
        this.off = off;
        this.outbox = outbox;
        this.feed = feed;
        this.clock = clock;
        for (Outcome outcome : Outcome.values()) {
            outcomes.put(
                    outcome,
                    Counter.builder("likewise.notify.activities")
                            .description("New likes, comments and follows per recipient, by outcome")
                            .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
                            .register(meters));
        }
        for (Notification.MessageType type : Notification.MessageType.values()) {
            messages.put(
                    type,
                    Counter.builder("likewise.notify.messages")
                            .description("Revisions of messages that were made")
                            .tag("type", type.label())
                            .register(meters));
        }
        caughtUpAtMillis = clock.millis();
        view = MaterializedView.open(directory, this::onDeltas, clock);
    }

    @Override
    public Optional<String> cursor() {
        return view.cursor();
    }

    @Override
    public Optional<String> notBefore() {
        return view.notBefore();
    }

    /** Blocks while the outbox is full. The nodes retain the changes in the meantime. */
    @Override
    public void changes(List<FeedLine> changes, String cursor) {
        if (!hasRoom()) {
            LOG.warn("The outbox is full; no changes are read until its receiver accepts messages");
        }
        while (!hasRoom()) {
            if (!feed.pause()) {
                return;
            }
            caughtUpAtMillis = clock.millis();
            view.idle();
        }
        view.changes(relevant(changes), cursor);
    }

    @Override
    public void exportBegins() {
        view.exportBegins();
    }

    @Override
    public void exported(List<FeedLine> registers) {
        view.exported(relevant(registers));
    }

    @Override
    public void exportEnds(String cursor) {
        view.exportEnds(cursor);
    }

    @Override
    public void idle() {
        view.idle();
    }

    @Override
    public void close() {
        view.close();
    }

    /** Keeps the activities and the settings and bans that the rules need. */
    private static List<FeedLine> relevant(List<FeedLine> changes) {
        return changes.stream()
                .filter(line -> {
                    Relation relation = line.change().key().subject().relation();
                    return Activity.covers(relation)
                            || NotificationRules.SETTINGS.contains(relation)
                            || relation == Relation.BAN;
                })
                .toList();
    }

    private void onDeltas(List<Delta> deltas, MaterializedView.Batch batch) {
        long now = clock.millis();
        NotificationRules rules = new NotificationRules(
                policy,
                off.get(),
                batch,
                timersFromMillis,
                now,
                notification -> {
                    outbox.add(batch, notification);
                    messages.get(notification.type()).increment();
                },
                this::count);
        outbox.pump(batch);
        boolean isExport = batch.cursor().isEmpty();
        if (!isExport) {
            rules.start(0);
        }
        deltas.forEach(delta -> apply(delta, rules));
        if (isExport || feed.isCaughtUp()) {
            caughtUpAtMillis = now;
        }
        // After downtime, the retraction of a held activity may be anywhere in the backlog.
        if (!isExport && (feed.isCaughtUp() || now - caughtUpAtMillis >= CATCH_UP_MAX.toMillis())) {
            rules.processDue(TIMERS_PER_BATCH, this::hasRoom);
        }
        timersFromMillis = rules.finish();
    }

    private static void apply(Delta delta, NotificationRules rules) {
        RegisterChange change = delta.change();
        if (change.key().subject().isLikesOfPost() && delta.delta() != 0) {
            rules.countChanged(
                    change.key().subject().id(),
                    change.context().postAuthor(),
                    delta.count() - delta.delta(),
                    delta.count(),
                    change.key().isBase() ? 0 : change.since().millis());
        }
        if (change.key().subject().relation() == Relation.BAN) {
            rules.banChanged(
                    change.key().subject().id(),
                    change.present() ? Optional.of(change.content().value()) : Optional.empty());
        }
        Activity.between(delta.before(), change).forEach(rules::apply);
    }

    private void count(Outcome outcome) {
        if (outcome == Outcome.NO_AUTHOR && outcomes.get(outcome).count() == 0) {
            LOG.warn("Nobody is notified of likes and comments of a post without an author. Set it with PUT"
                    + " /v1/posts/POST/settings");
        }
        outcomes.get(outcome).increment();
    }

    private boolean hasRoom() {
        return !outbox.isFull();
    }
}
