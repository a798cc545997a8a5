package dev.likewise.node.http.server;

import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The destination of the response to one request. Thread-safe. */
public interface Responder extends Requester {
    /**
     * Sends the response. Call it exactly once, from any thread; later calls are ignored and logged. Responses are
     * written in request order, regardless of the order of these calls. If the client has disconnected, the response is
     * dropped.
     */
    void respond(Response response);

    /** Responds with a problem. */
    @Override
    default void reject(ServiceException problem) {
        respond(Problems.response(problem, context()));
    }

    /**
     * Sends the response when a task completes.
     *
     * @param problem converts a failure that is not a {@link ServiceException}
     */
    default void respondLater(CompletionStage<Response> task, Function<Throwable, ServiceException> problem) {
        task.whenComplete((response, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause == null) {
                respond(response);
            } else {
                reject(cause instanceof ServiceException known ? known : problem.apply(cause));
            }
        });
    }
}
