package dev.likewise.node.http.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.http.auth.TokenVerifier.RejectedToken;
import dev.likewise.node.http.auth.TokenVerifier.VerifiedToken;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.security.WatchedFiles;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Caches the results of token checks for one key set; new keys get a new, empty cache. Thread-safe.
 *
 * <p>The validity period of a token is checked again on every use. Invalid tokens are cached for a few seconds, so that
 * repeating one costs no signature check. They have a separate cache, so that a flood of them cannot evict valid
 * tokens.
 */
final class TokenCache {
    private static final long VALID_BYTES_MAX = Math.min(32L << 20, MemoryShares.HEAP / 32);
    private static final Duration VALID_IDLE_TTL = Duration.ofMinutes(10);
    private static final int INVALID_MAX = 10_000;
    private static final Duration INVALID_TTL = Duration.ofSeconds(10);
    /** The approximate size of an entry without its strings. */
    private static final int ENTRY_BYTES = 320;

    private static final int SCOPE_BYTES = 80;

    private final TokenVerifier verifier;
    private final Supplier<Set<String>> currentKeys;
    private final Clock clock;
    private final Cache<TokenDigest, VerifiedToken> valid;
    private final Cache<TokenDigest, RejectedToken> invalid;

    private TokenCache(TokenVerifier verifier, Supplier<Set<String>> currentKeys, Clock clock, Ticker ticker) {
        this.verifier = verifier;
        this.currentKeys = currentKeys;
        this.clock = clock;
        this.valid = Caffeine.newBuilder()
                .maximumWeight(VALID_BYTES_MAX)
                .weigher(TokenCache::bytes)
                .expireAfterAccess(VALID_IDLE_TTL)
                .ticker(ticker)
                .executor(Runnable::run)
                .build();
        this.invalid = Caffeine.newBuilder()
                .maximumSize(INVALID_MAX)
                .expireAfterWrite(INVALID_TTL)
                .ticker(ticker)
                .executor(Runnable::run)
                .build();
    }

    /**
     * Returns a cache that is replaced whenever a key file changes. A caller from an earlier cache is
     * {@linkplain Caller#revoked revoked} only if the key that signed its token is gone, so adding a key disconnects
     * nobody. Blocks.
     *
     * @param verifiers reads the files
     * @param clock for {@code exp} and {@code nbf}
     * @param ticker for the expiry of entries
     * @throws IOException if the files cannot be used
     */
    static WatchedFiles<TokenCache> watching(
            List<Path> files, WatchedFiles.Loader<TokenVerifier> verifiers, Clock clock, Ticker ticker)
            throws IOException {
        AtomicReference<Set<String>> currentKeys = new AtomicReference<>();
        return new WatchedFiles<>(files, () -> {
            TokenVerifier verifier = verifiers.load();
            currentKeys.set(verifier.fingerprints());
            return new TokenCache(verifier, currentKeys::get, clock, ticker);
        });
    }

    /**
     * Returns the caller of a cached token, or {@code null} if the token is not cached. Takes about a microsecond.
     *
     * @throws RejectedToken if the token is cached as invalid, or is outside its validity period
     */
    Caller lookup(TokenDigest digest) throws RejectedToken {
        VerifiedToken verified = valid.getIfPresent(digest);
        if (verified != null) {
            return verified.at(clock.millis());
        }
        RejectedToken rejected = invalid.getIfPresent(digest);
        if (rejected != null) {
            throw rejected;
        }
        return null;
    }

    /**
     * Verifies a token and caches the result. May take milliseconds.
     *
     * @throws RejectedToken if the token is invalid, or is outside its validity period
     */
    Caller check(TokenDigest digest, String token) throws RejectedToken {
        try {
            VerifiedToken verified = verifier.verify(token).revocableBy(currentKeys);
            Caller caller = verified.at(clock.millis());
            valid.put(digest, verified);
            return caller;
        } catch (RejectedToken e) {
            if (e.isPermanent()) {
                invalid.put(digest, e);
            }
            throw e;
        }
    }

    /** Returns the visitor token service for the keys of this cache. */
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

    /** Returns the number of cached tokens, both valid and invalid. */
    long size() {
        valid.cleanUp();
        invalid.cleanUp();
        return valid.estimatedSize() + invalid.estimatedSize();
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
