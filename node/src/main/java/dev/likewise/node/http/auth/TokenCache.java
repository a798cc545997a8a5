package dev.likewise.node.http.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.likewise.node.http.auth.TokenVerifier.RejectedToken;
import dev.likewise.node.http.auth.TokenVerifier.VerifiedToken;
import dev.likewise.node.http.server.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.Duration;

/**
 * What one set of keys has found out about tokens. It lives as long as the keys do: other keys begin with an empty one, so what
 * is remembered is never older than they are. Safe for all threads.
 *
 * <p>Remembering changes nothing about who is verified: each use asks the clock again. Bad tokens are remembered for a few
 * seconds, apart from the good ones, so that whoever repeats one costs no signature check, and whoever makes up many pushes
 * nobody out.
 */
final class TokenCache {
    private static final long GOOD_BYTES_MAX = 32L << 20;
    private static final Duration GOOD_UNUSED_MAX = Duration.ofMinutes(10);
    private static final int BAD_MAX = 10_000;
    private static final Duration BAD_AGE_MAX = Duration.ofSeconds(10);
    /** About what a remembered token takes besides its words. */
    private static final int ENTRY_BYTES = 320;

    private static final int WORD_BYTES = 80;

    private final TokenVerifier verifier;
    private final Clock clock;
    private final Cache<TokenDigest, VerifiedToken> good;
    private final Cache<TokenDigest, RejectedToken> bad;

    /**
     * @param clock for {@code exp} and {@code nbf}
     * @param ticker for what is forgotten
     */
    TokenCache(TokenVerifier verifier, Clock clock, Ticker ticker) {
        this.verifier = verifier;
        this.clock = clock;
        this.good = Caffeine.newBuilder()
                .maximumWeight(GOOD_BYTES_MAX)
                .weigher(TokenCache::bytes)
                .expireAfterAccess(GOOD_UNUSED_MAX)
                .ticker(ticker)
                .executor(Runnable::run)
                .build();
        this.bad = Caffeine.newBuilder()
                .maximumSize(BAD_MAX)
                .expireAfterWrite(BAD_AGE_MAX)
                .ticker(ticker)
                .executor(Runnable::run)
                .build();
    }

    /**
     * The caller that a token is remembered to stand for, {@code null} if nothing is remembered. Takes about a microsecond.
     *
     * @throws RejectedToken if it is remembered to be bad, or is not good at this moment
     */
    Caller recall(TokenDigest digest) throws RejectedToken {
        VerifiedToken verified = good.getIfPresent(digest);
        if (verified != null) {
            return verified.at(clock.millis());
        }
        RejectedToken rejected = bad.getIfPresent(digest);
        if (rejected != null) {
            throw rejected;
        }
        return null;
    }

    /**
     * Checks a token and remembers what came of it. May take milliseconds.
     *
     * @throws RejectedToken if it is not verified
     */
    Caller check(TokenDigest digest, String token) throws RejectedToken {
        try {
            VerifiedToken verified = verifier.verify(token);
            Caller caller = verified.at(clock.millis());
            good.put(digest, verified);
            return caller;
        } catch (RejectedToken e) {
            if (e.isPermanent()) {
                bad.put(digest, e);
            }
            throw e;
        }
    }

    private static int bytes(TokenDigest digest, VerifiedToken verified) {
        Caller caller = verified.caller();
        int bytes = ENTRY_BYTES + 2 * caller.user().length();
        for (String scope : caller.scopes()) {
            bytes += WORD_BYTES + 2 * scope.length();
        }
        return bytes;
    }

    /** How many tokens are remembered, good and bad. */
    long size() {
        good.cleanUp();
        bad.cleanUp();
        return good.estimatedSize() + bad.estimatedSize();
    }

    /** The SHA-256 of a token, under which it is remembered: who reads this node's memory is not to find tokens there. */
    record TokenDigest(long a, long b, long c, long d) {
        private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(TokenDigest::sha256);

        static TokenDigest of(String token) {
            ByteBuffer hash = ByteBuffer.wrap(SHA_256.get().digest(token.getBytes(StandardCharsets.ISO_8859_1)));
            return new TokenDigest(hash.getLong(), hash.getLong(), hash.getLong(), hash.getLong());
        }

        private static MessageDigest sha256() {
            try {
                return MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java has SHA-256", e);
            }
        }
    }
}
