package dev.likewise.client;

/** A failed call. The subclass tells whether a write may have been applied, and whether repeating it can help. */
public abstract sealed class LikewiseException extends RuntimeException
        permits RejectedException, UnavailableException, OutcomeUnknownException {
    private static final long serialVersionUID = 1L;

    LikewiseException(String message, Throwable cause) {
        super(message, cause);
    }
}
