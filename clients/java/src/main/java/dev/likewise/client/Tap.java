package dev.likewise.client;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A like or an unlike that has yet to be sent. If your application's own callers retry, pass on their
 * {@linkplain #withKey key} and {@linkplain #at time}, because only they can tell a retry from a new tap.
 *
 * @param liked true for a like
 * @param key the idempotency key; if it is empty, each call generates one
 * @param time when the user tapped; if it is empty, each call reads this machine's clock
 */
public record Tap(String post, boolean liked, Optional<String> reaction, Optional<String> key, Optional<Instant> time) {
    /** A clock that is further behind the last generated time has been corrected. */
    private static final Duration SETBACK_MAX = Duration.ofSeconds(1);

    private static final AtomicReference<Instant> LAST_TIME = new AtomicReference<>(Instant.EPOCH);

    /** @throws IllegalArgumentException if the key is invalid, or if an unlike has a reaction */
    public Tap {
        requireNonNull(post, "post");
        if (reaction.isPresent() && !liked) {
            throw new IllegalArgumentException("reaction: given for an unlike (expected: only with a like)");
        }
        if (key.isPresent() && !key.get().matches("[!#-~]{1,128}")) {
            throw new IllegalArgumentException(
                    "key: not valid (expected: 1 to 128 printable ASCII characters other than spaces and quotes)");
        }
    }

    /** Returns a like of a post. */
    public static Tap like(String post) {
        return new Tap(post, true, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns an unlike of a post. */
    public static Tap unlike(String post) {
        return new Tap(post, false, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns this like with one of the cluster's {@code reactions}, which replaces the user's previous reaction. */
    public Tap withReaction(String name) {
        return new Tap(post, liked, Optional.of(name), key, time);
    }

    /** Returns this tap with a key that is random for each tap, and the same for its retries. */
    public Tap withKey(String idempotencyKey) {
        return new Tap(post, liked, reaction, Optional.of(idempotencyKey), time);
    }

    /**
     * Returns this tap with the time at which the user made it. Of a user's taps on a post, the one with the latest
     * time wins, however and whenever they are delivered. Nodes reject a time that is more than a day ago or five
     * seconds ahead.
     */
    public Tap at(Instant tappedAt) {
        return new Tap(post, liked, reaction, key, Optional.of(tappedAt));
    }

    /** Returns this tap as part of a {@linkplain Likewise#batch batch}. */
    public ByUser by(String user) {
        return new ByUser(requireNonNull(user, "user"), this);
    }

    /** Returns this tap with a random key and a time, unless it has them. */
    Tap completed(Instant now) {
        return new Tap(
                post,
                liked,
                reaction,
                key.or(() -> Optional.of(UUID.randomUUID().toString())),
                Optional.of(time.orElse(now)));
    }

    /** Returns the current time, which is later at each call, so that quick taps keep their order. */
    static Instant now() {
        Instant now = Clock.systemUTC().instant().truncatedTo(ChronoUnit.MICROS);
        return LAST_TIME.updateAndGet(last ->
                now.isAfter(last) || now.isBefore(last.minus(SETBACK_MAX)) ? now : last.plus(1, ChronoUnit.MICROS));
    }

    /** Returns the time in milliseconds since 1970, with three decimal places. */
    Optional<BigDecimal> epochMillis() {
        return time.map(at -> BigDecimal.valueOf(at.getEpochSecond() * 1_000_000 + at.getNano() / 1_000, 3));
    }

    /** A tap in a batch. */
    public record ByUser(String user, Tap tap) {
        /** The tap must be {@linkplain Tap#completed completed}. */
        Map<String, Object> toLine() {
            Map<String, Object> line = new HashMap<>(Map.of(
                    "user",
                    user,
                    "post",
                    tap.post,
                    "action",
                    tap.liked ? "like" : "unlike",
                    "key",
                    tap.key.orElseThrow()));
            tap.reaction.ifPresent(name -> line.put("reaction", name));
            line.put("tapped_at", tap.epochMillis().orElseThrow());
            return line;
        }
    }
}
