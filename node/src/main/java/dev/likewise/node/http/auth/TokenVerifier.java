package dev.likewise.node.http.auth;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.util.Base64URL;
import dev.likewise.crdt.Ids;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import java.text.ParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Verifies tokens according to RFC 7515, 7519 and 8725, using Nimbus for parsing and signature checks. Keys come only
 * from files, never from a token's header. Immutable and thread-safe.
 */
final class TokenVerifier {
    /** The tolerated clock skew of the issuer of account tokens. */
    private static final long LEEWAY_MILLIS = 30_000;

    private static final Set<JWSAlgorithm> ALGORITHMS =
            Set.of(JWSAlgorithm.HS256, JWSAlgorithm.RS256, JWSAlgorithm.ES256);
    /** The accepted types. Other types serve other purposes, such as logout, events or proof of possession. */
    private static final Set<String> TYPES = Set.of("jwt", "at+jwt", "application/jwt", "application/at+jwt");

    /** The parser also rejects the algorithm {@code none} as an unreadable header. */
    private static final String UNREADABLE =
            "the header of the token cannot be read, or it names none of HS256, RS256 and ES256";
    /** The year 33658. A larger date was given in milliseconds or is invalid. */
    private static final double SECONDS_MAX = 1e12;

    /** {@code null} if accounts are not enabled. */
    private final KeySet keys;

    private final Optional<VisitorTokens> visitors;
    private final Optional<String> issuer;
    private final Optional<String> audience;
    private final long leewayMillis;

    /** Reads the key files. Blocks. */
    TokenVerifier(Optional<JwtSettings> accounts, Optional<AuthSettings.VisitorSettings> visitors)
            throws KeyFileException {
        this.keys = accounts.isPresent() ? KeySet.read(accounts.get()) : null;
        this.visitors = visitors.isPresent() ? Optional.of(new VisitorTokens(visitors.get())) : Optional.empty();
        this.issuer = accounts.flatMap(JwtSettings::issuer);
        this.audience = accounts.flatMap(JwtSettings::audience);
        this.leewayMillis = accounts.isPresent() ? LEEWAY_MILLIS : 0;
    }

    Optional<VisitorTokens> visitors() {
        return visitors;
    }

    /** Returns the fingerprints of all account and visitor keys. */
    Set<String> fingerprints() {
        return Stream.concat(
                        Stream.ofNullable(keys).flatMap(KeySet::fingerprints),
                        visitors.stream().flatMap(VisitorTokens::fingerprints))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Checks everything except the current time. Takes from microseconds to tens of milliseconds. */
    VerifiedToken verify(String token) throws RejectedToken {
        if (visitors.isPresent() && VisitorTokens.isToken(token)) {
            return visitors.get().verify(token);
        }
        if (keys == null) {
            throw RejectedToken.of("this node accepts only visitor tokens; accounts need auth jwt,visitor");
        }
        if (!isCanonical(token)) {
            throw RejectedToken.of("the token is not three parts of base64url");
        }
        JWSObject parsed = parse(token);
        checkHeader(parsed.getHeader());
        String signer = keys.signer(parsed)
                .orElseThrow(() -> RejectedToken.of(TokenFault.SIGNATURE, "the signature is invalid"));
        return checkClaims(payload(parsed), signer);
    }

    /**
     * Whether the token consists of three canonical base64url parts (RFC 7515, 7.1). Nimbus decodes leniently, but each
     * token must have only one encoding.
     */
    static boolean isCanonical(String token) {
        String[] parts = token.split("\\.", 4);
        return parts.length == 3 && Arrays.stream(parts).allMatch(TokenVerifier::isCanonicalPart);
    }

    private static boolean isCanonicalPart(String part) {
        try {
            return !part.isEmpty()
                    && Base64URL.encode(Base64.getUrlDecoder().decode(part))
                            .toString()
                            .equals(part);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static JWSObject parse(String token) throws RejectedToken {
        try {
            return JWSObject.parse(token);
        } catch (ParseException | RuntimeException | StackOverflowError e) {
            // A hostile header can make the parser fail in any way.
            throw RejectedToken.of(UNREADABLE);
        }
    }

    private static void checkHeader(JWSHeader header) throws RejectedToken {
        if (!ALGORITHMS.contains(header.getAlgorithm())) {
            throw RejectedToken.of("the algorithm is none of HS256, RS256 and ES256");
        }
        if (header.getCriticalParams() != null || !header.isBase64URLEncodePayload()) {
            throw RejectedToken.of("the header has critical parameters");
        }
        JOSEObjectType type = header.getType();
        if (type != null && !TYPES.contains(type.getType().toLowerCase(Locale.ROOT))) {
            throw RejectedToken.of("the token has an unsupported type");
        }
    }

    private static Map<String, Object> payload(JWSObject token) throws RejectedToken {
        try {
            Map<String, Object> claims = token.getPayload().toJSONObject();
            if (claims != null) {
                return claims;
            }
        } catch (RuntimeException | StackOverflowError e) {
            // Rejected below, like any other payload that is not an object.
        }
        throw RejectedToken.of("the token is not a JSON object");
    }

    /**
     * Checks the claims (RFC 7519, 4.1). This does not use the Nimbus claims verifier, because each failure needs its
     * own metric label and a fixed message, and because a claim of the wrong type must be rejected.
     */
    private VerifiedToken checkClaims(Map<String, Object> claims, String signer) throws RejectedToken {
        if (issuer.isPresent() && !issuer.get().equals(claims.get("iss"))) {
            throw RejectedToken.of(TokenFault.ISSUER, "the token is from another issuer");
        }
        if (audience.isPresent() && !audiences(claims.get("aud")).contains(audience.get())) {
            throw RejectedToken.of(TokenFault.AUDIENCE, "the token is for another audience");
        }
        if (audience.isEmpty() && claims.get("aud") != null) {
            // RFC 7519, 4.1.3: a recipient that does not find itself in the claim must reject the token.
            throw RejectedToken.of(TokenFault.AUDIENCE, "the token has an audience, but jwt-audience is not set");
        }
        Object expires = claims.get("exp");
        if (expires == null) {
            throw RejectedToken.of("the token never expires");
        }
        Object notBefore = claims.get("nbf");
        return new VerifiedToken(
                new Caller(user(claims.get("sub")), scopes(claims.get("scope")), false, millis(expires) + leewayMillis),
                notBefore == null ? Long.MIN_VALUE : millis(notBefore) - leewayMillis,
                signer);
    }

    private static Set<Object> audiences(Object claim) {
        return claim instanceof List<?> list
                ? Set.copyOf(list.stream().filter(String.class::isInstance).toList())
                : claim == null ? Set.of() : Set.of(claim);
    }

    private static String user(Object subject) throws RejectedToken {
        if (!(subject instanceof String user)) {
            throw RejectedToken.of("the token names no user in sub");
        }
        if (VisitorTokens.isVisitor(user)) {
            throw RejectedToken.of("the sub of the token is reserved for visitors");
        }
        try {
            return Ids.checkUnreserved("sub", user);
        } catch (IllegalArgumentException e) {
            throw RejectedToken.of("the sub of the token is not a valid user id");
        }
    }

    /** Parses a space-separated string (RFC 8693) or an array of strings, which some identity providers use. */
    private static Set<String> scopes(Object claim) throws RejectedToken {
        Set<String> scopes = new HashSet<>();
        for (Object words : claim instanceof List<?> list ? list : claim == null ? List.of() : List.of(claim)) {
            if (!(words instanceof String text)) {
                throw RejectedToken.of("the scope of the token is neither a string nor an array of strings");
            }
            scopes.addAll(List.of(text.trim().split(" +", -1)));
        }
        scopes.remove("");
        return Set.copyOf(scopes);
    }

    /** Converts a NumericDate, which may have a fraction, to milliseconds. */
    private static long millis(Object date) throws RejectedToken {
        if (!(date instanceof Number number) || !(Math.abs(number.doubleValue()) < SECONDS_MAX)) {
            throw RejectedToken.of("the token has an invalid date");
        }
        return (long) Math.floor(number.doubleValue() * 1_000);
    }

    /**
     * A token whose signature and claims are valid.
     *
     * @param caller includes the end of the validity period
     * @param fromMillis the start of the validity period, including the leeway
     * @param signer the fingerprint of the key that signed the token
     */
    record VerifiedToken(Caller caller, long fromMillis, String signer) {
        /** Returns a copy that is revoked whenever its signer is not among the keys that the supplier returns. */
        VerifiedToken revocableBy(Supplier<Set<String>> currentKeys) {
            return new VerifiedToken(caller.revokedWhen(() -> !currentKeys.get().contains(signer)), fromMillis, signer);
        }

        /**
         * Returns the caller at the given wall-clock time.
         *
         * @throws RejectedToken if the token is not valid at that time
         */
        Caller at(long nowMillis) throws RejectedToken {
            if (caller.isExpired(nowMillis)) {
                throw RejectedToken.of(TokenFault.EXPIRED, "the token has expired");
            }
            if (nowMillis < fromMillis) {
                throw RejectedToken.temporary(TokenFault.EARLY, "the token is not valid yet");
            }
            return caller;
        }
    }

    /** Thrown for a rejected token. It has no stack trace, because it is cached and must stay cheap under attack. */
    static final class RejectedToken extends Exception {
        private static final long serialVersionUID = 1L;

        private final TokenFault fault;
        private final boolean permanent;

        private RejectedToken(TokenFault fault, String reason, boolean permanent) {
            super(reason, null, false, false);
            this.fault = fault;
            this.permanent = permanent;
        }

        /** Rejects a malformed token. */
        static RejectedToken of(String reason) {
            return of(TokenFault.MALFORMED, reason);
        }

        /**
         * Rejects a token that the current keys will never accept.
         *
         * @param reason a fixed string for a header: printable ASCII without quotes
         */
        static RejectedToken of(TokenFault fault, String reason) {
            return new RejectedToken(fault, reason, true);
        }

        /** Rejects a token that the current keys may accept later. */
        static RejectedToken temporary(TokenFault fault, String reason) {
            return new RejectedToken(fault, reason, false);
        }

        /** Returns the metric label, or {@code null} if the token did not cause the failure. */
        TokenFault fault() {
            return fault;
        }

        /** Whether the current keys will never accept the token. */
        boolean isPermanent() {
            return permanent;
        }

        /** Whether this node may accept the token later, for example because its key has not arrived yet. */
        boolean isRetryable() {
            return !permanent || fault == TokenFault.KEY || fault == TokenFault.SIGNATURE;
        }
    }
}
