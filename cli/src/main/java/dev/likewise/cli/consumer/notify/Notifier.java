package dev.likewise.cli.consumer.notify;

import dev.likewise.cli.consumer.FeedConsumer;
import dev.likewise.cli.consumer.Ledger;
import dev.likewise.cli.consumer.Ledger.Move;
import dev.likewise.cli.consumer.notify.Rules.Outcome;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Change;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the feed to a ledger, and runs the {@link Rules} and the outboxes in each of the ledger's batches. For one thread.
 * After an exception it must be closed, because its memory may be ahead of its disk.
 */
final class Notifier implements FeedConsumer, AutoCloseable {
    /** How long timers wait for the feed to be read to its end. */
    static final Duration CATCH_UP_MAX = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final int TIMERS_A_BATCH = 10_000;

    /** What the notifier needs to know of its follower. */
    interface Reading {
        /** Whether the last page was the end of the feed. */
        boolean isCaughtUp();

        /** Waits a moment. Returns false if the command is stopped. */
        boolean pause();
    }

    private final Rules.Policy policy;
    private final Supplier<SwitchedOff> off;
    private final List<Outbox> outboxes;
    private final Reading reading;
    private final Clock clock;
    private final Map<Outcome, Counter> likes = new EnumMap<>(Outcome.class);
    private final Map<Notification.Type, Counter> messages = new EnumMap<>(Notification.Type.class);
    private final Ledger ledger;

    private long timersFromMillis;
    private long caughtUpAtMillis;

    Notifier(
            Path directory,
            Rules.Policy policy,
            Supplier<SwitchedOff> off,
            List<Outbox> outboxes,
            Reading reading,
            Clock clock,
            MeterRegistry meters) {
        this.policy = policy;
        this.off = off;
        this.outboxes = List.copyOf(outboxes);
        this.reading = reading;
        this.clock = clock;
        for (Outcome outcome : Outcome.values()) {
            likes.put(
                    outcome,
                    Counter.builder("likewise.notify.likes")
                            .description("New likes, by what became of them")
                            .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
                            .register(meters));
        }
        for (Notification.Type type : Notification.Type.values()) {
            messages.put(
                    type,
                    Counter.builder("likewise.notify.messages")
                            .description("Revisions of messages that were made")
                            .tag("type", type.name().toLowerCase(Locale.ROOT))
                            .register(meters));
        }
        caughtUpAtMillis = clock.millis();
        ledger = Ledger.open(directory, this::moved, clock);
    }

    /** Blocks and hidden counts come only with everything. */
    @Override
    public boolean wantsEverything() {
        return true;
    }

    @Override
    public Optional<String> cursor() {
        return ledger.cursor();
    }

    /** Waits while an outbox is full. The nodes keep the likes meanwhile. */
    @Override
    public void changes(List<Change> changes, String cursor) {
        if (!hasRoom()) {
            LOG.warn("An outbox is full; no likes are read until its receiver takes messages");
        }
        while (!hasRoom()) {
            if (!reading.pause()) {
                return;
            }
            caughtUpAtMillis = clock.millis();
            ledger.idle();
        }
        ledger.changes(forLedger(changes), cursor);
    }

    @Override
    public void exportBegins() {
        ledger.exportBegins();
    }

    @Override
    public void exported(List<Change> registers) {
        ledger.exported(forLedger(registers));
    }

    @Override
    public void exportEnds(String cursor) {
        ledger.exportEnds(cursor);
    }

    @Override
    public void idle() {
        ledger.idle();
    }

    @Override
    public void close() {
        ledger.close();
    }

    private static List<Change> forLedger(List<Change> changes) {
        List<Change> kept = new ArrayList<>();
        for (Change change : changes) {
            Subject subject = change.key().subject();
            if (subject.isLikesOfPost()) {
                kept.add(change);
            } else if (Rules.SETTINGS.contains(subject.relation())) {
                kept.add(new Change(
                        change.id(),
                        change.shard(),
                        Rules.settingAsLike(change.key()),
                        change.weight(),
                        0,
                        Body.NONE,
                        change.since(),
                        change.version(),
                        ""));
            }
        }
        return kept;
    }

    private void moved(List<Move> moves, Ledger.Batch batch) {
        long now = clock.millis();
        Rows rows = new Rows(batch, timersFromMillis);
        Row.Own own = rows.own();
        if (own.source.isEmpty()) {
            own.source = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        }
        outboxes.forEach(outbox -> outbox.pump(batch, own.source));
        boolean isExport = batch.cursor().isEmpty();
        own.hasBegun |= !isExport;
        Rules rules = new Rules(
                policy,
                off.get(),
                batch,
                rows,
                now,
                notification -> {
                    long number = own.nextNumber(now);
                    outboxes.forEach(outbox -> outbox.add(batch, number, notification));
                    messages.get(notification.type()).increment();
                },
                this::count);
        moves.forEach(rules::moved);
        if (isExport || reading.isCaughtUp()) {
            caughtUpAtMillis = now;
        }
        // After a stop, the unlike of a held like may be anywhere in the backlog.
        if (!isExport && (reading.isCaughtUp() || now - caughtUpAtMillis >= CATCH_UP_MAX.toMillis())) {
            rows.takeDue(now, TIMERS_A_BATCH, this::hasRoom, rules::due);
        }
        timersFromMillis = rows.store();
    }

    private void count(Outcome outcome) {
        if (outcome == Outcome.NO_AUTHOR && likes.get(outcome).count() == 0) {
            LOG.warn("Likes of posts without an author make no message. Set it with PUT /v1/posts/POST/settings");
        }
        likes.get(outcome).increment();
    }

    private boolean hasRoom() {
        return outboxes.stream().noneMatch(Outbox::isFull);
    }
}
