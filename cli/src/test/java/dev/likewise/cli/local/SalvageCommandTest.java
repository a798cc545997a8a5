package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.runtime.disk.DataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SalvageCommandTest {
    @TempDir
    Path data;

    @BeforeEach
    void quarantined() throws IOException {
        Path first = quarantined("homq35v4", "this replica, eu/eu-1/homq35v4, is retired");
        new DataFiles(first).write("totals", List.of("eu/eu-1/homq382a", "1040", "10", "5", "2", "0", "0", "0"));
        quarantined("homq39s9", "restored from a backup of 2026-11-29T10:00:00Z");
        new DataFiles(data).write("unsent", List.of("homq39s9"));
    }

    private Path quarantined(String incarnation, String reason) throws IOException {
        Path quarantined = data.resolve("quarantined").resolve(incarnation);
        Files.createDirectories(quarantined.resolve("db"));
        Files.write(quarantined.resolve("db/000007.sst"), new byte[300_000]);
        new DataFiles(quarantined).write("why", List.of("eu/eu-1/" + incarnation, reason));
        return quarantined;
    }

    private CommandRun run(String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "salvage";
        all[1] = "--data";
        all[2] = data.toString();
        System.arraycopy(arguments, 0, all, 3, arguments.length);
        return CommandRun.of(all);
    }

    @Test
    void listsReplicaReasonAndRecovery() {
        CommandRun run = run();

        assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "INCARNATION  REPLICA  SIZE       RECOVERED                                                REASON",
                        "homq35v4     eu/eu-1  293.2 KiB  1,040 writes, 10 superseded, 5 withheld, 2 unreplicated"
                                + "  this replica, eu/eu-1/homq35v4, is retired",
                        "homq39s9     eu/eu-1  293.1 KiB  not yet                                                "
                                + "  restored from a backup of 2026-11-29T10:00:00Z");
        assertThat(run.err().lines())
                .containsExactly(
                        "Report of homq35v4: " + data.resolve("quarantined/homq35v4/report.jsonl"),
                        "To accept the unreplicated writes, although users may have removed some of them: likewise"
                                + " import --force " + data.resolve("quarantined/homq35v4/unreplicated.ndjson"));
    }

    @Test
    void showsItAsJson() {
        CommandRun run = run("--json");

        assertThat(run.out())
                .contains("{\"incarnation\":\"homq35v4\",\"replica\":\"eu/eu-1/homq35v4\",\"why\":\"this replica,")
                .contains("\"recovery\":\"done\"")
                .contains("\"by\":\"eu/eu-1/homq382a\",\"recovered\":1040,\"superseded\":10,"
                        + "\"withheld\":5,\"unreplicated\":2,\"unverified_deltas\":0")
                .contains("\"recovery\":\"not_yet\",\"report\":null");
        assertThat(run.err()).isEmpty();
    }

    @Test
    void removesARecoveredStore() {
        CommandRun run = run("--remove", "homq35v4", "--yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("removed eu/eu-1/homq35v4: 293.2 KiB\n");
        assertThat(data.resolve("quarantined/homq35v4")).doesNotExist();
        assertThat(data.resolve("quarantined/homq39s9/db/000007.sst")).exists();
    }

    @Test
    void keepsAnUnrecoveredStore() {
        CommandRun run = run("--remove", "homq39s9", "--yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .isEqualTo("likewise: 'homq39s9' has writes that have not been recovered: run the node until 'likewise"
                        + " salvage' reports that they have\n");
        assertThat(data.resolve("quarantined/homq39s9/db/000007.sst")).exists();
    }

    @Test
    void removalRequiresATerminalOrYes() {
        CommandRun run = run("--remove", "homq35v4");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("nothing was removed: confirm by typing 'homq35v4' on a terminal, or use --yes");
        assertThat(data.resolve("quarantined/homq35v4/db/000007.sst")).exists();
    }

    @Test
    void unknownNameListsTheExistingStores() {
        CommandRun run = run("--remove", "homq", "--yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("'homq' is not quarantined in '" + data + "': found homq35v4, homq39s9");
    }

    @Test
    void reportsThatNothingIsQuarantined(@TempDir Path other) {
        assertThat(CommandRun.of("salvage", "--data", other.toString()).out())
                .isEqualTo("no quarantined stores in " + other + "\n");
    }

    @Test
    void dryRunRemovesNothing() {
        CommandRun run = run("--remove", "homq35v4", "--dry-run");

        assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .startsWith(
                        "would remove the quarantined store of eu/eu-1/homq35v4 (293.2 KiB, recovered: 1,040 writes");
        assertThat(run("--remove", "homq35v4", "--dry-run", "--json").json().flag("dry_run"))
                .isTrue();
        assertThat(data.resolve("quarantined/homq35v4/db/000007.sst")).exists();
    }

    @Test
    void directoryMayBePositionalButOnlyOnce() {
        assertThat(CommandRun.of("salvage", data.toString()).out()).isEqualTo(run().out());
        assertThat(CommandRun.of("salvage").err())
                .isEqualTo("likewise: DIR: missing (expected: a data directory, once)\n");
        assertThat(run(data.toString()).err())
                .isEqualTo("likewise: DIR: given twice (expected: a data directory, once)\n");
    }
}
