package dev.likewise.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtectedFilesTest {
    @TempDir
    Path dir;

    private Path directory(String name, int mode) throws IOException {
        return Files.setAttribute(Files.createDirectory(dir.resolve(name)), "unix:mode", mode);
    }

    private Path file(String name, int mode) throws IOException {
        return Files.setAttribute(Files.createFile(dir.resolve(name)), "unix:mode", mode);
    }

    private Path link(String name, String target) throws IOException {
        return Files.createSymbolicLink(dir.resolve(name), Path.of(target));
    }

    @Test
    void kubernetesSecretWithFsGroupPasses() throws IOException {
        directory("secret", 03777);
        directory("secret/..2027_01_05", 02755);
        file("secret/..2027_01_05/tls.key", 0440);
        link("secret/..data", "..2027_01_05");

        assertThat(ProtectedFiles.violation(link("secret/tls.key", "..data/tls.key")))
                .isEmpty();
    }

    @Test
    void modesOfDockerSystemdAndVolumesPass() throws IOException {
        directory("volume", 02770);
        for (int mode : new int[] {0444, 0400, 0644, 0660}) {
            assertThat(ProtectedFiles.violation(file("volume/" + mode, mode))).isEmpty();
        }
        assertThat(ProtectedFiles.violation(Path.of("/dev/null"))).isEmpty();
        assertThat(ProtectedFiles.violation(link("loop", "loop"))).isEmpty();
    }

    @Test
    void everyDirectoryAndLinkOnTheWayCounts() throws IOException {
        Path open = directory("open to all", 0777);
        directory("open to all/keys", 0700);
        Path below = file("open to all/keys/key", 0600);
        file("safe", 0600);
        link("open to all/hop", "../safe");

        for (Path file : List.of(
                below,
                open.resolve("missing"),
                link("through", "open to all/hop"),
                link("keys", "open to all/keys").resolve("key"))) {
            assertThat(ProtectedFiles.violation(file).orElseThrow()).endsWith("chmod o-w '" + open.toRealPath() + "'");
        }
    }

    @Test
    void remedyNamesTheTargetOfALink() throws IOException {
        Path target = file("key", 0602);

        assertThat(ProtectedFiles.violation(link("link", "key")).orElseThrow())
                .endsWith("chmod o-w " + target.toRealPath());
    }

    @Test
    void readableSecretInAPrivateDirectoryIsNotDisclosed() throws IOException {
        directory("private", 0700);

        assertThat(ProtectedFiles.disclosure(file("private/key", 0644))).isEmpty();
    }
}
