package dev.likewise.node;

import java.util.ArrayList;
import java.util.List;

/**
 * The commands in a page of the documentation, with their output. In a {@code console} code block, a command begins
 * with a dollar sign, continues on lines that begin with a greater-than sign, and is followed by its output.
 */
final class Transcript {
    private static final String COMMAND = "$ ";
    private static final String MORE = "> ";
    private static final String FENCE = "```";

    /** One command, whose output is in the lines from {@code from} up to {@code to}. */
    record Step(String command, String output, int from, int to) {}

    private final List<String> page;
    private final List<Step> steps = new ArrayList<>();

    Transcript(List<String> lines) {
        page = List.copyOf(lines);
        boolean inConsole = false;
        for (int i = 0; i < page.size(); i++) {
            if (page.get(i).startsWith(FENCE)) {
                inConsole = page.get(i).equals(FENCE + "console");
            } else if (inConsole && page.get(i).startsWith(COMMAND)) {
                steps.add(stepAt(i));
            }
        }
    }

    private Step stepAt(int line) {
        StringBuilder command = new StringBuilder(page.get(line).substring(COMMAND.length()));
        int from = line + 1;
        for (; page.get(from).startsWith(MORE); from++) {
            command.append('\n').append(page.get(from).substring(MORE.length()));
        }
        int to = from;
        while (!page.get(to).startsWith(FENCE) && !page.get(to).startsWith(COMMAND)) {
            to++;
        }
        return new Step(command.toString(), String.join("\n", page.subList(from, to)), from, to);
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns the page with its outputs replaced, in the order of the steps. */
    List<String> with(List<String> outputs) {
        List<String> written = new ArrayList<>(page);
        for (int i = steps.size() - 1; i >= 0; i--) {
            List<String> output =
                    written.subList(steps.get(i).from(), steps.get(i).to());
            output.clear();
            outputs.get(i).strip().lines().map(String::stripTrailing).forEach(output::add);
        }
        return written;
    }
}
