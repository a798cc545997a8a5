package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.impl.ECDSA;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.ByteUtils;
import dev.likewise.node.http.auth.KeySet.TokenKey;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both providers must give the same verdict, because the nodes of one cluster may use different ones. */
class SignatureProviderTest {
    private static final byte[] CONTENT = "header.payload".getBytes(StandardCharsets.US_ASCII);
    private static final BigInteger ED25519_ORDER =
            BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));

    @Test
    void nativeLibraryIsAvailable() {
        assertThat(SignatureProvider.nativeFailure()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"})
    void rsaVerdictsAgree(String name) throws Exception {
        JWSHeader header = new JWSHeader(JWSAlgorithm.parse(name));
        RSAKey key = TestTokens.rsa();
        RSASSASigner signer = new RSASSASigner(key);
        byte[] good = signer.sign(header, CONTENT).decode();
        BigInteger n = key.getModulus().decodeToBigInteger();
        BigInteger value = new BigInteger(1, good);
        List<byte[]> malformed = damaged(good);
        for (BigInteger other : List.of(BigInteger.ONE, n.subtract(BigInteger.ONE), n, n.subtract(value))) {
            malformed.add(bytes(other, good.length));
        }
        malformed.add(bytes(value.add(n), good.length + 1));
        for (JWSAlgorithm other : JWSAlgorithm.Family.RSA) {
            if (!other.equals(header.getAlgorithm())) {
                malformed.add(signer.sign(new JWSHeader(other), CONTENT).decode());
            }
        }
        // Valid RSA operations on damaged padding, as in the forgeries against lenient parsers.
        byte[] padded = bytes(value.modPow(key.getPublicExponent().decodeToBigInteger(), n), good.length);
        for (int at : new int[] {1, 2, 9, 150, 204, 206, 222, padded.length - 1}) {
            byte[] wrong = padded.clone();
            wrong[at] ^= 1;
            malformed.add(bytes(
                    new BigInteger(1, wrong).modPow(key.getPrivateExponent().decodeToBigInteger(), n), good.length));
        }

        if (name.startsWith("RS")) {
            malformed.add(withoutNullParameters(key, padded, Integer.parseInt(name.substring(2)) / Byte.SIZE));
        }

        assertVerdicts(key, header, List.of(good), malformed);
    }

    /** Signs the same digest, but without the two bytes of NULL in its DigestInfo, which has 19 bytes before the digest. */
    private static byte[] withoutNullParameters(RSAKey key, byte[] padded, int digestBytes) throws Exception {
        byte[] info = Arrays.copyOfRange(padded, padded.length - digestBytes - 19, padded.length);
        byte[] shorter = ByteUtils.concat(Arrays.copyOf(info, 15), Arrays.copyOfRange(info, 17, info.length));
        shorter[1] = (byte) (shorter[1] - 2);
        shorter[3] = (byte) (shorter[3] - 2);
        Signature raw = Signature.getInstance("NONEwithRSA");
        raw.initSign(key.toPrivateKey());
        raw.update(shorter);
        return raw.sign();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ES256", "ES384", "ES512"})
    void ecdsaVerdictsAgree(String name) throws Exception {
        JWSHeader header = new JWSHeader(JWSAlgorithm.parse(name));
        Curve curve = Curve.forJWSAlgorithm(header.getAlgorithm()).iterator().next();
        ECKey key = new ECKeyGenerator(curve).generate();
        byte[] good = new ECDSASigner(key).sign(header, CONTENT).decode();
        int half = good.length / 2;
        BigInteger n = curve.toECParameterSpec().getOrder();
        BigInteger r = new BigInteger(1, good, 0, half);
        BigInteger s = new BigInteger(1, good, half, half);
        List<byte[]> malformed = damaged(good);
        // Zeros passed in some versions of the JDK (CVE-2022-21449).
        for (BigInteger edge : List.of(BigInteger.ZERO, BigInteger.ONE, n.subtract(BigInteger.ONE), n)) {
            malformed.addAll(List.of(pair(edge, edge, half), pair(r, edge, half), pair(edge, s, half)));
        }
        malformed.addAll(List.of(
                pair(s, r, half),
                pair(r.add(n), s, half),
                pair(r, s.add(n), half),
                pair(r, s, half + 1),
                ECDSA.transcodeSignatureToDER(good)));

        assertVerdicts(key, header, List.of(good, pair(r, n.subtract(s), half)), malformed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EdDSA", "Ed25519"})
    void ed25519VerdictsAgree(String name) throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] encoded = pair.getPublic().getEncoded();
        JWK key = new OctetKeyPair.Builder(
                        Curve.Ed25519,
                        Base64URL.encode(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length)))
                .build();
        Signature signer = Signature.getInstance("Ed25519");
        signer.initSign(pair.getPrivate());
        signer.update(CONTENT);
        byte[] good = signer.sign();
        List<byte[]> malformed = damaged(good);
        // The same scalar, but not reduced (RFC 8032, 5.1.7). It is little-endian.
        BigInteger s = new BigInteger(1, reversed(Arrays.copyOfRange(good, 32, 64)));
        malformed.add(ByteUtils.concat(Arrays.copyOf(good, 32), reversed(bytes(s.add(ED25519_ORDER), 32))));
        JWSHeader header = new JWSHeader(JWSAlgorithm.parse(name));

        assertVerdicts(key, header, List.of(good), malformed);
        assertThat(KeySet.of("test", List.of(key)).candidates(header)).hasSize(1);
    }

    private static void assertVerdicts(JWK key, JWSHeader header, List<byte[]> valid, List<byte[]> malformed)
            throws Exception {
        for (SignatureProvider provider : SignatureProvider.values()) {
            TokenKey verifier = new TokenKey("test", null, Set.of(), provider.verifier(key.toPublicJWK()), "");
            assertThat(malformed)
                    .as(provider.name())
                    .noneMatch(signature -> verifier.signed(header, CONTENT, Base64URL.encode(signature)));
            assertThat(valid)
                    .as(provider.name())
                    .allMatch(signature -> verifier.signed(header, CONTENT, Base64URL.encode(signature)))
                    .noneMatch(signature -> verifier.signed(header, new byte[1], Base64URL.encode(signature)));
        }
    }

    /** Returns truncated, extended, constant and slightly changed variants. */
    private static List<byte[]> damaged(byte[] good) {
        byte[] ones = new byte[good.length];
        Arrays.fill(ones, (byte) 0xff);
        List<byte[]> all = new ArrayList<>(List.of(
                new byte[0],
                new byte[1],
                new byte[good.length],
                ones,
                Arrays.copyOf(good, good.length - 1),
                Arrays.copyOfRange(good, 1, good.length),
                Arrays.copyOf(good, good.length + 1),
                ByteUtils.concat(new byte[1], good),
                ByteUtils.concat(good, good)));
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 8; i++) {
            byte[] flipped = good.clone();
            flipped[random.nextInt(good.length)] ^= (byte) (1 << random.nextInt(8));
            all.add(flipped);
        }
        return all;
    }

    private static byte[] pair(BigInteger r, BigInteger s, int half) {
        return ByteUtils.concat(bytes(r, half), bytes(s, half));
    }

    /** Returns the lowest bytes of a number, big-endian. */
    private static byte[] bytes(BigInteger value, int length) {
        return reversed(Arrays.copyOf(reversed(value.toByteArray()), length));
    }

    private static byte[] reversed(byte[] bytes) {
        byte[] result = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            result[i] = bytes[bytes.length - 1 - i];
        }
        return result;
    }
}
