package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.consumer.MaterializedView;
import dev.likewise.cli.consumer.notify.Channel.Delivery;
import dev.likewise.cli.shell.CommandJson;
import dev.likewise.notifications.Notification;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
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
 * The notifications that the channel has not delivered yet, stored as rows of the view. The channel receives a row only
 * after it is committed, so a receiver never sees a revision that a restart could recreate with different content.
 *
 * <p>Confined to the view's thread, except for the methods of {@link Channel.DeliveryReport}.
 */
final class Outbox implements Channel.DeliveryReport {
    /** The maximum number of deliveries that a channel has in flight. */
    static final int IN_FLIGHT_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
    private static final long WARN_EVERY_MILLIS = 60_000;
    private static final byte[] PREFIX = {'q'};
    private static final byte[] SIZE_KEY = {'n'};
    private static final byte[] LAST_NUMBER_KEY = {'p'};

    private final Channel channel;
    private final int sizeMax;
    private final InstantSource clock;
    private final Counter deliveries;
    private final Counter failures;
    private final Queue<Long> deliveredNumbers = new ConcurrentLinkedQueue<>();
    private final AtomicLong warnedAtMillis = new AtomicLong();
    /** When each delivery was made, by its number. */
    private final TreeMap<Long, Instant> inFlight = new TreeMap<>();

    private long lastSubmitted;
    private volatile long size;
    /** Null if the outbox is empty. */
    private volatile Instant oldest;

    Outbox(Channel channel, int sizeMax, InstantSource clock, MeterRegistry meters) {
        this.channel = channel;
        this.sizeMax = sizeMax;
        this.clock = clock;
        deliveries = Counter.builder("likewise.notify.deliveries")
                .description("Notifications that a receiver has accepted")
                .register(meters);
        failures = Counter.builder("likewise.notify.failures")
                .description("Attempts to deliver that have failed")
                .register(meters);
        Gauge.builder("likewise.notify.outbox.messages", () -> size)
                .description("Notifications that are not delivered yet")
                .register(meters);
        Gauge.builder("likewise.notify.outbox.limit", () -> sizeMax)
                .description("The setting outbox-max")
                .register(meters);
        Gauge.builder("likewise.notify.outbox.age.seconds", this::ageSeconds)
                .description("Age of the oldest notification that is not delivered; 0 if there is none")
                .register(meters);
    }

    /** Deletes the delivered rows and submits more to the channel. Must precede every {@link #add} in this batch. */
    void pump(MaterializedView.Batch batch) {
        size = read(batch, SIZE_KEY);
        for (Long number = deliveredNumbers.poll(); number != null; number = deliveredNumbers.poll()) {
            inFlight.remove(number);
            batch.delete(key(number));
            resize(batch, -1);
        }
        if (size > inFlight.size()) {
            for (MaterializedView.Entry row :
                    batch.scan(PREFIX, key(lastSubmitted + 1), IN_FLIGHT_MAX - inFlight.size())) {
                lastSubmitted = ByteBuffer.wrap(row.key()).getLong(PREFIX.length);
                Envelope envelope = Envelope.of(row.value());
                inFlight.put(lastSubmitted, envelope.timestamp());
                String text = new String(row.value(), UTF_8);
                channel.send(new Delivery(lastSubmitted, envelope.deliveryId(), envelope.recipient(), text), this);
            }
        }
        oldest = inFlight.isEmpty() ? null : inFlight.firstEntry().getValue();
    }

    void add(MaterializedView.Batch batch, Notification notification) {
        long number = read(batch, LAST_NUMBER_KEY) + 1;
        write(batch, LAST_NUMBER_KEY, number);
        batch.put(key(number), CommandJson.text(notification.fields()).getBytes(UTF_8));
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
    public void failed(String reason) {
        failures.increment();
        long now = clock.millis();
        long last = warnedAtMillis.get();
        if (now - last >= WARN_EVERY_MILLIS && warnedAtMillis.compareAndSet(last, now)) {
            LOG.warn("A delivery failed and will be retried: {}", reason);
        }
    }

    private void resize(MaterializedView.Batch batch, int by) {
        long next = size + by;
        size = next;
        write(batch, SIZE_KEY, next);
    }

    private static long read(MaterializedView.Batch batch, byte[] key) {
        byte[] stored = batch.get(key);
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    private static void write(MaterializedView.Batch batch, byte[] key, long number) {
        batch.put(key, ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private double ageSeconds() {
        Instant made = oldest;
        return made == null ? 0 : (clock.millis() - made.toEpochMilli()) / 1000.0;
    }

    private byte[] key(long number) {
        return ByteBuffer.allocate(PREFIX.length + Long.BYTES)
                .put(PREFIX)
                .putLong(number)
                .array();
    }

    /** The fields of a stored notification that its delivery needs. */
    private record Envelope(String deliveryId, String recipient, Instant timestamp) {
        static Envelope of(byte[] json) {
            try {
                return CommandJson.read(json, Envelope.class);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
