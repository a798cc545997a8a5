package dev.likewise.node.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/**
 * The files of a certificate and its key.
 *
 * @param certificates the chain in PEM, the own certificate first
 * @param key the private key in PEM: PKCS#8, not encrypted
 * @param checkMillis how often to look for changes
 */
public record TlsFiles(PemFile certificates, PemFile key, long checkMillis) {
    public static final long CHECK_MILLIS = 10_000;

    public List<Path> paths() {
        return List.of(certificates.path(), key.path());
    }

    /**
     * A PEM file that a setting names.
     *
     * @param setting the setting's name, for error messages
     * @param path where the file is
     */
    public record PemFile(String setting, Path path) {
        /**
         * The file's bytes. Blocks.
         *
         * @throws IOException if the file is unreadable
         */
        byte[] bytes() throws IOException {
            try {
                return Files.readAllBytes(path);
            } catch (IOException e) {
                String why = e instanceof NoSuchFileException ? "is not there" : "cannot be read";
                throw wrong(why, "a file in PEM that this process may read", e);
            }
        }

        /**
         * All certificates in the file, at least one. Blocks.
         *
         * @param expected what the file should hold, for the error message
         * @throws IOException if the file has no certificate or an unreadable one
         */
        public X509Certificate[] certificates(String expected) throws IOException {
            try {
                Collection<? extends Certificate> all =
                        CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(bytes()));
                if (all.isEmpty()) {
                    throw wrong("has no certificate", expected, null);
                }
                return all.toArray(new X509Certificate[0]);
            } catch (GeneralSecurityException e) {
                throw wrong("cannot be understood", expected, e);
            }
        }

        /**
         * An exception with one sentence: the setting, the file, the fault and what was expected. {@code cause} may be
         * null.
         */
        public IOException wrong(String wrong, String expected, Throwable cause) {
            return new IOException(setting + ": " + path + " " + wrong + " (expected: " + expected + ")", cause);
        }
    }
}
