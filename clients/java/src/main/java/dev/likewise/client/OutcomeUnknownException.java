package dev.likewise.client;

/**
 * A write may or may not have been applied, because an attempt failed after it had been sent and no later one
 * succeeded. It is safe to repeat any write except a new comment. A blocking call also throws this if its thread is
 * interrupted, and keeps the interrupt status.
 */
public final class OutcomeUnknownException extends LikewiseException {
    private static final long serialVersionUID = 1L;

    OutcomeUnknownException(String message, Throwable cause) {
        super(message, cause);
    }
}
