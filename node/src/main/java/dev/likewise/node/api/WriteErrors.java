package dev.likewise.node.api;

/** The errors of the write path. Clients may retry after each of them. */
public final class WriteErrors {
    private static final int RETRY_SECONDS = 1;

    private WriteErrors() {}

    public static ServiceException overloaded() {
        return new ServiceException(ErrorCode.OVERLOADED, "too many writes are waiting")
                .retryAfter(RETRY_SECONDS)
                .shed(ShedReason.WRITES);
    }

    public static ServiceException notWritable(String reason) {
        return new ServiceException(ErrorCode.NOT_WRITABLE, reason).retryAfter(RETRY_SECONDS);
    }

    public static ServiceException clockRejected() {
        return new ServiceException(
                        ErrorCode.CLOCK_REJECTED, "writes cannot be timestamped until the node's clock is corrected")
                .retryAfter(RETRY_SECONDS);
    }

    /** Returns the error for a write that may or may not be durable. */
    public static ServiceException outcomeUnknown(String reason) {
        return new ServiceException(ErrorCode.OUTCOME_UNKNOWN, reason).retryAfter(RETRY_SECONDS);
    }
}
