package dev.likewise.node.runtime.disk;

/** Thrown when a data directory or backup is unusable, or an operation on it fails. The message names the remedy. */
public final class DiskException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final boolean diskFails;

    private DiskException(String message, boolean diskFails, Throwable cause) {
        super(message, cause);
        this.diskFails = diskFails;
    }

    /** The request is invalid; nothing was changed. */
    static DiskException rejected(String message) {
        return new DiskException(message, false, null);
    }

    /** The disk is full or broken, or the user has no permission. */
    static DiskException failed(String message, Throwable cause) {
        return new DiskException(message, true, cause);
    }

    /** Whether the disk is the cause, not the request. */
    public boolean isDiskFailure() {
        return diskFails;
    }
}
