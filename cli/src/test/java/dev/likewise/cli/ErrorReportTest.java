package dev.likewise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class ErrorReportTest {
    private final StringWriter err = new StringWriter();

    @Test
    void aFailureIsOneSentenceAndItsExitCode() {
        assertThat(run(Failure.rejected("no"))).isEqualTo(ExitCode.REJECTED);
        assertThat(err).hasToString("likewise: no\n");
    }

    @Test
    void unexpectedExceptionAsksForABugReport() {
        assertThat(run(new IllegalStateException("oops"))).isEqualTo(ExitCode.BUG);
        assertThat(err)
                .hasToString(
                        "likewise: a bug: java.lang.IllegalStateException: oops; please report it, with what --debug"
                                + " adds to this command\n");
    }

    @Test
    void stackTraceIsPrintedOnlyWithDebug() {
        run(new IllegalStateException("oops"), "--debug");

        assertThat(err.toString()).contains("\tat dev.likewise.cli.");
    }

    @Test
    void debugWorksForRejectionsToo() {
        CommandRun run = CommandRun.of("count", "p1", "--debug", "--url", "http://127.0.0.1:1");

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).contains("Caused by: java.net.ConnectException");
    }

    private int run(RuntimeException thrown, String... arguments) {
        Shell shell = new Shell(
                new PrintWriter(new StringWriter()),
                new PrintWriter(err, true),
                Map.of(),
                false,
                false,
                new SkippingTime(),
                new TestStop());
        Thrower command = new Thrower(thrown);
        command.setShell(shell);
        return new CommandLine(command)
                .setExecutionExceptionHandler(new ErrorReport(shell)::failed)
                .execute(arguments);
    }

    @Command(name = "thrower")
    static final class Thrower extends BaseCommand {
        private final RuntimeException thrown;

        Thrower(RuntimeException thrown) {
            this.thrown = thrown;
        }

        @Override
        protected int run(Output output) {
            throw thrown;
        }
    }
}
