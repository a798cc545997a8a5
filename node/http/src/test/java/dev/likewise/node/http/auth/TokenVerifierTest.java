package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.testing.TestSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenVerifierTest {
    private static final String HEADER = "{\"alg\":\"HS256\"}";
    private static final String PAYLOAD = "{\"sub\":\"u1\",\"exp\":1800003600}";
    private static final String INVALID_USER = "the claim sub, which jwt-user-claim names, is not a valid user id"
            + " (expected: an integer, or a string of 1 to 128 bytes that is not reserved)";
    private static final long LEEWAY_SECONDS = 30;

    @TempDir
    Path dir;

    private final TestClock clock = new TestClock();
    private Path secretFile;
    private Path jwksFile;

    @BeforeEach
    void writeKeys() throws IOException {
        secretFile = Files.writeString(dir.resolve("secret"), TestTokens.SECRET + "\n");
        jwksFile = Files.writeString(
                dir.resolve("jwks.json"), new JWKSet(List.of(TestTokens.rsa(), TestTokens.EC)).toString());
    }

    private Caller verify(String token) throws RejectedToken, IOException {
        return verify(token, Optional.empty(), Optional.empty());
    }

    private Caller verify(String token, Optional<String> issuer, Optional<String> audience)
            throws RejectedToken, IOException {
        JwtSettings settings = TestSettings.jwt(
                Optional.of(secretFile),
                Optional.of(jwksFile),
                issuer,
                audience.stream().toList());
        return new TokenVerifier(TestSettings.auth(settings), () -> KeySet.EMPTY)
                .verify(token, clock.millis())
                .caller();
    }

    private void rejects(String token, String reason) {
        assertThatThrownBy(() -> verify(token))
                .isInstanceOf(RejectedToken.class)
                .hasMessage(reason);
    }

    @Test
    void signedTokenYieldsTheUserAndScopes() throws Exception {
        assertThat(verify(TestTokens.hs256(TestTokens.with("scope", "inspect  likes:batch"))))
                .extracting(Caller::user, Caller::scopes, Caller::trusted, Caller::untilMillis, Caller::delegated)
                .containsExactly(
                        "u1", Set.of("inspect", "likes:batch"), false, 1_000 * (TestTokens.NOW_SECONDS + 3_630), false);
        assertThat(verify(TestTokens.hs256(TestTokens.with("sub", 9_007_199_254_740_993L)))
                        .user())
                .isEqualTo("9007199254740993");
        assertThat(verify(TestTokens.hs256(TestTokens.with("scope", List.of("inspect", "likes:batch"))))
                        .scopes())
                .containsExactlyInAnyOrder("inspect", "likes:batch");
        assertThat(verify(TestTokens.rs256("r1", TestTokens.claims("Ü 1"))).user())
                .isEqualTo("Ü 1");
        assertThat(verify(TestTokens.es256("e1", TestTokens.claims("u1"))).scopes())
                .isEmpty();
        assertThat(verify(TestTokens.rs256(null, TestTokens.claims("u2"))).user())
                .isEqualTo("u2");
    }

    @Test
    void accessTokenTypeIsAccepted() throws Exception {
        for (String type : List.of("JWT", "at+jwt", "application/at+jwt")) {
            assertThat(verify(TestTokens.raw("{\"alg\":\"HS256\",\"typ\":\"" + type + "\"}", PAYLOAD))
                            .user())
                    .isEqualTo("u1");
        }
        rejects(
                TestTokens.signed(
                        new JWSHeader.Builder(JWSAlgorithm.HS256)
                                .type(new JOSEObjectType("logout+jwt"))
                                .build(),
                        TestTokens.claims("u1"),
                        TestTokens.mac(TestTokens.SECRET)),
                "the typ of the token is not supported (expected: JWT or at+jwt)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "None", "NONE", "", "HS384", "HS512", "RS384", "PS256", "ES256K", "EdDSA", "dir"})
    void otherAlgorithmsAreRejected(String name) {
        String token = TestTokens.raw("{\"alg\":\"" + name + "\"}", PAYLOAD);

        assertThatThrownBy(() -> verify(token)).isInstanceOf(RejectedToken.class);
        // Without a signature, as an attacker who strips it would send the token.
        String bare = token.substring(0, token.lastIndexOf('.') + 1);
        assertThatThrownBy(() -> verify(bare)).isInstanceOf(RejectedToken.class);
    }

    @Test
    void longSecretVerifiesOnlyHs256() throws JOSEException, IOException {
        String secret = "x".repeat(64);
        Files.writeString(secretFile, secret);

        rejects(
                TestTokens.signed(JWSAlgorithm.HS512, null, TestTokens.claims("u1"), new MACSigner(secret)),
                "the alg of the token is not supported (expected: HS256, RS256, PS256, ES256, their asymmetric variants"
                        + " with 384 or 512 bits, or EdDSA)");
    }

    @Test
    void publicKeyCannotBeUsedAsAnHmacSecret() throws Exception {
        String pem = "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'})
                        .encodeToString(TestTokens.rsa().toRSAPublicKey().getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
        List<byte[]> known = List.of(
                pem.getBytes(StandardCharsets.US_ASCII),
                TestTokens.rsa().toRSAPublicKey().getEncoded(),
                TestTokens.rsa().getModulus().decode(),
                TestTokens.rsa().toPublicJWK().toJSONString().getBytes(StandardCharsets.UTF_8),
                TestTokens.EC.toECPublicKey().getEncoded());

        for (byte[] secret : known) {
            rejects(TestTokens.raw(HEADER, PAYLOAD, secret), "the signature is invalid");
            rejects(TestTokens.raw("{\"alg\":\"HS256\",\"kid\":\"r1\"}", PAYLOAD, secret), "the signature is invalid");
        }
    }

    @Test
    void keyIdSelectsTheKeyAndAnUnknownIdIsRejected() throws Exception {
        rejects(
                TestTokens.rs256("e1", TestTokens.claims("u1")),
                "no key of jwt-jwks-file has the kid and the alg of the token");
        rejects(
                TestTokens.rs256("r2", TestTokens.claims("u1")),
                "no key of jwt-jwks-file has the kid and the alg of the token");
        RSAKey other = TestTokens.rsa("r1");
        rejects(
                TestTokens.signed(JWSAlgorithm.RS256, "r1", TestTokens.claims("u1"), new RSASSASigner(other)),
                "the signature is invalid");
    }

    /** Supabase names its shared secret with an id that its users cannot see. */
    @Test
    void secretMatchesEveryKeyId() throws Exception {
        assertThat(verify(TestTokens.raw("{\"alg\":\"HS256\",\"kid\":\"k\"}", PAYLOAD))
                        .user())
                .isEqualTo("u1");
    }

    @Test
    void keyWithAnAlgVerifiesOnlyThatAlgorithm() throws Exception {
        RSASSASigner signer = new RSASSASigner(TestTokens.rsa());
        for (JWSAlgorithm algorithm : JWSAlgorithm.Family.RSA) {
            assertThat(verify(TestTokens.signed(algorithm, "r1", TestTokens.claims("u1"), signer))
                            .user())
                    .isEqualTo("u1");
        }
        Files.writeString(
                jwksFile,
                new JWKSet(new RSAKey.Builder(TestTokens.rsa())
                                .algorithm(JWSAlgorithm.PS512)
                                .build())
                        .toString());

        for (JWSAlgorithm algorithm : JWSAlgorithm.Family.RSA) {
            String token = TestTokens.signed(algorithm, "r1", TestTokens.claims("u1"), signer);
            if (algorithm.equals(JWSAlgorithm.PS512)) {
                assertThat(verify(token).user()).isEqualTo("u1");
            } else {
                rejects(token, "no key of jwt-jwks-file has the kid and the alg of the token");
            }
        }
    }

    @Test
    void onlyAFewKeysAreTriedWithoutAKeyId() throws Exception {
        List<JWK> keys = new ArrayList<>();
        for (int i = 0; i < KeySet.TRIES_MAX; i++) {
            keys.add(TestTokens.ec("other-" + i));
        }
        keys.add(TestTokens.EC);
        Files.writeString(jwksFile, new JWKSet(keys).toString(false));

        rejects(TestTokens.es256(null, TestTokens.claims("u1")), "the signature is invalid");
        assertThat(verify(TestTokens.es256("e1", TestTokens.claims("u1"))).user())
                .isEqualTo("u1");
    }

    @Test
    void keyEmbeddedInTheTokenIsIgnored() throws Exception {
        RSAKey mine = TestTokens.rsa("mine");
        RSASSASigner signer = new RSASSASigner(mine);
        JWSHeader.Builder header = new JWSHeader.Builder(JWSAlgorithm.RS256);

        rejects(
                TestTokens.signed(header.jwk(mine.toPublicJWK()).build(), TestTokens.claims("u1"), signer),
                "the signature is invalid");
        rejects(
                TestTokens.signed(
                        header.jwkURL(URI.create("http://127.0.0.1:1/jwks"))
                                .x509CertURL(URI.create("http://127.0.0.1:1/x5u"))
                                .build(),
                        TestTokens.claims("u1"),
                        signer),
                "the signature is invalid");
    }

    @Test
    void criticalParametersAreRejected() {
        rejects(
                TestTokens.raw("{\"alg\":\"HS256\",\"crit\":[\"x\"],\"x\":1}", PAYLOAD),
                "the header has critical parameters");
        assertThatThrownBy(() -> verify(TestTokens.raw("{\"alg\":\"HS256\",\"crit\":[]}", PAYLOAD)))
                .isInstanceOf(RejectedToken.class);
        rejects(
                TestTokens.raw("{\"alg\":\"HS256\",\"b64\":false,\"crit\":[\"b64\"]}", PAYLOAD),
                "the header has critical parameters");
    }

    @Test
    void tokenIsValidFromNbfToExpWithLeeway() throws Exception {
        Map<String, Object> claims = TestTokens.with("nbf", TestTokens.NOW_SECONDS + 100);
        claims.put("exp", TestTokens.NOW_SECONDS + 200.5);
        String token = TestTokens.hs256(claims);

        rejects(token, "the token is not valid yet (claim nbf)");
        clock.advance(Duration.ofSeconds(100 - LEEWAY_SECONDS).minusMillis(1));
        rejects(token, "the token is not valid yet (claim nbf)");
        clock.advance(Duration.ofMillis(1));
        assertThat(verify(token).user()).isEqualTo("u1");
        clock.advance(Duration.ofMillis(100_500 + 2 * LEEWAY_SECONDS * 1_000 - 1));
        assertThat(verify(token).user()).isEqualTo("u1");
        clock.advance(Duration.ofMillis(1));
        rejects(token, "the token has expired (claim exp)");
    }

    @Test
    void tokenWithoutExpiryIsRejected() {
        rejects(TestTokens.raw(HEADER, "{\"sub\":\"u1\"}"), "the token has no claim exp, so it never expires");
        rejects(
                TestTokens.raw(HEADER, "{\"sub\":\"u1\",\"exp\":null}"),
                "the token has no claim exp, so it never expires");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"1800003600\"", "1e99", "1800003600000000", "-1e300", "true", "{}", "[1800003600]"})
    void invalidDateIsRejected(String date) {
        rejects(
                TestTokens.raw(HEADER, "{\"sub\":\"u1\",\"exp\":" + date + "}"),
                "the claim exp is not a time in seconds since 1970");
        rejects(
                TestTokens.raw(HEADER, "{\"sub\":\"u1\",\"exp\":1800003600,\"nbf\":" + date + "}"),
                "the claim nbf is not a time in seconds since 1970");
    }

    @Test
    void issuerIsCheckedIfConfigured() throws Exception {
        Optional<String> issuer = Optional.of("https://id.example");

        assertThat(verify(TestTokens.hs256(TestTokens.with("iss", "https://id.example")), issuer, Optional.empty())
                        .user())
                .isEqualTo("u1");
        for (Object other : new Object[] {"https://id.example/", List.of("https://id.example"), 7}) {
            assertThatThrownBy(() -> verify(TestTokens.hs256(TestTokens.with("iss", other)), issuer, Optional.empty()))
                    .hasMessageStartingWith("the claim iss does not match jwt-issuer");
        }
        assertThatThrownBy(() -> verify(TestTokens.hs256(TestTokens.claims("u1")), issuer, Optional.empty()))
                .hasMessageStartingWith("the claim iss does not match jwt-issuer");
    }

    @Test
    void rejectionQuotesOnlyHarmlessValues() {
        Optional<String> issuer = Optional.of("https://id.example");

        assertThatThrownBy(() -> verify(
                        TestTokens.hs256(TestTokens.with("iss", "https://id.example/")), issuer, Optional.empty()))
                .hasMessage("the claim iss does not match jwt-issuer (the token has https://id.example/)");
        for (String hostile : List.of("a\r\nSet-Cookie: b", "a\"b", "a\\", "<script>", "ü", "a".repeat(256))) {
            assertThatThrownBy(
                            () -> verify(TestTokens.hs256(TestTokens.with("iss", hostile)), issuer, Optional.empty()))
                    .hasMessage("the claim iss does not match jwt-issuer");
        }
    }

    @Test
    void audienceIsCheckedIfConfigured() throws Exception {
        Optional<String> audience = Optional.of("likes");

        for (Object mine : new Object[] {"likes", List.of("x", "likes")}) {
            assertThat(verify(TestTokens.hs256(TestTokens.with("aud", mine)), Optional.empty(), audience)
                            .user())
                    .isEqualTo("u1");
        }
        for (Object other : new Object[] {"like", "likes ", List.of(), List.of("x", "y"), Map.of("likes", 1), 7}) {
            assertThatThrownBy(
                            () -> verify(TestTokens.hs256(TestTokens.with("aud", other)), Optional.empty(), audience))
                    .hasMessageStartingWith("the claim aud does not match jwt-audience");
        }
        assertThatThrownBy(() -> verify(TestTokens.hs256(TestTokens.claims("u1")), Optional.empty(), audience))
                .hasMessage("the claim aud does not match jwt-audience (the token has no value)");
    }

    @Test
    void tokenWithAnAudienceIsRejectedIfNoneIsConfigured() {
        rejects(
                TestTokens.hs256(TestTokens.with("aud", "other-app")),
                "the token has the claim aud, but jwt-audience is not set");
    }

    @Test
    void subjectMustBeAValidUser() {
        Map<String, Object> nobody = new LinkedHashMap<>(TestTokens.claims("u1"));
        nobody.remove("sub");
        rejects(TestTokens.hs256(nobody), "the token has no claim sub, which jwt-user-claim names");
        for (Object other : List.of(7.5, true, List.of("u1"), Map.of("id", "u1"), "~visitor:abc")) {
            rejects(TestTokens.hs256(TestTokens.with("sub", other)), INVALID_USER);
        }
        for (String wrong : List.of("", "ü".repeat(65), "a\u0000b", "a\nb")) {
            rejects(TestTokens.hs256(TestTokens.claims(wrong)), INVALID_USER);
        }
        rejects(TestTokens.raw(HEADER, "{\"sub\":\"\\ud800\",\"exp\":1800003600}"), INVALID_USER);
    }

    @Test
    void scopesMustBeStrings() {
        rejects(
                TestTokens.hs256(TestTokens.with("scope", List.of("inspect", 7))),
                "the claim scope, which jwt-scope-claim names, is neither a string nor an array of strings");
    }

    @Test
    void duplicateClaimIsRejected() {
        rejects(
                TestTokens.raw(HEADER, "{\"sub\":\"u1\",\"sub\":\"u2\",\"exp\":1800003600}"),
                "the token is not a JSON object");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", ".", "..", "a.b", "a.b.c.d", "a.b.c", "aa.bb.cc", "aa.bb.cc=", "aa .bb.cc", "ä.b.c", "\0"})
    void tokenMustHaveThreeBase64Parts(String garbage) {
        assertThatThrownBy(() -> verify(garbage)).isInstanceOf(RejectedToken.class);
    }

    @Test
    void nonCanonicalEncodingIsRejected() throws Exception {
        String token = TestTokens.hs256(TestTokens.claims("u1"));
        String last = token.substring(0, token.length() - 1);
        char end = token.charAt(token.length() - 1);
        int believed = 0;
        for (char c : "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".toCharArray()) {
            try {
                verify(last + c);
                believed++;
                assertThat(c).isEqualTo(end);
            } catch (RejectedToken e) {
                assertThat(c).isNotEqualTo(end);
            }
        }

        assertThat(believed).isOne();
        rejects(token + "=", "the token is not three parts of base64url");
        rejects(token + "\n", "the token is not three parts of base64url");
        rejects(last + "*" + end, "the token is not three parts of base64url");
    }

    @Test
    void deeplyNestedJsonIsRejected() {
        for (String deep : List.of("[".repeat(5_000), "{\"a\":".repeat(1_000), "[".repeat(3_000) + "]".repeat(3_000))) {
            assertThatThrownBy(() -> verify(TestTokens.raw(deep, PAYLOAD))).isInstanceOf(RejectedToken.class);
            assertThatThrownBy(() -> verify(TestTokens.raw("{\"alg\":\"HS256\",\"x\":" + deep + "}", PAYLOAD)))
                    .isInstanceOf(RejectedToken.class);
            rejects(TestTokens.raw(HEADER, deep), "the token is not a JSON object");
        }
    }

    @Test
    void nonObjectPayloadIsRejected() {
        for (String other : List.of("[]", "1", "\"u1\"", "", "u1", "null")) {
            assertThatThrownBy(() -> verify(TestTokens.raw(HEADER, other))).isInstanceOf(RejectedToken.class);
        }
    }
}
