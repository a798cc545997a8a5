package dev.likewise.node.http.server;

import dev.likewise.node.budget.Client;
import dev.likewise.node.security.SafeLog;
import dev.likewise.replication.store.StoreException;
import java.util.concurrent.Executor;
import org.slf4j.LoggerFactory;

/** A client that waits for a result, by a request or by a message on a socket. Safe for all threads. */
public interface Awaiting {
    /** The connection's event loop: the same object for all connections of one loop. */
    Executor executor();

    /** The client whose share of the budgets pays for this work. */
    Client chargedTo();

    /** Ends the wait with a problem. */
    void refuse(ProblemException problem);

    /** Runs code that answers this client. If the code throws, the client gets a problem, so it never waits in vain. */
    default void guard(Runnable answering) {
        try {
            answering.run();
        } catch (ProblemException e) {
            refuse(e);
        } catch (StoreException e) {
            if (e.getCause() instanceof ProblemException ofCell) {
                // A gateway's store is its cells.
                refuse(ofCell);
                return;
            }
            // No stack trace: a broken disk fails for every request.
            LoggerFactory.getLogger(Awaiting.class).warn("A read failed: {}", e.getMessage());
            refuse(new ProblemException(ProblemType.NOT_READABLE, "the store could not be read").retryAfter(1));
        } catch (RuntimeException | StackOverflowError e) {
            // Input can overflow the stack. The node is still sound then, and only an answer frees the request's room.
            SafeLog.error(LoggerFactory.getLogger(Awaiting.class), "A request failed", e);
            refuse(new ProblemException(ProblemType.INTERNAL_ERROR, "a bug; the node's log has more"));
        }
    }
}
