package dev.likewise.node.runtime.store;

import dev.likewise.replication.store.StoreException;

/** A file of a store is missing or corrupt, so retrying does not help. The message names the file. */
public final class StoreDamagedException extends StoreException {

    private static final long serialVersionUID = 1L;

    public StoreDamagedException(String message, Throwable cause) {
        super(message, cause);
    }
}
