package dev.likewise.node.http.auth;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Ids;
import dev.likewise.node.config.AuthSettings.ClaimSettings;
import dev.likewise.node.http.auth.TokenHistory.Value;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Checks the claims of an account's token (RFC 7519, 4.1), and derives the caller from them. The Nimbus claims verifier
 * is not used, because each failure needs a metric label and a message that names the setting. Immutable.
 */
final class ClaimRules {
    /** The tolerated clock skew of the issuer. */
    private static final long LEEWAY_MILLIS = 30_000;

    /** The year 33658. A larger date was given in milliseconds or is invalid. */
    private static final double SECONDS_MAX = 1e12;

    private static final Pattern QUOTABLE = Pattern.compile("[\\w ,.:/@-]{1,255}");

    /** How Firebase, Supabase and Cognito's identity pools mark a user whom anyone can become. */
    private static final List<Marker> ANONYMOUS = List.of(
            new Marker("firebase.sign_in_provider", Set.of("anonymous")),
            new Marker("is_anonymous", Set.of("true")),
            new Marker("amr", Set.of("unauthenticated")));

    /** How Cognito and Keycloak mark the other tokens that they sign with the keys of access tokens. */
    private static final List<Marker> OTHER_PURPOSES = List.of(
            new Marker("token_use", Set.of("id")), new Marker("typ", Set.of("ID", "Refresh", "Offline", "Logout")));

    /** The claims with which providers name the OAuth client, which has requested the token's {@code scope}. */
    private static final List<String> CLIENTS = List.of("azp", "client_id", "cid");

    private final ClaimSettings settings;

    /** A claim that has or contains one of some values. */
    private record Marker(String claim, Set<String> values) {
        boolean isIn(JsonNode claims) {
            for (JsonNode value : elements(find(claims, claim))) {
                if (values.contains(value.asText())) {
                    return true;
                }
            }
            return false;
        }
    }

    ClaimRules(ClaimSettings settings) {
        this.settings = settings;
    }

    /**
     * Returns the caller, including the end of the validity period. This does not check the current time.
     *
     * @param symmetric whether the token is signed with a shared secret
     * @param needed receives the values of the settings on which the result depends
     */
    Caller caller(JsonNode claims, boolean symmetric, List<Value> needed) throws RejectedToken {
        if (settings.issuer().isPresent()
                && !settings.issuer().get().equals(claims.path("iss").textValue())) {
            throw mismatch(TokenFault.ISSUER, claims, "iss", "jwt-issuer");
        }
        String issuer = claims.path("iss").asText();
        if (settings.issuer().isPresent()
                || issuer.isEmpty()
                || QUOTABLE.matcher(issuer).matches()) {
            // Even if it is not checked, so that the setting can be added later.
            needed.add(new Value("jwt-issuer", issuer));
        }
        for (Marker marker : OTHER_PURPOSES) {
            if (marker.isIn(claims)) {
                throw RejectedToken.of("the claim " + marker.claim() + " shows that this is not an access token");
            }
        }
        needed.add(new Value("jwt-audience", audience(claims)));
        for (Marker marker : ANONYMOUS) {
            if (!settings.allowsAnonymous() && marker.isIn(claims)) {
                throw RejectedToken.of(
                        TokenFault.ANONYMOUS,
                        "the claim " + marker.claim()
                                + " shows an anonymous sign-in, but jwt-allow-anonymous is false");
            }
        }
        if (!claims.hasNonNull("exp")) {
            throw RejectedToken.of("the token has no claim exp, so it never expires");
        }
        return new Caller(
                user(claims, needed), scopes(claims, symmetric, needed), false, millis(claims, "exp") + LEEWAY_MILLIS);
    }

    /** Returns the start of the validity period, in epoch milliseconds. */
    static long fromMillis(JsonNode claims) throws RejectedToken {
        return claims.hasNonNull("nbf") ? millis(claims, "nbf") - LEEWAY_MILLIS : Long.MIN_VALUE;
    }

    /** Returns the accepted audience that the token names; an empty string if neither has any. */
    private String audience(JsonNode claims) throws RejectedToken {
        if (settings.audiences().isEmpty() && !claims.hasNonNull("aud")) {
            return "";
        }
        // Cognito's access tokens name only the application that requested them.
        String name = !claims.hasNonNull("aud") && claims.hasNonNull("client_id") ? "client_id" : "aud";
        for (JsonNode audience : elements(claims.path(name))) {
            if (audience.isTextual() && settings.audiences().contains(audience.textValue())) {
                return audience.textValue();
            }
        }
        // RFC 7519, 4.1.3: a recipient that does not find itself in the claim must reject the token.
        throw settings.audiences().isEmpty()
                ? RejectedToken.of(TokenFault.AUDIENCE, "the token has the claim aud, but jwt-audience is not set")
                : mismatch(TokenFault.AUDIENCE, claims, name, "jwt-audience");
    }

    /** Quotes the claim's value to its sender, unless it has characters that are not safe in a header. */
    private static RejectedToken mismatch(TokenFault fault, JsonNode claims, String name, String setting) {
        StringJoiner values = new StringJoiner(", ").setEmptyValue("no value");
        elements(claims.path(name)).forEach(value -> values.add(value.asText()));
        String found = QUOTABLE.matcher(values.toString()).matches() ? " (the token has " + values + ")" : "";
        return RejectedToken.of(fault, "the claim " + name + " does not match " + setting + found);
    }

    private String user(JsonNode claims, List<Value> needed) throws RejectedToken {
        for (String name : settings.userClaims()) {
            JsonNode claim = find(claims, name);
            if (isAbsent(claim)) {
                continue;
            }
            needed.add(new Value("jwt-user-claim", name));
            try {
                return Ids.checkUnreserved(name, claim.isTextual() || claim.isIntegralNumber() ? claim.asText() : "");
            } catch (IllegalArgumentException e) {
                throw RejectedToken.of("the claim " + name + ", which jwt-user-claim names, is not a valid user id"
                        + " (expected: an integer, or a string of 1 to " + Ids.MAX_BYTES
                        + " bytes that is not reserved)");
            }
        }
        throw RejectedToken.of("the token has no claim " + String.join(" or ", settings.userClaims())
                + ", which jwt-user-claim names");
    }

    /**
     * Collects the scopes from space-separated strings (RFC 8693) and arrays of strings. Only {@code scope} has a
     * standard type. An application may use the other claims for anything, so other values in them grant nothing.
     */
    private Set<String> scopes(JsonNode claims, boolean symmetric, List<Value> needed) throws RejectedToken {
        Set<String> scopes = new HashSet<>();
        for (String name : scopeClaims(claims, symmetric)) {
            JsonNode claim = find(claims, name);
            if (!isAbsent(claim)) {
                needed.add(new Value("jwt-scope-claim", name));
            }
            for (JsonNode value : elements(claim)) {
                if (value.isTextual()) {
                    // An element is not split, because the role "may not moderate" must not grant "moderate".
                    for (String scope : claim.isArray()
                            ? new String[] {value.asText()}
                            : value.asText().split(" ", 0)) {
                        scopes.add(withoutAudience(scope));
                    }
                } else if (name.equals("scope")) {
                    throw RejectedToken.of(
                            "the claim scope, which jwt-scope-claim names, is neither a string nor an array of strings");
                }
            }
        }
        scopes.remove("");
        return scopes;
    }

    /** Some providers let users request any scope, so by default only the application's own tokens grant any. */
    private List<String> scopeClaims(JsonNode claims, boolean symmetric) {
        return settings.scopeClaims().isEmpty() && symmetric && CLIENTS.stream().noneMatch(claims::has)
                ? List.of("scope")
                : settings.scopeClaims();
    }

    /** Cognito puts the name of the API and a slash before each scope. The scopes of other APIs keep their prefix. */
    private String withoutAudience(String scope) {
        for (String audience : settings.audiences()) {
            if (scope.startsWith(audience) && scope.startsWith("/", audience.length())) {
                return scope.substring(audience.length() + 1);
            }
        }
        return scope;
    }

    /**
     * Finds a claim by a path such as {@code realm_access.roles}. A name may contain dots itself, as {@code
     * https://shop.example/roles} does, so the longest name that exists is followed.
     */
    private static JsonNode find(JsonNode object, String path) {
        JsonNode found = object.path(path);
        for (int dot = path.lastIndexOf('.'); dot > 0 && found.isMissingNode(); dot = path.lastIndexOf('.', dot - 1)) {
            JsonNode parent = object.path(path.substring(0, dot));
            found = parent.isObject() ? find(parent, path.substring(dot + 1)) : found;
        }
        return found;
    }

    private static Iterable<JsonNode> elements(JsonNode claim) {
        return claim.isArray() ? claim : isAbsent(claim) ? List.of() : List.of(claim);
    }

    private static boolean isAbsent(JsonNode claim) {
        return claim.isMissingNode() || claim.isNull();
    }

    /** Converts a NumericDate, which may have a fraction, to milliseconds. */
    private static long millis(JsonNode claims, String name) throws RejectedToken {
        JsonNode date = claims.get(name);
        if (!date.isNumber() || !(Math.abs(date.doubleValue()) < SECONDS_MAX)) {
            throw RejectedToken.of("the claim " + name + " is not a time in seconds since 1970");
        }
        return (long) Math.floor(date.doubleValue() * 1_000);
    }
}
