package dev.likewise.node.budget;

/**
 * The owner of a lease that can be ended to make room for another client. A budget calls both methods on any thread and
 * with its lock, so they must neither block nor use a budget.
 */
@FunctionalInterface
public interface Evictable {
    /** Determines which of an address's leases are evicted first. */
    enum Activity {
        /** The client would lose nothing but a keep-alive connection. */
        IDLE,
        /** A stream is open, or the server is waiting for the client to send or to read. */
        OPEN,
        /** The server is working on a request. Such a lease is never evicted. */
        WORKING
    }

    /** Schedules whatever releases the lease, such as closing its connection. */
    void evict();

    default Activity activity() {
        return Activity.OPEN;
    }
}
