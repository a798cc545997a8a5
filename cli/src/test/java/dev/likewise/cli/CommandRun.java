package dev.likewise.cli;

import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Shell.Prompt;
import dev.likewise.cli.shell.Time;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The result of running one command as a user would. */
public final class CommandRun {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> questions = new ArrayList<>();
    private final int exitCode;

    private CommandRun(Map<String, String> environment, boolean terminal, Time time, String... arguments) {
        this(environment, terminal, time, Prompt.NONE, arguments);
    }

    private CommandRun(
            Map<String, String> environment, boolean terminal, Time time, Prompt prompt, String... arguments) {
        Shell shell = new Shell(
                new PrintWriter(out),
                new PrintWriter(err, true),
                environment,
                terminal,
                terminal,
                time,
                question -> {
                    questions.add(question);
                    return prompt.ask(question);
                },
                new TestStop());
        exitCode = Main.run(shell, arguments);
    }

    /** Without a terminal and without variables. */
    public static CommandRun of(String... arguments) {
        return new CommandRun(Map.of(), false, new SkippingTime(), arguments);
    }

    public static CommandRun with(Map<String, String> environment, String... arguments) {
        return new CommandRun(environment, false, new SkippingTime(), arguments);
    }

    public static CommandRun onTerminal(Map<String, String> environment, String... arguments) {
        return new CommandRun(environment, true, new SkippingTime(), arguments);
    }

    /** Runs with a user who types this response at every prompt. */
    public static CommandRun answering(String response, String... arguments) {
        return new CommandRun(
                Map.of("NO_COLOR", "1"), true, new SkippingTime(), question -> Optional.of(response), arguments);
    }

    /** Like {@link #withNodes}, with a user at the prompt. */
    public static CommandRun prompting(Prompt user, String... arguments) {
        return new CommandRun(Map.of("NO_COLOR", "1"), true, Time.SYSTEM, user, arguments);
    }

    /** Runs against real nodes, which need real time between polls. */
    public static CommandRun withNodes(String... arguments) {
        return withNodes(Map.of(), arguments);
    }

    public static CommandRun withNodes(Map<String, String> environment, String... arguments) {
        return new CommandRun(environment, false, Time.SYSTEM, arguments);
    }

    public int exitCode() {
        return exitCode;
    }

    /** The prompts that the command showed. */
    public List<String> questions() {
        return List.copyOf(questions);
    }

    public String out() {
        return out.toString();
    }

    public List<String> lines() {
        return out().lines().toList();
    }

    public String err() {
        return err.toString();
    }

    /** Standard output as one JSON object; fails if anything else is there. */
    public JsonObject json() {
        return JsonObject.read(out().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "exit code " + exitCode + "\n--- out\n" + out + "--- err\n" + err;
    }
}
