package dev.likewise.common;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One block of a PEM file (RFC 7468).
 *
 * @param label as in {@code EC PRIVATE KEY}
 * @param body what is between the two boundaries
 * @param complete false if the file ends inside the block
 */
public record Pem(String label, String body, boolean complete) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)(-----END \\1-----|\\z)", Pattern.DOTALL);

    /** Returns the blocks whose labels end with a suffix. Other blocks, and text around them, are skipped. */
    public static List<Pem> blocks(byte[] file, String suffix) {
        return BLOCK.matcher(new String(file, StandardCharsets.ISO_8859_1))
                .results()
                .map(block ->
                        new Pem(block.group(1), block.group(2), !block.group(3).isEmpty()))
                .filter(block -> block.label.endsWith(suffix))
                .toList();
    }

    /**
     * Returns the distinct certificates of a file in their order. The file may also hold a key, or be in DER or PKCS#7.
     *
     * @throws CertificateException if one of them is damaged, or the file has only other content
     */
    public static List<Certificate> certificates(byte[] file) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Pem> blocks = blocks(file, "CERTIFICATE");
        if (blocks.isEmpty()) {
            return List.copyOf(factory.generateCertificates(new ByteArrayInputStream(file)));
        }
        Set<Certificate> found = new LinkedHashSet<>();
        for (Pem block : blocks) {
            try {
                found.add(factory.generateCertificate(new ByteArrayInputStream(block.decode())));
            } catch (IllegalArgumentException e) {
                throw new CertificateException(e);
            }
        }
        return List.copyOf(found);
    }

    /** Returns the text of a block. */
    public static String encode(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label
                + "-----\n";
    }

    /** Whether this is a key with a passphrase, in PKCS#8 or in OpenSSL's traditional format. */
    public boolean isEncrypted() {
        return label.startsWith("ENCRYPTED") || body.contains("Proc-Type: 4,ENCRYPTED");
    }

    /** @throws IllegalArgumentException if the block is truncated, or not in Base64 */
    public byte[] decode() {
        if (!complete) {
            throw new IllegalArgumentException("the END line is missing");
        }
        return Base64.getMimeDecoder().decode(body);
    }
}
