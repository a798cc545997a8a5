package dev.likewise.client;

import java.util.Optional;

/**
 * No node could serve the call in time, a rate limit lasts longer, or no node has a valid certificate. The call had no
 * effect, and may succeed later.
 */
public final class UnavailableException extends LikewiseException {
    private static final long serialVersionUID = 1L;

    /** The response to the last attempt, or {@code null}. */
    private final Problem problem;

    UnavailableException(String message, Problem problem, Throwable cause) {
        super(message, cause);
        this.problem = problem;
    }

    /** Returns the response to the last attempt, such as {@code too-many-requests}, or empty if there was none. */
    public Optional<Problem> problem() {
        return Optional.ofNullable(problem);
    }
}
