package dev.likewise.node.http.auth;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.http.auth.TokenCache.TokenDigest;
import dev.likewise.node.http.auth.TokenVerifier.RejectedToken;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.FairExecutor;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.HttpException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.security.SafeLog;
import dev.likewise.node.security.WatchedFiles;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code auth jwt} and {@code auth visitor}, which identify callers by signed bearer tokens (RFC 6750). A
 * cached token is resolved immediately. Other tokens are verified on separate threads, so the event loop never waits.
 *
 * <p>Requests with the same token keep their order, because an unlike must not overtake a like that is waiting for its
 * signature check. A request that arrives during the check therefore waits for it too.
 */
public final class BearerCredentials implements Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(BearerCredentials.class);

    private static final String SCHEME = "Bearer ";

    private static final String CHALLENGE = "WWW-Authenticate";
    /** The node detects a changed key file within a second, but a new key may take minutes to reach the file. */
    private static final int KEY_RETRY_SECONDS = 5;

    /** Longer tokens are rejected without being parsed. */
    private static final int CHARACTERS_MAX = 8 << 10;

    private final HttpCounters counters;
    private final WatchedFiles<TokenCache> cache;
    private final FairExecutor pool;
    /** The requests that are waiting for a token check. Each list is accessed only by its own event loop. */
    private final Map<PendingCheck, List<Waiting>> pendingChecks = new ConcurrentHashMap<>();

    private record PendingCheck(Executor loop, TokenDigest digest) {}

    private record Waiting(Requester requester, Consumer<Caller> next) {}

    /** The result of a check. Exactly one component is {@code null}. */
    private record Verdict(Caller caller, RejectedToken rejected) {}

    BearerCredentials(WatchedFiles<TokenCache> cache, FairExecutor pool, HttpCounters counters) {
        this.counters = counters;
        this.cache = cache;
        this.pool = pool;
    }

    @Override
    public void identify(Request request, Requester requester, Runnable next) {
        String token = token(request);
        if (token == null) {
            next.run();
            return;
        }
        identify(token, requester, caller -> {
            request.setCaller(callerOf(request, caller));
            next.run();
        });
    }

    @Override
    public Caller callerOf(Request request, Caller bearer) {
        String named = ClaimedCredentials.user(request);
        if (named == null) {
            return bearer;
        }
        if (bearer.has(Caller.ACT_SCOPE)) {
            return bearer.onBehalfOf(named);
        }
        if (!named.equals(bearer.user())) {
            throw insufficientScope(Caller.ACT_SCOPE);
        }
        return bearer;
    }

    @Override
    public void identify(String token, Requester requester, Consumer<Caller> next) {
        TokenDigest digest = TokenDigest.of(checkLength(token));
        PendingCheck pending = new PendingCheck(requester.executor(), digest);
        List<Waiting> before = pendingChecks.isEmpty() ? null : pendingChecks.get(pending);
        if (before != null) {
            before.add(new Waiting(requester, next));
            return;
        }
        Verdict verdict = cachedVerdict(cache.current(), digest);
        counters.tokens().count(verdict != null);
        if (verdict != null) {
            applyVerdict(verdict, next);
        } else {
            checkAsync(token, pending, new Waiting(requester, next));
        }
    }

    @Override
    public boolean isKnownBackEnd(HttpHeaders headers) {
        String value = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        Verdict verdict = value.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? cachedVerdict(cache.current(), TokenDigest.of(value.substring(SCHEME.length())))
                : null;
        return verdict != null && verdict.caller() != null && verdict.caller().isBackEnd();
    }

    private void checkAsync(String token, PendingCheck pending, Waiting first) {
        List<Waiting> waiting = new ArrayList<>(1);
        waiting.add(first);
        pendingChecks.put(pending, waiting);
        TokenCache now = cache.current();
        Optional<Rejection> rejection = pool.offer(first.requester().chargedTo(), () -> {
            Verdict verdict = check(now, pending.digest(), token);
            pending.loop().execute(() -> completeCheck(pending, verdict));
        });
        if (rejection.isPresent()) {
            pendingChecks.remove(pending);
            throw ServiceException.of(rejection.get());
        }
    }

    private void completeCheck(PendingCheck pending, Verdict verdict) {
        for (Waiting one : pendingChecks.remove(pending)) {
            one.requester().guard(() -> applyVerdict(verdict, one.next()));
        }
    }

    /** Returns the cached verdict, or {@code null} if there is none. */
    private static Verdict cachedVerdict(TokenCache cache, TokenDigest digest) {
        try {
            Caller caller = cache.lookup(digest);
            return caller == null ? null : new Verdict(caller, null);
        } catch (RejectedToken e) {
            return new Verdict(null, e);
        }
    }

    private static Verdict check(TokenCache cache, TokenDigest digest, String token) {
        try {
            return new Verdict(cache.check(digest, token), null);
        } catch (RejectedToken e) {
            return new Verdict(null, e);
        } catch (RuntimeException e) {
            // The waiting requests need a response even if a bug caused this.
            SafeLog.error(LOG, "A token could not be checked", e);
            return new Verdict(null, RejectedToken.temporary(null, "the token cannot be checked"));
        }
    }

    @Override
    public Optional<VisitorTokens> visitors() {
        return cache.current().visitors();
    }

    @Override
    public boolean areMissing(Request request) {
        return token(request) == null;
    }

    @Override
    public ServiceException missing() {
        return missingToken();
    }

    private void applyVerdict(Verdict verdict, Consumer<Caller> next) {
        RejectedToken rejected = verdict.rejected();
        if (rejected != null) {
            counters.rejected().count(rejected.fault());
            throw rejected(rejected);
        }
        next.accept(verdict.caller());
    }

    /** Like {@link #tokenOf}, but also counts a malformed token. */
    private String token(Request request) {
        try {
            return tokenOf(request);
        } catch (ServiceException e) {
            counters.rejected().count(TokenFault.MALFORMED);
            throw e;
        }
    }

    /**
     * Returns the token in the {@code Authorization} header, or {@code null} if there is no such header.
     *
     * @throws ServiceException 401 for two tokens, another scheme, or a token that is too long
     */
    static String tokenOf(Request request) {
        List<String> values = request.headers(HttpHeaderNames.AUTHORIZATION);
        if (values.isEmpty()) {
            return null;
        }
        if (values.size() > 1) {
            throw invalid("given more than once");
        }
        String value = values.get(0);
        if (!value.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw invalid("the scheme is not Bearer");
        }
        return checkLength(value.substring(SCHEME.length()));
    }

    /** @throws ServiceException 401 if the token is too long */
    private static String checkLength(String token) {
        if (token.length() > CHARACTERS_MAX) {
            throw invalid("the token is longer than " + CHARACTERS_MAX + " characters");
        }
        return token;
    }

    static ServiceException missingToken() {
        return new HttpException(ErrorCode.UNAUTHORIZED, "Authorization: missing (expected: Bearer and a token, once)")
                .withHeader(CHALLENGE, "Bearer");
    }

    /** @param reason printable ASCII without quotes */
    static ServiceException invalid(String reason) {
        return new HttpException(ErrorCode.UNAUTHORIZED, "Authorization: " + reason)
                .withHeader(CHALLENGE, "Bearer error=\"invalid_token\", error_description=\"" + reason + "\"");
    }

    static ServiceException insufficientScope(String scope) {
        return new HttpException(ErrorCode.INSUFFICIENT_SCOPE, "the token lacks the scope " + scope)
                .withHeader(CHALLENGE, "Bearer error=\"insufficient_scope\", scope=\"" + scope + "\"");
    }

    /**
     * Builds the 401 error, with {@code Retry-After} if the token may be accepted later, so clients keep their taps.
     */
    private static ServiceException rejected(RejectedToken token) {
        ServiceException problem = invalid(token.getMessage());
        return token.isRetryable() ? problem.retryAfter(KEY_RETRY_SECONDS) : problem;
    }
}
