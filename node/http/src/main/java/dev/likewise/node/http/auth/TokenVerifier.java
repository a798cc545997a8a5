package dev.likewise.node.http.auth;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.util.Base64URL;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.VisitorSettings;
import dev.likewise.node.http.auth.KeySet.TokenKey;
import dev.likewise.node.http.auth.TokenHistory.Value;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.json.Json;
import dev.likewise.node.security.WatchedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Verifies tokens according to RFC 7515, 7519 and 8725. Keys come only from the configured files and the identity
 * provider, never from a token's header. A caller is {@linkplain Caller#revoked revoked} when the key that signed its
 * token is gone, so adding a key disconnects nobody. Thread-safe.
 */
final class TokenVerifier {
    /** The accepted types. Other types serve other purposes, such as logout, events or proof of possession. */
    private static final Set<String> TYPES = Set.of("jwt", "at+jwt", "application/jwt", "application/at+jwt");

    private static final ObjectReader CLAIMS =
            Json.reader(JsonNode.class).with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private final Optional<JwtSettings> accounts;
    private final ClaimRules rules;
    private final WatchedFiles<FileKeys> files;
    private final Supplier<KeySet> providerKeys;
    private final TokenHistory history = new TokenHistory();
    private final Map<String, Value> keySources;

    /** All tokens of a key usually have the same header, and parsing it takes a tenth as long as an RS256 check. */
    private final Cache<String, JWSHeader> headers = Caffeine.newBuilder()
            .maximumSize(KeySet.KEYS_MAX)
            .executor(Runnable::run)
            .build();

    private record FileKeys(KeySet accounts, Optional<VisitorTokens> visitors) {}

    /**
     * Reads the key files. Blocks.
     *
     * @param providerKeys returns the identity provider's current keys, without blocking
     */
    TokenVerifier(AuthSettings settings, Supplier<KeySet> providerKeys) throws IOException {
        Optional<VisitorSettings> visitors = settings.visitors();
        List<Path> paths = Stream.of(
                        settings.jwtSettings().secretFile(),
                        settings.jwtSettings().jwksFile(),
                        visitors.map(VisitorSettings::keyFile))
                .flatMap(Optional::stream)
                .toList();
        this.accounts = settings.jwt();
        this.rules = new ClaimRules(settings.jwtSettings().claims());
        this.providerKeys = providerKeys;
        this.keySources = TokenHistory.keySources(settings);
        this.files = new WatchedFiles<>(
                paths,
                () -> new FileKeys(
                        KeySet.read(settings.jwtSettings()),
                        visitors.isPresent() ? Optional.of(new VisitorTokens(visitors.get())) : Optional.empty()));
    }

    /** Returns the key files, which the caller must poll. */
    WatchedFiles<?> files() {
        return files;
    }

    /** Returns what the accepted tokens have needed. */
    TokenHistory history() {
        return history;
    }

    /** Returns all current keys, as they appear in the history. */
    Stream<Value> keys() {
        return Stream.of(
                        files.current().accounts().values(),
                        providerKeys.get().values(),
                        visitors().stream().flatMap(VisitorTokens::values))
                .flatMap(keys -> keys);
    }

    /** Returns the visitor token service with the current keys. */
    Optional<VisitorTokens> visitors() {
        return files.current().visitors();
    }

    /**
     * Verifies a token, which takes from microseconds to milliseconds. The signature is checked last, so that a token
     * that is expired or is meant for another service costs no signature check and no request to the provider.
     *
     * @param nowMillis the wall-clock time
     */
    VerifiedToken verify(String token, long nowMillis) throws RejectedToken {
        Optional<VisitorTokens> visitors = visitors();
        if (visitors.isPresent() && VisitorTokens.isToken(token)) {
            VerifiedToken visitor = visitors.get().verify(token);
            Caller caller = visitor.at(nowMillis);
            record(VisitorTokens.valueOf(visitor.signer()), new ArrayList<>());
            return revocable(caller, visitor.fromMillis(), visitor.signer());
        }
        if (accounts.isEmpty()) {
            throw RejectedToken.of("this node accepts only visitor tokens; accounts need auth jwt,visitor");
        }
        String[] parts = token.split("\\.", 4);
        if (!isCanonical(parts)) {
            throw RejectedToken.of("the token is not three parts of base64url");
        }
        JWSHeader header = headers.getIfPresent(parts[0]);
        if (header == null) {
            header = header(parts[0]);
            headers.put(parts[0], header);
        }
        JsonNode claims = claims(parts[1]);
        long fromMillis = ClaimRules.fromMillis(claims);
        List<Value> needed = new ArrayList<>();
        Caller caller = requireValidAt(nowMillis, rules.caller(claims, isSymmetric(header), needed), fromMillis);
        byte[] signed = token.substring(0, token.lastIndexOf('.')).getBytes(StandardCharsets.US_ASCII);
        TokenKey signer = signer(header, signed, new Base64URL(parts[2]));
        record(signer.value(), needed);
        return revocable(caller, fromMillis, signer.fingerprint());
    }

    /** Adds a token's key, and then its source, to the other values that it has needed, and all of them to the history. */
    private void record(Value key, List<Value> needed) {
        needed.add(key);
        needed.add(keySources.get(key.setting()));
        history.add(needed);
    }

    /** Returns the key that made a signature. */
    private TokenKey signer(JWSHeader header, byte[] signed, Base64URL signature) throws RejectedToken {
        boolean tried = false;
        for (KeySet keys : List.of(files.current().accounts(), providerKeys.get())) {
            for (TokenKey key : keys.candidates(header)) {
                if (key.signed(header, signed, signature)) {
                    return key;
                }
                tried = true;
            }
        }
        boolean symmetric = isSymmetric(header);
        if (tried) {
            // Without an id, a new key looks like a wrong signature.
            throw header.getKeyID() == null && !symmetric
                    ? RejectedToken.ofUnknownKey(TokenFault.SIGNATURE, "the signature is invalid", header)
                    : RejectedToken.of(TokenFault.SIGNATURE, "the signature is invalid");
        }
        if (symmetric) {
            throw RejectedToken.of(TokenFault.KEY, "no key of jwt-secret-file or jwt-jwks-file has the alg HS256");
        }
        String source = accounts.flatMap(JwtSettings::providerSetting).orElse("jwt-jwks-file");
        throw RejectedToken.ofUnknownKey(
                TokenFault.KEY, "no key of " + source + " has the kid and the alg of the token", header);
    }

    private static boolean isSymmetric(JWSHeader header) {
        return header.getAlgorithm().equals(JWSAlgorithm.HS256);
    }

    private VerifiedToken revocable(Caller caller, long fromMillis, String signer) {
        return new VerifiedToken(caller.revokedWhen(() -> !hasKey(signer)), fromMillis, signer);
    }

    private boolean hasKey(String fingerprint) {
        return providerKeys.get().contains(fingerprint)
                || files.current().accounts().contains(fingerprint)
                || visitors().filter(keys -> keys.contains(fingerprint)).isPresent();
    }

    /**
     * Whether a token's parts are three in number, and in canonical base64url (RFC 7515, 7.1). Decoders are lenient,
     * but each token must have only one encoding.
     */
    static boolean isCanonical(String[] parts) {
        try {
            for (String part : parts) {
                if (part.isEmpty()
                        || !BASE64.encodeToString(Base64.getUrlDecoder().decode(part))
                                .equals(part)) {
                    return false;
                }
            }
            return parts.length == 3;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static JWSHeader header(String encoded) throws RejectedToken {
        JWSHeader header;
        try {
            header = JWSHeader.parse(new Base64URL(encoded));
        } catch (ParseException | RuntimeException | StackOverflowError e) {
            // A hostile header can make the parser fail in any way. It also rejects the algorithm "none".
            throw RejectedToken.of("the header of the token cannot be read, or its alg is not a signature");
        }
        if (!KeySet.ALGORITHMS.contains(header.getAlgorithm())) {
            throw RejectedToken.of("the alg of the token is not supported (expected: HS256, RS256, PS256, ES256, their"
                    + " asymmetric variants with 384 or 512 bits, or EdDSA)");
        }
        if (header.getCriticalParams() != null || !header.isBase64URLEncodePayload()) {
            throw RejectedToken.of("the header has critical parameters");
        }
        JOSEObjectType type = header.getType();
        if (type != null && !TYPES.contains(type.getType().toLowerCase(Locale.ROOT))) {
            throw RejectedToken.of("the typ of the token is not supported (expected: JWT or at+jwt)");
        }
        return header;
    }

    private static JsonNode claims(String encoded) throws RejectedToken {
        try {
            JsonNode claims = CLAIMS.readValue(Base64.getUrlDecoder().decode(encoded));
            if (claims.isObject()) {
                return claims;
            }
        } catch (IOException e) {
            // Rejected below, like any other payload that is not an object.
        }
        throw RejectedToken.of("the token is not a JSON object");
    }

    private static Caller requireValidAt(long nowMillis, Caller caller, long fromMillis) throws RejectedToken {
        if (caller.isExpired(nowMillis)) {
            throw RejectedToken.of(TokenFault.EXPIRED, "the token has expired (claim exp)");
        }
        if (nowMillis < fromMillis) {
            throw RejectedToken.of(TokenFault.EARLY, "the token is not valid yet (claim nbf)");
        }
        return caller;
    }

    /**
     * A token whose signature and claims are valid.
     *
     * @param caller includes the end of the validity period
     * @param fromMillis the start of the validity period, including the leeway
     * @param signer the fingerprint of the key that signed the token
     */
    record VerifiedToken(Caller caller, long fromMillis, String signer) {
        /**
         * Returns the caller at the given wall-clock time.
         *
         * @throws RejectedToken if the token is not valid at that time
         */
        Caller at(long nowMillis) throws RejectedToken {
            return requireValidAt(nowMillis, caller, fromMillis);
        }
    }
}
