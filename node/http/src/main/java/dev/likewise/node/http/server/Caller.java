package dev.likewise.node.http.server;

import dev.likewise.replication.proto.ForwardedRead;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The user and permissions behind a request. Thread-safe.
 *
 * @param user {@code null} for an anonymous caller
 * @param scopes permissions beyond those of every user
 * @param trusted whether the caller has all scopes, as on a node without authentication
 * @param untilMillis when the permissions expire, in epoch milliseconds, or {@link #NO_EXPIRY}
 * @param revoked whether the caller's credential, or the key that signed its token, has been removed; never blocks
 * @param delegated whether a back end has sent the request on behalf of the user
 * @param credential the name of the caller's line in {@code admin-credentials-file}; {@code null} for other callers
 */
public record Caller(
        String user,
        Set<String> scopes,
        boolean trusted,
        long untilMillis,
        BooleanSupplier revoked,
        boolean delegated,
        String credential) {
    /** The scope with which a back end acts on behalf of any user. */
    public static final String ACT_SCOPE = "users:act";

    /** The scope that lets the application act on behalf of any post's author. */
    public static final String POSTS_SCOPE = "posts:write";

    /** The permissions never expire. */
    public static final long NO_EXPIRY = Long.MAX_VALUE;

    /** The scopes that act on other users' data, and that an application therefore grants to no end user. */
    private static final Set<String> BACK_END_SCOPES = Set.of(
            ACT_SCOPE,
            "likes:batch",
            "views:write",
            "posts:write",
            "moderate",
            "relations:read",
            "events:read",
            "events:everything",
            "live:gateway");

    /** No user and no scopes. */
    public static final Caller ANONYMOUS = new Caller(null, Set.of(), false);

    /** A caller whose permissions never expire. */
    public Caller(String user, Set<String> scopes, boolean trusted) {
        this(user, scopes, trusted, NO_EXPIRY);
    }

    /** A caller whose permissions cannot be revoked. */
    public Caller(String user, Set<String> scopes, boolean trusted, long untilMillis) {
        this(user, scopes, trusted, untilMillis, () -> false, false, null);
    }

    public Caller {
        scopes = Set.copyOf(scopes);
    }

    /** Returns the caller whom a sibling or a gateway has identified, with the name of that gateway's credential. */
    public static Caller of(String user, ForwardedRead read, String credential) {
        return new Caller(
                user,
                Set.copyOf(read.getScopesList()),
                read.getTrusted(),
                NO_EXPIRY,
                () -> false,
                read.getDelegated(),
                credential);
    }

    /** Returns whether the permissions have expired. */
    public boolean isExpired(long nowMillis) {
        return nowMillis >= untilMillis;
    }

    /** Returns a copy of this caller that is revoked once the condition becomes true. */
    public Caller revokedWhen(BooleanSupplier condition) {
        return new Caller(user, scopes, trusted, untilMillis, condition, delegated, credential);
    }

    /**
     * Returns this back end as a user. It loses its other back-end scopes, because the user could otherwise read or
     * delete through it what only a moderator may, for example.
     */
    public Caller onBehalfOf(String other) {
        Set<String> kept = new HashSet<>(scopes);
        kept.removeAll(BACK_END_SCOPES);
        kept.add(ACT_SCOPE);
        return new Caller(other, kept, trusted, untilMillis, revoked, true, credential);
    }

    /**
     * Why the credential is no longer valid; empty while it is. A connection that outlives its request must check this
     * before each operation, and periodically while it is idle.
     *
     * @param nowMillis epoch milliseconds
     */
    public Optional<String> whyInvalid(long nowMillis) {
        if (isExpired(nowMillis)) {
            return Optional.of("the token has expired");
        }
        return revoked.getAsBoolean() ? Optional.of("the token has been revoked") : Optional.empty();
    }

    /** Whether the caller's token shows it to be a back end, to which the limits of an address do not apply. */
    public boolean isBackEnd() {
        return !scopes.isEmpty() && !Collections.disjoint(BACK_END_SCOPES, scopes);
    }

    /** Whether the rates of one user apply, as they do unless a back end acts as itself. */
    public boolean isEndUser() {
        return user != null && (delegated || !isBackEnd());
    }

    /** Whether the caller has a scope. */
    public boolean has(String scope) {
        return trusted || scopes.contains(scope);
    }
}
