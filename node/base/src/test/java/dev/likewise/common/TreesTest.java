package dev.likewise.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TreesTest {
    @TempDir
    Path dir;

    @Test
    void removeAcceptsAMissingTree() throws IOException {
        Trees.remove(dir.resolve("missing"));

        assertThat(dir).isEmptyDirectory();
    }

    @RepeatedTest(5)
    void removeContinuesAfterAnEntryVanishes() throws IOException {
        Path tree = Files.createDirectory(dir.resolve("tree"));
        List<File> files = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            files.add(Files.createFile(tree.resolve("file" + i)).toFile());
        }
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> files.forEach(File::delete));

        Trees.remove(tree);

        other.join();
        assertThat(tree).doesNotExist();
    }
}
