package dev.likewise.node.http.auth;

import dev.likewise.node.config.Settings.JwtSettings;
import dev.likewise.crdt.Ids;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The claims of a token whose signature is right: RFC 7519, section 4.1, and {@code scope} of RFC 8693. Every claim of another
 * type than it should be is refused, not passed over. Immutable.
 */
final class Claims {
    /** Beyond this a date is meant to be in milliseconds, or is nonsense; the year 33658. */
    private static final double SECONDS_MAX = 1e12;

    private final Optional<String> issuer;
    private final Optional<String> audience;
    private final long leewayMillis;

    Claims(JwtSettings settings) {
        this.issuer = settings.issuer();
        this.audience = settings.audience();
        this.leewayMillis = settings.leewayMillis();
    }

    /**
     * What they prove.
     *
     * @param claims as JSON has them
     */
    Believed read(Map<String, Object> claims) throws RejectedToken {
        if (issuer.isPresent() && !issuer.get().equals(claims.get("iss"))) {
            throw RejectedToken.of(TokenFault.ISSUER, "the token is of another issuer");
        }
        if (audience.isPresent() && !audiences(claims.get("aud")).contains(audience.get())) {
            throw RejectedToken.of(TokenFault.AUDIENCE, "the token is for another audience");
        }
        Object expires = claims.get("exp");
        if (expires == null) {
            throw RejectedToken.of("the token never expires");
        }
        Object notBefore = claims.get("nbf");
        return new Believed(
                new Caller(user(claims.get("sub")), scopes(claims.get("scope")), false, millis(expires) + leewayMillis),
                notBefore == null ? Long.MIN_VALUE : millis(notBefore) - leewayMillis);
    }

    private static Set<Object> audiences(Object claim) {
        return claim instanceof List<?> several
                ? Set.copyOf(several.stream().filter(String.class::isInstance).toList())
                : claim == null ? Set.of() : Set.of(claim);
    }

    private static String user(Object subject) throws RejectedToken {
        if (!(subject instanceof String user)) {
            throw RejectedToken.of("the token names no user in sub");
        }
        try {
            return Ids.check("sub", user);
        } catch (IllegalArgumentException e) {
            throw RejectedToken.of("the sub of the token is no user id");
        }
    }

    /** One text with spaces, as RFC 8693 has it, or an array of texts, as some identity servers write it. */
    private static Set<String> scopes(Object claim) throws RejectedToken {
        Set<String> scopes = new HashSet<>();
        for (Object words : claim instanceof List<?> several ? several : claim == null ? List.of() : List.of(claim)) {
            if (!(words instanceof String text)) {
                throw RejectedToken.of("the scope of the token is neither a text nor an array of texts");
            }
            scopes.addAll(List.of(text.trim().split(" +", -1)));
        }
        scopes.remove("");
        return Set.copyOf(scopes);
    }

    /** A NumericDate, which may have a fraction. */
    private static long millis(Object date) throws RejectedToken {
        if (!(date instanceof Number number) || !(Math.abs(number.doubleValue()) < SECONDS_MAX)) {
            throw RejectedToken.of("a date of the token is not one");
        }
        return (long) Math.floor(number.doubleValue() * 1_000);
    }
}
