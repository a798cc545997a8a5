package dev.likewise.node.http.server;

import java.util.Set;

/**
 * The user and the rights behind a request. Immutable.
 *
 * @param user {@code null} for an anonymous caller
 * @param scopes rights beyond those of every user
 * @param trusted whether the caller has all scopes; so on a node without authentication
 * @param untilMillis when the rights expire, in epoch milliseconds, or {@link #FOR_EVER}
 */
public record Caller(String user, Set<String> scopes, boolean trusted, long untilMillis) {
    /** The rights never expire. */
    public static final long FOR_EVER = Long.MAX_VALUE;

    /** No user and no scopes. */
    public static final Caller ANONYMOUS = new Caller(null, Set.of(), false);

    /** A caller whose rights never expire. */
    public Caller(String user, Set<String> scopes, boolean trusted) {
        this(user, scopes, trusted, FOR_EVER);
    }

    public Caller {
        scopes = Set.copyOf(scopes);
    }

    /** Whether the rights have expired. */
    public boolean isOver(long nowMillis) {
        return nowMillis >= untilMillis;
    }

    /** Whether the caller has a scope. */
    public boolean has(String scope) {
        return trusted || scopes.contains(scope);
    }
}
