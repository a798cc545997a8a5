package dev.likewise.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;

/**
 * Repeats one request until a node accepts or refuses it, or time runs out. It follows the rules for clients in
 * {@code docs/how-to/integrate/other-languages.md}. Its steps run on different threads, but one after another.
 */
final class Call<T> {
    private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

    /** A first attempt within this time states no age, so that it wins over the user's earlier taps despite skew. */
    private static final Duration PROMPT = Duration.ofSeconds(1);

    /** What the application sees. It may cancel it, or block in its callbacks. */
    final CompletableFuture<T> result = new CompletableFuture<>();

    /** Completes when no attempt is in flight and none will follow, just before {@link #result}. */
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final Transport transport;
    private final Request request;
    private final Function<ObjectNode, T> parser;
    private final long deadline;

    private long startNanos;
    private int attempts;
    private boolean mayBeApplied;
    private boolean hasRetriedToken;

    /** How the last attempt failed: with a problem or with an exception. The other one is {@code null}. */
    private Problem problem;

    private Throwable failure;
    private String lastAttempt = "it was never sent, because it waited for earlier calls or for a node to recover";

    Call(Transport transport, Request request, Function<ObjectNode, T> parser) {
        this.transport = transport;
        this.request = request;
        this.parser = parser;
        deadline = System.nanoTime() + transport.timeout.toNanos();
    }

    /** A write's age counts from here, so that it is newer than the write for which it has waited. */
    void start() {
        startNanos = System.nanoTime();
        transport.withPermit(this::attempt);
    }

    private void attempt() {
        Router.Choice choice = transport.router.choose(request.user());
        if (result.isDone() || remaining().isZero() || !choice.delay().isZero()) {
            transport.releasePermit();
            retry(choice.delay());
            return;
        }
        Endpoint endpoint = choice.endpoint();
        Optional<String> session = request.user().flatMap(transport.sessions::get);
        Duration allowed = request.attemptTimeout(transport.attemptTimeout);
        boolean isCutShort = remaining().compareTo(allowed) < 0;
        long sent = System.nanoTime();
        CompletableFuture<HttpResponse<byte[]>> exchange;
        try {
            exchange = transport.http.send(build(endpoint, session), isCutShort ? remaining() : allowed);
        } catch (RuntimeException e) {
            transport.releasePermit();
            failed("it could not be sent: " + e, null, e);
            giveUp();
            return;
        }
        attempts++;
        exchange.whenCompleteAsync(
                (response, thrown) -> {
                    transport.releasePermit();
                    OptionalInt status = thrown == null ? OptionalInt.of(response.statusCode()) : OptionalInt.empty();
                    transport.report(new Attempt(
                            request.route(),
                            endpoint.url(),
                            attempts,
                            status,
                            Duration.ofNanos(System.nanoTime() - sent)));
                    if (thrown != null) {
                        unreachable(
                                endpoint,
                                Http.cause(thrown),
                                isCutShort && remaining().isZero());
                    } else if (response.statusCode() / 100 == 2) {
                        accepted(endpoint, response, sent);
                    } else {
                        rejected(endpoint, response, session);
                    }
                },
                transport.http.executor);
    }

    private HttpRequest.Builder build(Endpoint endpoint, Optional<String> session) {
        Optional<String> authorization = transport.authorization();
        Optional<Duration> delay = Optional.of(Duration.ofNanos(System.nanoTime() - startNanos))
                .filter(elapsed -> attempts > 0 || elapsed.compareTo(PROMPT) > 0);
        HttpRequest.Builder http = request.build(endpoint, delay);
        authorization.ifPresent(value -> http.header("Authorization", value));
        session.ifPresent(value -> http.header("Likewise-Session", value));
        return http;
    }

    private void accepted(Endpoint endpoint, HttpResponse<byte[]> response, long sent) {
        T value;
        try {
            // A misrouted request may be accepted by anything, so a success counts only if a node has sent it.
            response.headers().firstValue("Likewise-Node").orElseThrow();
            value = parser.apply(Json.parse(response.body()));
        } catch (RuntimeException e) {
            unreachable(endpoint, new IOException("the response is not from Likewise", e), false);
            return;
        }
        transport.router.succeeded(endpoint);
        // A read returns the session that it was sent with, which a concurrent write may have replaced.
        if (request.isWrite()) {
            endpoint.observeClock(response, sent);
            request.user()
                    .ifPresent(user -> response.headers()
                            .firstValue("Likewise-Session")
                            .ifPresent(session -> transport.sessions.restore(user, session)));
        }
        ended.complete(null);
        result.complete(value);
    }

    /** @param isOutOfTime whether the endpoint had less than the usual time, and is therefore not to blame */
    private void unreachable(Endpoint endpoint, Throwable cause, boolean isOutOfTime) {
        mayBeApplied |= !(cause instanceof ConnectException
                || cause instanceof HttpConnectTimeoutException
                || cause instanceof SSLHandshakeException);
        failed(endpoint.url() + " failed with " + cause, null, cause);
        if (!isOutOfTime) {
            transport.router.failed(endpoint, Duration.ZERO);
        }
        retry(Duration.ZERO);
    }

    private void rejected(Endpoint endpoint, HttpResponse<byte[]> response, Optional<String> session) {
        Problem rejection = Problem.of(response.statusCode(), Json.parse(response.body()), "type");
        Optional<Duration> wait = response.headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("[0-9]{1,6}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
        mayBeApplied |= rejection.isAmbiguous();
        failed(endpoint.url() + " responded with " + rejection, rejection, null);
        if (rejection.status() >= 500) {
            transport.router.failed(endpoint, wait.orElse(Duration.ZERO));
            retry(Duration.ZERO);
        } else if (rejection.isTemporary() || (rejection.status() == 401 && wait.isPresent())) {
            // Failing over would evade a rate limit. After such a 401, the node is waiting for the token's key.
            retry(wait.orElse(Duration.ZERO));
        } else if (rejection.status() == 401 && !hasRetriedToken) {
            hasRetriedToken = true;
            retry(Duration.ZERO);
        } else if (rejection.type().equals("damaged-session") && session.isPresent()) {
            transport.sessions.discard(request.user().orElseThrow(), session.get());
            retry(Duration.ZERO);
        } else {
            fail(new RefusedException(request.route(), rejection));
        }
    }

    private void failed(String description, Problem rejection, Throwable cause) {
        lastAttempt = description;
        problem = rejection;
        failure = cause;
    }

    private void retry(Duration wait) {
        // An attempt that has no time to finish would only make the outcome unknown.
        Duration left = remaining()
                .minus(Http.min(transport.timeout, transport.attemptTimeout).dividedBy(10));
        if (result.isDone() || wait.compareTo(left) >= 0) {
            giveUp();
            return;
        }
        Duration delay = wait.plus(Http.backoff(BACKOFF_FIRST, Math.max(0, attempts - 1), BACKOFF_MAX));
        transport.http.after(Http.min(delay, left)).execute(() -> transport.withPermit(this::attempt));
    }

    private Duration remaining() {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    private void giveUp() {
        fail(new UnavailableException(
                request.route() + " failed after " + attempts + " attempt(s); " + lastAttempt, problem, failure));
    }

    /** Even a refusal says nothing about an earlier attempt, which another region may have applied. */
    private void fail(LikewiseException reason) {
        ended.complete(null);
        result.completeExceptionally(
                request.isWrite() && mayBeApplied
                        ? new OutcomeUnknownException("the write may have been applied: " + reason.getMessage(), reason)
                        : reason);
    }
}
