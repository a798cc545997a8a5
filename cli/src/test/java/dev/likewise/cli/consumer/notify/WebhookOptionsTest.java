package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.TlsServer;
import dev.likewise.cli.TlsServer.Certificate;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Receivers that need credentials, headers, a proxy or a private CA, and receivers that are slow. */
@Slow
class WebhookOptionsTest {
    /** {@code ann:s3cret}. */
    private static final String BASIC = "Basic YW5uOnMzY3JldA==";

    @TempDir
    Path dir;

    private final Reports reports = new Reports();
    private final FakeNode server = new FakeNode("us").responding(request -> Reply.json("{}"));
    private Trust trust = Trust.DEFAULT;
    private Map<String, String> environment = Map.of();

    @AfterEach
    void stop() {
        server.close();
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(dir, "option", ""), text).toString();
    }

    /** Makes one attempt, and returns why it failed. */
    private Optional<String> attempt(Object url, String... options) throws IOException {
        List<String> line =
                new ArrayList<>(List.of("--webhook", url.toString(), "--secret-file", file(Receiver.SECRET)));
        line.addAll(List.of(options));
        reports.failures.clear();
        reports.delivered.clear();
        try (Webhook webhook = CommandLine.populateCommand(new WebhookOptions(), line.toArray(String[]::new))
                .open(trust, environment, InstantSource.system(), Duration.ofMinutes(1))) {
            webhook.send(Reports.delivery(1), reports);
            await().atMost(Reports.TIMEOUT).until(() -> reports.delivered.size() + reports.failures.size() > 0);
        }
        return reports.failures.stream().findFirst();
    }

    @Test
    void credentialsAndHeadersComeFromAFile() throws IOException {
        assertThat(attempt(
                        server.url(),
                        "--webhook-headers-file",
                        file("Authorization: " + BASIC + "\nX-Api-Key: a:b\r\n\r\nUser-Agent: ours\r\n")))
                .isEmpty();

        assertThat(server.onlyRequest().headers())
                .containsEntry("Authorization", List.of(BASIC))
                .containsEntry("X-api-key", List.of("a:b"))
                .containsEntry("User-agent", List.of("ours"));
    }

    @Test
    void credentialsInTheUrlAreRejectedAndNotShown() {
        assertThatThrownBy(() -> attempt(server.url().replace("//", "//ann:s3cret@")))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("--webhook-headers-file")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void anAtSignInTheQueryIsNotACredential() throws IOException {
        assertThat(attempt(server.url() + "/hook?to=a@b")).isEmpty();

        assertThat(server.onlyRequest().query()).isEqualTo("to=a@b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3cret", "Host: s3cret", "Webhook-Id: s3cret", "X-Key: s3cret\u0001"})
    void anUnusableHeaderIsRejectedAndNotShown(String header) {
        assertThatThrownBy(() -> attempt("http://127.0.0.1:1", "--webhook-headers-file", file(header)))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("invalid header")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void theProxyOfTheEnvironmentIsUsedWithItsCredentials() throws IOException {
        environment = Map.of("HTTP_PROXY", server.url().replace("//", "//ann:s3cret@"));

        assertThat(attempt("http://app.invalid/hook")).isEmpty();

        assertThat(server.onlyRequest().header("Host")).isEqualTo("app.invalid");
        assertThat(server.onlyRequest().header("Proxy-authorization")).isEqualTo(BASIC);
    }

    @ParameterizedTest
    @CsvSource({"403, the proxy rejected the tunnel with status 403", "407, put the proxy's user and password"})
    void aProxyThatRejectsIsNamed(int status, String cause) throws IOException {
        try (ServerSocket proxy = respondOnce("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n")) {
            environment = Map.of("HTTPS_PROXY", "127.0.0.1:" + proxy.getLocalPort());

            assertThat(attempt("https://app.invalid/hook").orElseThrow())
                    .contains("the proxy 127.0.0.1:" + proxy.getLocalPort(), cause);
        }
    }

    @Test
    void theStatusLineDecidesEvenIfTheBodyNeverArrives() throws IOException {
        try (ServerSocket slow = respondOnce("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n")) {
            assertThat(attempt("http://127.0.0.1:" + slow.getLocalPort())).isEmpty();
        }
    }

    /** Sends a response to the first request, and keeps the connection open until the client closes it. */
    private static ServerSocket respondOnce(String response) throws IOException {
        ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(() -> {
            try (Socket socket = listener.accept()) {
                if (socket.getInputStream().read() >= 0) {
                    socket.getOutputStream().write(response.getBytes(UTF_8));
                }
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
                // The client or the test has ended.
            }
        });
        thread.setDaemon(true);
        thread.start();
        return listener;
    }

    @Test
    void theCaFileIsUsedAndAFailureNamesItsCause() throws Exception {
        try (TlsServer receiver = new TlsServer(dir, Certificate.VALID)) {
            assertThat(attempt(receiver.url()).orElseThrow()).contains("is not trusted", "--ca-file");
            trust = Trust.in(receiver.caFile());
            assertThat(attempt(receiver.url())).isEmpty();
        }
        assertThat(attempt("http://127.0.0.1:" + FreePorts.next()).orElseThrow())
                .contains("(connection refused)");
        server.respondOnceWith(Reply.problem(403, "no"));
        assertThat(attempt(server.url()).orElseThrow()).contains("status 403: check the credentials");
    }
}
