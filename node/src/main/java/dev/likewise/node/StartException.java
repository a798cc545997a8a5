package dev.likewise.node;

import dev.likewise.node.config.ListenException;

/**
 * A node cannot start with these settings. The message is one sentence that says what to do; nothing is left running.
 */
public final class StartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StartException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Whether another process listens on one of the node's addresses. */
    public boolean isAddressInUse() {
        return getCause() instanceof ListenException listen && listen.isInUse();
    }
}
