package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.cells.link.ForwardedTaps;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.telemetry.RequestContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Utilities for responses from cells, which are futures that may fail with a node's {@link ServiceException}. */
public final class CellResponses {
    private CellResponses() {}

    /** Runs a call to a cell within a span, which covers its retries. The call must send the context that it is given. */
    public static <T> CompletableFuture<T> traced(
            RequestContext request, Function<RequestContext, CompletableFuture<T>> call) {
        RequestContext span = request.forward("forward to cell");
        CompletableFuture<T> result = call.apply(span);
        return span == request
                ? result
                : result.whenComplete((value, failure) -> span.end(
                        cause(failure) instanceof ServiceException problem
                                ? ForwardedTaps.errorOf(problem)
                                : failure == null ? null : ErrorCode.INTERNAL_ERROR.name()));
    }

    /** Relays a node's response or error to the client when it arrives. */
    public static void relay(CompletableFuture<Response> request, Responder responder) {
        request.whenComplete((done, failure) -> responder.guard(() -> responder.respond(await(request))));
    }

    /**
     * Waits for a response. Must not be called on an event loop.
     *
     * @throws ServiceException the node's error, except that {@code MISDIRECTED} becomes a 503
     */
    public static <T> T await(CompletableFuture<T> request) {
        try {
            return request.join();
        } catch (CompletionException e) {
            if (is(e, ErrorCode.MISDIRECTED)) {
                throw unavailable(false, "the cell map has just changed");
            }
            throw cause(e) instanceof ServiceException problem ? problem : e;
        }
    }

    /**
     * Returns the value of a header.
     *
     * @param headers the alternating names and values of a response or an error
     */
    public static Optional<String> header(List<String> headers, String name) {
        return IntStream.iterate(0, i -> i + 1 < headers.size(), i -> i + 2)
                .filter(i -> headers.get(i).equals(name))
                .mapToObj(i -> headers.get(i + 1))
                .findFirst();
    }

    /** Returns whether a failure is a 503, so that the same call may succeed later or on another node. */
    public static boolean isUnavailable(Throwable failure) {
        return cause(failure) instanceof ServiceException problem
                && problem.code().isUnavailable();
    }

    /** Returns the result of a call, or empty if it fails because its cell {@link #isUnavailable}. */
    public static <T> CompletableFuture<Optional<T>> ifAvailable(CompletableFuture<T> call) {
        return call.thenApply(Optional::of)
                .exceptionallyCompose(failure -> isUnavailable(failure)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Like {@link #ifAvailable}, but also returns empty if the cell has disabled the feature, as during a rollout. */
    public static <T> CompletableFuture<Optional<T>> ifServed(CompletableFuture<T> call) {
        return ifAvailable(call)
                .exceptionallyCompose(failure -> is(failure, ErrorCode.FEATURE_DISABLED)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns a future with the results of all futures, in order. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    public static boolean is(Throwable failure, ErrorCode type) {
        return cause(failure) instanceof ServiceException problem && problem.code() == type;
    }

    /** Returns the exception with which a future has failed. */
    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** Returns a 503 error that guarantees that the request had no effect. */
    static ServiceException unavailable(boolean writes, String reason) {
        return new ServiceException(writes ? ErrorCode.NOT_WRITABLE : ErrorCode.NOT_READABLE, reason);
    }

    static ServiceException noNode(boolean writes, Cell cell) {
        return unavailable(writes, "no node of cell " + cell.name() + " is available");
    }

    /** Returns a future that completes after a delay, on a thread that must not be blocked. */
    static CompletableFuture<Void> delay(long millis) {
        return new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }
}
