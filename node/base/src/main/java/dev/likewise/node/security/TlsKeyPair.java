package dev.likewise.node.security;

import dev.likewise.common.Pem;
import dev.likewise.common.ShellWords;
import dev.likewise.node.security.TlsFiles.PemFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/** A certificate chain and the matching private key, read from PEM files. Immutable. */
public final class TlsKeyPair {
    private static final String CERTIFICATES = "PEM certificates, leaf certificate first";
    private static final String KEY = "an unencrypted key in PEM, as PKCS#8, PKCS#1 or SEC1";
    private static final String PKCS8 = "PRIVATE KEY";
    private static final int DER_INTEGER = 0x02;
    private static final int DER_OCTET_STRING = 0x04;
    private static final int DER_SEQUENCE = 0x30;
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
        PrivateKey key = key(files.key(), chain[0].getPublicKey());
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

    private static PrivateKey key(PemFile file, PublicKey certified) throws IOException {
        Pem block = Pem.blocks(file.bytes(), PKCS8).stream()
                .findFirst()
                .orElseThrow(() -> file.invalid("has no such key", KEY, null));
        if (block.isEncrypted()) {
            throw file.invalid(
                    "is encrypted: use the copy that this command writes: openssl pkey -in "
                            + ShellWords.quoted(file.path()) + " -out " + ShellWords.quoted(file.path() + ".plain"),
                    KEY,
                    null);
        }
        String algorithm = certified.getAlgorithm();
        try {
            byte[] encoded = block.label().equals(PKCS8) ? block.decode() : toPkcs8(block.decode(), certified);
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.invalid("is not a key of type " + algorithm + ", as the certificate requires", KEY, e);
        }
    }

    /**
     * Java reads only PKCS#8 (RFC 5208), which is a PKCS#1 or SEC1 key after a version and an algorithm identifier.
     * The encoding of the public key begins with the same identifier.
     */
    private static byte[] toPkcs8(byte[] key, PublicKey certified) {
        byte[] info = certified.getEncoded();
        // A length byte with the high bit set counts the bytes of the length. The identifier is too short for that.
        int start = info[1] < 0 ? 2 + (info[1] & 0x7f) : 2;
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
        return der(DER_SEQUENCE, der(DER_INTEGER, new byte[] {0}), algorithm, der(DER_OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : length < 0x100 ? 1 : 2;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        out.write(lengthBytes == 0 ? length : 0x80 | lengthBytes);
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >> (Byte.SIZE * i));
        }
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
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
