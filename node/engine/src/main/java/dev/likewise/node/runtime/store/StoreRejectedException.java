package dev.likewise.node.runtime.store;

import dev.likewise.replication.store.StoreException;

/**
 * Thrown when a store cannot be opened or created because its data directory is unsuitable. The directory is unchanged.
 * Retrying does not help; the message names the remedy.
 */
public final class StoreRejectedException extends StoreException {
    private static final long serialVersionUID = 1L;

    StoreRejectedException(String message, Throwable cause) {
        super(message, cause);
    }

    StoreRejectedException(String message) {
        this(message, null);
    }
}
