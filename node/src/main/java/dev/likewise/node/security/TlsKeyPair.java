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
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A certificate chain and the matching private key, read from PEM files. Immutable. */
public final class TlsKeyPair {
    private static final String CERTIFICATES = "certificates in PEM, the own one first";
    private static final String KEY = "an unencrypted PKCS#8 key in PEM, as openssl pkcs8 -topk8 -nocrypt writes";
    private static final Pattern PKCS8 =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    /** Signature algorithms by the algorithm of the public key. */
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    static {
        // With TLS 1.2 a client could renegotiate again and again on one connection, for 17 ms of CPU each. Java reads
        // this
        // property once, before its first handshake as a server, and each server needs a key pair first.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    private final X509Certificate[] chain;
    private final PrivateKey key;
    private final CertificateTerm term;

    private TlsKeyPair(X509Certificate[] chain, PrivateKey key, CertificateTerm term) {
        this.chain = chain;
        this.key = key;
        this.term = term;
    }

    /**
     * Reads both files. Blocks.
     *
     * @throws IOException with a sentence that names the wrong file
     */
    public static TlsKeyPair read(TlsFiles files) throws IOException {
        X509Certificate[] chain = files.certificates().certificates(CERTIFICATES);
        String algorithm = chain[0].getPublicKey().getAlgorithm();
        if (!SIGNATURES.containsKey(algorithm)) {
            throw files.certificates().wrong("has a key of the kind " + algorithm, CERTIFICATES, null);
        }
        PrivateKey key = key(files.key(), algorithm);
        if (!belongTogether(chain[0], key, SIGNATURES.get(algorithm))) {
            throw files.key()
                    .wrong(
                            "is another key than the one certified in "
                                    + files.certificates().path(),
                            "the key of the first certificate",
                            null);
        }
        return new TlsKeyPair(chain, key, CertificateTerm.of(files.certificates(), chain));
    }

    private static PrivateKey key(PemFile file, String algorithm) throws IOException {
        Matcher block = PKCS8.matcher(new String(file.bytes(), StandardCharsets.US_ASCII));
        if (!block.find()) {
            throw file.wrong("has no such key", KEY, null);
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(block.group(1));
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.wrong("is no key of the kind " + algorithm + ", which the certificate is for", KEY, e);
        }
    }

    /** Whether the key matches the certificate. While files are replaced, one can be new and the other old. */
    private static boolean belongTogether(X509Certificate certificate, PrivateKey key, String algorithm) {
        byte[] something = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(something);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(something);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** The chain, the own certificate first. */
    public X509Certificate[] chain() {
        return chain.clone();
    }

    public PrivateKey key() {
        return key;
    }

    /** The validity of the chain. */
    public CertificateTerm term() {
        return term;
    }

    /**
     * The validity of a certificate that this node presents.
     *
     * @param file the certificate's file
     * @param from when the certificate becomes valid
     * @param until when the first certificate of the chain expires
     */
    public record CertificateTerm(PemFile file, Instant from, Instant until) {
        /** The alert LikewiseCertificateEnds uses the same two limits. */
        private static final Duration WARNING_MAX = Duration.ofDays(21);

        private static final int WARNING_SHARE = 5;

        static CertificateTerm of(PemFile file, X509Certificate[] chain) {
            return new CertificateTerm(
                    file,
                    chain[0].getNotBefore().toInstant(),
                    Stream.of(chain)
                            .map(certificate -> certificate.getNotAfter().toInstant())
                            .min(Comparator.naturalOrder())
                            .orElseThrow());
        }

        /**
         * A sentence for the operator, from three weeks before the certificate expires. A certificate that is valid for
         * less than fifteen weeks is renewed later, so its warning begins in the last fifth of its validity.
         */
        public Optional<String> warning(Instant now) {
            Duration left = Duration.between(now, until);
            Duration share = Duration.between(from, until).dividedBy(WARNING_SHARE);
            if (left.compareTo(WARNING_MAX) >= 0 || left.compareTo(share) >= 0) {
                return Optional.empty();
            }
            String when = left.isNegative()
                    ? "ended at " + until + ", and others refuse it"
                    : "ends in " + (left.toDays() == 1 ? "1 day" : left.toDays() + " days") + ", at " + until;
            return Optional.of(file.setting() + ": the certificate in " + file.path() + " " + when
                    + ": put a new one in its place; the node reads it by itself");
        }
    }
}
