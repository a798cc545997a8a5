package dev.likewise.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.TlsServer;
import dev.likewise.cli.TlsServer.Certificate;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes with certificates from a private CA, and the errors that a command reports about a connection. */
@Slow
class TrustTest {
    @TempDir
    Path dir;

    private static int status(TlsServer server, Trust trust) throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .sslContext(trust.context())
                .build()
                .send(HttpRequest.newBuilder(server.url()).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void onlyTheAuthoritiesInTheFileAreTrusted() throws Exception {
        try (TlsServer node = new TlsServer(dir, Certificate.VALID);
                TlsServer other = new TlsServer(dir, Certificate.VALID)) {
            Path both = Files.writeString(
                    dir.resolve("both.pem"), Files.readString(other.caFile()) + Files.readString(node.caFile()));

            assertThat(status(node, Trust.in(node.caFile()))).isEqualTo(204);
            assertThat(status(node, Trust.in(both))).isEqualTo(204);
            assertThatThrownBy(() -> status(node, Trust.in(other.caFile()))).isInstanceOf(SSLHandshakeException.class);
            assertThatThrownBy(() -> status(node, Trust.DEFAULT)).isInstanceOf(SSLHandshakeException.class);
        }
    }

    @Test
    void otherServersAreAlsoTrustedWithAPublicAuthority() throws Exception {
        try (TlsServer node = new TlsServer(dir, Certificate.VALID)) {
            Trust own = Trust.in(node.caFile());

            assertThat(issuers(own.withPublicAuthorities()))
                    .containsAll(issuers(Trust.DEFAULT))
                    .containsAll(issuers(own));
            assertThat(issuers(own)).hasSize(1);
        }
    }

    private static List<X509Certificate> issuers(Trust trust) {
        return List.of(((X509TrustManager) trust.managers()[0]).getAcceptedIssuers());
    }

    @ParameterizedTest
    @CsvSource({
        "VALID, false, is not trusted): specify the certificate of its CA with --ca-file",
        "EXPIRED, true, has expired): renew the certificate",
        "FOR_ANOTHER_HOST, true, is for another host name): use a host name that the certificate lists"
    })
    void aRejectedCertificateIsReportedWithItsCause(Certificate kind, boolean trusted, String cause) throws Exception {
        try (TlsServer node = new TlsServer(dir, kind)) {
            CommandRun run = CommandRun.with(
                    trusted ? Map.of("LIKEWISE_CA_FILE", node.caFile().toString()) : Map.of(),
                    "cluster",
                    "peers",
                    "--admin",
                    node.url().toString());

            assertThat(run.err()).contains("could not reach " + node.url() + " (the other side's certificate " + cause);
        }
    }

    @Test
    void aSuggestedCommandTrustsTheAdminPort() throws Exception {
        TestAuthority authority = new TestAuthority("private");
        TestAuthority.Issued issued = authority.issueForLoopback();
        Path ca = Files.writeString(dir.resolve("ca"), authority.certificate());
        Files.writeString(dir.resolve("cert"), issued.certificate());
        Files.writeString(dir.resolve("key"), issued.key());
        try (TestCluster cluster = new TestCluster(dir)) {
            Path tls = Files.writeString(
                    dir.resolve("tls"),
                    "admin-tls-cert-file=" + dir.resolve("cert") + "\nadmin-tls-key-file=" + dir.resolve("key"));
            Node joining = cluster.start(
                    cluster.config("us").with("peer", "127.0.0.1:1").with("config", tls.toString()));
            String admin = "https://127.0.0.1:" + joining.adminAddress().getPort();

            String advice = CommandRun.of("status", "--admin", admin, "--ca-file", ca.toString()).lines().stream()
                    .filter(line -> line.contains("cluster peers --admin"))
                    .findFirst()
                    .orElseThrow();
            CommandRun run = CommandRun.of(
                    advice.substring(advice.indexOf("cluster peers")).split(" "));

            assertThat(run.out()).as(run.toString()).contains("127.0.0.1:1");
            assertThat(joining.view().health().issues().stream().flatMap(issue -> issue.steps().stream()))
                    .as("the commands for a shell that has LIKEWISE_CA_FILE")
                    .anyMatch(step -> step.command().equals("likewise cluster peers --admin " + admin));
        }
    }

    @Test
    void aHandshakeThatTimesOutIsNotBlamedOnTheCertificate() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CommandRun run = CommandRun.of(
                    "cluster", "peers", "--admin", "https://127.0.0.1:" + silent.getLocalPort(), "--timeout", "100ms");

            assertThat(run.err()).contains("(timed out): check the address").doesNotContain("certificate");
        }
    }

    @Test
    void aPortWithoutTlsIsReportedAsSuch() throws IOException {
        try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(
                    () -> CommandRun.of("cluster", "peers", "--admin", "https://127.0.0.1:" + plain.getLocalPort()));
            try (Socket socket = plain.accept()) {
                socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8));

                assertThat(run.join().err()).contains("(the other side does not speak TLS)");
            }
        }
    }

    @Test
    void aFileWithoutCertificatesIsRejected() throws Exception {
        assertThatThrownBy(() -> Trust.in(Files.writeString(dir.resolve("empty"), "")))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> Trust.in(Files.writeString(dir.resolve("text"), "no certificate\n")))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> Trust.in(dir.resolve("missing"))).isInstanceOf(NoSuchFileException.class);
    }
}
