package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class StartTest {
    @TempDir
    Path dir;

    @Test
    void emptyDirectoryRequiresInitOrPeers() {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> Node.start(config()))
                .withMessageContainingAll("is empty", "--peer", "--init");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void nodesThatWereStartedTooEarlyFormAClusterOnceOneIsInitialized() {
        String euAddress = "127.0.0.1:" + FreePorts.next();
        String usAddress = "127.0.0.1:" + FreePorts.next();
        NodeConfig eu = config().with("gossip", euAddress).with("peer", euAddress, usAddress);
        NodeConfig us = eu.with("region", "us").with("data", dir + "/us").with("gossip", usAddress);
        try (Node other = Node.start(us)) {
            try (Node early = Node.start(eu)) {
                await().until(() -> other.view().peers().toString().contains("is empty"));
                assertThat(early.view().notReady()).isPresent();
                assertThatExceptionOfType(StartException.class)
                        .isThrownBy(() -> Node.initialize(eu))
                        .withMessageContaining("in use");
            }

            Node.initialize(eu);

            try (Node first = Node.start(eu)) {
                await().until(() -> first.view().notReady().isEmpty()
                        && other.view().notReady().isEmpty());
            }
        }
    }

    @Test
    void directoryOfAnotherNodeIsRejected() {
        start(config()).close();

        assertRejected(config().with("cluster", "other"), "belongs to cluster 'test', not 'other'");
        assertRejected(config().with("shards", "8"), "was created with 4 shards");
        assertRejected(config().with("spread", "2"), "spread 1");
        assertRejected(config().with("region", "us"), "(expected: us/eu-1)");
        assertRejected(config().with("name", "eu-2"), "(expected: eu/eu-2)");
        start(config()).close();
    }

    @Test
    void directoryInUseIsRejected() {
        try (Node first = start(config())) {
            assertThat(first.view().notReady()).isEmpty();
            assertRejected(config(), "in use");
        }
    }

    @Test
    void nodeRejectsWritesAfterItsDirectoryIsDeleted() throws Exception {
        try (Node node = start(config())) {
            Trees.remove(dir.resolve("data"));

            await().untilAsserted(() -> assertThat(node.view().notReady())
                    .hasValueSatisfying(reason -> assertThat(reason).contains("was deleted or replaced")));
            assertThat(node.writes().rejection().orElseThrow())
                    .as("clients see no paths")
                    .doesNotContain(dir.toString());
            await().untilAsserted(() -> assertThat(node.view().health().issues())
                    .anyMatch(issue -> issue.detail().contains(dir.toString())));
        }
    }

    @Test
    void nodeRejectsWritesAfterItsDirectoryIsReplaced() throws Exception {
        Path data = dir.resolve("data");
        try (Node node = start(config())) {
            Files.move(data, dir.resolve("moved"));
            Files.createDirectory(data);
            await().until(() -> node.view().notReady().isPresent());
        }
    }

    @Test
    void fileIsRejectedAsDataDirectory() throws Exception {
        Path file = Files.writeString(dir.resolve("file"), "x");

        assertRejected(config().with("data", file.toString()), "cannot be written");
    }

    @Test
    void addressInUseIsReportedAndLeavesNothingRunning() {
        NodeConfig other = config().with("data", dir.resolve("other").toString());
        try (Node first = start(config())) {
            String http = "127.0.0.1:" + first.httpAddress().getPort();
            String gossip = "127.0.0.1:" + first.gossipAddress().getPort();
            String admin = "127.0.0.1:" + first.adminAddress().getPort();
            assertRejected(other.with("http", http), inUse("http", http));
            assertRejected(other.with("gossip", gossip), inUse("gossip", gossip));
            assertRejected(other.with("admin", admin), inUse("admin", admin));
        }
        start(other).close();
    }

    private static String inUse(String setting, String address) {
        return setting + ": " + address
                + " is in use (expected: a free address; stop what listens there, or choose another" + " with --"
                + setting + " HOST:PORT)";
    }

    @Test
    void initRejectsADirectoryWithUnrelatedFiles() throws Exception {
        Files.createDirectories(dir.resolve("data"));
        Files.writeString(dir.resolve("data").resolve("thesis.txt"), "x");

        assertRejected(config(), "is not empty and holds no store, but 'thesis.txt' (expected: an empty directory");
        assertThat(dir.resolve("data")).isDirectoryNotContaining("glob:**db*");
    }

    @Test
    void leftoversOfAnInterruptedStartAreTolerated() throws Exception {
        Files.createDirectories(dir.resolve("data").resolve("db.new"));
        Files.createDirectories(dir.resolve("data").resolve("lost+found"));

        start(config()).close();
    }

    @Test
    void faultsAreAvailableOnlyInChaosMode() {
        try (Node node = start(config())) {
            assertThat(node.faults()).isEmpty();
        }
        try (Node node = start(config().with("chaos", "true"))) {
            assertThat(node.faults()).isPresent();
        }
    }

    private NodeConfig config() {
        return NodeConfig.of("test", "eu", "eu-1", dir.resolve("data"))
                .with(LenientSettings.NODE)
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("gossip", "127.0.0.1:0")
                .with("shards", "4");
    }

    private static Node start(NodeConfig config) {
        return Node.start(TestCluster.foundIfFirst(config));
    }

    private static void assertRejected(NodeConfig config, String reason) {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> start(config).close())
                .withMessageContaining(reason);
    }
}
