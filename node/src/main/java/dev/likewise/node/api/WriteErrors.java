package dev.likewise.node.api;

/** The errors of the write path. Clients may retry after each of them. */
public final class WriteErrors {

    private WriteErrors() {}

    public static ServiceException overloaded() {
        return new ServiceException(ErrorCode.OVERLOADED, "too many writes are waiting").shed(ShedReason.WRITES);
    }

    public static ServiceException notWritable(String reason) {
        return new ServiceException(ErrorCode.NOT_WRITABLE, reason);
    }

    public static ServiceException clockRejected() {
        return new ServiceException(
                ErrorCode.CLOCK_REJECTED, "writes cannot be timestamped until the node's clock is corrected");
    }

    /** Returns the error for a tap whose stated time is older than unlikes that the node has purged. */
    public static ServiceException expired() {
        return ServiceException.field(
                "tapped_at", "tapped_at: older than unlikes that have been purged (use likewise import for old taps)");
    }

    /** Returns the error for a write that may or may not be durable. */
    public static ServiceException outcomeUnknown(String reason) {
        return new ServiceException(ErrorCode.OUTCOME_UNKNOWN, reason);
    }
}
