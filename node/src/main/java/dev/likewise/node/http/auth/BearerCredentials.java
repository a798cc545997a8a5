package dev.likewise.node.http.auth;

import dev.likewise.node.budget.Rejection;
import dev.likewise.node.http.auth.TokenCache.TokenDigest;
import dev.likewise.node.http.auth.TokenVerifier.RejectedToken;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.FairExecutor;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.security.SafeLog;
import dev.likewise.node.security.WatchedFiles;
import io.netty.handler.codec.http.HttpHeaderNames;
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
 * {@code auth jwt} and {@code auth visitor}: identifies callers by signed bearer tokens (RFC 6750). A cached token is
 * answered at once. Other tokens are verified on separate threads, so the event loop never waits.
 *
 * <p>Requests with the same token keep their order: an unlike must not overtake a like that waits for its signature
 * check. So a request that arrives during the check waits too.
 */
public final class BearerCredentials implements Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(BearerCredentials.class);

    private static final String SCHEME = "Bearer ";

    private static final String CHALLENGE = "WWW-Authenticate";
    /** The node sees a changed key file within a second, but a new key may take minutes to reach the file. */
    private static final int KEY_RETRY_SECONDS = 5;

    /** Longer tokens are refused without any work. */
    private static final int CHARACTERS_MAX = 8 << 10;

    private final HttpCounters counters;
    private final WatchedFiles<TokenCache> cache;
    private final FairExecutor pool;
    /** The requests that wait for a token's check. Only its own event loop touches each list. */
    private final Map<PendingCheck, List<Waiting>> unchecked = new ConcurrentHashMap<>();

    private record PendingCheck(Executor loop, TokenDigest digest) {}

    private record Waiting(Awaiting asker, Consumer<Caller> next) {}

    /** The result of a check. Exactly one component is {@code null}. */
    private record Verdict(Caller caller, RejectedToken rejected) {}

    BearerCredentials(WatchedFiles<TokenCache> cache, FairExecutor pool, HttpCounters counters) {
        this.counters = counters;
        this.cache = cache;
        this.pool = pool;
    }

    @Override
    public void identify(Request request, Awaiting asker, Runnable next) {
        String token = token(request);
        if (token == null) {
            next.run();
            return;
        }
        identify(token, asker, caller -> {
            request.setCaller(caller);
            next.run();
        });
    }

    @Override
    public void identify(String token, Awaiting asker, Consumer<Caller> next) {
        TokenDigest digest = TokenDigest.of(shortEnough(token));
        PendingCheck pending = new PendingCheck(asker.executor(), digest);
        List<Waiting> before = unchecked.isEmpty() ? null : unchecked.get(pending);
        if (before != null) {
            before.add(new Waiting(asker, next));
            return;
        }
        Verdict verdict = recall(cache.current(), digest);
        counters.tokens().count(verdict != null);
        if (verdict != null) {
            tell(verdict, next);
        } else {
            checkLater(token, pending, new Waiting(asker, next));
        }
    }

    private void checkLater(String token, PendingCheck pending, Waiting first) {
        List<Waiting> waiting = new ArrayList<>(1);
        waiting.add(first);
        unchecked.put(pending, waiting);
        TokenCache now = cache.current();
        Optional<Rejection> rejection = pool.offer(first.asker().chargedTo(), () -> {
            Verdict verdict = check(now, pending.digest(), token);
            pending.loop().execute(() -> settle(pending, verdict));
        });
        if (rejection.isPresent()) {
            unchecked.remove(pending);
            throw ProblemException.of(rejection.get());
        }
    }

    private void settle(PendingCheck pending, Verdict verdict) {
        for (Waiting one : unchecked.remove(pending)) {
            one.asker().guard(() -> tell(verdict, one.next()));
        }
    }

    /** The cached verdict; {@code null} if there is none. */
    private static Verdict recall(TokenCache cache, TokenDigest digest) {
        try {
            Caller caller = cache.recall(digest);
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
            // The waiting requests need an answer even after a bug.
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
    public ProblemException missing() {
        return missingToken();
    }

    private void tell(Verdict verdict, Consumer<Caller> next) {
        RejectedToken rejected = verdict.rejected();
        if (rejected != null) {
            counters.refused().count(rejected.fault());
            throw rejected(rejected);
        }
        next.accept(verdict.caller());
    }

    /** As {@link #tokenOf}, and counts a malformed token. */
    private String token(Request request) {
        try {
            return tokenOf(request);
        } catch (ProblemException e) {
            counters.refused().count(TokenFault.MALFORMED);
            throw e;
        }
    }

    /**
     * The token in the {@code Authorization} header of a request; {@code null} if it has none.
     *
     * @throws ProblemException 401 for two tokens, another scheme, or a token that is too long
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
        return shortEnough(value.substring(SCHEME.length()));
    }

    /** @throws ProblemException 401 if the token is too long */
    private static String shortEnough(String token) {
        if (token.length() > CHARACTERS_MAX) {
            throw invalid("the token is longer than " + CHARACTERS_MAX + " characters");
        }
        return token;
    }

    static ProblemException missingToken() {
        return new ProblemException(
                        ProblemType.UNAUTHORIZED, "Authorization: missing (expected: Bearer and a token, once)")
                .with(CHALLENGE, "Bearer");
    }

    /** @param reason printable ASCII without quotes */
    static ProblemException invalid(String reason) {
        return new ProblemException(ProblemType.UNAUTHORIZED, "Authorization: " + reason)
                .with(CHALLENGE, "Bearer error=\"invalid_token\", error_description=\"" + reason + "\"");
    }

    static ProblemException lacking(String scope) {
        return new ProblemException(ProblemType.INSUFFICIENT_SCOPE, "the token lacks the scope " + scope)
                .with(CHALLENGE, "Bearer error=\"insufficient_scope\", scope=\"" + scope + "\"");
    }

    /** Adds {@code Retry-After} if the same token may be accepted later. The client then keeps its taps. */
    private static ProblemException rejected(RejectedToken token) {
        ProblemException problem = invalid(token.getMessage());
        return token.isWorthAnotherTry() ? problem.retryAfter(KEY_RETRY_SECONDS) : problem;
    }
}
