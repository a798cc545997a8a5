package dev.likewise.node.http.auth;

import com.nimbusds.jose.JWSHeader;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Limits;
import dev.likewise.node.http.auth.TokenCache.TokenDigest;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.HttpException;
import dev.likewise.node.http.server.Request;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Implements {@code auth jwt} and {@code auth visitor}, which identify callers by signed bearer tokens (RFC 6750). A
 * cached token is resolved immediately. Other tokens wait in the {@link CheckQueue} of their event loop.
 *
 * <p>Requests with the same token keep their order, because an unlike must not overtake a like that is waiting for its
 * signature check. A request that arrives during the check therefore waits for it too.
 *
 * <p>Under overload, the queue of checks is full and new tokens are shed before they are parsed. Cached tokens never
 * enter that queue, so their users are still served.
 */
public final class BearerCredentials implements Credentials {
    private static final String SCHEME = "Bearer ";

    private static final String CHALLENGE = "WWW-Authenticate";
    /** The node detects a changed key file within a second, but a new key may take minutes to reach the file. */
    private static final int KEY_RETRY_SECONDS = 5;

    private static final String KEYS_UNAVAILABLE = "the token's key is unknown, and the identity provider's keys cannot"
            + " be fetched (jwt-issuer, jwt-jwks-url); retry later or use another node";

    private final HttpCounters counters;
    private final AuditLog log;
    private final TokenCache cache;
    private final Optional<ProviderKeys> provider;
    private final Budget queued;
    private final Budget awaitingKeys;
    private final Map<Executor, CheckQueue> queues = new ConcurrentHashMap<>();
    private final Map<CheckId, Check> checks = new ConcurrentHashMap<>();

    private record CheckId(Executor loop, TokenDigest digest) {}

    private record Waiting(Requester requester, Consumer<Caller> next) {}

    BearerCredentials(
            TokenCache cache, Optional<ProviderKeys> provider, Budgets budgets, HttpCounters counters, AuditLog log) {
        this.log = log;
        this.counters = counters;
        this.cache = cache;
        this.provider = provider;
        this.queued = budgets.of(Resource.QUEUED_TOKEN_CHECKS);
        this.awaitingKeys = budgets.of(Resource.TOKENS_AWAITING_KEYS);
    }

    @Override
    public void identify(Request request, Requester requester, Runnable next) {
        String token = token(request);
        if (token == null) {
            next.run();
            return;
        }
        long since = System.nanoTime();
        identify(token, requester, caller -> {
            request.heldSince(since);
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
            request.setCaller(bearer);
            throw lacksScope(request, Caller.ACT_SCOPE);
        }
        return bearer;
    }

    @Override
    public ServiceException lacksScope(Request request, String scope) {
        // The port itself records every refusal of a route that has roles.
        if (request.spec().roles().isEmpty()) {
            log.refused(request, Map.of("reason", "the scope " + scope + " is required"));
        }
        return Credentials.super.lacksScope(request, scope);
    }

    @Override
    public void recordRefusal(Client client, Caller caller, String command, String reason) {
        log.refused(client, caller, command, reason);
    }

    @Override
    public void identify(String token, Requester requester, Consumer<Caller> next) {
        TokenDigest digest = TokenDigest.of(checkLength(token));
        CheckId id = new CheckId(requester.executor(), digest);
        Check pending = checks.isEmpty() ? null : checks.get(id);
        if (pending != null) {
            pending.join(new Waiting(requester, next));
            return;
        }
        Caller known;
        try {
            known = cache.lookup(digest);
        } catch (RejectedToken e) {
            throw rejected(e, requester.chargedTo());
        }
        counters.tokens().count(known != null);
        if (known != null) {
            next.accept(known);
        } else {
            new Check(id, token, new Waiting(requester, next)).start();
        }
    }

    @Override
    public boolean isKnownBackEnd(HttpHeaders headers) {
        String value = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        try {
            Caller known = value.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                    ? cache.lookup(TokenDigest.of(value.substring(SCHEME.length())))
                    : null;
            return known != null && known.isBackEnd();
        } catch (RejectedToken e) {
            return false;
        }
    }

    private CheckQueue newQueue(Executor loop) {
        return new CheckQueue(Budgets.afterNextPoll((ScheduledExecutorService) loop), queued, System::nanoTime);
    }

    /**
     * The check of one token, and the requests on one event loop that wait for it. Each of them is charged to a budget,
     * because it stays in memory even if its client has left. Confined to that loop, except for {@link #verify}.
     */
    private final class Check {
        private final CheckId id;
        private final String token;
        private final Client client;
        private final List<Waiting> waiting = new ArrayList<>(1);
        private Budget.Lease lease;

        Check(CheckId id, String token, Waiting first) {
            this.id = id;
            this.token = token;
            this.client = first.requester().chargedTo();
            this.lease = queued.lease(client);
            waiting.add(first);
        }

        /** The queue charges the first request. */
        void start() {
            CheckQueue queue = queues.computeIfAbsent(id.loop(), BearerCredentials.this::newQueue);
            ServiceException.throwIfPresent(queue.offer(client, () -> verify(false)));
            checks.put(id, this);
        }

        void join(Waiting request) {
            ServiceException.throwIfPresent(lease.grow(1));
            waiting.add(request);
        }

        /** @param hasWaited whether the token has waited for the provider's keys, whose worker then calls this */
        private void verify(boolean hasWaited) {
            try {
                Caller caller = cache.check(id.digest(), token);
                complete(() -> caller);
            } catch (RejectedToken e) {
                Optional<JWSHeader> unknown = provider.flatMap(unused -> e.unknownKey());
                if (unknown.isPresent() && !hasWaited) {
                    awaitKey(unknown.get(), e);
                } else if (unknown.isPresent() && provider.get().areStale()) {
                    fail(() -> new ServiceException(ErrorCode.DEPENDENCY_UNAVAILABLE, KEYS_UNAVAILABLE)
                            .retryAfter(KEY_RETRY_SECONDS));
                } else {
                    fail(() -> rejected(e, client));
                }
            } catch (RuntimeException e) {
                // The waiting requests need a response even if a bug caused this.
                fail(() -> e);
            }
        }

        private void awaitKey(JWSHeader header, RejectedToken otherwise) {
            ProviderKeys keys = provider.orElseThrow();
            if (keys.hasWithdrawn(header)) {
                keys.requestFetch();
                fail(() -> rejected(otherwise, client));
                return;
            }
            lease.release();
            lease = awaitingKeys.lease(client);
            lease.grow(waiting.size())
                    .ifPresentOrElse(
                            tooMany -> fail(() -> ServiceException.of(tooMany)),
                            () -> keys.awaitKey(header, () -> verify(true)));
        }

        private void fail(Supplier<RuntimeException> problem) {
            complete(() -> {
                throw problem.get();
            });
        }

        /** @param caller is called for each request, and throws to reject it */
        private void complete(Supplier<Caller> caller) {
            id.loop().execute(() -> {
                checks.remove(id);
                lease.release();
                waiting.forEach(one -> one.requester().guard(() -> one.next().accept(caller.get())));
            });
        }
    }

    @Override
    public Optional<VisitorTokens> visitors() {
        return cache.visitors();
    }

    @Override
    public boolean areMissing(Request request) {
        return token(request) == null;
    }

    @Override
    public ServiceException missing() {
        return missingToken();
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
        if (token.length() > Limits.TOKEN_BYTES_MAX) {
            throw invalid("the token is longer than " + Limits.TOKEN_BYTES_MAX
                    + " characters; issue it with fewer groups or roles");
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
        return new HttpException(
                        ErrorCode.INSUFFICIENT_SCOPE,
                        "the token lacks the scope " + scope + " (expected: in a claim that jwt-scope-claim names)")
                .withHeader(CHALLENGE, "Bearer error=\"insufficient_scope\", scope=\"" + scope + "\"");
    }

    /**
     * Counts a rejection and builds its 401, with {@code Retry-After} if the token may be accepted later, so clients keep their taps.
     */
    private ServiceException rejected(RejectedToken token, Client client) {
        counters.rejected().count(token.fault());
        // Every user's token expires.
        if (token.fault() != TokenFault.EXPIRED) {
            log.rejected(client, token.getMessage());
        }
        ServiceException problem = invalid(token.getMessage());
        return token.isRetryable() ? problem.retryAfter(KEY_RETRY_SECONDS) : problem;
    }
}
