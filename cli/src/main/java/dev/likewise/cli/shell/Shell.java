package dev.likewise.cli.shell;

import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;

/**
 * The environment of a command.
 *
 * @param out for results only; the command flushes it
 * @param err for errors, notes and progress; flushed at the end of each line
 * @param environment the environment variables
 * @param outIsTerminal whether {@code out} is a terminal
 * @param errIsTerminal whether {@code err} is a terminal
 * @param time for waiting
 * @param prompt asks the user for confirmation
 * @param stop signals a long-running command to stop
 */
public record Shell(
        PrintWriter out,
        PrintWriter err,
        Map<String, String> environment,
        boolean outIsTerminal,
        boolean errIsTerminal,
        Time time,
        Prompt prompt,
        StopSignal stop) {
    /** Creates a non-interactive shell. */
    public Shell(
            PrintWriter out,
            PrintWriter err,
            Map<String, String> environment,
            boolean outIsTerminal,
            boolean errIsTerminal,
            Time time,
            StopSignal stop) {
        this(out, err, environment, outIsTerminal, errIsTerminal, time, Prompt.NONE, stop);
    }

    /** Asks the user at the terminal. */
    @FunctionalInterface
    public interface Prompt {
        /** There is no user. */
        Prompt NONE = question -> Optional.empty();

        /** Returns what the user typed, or empty if the shell is not interactive. */
        Optional<String> ask(String question);
    }

    /** Ctrl-C or a termination signal. Thread-safe. */
    public interface StopSignal {
        /** Adds an action for the signal, before the process ends. The last action runs first. */
        void onStop(Runnable action);

        /** Blocks until the signal. */
        void await();
    }

    /** The environment of this process. */
    public static Shell ofProcess() {
        return new Shell(
                new ResultWriter(new FileOutputStream(FileDescriptor.out)),
                new PrintWriter(
                        new OutputStreamWriter(new FileOutputStream(FileDescriptor.err), StandardCharsets.UTF_8), true),
                System.getenv(),
                isTerminal(1),
                isTerminal(2),
                Time.SYSTEM,
                Shell::ask,
                new ProcessStop());
    }

    /** The name of this program in lines to copy: {@code ./likewise} if the launcher is in the current directory. */
    public static String program() {
        Path launcher = Path.of("likewise");
        return Files.isRegularFile(launcher) && Files.isExecutable(launcher) ? "./likewise" : "likewise";
    }

    /** The width of the terminal in characters; empty if {@code out} is none, or the width is unknown. */
    public OptionalInt columns() {
        String columns = environment.getOrDefault("COLUMNS", "").trim();
        return outIsTerminal && columns.matches("[1-9][0-9]{0,4}")
                ? OptionalInt.of(Integer.parseInt(columns))
                : OptionalInt.empty();
    }

    /** Whether the user forbids color, see no-color.org. */
    public boolean colorIsForbidden() {
        return !environment.getOrDefault("NO_COLOR", "").isEmpty() || isDumbTerminal();
    }

    /** Whether the terminal understands no escape sequences. */
    boolean isDumbTerminal() {
        return "dumb".equals(environment.get("TERM"));
    }

    private static Optional<String> ask(String question) {
        Console console = isTerminal(0) ? System.console() : null;
        return console == null ? Optional.empty() : Optional.ofNullable(console.readLine("%s", question));
    }

    /**
     * Checks one file descriptor through {@code /proc}, because Java only reports on standard input and output
     * together.
     */
    private static boolean isTerminal(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
        } catch (IOException | UnsupportedOperationException e) {
            return isConsoleTerminal();
        }
    }

    // From Java 22 on the console is never null, and has the method isTerminal.
    @SuppressWarnings("SystemConsoleNull")
    private static boolean isConsoleTerminal() {
        Console console = System.console();
        if (console == null) {
            return false;
        }
        try {
            return (Boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }

    /** Runs the actions in the JVM's shutdown. The JVM then ends with the signal's exit code. */
    private static final class ProcessStop implements StopSignal {
        private final Deque<Runnable> actions = new ArrayDeque<>();

        @Override
        public synchronized void onStop(Runnable action) {
            if (actions.isEmpty()) {
                Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
            }
            actions.push(action);
        }

        private void stop() {
            for (Runnable action = next(); action != null; action = next()) {
                action.run();
            }
        }

        private synchronized Runnable next() {
            return actions.poll();
        }

        /** Never returns, because the JVM ends after the actions. */
        @Override
        public void await() {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Writes results in UTF-8, and remembers the error that a {@link PrintWriter} hides. Not thread-safe. */
    public static final class ResultWriter extends PrintWriter {
        private final Sink sink;

        public ResultWriter(OutputStream out) {
            this(new Sink(out));
        }

        private ResultWriter(Sink sink) {
            super(new OutputStreamWriter(sink, StandardCharsets.UTF_8));
            this.sink = sink;
        }

        /**
         * Flushes, and returns the reason if any output could not be written. It is not an error if the reader, such as
         * {@code head}, has exited.
         */
        public Optional<String> writeError() {
            flush();
            return Optional.ofNullable(sink.failure)
                    .map(failure -> String.valueOf(failure.getMessage()))
                    .filter(why -> !isBrokenPipe(why));
        }

        /** Java reports only the C library's message, which is translated, so this provokes the error to compare it. */
        private static boolean isBrokenPipe(String message) {
            try {
                Pipe pipe = Pipe.open();
                pipe.source().close();
                try (Pipe.SinkChannel closed = pipe.sink()) {
                    closed.write(ByteBuffer.allocate(1));
                }
                return false;
            } catch (IOException e) {
                return message.equals(e.getMessage());
            }
        }

        private static final class Sink extends FilterOutputStream {
            private IOException failure;

            Sink(OutputStream out) {
                super(out);
            }

            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                try {
                    out.write(bytes, from, count);
                } catch (IOException e) {
                    failure = failure == null ? e : failure;
                    throw e;
                }
            }
        }
    }
}
