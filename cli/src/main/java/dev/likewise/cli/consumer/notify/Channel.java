package dev.likewise.cli.consumer.notify;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** A delivery channel. It has its own threads, so a slow receiver never blocks the view. */
interface Channel extends AutoCloseable {
    Duration INITIAL_BACKOFF = Duration.ofSeconds(1);
    Duration BACKOFF_MAX = Duration.ofMinutes(1);

    /**
     * One notification in flight.
     *
     * @param number increases with each delivery
     */
    record Delivery(long number, String id, String recipient, String json) {}

    /** Receives the outcome of deliveries. May be called from any thread. */
    interface DeliveryReport {
        /** The receiver has acknowledged the delivery. */
        void delivered(Delivery delivery);

        /**
         * An attempt has failed, and the channel will retry.
         *
         * @param reason must not contain IDs or secrets
         */
        void failed(String reason);
    }

    /**
     * Retries a delivery until it succeeds or the channel is closed. Does not block. Deliveries are submitted in the
     * order of their numbers. After a restart, those whose success was not committed are submitted again.
     */
    void send(Delivery delivery, DeliveryReport report);

    @Override
    void close();

    /** Returns the exponential backoff after consecutive failures, with jitter so that retries do not coincide. */
    static Duration backoff(Duration first, int failures) {
        long millis = Math.min(first.toMillis() << Math.min(failures - 1, 20), BACKOFF_MAX.toMillis());
        return Duration.ofMillis(millis - ThreadLocalRandom.current().nextLong(millis / 4 + 1));
    }
}
