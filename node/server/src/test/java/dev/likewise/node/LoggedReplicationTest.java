package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * User ids never appear in the log at INFO and above, even during replication and disk failures. Post ids appear only
 * when anti-entropy finds a mismatch.
 */
class LoggedReplicationTest {
    private static final String USER = "zq7-ann-of-the-log";
    private static final String POST = "zq7-sunrise-of-the-log";
    private static final RegisterKey LIKE = RegisterKey.like(POST, USER);

    @TempDir
    Path dir;

    private static Node start(TestCluster cluster, String region) {
        return cluster.bootstrap(
                cluster.config(region).with("anti-entropy-interval", "200ms").with("store-retry", "50ms"));
    }

    /** Sends bytes that no peer would send. */
    private static void sendGarbage(InetSocketAddress gossip) throws IOException {
        try (Socket socket = new Socket(gossip.getAddress(), gossip.getPort())) {
            socket.getOutputStream().write(("GET /" + POST + "?user=" + USER).getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        }
    }

    @Test
    void gossipDiskFailureAndLostLikeLogNoUserIds() throws Exception {
        try (CapturedLog log = new CapturedLog();
                TestCluster cluster = new TestCluster(dir)) {
            Node us = start(cluster, "us");
            Node eu = start(cluster, "eu");
            tap(us, POST, USER, true).get();
            await().until(() -> count(eu, POST) == 1);
            sendGarbage(us.gossipAddress());
            eu.faults().orElseThrow().putDiskFault(new DiskFault(0, true));
            CompletableFuture<WriteResult> lost = tap(eu, POST, USER, false);
            assertThatThrownBy(lost::get).isInstanceOf(ExecutionException.class);
            eu.faults().orElseThrow().putDiskFault(DiskFault.NONE);
            await().until(() -> eu.writes().rejection().isEmpty());
            cluster.awaitConverged();
            cluster.stop("us");
            try (Tampering tampering = Tampering.with(dir.resolve("us"))) {
                tampering.deleteRegister(LIKE);
            }
            start(cluster, "us");
            await().until(() -> log.holds("DIGEST_DIFFERS"));

            assertThat(log.lines())
                    .anyMatch(line -> line.contains("Rejecting writes"))
                    .anyMatch(line -> line.contains("Link to") && line.contains(" UP "))
                    .allMatch(line -> !line.contains(POST) || line.contains("DIGEST_DIFFERS"));
            log.assertContainsNoneOf(USER);
        }
    }

    @Test
    void unreadableRowLogsNoIds() throws Exception {
        try (CapturedLog log = new CapturedLog();
                TestCluster cluster = new TestCluster(dir)) {
            Node us = start(cluster, "us");
            tap(us, POST, USER, true).get();
            int shard = us.view().placement().shardOf(LIKE);
            cluster.stop("us");
            Tampering.garbleRegister(dir.resolve("us"), shard, LIKE);
            Node again = start(cluster, "us");
            assertThatThrownBy(() -> again.reads().registers(List.of(LIKE)))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("a row of registers cannot be read");
            AuditRepairTest.audit(again);
            URI read = URI.create(
                    "http://127.0.0.1:" + again.httpAddress().getPort() + "/v1/posts/" + POST + "/likes?user=" + USER);
            assertThat(HttpClient.newHttpClient()
                            .send(HttpRequest.newBuilder(read).build(), BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(503);

            assertThat(log.lines()).anyMatch(line -> line.contains("A read failed: a row of registers cannot be read"));
            log.assertContainsNoneOf(USER, POST);
        }
    }
}
