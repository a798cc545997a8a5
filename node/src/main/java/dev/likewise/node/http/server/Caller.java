package dev.likewise.node.http.server;

import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The user and the rights behind a request. Safe for all threads.
 *
 * @param user {@code null} for an anonymous caller
 * @param scopes rights beyond those of every user
 * @param trusted whether the caller has all scopes; so on a node without authentication
 * @param untilMillis when the rights expire, in epoch milliseconds, or {@link #FOR_EVER}
 * @param revoked whether the caller's admin token, or the key that signed its token, has been removed; never blocks
 */
public record Caller(String user, Set<String> scopes, boolean trusted, long untilMillis, BooleanSupplier revoked) {
    /** The rights never expire. */
    public static final long FOR_EVER = Long.MAX_VALUE;

    /** No user and no scopes. */
    public static final Caller ANONYMOUS = new Caller(null, Set.of(), false);

    /** A caller whose rights never expire. */
    public Caller(String user, Set<String> scopes, boolean trusted) {
        this(user, scopes, trusted, FOR_EVER);
    }

    /** A caller whose rights cannot be revoked. */
    public Caller(String user, Set<String> scopes, boolean trusted, long untilMillis) {
        this(user, scopes, trusted, untilMillis, () -> false);
    }

    public Caller {
        scopes = Set.copyOf(scopes);
    }

    /** Whether the rights have expired. */
    public boolean isOver(long nowMillis) {
        return nowMillis >= untilMillis;
    }

    /** This caller, with rights that end when the condition becomes true. */
    public Caller revokedWhen(BooleanSupplier condition) {
        return new Caller(user, scopes, trusted, untilMillis, condition);
    }

    /**
     * Why the credential is no longer valid; empty while it is. A connection that outlives its request must check this
     * before each operation, and periodically while it is idle.
     *
     * @param nowMillis epoch milliseconds
     */
    public Optional<String> whyInvalid(long nowMillis) {
        if (isOver(nowMillis)) {
            return Optional.of("the token has expired");
        }
        return revoked.getAsBoolean() ? Optional.of("the token has been revoked") : Optional.empty();
    }

    /** Whether the caller has a scope. */
    public boolean has(String scope) {
        return trusted || scopes.contains(scope);
    }
}
