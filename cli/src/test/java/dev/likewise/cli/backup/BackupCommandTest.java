package dev.likewise.cli.backup;

import static dev.likewise.node.TestCells.adminUrl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.common.Trees;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up real nodes to a directory. */
@Slow
class BackupCommandTest {
    @TempDir
    Path dir;

    private TestCluster cluster;
    private Node us;
    private Path to;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(dir);
        us = cluster.bootstrap(cluster.config("us"));
        TestCluster.likes(us, 0, 200);
        to = dir.resolve("backups");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CommandRun run(Node node, String options) {
        return CommandRun.withNodes(("backup --to " + to + " --admin " + adminUrl(node) + " " + options).split(" +"));
    }

    private Path backUp(Node node, String options) {
        CommandRun run = run(node, "--yes --json " + options);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return Path.of(run.json().text("path"));
    }

    /** Makes files that look like an earlier backup in the same folder. */
    private Path earlier(Path backup, Duration age, String node, String... files) throws IOException {
        Path made = to.resolve(BackupLocation.datedPath(
                backup.getParent().getFileName().toString(), Instant.now().minus(age), node));
        Files.createDirectories(made.resolve("db"));
        for (String file : files) {
            Files.writeString(made.resolve(file), "content");
        }
        return made;
    }

    private static void assertIntact(Path backup) {
        assertThat(CommandRun.of("backup", "verify", backup.toString()).out()).contains("is intact");
    }

    private static List<String> alerts(Node node) {
        return node.view().health().issues().stream()
                .map(issue -> issue.alert())
                .toList();
    }

    @Test
    void backupIsPrivateAndNamedAfterItsClusterRegionAndTime() throws IOException {
        Path backup = backUp(us, "");

        assertThat(to.relativize(backup).toString())
                .matches("test\\.us\\." + us.view().members().cluster() + "/\\d{8}T\\d{6}\\.\\d{3}Z-us-1");
        assertIntact(backup);
        try (Stream<Path> all = Files.walk(to)) {
            assertThat(all)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .endsWith("------"));
        }
        assertThat(dir.resolve("us/backup.new")).doesNotExist();
    }

    @Test
    void retentionDeletesOnlyExpiredBackupsOfThisClusterAndRegion() throws Exception {
        Path first = backUp(us, "");
        Path named = backUp(us, "before-upgrade");
        Node eu = cluster.start(cluster.config("eu"));
        TestCluster.awaitTotals(200, eu);
        await().until(() -> eu.view().notReady().isEmpty());
        Path ofEurope = backUp(eu, "");
        // Retention spares every backup from after the time up to which us has the writes of eu.
        Instant joined = Instant.now();
        await().until(() -> us.view().freshness().stalenessMillis().containsKey("eu")
                && us.view().freshness().asOf().isAfter(joined));
        Path expired = earlier(first, Duration.ofDays(8), "us-2", "backup", "db/7.sst");
        Path annotated = earlier(first, Duration.ofDays(9), "us-1", "backup", "db/7.sst", "notes.txt");
        Path recent = earlier(first, Duration.ofDays(6), "us-1", "backup", "db/7.sst");
        Path foreign = Files.writeString(
                Files.createDirectories(first.resolveSibling("photos")).resolve("backup"), "");

        assertThat(run(us, "--keep 7d --dry-run").out()).endsWith(", and delete 2 older backups.\n");
        assertThat(expired).exists();
        backUp(us, "--keep 7d");
        assertThat(expired).doesNotExist();
        assertThat(annotated.toFile().list()).containsExactly("notes.txt");
        assertThat(recent.resolve("backup")).exists();

        Path newest = backUp(us, "--keep 0ms");
        assertThat(first).doesNotExist();
        assertThat(foreign).exists();
        List.of(newest, named, ofEurope).forEach(BackupCommandTest::assertIntact);
    }

    @Test
    void retentionSparesRenamedAndLinkedBackups() throws IOException {
        Path first = backUp(us, "");
        Path renamed = Files.move(first, first.resolveSibling("20200101T000000.000Z-us-1-legal-hold"));
        Path elsewhere = Files.move(backUp(us, ""), dir.resolve("elsewhere"));
        Files.createSymbolicLink(first.resolveSibling("20200102T000000.000Z-us-1"), elsewhere);

        backUp(us, "--keep 7d");

        List.of(renamed, elsewhere).forEach(BackupCommandTest::assertIntact);
    }

    @Test
    void theRoleBackupSuffices() throws IOException {
        Path token = Files.writeString(dir.resolve("token"), "the-token-of-the-backup-job");
        cluster.stop("us");
        Node guarded =
                cluster.start(cluster.config("us").with("admin-credentials-file", TestCredentials.of(token, "backup")));

        CommandRun run = run(guarded, "--yes --keep 7d --admin-token-file " + token);

        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.err()).isEmpty();
    }

    @Test
    void retentionKeepsBackupsThatMayHaveWritesWhichTheNodeLacks() throws Exception {
        Node eu = cluster.start(cluster.config("eu"));
        TestCluster.awaitTotals(200, eu);
        await().until(() ->
                eu.view().notReady().isEmpty() && us.view().members().active().size() == 2);
        cluster.stop("eu");
        Path duringOutage = backUp(us, "");

        backUp(us, "--keep 0ms");

        assertIntact(duringOutage);
    }

    @Test
    void leftoversOfKilledCommandsAreDeletedUnlessTheyMayStillBeRunning() throws IOException {
        Path first = backUp(us, "");
        Path own = earlier(first, Duration.ofMinutes(1), "us-1", "SHA256SUMS", "db/7.sst.123.partial");
        Path old = earlier(first, Duration.ofDays(2), "us-2", "SHA256SUMS");
        Path running = earlier(first, Duration.ofHours(2), "us-2", "SHA256SUMS");

        backUp(us, "--keep 0ms");

        assertThat(List.of(own, old)).allMatch(Files::notExists);
        assertThat(running.resolve("SHA256SUMS")).exists();
    }

    @Test
    void clusterThatRestartsEmptyKeepsTheBackupsOfItsPredecessor() throws IOException {
        Path good = backUp(us, "");
        cluster.stop("us");
        Trees.remove(dir.resolve("us"));

        CommandRun run = run(cluster.bootstrap("us"), "--keep 0ms --yes");

        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.err())
                .contains("--keep does not apply to " + good.getParent().getFileName());
        assertIntact(good);
    }

    @Test
    void damagedStoreDoesNotReplaceGoodBackups() throws IOException {
        Path good = backUp(us, "");
        try (Stream<Path> files = Files.list(dir.resolve("us/db"))) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                byte[] content = Files.readAllBytes(table);
                content[10] ^= 1;
                Files.write(table, content);
            }
        }

        CommandRun run = run(us, "--keep 0ms --yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).contains("the backup failed", "checksum", ".sst");
        assertThat(good.getParent().toFile().list()).hasSize(1);
        assertIntact(good);
    }

    @Test
    void overlappingCommandsLeaveOnlyIntactBackups() throws IOException {
        Node sibling = cluster.start(cluster.config("us", "us-2"));
        await().until(() -> sibling.view().notReady().isEmpty());
        Path series = backUp(us, "").getParent();

        for (int round = 0; round < 3; round++) {
            List<CompletableFuture<CommandRun>> runs = Stream.of(us, sibling, us, sibling)
                    .map(node -> CompletableFuture.supplyAsync(
                            () -> run(node, "--keep 0ms --yes"), task -> new Thread(task).start()))
                    .toList();

            assertThat(runs.stream().map(CompletableFuture::join).toList()).anyMatch(run -> run.exitCode() == 0);
            try (Stream<Path> left = Files.list(series)) {
                assertThat(left.toList()).isNotEmpty().allSatisfy(BackupCommandTest::assertIntact);
            }
        }
    }

    @Test
    void alertFiresWithoutAnyBackupAndEndsOnAllNodesWhenOneArrives() throws IOException {
        NodeConfig config = cluster.config("us", "us-2").with("backup-age-limit", "5s");
        Node sibling = cluster.start(config);
        await().until(() -> alerts(sibling).contains("LikewiseBackupOld"));

        Files.writeString(to, "a file is in the way");
        assertThat(run(sibling, "--yes").err()).contains("cannot use the backup location " + to);
        await().until(() -> alerts(sibling).containsAll(List.of("LikewiseBackupOld", "LikewiseBackupFailed")));
        Files.delete(to);

        // The first node is down, and the second has no limit.
        CommandRun run = CommandRun.withNodes(
                "backup",
                "--yes",
                "--to",
                to.toString(),
                "--admin",
                "http://127.0.0.1:1",
                "--admin",
                adminUrl(us),
                "--admin",
                adminUrl(sibling));
        assertThat(run.out()).startsWith("backup of " + us.view().self());
        assertThat(run.err()).contains("could not reach http://127.0.0.1:1");
        await().until(() -> alerts(sibling).stream().noneMatch(alert -> alert.contains("Backup")));
    }

    @Test
    void busyNodeLeavesTheBackupToTheNext() {
        Node sibling = cluster.start(cluster.config("us", "us-2"));
        await().until(() -> sibling.view().notReady().isEmpty());
        us.backups().begin().toCompletableFuture().join();

        assertThat(run(us, "--yes").err()).contains("another backup is in progress");
        assertThat(backUp(us, "--admin " + adminUrl(sibling)).toString()).endsWith("-us-2");
    }

    @Test
    void mistakesAreRejectedBeforeAnythingIsWritten() throws IOException {
        Path token = Files.writeString(dir.resolve("token"), "short\n");
        try (TestCluster other = new TestCluster(dir.resolve("other"))) {
            assertThat(run(us, "--yes --admin " + adminUrl(other.bootstrap("eu")))
                            .err())
                    .contains("the nodes are in different clusters or cells");
        }
        assertThat(run(us, "--yes ../up").err()).contains("NAME: '../up' (expected: letters");
        assertThat(run(us, "--yes --admin-token-file " + token).err())
                .contains("holds a token of 5 characters (expected: 16 to 1024)");
        assertThat(run(us, "").err())
                .isEqualTo("likewise: nothing was backed up: confirm by typing 'yes' on a terminal, or use --yes\n");
        assertThat(CommandRun.of("backup", "monday").err()).contains("--to is missing");
        assertThat(to).doesNotExist();
    }

    @Test
    void nameOfOtherFilesIsRejectedAndTheyAreKept() throws IOException {
        Path other =
                Files.writeString(Files.createDirectories(to.resolve("data/db")).resolve("CURRENT"), "a store");

        assertThat(run(us, "--yes data").err()).contains("is not empty: choose another name");
        assertThat(other).hasContent("a store");
    }
}
