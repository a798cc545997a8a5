package dev.likewise.node.gateway;

import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.replication.proto.ReadAnswer;
import dev.likewise.replication.store.StoreException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The answers that a gateway waits for: futures that fail with a node's {@link ProblemException}. */
final class Answers {
    private Answers() {}

    /** Gives a node's answer to the client when it comes, or the node's problem. */
    static void passOn(CompletableFuture<ReadAnswer> request, Responder responder) {
        request.whenComplete((done, failure) -> responder.guard(() -> responder.respond(Response.of(await(request)))));
    }

    /**
     * Waits for requests. Never wait on an event loop.
     *
     * @throws ProblemException a node's problem as it is, but a 503 in place of "misdirected"
     */
    static <T> T await(CompletableFuture<T> request) {
        try {
            return request.join();
        } catch (CompletionException e) {
            if (is(e, ProblemType.MISDIRECTED)) {
                throw unavailable(false, "the map of the cells has just changed");
            }
            throw cause(e) instanceof ProblemException problem ? problem : e;
        }
    }

    /** @param headers of an answer or a problem: name, value, name, value */
    static Optional<String> header(List<String> headers, String name) {
        return IntStream.iterate(0, i -> i + 1 < headers.size(), i -> i + 2)
                .filter(i -> headers.get(i).equals(name))
                .mapToObj(i -> headers.get(i + 1))
                .findFirst();
    }

    /** Whether a failure is a 503: the same call may work later, or elsewhere. */
    static boolean isUnavailable(Throwable failure) {
        return cause(failure) instanceof ProblemException problem
                && problem.type().status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE);
    }

    /** The results of all futures, in their order. */
    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /**
     * Waits for a read that stands in for a read of the disk. Never wait on an event loop.
     *
     * @throws StoreException with the problem as its cause, if the cells have not answered it
     */
    static <T> T awaitAsStore(CompletableFuture<T> read) {
        try {
            return read.join();
        } catch (CompletionException e) {
            throw cause(e) instanceof ProblemException problem ? new StoreException(problem.getMessage(), problem) : e;
        }
    }

    static boolean is(Throwable failure, ProblemType type) {
        return cause(failure) instanceof ProblemException problem && problem.type() == type;
    }

    /** The exception with which a future has failed. */
    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** A 503 that promises that nothing has happened. */
    static ProblemException unavailable(boolean writes, String why) {
        return new ProblemException(writes ? ProblemType.NOT_WRITABLE : ProblemType.NOT_READABLE, why).retryAfter(1);
    }

    /** Completes after a pause, on a thread that must not be blocked. */
    static CompletableFuture<Void> pause(long millis) {
        return new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }
}
