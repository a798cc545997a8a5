package dev.likewise.node.http.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.ByteUtils;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Optional;
import org.conscrypt.Conscrypt;

/**
 * The implementation that verifies signatures (ADR 0060). Conscrypt calls BoringSSL, which verifies ES256 more than ten
 * times as fast as the JDK. It is not installed for the whole JVM, so TLS does not use it. Thread-safe.
 */
enum SignatureProvider {
    NATIVE,
    JDK;

    /** The DER encoding of an Ed25519 public key up to its 32 bytes (RFC 8410). */
    private static final byte[] ED25519_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private static final int ED25519_SIGNATURE_BYTES = 64;
    private static final short ASN1_NULL = 0x0500;

    /** Verifies the signatures of one key. Thread-safe. */
    @FunctionalInterface
    interface Verifier {
        /** @return false, or throws, if the signature is invalid */
        boolean verify(JWSHeader header, byte[] signed, Base64URL signature)
                throws JOSEException, GeneralSecurityException;
    }

    /** Loads the library on first use, so that a node without asymmetric keys does not load it at all. */
    private static final class Library {
        static final Optional<String> FAILURE = load();
        static final Provider PROVIDER = FAILURE.isEmpty() ? Conscrypt.newProvider() : null;

        private static Optional<String> load() {
            try {
                Conscrypt.checkAvailability();
                return Optional.empty();
            } catch (LinkageError e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Returns why the native library cannot be used, or empty if it can. The first call blocks. */
    static Optional<String> nativeFailure() {
        return Library.FAILURE;
    }

    /**
     * Returns the verifier of an RSA, EC, Ed25519 or symmetric key. {@link #NATIVE} falls back to the JDK if its library
     * cannot be loaded.
     */
    Verifier verifier(JWK key) throws JOSEException, GeneralSecurityException {
        if (key instanceof RSAKey rsa) {
            Provider provider = provider(null);
            RSAPublicKey converted = (RSAPublicKey) convert(rsa.toRSAPublicKey(), provider);
            Verifier verifier = with(provider, new RSASSAVerifier(converted));
            return provider != null
                    ? verifier
                    : (header, signed, signature) -> verifier.verify(header, signed, signature)
                            && hasNullParameters(
                                    converted, header.getAlgorithm().getName(), signature);
        }
        if (key instanceof ECKey curve) {
            Provider provider = provider(null);
            return with(provider, new ECDSAVerifier((ECPublicKey) convert(curve.toECPublicKey(), provider)));
        }
        return key instanceof OctetKeyPair edwards
                ? ed25519(edwards, provider(Security.getProviders("Signature.Ed25519")[0]))
                : new MACVerifier(key.toOctetSequenceKey())::verify;
    }

    private Provider provider(Provider ofJdk) {
        return this == NATIVE && Library.PROVIDER != null ? Library.PROVIDER : ofJdk;
    }

    /** Converts a key to the provider's own type, which the provider would otherwise do for each signature. */
    private static PublicKey convert(PublicKey key, Provider provider) throws GeneralSecurityException {
        return provider == null
                ? key
                : (PublicKey)
                        KeyFactory.getInstance(key.getAlgorithm(), provider).translateKey(key);
    }

    private static Verifier with(Provider provider, JWSVerifier verifier) {
        verifier.getJCAContext().setProvider(provider);
        return verifier::verify;
    }

    /** RFC 8017, 9.2 requires an ASN.1 NULL and a two-byte tag before the digest. The JDK tolerates a missing NULL. */
    private static boolean hasNullParameters(RSAPublicKey key, String algorithm, Base64URL signature) {
        BigInteger message = signature.decodeToBigInteger().modPow(key.getPublicExponent(), key.getModulus());
        int digestBits = Integer.parseInt(algorithm.substring(2));
        return algorithm.startsWith("PS")
                || message.shiftRight(digestBits + Short.SIZE).shortValue() == ASN1_NULL;
    }

    /** Nimbus would need a further library for this algorithm, which both providers have. */
    private static Verifier ed25519(OctetKeyPair key, Provider provider) throws GeneralSecurityException {
        PublicKey converted = KeyFactory.getInstance("Ed25519", provider)
                .generatePublic(new X509EncodedKeySpec(ByteUtils.concat(ED25519_PREFIX, key.getDecodedX())));
        return (header, signed, encoded) -> {
            byte[] signature = encoded.decode();
            Signature verifier = Signature.getInstance("Ed25519", provider);
            verifier.initVerify(converted);
            verifier.update(signed);
            // Some versions of the JDK ignore a trailing byte.
            return signature.length == ED25519_SIGNATURE_BYTES && verifier.verify(signature);
        };
    }
}
