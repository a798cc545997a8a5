package dev.likewise.replication.store;

/** The bytes of one row cannot be decoded. The rest of the store is not affected, and trying again does not help. */
public final class UnreadableRowException extends StoreException {
    private static final long serialVersionUID = 1L;

    public UnreadableRowException(String message, Throwable cause) {
        super(message, cause);
    }
}
