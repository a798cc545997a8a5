package dev.likewise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Shell;
import dev.likewise.testkit.Slow;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class HelpTest {
    private static final String EXAMPLE = "  likewise ";

    static Stream<String> commands() {
        return commandLine().getSubcommands().keySet().stream();
    }

    private static Stream<CommandLine> tree(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(HelpTest::tree));
    }

    static Stream<String> examples() {
        return tree(commandLine()).flatMap(HelpTest::examplesOf);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void eachCommandHasHelpWithExamples(String command) {
        CommandRun run = CommandRun.of(command, "--help");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("Usage: likewise " + command).contains("Examples:\n" + EXAMPLE + command);
    }

    @ParameterizedTest
    @MethodSource("examples")
    @Slow
    void eachExampleIsUnderstood(String example) {
        String[] arguments = example.substring(EXAMPLE.length())
                .replaceFirst(" > .*", "")
                .trim()
                .split(" +");

        assertThatCode(() -> commandLine().parseArgs(arguments)).doesNotThrowAnyException();
    }

    @Test
    void topLevelHelpListsAllCommands() {
        CommandRun run = CommandRun.of("--help");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        commands().forEach(command -> assertThat(run.out()).containsPattern("(?m)^\\w* +" + command + " "));
    }

    @Test
    void packagesDoNotListTheTestTools() {
        assertThat(CommandRun.of("--help").out()).doesNotContain("  sim ", "  replay ");
    }

    @Test
    void helpNeverWrapsInsideAWordOrUrl() {
        tree(commandLine()).skip(1).forEach(command -> {
            CommandSpec spec = command.getCommandSpec();
            List<String> words = Stream.concat(
                            Stream.of(spec.usageMessage().description()),
                            spec.args().stream().flatMap(argument -> Stream.of(argument.description())))
                    .flatMap(paragraph -> Stream.of(paragraph.formatted().split("\\s+")))
                    .toList();
            assertThat(command.getUsageMessage()).contains(words);
        });
    }

    @Test
    void versionCommandPrintsTheSameAsTheOption() {
        assertThat(CommandRun.of("version").out())
                .isEqualTo(CommandRun.of("--version").out());
    }

    @Test
    void mistypedSubcommandGetsASuggestion() {
        assertThat(CommandRun.of("cluster", "member").err()).contains("did you mean 'members'?");
    }

    @Test
    void versionNamesTheProgramAndJava() {
        CommandRun run = CommandRun.of("--version");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).startsWith("likewise ").contains(", Java " + Runtime.version());
    }

    @Test
    void missingCommandPointsToTheHelp() {
        CommandRun run = CommandRun.of();

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).isEqualTo("likewise: no command given: see 'likewise --help'\n");
    }

    @Test
    void aMistypedOptionGetsASuggestion() {
        CommandRun run = CommandRun.of("count", "p1", "--jsn");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .isEqualTo(
                        "likewise: count has no option '--jsn': did you mean '--json'? See 'likewise count --help'\n");
        assertThat(CommandRun.of("like", "p1", "--frobnicate=3").err())
                .isEqualTo("likewise: like has no option '--frobnicate': see 'likewise like --help'\n");
    }

    @Test
    void aMistypedCommandGetsASuggestion() {
        CommandRun run = CommandRun.of("lik", "p1", "--user", "u1");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).isEqualTo("likewise: no command 'lik': did you mean 'like'? See 'likewise --help'\n");
        assertThat(CommandRun.of("members").err()).contains("did you mean 'cluster members'?");
        assertThat(CommandRun.of("frobnicate").err())
                .isEqualTo("likewise: no command 'frobnicate': see 'likewise --help'\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "like p1 p2 --user u1|'p2' is an unexpected argument",
                "like --user u1|POST is missing",
                "cluster wait|--converged is missing",
                "restore b|--data is missing",
                "like p1 --user|--user needs a value",
                "like p1 --user --json|--user needs a value",
                "like p1 --user a --user b|--user: given more than once (expected: once)",
                "likers p1 --limit x|--limit: 'x' (expected: a whole number)",
                "fault eu --loss much|--loss: 'much' (expected: a number)",
                "fault eu --delay slow|--delay: 'slow' (expected: a duration such as 500ms, 10s, 2m, 1h or 7d)",
                "count p --timeout 30|--timeout: '30' (expected: a duration such as 500ms, 10s, 2m, 1h or 7d)",
                "count p --timeout 999999999d|--timeout: '999999999d' (expected: at most 36500d)",
                "dev --port high|--port: 'high' (expected: a whole number)"
            })
    void usageErrorsAreOneSentence(String line, String sentence) {
        String[] arguments = line.split(" ");
        String command = line.startsWith("cluster ") ? arguments[0] + " " + arguments[1] : arguments[0];
        CommandRun run = CommandRun.of(arguments);

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).isEqualTo("likewise: " + sentence + ": see 'likewise " + command + " --help'\n");
    }

    @Test
    void aMissingPostIsNamed() {
        CommandRun run = CommandRun.of("like", "--user", "u1");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .contains("POST")
                .contains("see 'likewise like --help'")
                .hasLineCount(1);
    }

    @Test
    void invalidDurationIsExplained() {
        assertThat(CommandRun.of("count", "p1", "--timeout", "soon").err())
                .contains("'soon' (expected: a duration such as 500ms, 10s, 2m, 1h or 7d)")
                .hasLineCount(1);
    }

    @Test
    void helpIsColoredOnlyOnATerminalWithoutNoColor() {
        assertThat(CommandRun.onTerminal(Map.of(), "count", "--help").out()).contains("\u001B[");
        assertThat(CommandRun.onTerminal(Map.of("NO_COLOR", "1"), "count", "--help")
                        .out())
                .doesNotContain("\u001B");
        assertThat(CommandRun.of("count", "--help").out()).doesNotContain("\u001B");
    }

    private static Stream<String> examplesOf(CommandLine command) {
        return Arrays.stream(command.getCommandSpec().usageMessage().footer()).filter(line -> line.startsWith(EXAMPLE));
    }

    @Test
    void helpMayPrecedeTheCommand() {
        assertThat(CommandRun.of("help", "like").out())
                .isEqualTo(CommandRun.of("like", "--help").out())
                .contains("Usage: likewise like");
        assertThat(CommandRun.of("help").out())
                .isEqualTo(CommandRun.of("--help").out())
                .startsWith("Usage: likewise COMMAND");
    }

    static CommandLine commandLine() {
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        return Likewise.commandLine(
                new Shell(nowhere, nowhere, Map.of(), false, false, new SkippingTime(), new TestStop()));
    }

    @Test
    void globalOptionsMayPrecedeTheCommand() {
        CommandLine line = commandLine();

        assertThat(List.of(Main.globalsLast(line, "--json", "--url", "http://a", "--timeout=3s", "count", "p1")))
                .containsExactly("count", "--json", "--url", "http://a", "--timeout=3s", "p1");
        assertThat(Main.globalsLast(line, "count", "--json")).containsExactly("count", "--json");
        assertThat(Main.globalsLast(line, "--help")).containsExactly("--help");
        assertThat(Main.globalsLast(line, "--url")).containsExactly("--url");
        assertThat(Main.globalsLast(line)).isEmpty();
    }
}
