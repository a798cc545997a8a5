package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.HttpCounters.TokenFault;

/**
 * A token that is not believed. Without a stack trace: hostile clients must not be able to make it expensive, and it is
 * remembered.
 */
final class RejectedToken extends Exception {
    private static final long serialVersionUID = 1L;

    private final TokenFault fault;
    private final boolean forGood;

    private RejectedToken(TokenFault fault, String reason, boolean forGood) {
        super(reason, null, false, false);
        this.fault = fault;
        this.forGood = forGood;
    }

    /** As {@link #of(TokenFault, String)}, of one that is malformed. */
    static RejectedToken of(String reason) {
        return of(TokenFault.MALFORMED, reason);
    }

    /**
     * One that these keys never believe.
     *
     * @param fault what it is counted as
     * @param reason a fixed text, printable ASCII without quotes: it goes into a header
     */
    static RejectedToken of(TokenFault fault, String reason) {
        return new RejectedToken(fault, reason, true);
    }

    /** One that may be believed later, with the same keys. */
    static RejectedToken forNow(TokenFault fault, String reason) {
        return new RejectedToken(fault, reason, false);
    }

    /** What it is counted as; {@code null} if that is no fault of the token. */
    TokenFault fault() {
        return fault;
    }

    /** Whether these keys never believe it. */
    boolean isForGood() {
        return forGood;
    }

    /** Whether this node may believe the same token later: the key that signed it may be on its way. */
    boolean isWorthAnotherTry() {
        return !forGood || fault == TokenFault.KEY || fault == TokenFault.SIGNATURE;
    }
}
