package dev.likewise.node.http.auth;

import com.nimbusds.jose.JWSHeader;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import java.util.Optional;

/** Thrown for a rejected token. It has no stack trace, because it must stay cheap under attack. */
final class RejectedToken extends Exception {
    private static final long serialVersionUID = 1L;

    private final TokenFault fault;
    private final JWSHeader unknownKey;

    private RejectedToken(TokenFault fault, String reason, JWSHeader unknownKey) {
        super(reason, null, false, false);
        this.fault = fault;
        this.unknownKey = unknownKey;
    }

    /** Rejects a malformed token. */
    static RejectedToken of(String reason) {
        return of(TokenFault.MALFORMED, reason);
    }

    /** @param reason for a header: printable ASCII without quotes */
    static RejectedToken of(TokenFault fault, String reason) {
        return new RejectedToken(fault, reason, null);
    }

    /** Rejects a token with valid claims, which a key that is still unknown may have signed. */
    static RejectedToken ofUnknownKey(TokenFault fault, String reason, JWSHeader header) {
        return new RejectedToken(fault, reason, header);
    }

    /** Returns the metric label. */
    TokenFault fault() {
        return fault;
    }

    /** Returns the token's header if a key that is still unknown may have signed it. */
    Optional<JWSHeader> unknownKey() {
        return Optional.ofNullable(unknownKey);
    }

    /** Whether this node may accept the token later, for example because its key has not arrived yet. */
    boolean isRetryable() {
        return fault == TokenFault.EARLY || fault == TokenFault.KEY || fault == TokenFault.SIGNATURE;
    }
}
