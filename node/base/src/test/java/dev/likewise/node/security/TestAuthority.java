package dev.likewise.node.security;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;

/** A certificate authority for the links between nodes. */
public final class TestAuthority {
    private final X509Bundle root;

    /** A certificate and its private key, both in PEM format. */
    public record Issued(String certificate, String key) {}

    public TestAuthority(String name) {
        try {
            root = valid(0, 2)
                    .subject("CN=" + name)
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** The authority's own certificate, in PEM format. */
    public String certificate() {
        return root.getCertificatePEM();
    }

    /** Issues a certificate that is valid for two days, with these subject alternative names. */
    public Issued issue(String... uris) {
        return issue(valid(0, 2), uris);
    }

    /** As {@link #issue}, but the certificate is on the last of its ten days. */
    public Issued issueEnding(String... uris) {
        return issue(valid(9, 1), uris);
    }

    /** As {@link #issue}, also for 127.0.0.1, but the certificate expired yesterday. */
    public Issued issueExpired(String... uris) {
        return issue(valid(2, -1).addSanIpAddress("127.0.0.1"), uris);
    }

    /** Issues a server certificate for 127.0.0.1. */
    public Issued issueForLoopback() {
        return issue(valid(0, 2).addSanIpAddress("127.0.0.1"));
    }

    /** Issues a server certificate for these host names and IPv4 addresses. The builder's own methods reject wildcards. */
    public Issued issueForHosts(String... hosts) throws IOException {
        GeneralName[] names = Stream.of(hosts)
                .map(host ->
                        new GeneralName(host.matches("[0-9.]+") ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new);
        return issue(valid(0, 2)
                .addExtensionOctetString(
                        Extension.subjectAlternativeName.getId(), false, new GeneralNames(names).getEncoded()));
    }

    private Issued issue(CertificateBuilder builder, String... uris) {
        for (String uri : uris) {
            builder.addSanUriName(URI.create(uri));
        }
        try {
            X509Bundle issued = builder.subject("CN=node").buildIssuedBy(root);
            return new Issued(issued.getCertificatePEM(), issued.getPrivateKeyPEM());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static CertificateBuilder valid(int daysAgo, int daysLeft) {
        Instant now = Instant.now();
        return new CertificateBuilder()
                .notBefore(now.minus(Duration.ofDays(daysAgo)))
                .notAfter(now.plus(Duration.ofDays(daysLeft)));
    }

    /** Writes a string to a file, and returns the file. */
    public static Path write(Path file, String text) {
        try {
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
