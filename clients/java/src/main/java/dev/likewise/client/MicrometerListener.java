package dev.likewise.client;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.function.Consumer;

/**
 * Records attempts in the timer {@code likewise.client.requests}, with the tags {@code route}, {@code node},
 * {@code status} ({@code none} without a response) and {@code retry}. Requires Micrometer on the class path.
 */
public final class MicrometerListener implements Consumer<Attempt> {
    private final Meter.MeterProvider<Timer> timers;

    /** Creates a listener for {@link Likewise.Builder#listener}. */
    public MicrometerListener(MeterRegistry registry) {
        timers = Timer.builder("likewise.client.requests")
                .description("Requests to Likewise, including retries")
                .withRegistry(registry);
    }

    @Override
    public void accept(Attempt attempt) {
        String status = attempt.status().isEmpty()
                ? "none"
                : Integer.toString(attempt.status().getAsInt());
        timers.withTags(
                        "route", attempt.route(),
                        "node", attempt.node().toString(),
                        "status", status,
                        "retry", Boolean.toString(attempt.number() > 1))
                .record(attempt.duration());
    }
}
