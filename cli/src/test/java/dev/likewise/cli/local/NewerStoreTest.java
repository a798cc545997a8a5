package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.common.CheckedText;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.store.StoreFormats;
import dev.likewise.testkit.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command changes a file of a newer release, or takes such a store for a damaged one. */
class NewerStoreTest {
    private static final String NODE = "node --cluster ci --region us --name us-1 --shards 2 --data DIR/data"
            + " --gossip 127.0.0.1:0 --admin 127.0.0.1:0 --http 127.0.0.1:0";
    private static final String ERROR =
            "was written by another version (data format 99, but this version reads only format 8): run the version";

    @TempDir
    Path dir;

    /** @param lost a file of the store that is missing too, so that the format must be found elsewhere */
    @ParameterizedTest
    @ValueSource(strings = {"nothing", "METADATA", "CURRENT"})
    void dataDirectoryIsRejectedUntouched(String lost) throws IOException {
        Path data = newer("data", lost);
        // A node would clean these up at startup, and salvage would remove the last.
        for (String leftover : List.of("backup.new", "stand-in/db", "quarantined/old/db")) {
            Files.writeString(Files.createDirectories(data.resolve(leftover)).resolve("000001.sst"), leftover);
        }
        new DataFiles(data.resolve("quarantined/old")).write("why", List.of("us/us-1/old", "retired"));

        assertRejectedUntouched(NODE, ERROR);
        assertRejectedUntouched(NODE + " --check", ERROR);
        assertRejectedUntouched("salvage DIR/data", ERROR);
        assertRejectedUntouched("salvage DIR/data --remove old --yes", ERROR);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "METADATA", "CURRENT"})
    void backupIsRejectedUntouched(String lost) throws IOException {
        newer("backup", lost);

        assertBackupIsRejectedUntouched(ERROR);
    }

    @Test
    void backupWithANewerManifestIsRejectedUntouched() throws IOException {
        Path backup = Releases.unpack(Releases.all().get(0), "backup", dir);
        Files.write(backup.resolve("backup"), CheckedText.encode(List.of("likewise backup 2")));

        assertBackupIsRejectedUntouched("another version wrote it: use that version");
    }

    @Test
    void storeOfTheFirstCandidateIsRejectedUntouchedWithItsRemedy() throws IOException {
        Releases.unpack(Releases.RC_1, "data", dir);
        String error =
                "(data format 7, but this version reads only format 8): start it with that version, run its 'likewise export FILE', and 'likewise import FILE'";

        assertRejectedUntouched(NODE, error);
        assertRejectedUntouched(NODE + " --check", error);
        assertRejectedUntouched("salvage DIR/data", error);
    }

    private Path newer(String name, String lost) throws IOException {
        Path store = Releases.unpack(Releases.all().get(0), name, dir);
        StoreFormats.set(store, 99);
        Files.deleteIfExists(store.resolve("db").resolve(lost));
        return store;
    }

    private void assertBackupIsRejectedUntouched(String error) throws IOException {
        assertRejectedUntouched("backup verify DIR/backup", error);
        assertRejectedUntouched("restore DIR/backup --data DIR/new --yes", error);
        assertRejectedUntouched("restore DIR/backup --data DIR/new --dry-run", error);
    }

    private void assertRejectedUntouched(String command, String error) throws IOException {
        Map<Path, String> before = files();

        CommandRun run = CommandRun.of(command.replace("DIR", dir.toString()).split(" "));

        Map<Path, String> after = files();
        assertThat(after.keySet()).as(command).isEqualTo(before.keySet());
        assertThat(after.keySet()).as(command).allMatch(file -> after.get(file).equals(before.get(file)));
        assertThat(run.err()).as(command).contains(error);
        assertThat(run.exitCode())
                .as(command)
                .isEqualTo(command.startsWith("node") ? ExitCode.TEMPORARY : ExitCode.USAGE);
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(dir)) {
            for (Path file : all.toList()) {
                String content = Files.isDirectory(file) ? "" : HexFormat.of().formatHex(Files.readAllBytes(file));
                files.put(
                        file,
                        Files.getLastModifiedTime(file) + " "
                                + Files.getPosixFilePermissions(file).size() + content);
            }
        }
        return files;
    }
}
