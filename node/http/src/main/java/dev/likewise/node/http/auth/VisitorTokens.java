package dev.likewise.node.http.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.AuthSettings.VisitorSettings;
import dev.likewise.node.http.auth.TokenVerifier.VerifiedToken;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.security.VisitorKeyFile;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Issues and verifies visitor tokens and proof-of-work challenges (ADR 0029). Both are HS256 JWTs whose subject is a
 * visitor. Their headers differ, so neither can be used as the other or as an account token. The node stores nothing
 * about them. Immutable and thread-safe; a call takes tens of microseconds.
 */
public final class VisitorTokens {
    private static final Duration LIFETIME = Duration.ofDays(365);

    private static final JWSHeader TOKEN = header("visitor+jwt");
    private static final JWSHeader CHALLENGE = header("work+jwt");
    private static final String TOKEN_PREFIX = prefixOf(TOKEN);
    private static final Duration CHALLENGE_TTL = Duration.ofMinutes(10);
    private static final int ID_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final int HASH_BITS = 256;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The first key signs. All keys verify. */
    private final List<byte[]> keys;

    /** The fingerprint of each key, in the same order. */
    private final List<String> fingerprints;

    private final VisitorSettings settings;

    /** A newly issued token and its expiry time. */
    public record Issued(String token, Instant expiresAt) {}

    /** Reads the key file. Blocks. */
    VisitorTokens(VisitorSettings settings) throws KeyFileException {
        this.settings = settings;
        SecretFile file = keyFile(settings.keyFile());
        List<String> lines = readKeys(settings);
        keys = lines.stream()
                .map(line -> line.getBytes(StandardCharsets.ISO_8859_1))
                .toList();

        if (settings.generatesKey()) {
            try {
                new VisitorKeyFile(file.path()).saveSpare(lines);
            } catch (IOException e) {
                throw file.invalid("cannot be copied: " + e, e);
            }
        }
        fingerprints = keys.stream()
                .map(key -> KeySet.fingerprint(file.setting(), key))
                .toList();
    }

    boolean contains(String fingerprint) {
        return fingerprints.contains(fingerprint);
    }

    Stream<TokenHistory.Value> values() {
        return fingerprints.stream().map(VisitorTokens::valueOf);
    }

    /** Like {@link #values()}, but writes nothing. A generated key that has yet to be created or repaired is left out. */
    static Stream<TokenHistory.Value> values(VisitorSettings settings) throws KeyFileException {
        return settings.generatesKey() && new VisitorKeyFile(settings.keyFile()).isMissingOrDamaged()
                ? Stream.empty()
                : readKeys(settings).stream()
                        .map(key -> valueOf(
                                KeySet.fingerprint("visitor-key-file", key.getBytes(StandardCharsets.ISO_8859_1))));
    }

    /** Returns a key as it appears in the history. */
    static TokenHistory.Value valueOf(String fingerprint) {
        return TokenHistory.Value.ofKey("visitor-key-file", fingerprint);
    }

    private static SecretFile keyFile(Path path) {
        return new SecretFile(
                "visitor-key-file",
                path,
                "1 to " + KeySet.TRIES_MAX + " lines of at least " + KEY_BYTES
                        + " characters; 'openssl rand -base64 32' prints one");
    }

    private static List<String> readKeys(VisitorSettings settings) throws KeyFileException {
        SecretFile file = keyFile(settings.keyFile());
        List<String> keys = file.lines();
        if (keys.isEmpty() || keys.size() > KeySet.TRIES_MAX) {
            throw file.invalid("holds " + keys.size() + " keys", null);
        }
        if (keys.stream().anyMatch(key -> key.length() < KEY_BYTES)) {
            throw file.invalid("holds a key that is too short", null);
        }
        if (keys.stream().anyMatch(VisitorKeyFile::isDamaged)) {
            throw file.invalid(
                    "holds a damaged key: "
                            + (settings.generatesKey() ? "restart the node to repair it" : "copy it from another node"),
                    null);
        }
        return keys;
    }

    /** Checks that the key file is usable, or that {@link #generateKeyFile} will make it so. Writes nothing. */
    static void requireUsable(VisitorSettings settings) throws KeyFileException {
        SecretFile.requireProtected("visitor-key-file", settings.keyFile());
        VisitorKeyFile file = new VisitorKeyFile(settings.keyFile());
        if (!settings.generatesKey() || !file.isMissingOrDamaged()) {
            readKeys(settings);
            return;
        }
        try {
            file.read();
        } catch (IOException e) {
            throw keyFile(file.path()).invalid("cannot be repaired: " + e.getMessage(), e);
        }
    }

    /** Generates a key file that only its owner can read, or repairs it. Blocks until the file is durable. */
    public static void generateKeyFile(Path file) throws KeyFileException {
        try {
            new VisitorKeyFile(file).repairOrCreate(random(KEY_BYTES));
        } catch (IOException e) {
            throw keyFile(file)
                    .invalid("cannot be created: " + (e instanceof FileSystemException ? e : e.getMessage()), e);
        }
    }

    /** Whether a token has the header of a visitor token. This does not check the signature. */
    static boolean isToken(String token) {
        return token.startsWith(TOKEN_PREFIX);
    }

    /** Generates a new, random visitor id. */
    public static String newVisitor() {
        return Relation.VISITOR_PREFIX + random(ID_BYTES);
    }

    /** Issues a token that is valid for a year from now. */
    public Issued issue(String visitor, Instant now) {
        Instant expiresAt = now.plus(LIFETIME).truncatedTo(ChronoUnit.SECONDS);
        return new Issued(sign(TOKEN, visitor, expiresAt), expiresAt);
    }

    /** Verifies a visitor token, which has no scopes. This does not check the expiry time. */
    VerifiedToken verify(String token) throws RejectedToken {
        return verifyJwt(TOKEN, token);
    }

    /**
     * Returns the visitor of a token that was sent in a request body.
     *
     * @param field the name of the JSON field, for the error
     * @throws ServiceException 400 if the token is not currently valid, because a 401 would refer to the token in the
     *     header
     */
    public String visitorOf(String field, String token, Instant now) {
        try {
            return verify(token).at(now.toEpochMilli()).user();
        } catch (RejectedToken e) {
            throw ServiceException.field(
                    field, field + ": " + e.getMessage() + " (expected: a valid token from POST /v1/visitors)");
        }
    }

    /** Returns the number of leading zero bits that the proof of work requires; 0 if no proof is required. */
    public int workBits() {
        return settings.workBits();
    }

    /** Issues a challenge. It contains the future visitor id, so all its solutions yield that visitor on every node. */
    public String challenge(Instant now) {
        return sign(CHALLENGE, newVisitor(), now.plus(CHALLENGE_TTL));
    }

    /**
     * Returns the visitor of a solved challenge; empty if the challenge is forged or expired, or the nonce is wrong.
     */
    public Optional<String> verifySolution(String challenge, String nonce, Instant now) {
        if (HASH_BITS - new BigInteger(1, sha256(challenge + ":" + nonce)).bitLength() < workBits()) {
            return Optional.empty();
        }
        try {
            return Optional.of(verifyJwt(CHALLENGE, challenge).caller())
                    .filter(named -> !named.isExpired(now.toEpochMilli()))
                    .map(Caller::user);
        } catch (RejectedToken e) {
            return Optional.empty();
        }
    }

    /**
     * Returns a hash that represents the account in an adoption marker without revealing its name. It is a valid id.
     */
    public static String adopterHash(String visitor, String account) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(sha256(visitor + "\n" + account));
    }

    private String sign(JWSHeader header, String visitor, Instant expiresAt) {
        SignedJWT jwt = new SignedJWT(
                header,
                new JWTClaimsSet.Builder()
                        .subject(visitor)
                        .expirationTime(Date.from(expiresAt))
                        .build());
        try {
            jwt.sign(new MACSigner(keys.get(0)));
        } catch (JOSEException e) {
            throw new IllegalStateException("every Java platform supports HMAC-SHA-256", e);
        }
        return jwt.serialize();
    }

    /** Verifies a JWT. Its header is compared as a string, so no untrusted JSON is parsed before that has matched. */
    private VerifiedToken verifyJwt(JWSHeader header, String text) throws RejectedToken {
        if (!text.startsWith(prefixOf(header)) || !TokenVerifier.isCanonical(text.split("\\.", 4))) {
            throw RejectedToken.of("the token is not a visitor token");
        }
        try {
            SignedJWT jwt = SignedJWT.parse(text);
            for (int i = 0; i < keys.size(); i++) {
                if (jwt.verify(new MACVerifier(keys.get(i)))) {
                    return new VerifiedToken(caller(jwt.getJWTClaimsSet()), Long.MIN_VALUE, fingerprints.get(i));
                }
            }
        } catch (ParseException | JOSEException e) {
            throw RejectedToken.of("the visitor token cannot be parsed");
        }
        throw RejectedToken.of(TokenFault.VISITOR_KEY, "the visitor token was not signed by a key of this node");
    }

    /** Validates the subject, because even a stolen visitor key must not yield a token for an account. */
    private static Caller caller(JWTClaimsSet claims) throws RejectedToken {
        String visitor = claims.getSubject();
        if (!Ids.isVisitor(visitor) || !visitor.matches("[!-~]{1,64}") || claims.getExpirationTime() == null) {
            throw RejectedToken.of("the token names no visitor, or never expires");
        }
        return new Caller(
                visitor, Set.of(), false, claims.getExpirationTime().toInstant().toEpochMilli());
    }

    /** Builds a header from literal JSON, because its bytes identify the token type and must never change. */
    private static JWSHeader header(String type) {
        try {
            return JWSHeader.parse(Base64URL.encode("{\"alg\":\"HS256\",\"typ\":\"" + type + "\"}"));
        } catch (ParseException e) {
            throw new IllegalStateException("invariant broken: a constant header is not valid", e);
        }
    }

    private static String prefixOf(JWSHeader header) {
        return header.toBase64URL() + ".";
    }

    private static String random(int bytes) {
        byte[] drawn = new byte[bytes];
        RANDOM.nextBytes(drawn);
        return Base64URL.encode(drawn).toString();
    }

    private static byte[] sha256(String text) {
        return Chain.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
    }
}
