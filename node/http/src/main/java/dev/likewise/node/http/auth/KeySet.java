package dev.likewise.node.http.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.CurveBasedJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import dev.likewise.common.Pem;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keys that may sign tokens. Unusable keys in a JWK set are skipped, as RFC 7517 recommends. A key's type and its {@code
 * alg} determine which algorithms it verifies, so a token cannot choose another. Immutable.
 */
final class KeySet {
    static final KeySet EMPTY = new KeySet(List.of());

    /** The maximum number of keys tried for one token, which bounds the cost of an invalid token. */
    static final int TRIES_MAX = 4;

    static final int KEYS_MAX = 100;

    private static final Logger LOG = LoggerFactory.getLogger(KeySet.class);

    /** The size of the HS256 hash, as required by RFC 7518, section 3.2. */
    private static final int SECRET_BYTES_MIN = 32;

    /** RFC 7518, section 3.3. */
    private static final int RSA_BITS_MIN = 2_048;

    private static final Map<Curve, Set<JWSAlgorithm>> CURVES = Map.of(
            Curve.P_256, Set.of(JWSAlgorithm.ES256),
            Curve.P_384, Set.of(JWSAlgorithm.ES384),
            Curve.P_521, Set.of(JWSAlgorithm.ES512),
            Curve.Ed25519, Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519));

    /** The algorithms of all types of keys. */
    static final Set<JWSAlgorithm> ALGORITHMS = Stream.concat(
                    Stream.of(Set.of(JWSAlgorithm.HS256), JWSAlgorithm.Family.RSA), CURVES.values().stream())
            .flatMap(Set::stream)
            .collect(Collectors.toUnmodifiableSet());

    private final List<TokenKey> keys;
    private final Set<String> fingerprints;

    /**
     * One key. Thread-safe.
     *
     * @param source the setting that names its file, or the identity provider's URL
     * @param id its {@code kid}; {@code null} if it has none
     * @param fingerprint see {@link KeySet#fingerprint(JWK)}
     */
    record TokenKey(
            String source,
            String id,
            Set<JWSAlgorithm> algorithms,
            SignatureProvider.Verifier verifier,
            String fingerprint) {
        /** Returns this key as it appears in the history. */
        TokenHistory.Value value() {
            return TokenHistory.Value.ofKey(source.startsWith("jwt-") ? source : "jwt-jwks-url", fingerprint);
        }

        /** Whether this key made the signature. Takes from microseconds to milliseconds. */
        boolean signed(JWSHeader header, byte[] content, Base64URL signature) {
            try {
                return verifier.verify(header, content, signature);
            } catch (JOSEException | GeneralSecurityException e) {
                return false;
            }
        }
    }

    private KeySet(List<TokenKey> keys) {
        this.keys = List.copyOf(keys);
        this.fingerprints = keys.stream().map(TokenKey::fingerprint).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the keys that have the token's algorithm, except those with another {@code kid} than the token. */
    List<TokenKey> candidates(JWSHeader header) {
        String id = header.getKeyID();
        List<TokenKey> found = new ArrayList<>(1);
        for (TokenKey key : keys) {
            if (found.size() < TRIES_MAX
                    && (id == null || key.id() == null || key.id().equals(id))
                    && key.algorithms().contains(header.getAlgorithm())) {
                found.add(key);
            }
        }
        return found;
    }

    boolean contains(String fingerprint) {
        return fingerprints.contains(fingerprint);
    }

    Stream<TokenHistory.Value> values() {
        return keys.stream().map(TokenKey::value);
    }

    int size() {
        return keys.size();
    }

    /** Identifies a key across reloads, by its id, its algorithm and its thumbprint (RFC 7638). */
    private static String fingerprint(JWK key) {
        try {
            return key.getKeyID() + ":" + key.getAlgorithm() + ":" + key.computeThumbprint();
        } catch (JOSEException e) {
            throw new IllegalStateException("every Java platform supports SHA-256", e);
        }
    }

    /**
     * @param setting the setting for the secret's file, so that the same secret in another file is a different key
     */
    static String fingerprint(String setting, byte[] secret) {
        return fingerprint(new OctetSequenceKey.Builder(secret).keyID(setting).build());
    }

    /** Reads the keys of {@code jwt-secret-file} and {@code jwt-jwks-file}. Blocks. */
    static KeySet read(JwtSettings settings) throws KeyFileException {
        List<TokenKey> keys = new ArrayList<>();
        if (settings.secretFile().isPresent()) {
            JWK secret =
                    new OctetSequenceKey.Builder(secret(settings.secretFile().get())).build();
            keys.addAll(of("jwt-secret-file", List.of(secret)).keys);
        }
        if (settings.jwksFile().isPresent()) {
            keys.addAll(readJwks(settings.jwksFile().get()).keys);
        }
        return new KeySet(keys);
    }

    /** Reads a secret from a file, and checks that it is long enough for HS256. Blocks. */
    static byte[] secret(Path path) throws KeyFileException {
        SecretFile file = new SecretFile(
                "jwt-secret-file", path, "a file with at least " + SECRET_BYTES_MIN + " bytes of secret");
        byte[] secret = file.read();
        if (Stream.of("PUBLIC KEY", "CERTIFICATE")
                .anyMatch(label -> !Pem.blocks(secret, label).isEmpty())) {
            throw file.invalid("holds a public key, with which anyone could sign: use jwt-jwks-file instead", null);
        }
        if (secret.length < SECRET_BYTES_MIN) {
            throw file.invalid("holds " + secret.length + " bytes", null);
        }
        return secret;
    }

    private static KeySet readJwks(Path path) throws KeyFileException {
        SecretFile file = new SecretFile(
                "jwt-jwks-file", path, "a JWK set with RSA keys of 2048 bits or more, EC, Ed25519 or oct keys");
        List<JWK> found;
        try {
            found = JWKSet.parse(new String(file.read(), StandardCharsets.UTF_8))
                    .getKeys();
        } catch (ParseException | RuntimeException e) {
            // The parser's message may quote a secret, so it is left out.
            throw file.invalid("is not a JWK set", null);
        }
        if (found.size() > KEYS_MAX) {
            throw file.invalid("holds " + found.size() + " keys, more than " + KEYS_MAX, null);
        }
        KeySet usable = of(file.setting(), found);
        if (usable.size() == 0) {
            throw file.invalid("holds no key that can be used", null);
        }
        return usable;
    }

    /**
     * Returns those keys that can verify signatures, and logs a warning for each other one that is meant to.
     *
     * @param source see {@link TokenKey}
     */
    static KeySet of(String source, List<JWK> keys) {
        List<TokenKey> usable = new ArrayList<>();
        for (JWK key : keys) {
            try {
                if (isForSignatures(key)) {
                    usable.add(new TokenKey(
                            source,
                            key.getKeyID(),
                            algorithms(key),
                            SignatureProvider.NATIVE.verifier(key),
                            fingerprint(key)));
                }
            } catch (JOSEException | GeneralSecurityException | RuntimeException e) {
                LOG.warn("{}: skipping key {} of {}: {}", source, keys.indexOf(key) + 1, keys.size(), e.getMessage());
            }
        }
        return new KeySet(usable);
    }

    private static boolean isForSignatures(JWK key) {
        return (key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
                && (key.getKeyOperations() == null || key.getKeyOperations().contains(KeyOperation.VERIFY));
    }

    /** @throws JOSEException if the key is too short, or has no supported algorithm */
    private static Set<JWSAlgorithm> algorithms(JWK key) throws JOSEException {
        Set<JWSAlgorithm> ofType;
        if (key instanceof CurveBasedJWK onCurve) {
            ofType = CURVES.getOrDefault(onCurve.getCurve(), Set.of());
        } else if (key instanceof RSAKey rsa) {
            requireBits(rsa.getModulus().decodeToBigInteger().bitLength(), RSA_BITS_MIN);
            ofType = JWSAlgorithm.Family.RSA;
        } else {
            requireBits(key.size(), SECRET_BYTES_MIN * Byte.SIZE);
            ofType = Set.of(JWSAlgorithm.HS256);
        }
        Set<JWSAlgorithm> allowed = ofType.stream()
                .filter(algorithm -> key.getAlgorithm() == null
                        || algorithm.getName().equals(key.getAlgorithm().getName()))
                .collect(Collectors.toUnmodifiableSet());
        if (allowed.isEmpty()) {
            throw new JOSEException("its curve or its alg is not supported");
        }
        return allowed;
    }

    private static void requireBits(int bits, int min) throws JOSEException {
        if (bits < min) {
            throw new JOSEException("it has " + bits + " bits, fewer than " + min);
        }
    }
}
