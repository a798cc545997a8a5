package dev.likewise.node.http.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.likewise.crdt.Relation;
import dev.likewise.node.http.auth.AuthSettings.Visitors;
import dev.likewise.node.http.auth.TokenVerifier.RejectedToken;
import dev.likewise.node.http.auth.TokenVerifier.VerifiedToken;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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
 * Makes and checks the tokens of visitors, and the challenges of the proof of work (ADR 0029). Both are JWTs with
 * HS256 that name a visitor. Their headers differ, so neither passes for the other, or for the token of an account.
 * A node stores nothing about them. Immutable; safe for all threads. A call takes some tens of microseconds.
 */
public final class VisitorTokens {
    /** The greatest id that is reserved for visitors: 128 bytes of UTF-8, each as high as it can be. */
    public static final String LAST_ID = Relation.VISITOR_PREFIX
            + Character.toString(Character.MAX_CODE_POINT).repeat(29)
            + Character.MAX_VALUE;

    private static final JWSHeader TOKEN = header("visitor+jwt");
    private static final JWSHeader CHALLENGE = header("work+jwt");
    private static final String TOKEN_START = start(TOKEN);
    private static final Duration CHALLENGE_TTL = Duration.ofMinutes(10);
    private static final int ID_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final int HASH_BITS = 256;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The first key signs. All keys verify. */
    private final List<byte[]> keys;

    /** The fingerprint of each key, in the same order. */
    private final List<String> fingerprints;

    private final Visitors settings;

    /** A token for a browser, and the end of its validity. */
    public record Issued(String token, Instant expiresAt) {}

    /** Reads the key file. Blocks. */
    VisitorTokens(Visitors settings) throws KeyFileException {
        this.settings = settings;
        SecretFile file = keyFile(settings.keyFile());
        keys = file.lines().stream()
                .map(line -> line.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
        if (keys.isEmpty() || keys.size() > KeySet.TRIES_MAX) {
            throw file.wrong("holds " + keys.size() + " keys", null);
        }
        if (keys.stream().anyMatch(key -> key.length < KEY_BYTES)) {
            throw file.wrong("holds a key that is too short", null);
        }
        fingerprints = keys.stream()
                .map(key -> KeySet.fingerprint(file.setting(), key))
                .toList();
    }

    Stream<String> fingerprints() {
        return fingerprints.stream();
    }

    private static SecretFile keyFile(Path path) {
        return new SecretFile(
                "visitor-key-file",
                path,
                "1 to " + KeySet.TRIES_MAX + " lines of at least " + KEY_BYTES
                        + " characters; 'openssl rand -base64 32' prints one");
    }

    /** Writes a file with a new key, unless the file exists. Only its owner can read it. Blocks; durable on return. */
    public static void makeKeyFile(Path file) throws KeyFileException {
        if (Files.exists(file)) {
            return;
        }
        try {
            Path directory =
                    PrivateFiles.createDirectories(file.toAbsolutePath().getParent());
            Path unfinished = Files.createTempFile(directory, "visitor", ".new");
            Files.writeString(unfinished, random(KEY_BYTES) + "\n", StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            try (FileChannel names = FileChannel.open(directory)) {
                names.force(true);
            }
        } catch (IOException e) {
            throw keyFile(file).wrong("cannot be made, " + e, e);
        }
    }

    /** Whether an id is reserved for visitors. {@code null} is not. */
    public static boolean isVisitor(String user) {
        return user != null && user.startsWith(Relation.VISITOR_PREFIX);
    }

    /** Whether a token says that it is a visitor's. This checks no signature. */
    static boolean isToken(String token) {
        return token.startsWith(TOKEN_START);
    }

    /** An id that no visitor has yet. */
    public static String newVisitor() {
        return Relation.VISITOR_PREFIX + random(ID_BYTES);
    }

    /** A token that is valid for {@code visitor-ttl} from now. */
    public Issued issue(String visitor, Instant now) {
        Instant expiresAt = now.plusMillis(settings.ttlMillis()).truncatedTo(ChronoUnit.SECONDS);
        return new Issued(sign(TOKEN, visitor, expiresAt), expiresAt);
    }

    /** The visitor of a token, without any scope. This does not check the time. */
    VerifiedToken verify(String token) throws RejectedToken {
        return open(TOKEN, token);
    }

    /**
     * The visitor of a token that came in a body.
     *
     * @param field the member's name, for the problem
     * @throws ProblemException 400 if the token is not valid now. A 401 would blame the token in the header
     */
    public String visitorOf(String field, String token, Instant now) {
        try {
            return verify(token).at(now.toEpochMilli()).user();
        } catch (RejectedToken e) {
            throw ProblemException.field(
                    field, field + ": " + e.getMessage() + " (expected: a valid token from POST /v1/visitors)");
        }
    }

    /** The zero bits that the proof of work needs; 0 if new visitors need no proof. */
    public int workBits() {
        return settings.workBits();
    }

    /** A challenge. It names its future visitor, so all its solutions give the same visitor, at every node. */
    public String challenge(Instant now) {
        return sign(CHALLENGE, newVisitor(), now.plus(CHALLENGE_TTL));
    }

    /** The visitor of a solved challenge; empty if the challenge is forged or too old, or the nonce is wrong. */
    public Optional<String> solved(String challenge, String nonce, Instant now) {
        if (HASH_BITS - new BigInteger(1, sha256(challenge + ":" + nonce)).bitLength() < workBits()) {
            return Optional.empty();
        }
        try {
            return Optional.of(open(CHALLENGE, challenge).caller())
                    .filter(named -> !named.isOver(now.toEpochMilli()))
                    .map(Caller::user);
        } catch (RejectedToken e) {
            return Optional.empty();
        }
    }

    /** Stands for the account in the note of an adoption, so that the note holds no name. A valid id. */
    public static String adopterMark(String visitor, String account) {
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
            throw new IllegalStateException("every Java has HMAC-SHA-256", e);
        }
        return jwt.serialize();
    }

    /** The header is compared as text, so no JSON of a stranger is parsed before the signature is checked. */
    private VerifiedToken open(JWSHeader header, String text) throws RejectedToken {
        if (!text.startsWith(start(header)) || !TokenVerifier.isCanonical(text)) {
            throw RejectedToken.of("the token is not a visitor's");
        }
        try {
            SignedJWT jwt = SignedJWT.parse(text);
            for (int i = 0; i < keys.size(); i++) {
                if (jwt.verify(new MACVerifier(keys.get(i)))) {
                    return new VerifiedToken(caller(jwt.getJWTClaimsSet()), Long.MIN_VALUE, fingerprints.get(i));
                }
            }
        } catch (ParseException | JOSEException e) {
            throw RejectedToken.of("the visitor's token cannot be read");
        }
        throw RejectedToken.of(TokenFault.VISITOR_KEY, "no key of this node has signed the visitor's token");
    }

    /** Even a stolen key must not give a token for an account. */
    private static Caller caller(JWTClaimsSet claims) throws RejectedToken {
        String visitor = claims.getSubject();
        if (!isVisitor(visitor) || !visitor.matches("[!-~]{1,64}") || claims.getExpirationTime() == null) {
            throw RejectedToken.of("the token names no visitor, or never expires");
        }
        return new Caller(
                visitor, Set.of(), false, claims.getExpirationTime().toInstant().toEpochMilli());
    }

    /** Written out, because the bytes must be the same in all versions: they tell the kinds of tokens apart. */
    private static JWSHeader header(String type) {
        try {
            return JWSHeader.parse(Base64URL.encode("{\"alg\":\"HS256\",\"typ\":\"" + type + "\"}"));
        } catch (ParseException e) {
            throw new IllegalStateException("invariant broken: a constant header is not valid", e);
        }
    }

    private static String start(JWSHeader header) {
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
