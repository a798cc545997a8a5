package dev.likewise.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A like or an unlike that has yet to be sent. If your application's own callers retry, pass on their
 * {@linkplain #withKey key} and {@linkplain #withAge age}, because only they can tell a retry from a new tap.
 *
 * @param liked true for a like
 * @param key the idempotency key; if it is empty, each call generates one
 */
public record Tap(String post, boolean liked, Optional<String> reaction, Optional<String> key, Optional<Duration> age) {
    static final Duration AGE_MAX = Duration.ofDays(1);

    /** @throws IllegalArgumentException if the key or the age is invalid, or if an unlike has a reaction */
    public Tap {
        requireNonNull(post, "post");
        if (reaction.isPresent() && !liked) {
            throw new IllegalArgumentException("reaction: given for an unlike (expected: only with a like)");
        }
        if (key.isPresent() && !key.get().matches("[!#-~]{1,128}")) {
            throw new IllegalArgumentException(
                    "key: not valid (expected: 1 to 128 printable ASCII characters other than spaces and quotes)");
        }
        if (age.isPresent() && (age.get().isNegative() || age.get().compareTo(AGE_MAX) > 0)) {
            throw new IllegalArgumentException("age: " + age.get() + " (expected: 0 to 1 day)");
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
        return new Tap(post, liked, Optional.of(name), key, age);
    }

    /** Returns this tap with a key that is random for each tap, and the same for its retries. */
    public Tap withKey(String idempotencyKey) {
        return new Tap(post, liked, reaction, Optional.of(idempotencyKey), age);
    }

    /** Returns this tap with the time since the user made it, up to a day, so that it loses to any later tap. */
    public Tap withAge(Duration sinceTap) {
        return new Tap(post, liked, reaction, key, Optional.of(sinceTap));
    }

    /** Returns this tap as part of a {@linkplain Likewise#batch batch}. */
    public ByUser by(String user) {
        return new ByUser(requireNonNull(user, "user"), this);
    }

    /** Returns the one tap that has the effect of this one and then the next, on the same post. */
    Tap followedBy(Tap next) {
        if (next.age.orElse(Duration.ZERO).compareTo(age.orElse(Duration.ZERO)) > 0) {
            return this;
        }
        return next.liked && next.reaction.isEmpty() ? new Tap(post, true, reaction, next.key, next.age) : next;
    }

    String keyOrRandom() {
        return key.orElseGet(Tap::randomKey);
    }

    static String randomKey() {
        return UUID.randomUUID().toString();
    }

    /** A tap in a batch. */
    public record ByUser(String user, Tap tap) {
        /** @param delay the time since the call began; empty for a prompt first attempt */
        Map<String, Object> toLine(Optional<Duration> delay) {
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
            Request.ageAfter(tap.age, delay).ifPresent(age -> line.put("age_ms", age.toMillis()));
            return line;
        }
    }
}
