package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import java.util.List;
import java.util.Optional;

/** The handler for one kind of request. */
@FunctionalInterface
public interface Route {
    /**
     * Responds to one request, immediately or later. Called on the connection's event loop, so it must not block.
     *
     * @throws ServiceException to respond with a problem, if no response has been sent yet
     */
    void handle(Request request, Responder responder);

    /** The scope of the back ends that may send this route large bodies. */
    default Optional<String> bulkScope() {
        return Optional.empty();
    }

    /** Returns the media types that the route can respond with in addition to that of its {@link RouteSpec}. */
    default List<Media> alternatives() {
        return List.of();
    }

    /**
     * Called on the event loop before the body is read, so that a shed request costs little.
     *
     * @throws ServiceException to reject the request
     */
    default void admit(Request request) {}

    /** A route that behaves like another one, except in the methods that a subclass overrides. */
    abstract class Wrapper implements Route {
        private final Route wrapped;

        protected Wrapper(Route wrapped) {
            this.wrapped = wrapped;
        }

        @Override
        public void handle(Request request, Responder responder) {
            wrapped.handle(request, responder);
        }

        @Override
        public Optional<String> bulkScope() {
            return wrapped.bulkScope();
        }

        @Override
        public List<Media> alternatives() {
            return wrapped.alternatives();
        }

        @Override
        public void admit(Request request) {
            wrapped.admit(request);
        }
    }
}
