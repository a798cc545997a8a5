package dev.likewise.simulations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.simulations.replay.Trace.RecordedTap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TraceReaderTest {
    @TempDir
    Path directory;

    @Test
    void tapsKeepTheirOrderAndTheirLines() throws IOException {
        Trace trace = read("ts_ms,user,post,action\n5,u1,p1,like\n\n6,u2,p1,unlike\n");

        assertThat(trace.taps())
                .containsExactly(new RecordedTap(2, 5, "u1", "p1", true), new RecordedTap(4, 6, "u2", "p1", false));
    }

    @Test
    void theHeadingAndTheLastLineEndAreNotNeeded() throws IOException {
        assertThat(read("5,u1,p1,like").taps()).hasSize(1);
    }

    @Test
    void filesFromOtherSystemsAreFine() throws IOException {
        Trace trace = read("\uFEFFts_ms,user,post,action\r\n5,ü,p1,like\r\n");

        assertThat(trace.taps().get(0).user()).isEqualTo("ü");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    5,u1,p1          | 3 fields (expected: ts_ms,user,post,action)
                    5,u1,p1,like,    | 5 fields (expected: ts_ms,user,post,action)
                    x,u1,p1,like     | ts_ms: 'x' (expected: milliseconds since 1970)
                    -5,u1,p1,like    | ts_ms: '-5' (expected: milliseconds since 1970)
                    5,,p1,like       | user: 0 bytes of UTF-8 (expected: 1 to 128)
                    5,u1,p\u0007,like | post: contains a control character at index 1
                    5,u1,p1,LIKE     | action: 'LIKE' (expected: like or unlike)
                    """)
    void malformedLineIsReported(String line, String what) {
        assertThatThrownBy(() -> read("1,u1,p1,like\n" + line + "\n"))
                .isInstanceOfSatisfying(
                        Failure.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.USAGE))
                .hasMessage(directory.resolve("t.csv") + ", line 2: " + what + "; nothing was sent");
    }

    @Test
    void tapsOfOneUserOnOnePostMustBeInTheOrderOfTheirTimes() throws IOException {
        assertThat(read("2,u1,p1,like\n1,u2,p1,like\n").taps()).hasSize(2);
        assertThatThrownBy(() -> read("2,u1,p1,unlike\n1,u1,p1,like\n"))
                .hasMessageContaining("line 2: ts_ms: earlier than line 1");
    }

    @Test
    void bytesThatAreNotUtf8AreNamed() {
        assertThatThrownBy(() -> read("1,u1,p1,like\n2,\u00FF,p1,like\n".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("line 2: not UTF-8");
    }

    @Test
    void emptyAndMissingFilesAreReported() {
        assertThatThrownBy(() -> read("ts_ms,user,post,action\n")).hasMessageContaining("holds no taps");
        assertThatThrownBy(() -> Trace.read(directory.resolve("nowhere.csv")))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("cannot read");
    }

    @Test
    void corruptInputAlwaysFailsWithALineNumber() throws IOException {
        long seed = Long.getLong("seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        byte[] good = "ts_ms,user,post,action\n5,u1,p1,like\n6,u2,p1,unlike\n".getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < 300; i++) {
            byte[] damaged = good.clone();
            for (int n = random.nextInt(1, 4); n > 0; n--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
            }
            try {
                assertThat(read(damaged).taps()).isNotEmpty();
            } catch (Failure e) {
                assertThat(e).as("seed %d", seed).hasMessageMatching("(?s).*(line \\d+: .*|holds no taps.*)");
            }
        }
    }

    private Trace read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private Trace read(byte[] bytes) throws IOException {
        return Trace.read(Files.write(directory.resolve("t.csv"), bytes));
    }
}
