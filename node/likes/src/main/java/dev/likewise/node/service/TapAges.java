package dev.likewise.node.service;

import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.replication.replica.Input;
import java.time.Clock;
import java.util.Optional;

/** Validates what a client says about when its user tapped (ADR 0015). Times are in milliseconds since 1970. */
public final class TapAges {
    private static final long AHEAD_MAX_MILLIS = Input.LocalWrite.STATED_AHEAD_MAX_MICROS / 1_000;

    /** Browsers know the nodes' clocks only to the second, so a smaller difference does not indicate a delay. */
    private static final long ESTIMATE_ERROR_MILLIS = 2_000;

    /** A smaller number is a time in seconds, or no time at all. */
    private static final long SECONDS_MAX = 10_000_000_000L;

    private final ServerView view;
    private final Clock clock;

    TapAges(ServerView view, Clock clock) {
        this.view = view;
        this.clock = clock;
    }

    /**
     * Returns the age of a tap that arrived as a JSON object. A time takes precedence over an age.
     *
     * @throws ServiceException 400 if the age or time is invalid
     */
    public Age age(long ageMillis, Optional<Double> tappedAt, Age arrival) {
        Age reported = reported("age_ms", ageMillis, arrival);
        return tappedAt.isPresent() ? stated("tapped_at", tappedAt.get()) : reported;
    }

    /** Returns the age of a tap that was this old when the client sent it. */
    Age reported(String name, long ageMillis, Age arrival) {
        long limit = view.tapAgeLimitMillis();
        if (ageMillis < 0 || ageMillis > limit) {
            throw ServiceException.field(name, name + ": invalid age (expected: 0 to " + limit + " ms)");
        }
        return arrival.withMillis(ageMillis);
    }

    /** Returns the age of a tap whose time is exact. Fractions of a millisecond count down to microseconds. */
    Age stated(String name, double millis) {
        long now = clock.millis();
        requireRecent(name, millis, now);
        if (millis > now + AHEAD_MAX_MILLIS) {
            throw ServiceException.field(
                    name,
                    name + ": in the future (expected: milliseconds since 1970, at most " + AHEAD_MAX_MILLIS
                            + " after this node's " + now + "; check the unit and both clocks)");
        }
        return Age.stated(Math.round(millis * 1_000), now * 1_000);
    }

    /** Raises an age if the tap was made before a time, which shows that the request was held up in transit. */
    Age atLeastSince(String name, double millis, Age reported) {
        long now = clock.millis();
        requireRecent(name, millis, now);
        long elapsed = now - (long) millis;
        return elapsed > reported.micros() / 1_000 + ESTIMATE_ERROR_MILLIS
                ? Age.now().withMillis(elapsed)
                : reported;
    }

    private void requireRecent(String name, double millis, long now) {
        long limit = view.tapAgeLimitMillis() + AHEAD_MAX_MILLIS;
        if (millis < SECONDS_MAX) {
            throw ServiceException.field(
                    name, name + ": invalid time (expected: milliseconds since 1970, such as " + now + ")");
        }
        if (now - millis > limit) {
            throw ServiceException.field(
                    name,
                    name + ": too long ago (expected: at most " + limit + " ms before this node's " + now
                            + "; check both clocks, and use likewise import for older taps)");
        }
    }
}
