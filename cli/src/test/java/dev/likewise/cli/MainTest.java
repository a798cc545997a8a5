package dev.likewise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Shell.ResultWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the handling that all commands share. */
class MainTest {
    private final StringWriter err = new StringWriter();

    private int run(OutputStream out, String... arguments) {
        return Main.run(
                new Shell(
                        new ResultWriter(out),
                        new PrintWriter(err, true),
                        Map.of(),
                        false,
                        false,
                        new SkippingTime(),
                        new TestStop()),
                arguments);
    }

    private static OutputStream failing(String reason) {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(reason);
            }
        };
    }

    private static OutputStream closedPipe() throws IOException {
        Pipe pipe = Pipe.open();
        pipe.source().close();
        return Channels.newOutputStream(pipe.sink());
    }

    @Test
    void resultsAreWritten() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        assertThat(run(out, "--version")).isEqualTo(ExitCode.OK);
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("likewise ");
    }

    @Test
    void unwritableOutputFailsTheCommand() {
        assertThat(run(failing("No space left on device"), "--version")).isEqualTo(ExitCode.BUG);
        assertThat(err)
                .hasToString(
                        "likewise: the results could not be written (No space left on device): check the destination of standard output\n");
    }

    @Test
    void brokenPipeIsNotAnError() throws IOException {
        assertThat(run(closedPipe(), "--version")).isEqualTo(ExitCode.OK);
        assertThat(err).hasToString("");
    }

    @Test
    void exportIntoAClosedPipeDoesNotReportSuccess() throws IOException {
        Reply page =
                new Reply(200, "application/x-ndjson", "", Map.of("Likewise-Cursor", "c", "Likewise-More", "false"));
        try (FakeNode node = new FakeNode("us").responding(request -> page)) {
            assertThat(run(closedPipe(), "export", "--url", node.url())).isEqualTo(ExitCode.NO);
        }
        assertThat(err.toString()).contains("the export is incomplete").doesNotContain("exported");
    }

    /** Java decodes unsupported characters like this, so different ids would become equal. */
    @Test
    void anArgumentThatTheLocaleCannotHoldIsRejected() {
        assertThat(run(new ByteArrayOutputStream(), "like", "p\uFFFDst", "--user", "u1"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("has characters that this locale does not", "LC_ALL=C.UTF-8");
    }
}
