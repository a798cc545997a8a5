package dev.likewise.node.store;

import dev.likewise.replication.store.StoreException;

/**
 * A store was not opened or created, because its data directory does not fit. The directory is unchanged. Trying again
 * does not help; the message says what to do.
 */
public final class StoreRefusedException extends StoreException {
    private static final long serialVersionUID = 1L;

    StoreRefusedException(String message, Throwable cause) {
        super(message, cause);
    }

    StoreRefusedException(String message) {
        this(message, null);
    }
}
