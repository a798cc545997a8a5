package dev.likewise.node.security;

import dev.likewise.node.security.TlsFiles.PemFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A certificate chain and the matching private key, read from PEM files. Immutable. */
public final class TlsKeyPair {
    private static final String CERTIFICATES = "PEM certificates, leaf certificate first";
    private static final String KEY = "an unencrypted PKCS#8 key in PEM, as openssl pkcs8 -topk8 -nocrypt writes";
    private static final Pattern PKCS8 =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    /** Signature algorithms by the algorithm of the public key. */
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    static {
        // With TLS 1.2 a client could renegotiate repeatedly on one connection, at 17 ms of CPU each time. Java reads
        // this property once, before its first server handshake, and every server loads a key pair before that.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    private final X509Certificate[] chain;
    private final PrivateKey key;
    private final CertificateValidity term;

    private TlsKeyPair(X509Certificate[] chain, PrivateKey key, CertificateValidity term) {
        this.chain = chain;
        this.key = key;
        this.term = term;
    }

    /**
     * Reads both files. Blocks.
     *
     * @throws IOException with a message that names the invalid file
     */
    public static TlsKeyPair read(TlsFiles files) throws IOException {
        X509Certificate[] chain = files.certificates().certificates(CERTIFICATES);
        String algorithm = chain[0].getPublicKey().getAlgorithm();
        if (!SIGNATURES.containsKey(algorithm)) {
            throw files.certificates().invalid("has a key of type " + algorithm, CERTIFICATES, null);
        }
        PrivateKey key = key(files.key(), algorithm);
        if (!keyMatches(chain[0], key, SIGNATURES.get(algorithm))) {
            throw files.key()
                    .invalid(
                            "does not match the certificate in "
                                    + files.certificates().path(),
                            "the key of the first certificate",
                            null);
        }
        return new TlsKeyPair(chain, key, CertificateValidity.of(files.certificates(), chain));
    }

    private static PrivateKey key(PemFile file, String algorithm) throws IOException {
        Matcher block = PKCS8.matcher(new String(file.bytes(), StandardCharsets.US_ASCII));
        if (!block.find()) {
            throw file.invalid("has no such key", KEY, null);
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(block.group(1));
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.invalid("is not a key of type " + algorithm + ", as the certificate requires", KEY, e);
        }
    }

    /** Whether the key matches the certificate. While files are replaced, one can be new and the other old. */
    private static boolean keyMatches(X509Certificate certificate, PrivateKey key, String algorithm) {
        byte[] payload = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(payload);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(payload);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns the chain, leaf certificate first. */
    public X509Certificate[] chain() {
        return chain.clone();
    }

    public PrivateKey key() {
        return key;
    }

    /** The validity of the chain. */
    public CertificateValidity term() {
        return term;
    }
}
