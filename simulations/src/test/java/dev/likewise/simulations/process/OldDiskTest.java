package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.runtime.disk.QuarantinedStore;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An old disk returns to three regions that have purged tombstones since. The operator follows the runbooks. */
@Slow
class OldDiskTest {
    private static final int USERS = 50;
    private static final String BLOCK = "/v1/me/blocked/troll";

    private final Http http = new Http();
    private final LikeClient client = new LikeClient();

    @TempDir
    Path home;

    private NodeProcess us;
    private NodeProcess eu;
    private NodeProcess ap;
    private List<NodeProcess> all;

    @BeforeEach
    void start() {
        us = new NodeProcess(home, "us");
        eu = new NodeProcess(home, "eu");
        ap = new NodeProcess(home, "ap");
        all = List.of(us, eu, ap);
        for (NodeProcess node : all) {
            // Each shard has its own horizon, so there is only one.
            node.with(LenientSettings.forNode("--tap-age-limit=0ms", "--shards=1", "--chaos=true"))
                    .start(all);
        }
        all.forEach(NodeProcess::awaitReady);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (NodeProcess node : all) {
            node.kill();
        }
    }

    @Test
    void restoreRevivesNeitherLikesNorBlocks() throws Exception {
        ap.kill();
        tapAll("POST", us);
        send("POST", us, "/v1/posts/stays/likes", "ann");
        send("PUT", us, BLOCK, "ann");
        awaitCount("p", USERS, eu);
        likewise(
                "backup",
                "--name",
                "monday",
                "--to",
                home.resolve("backups").toString(),
                "--yes",
                "--admin",
                us.adminUrl());
        ap.start(all);
        ap.awaitReady();
        tapAll("DELETE", us);
        send("DELETE", us, BLOCK, "ann");
        awaitPurged(USERS + 1, us, eu, ap);

        us.kill();
        us.loseDisk();
        likewise(
                "restore",
                home.resolve("backups/monday").toString(),
                "--data",
                us.data().toString(),
                "--yes");
        us.start(all);
        String cluster = http.get(eu.adminUrl() + "/v1/admin/status")
                .orElseThrow()
                .required("cluster_id")
                .asText();
        await().ignoreExceptions()
                .untilAsserted(() -> likewise("cluster", "join", cluster, "--yes", "--admin", us.adminUrl()));
        QuarantinedStore.RecoveryReport report = awaitRecovery(us);

        assertThat(client.count(us.url(), "p")).contains(0L);
        assertThat(client.ask(us.url() + "/v1/me/blocked", "ann").body()).doesNotContain("troll");
        assertThat(report.recovered()).isZero();
        assertThat(report.withheld()).isEqualTo(USERS + 1);
        assertThat(report.unreplicatedFile()).doesNotExist();
        await().untilAsserted(() -> assertThat(
                        http.get(us.adminUrl() + "/v1/admin/health").toString())
                .contains("LikewiseStoreQuarantined", "--remove"));
        awaitCount("p", 0, eu, ap);
        awaitCount("stays", 1, us, eu, ap);
    }

    @Test
    void revertedMachineKeepsNoDataOfAnErasedUser() throws Exception {
        send("POST", us, "/v1/posts/p/likes", "erased-user");
        awaitCount("p", 1, eu, ap);
        us.stop();
        Command.run("cp", "-a", us.data().toString(), home.resolve("snapshot").toString());
        us.start(all);
        us.awaitReady();
        likewise("erase", "--user", "erased-user", "--yes", "--admin", us.adminUrl());
        awaitCount("p", 0, eu, ap);

        us.kill();
        us.loseDisk();
        Files.move(home.resolve("snapshot"), us.data());
        us.start(all);

        await().untilAsserted(() -> assertThat(us.output()).contains("because all its writes are recovered"));
        assertThat(us.data().resolve("quarantined")).isEmptyDirectory();
        awaitCount("p", 0, us, eu, ap);
    }

    /** The likes look like those of an old backup, but nobody has removed them. */
    @Test
    void oldWritesOfARetiredRegionAreWithheldUntilTheOperatorImportsThem() throws Exception {
        send("POST", eu, "/v1/posts/unliked/likes", "ann");
        send("POST", eu, "/v1/posts/removed/likes", "ann");
        awaitCount("unliked", 1, us, ap);
        awaitCount("removed", 1, us, ap);
        String replica = http.get(ap.adminUrl() + "/v1/admin/status")
                .orElseThrow()
                .required("replica")
                .asText();
        linksOfAp("{\"state\":\"partitioned\"}");
        tapAll("POST", ap);
        send("PUT", ap, BLOCK, "ann");
        send("DELETE", ap, "/v1/posts/unliked/likes", "ann");
        likewise("cluster", "retire", replica, "--yes", "--admin", us.adminUrl());
        send("DELETE", eu, "/v1/posts/removed/likes", "ann");
        awaitPurged(1, us, eu);

        linksOfAp("{}");
        QuarantinedStore.RecoveryReport report = awaitRecovery(ap);
        awaitCount("unliked", 0, us, eu, ap);
        awaitCount("p", 0, us, eu, ap);
        assertThat(report.unreplicated()).isEqualTo(USERS + 1);
        await().untilAsserted(() -> assertThat(
                        http.get(ap.adminUrl() + "/v1/admin/health").toString())
                .contains("To accept them, import " + report.unreplicatedFile()));

        likewise("import", "--force", report.unreplicatedFile().toString(), "--admin", ap.adminUrl());
        awaitCount("p", USERS, us, eu, ap);
        awaitCount("removed", 0, us, eu, ap);
        assertThat(client.ask(ap.url() + "/v1/me/blocked", "ann").body()).contains("troll");
    }

    private void linksOfAp(String fault) {
        for (NodeProcess node : List.of(us, eu)) {
            await().ignoreExceptions()
                    .untilAsserted(() -> http.call("PUT", ap.adminUrl() + "/v1/admin/links/" + node.name(), fault));
        }
    }

    private void tapAll(String method, NodeProcess node) throws InterruptedException {
        for (int user = 0; user < USERS; user++) {
            send(method, node, "/v1/posts/p/likes", "u" + user);
        }
    }

    private void send(String method, NodeProcess node, String path, String user) throws InterruptedException {
        LikeClient.HttpResult result = client.write(method, node.url() + path, user);
        assertThat(result.isAcknowledgment()).as(result.toString()).isTrue();
    }

    private void awaitCount(String post, long count, NodeProcess... nodes) {
        for (NodeProcess node : nodes) {
            await().untilAsserted(
                            () -> assertThat(client.count(node.url(), post)).contains(count));
        }
    }

    /** A shard sweeps its tombstones once a minute. */
    private void awaitPurged(int tombstones, NodeProcess... nodes) {
        for (NodeProcess node : nodes) {
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(
                                    client.ask(node.adminUrl() + "/metrics", "").body())
                            .containsPattern(
                                    "\nlikewise_tombstones_purged_total(\\{.*})? " + tombstones + "(\\.0)?\n"));
        }
    }

    private static QuarantinedStore.RecoveryReport awaitRecovery(NodeProcess node) {
        await().ignoreExceptions()
                .until(() -> QuarantinedStore.all(node.data()).get(0).report().isPresent());
        return QuarantinedStore.all(node.data()).get(0).report().orElseThrow();
    }

    private void likewise(String... arguments) throws IOException, InterruptedException {
        try (ChildProcess command =
                ChildProcess.run(Files.createTempFile(home, "command", ".log"), List.of(arguments))) {
            assertThat(command.awaitExit()).as(command.output()).isZero();
        }
    }
}
