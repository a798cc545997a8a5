package dev.likewise.cli;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;

/** An HTTPS server on loopback with a certificate from a private CA of its own. */
public final class TlsServer implements AutoCloseable {
    /** What the server presents. */
    public enum Certificate {
        VALID,
        EXPIRED,
        FOR_ANOTHER_HOST
    }

    private final HttpsServer server;
    private final Path caFile;

    /** @param dir receives the certificate of the CA */
    public TlsServer(Path dir, Certificate kind, HttpHandler handler) throws Exception {
        Instant now = Instant.now();
        CertificateBuilder valid = new CertificateBuilder()
                .notBefore(now.minus(Duration.ofDays(2)))
                .notAfter(now.plus(Duration.ofDays(2)));
        caFile = Files.createTempFile(dir, "ca", ".pem");
        X509Bundle authority = valid.copy()
                .subject("CN=" + caFile.getFileName())
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(caFile, authority.getCertificatePEM());
        X509Bundle own = valid.copy()
                .subject("CN=server")
                .notAfter(now.plus(Duration.ofDays(kind == Certificate.EXPIRED ? -1 : 1)))
                .addSanIpAddress(kind == Certificate.FOR_ANOTHER_HOST ? "127.0.0.9" : "127.0.0.1")
                .buildIssuedBy(authority);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.toKeyManagerFactory().getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/", handler);
        server.start();
    }

    /** Responds to every request with 204. */
    public TlsServer(Path dir, Certificate kind) throws Exception {
        this(dir, kind, exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(204, -1);
            }
        });
    }

    public URI url() {
        return URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    }

    public Path caFile() {
        return caFile;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
