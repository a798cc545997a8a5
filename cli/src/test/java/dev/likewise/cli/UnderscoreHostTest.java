package dev.likewise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.common.ConnectionFailure;
import dev.likewise.node.Node;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.JavaProcess;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A host name such as {@code shop_web} either works, or the error names the underscore and the remedy. */
class UnderscoreHostTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --url | count p --url https://shop_web
            --admin | cells list --admin https://shop_web:7080
            --webhook | notify --data DIR --secret-file none --webhook http://ann:hunter2@shop_web/hook
            --s3-endpoint | archive --to s3://cold --s3-endpoint http://shop_web:9000
            HTTPS_PROXY | archive --to s3://cold
            HTTPS_PROXY | notify --data DIR --secret-file none --webhook https://shop.invalid
            filter-url | gateway --print-config --region us --cell-url a=http://a --filter-url http://shop_web/check
            cell-url | gateway --print-config --region us --cell-url a=https://shop_web:7080
            """)
    void unusableHostIsRejectedWithARemedy(String source, String command) {
        CommandRun run = CommandRun.withNodes(
                Map.of("HTTPS_PROXY", "http://ann:hunter2@shop_proxy:3128"),
                command.replace("DIR", dir.toString()).split(" "));

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(source + ": ", "underscore", "alias").doesNotContain("hunter2");
    }

    @Slow
    @Test
    void failedTlsHandshakeNamesTheUnderscore() throws Exception {
        try (TlsServer server = new TlsServer(dir, TlsServer.Certificate.VALID);
                Socket plain = new Socket(server.url().getHost(), server.url().getPort());
                SSLSocket socket = (SSLSocket) Trust.in(server.caFile())
                        .context()
                        .getSocketFactory()
                        .createSocket(plain, "shop_web", plain.getPort(), true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);

            assertThat(ConnectionFailure.of(catchThrowable(socket::startHandshake))
                            .describe("a broker"))
                    .contains("underscore", "alias");
        }
    }

    @Slow
    @Test
    void likeTravelsThroughAGatewayAndAPeerLink() throws IOException {
        Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost shop_web\n");
        String admin = "shop_web:" + FreePorts.next();
        String gossip = "shop_web:" + FreePorts.next();
        int gatewayPort = FreePorts.next();
        int peerPort = FreePorts.next();
        String node = "node --cluster c --name n --cell a --data DIR ";
        Node.initialize(NodeConfig.of("c", "us", "n", dir.resolve("us")));
        try (JavaProcess us =
                        start("us", node + "--region us --http shop_web:0 --admin " + admin + " --gossip " + gossip);
                JavaProcess eu = start(
                        "eu",
                        node + "--region eu --admin shop_web:0 --gossip shop_web:0 --http shop_web:" + peerPort
                                + " --peer " + gossip);
                JavaProcess gateway = start(
                        "gateway",
                        "gateway --region us --admin shop_web:0 --http shop_web:" + gatewayPort
                                + " --cell-url a=http://" + admin)) {
            await().untilAsserted(() ->
                    assertThat(count(gatewayPort)).as(us.log() + gateway.log()).isZero());
            try (JavaProcess like = start("like", "like p --user ann --url http://shop_web:" + gatewayPort)) {
                await().untilAsserted(() ->
                        assertThat(count(peerPort)).as(like.log() + eu.log()).isOne());
            }
        }
    }

    /** Returns -1 while the server is not ready. */
    private static long count(int port) {
        CommandRun run = CommandRun.of("count", "p", "--json", "--url", "127.0.0.1:" + port);
        return run.exitCode() == ExitCode.OK
                ? run.json().object("posts").object("p").number("count")
                : -1;
    }

    /** Only a new JVM can be given its own hosts file. */
    private JavaProcess start(String name, String command) {
        return new JavaProcess(
                dir.resolve(name + ".log"),
                Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + dir.resolve("hosts")),
                Main.class.getName(),
                command.replace("DIR", dir.resolve(name).toString()).split(" "));
    }
}
