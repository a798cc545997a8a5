package dev.likewise.cli.consumer.notify;

import static org.awaitility.Awaitility.await;

import dev.likewise.cli.consumer.notify.Channel.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records what a channel has reported. */
final class Reports implements Channel.DeliveryReport {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    final List<Long> delivered = new CopyOnWriteArrayList<>();
    final List<String> failures = new CopyOnWriteArrayList<>();

    static Delivery delivery(long number) {
        return new Delivery(number, "id-" + number, "ann", "{\"name\":\"zoë\",\"number\":" + number + "}");
    }

    void awaitDelivered(long number) {
        await().atMost(TIMEOUT).until(() -> delivered.contains(number));
    }

    @Override
    public void delivered(Delivery delivery) {
        delivered.add(delivery.number());
    }

    @Override
    public void failed(String reason) {
        failures.add(reason);
    }
}
