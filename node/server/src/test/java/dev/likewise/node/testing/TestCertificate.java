package dev.likewise.node.testing;

import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsFiles.PemFile;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;

/** A self-signed certificate for 127.0.0.1 and localhost. */
public final class TestCertificate {
    private static final long POLL_INTERVAL_MILLIS = 20;

    private final String certificate;
    private final String key;
    private final SSLContext trusting;
    private final SSLContext serving;

    private TestCertificate(X509Bundle bundle) throws GeneralSecurityException {
        certificate = bundle.getCertificatePEM();
        key = bundle.getPrivateKeyPEM();
        trusting = SSLContext.getInstance("TLS");
        trusting.init(null, bundle.toTrustManagerFactory().getTrustManagers(), null);
        serving = SSLContext.getInstance("TLS");
        serving.init(bundle.toKeyManagerFactory().getKeyManagers(), null, null);
    }

    public static TestCertificate make(Algorithm algorithm) {
        try {
            return new TestCertificate(new CertificateBuilder()
                    .algorithm(algorithm)
                    .subject("CN=likewise")
                    .addSanIpAddress("127.0.0.1")
                    .addSanDnsName("localhost")
                    .notBefore(Instant.now())
                    .notAfter(Instant.now().plus(Duration.ofDays(2)))
                    // The builder only self-signs authorities.
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the paths of the certificate and the key in a directory, with a short poll interval. */
    public static TlsFiles files(Path directory) {
        return new TlsFiles(
                new PemFile("tls-cert-file", directory.resolve("cert.pem")),
                new PemFile("tls-key-file", directory.resolve("key.pem")),
                POLL_INTERVAL_MILLIS);
    }

    /** Writes the certificate and the key to these files. */
    public TestCertificate write(TlsFiles files) {
        writeCertificate(files);
        return writeKey(files);
    }

    public TestCertificate writeCertificate(TlsFiles files) {
        return write(files.certificates().path(), certificate);
    }

    public TestCertificate writeKey(TlsFiles files) {
        return write(files.key().path(), key);
    }

    private TestCertificate write(Path file, String text) {
        try {
            Files.writeString(file, text);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String key() {
        return key;
    }

    /** Returns a context for another server with this certificate. */
    public SSLContext serving() {
        return serving;
    }

    /** Returns a context for clients that trust only this certificate. */
    public SSLContext trusting() {
        return trusting;
    }
}
