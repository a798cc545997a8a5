package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.node.work.Supervisor;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a gateway reports when it cannot establish a link. */
@Slow
class LinkErrorsTest {
    @TempDir
    Path dir;

    private static GatewayConfig config(String url) {
        return GatewayConfig.of("us").with("cell-url", "a=" + url).with("link-timeout", "10min");
    }

    private static void awaitReason(Cells cells, String url, String reason) {
        await().untilAsserted(() -> {
            cells.mapTracker().tick();
            assertThat(cells.links().issue(url).orElse("")).startsWith(reason).doesNotContain("cell-ca-file");
        });
    }

    @Test
    void resetAndTlsTimeoutAreNamed() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String url = "https://127.0.0.1:" + server.getLocalPort();
            try (Cells cells = new Cells(config(url), ApiSettings.DEFAULT, 1, (link, push) -> {}, new Supervisor())) {
                cells.mapTracker().tick();
                try (Socket first = server.accept()) {
                    assertThat(first.getInputStream().read()).isPositive();
                    first.setSoLinger(true, 0);
                }

                awaitReason(cells, url, "connection reset");
            }
            try (Cells cells = new Cells(
                    config(url).with("link-timeout", "1100ms"),
                    ApiSettings.DEFAULT,
                    1,
                    (link, push) -> {},
                    new Supervisor())) {
                awaitReason(cells, url, "the TLS handshake timed out after 1100 ms");
            }
        }
    }

    @Test
    void connectionInItsTlsHandshakeIsClosedAtShutdown() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String url = "https://127.0.0.1:" + server.getLocalPort();
            Cells cells = new Cells(config(url), ApiSettings.DEFAULT, 1, (link, push) -> {}, new Supervisor());
            cells.mapTracker().tick();
            try (Socket silent = server.accept()) {
                silent.setSoTimeout((int) Waits.TIMEOUT.toMillis());
                assertThat(silent.getInputStream().read()).isPositive();

                cells.close();

                assertThatNoException().isThrownBy(silent.getInputStream()::readAllBytes);
            }
        }
    }

    @Test
    void expiredCertificateIsNamed() throws IOException {
        TestAuthority authority = new TestAuthority("authority");
        TestAuthority.Issued expired = authority.issueExpired();
        Path ca = Files.writeString(dir.resolve("ca"), authority.certificate());
        Path tls = Files.writeString(
                dir.resolve("tls"),
                "admin-tls-cert-file=" + Files.writeString(dir.resolve("cert"), expired.certificate())
                        + "\nadmin-tls-key-file=" + Files.writeString(dir.resolve("key"), expired.key()));
        try (TestCluster cluster = new TestCluster(dir.resolve("data"))) {
            Node node = cluster.bootstrap(cluster.config("us").with("config", tls.toString()));
            String url = "https://127.0.0.1:" + node.adminAddress().getPort();
            try (Cells cells = new Cells(
                    config(url).with("cell-ca-file", ca.toString()),
                    ApiSettings.DEFAULT,
                    1,
                    (link, push) -> {},
                    new Supervisor())) {
                awaitReason(cells, url, "the other side's certificate has expired");
            }
        }
    }
}
