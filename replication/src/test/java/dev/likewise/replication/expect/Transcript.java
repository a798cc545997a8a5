package dev.likewise.replication.expect;

import java.util.List;
import java.util.function.Function;

/**
 * A scenario in a file. Each block is a command, a line of dashes, the command's output and an empty line. Lines that
 * begin with {@code #} and empty lines between blocks are preserved.
 *
 * <p>Source: the data-driven tests of etcd-io/raft and cockroachdb/datadriven.
 */
public final class Transcript {
    private static final String RULE = "----";

    private final List<String> lines;
    private int next;

    private Transcript(List<String> lines) {
        this.lines = lines;
    }

    /** Returns the transcript with the current output of each command. */
    public static String rerun(String text, Function<String, List<String>> runner) {
        return new Transcript(text.lines().toList()).rerun(runner);
    }

    private String rerun(Function<String, List<String>> runner) {
        StringBuilder result = new StringBuilder();
        while (next < lines.size()) {
            String line = lines.get(next++);
            result.append(line).append('\n');
            if (!line.isBlank() && !line.startsWith("#")) {
                skipOutcome();
                result.append(RULE).append('\n');
                runner.apply(line).forEach(output -> result.append(output).append('\n'));
                result.append('\n');
            }
        }
        // A block ends with an empty line, a file does not.
        return result.toString().stripTrailing() + "\n";
    }

    private void skipOutcome() {
        if (next < lines.size() && lines.get(next).equals(RULE)) {
            while (next < lines.size() && !lines.get(next).isBlank()) {
                next++;
            }
        }
        if (next < lines.size() && lines.get(next).isBlank()) {
            next++;
        }
    }
}
