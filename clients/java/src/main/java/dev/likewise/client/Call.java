package dev.likewise.client;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Repeats one request until a node accepts or rejects it, or time runs out. It follows the rules for clients in
 * {@code docs/how-to/integrate/other-languages.md}. Its steps run on different threads, but one after another. Only
 * the deadline runs concurrently, and the lock guards what it reads.
 */
final class Call<T> {
    private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

    /** What the application sees. It may cancel it, or block in its callbacks. */
    final CompletableFuture<T> result = new CompletableFuture<>();

    /** Completes when no further attempt will follow, just before {@link #result}. */
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final Transport transport;
    private final Request request;
    private final Function<HttpResponse<byte[]>, T> parser;
    private final Duration timeout;
    private final long createdNanos = System.nanoTime();

    /** All attempts share an id, with which the servers' logs show what became of one that got no response. */
    private final String id;

    /** Captured on the caller's thread, because the attempts run on the client's. */
    private final Map<String, String> context;

    /** The endpoints that have failed this call, and from when each may be tried again, by {@link System#nanoTime}. */
    private final Map<Endpoint, Long> tried = new HashMap<>();

    /** The endpoints that have an invalid certificate, or belong to another cluster than the request's cursor. */
    private final Set<Endpoint> excluded = new HashSet<>();

    private boolean hasRetriedToken;

    private int attempts;
    private boolean isOver;
    private boolean isInFlight;
    private boolean mayBeApplied;

    /** How the last attempt failed: with a problem or with an exception. The other one is {@code null}. */
    private Problem problem;

    private Throwable failure;
    private String lastAttempt = "it was waiting for earlier calls, for its token or for a response";

    /** A parser throws this to repeat a request of which a part has failed temporarily. */
    static final class PartialFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Problem problem;

        PartialFailure(Problem problem) {
            this.problem = problem;
        }
    }

    Call(Transport transport, Request request, Function<HttpResponse<byte[]>, T> parser, Duration timeout) {
        this.transport = transport;
        this.request = request;
        this.parser = parser;
        this.timeout = timeout;
        context = transport.context.capture();
        id = context.computeIfAbsent(
                Request.ID_HEADER,
                name -> HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()));
    }

    /** @param turn completes when the call may send its first attempt */
    void start(CompletableFuture<?> turn) {
        ended.copy().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).exceptionally(expired -> {
            transport.http.executor.execute(this::giveUp);
            return null;
        });
        turn.thenRun(() -> transport.withPermit(this::attempt));
    }

    private void attempt() {
        Router.Choice choice = transport.router.choose(request.user(), tried);
        if (result.isDone() || !choice.delay().isZero()) {
            transport.releasePermit();
            retry(choice.delay());
            return;
        }
        try {
            send(choice.endpoint());
        } catch (Throwable e) {
            // The application's token source may throw anything, for example a checked exception from Kotlin.
            transport.releasePermit();
            failed("it could not be sent: " + e, null, e, false);
            giveUp();
        }
    }

    private void send(Endpoint endpoint) {
        Optional<String> authorization = transport.authorization();
        Optional<String> session = request.user().flatMap(transport.sessions::get);
        HttpRequest.Builder http = request.build(endpoint);
        context.forEach(http::header);
        authorization.ifPresent(value -> http.header("Authorization", value));
        session.ifPresent(value -> http.header("Likewise-Session", value));
        if (!begin()) {
            transport.releasePermit();
            return;
        }
        Duration allowed = Http.min(attemptTimeout(request.attemptTimeout(transport.attemptTimeout)), remaining());
        long sent = System.nanoTime();
        transport
                .http
                .send(http, allowed)
                .whenCompleteAsync(
                        (response, thrown) -> {
                            transport.releasePermit();
                            OptionalInt status =
                                    thrown == null ? OptionalInt.of(response.statusCode()) : OptionalInt.empty();
                            transport.report(
                                    new Attempt(request.route(), endpoint.url(), attempts, status, since(sent)));
                            if (thrown != null) {
                                unreachable(endpoint, Http.cause(thrown), allowed);
                            } else if (response.statusCode() / 100 == 2) {
                                accepted(endpoint, response);
                            } else {
                                rejected(endpoint, response, Problem.of(response), session);
                            }
                        },
                        transport.http.executor);
    }

    /** Returns false if the call has ended, because it may have reported that it had no effect. */
    private synchronized boolean begin() {
        if (!isOver) {
            isInFlight = true;
            attempts++;
        }
        return !isOver;
    }

    private void accepted(Endpoint endpoint, HttpResponse<byte[]> response) {
        // A misrouted request may be accepted by anything, so a success counts only if a node has sent it.
        if (response.headers().firstValue("Likewise-Node").isEmpty()) {
            unreadable(endpoint, new IOException("the response is not from Likewise; check the seed and any proxy"));
            return;
        }
        if (response.headers().firstValue(ChangeFeed.UNREADABLE_ROWS).isPresent() && canTryAnother(endpoint)) {
            failed(endpoint.url() + " has unreadable rows", null, null, false);
            retry(Duration.ZERO);
            return;
        }
        T value;
        try {
            value = parser.apply(response);
        } catch (PartialFailure e) {
            rejected(endpoint, response, e.problem, Optional.empty());
            return;
        } catch (RuntimeException | LinkageError e) {
            unreadable(endpoint, new IOException("the response cannot be read: " + e, e));
            return;
        }
        transport.router.succeeded(endpoint);
        // A read returns the session that it was sent with, which a concurrent write may have replaced.
        if (request.isWrite()) {
            request.user()
                    .ifPresent(user -> response.headers()
                            .firstValue("Likewise-Session")
                            .ifPresent(session -> transport.sessions.put(user, session)));
        }
        ended.complete(null);
        result.complete(value);
    }

    private void unreadable(Endpoint endpoint, IOException cause) {
        unreachable(endpoint, cause, transport.attemptTimeout);
    }

    private void unreachable(Endpoint endpoint, Throwable cause, Duration allowed) {
        failed(endpoint.url() + " failed with " + Http.describe(cause), null, cause, Http.mayHaveSent(cause));
        // One impatient call must not move all others to another region.
        if (cause instanceof HttpTimeoutException && allowed.compareTo(transport.attemptTimeout) < 0) {
            transport.router.check(endpoint);
        } else {
            transport.router.unreachable(endpoint);
        }
        if (Http.invalidCertificate(cause).isEmpty()) {
            tried.put(endpoint, System.nanoTime());
            retry(Duration.ZERO);
        } else if (exclude(endpoint).isEmpty()) {
            giveUp();
        } else {
            retry(Duration.ZERO);
        }
    }

    private void rejected(
            Endpoint endpoint, HttpResponse<byte[]> response, Problem rejection, Optional<String> session) {
        Optional<Duration> wait = Http.retryAfter(response);
        boolean isPartial = response.statusCode() / 100 == 2;
        failed(endpoint.url() + " responded with " + rejection, rejection, null, isPartial || rejection.isAmbiguous());
        if (rejection.status() >= 500) {
            if (tried.put(
                            endpoint,
                            System.nanoTime() + wait.orElse(Duration.ZERO).toNanos())
                    == null) {
                transport.router.failedCall(endpoint);
            }
            retry(Duration.ZERO);
        } else if (rejection.isTemporary() || (rejection.status() == 401 && wait.isPresent())) {
            // Failing over would evade a rate limit. After such a 401, the node is waiting for the token's key.
            retry(wait.orElse(Duration.ZERO));
        } else if (rejection.type().equals(ChangeFeed.GONE) && canTryAnother(endpoint)) {
            retry(Duration.ZERO);
        } else if (rejection.type().equals(ChangeFeed.WRONG_CLUSTER)
                && exclude(endpoint).stream().anyMatch(transport.router::works)) {
            retry(Duration.ZERO);
        } else if (rejection.status() == 401 && !hasRetriedToken) {
            hasRetriedToken = true;
            retry(Duration.ZERO);
        } else if (rejection.type().equals("damaged-session") && session.isPresent()) {
            transport.sessions.discard(request.user().orElseThrow(), session.get());
            retry(Duration.ZERO);
        } else {
            fail(new RejectedException(request.route(), rejection));
        }
    }

    /** Records a response that another node may improve on, and returns whether one is left to ask. */
    private boolean canTryAnother(Endpoint endpoint) {
        tried.put(endpoint, System.nanoTime());
        Endpoint next = transport.router.choose(request.user(), tried).endpoint();
        return !tried.containsKey(next) && transport.router.works(next);
    }

    /** Excludes an endpoint from this call, and returns the others, which decide its outcome even if they were asked. */
    private List<Endpoint> exclude(Endpoint endpoint) {
        excluded.add(endpoint);
        tried.put(endpoint, System.nanoTime() + timeout.toNanos());
        return transport.router.without(excluded);
    }

    private synchronized void failed(String description, Problem rejection, Throwable cause, boolean isAmbiguous) {
        lastAttempt = description;
        problem = rejection;
        failure = cause;
        mayBeApplied |= isAmbiguous;
        isInFlight = false;
    }

    private void retry(Duration wait) {
        // An attempt that has no time to finish would only make the outcome unknown.
        Duration left =
                remaining().minus(attemptTimeout(transport.attemptTimeout).dividedBy(3));
        if (result.isDone() || wait.compareTo(left) >= 0) {
            giveUp();
            return;
        }
        Duration delay = wait.plus(Http.backoff(BACKOFF_FIRST, Math.max(0, attempts - 1), BACKOFF_MAX));
        transport.http.after(Http.min(delay, left)).execute(() -> transport.withPermit(this::attempt));
    }

    /** Leaves time to fail over. */
    private Duration attemptTimeout(Duration usual) {
        return Http.min(usual, timeout.dividedBy(2));
    }

    private Duration remaining() {
        return Http.max(Duration.ZERO, timeout.minus(since(createdNanos)));
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private void giveUp() {
        LikewiseException reason;
        synchronized (this) {
            String message = request.route() + " failed after " + attempts + " attempt(s); " + lastAttempt
                    + (attempts > 0 && !lastAttempt.contains(id) ? " (request id " + id + ")" : "");
            reason = new UnavailableException(message, problem, failure);
        }
        fail(reason);
    }

    /** Even a rejection says nothing about an earlier attempt, which another region may have applied. */
    private void fail(LikewiseException reason) {
        boolean isUnknown;
        synchronized (this) {
            isOver = true;
            isUnknown = request.isWrite() && (mayBeApplied || isInFlight);
        }
        ended.complete(null);
        result.completeExceptionally(
                isUnknown
                        ? new OutcomeUnknownException("the write may have been applied: " + reason.getMessage(), reason)
                        : reason);
    }
}
