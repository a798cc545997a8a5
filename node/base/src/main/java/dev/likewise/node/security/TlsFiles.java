package dev.likewise.node.security;

import dev.likewise.common.Pem;
import dev.likewise.common.ProtectedFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files of a certificate and its key.
 *
 * @param certificates the chain in PEM format, leaf certificate first
 * @param key the unencrypted private key in PEM format; may be the same file
 * @param checkMillis how often to poll for changes
 */
public record TlsFiles(PemFile certificates, PemFile key, long checkMillis) {
    public static final long CHECK_MILLIS = 10_000;

    /** GeneralName in RFC 5280: dNSName and iPAddress. */
    private static final Set<Object> HOST_NAME_TYPES = Set.of(2, 7);

    public List<Path> paths() {
        return List.of(certificates.path(), key.path());
    }

    /**
     * Returns the host at which clients can reach a region with this certificate: its only host, or else the only one
     * whose first label is the region, or else the listen address. Any other host may be one that regions share, and a
     * wildcard does not say which names exist. Blocks.
     *
     * @throws IOException if the certificate is unreadable
     */
    public Optional<String> hostOf(String region, InetAddress listening) throws IOException {
        List<String> hosts = hosts();
        List<String> regional = hosts.stream()
                .filter(host -> host.regionMatches(true, 0, region + ".", 0, region.length() + 1))
                .toList();
        List<String> local =
                hosts.stream().filter(listening.getHostAddress()::equals).toList();
        return Stream.of(hosts, regional, local)
                .filter(candidates ->
                        candidates.size() == 1 && !candidates.get(0).contains("*"))
                .map(candidates -> candidates.get(0))
                .findFirst();
    }

    private List<String> hosts() throws IOException {
        try {
            return Stream.ofNullable(certificates.certificates("PEM certificates")[0].getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> HOST_NAME_TYPES.contains(name.get(0)))
                    .map(name -> (String) name.get(1))
                    .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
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
         * @throws IOException if the file is unreadable, or every user can modify it
         */
        byte[] bytes() throws IOException {
            Optional<String> violation = ProtectedFiles.violation(path);
            if (violation.isPresent()) {
                throw new IOException(setting + ": " + path + " " + violation.get());
            }
            try {
                return Files.readAllBytes(path);
            } catch (IOException e) {
                String reason = e instanceof NoSuchFileException ? "does not exist" : "cannot be read";
                throw invalid(reason, "a PEM file readable by this process", e);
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
                List<Certificate> all = Pem.certificates(bytes());
                if (all.isEmpty()) {
                    throw invalid("has no certificate", expected, null);
                }
                return all.toArray(new X509Certificate[0]);
            } catch (GeneralSecurityException e) {
                throw invalid("cannot be parsed", expected, e);
            }
        }

        /**
         * Returns an exception that names the setting, the file, the problem and what was expected. {@code cause} may
         * be null.
         */
        public IOException invalid(String invalid, String expected, Throwable cause) {
            return new IOException(setting + ": " + path + " " + invalid + " (expected: " + expected + ")", cause);
        }
    }
}
