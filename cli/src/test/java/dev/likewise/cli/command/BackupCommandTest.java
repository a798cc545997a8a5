package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.FakeNode.Request;
import dev.likewise.cli.client.Connector;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import dev.likewise.client.AdminClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class BackupCommandTest {
    private final FakeNode us = new FakeNode("us");
    private final CountDownLatch responded = new CountDownLatch(1);
    private volatile Reply made = Reply.json("{\"replica\":\"us/us-1/0c\",\"at\":\"2026-01-31T09:30:00.000Z\","
            + "\"bytes\":3355443,\"name\":\"us-7\",\"path\":\"/var/backups/us-7\"}");
    private volatile String backupDir = "/var/backups";
    private volatile boolean slow;

    @BeforeEach
    void respond() {
        us.responding(this::respond);
    }

    private Reply respond(Request request) {
        return switch (request.path()) {
            case "/v1/admin/status" -> Reply.json(StatusCommandTest.status());
            case "/v1/admin/config" -> Reply.json("{\"settings\":{\"backup-dir\":\"" + backupDir + "\"}}");
            case "/v1/admin/backup" -> backup();
            default -> Reply.problem(404, "nothing");
        };
    }

    private Reply backup() {
        try {
            if (slow) {
                responded.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return made;
    }

    @AfterEach
    void stop() {
        responded.countDown();
        us.close();
    }

    private CommandRun run(String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "--admin";
        all[arguments.length + 1] = us.url();
        return CommandRun.of(all);
    }

    private List<Request> backups() {
        return us.requests().stream()
                .filter(request -> request.path().equals("/v1/admin/backup"))
                .toList();
    }

    @Test
    void printsTheBackupAndItsPath() {
        CommandRun run = run("backup", "--yes", "us-7");

        assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .isEqualTo("backup of us/us-1/0c as of 2026-01-31T09:30:00.000Z in /var/backups/us-7: 3.2 MiB\n");
        assertThat(backups()).hasSize(1);
        assertThat(backups().get(0).body()).isEqualTo("{\"name\":\"us-7\"}");
    }

    @Test
    void printsJson() {
        assertThat(run("backup", "--yes", "us-7", "--json").out())
                .isEqualTo("{\"replica\":\"us/us-1/0c\",\"at\":\"2026-01-31T09:30:00.000Z\",\"bytes\":3355443,"
                        + "\"name\":\"us-7\",\"path\":\"/var/backups/us-7\"}\n");
    }

    @Test
    void rejectionIsReported() {
        made = Reply.problem(409, "'/var/backups/us-7' is not empty, it holds 'backup': choose another name");
        CommandRun run = run("backup", "--yes", "us-7");

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).contains("is not empty, it holds 'backup': choose another name");
    }

    @Test
    void pathIsRejectedAsAName() {
        CommandRun run = run("backup", "--yes", "/backups/us");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .isEqualTo("likewise: NAME: '/backups/us' (expected: a name without a path; backups are made in the"
                        + " node's own backup-dir)\n");
        assertThat(us.requests()).isEmpty();
    }

    @Test
    void nodeWithoutABackupDirectoryGetsNoRequest() {
        backupDir = "";
        CommandRun run = run("backup", "us-7", "--dry-run");

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).isEqualTo("likewise: the node has no backup directory: start it with --backup-dir DIR\n");
        assertThat(run("backup", "--yes", "us-7").exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(backups()).isEmpty();
    }

    @Test
    void timeoutReportsThatTheBackupContinues() {
        slow = true;
        BackupCommand command = new BackupCommand();
        command.setShell(Shell.ofProcess());
        new CommandLine(command)
                .registerConverter(Duration.class, Duration::parse)
                .parseArgs("us-7", "--timeout=PT0.05S");

        // Sends only the last request, because the short timeout also applies to those that must succeed before it.
        try (AdminClient node =
                Connector.local(Duration.ofHours(1), line -> {}).admin(us.url()).build()) {
            assertThatThrownBy(() -> command.backUp(node))
                    .isInstanceOfSatisfying(
                            Failure.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.REJECTED))
                    .hasMessage("the backup is still running, and is complete when its directory 'us-7' contains a"
                            + " file named 'backup'; or specify a longer --timeout");
        }
    }

    @Test
    void requiresATerminalOrYes() {
        CommandRun run = run("backup", "us-7");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .isEqualTo("likewise: nothing was backed up: confirm by typing 'yes' on a terminal, or use --yes\n");
        assertThat(backups()).isEmpty();
    }

    @Test
    void dryRunSaysWhatWouldHappen() {
        CommandRun run = run("backup", "us-7", "--dry-run");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .isEqualTo("would back up the store of us/us-1/0c to us-7, in /var/backups on its machine.\n");
        assertThat(run("backup", "us-7", "--dry-run", "--json").out())
                .isEqualTo(
                        "{\"replica\":\"us/us-1/0c\",\"name\":\"us-7\",\"backup_dir\":\"/var/backups\",\"dry_run\":true}\n");
        assertThat(backups()).isEmpty();
    }

    @Test
    void typingYesConfirms() {
        String[] command = {"backup", "us-7", "--admin", us.url()};

        assertThat(CommandRun.answering("no", command).exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(backups()).isEmpty();
        CommandRun run = CommandRun.answering("yes", command);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.questions())
                .containsExactly("would back up the store of us/us-1/0c to us-7, in /var/backups on its machine.\n"
                        + "Type yes to continue: ");
        assertThat(backups()).hasSize(1);
    }

    @Test
    @Slow
    void truncatedAdminTokenIsAUsageError(@TempDir Path dir) throws IOException {
        Path token = Files.writeString(dir.resolve("token"), "short\n");

        CommandRun run = run("backup", "us-7", "--yes", "--admin-token-file", token.toString());

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("holds a token of 5 characters (expected: 16 to 1024)");
        assertThat(us.requests()).isEmpty();
    }
}
