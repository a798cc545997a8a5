package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.JsonObject;
import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.notifications.NotificationRules;
import dev.likewise.notifications.OptOuts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A notifier with a real view, on virtual time. The test acts as the cluster and the receiver. */
final class NotifierFixture implements AutoCloseable, Channel, Notifier.FeedStatus {
    static final Duration HOLD = Duration.ofSeconds(10);
    static final NotificationRules.Policy USUAL =
            new NotificationRules.Policy(HOLD, Duration.ofMinutes(1), Duration.ofHours(24), 20, 1000, 1000);

    private static final ReplicaId REPLICA = ReplicaId.of("us", "us-1", "1");
    private static final int PAGE = 1000;

    /** Everything that the receiver has received, including duplicates. */
    final List<JsonObject> received = new ArrayList<>();

    OptOuts off = OptOuts.NOTHING;
    int outboxMax = 1000;
    /** Runs within each batch, after the deltas and before the commit. */
    Runnable beforeCommit = () -> {};
    /** Runs when the channel receives a delivery, at which point the current batch is not committed yet. */
    Runnable afterSend = () -> {};
    /** Is polled while the notifier waits for space in the outbox. */
    BooleanSupplier waitsOn = () -> false;

    SimpleMeterRegistry meters;
    Notifier notifier;

    private final Path directory;
    private final NotificationRules.Policy policy;
    private final List<FeedLine> feed = new ArrayList<>();
    private final List<Runnable> rejected = new ArrayList<>();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    private HybridTimestamp version = HybridTimestamp.ZERO;
    private boolean isCaughtUp;
    private boolean receiverIsDown;

    /** Starts a notifier that has not made its first export yet. */
    NotifierFixture(Path directory, NotificationRules.Policy policy) {
        this.directory = directory;
        this.policy = policy;
        start();
    }

    void start() {
        meters = new SimpleMeterRegistry();
        rejected.clear();
        Outbox outbox = new Outbox(this, outboxMax, clock, meters);
        notifier = new Notifier(directory, policy, () -> off, outbox, this, clock, meters);
    }

    /** As {@code kill -9} and a new start. */
    void restart() {
        notifier.close();
        start();
    }

    Instant now() {
        return now;
    }

    /** A write at the current time, which is not in the feed yet. */
    FeedLine change(RegisterKey key, int weight, String author, Instant since) {
        return change(key, weight, 0, Content.NONE, Context.ofPost(author), since);
    }

    FeedLine change(RegisterKey key, int weight, int kind, Content content, Context context, Instant since) {
        version = HybridTimestamp.max(version.next(), HybridTimestamp.ofMicros(now.toEpochMilli() * 1000));
        HybridTimestamp date = HybridTimestamp.ofMicros(since.toEpochMilli() * 1000);
        return new FeedLine(
                "", new RegisterChange("", 0, key, weight, kind, content, date, new Stamp(version, REPLICA), context));
    }

    void write(FeedLine line) {
        feed.add(line);
    }

    void write(RegisterKey key, int weight, String author, Instant since) {
        feed.add(change(key, weight, author, since));
    }

    void like(String post, String user, String author) {
        write(RegisterKey.like(post, user), 1, author, now);
    }

    void unlike(String post, String user, String author) {
        write(RegisterKey.like(post, user), 0, author, now);
    }

    void set(RegisterKey setting, boolean isSet) {
        write(setting, isSet ? 1 : 0, "", now);
    }

    void export(List<FeedLine> registers) {
        notifier.exportBegins();
        notifier.exported(registers);
        notifier.exportEnds("" + feed.size());
    }

    /** Reads one page, as the follower does. Returns whether there is more. */
    boolean readPage(int size) {
        int from = Integer.parseInt(notifier.cursor().orElseThrow());
        int to = Math.min(from + size, feed.size());
        if (to > from) {
            notifier.changes(feed.subList(from, to), "" + to);
        }
        return to < feed.size();
    }

    /** Reads the feed to its end, and idles until everything that is due has been delivered. */
    void follow() {
        while (readPage(PAGE)) {
            // The next page.
        }
        // A like is released, its message is created, the channel receives it, and the success is stored.
        for (int batch = 0; batch < 4; batch++) {
            idle();
        }
    }

    void idle() {
        isCaughtUp = true;
        try {
            notifier.idle();
        } finally {
            isCaughtUp = false;
        }
    }

    /** Time passes while the notifier runs. */
    void pass(Duration time) {
        follow();
        int steps = (int) Math.min(time.toSeconds(), 60);
        for (int step = 0; step < steps; step++) {
            skip(time.dividedBy(steps));
            follow();
        }
    }

    /** Time passes while the notifier does nothing. */
    void skip(Duration time) {
        now = now.plus(time);
    }

    void receiverIsDown(boolean isDown) {
        receiverIsDown = isDown;
        if (!isDown) {
            rejected.forEach(Runnable::run);
            rejected.clear();
        }
    }

    List<String> texts() {
        return received.stream().map(message -> message.text("text")).toList();
    }

    /** What a receiver shows: the highest revision of each message. */
    List<JsonObject> shown() {
        Map<String, JsonObject> shown = new LinkedHashMap<>();
        received.forEach(message -> shown.merge(
                message.text("message_id"), message, (a, b) -> a.number("revision") >= b.number("revision") ? a : b));
        return List.copyOf(shown.values());
    }

    double outcomes(String outcome) {
        return meters.get("likewise.notify.activities")
                .tag("outcome", outcome)
                .counter()
                .count();
    }

    @Override
    public void send(Delivery delivery, DeliveryReport report) {
        Runnable deliver = () -> {
            received.add(JsonObject.read(delivery.json().getBytes(UTF_8)));
            report.delivered(delivery);
        };
        if (receiverIsDown) {
            rejected.add(deliver);
        } else {
            deliver.run();
        }
        afterSend.run();
    }

    @Override
    public boolean isCaughtUp() {
        beforeCommit.run();
        return isCaughtUp;
    }

    @Override
    public boolean pause() {
        return waitsOn.getAsBoolean();
    }

    @Override
    public void close() {
        notifier.close();
    }
}
