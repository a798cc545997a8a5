package dev.likewise.node.api;

import dev.likewise.node.budget.Client;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.store.StoreException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** A client that is waiting for the result of a request or a WebSocket message. Thread-safe. */
public interface Requester {
    /** Returns the connection's event loop, which is the same object for all connections on that loop. */
    Executor executor();

    /** Returns the client to whose share of the budgets this work is charged. */
    Client chargedTo();

    /** Returns what identifies the request in logs and traces. */
    default RequestContext context() {
        return RequestContext.NONE;
    }

    /** Completes the request with an error. */
    void reject(ServiceException problem);

    /**
     * Runs code that responds to this client. If it throws, the client receives a problem response instead of hanging.
     */
    default void guard(Runnable action) {
        try {
            action.run();
        } catch (ServiceException e) {
            reject(e);
        } catch (StoreException e) {
            // Omit the stack trace, because a faulty disk fails every request.
            context().addTo(LoggerFactory.getLogger(Requester.class).atWarn()).log("A read failed: {}", e.getMessage());
            reject(new ServiceException(ErrorCode.NOT_READABLE, "the store could not be read"));
        } catch (RuntimeException | StackOverflowError e) {
            // Input can overflow the stack. The node is still healthy, and only a response releases the request's
            // budget.
            context()
                    .addTo(LoggerFactory.getLogger(Requester.class).atError())
                    .setCause(e)
                    .log("A request failed");
            reject(new ServiceException(ErrorCode.INTERNAL_ERROR, "internal error; see the node's log"));
        }
    }

    /** Returns the same client, except that its rejections go to a handler. */
    default Requester onRejection(Consumer<ServiceException> handler) {
        record Handled(Requester delegate, Consumer<ServiceException> handler) implements Delegating {
            @Override
            public void reject(ServiceException problem) {
                handler.accept(problem);
            }
        }
        return new Handled(this, handler);
    }

    /** Acts for the client of another requester, with the same event loop and budgets. */
    interface Delegating extends Requester {
        Requester delegate();

        @Override
        default Executor executor() {
            return delegate().executor();
        }

        @Override
        default Client chargedTo() {
            return delegate().chargedTo();
        }

        @Override
        default RequestContext context() {
            return delegate().context();
        }
    }
}
