package dev.likewise.node.http.server;

import java.util.List;
import java.util.Optional;

/** The code that answers one kind of request. */
@FunctionalInterface
public interface Route {
    /**
     * Answers one request, now or later. Called on the connection's event loop, so it never blocks.
     *
     * @throws ProblemException to answer with a problem, if nothing was answered yet
     */
    void handle(Request request, Responder responder);

    /** The scope of the back ends that may send this route large bodies, and that have no share of the budgets. */
    default Optional<String> bulkScope() {
        return Optional.empty();
    }

    /** Further media types that the route can answer with, besides that of its {@link RouteSpec}. */
    default List<Media> alternatives() {
        return List.of();
    }

    /**
     * Called on the event loop before the body is read, so that a shed request costs little.
     *
     * @throws ProblemException to refuse the request
     */
    default void admit(Request request) {}
}
