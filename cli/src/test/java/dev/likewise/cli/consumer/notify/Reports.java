package dev.likewise.cli.consumer.notify;

import static org.awaitility.Awaitility.await;

import dev.likewise.cli.consumer.notify.Way.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** What a way has reported. */
final class Reports implements Way.Report {
    static final Duration PATIENCE = Duration.ofMinutes(3);

    final List<Long> delivered = new CopyOnWriteArrayList<>();
    final List<String> failures = new CopyOnWriteArrayList<>();

    static Delivery delivery(long number) {
        return new Delivery("source", number, "id-" + number, "ann", "{\"name\":\"zoë\",\"number\":" + number + "}");
    }

    void awaitDelivered(long number) {
        await().atMost(PATIENCE).until(() -> delivered.contains(number));
    }

    @Override
    public void delivered(Delivery delivery) {
        delivered.add(delivery.number());
    }

    @Override
    public void failed(String why) {
        failures.add(why);
    }
}
