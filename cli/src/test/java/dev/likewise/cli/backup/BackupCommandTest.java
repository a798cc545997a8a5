package dev.likewise.cli.backup;

import static dev.likewise.node.TestCells.adminUrl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Text;
import dev.likewise.common.CheckedText;
import dev.likewise.common.Trees;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Backups;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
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

    /** Like {@link #earlier}, for a complete backup that was made with this {@code --keep}. */
    private Path kept(Path backup, int ageDays, int keepDays, String node) throws IOException {
        Path made = earlier(backup, Duration.ofDays(ageDays), node, "db/7.sst");
        Files.copy(backup.resolve("backup"), made.resolve("backup"));
        Instant expires = Instant.now().plus(Duration.ofDays(keepDays - ageDays));
        Files.write(
                made.resolve("expiry"),
                BackupLocation.expiry(to.relativize(made).toString(), Optional.of(expires)));
        return made;
    }

    /** Waits until a backup with {@code --keep 0ms} has expired for this node, which has all writes until now. */
    static void awaitExpiry(Node node) {
        // A bucket tells the time in whole seconds.
        Instant later = Instant.now().plusSeconds(1);
        await().until(() -> node.view().freshness().asOf().isAfter(later));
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
        Path first = backUp(us, "--keep 0ms");
        Path named = backUp(us, "--name before-upgrade");
        Path unlimited = backUp(us, "");
        Node eu = cluster.start(cluster.config("eu"));
        TestCluster.awaitTotals(200, eu);
        await().until(() -> eu.view().notReady().isEmpty());
        Path ofEurope = backUp(eu, "--keep 0ms");
        // Retention spares every backup from after the time up to which us has the writes of eu.
        Instant joined = Instant.now();
        await().until(() -> us.view().freshness().stalenessMillis().containsKey("eu")
                && us.view().freshness().asOf().isAfter(joined));
        Path expired = kept(first, 8, 7, "us-2");
        Path annotated = kept(first, 9, 7, "us-1");
        Files.writeString(annotated.resolve("notes.txt"), "");
        Path recent = kept(first, 6, 7, "us-1");
        Path foreign = Files.writeString(
                Files.createDirectories(first.resolveSibling("photos")).resolve("backup"), "");

        assertThat(run(us, "--keep 7d --dry-run").out()).endsWith(", and delete 3 expired backups.\n");
        backUp(us, "");
        assertThat(expired).exists();
        Path newest = backUp(us, "--keep 7d");
        assertThat(expired).doesNotExist();
        assertThat(annotated.toFile().list()).containsExactly("notes.txt");
        assertThat(recent.resolve("backup")).exists();
        assertThat(first).doesNotExist();
        assertThat(foreign).exists();
        List.of(newest, named, unlimited, ofEurope).forEach(BackupCommandTest::assertIntact);
    }

    @Test
    void shortScheduleKeepsTheBackupsOfALongOne() throws IOException {
        Path weekly = backUp(us, "--keep 90d");
        Path lastMonth = kept(weekly, 30, 90, "us-1");
        Path daily = backUp(us, "--keep 0ms");
        awaitExpiry(us);

        CommandRun mistyped = run(us, "--keep 2s --yes");

        assertThat(mistyped.err()).contains("--keep 2s keeps little more than the newest copy");
        assertThat(daily).doesNotExist();
        assertThat(lastMonth.resolve("backup")).exists();
        assertIntact(weekly);
    }

    @Test
    void retentionSparesWhatItCannotReadAndFinishesAnInterruptedDeletion() throws IOException {
        Path first = backUp(us, "");
        Path damaged = kept(first, 10, 7, "us-1");
        Files.writeString(
                damaged.resolve("expiry"),
                Files.readString(damaged.resolve("expiry")).replace("expires 2", "expires 1"));
        Path newer = kept(first, 11, 7, "us-1");
        Files.write(newer.resolve("backup"), CheckedText.encode(List.of("likewise backup 2")));
        Path held = kept(first, 12, 7, "us-1");
        Files.delete(held.resolve("expiry"));
        Path withoutManifest = kept(first, 13, 90, "us-1");
        Files.delete(withoutManifest.resolve("backup"));
        Path halfDeleted = kept(first, 14, 7, "us-1");
        Files.delete(halfDeleted.resolve("backup"));

        CommandRun run = run(us, "--keep 1h --yes");

        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.err()).contains(damaged + " is kept", newer + " is kept");
        assertThat(List.of(damaged, newer, held, withoutManifest))
                .allMatch(path -> Files.exists(path.resolve("db/7.sst")));
        assertThat(halfDeleted).doesNotExist();
    }

    @Test
    void listShowsTimeSizeNodeAndExpiry() throws IOException {
        JsonObject made = run(us, "--yes --json --keep 90d").json();
        Path weekly = Path.of(made.text("path"));
        Path named = backUp(us, "--name monday");
        Path killed = earlier(weekly, Duration.ofHours(1), "us-2", "SHA256SUMS");
        Files.writeString(Files.createDirectories(to.resolve("downloads")).resolve("SHA256SUMS"), "");
        Instant at = Instant.parse(made.text("at"));
        Instant expires = Instant.parse(made.text("expires"));
        assertThat(Duration.between(at, expires))
                .isBetween(Duration.ofDays(90), Duration.ofDays(90).plusMinutes(1));
        cluster.stop("us");

        List<String> lines = CommandRun.of("backup", "list", to.toString()).lines();

        assertThat(lines).hasSize(4);
        assertThat(lines.get(0).split("  +")).containsExactly("TIME", "SIZE", "NODE", "EXPIRES", "BACKUP");
        assertThat(lines.get(1).split("  +"))
                .containsExactly("incomplete", "7 bytes", "-", "unknown", killed.toString());
        assertThat(lines.get(2).split("  +"))
                .containsExactly(
                        at.truncatedTo(ChronoUnit.SECONDS).toString(),
                        Text.bytes(made.number("bytes")),
                        "us/us-1",
                        expires.truncatedTo(ChronoUnit.SECONDS).toString(),
                        weekly.toString());
        assertThat(lines.get(3).split("  +")).endsWith("us/us-1", "never", named.toString());
        assertThat(CommandRun.of("backup", "list", "--to", weekly.toString(), "--json")
                        .out())
                .contains(made.text("expires"), "\"state\":\"complete\"", "\"path\":\"" + weekly + "\"");
        assertThat(CommandRun.of("backup", "list", to + "x").err()).contains("expected: an existing directory");
    }

    @Test
    void retentionSparesRenamedAndLinkedBackups() throws IOException {
        Path first = backUp(us, "--keep 0ms");
        Path renamed = Files.move(first, first.resolveSibling(first.getFileName() + "-legal-hold"));
        Path second = backUp(us, "--keep 0ms");
        Path elsewhere = Files.move(second, dir.resolve("elsewhere"));
        Files.createSymbolicLink(second, elsewhere);
        awaitExpiry(us);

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
        Path duringOutage = backUp(us, "--keep 0ms");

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
        Path good = backUp(us, "--keep 0ms");
        awaitExpiry(us);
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
        Path good = backUp(us, "--keep 0ms");
        awaitExpiry(us);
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
    void schedulesThatBeginTogetherBothMakeTheirBackup() {
        Backups.Backup other = us.backups().begin().toCompletableFuture().join();
        CompletableFuture<CommandRun> waiting = CompletableFuture.supplyAsync(() -> run(us, "--yes"));
        await().during(Duration.ofSeconds(1)).until(() -> !waiting.isDone());

        us.backups().finish(other.id(), other.clusterId(), other.at(), Optional.empty());

        assertThat(waiting.join().out()).startsWith("backup of ");
    }

    @Test
    void busyNodeLeavesTheBackupToTheNext() {
        Node sibling = cluster.start(cluster.config("us", "us-2"));
        await().until(() -> sibling.view().notReady().isEmpty());
        us.backups().begin().toCompletableFuture().join();

        assertThat(run(us, "--yes --timeout 2s").err())
                .contains("waiting for another backup", "another backup is in progress");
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
        assertThat(run(us, "--yes --name ../up").err()).contains("--name: '../up' (expected: letters");
        assertThat(run(us, "--yes --admin-token-file " + token).err())
                .contains("holds a token of 5 characters (expected: at least 16)");
        assertThat(run(us, "").err())
                .isEqualTo("likewise: nothing was backed up: confirm by typing 'yes' on a terminal, or use --yes\n");
        assertThat(CommandRun.of("backup", "--name", "monday").err()).contains("--to is missing");
        assertThat(to).doesNotExist();
    }

    @Test
    void nameOfOtherFilesIsRejectedAndTheyAreKept() throws IOException {
        Path other =
                Files.writeString(Files.createDirectories(to.resolve("data/db")).resolve("CURRENT"), "a store");

        assertThat(run(us, "--yes --name data").err()).contains("is not empty: choose another name");
        assertThat(other).hasContent("a store");
    }
}
