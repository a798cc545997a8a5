package dev.likewise.notifications;

import static dev.likewise.notifications.Notification.MessageType.LIKES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OptOutsTest {
    @TempDir
    Path dir;

    private Path replace(String text) throws IOException {
        return Files.move(
                Files.writeString(dir.resolve("new"), text), dir.resolve("off"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static OptOuts.File open(Path path) throws IOException {
        return new OptOuts.File(path, IOException::toString);
    }

    @Test
    void newFileAppliesImmediatelyAndAnUnusableOneIsIgnored() throws IOException {
        OptOuts.File file = open(replace("ann\n"));
        assertThat(file.current().has("ann", LIKES, "p1")).isTrue();

        replace("bob\r\n");
        assertThat(file.current().has("ann", LIKES, "p1")).isFalse();
        assertThat(file.isUnusable()).isFalse();

        replace("ann\tlike\n");
        for (int look = 0; look < 2; look++) {
            assertThat(file.current().has("bob", LIKES, "p1")).isTrue();
            assertThat(file.isUnusable()).isTrue();
        }
        Files.delete(dir.resolve("off"));
        assertThat(file.current().has("bob", LIKES, "p1")).isTrue();

        replace("");
        assertThat(file.current().has("bob", LIKES, "p1")).isFalse();
        assertThat(file.isUnusable()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zoe\t", "zoe\tall", "zoe\tpost", "zoe\tpost\t", "\tlikes", "zoe\tpost\tp1\tp2"})
    void aWrongLineIsNamedByItsNumber(String line) throws IOException {
        Path path = replace("ann\n" + line + "\n");

        assertThatThrownBy(() -> open(path))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("line 2 is invalid")
                .hasMessageNotContaining("zoe");
    }

    @Test
    void aFileThatIsTooLargeIsRejected() throws IOException {
        Path path = replace("\n".repeat(OptOuts.LINES_MAX + 1));
        assertThatThrownBy(() -> open(path)).hasMessageContaining("at most 1000000");

        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(OptOuts.FILE_BYTES_MAX + 1);
        }
        assertThatThrownBy(() -> open(path)).hasMessageContaining("at most 33554432");
    }
}
