package dev.likewise.node.http.server;

import static dev.likewise.node.testing.TestSettings.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RecordingSocket;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestCertificate;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.node.work.Supervisor;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
public class TlsTest {
    private static final int ALERT = 21;

    /** BoringSSL serves the other keys, and the JDK this one. */
    private static final Algorithm SERVED_BY_JDK = Algorithm.ed25519;

    private static TestCertificate second;

    @TempDir
    Path directory;

    private TestCertificate first = TestCertificate.make(Algorithm.ecp256);
    private TlsFiles files;
    private RunningNode running;

    @BeforeAll
    static void make() {
        second = TestCertificate.make(Algorithm.rsa2048);
    }

    @BeforeEach
    void start() {
        files = TestCertificate.files(directory);
        first.write(files);
        running = new RunningNode(TestSettings.withTls(files, TestSettings.TIMEOUTS));
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private SSLSocket connect(InetSocketAddress address, SSLContext trusting, List<String> versions, String... alpn)
            throws IOException {
        SSLSocket socket =
                (SSLSocket) trusting.getSocketFactory().createSocket(address.getAddress(), address.getPort());
        socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(alpn);
        parameters.setProtocols(versions.toArray(new String[0]));
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private SSLSocket connect(String... alpn) throws IOException {
        return connect(running.http.httpAddress(), first.trusting(), List.of("TLSv1.3", "TLSv1.2"), alpn);
    }

    private void restartWith(Algorithm algorithm) {
        first = TestCertificate.make(algorithm).write(files);
        restart(TestSettings.TIMEOUTS);
    }

    private void restart(Timeouts timeouts) {
        running.close();
        running = new RunningNode(TestSettings.withTls(files, timeouts));
    }

    private HttpResponse<String> get(HttpClient.Version version, InetSocketAddress address, String path)
            throws IOException, InterruptedException {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(first.trusting())
                .version(version)
                .build();
        URI uri = URI.create("https://127.0.0.1:" + address.getPort() + path);
        return client.send(
                HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void alpnNegotiatesAVersionOnBothPorts(HttpClient.Version version) throws Exception {
        HttpResponse<String> description = get(version, running.http.httpAddress(), "/openapi.yaml");
        assertThat(description.version()).isEqualTo(version);
        assertThat(description.statusCode()).isEqualTo(200);
        assertThat(description.body()).contains("openapi: 3.1");

        HttpResponse<String> health = get(version, running.http.adminAddress(), "/healthz");
        assertThat(health.version()).isEqualTo(version);
        assertThat(health.statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void bothTlsVersionsAreSupported(String version) throws IOException {
        InetSocketAddress address = running.http.httpAddress();
        try (SSLSocket socket = connect(address, first.trusting(), List.of(version), "h2")) {
            assertThat(socket.getSession().getProtocol()).isEqualTo(version);
            Http2Client client = Http2Client.over(socket);
            assertThat(client.response(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
        }
        assertThatThrownBy(() -> connect(address, first.trusting(), List.of("TLSv1.1"), "h2"))
                .isInstanceOf(SSLHandshakeException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"rsa2048", "ecp256", "ecp384", "ed25519"})
    void everyKindOfKeyIsSupported(Algorithm algorithm) throws Exception {
        restartWith(algorithm);

        assertThat(get(HttpClient.Version.HTTP_2, running.http.httpAddress(), "/v1/ping")
                        .statusCode())
                .isEqualTo(204);
    }

    /** The alert also shows which provider is in use. */
    @ParameterizedTest
    @CsvSource({"ecp256, no_renegotiation", "ed25519, handshake_failure"})
    @EnabledOnOs(OS.LINUX)
    void renegotiationClosesTheConnection(Algorithm algorithm, String alert) throws IOException {
        restartWith(algorithm);
        for (InetSocketAddress address : List.of(running.http.httpAddress(), running.http.adminAddress())) {
            try (SSLSocket socket = connect(address, first.trusting(), List.of("TLSv1.2"), "http/1.1")) {
                socket.startHandshake();

                assertThatThrownBy(() -> socket.getInputStream().read())
                        .isInstanceOf(SSLHandshakeException.class)
                        .hasMessageContaining(alert);
            }
        }
    }

    @Test
    void clientWithoutAlpnGetsHttp1() throws IOException {
        try (RawClient client = RawClient.over(connect())) {
            assertThat(client.request("GET", "/v1/ping").response().status()).isEqualTo(204);
        }
        try (SSLSocket socket = connect("http/1.1")) {
            assertThat(socket.getApplicationProtocol()).isEqualTo("http/1.1");
        }
    }

    @Test
    void negotiatedProtocolIsEnforced() throws IOException {
        try (RawClient client = RawClient.over(connect("h2"))) {
            client.request("GET", "/v1/ping");
            // The server sends SETTINGS and GOAWAY, but no response.
            assertThat(client.rest()).doesNotContain("HTTP/1.1 204");
        }
    }

    @Test
    void lastResponseIsCompleteBeforeTheClose() throws IOException {
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            try (RawClient client =
                    RawClient.over(connect(running.http.httpAddress(), first.trusting(), List.of(version)))) {
                RawClient.ReceivedResponse response = client.request("GET", "/openapi.yaml", "Connection: close")
                        .response();
                assertThat(response.closes()).isTrue();
                assertThat(response.body()).contains("openapi: 3.1");
                // This would throw if the connection had ended without close_notify.
                assertThat(client.rest()).isEmpty();
            }
        }
    }

    @Test
    void serverSendsCloseNotify() throws IOException {
        try (RecordingSocket line = new RecordingSocket(running.http.httpAddress());
                RawClient client = RawClient.over(over(line, "TLSv1.2"))) {
            client.request("GET", "/v1/ping", "Connection: close").response();
            client.rest();
            assertThat(line.lastRecordType()).isEqualTo(ALERT);
        }
    }

    /** Layers TLS over a connection that stays open after close_notify. */
    private SSLSocket over(RecordingSocket line, String version) throws IOException {
        SSLSocket socket =
                (SSLSocket) first.trusting().getSocketFactory().createSocket(line, "127.0.0.1", line.getPort(), false);
        socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        socket.setEnabledProtocols(new String[] {version});
        socket.startHandshake();
        return socket;
    }

    /** Netty's BoringSSL engine closes both directions after a close_notify, as TLS 1.2 requires (ADR 0040). */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void halfClosedClientGetsAllResponses(boolean withCloseNotify) throws Exception {
        if (withCloseNotify) {
            restartWith(SERVED_BY_JDK);
        }
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        running.node.deliverBy(
                (pending, completion) -> waiting.add(() -> pending.executor().execute(completion)));
        try (RecordingSocket line = new RecordingSocket(running.http.httpAddress());
                RawClient client = RawClient.over(over(line, "TLSv1.3"))) {
            client.request("POST", "/v1/posts/a/likes?user=u");
            if (withCloseNotify) {
                client.endOutput();
            } else {
                line.shutdownOutput();
            }
            waiting.take().run();
            assertThat(client.response().status()).isEqualTo(201);
            assertThat(client.rest()).isEmpty();
        }
    }

    @Test
    void plaintextRequestGetsAnErrorAndIsClosed() {
        try (RawClient client = running.raw()) {
            RawClient.ReceivedResponse response =
                    client.request("GET", "/v1/ping").response();
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.closes()).isTrue();
            assertThat(response.body()).contains("https");
            assertThat(client.rest()).isEmpty();
        }
        try (RawClient client = running.raw()) {
            assertThat(client.send(Http2Client.PREFACE).response().status()).isEqualTo(400);
        }
    }

    @Test
    void abandonedHandshakesLogNoWarning() throws Exception {
        InetSocketAddress address = running.http.httpAddress();
        try (CapturedLog log = new CapturedLog()) {
            for (int i = 0; i < 6; i++) {
                try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
                    socket.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
                    socket.shutdownOutput();
                    socket.getInputStream().readAllBytes();
                }
            }
            assertThat(get(HttpClient.Version.HTTP_1_1, address, "/v1/ping").statusCode())
                    .isLessThan(300);
            assertThat(log.lines()).noneMatch(line -> line.contains("handshake failed"));
        }
    }

    /** The timeout exceeds Netty's default of 10 s, so the elapsed time shows which of the two has applied. */
    @Test
    void stalledHandshakeIsClosed() {
        restart(new Timeouts(LONG, 11_000, LONG, 200));
        long start = System.nanoTime();
        try (RawClient client = running.raw()) {
            // The header of a TLS record of 512 bytes.
            client.send(new byte[] {22, 3, 1, 2, 0, 1});
            assertThat(client.rest()).isEmpty();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(11));
        }
    }

    @Test
    void silentConnectionIsClosed() throws IOException {
        restart(new Timeouts(200, LONG, LONG, 200));
        try (RawClient client = running.raw();
                RawClient half = running.raw().send(new byte[] {22, 3});
                RawClient shaken = RawClient.over(connect())) {
            running.startTimers();
            assertThat(client.rest()).isEmpty();
            assertThat(half.rest()).isEmpty();
            assertThat(shaken.rest()).isEmpty();
        }
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() throws IOException {
        restart(new Timeouts(LONG, LONG, 200, 200));
        try (SSLSocket socket = connect("h2")) {
            Http2Client client = Http2Client.over(socket).withWindow(0);
            client.request("GET", "/v1/regions");
            running.startTimers();
            client.untilEnd();
        }
    }

    @Test
    void openConnectionsCloseOnShutdown() throws Exception {
        try (RawClient silent = running.raw();
                SSLSocket socket = connect("h2");
                RawClient idle = RawClient.over(connect())) {
            Http2Client client = Http2Client.over(socket);
            assertThat(client.response(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
            CompletableFuture<Boolean> drained = CompletableFuture.supplyAsync(running::drain);
            assertThat(client.untilEnd()).isNotNull();
            client.reset();
            assertThat(silent.rest()).isEmpty();
            idle.rest();
            idle.reset();
            assertThat(drained.get()).isTrue();
        }
    }

    @Test
    void newCertificateIsUsedOnceBothFilesAreUpdated() throws Exception {
        try (SSLSocket before = connect("h2")) {
            Http2Client client = Http2Client.over(before);
            second.writeCertificate(files);
            // The old key does not match the new certificate, so the old certificate stays in use until the key
            // follows.
            assertThat(connect("h2").isConnected()).isTrue();
            second.writeKey(files);
            await().until(() -> isTrusted(second));
            assertThat(isTrusted(first)).isFalse();
            // Existing connections stay open.
            assertThat(client.response(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
        }
    }

    @Test
    void unreadableCertificateKeepsTheOldOneInUse() throws Exception {
        Files.writeString(files.certificates().path(), "-----BEGIN CERTIFICATE-----\nnonsense");
        Files.delete(files.key().path());
        assertThat(isTrusted(first)).isTrue();
        second.write(files);
        await().until(() -> isTrusted(second));
        Files.delete(files.certificates().path());
        first.writeKey(files);
        assertThat(isTrusted(second)).isTrue();
        first.writeCertificate(files);
        await().until(() -> isTrusted(first));
    }

    /**
     * When the first of several ports has reloaded the files, others are still doing so. The leak check after each test
     * detects a context that was not released.
     */
    @Test
    void closeDuringAReloadReleasesTheNewCertificate(@TempDir Path other) throws IOException {
        TlsFiles paths = TestCertificate.files(other);
        TlsFiles polled = new TlsFiles(paths.certificates(), paths.key(), 1);
        ConditionFactory promptly = await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1));
        for (int attempt = 0; attempt < 10; attempt++) {
            first.write(polled);
            List<Tls> ports = new ArrayList<>();
            while (ports.size() < 8) {
                ports.add(Tls.open(polled, new Supervisor()));
            }
            Files.delete(polled.key().path());
            promptly.until(() -> ports.stream().allMatch(port -> port.issue().isPresent()));

            second.write(polled);
            promptly.until(() -> ports.stream().anyMatch(port -> port.issue().isEmpty()));
            ports.forEach(Tls::close);
        }
    }

    private boolean isTrusted(TestCertificate certificate) throws IOException {
        InetSocketAddress address = running.http.httpAddress();
        try (SSLSocket socket = connect(address, certificate.trusting(), List.of("TLSv1.3"))) {
            return socket.getSession().isValid();
        } catch (SSLHandshakeException e) {
            return false;
        }
    }

    @Test
    void unusableFilesAreReportedWithTheirSetting() throws IOException {
        assertOpenFails(
                "tls-key-file: ",
                "does not match the certificate",
                () -> TestCertificate.make(Algorithm.ecp256).writeKey(files));
        assertOpenFails("tls-key-file: ", "not a key of type EC", () -> second.writeKey(files));
        assertOpenFails(
                "tls-key-file: ",
                "has no such key",
                () -> Files.writeString(files.key().path(), "hello"));
        assertOpenFails(
                "tls-key-file: ",
                "PKCS#8",
                () -> Files.writeString(
                        files.key().path(), first.key().replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY")));
        assertOpenFails(
                "tls-key-file: ",
                "not a key of type EC",
                () -> Files.writeString(
                        files.key().path(), "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"));
        assertOpenFails(
                "tls-key-file: ",
                "does not exist",
                () -> Files.delete(files.key().path()));
        first.writeKey(files);
        assertOpenFails(
                "tls-cert-file: ",
                "has no certificate",
                () -> Files.writeString(files.certificates().path(), ""));
        assertOpenFails(
                "tls-cert-file: ",
                "cannot be parsed",
                () -> Files.writeString(
                        files.certificates().path(), "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"));
        assertOpenFails("tls-cert-file: ", "cannot be read", () -> {
            Files.delete(files.certificates().path());
            Files.createDirectory(files.certificates().path());
        });
    }

    private interface Change {
        void make() throws IOException;
    }

    private void assertOpenFails(String setting, String reason, Change change) throws IOException {
        change.make();
        assertThatThrownBy(() -> Tls.open(files, new Supervisor()))
                .hasMessageStartingWith(setting + directory)
                .hasMessageContaining(reason)
                .hasMessageContaining("(expected: ")
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(UncheckedIOException.class);
    }
}
