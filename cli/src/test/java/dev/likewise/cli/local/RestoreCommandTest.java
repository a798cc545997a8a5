package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup} and {@code restore} as typed. */
@Slow
class RestoreCommandTest {
    @TempDir
    Path dir;

    private String[] node(Path data) {
        return new String[] {
            "node",
            "--cluster",
            "c",
            "--region",
            "us",
            "--name",
            "us-1",
            "--data",
            data.toString(),
            "--http",
            "127.0.0.1:0",
            "--admin",
            "127.0.0.1:0",
            "--gossip",
            "127.0.0.1:0",
            "--json"
        };
    }

    @Test
    void restoredNodeStartsAsANewReplicaWithTheBackupsData() {
        Path backup = dir.resolve("backups/monday");
        Path data = dir.resolve("again");
        String before;
        try (RunningCommand running = RunningCommand.founder(node(dir.resolve("data")))) {
            before = running.json().text("replica");
            CommandRun.of("like", "p1", "--user", "u1", "--url", running.json().text("http"));
            CommandRun made = CommandRun.of(
                    "backup",
                    "--yes",
                    "--name",
                    "monday",
                    "--to",
                    dir + "/backups",
                    "--admin",
                    running.json().text("admin"));
            assertThat(made.out()).startsWith("backup of " + before + " as of ");
            CommandRun rejected = CommandRun.of(
                    "backup",
                    "--yes",
                    "--name",
                    "monday",
                    "--to",
                    dir + "/backups",
                    "--admin",
                    running.json().text("admin"));
            assertThat(rejected.exitCode()).isEqualTo(ExitCode.REJECTED);
            assertThat(rejected.err()).contains("is not empty: choose another name");
        }
        assertThat(CommandRun.of(node(backup)).err()).contains("is a backup or a quarantined store");
        CommandRun asked = CommandRun.of("restore", backup.toString(), "--data", data.toString());
        assertThat(asked.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(asked.err()).contains("nothing was restored: confirm by typing 'yes' on a terminal, or use --yes");
        CommandRun dry = CommandRun.of("restore", backup.toString(), "--data", data.toString(), "--dry-run");
        assertThat(dry.out())
                .startsWith("would restore " + before + " as of ")
                .contains(" into " + data + ": ")
                .endsWith("; it starts a new cluster.\n");
        assertThat(data).doesNotExist();
        CommandRun restored = CommandRun.of("restore", "--yes", backup.toString(), "--data", data.toString());

        assertThat(restored.exitCode()).as(restored.err()).isEqualTo(ExitCode.OK);
        assertThat(restored.out())
                .startsWith("restored " + before + " of cluster c as of ")
                .contains(" into " + data + ": ");
        assertThat(restored.err())
                .contains("Start the node us/us-1 with this directory: it is the only member of the new cluster");
        try (RunningCommand again = new RunningCommand(node(data))) {
            assertThat(again.json().text("replica")).startsWith("us/us-1/").isNotEqualTo(before);
            assertThat(CommandRun.of("count", "p1", "-q", "--url", again.json().text("http"))
                            .out())
                    .isEqualTo("1\n");
        }
        CommandRun twice = CommandRun.of("restore", "--yes", backup.toString(), "--data", data.toString());
        assertThat(twice.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(twice.err())
                .isEqualTo("likewise: '" + data + "' holds a node's store: stop that node if it runs and move the"
                        + " directory away, or specify an empty one\n");
    }

    @Test
    void dryRunVerifiesTheBackup() throws IOException {
        String replica;
        try (RunningCommand running = RunningCommand.founder(node(dir.resolve("data")))) {
            replica = running.json().text("replica");
            CommandRun.of(
                    "backup",
                    "--yes",
                    "--name",
                    "monday",
                    "--to",
                    dir + "/backups",
                    "--admin",
                    running.json().text("admin"));
        }
        Path backups = dir.resolve("backups");
        String[] restoreFrom = {"restore", backups + "/monday", "--data", dir + "/again", "--dry-run"};

        assertThat(CommandRun.of(restoreFrom).out()).startsWith("would restore " + replica);
        assertThat(CommandRun.of("restore", "monday", "--data", dir + "/again").err())
                .isEqualTo(
                        "likewise: 'monday' is not a backup (there is no such directory): specify a node's data directory, or a backup from 'likewise backup list LOCATION'\n");

        Files.delete(backups.resolve("monday/db/CURRENT"));
        assertThat(CommandRun.of(restoreFrom).err()).contains("is damaged");
    }

    @Test
    void jsonNamesEverything() {
        Path backup = dir.resolve("backups/monday");
        String replica;
        try (RunningCommand running = RunningCommand.founder(node(dir.resolve("data")))) {
            replica = running.json().text("replica");
            CommandRun.of(
                    "backup",
                    "--yes",
                    "--name",
                    "monday",
                    "--to",
                    dir + "/backups",
                    "--admin",
                    running.json().text("admin"));
        }
        CommandRun run = CommandRun.of("restore", "--yes", backup.toString(), "--data", dir + "/again", "--json");

        assertThat(run.json().text("replica")).isEqualTo(replica);
        assertThat(run.json().text("cluster")).isEqualTo("c");
        assertThat(run.json().text("data")).isEqualTo(dir + "/again");
        assertThat(run.json().text("cluster_id")).matches("[0-9a-f]{16}");
        assertThat(run.json().number("bytes")).isPositive();
        assertThat(run.err())
                .isEqualTo(
                        "target: cluster c, node " + ReplicaId.parse(replica).fullName() + " in " + dir + "/again\n");
    }

    @Test
    void invalidBackupIsRejected() throws IOException {
        Path above = Files.createDirectory(dir.resolve("above"));
        CommandRun run = CommandRun.of("restore", "--yes", above.toString(), "--data", dir + "/again");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .isEqualTo("likewise: '" + above
                        + "' is not a backup (it has no file 'backup'): specify a node's data directory, or a backup from 'likewise backup list "
                        + above + "'\n");
        assertThat(CommandRun.of("backup", "verify", above.toString()).err())
                .endsWith("'likewise backup list " + above + "'\n");
        assertThat(Files.exists(dir.resolve("again"))).isFalse();
        assertThat(CommandRun.of("restore", "--yes", dir.toString()).err())
                .isEqualTo("likewise: --data is missing: see 'likewise restore --help'\n");
    }

    @Test
    void verifyNamesEveryDamagedFile() throws IOException {
        Path backup = dir.resolve("backups/monday");
        try (RunningCommand running = RunningCommand.founder(node(dir.resolve("data")))) {
            CommandRun.of(
                    "backup",
                    "--yes",
                    "--name",
                    "monday",
                    "--to",
                    dir + "/backups",
                    "--admin",
                    running.json().text("admin"));
        }
        CommandRun intact = CommandRun.of("backup", "verify", backup.toString());
        assertThat(intact.lines()).containsExactly(backup + " is intact");
        assertThat(intact.exitCode()).isEqualTo(ExitCode.OK);

        Files.delete(backup.resolve("backup"));
        Files.writeString(backup.resolve("db/CURRENT"), "other");
        CommandRun damaged = CommandRun.of("backup", "verify", backup.toString());
        assertThat(damaged.lines())
                .containsExactly(
                        backup + "/backup is missing",
                        backup + "/db/CURRENT does not match its checksum",
                        backup + " is damaged: make a new backup, or use another one");
        assertThat(damaged.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(CommandRun.of("--json", "backup", "verify", backup.toString())
                        .json()
                        .flag("intact"))
                .isFalse();
        assertThat(CommandRun.of("backup", "verify", dir + "/data").exitCode()).isEqualTo(ExitCode.USAGE);
    }
}
