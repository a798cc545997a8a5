package dev.likewise.cli.command;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Repeats a request with growing pauses until the response is acceptable or the timeout expires. */
final class Polling {
    static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private final Time time;
    private final long start;
    private final Duration timeout;
    private final Duration longestOutage;

    Polling(Time time, Duration atMost) {
        this(time, atMost, FOREVER);
    }

    /** @param longestOutage how long {@link #until} retries temporary failures after the last response */
    Polling(Time time, Duration atMost, Duration longestOutage) {
        this.time = time;
        this.start = time.nanos();
        this.timeout = atMost;
        this.longestOutage = longestOutage;
    }

    /**
     * Returns the first acceptable response, or the last one before the timeout. Sends at least one request.
     *
     * <p>Temporary failures are retried, except for the first request: if that fails, the URL is probably wrong, so the
     * failure is thrown at once.
     */
    <T> T until(Predicate<T> acceptable, Supplier<T> request) {
        Duration pause = FIRST_PAUSE;
        T response = request.get();
        Duration respondedAfter = waited();
        Failure outage = null;
        while ((outage != null || !acceptable.test(response)) && waited().compareTo(timeout) < 0) {
            Duration left = timeout.minus(waited());
            time.pause(pause.compareTo(left) < 0 ? pause : left);
            if (Thread.currentThread().isInterrupted()) {
                break;
            }
            pause = pause.multipliedBy(3).dividedBy(2);
            pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
            try {
                response = request.get();
                respondedAfter = waited();
                outage = null;
            } catch (Failure e) {
                if (!e.isTemporary() || waited().minus(respondedAfter).compareTo(longestOutage) >= 0) {
                    throw e;
                }
                outage = e;
            }
        }
        if (outage != null) {
            throw outage;
        }
        return response;
    }

    /** Retries a request on temporary failures until it succeeds or the timeout expires. */
    <T> T retry(Supplier<T> request, Consumer<Failure> firstFailure) {
        for (boolean first = true; ; first = false) {
            try {
                return request.get();
            } catch (Failure e) {
                if (!e.isTemporary() || isOver()) {
                    throw e;
                }
                if (first) {
                    firstFailure.accept(e);
                }
                time.pause(first ? FIRST_PAUSE : LONGEST_PAUSE);
            }
        }
    }

    boolean isOver() {
        return waited().compareTo(timeout) >= 0 || Thread.currentThread().isInterrupted();
    }

    Duration waited() {
        return Duration.ofNanos(time.nanos() - start);
    }
}
