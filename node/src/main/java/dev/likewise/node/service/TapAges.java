package dev.likewise.node.service;

import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest.Age;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/** Validates the age that a client reports for a delayed tap, for example one that it queued while offline. */
public final class TapAges {

    /** Clients know the node's clock only to the second, so a smaller difference does not indicate a delay. */
    private static final long CLOCK_TOLERANCE_MILLIS = 2_000;

    private final ServerView view;
    private final Clock clock;
    private final Supplier<Age> present;

    TapAges(ServerView view, Clock clock) {
        this(view, clock, Age::now);
    }

    private TapAges(ServerView view, Clock clock, Supplier<Age> present) {
        this.view = view;
        this.clock = clock;
        this.present = present;
    }

    /** Returns a copy whose clocks stand still, so that equal times result in equal ages. */
    public TapAges frozen() {
        Age now = Age.now();
        return new TapAges(view, Clock.fixed(clock.instant(), clock.getZone()), () -> now);
    }

    /**
     * Returns the age of a tap that arrived as a JSON object.
     *
     * @param tappedAt the tap's time, in milliseconds since the Unix epoch
     * @throws ServiceException 400 if the age or time is invalid
     */
    public Age age(long ageMillis, Optional<Long> tappedAt, Age arrival) {
        requireValidAge("age_ms", ageMillis);
        return tappedAt.isPresent()
                ? ageByTime("tapped_at", tappedAt.get(), ageMillis, arrival)
                : arrival.withMillis(ageMillis);
    }

    /** Returns the age of a tap that states its time. Such an age already includes network and socket delays. */
    Age ageByTime(String name, long tappedAt, long ageMillis, Age arrival) {
        Age now = present.get();
        long limit = view.tapAgeLimitMillis();
        long elapsed = clock.millis() - tappedAt;
        if (tappedAt < 0 || elapsed > limit) {
            String reason = tappedAt < 0 ? "invalid time" : "too long ago";
            throw ServiceException.field(
                    name, name + ": " + reason + " (expected: milliseconds since 1970, within the last " + limit + ")");
        }
        return elapsed > ageMillis + CLOCK_TOLERANCE_MILLIS ? now.withMillis(elapsed) : arrival.withMillis(ageMillis);
    }

    void requireValidAge(String name, long millis) {
        long limit = view.tapAgeLimitMillis();
        if (millis < 0 || millis > limit) {
            throw ServiceException.field(name, name + ": invalid age (expected: 0 to " + limit + " ms)");
        }
    }
}
