package dev.likewise.node.http.server;

import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;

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
        respond(Problems.response(problem));
    }
}
