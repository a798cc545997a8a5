package dev.likewise.cli.consumer.notify;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** A way out. It has its own threads, so a slow receiver never holds up the ledger. */
interface Way extends AutoCloseable {
    Duration FIRST_PAUSE = Duration.ofSeconds(1);
    Duration PAUSE_MAX = Duration.ofMinutes(1);

    /**
     * One notification on its way.
     *
     * @param source names the data directory
     * @param number grows with each delivery of a source
     */
    record Delivery(String source, long number, String id, String recipient, String json) {}

    /** Hears how deliveries end. Any thread may call it. */
    interface Report {
        /** The receiver has the delivery for good. */
        void delivered(Delivery delivery);

        /**
         * An attempt has failed, and the way will try again.
         *
         * @param why without ids or secrets
         */
        void failed(String why);
    }

    /** Names the way in metrics and in the keys of its outbox. */
    String name();

    /**
     * Tries a delivery until it succeeds or the way is closed. It does not block. Deliveries come in the order of their
     * numbers. After a restart, those come again whose success was not committed.
     */
    void send(Delivery delivery, Report report);

    @Override
    void close();

    /** The pause after some failures in a row. It is partly random, so that many retries do not come together. */
    static Duration pause(Duration first, int failures) {
        long millis = Math.min(first.toMillis() << Math.min(failures - 1, 20), PAUSE_MAX.toMillis());
        return Duration.ofMillis(millis - ThreadLocalRandom.current().nextLong(millis / 4 + 1));
    }
}
