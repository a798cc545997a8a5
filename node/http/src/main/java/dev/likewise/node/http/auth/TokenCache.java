package dev.likewise.node.http.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.http.auth.TokenVerifier.VerifiedToken;
import dev.likewise.node.http.server.Caller;
import dev.likewise.replication.wire.Chain;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * Caches valid tokens, so that each costs one signature check. Every use checks again that the token is within its
 * validity period and that its key still exists. Invalid tokens are not cached, because an attacker need not repeat
 * one. Thread-safe.
 */
final class TokenCache {
    private static final long BYTES_MAX = Math.min(32L << 20, MemoryShares.HEAP / 32);
    private static final Duration IDLE_TTL = Duration.ofMinutes(10);
    /** The approximate size of an entry without its strings. */
    private static final int ENTRY_BYTES = 320;

    private static final int SCOPE_BYTES = 80;

    private final TokenVerifier verifier;
    private final Clock clock;
    private final Cache<TokenDigest, VerifiedToken> valid;

    /**
     * @param clock for {@code exp} and {@code nbf}
     * @param ticker for the expiry of entries
     */
    TokenCache(TokenVerifier verifier, Clock clock, Ticker ticker) {
        this.verifier = verifier;
        this.clock = clock;
        this.valid = Caffeine.newBuilder()
                .maximumWeight(BYTES_MAX)
                .weigher(TokenCache::bytes)
                .expireAfterAccess(IDLE_TTL)
                .ticker(ticker)
                .executor(Runnable::run)
                .build();
    }

    /**
     * Returns the caller of a cached token, or {@code null} if the token must be checked. Takes about a microsecond.
     *
     * @throws RejectedToken if the token is outside its validity period
     */
    Caller lookup(TokenDigest digest) throws RejectedToken {
        VerifiedToken verified = valid.getIfPresent(digest);
        return verified == null || verified.caller().revoked().getAsBoolean() ? null : verified.at(clock.millis());
    }

    /**
     * Verifies a token, and caches it if it is valid. May take milliseconds.
     *
     * @throws RejectedToken if the token is invalid, or is outside its validity period
     */
    Caller check(TokenDigest digest, String token) throws RejectedToken {
        VerifiedToken verified = verifier.verify(token, clock.millis());
        valid.put(digest, verified);
        return verified.caller();
    }

    /** Returns the visitor token service with the current keys. */
    Optional<VisitorTokens> visitors() {
        return verifier.visitors();
    }

    private static int bytes(TokenDigest digest, VerifiedToken verified) {
        Caller caller = verified.caller();
        int bytes = ENTRY_BYTES + 2 * caller.user().length();
        for (String scope : caller.scopes()) {
            bytes += SCOPE_BYTES + 2 * scope.length();
        }
        return bytes;
    }

    /** Returns the number of cached tokens. */
    long size() {
        valid.cleanUp();
        return valid.estimatedSize();
    }

    /** The SHA-256 of a token. It is the cache's key, so that a memory dump reveals no cached tokens. */
    record TokenDigest(long a, long b, long c, long d) {
        private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(Chain::sha256);

        static TokenDigest of(String token) {
            ByteBuffer hash = ByteBuffer.wrap(SHA_256.get().digest(token.getBytes(StandardCharsets.ISO_8859_1)));
            return new TokenDigest(hash.getLong(), hash.getLong(), hash.getLong(), hash.getLong());
        }
    }
}
