package dev.likewise.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A node, a gateway or a load balancer. Its {@link Router} guards the mutable fields. */
final class Endpoint {
    /** A larger difference between the local clocks means that one was set, or that the machine has slept. */
    private static final long CLOCK_JUMP_MILLIS = 1_000;

    /** The time on the node's clock and on both local clocks, at one moment. */
    private record ClockReading(long nodeMillis, long wallMillis, long nanos) {}

    private final URI url;
    private volatile ClockReading clock;

    /** Empty until the first ping has succeeded. */
    String region = "";

    long latencyNanos = Long.MAX_VALUE;

    /** Whether it is avoided until it responds to a ping. */
    boolean isFailing;

    /** The number of calls that it has failed with a 5xx since it last served one. */
    int failedCalls;

    /** The number of times that it has been probed since it last served a call. */
    int probes;

    Endpoint(URI url) {
        this.url = url;
    }

    /** Returns a base URL without trailing slashes, or empty if the string is not one. */
    static Optional<URI> parse(String text) {
        try {
            URI url = new URI(text.replaceFirst("/+$", ""));
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            boolean hasExtras = url.getUserInfo() != null || url.getQuery() != null || url.getFragment() != null;
            return isHttp && url.getHost() != null && !hasExtras ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    URI url() {
        return url;
    }

    /**
     * Reads the node's clock from a response that no cache has served.
     *
     * @param sentNanos when the request was sent, by {@link System#nanoTime}
     */
    void observeClock(HttpResponse<?> response, long sentNanos) {
        try {
            String date = response.headers().firstValue("Date").orElse("");
            long second = DateTimeFormatter.RFC_1123_DATE_TIME
                    .parse(date, Instant::from)
                    .toEpochMilli();
            // The header has whole seconds. Round up, so that no tap appears older than it is.
            clock = new ClockReading(second + 1_000, Clock.systemUTC().millis() - millisSince(sentNanos), sentNanos);
        } catch (DateTimeParseException e) {
            clock = null;
        }
    }

    /** Returns an upper bound of the time on the node's clock, in epoch milliseconds, or empty if it is unknown. */
    Optional<Long> clockMillis() {
        ClockReading reading = clock;
        if (reading == null) {
            return Optional.empty();
        }
        long elapsed = millisSince(reading.nanos);
        boolean hasJumped = Math.abs(Clock.systemUTC().millis() - reading.wallMillis - elapsed) > CLOCK_JUMP_MILLIS;
        return hasJumped ? Optional.empty() : Optional.of(reading.nodeMillis + elapsed);
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
