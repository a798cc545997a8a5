package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.consumer.Ledger;
import dev.likewise.cli.consumer.notify.Way.Delivery;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The notifications that one way out has not delivered yet. They are rows of the ledger. The way gets a row only after
 * its commit, so a receiver never sees a revision that a restart could make again with another content.
 *
 * <p>For the ledger's thread, except for the methods of {@link Way.Report}.
 */
final class Outbox implements Way.Report {
    /** The most deliveries that a way works on at one time. */
    static final int UNDER_WAY_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
    private static final long WARN_EVERY_MILLIS = 60_000;

    private final Way way;
    private final int sizeMax;
    private final InstantSource clock;
    private final byte[] prefix;
    private final byte[] sizeKey;
    private final Counter deliveries;
    private final Counter failures;
    private final Queue<Long> deliveredNumbers = new ConcurrentLinkedQueue<>();
    private final AtomicLong warnedAtMillis = new AtomicLong();
    /** When each delivery was made, by its number. */
    private final TreeMap<Long, Instant> underWay = new TreeMap<>();

    private long handedNumber;
    private volatile long size;
    /** Null if the outbox is empty. */
    private volatile Instant oldest;

    Outbox(Way way, int sizeMax, InstantSource clock, MeterRegistry meters) {
        this.way = way;
        this.sizeMax = sizeMax;
        this.clock = clock;
        prefix = ("q" + way.name() + '\0').getBytes(UTF_8);
        sizeKey = ("n" + way.name()).getBytes(UTF_8);
        deliveries = Counter.builder("likewise.notify.deliveries")
                .description("Notifications that a receiver has taken")
                .tag("way", way.name())
                .register(meters);
        failures = Counter.builder("likewise.notify.failures")
                .description("Attempts to deliver that have failed")
                .tag("way", way.name())
                .register(meters);
        Gauge.builder("likewise.notify.outbox.messages", () -> size)
                .description("Notifications that are not delivered yet")
                .tag("way", way.name())
                .register(meters);
        Gauge.builder("likewise.notify.outbox.limit", () -> sizeMax)
                .description("The setting outbox-max")
                .tag("way", way.name())
                .register(meters);
        Gauge.builder("likewise.notify.outbox.age.seconds", this::ageSeconds)
                .description("Age of the oldest notification that is not delivered; 0 if there is none")
                .tag("way", way.name())
                .register(meters);
    }

    /** Deletes what is delivered, and gives more to the way. It must come before each {@link #add} of this batch. */
    void pump(Ledger.Batch batch, String source) {
        byte[] stored = batch.get(sizeKey);
        size = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
        for (Long number = deliveredNumbers.poll(); number != null; number = deliveredNumbers.poll()) {
            underWay.remove(number);
            batch.delete(key(number));
            resize(batch, -1);
        }
        if (size > underWay.size()) {
            for (Ledger.Entry row : batch.scan(prefix, key(handedNumber + 1), UNDER_WAY_MAX - underWay.size())) {
                handedNumber = ByteBuffer.wrap(row.key()).getLong(prefix.length);
                JsonObject json = JsonObject.read(row.value());
                underWay.put(handedNumber, Instant.parse(json.text("timestamp")));
                String text = new String(row.value(), UTF_8);
                way.send(
                        new Delivery(source, handedNumber, json.text("delivery_id"), json.text("recipient"), text),
                        this);
            }
        }
        oldest = underWay.isEmpty() ? null : underWay.firstEntry().getValue();
    }

    /** @param number larger than all before */
    void add(Ledger.Batch batch, long number, Notification notification) {
        batch.put(key(number), JsonText.of(notification).getBytes(UTF_8));
        resize(batch, 1);
    }

    boolean isFull() {
        return size >= sizeMax;
    }

    @Override
    public void delivered(Delivery delivery) {
        deliveries.increment();
        deliveredNumbers.add(delivery.number());
    }

    @Override
    public void failed(String why) {
        failures.increment();
        long now = clock.millis();
        long last = warnedAtMillis.get();
        if (now - last >= WARN_EVERY_MILLIS && warnedAtMillis.compareAndSet(last, now)) {
            LOG.warn("A delivery by {} has failed, and will be tried again: {}", way.name(), why);
        }
    }

    private void resize(Ledger.Batch batch, int by) {
        long next = size + by;
        size = next;
        batch.put(sizeKey, ByteBuffer.allocate(Long.BYTES).putLong(next).array());
    }

    private double ageSeconds() {
        Instant made = oldest;
        return made == null ? 0 : (clock.millis() - made.toEpochMilli()) / 1000.0;
    }

    private byte[] key(long number) {
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(number)
                .array();
    }
}
