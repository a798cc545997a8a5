package dev.likewise.simulations;

import static java.util.stream.Collectors.joining;

import dev.likewise.cli.Likewise;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.CommandGroup;
import dev.likewise.testkit.GeneratedDocs;
import java.io.IOException;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates {@code docs/reference/cli.md} from the help of the commands. It is in this module because no other one
 * sees the {@link TestTools}.
 */
class CliReferenceTest {
    private static final String PAGE = "reference/cli.md";

    /** What plain help text cannot mark as code: quoted commands, paths of pages, options, variables and URLs. */
    private static final Pattern CODE = Pattern.compile("(?<![\\w'])'(?<quoted>[^']+)'(?!\\w)"
            + "|docs/(?<page>[\\w/-]+\\.md)"
            + "|(?<![\\w-])--[a-z][a-z0-9-]*|\\b[A-Z]+(_[A-Z]+)+\\b|\\b\\w+://\\S*[\\w/]");

    /** The options that come with {@code --url} or {@code --admin}, which the page says once. */
    private static final Set<String> CONNECTION = Set.of("admin-token-file", "ca-file", "timeout", "token-file");

    private final Map<String, List<CommandSpec>> sections = sections();

    @Test
    void overviewIsCurrent() throws IOException {
        StringBuilder table = new StringBuilder("| Purpose | Commands |\n|---|---|\n");
        sections.forEach((title, commands) -> table.append(commands.stream()
                .map(command ->
                        "[`%s`](#%s)".formatted(name(command), name(command).replace(' ', '-')))
                .collect(joining(", ", "| " + title + " | ", " |\n"))));

        GeneratedDocs.assertSection(PAGE, "the list of commands", table.toString());
    }

    @Test
    void sharedOptionsAreCurrent() throws IOException {
        Map<String, String> options = new TreeMap<>();
        sections.values().stream()
                .flatMap(List::stream)
                .flatMap(CliReferenceTest::options)
                .filter(CliReferenceTest::isShared)
                .forEach(option -> options.put(option.longestName(), item(option)));

        GeneratedDocs.assertSection(PAGE, "the shared options", String.join("\n", options.values()));
    }

    @Test
    void commandsAreCurrent() throws IOException {
        List<String> blocks = new ArrayList<>();
        sections.forEach((title, commands) -> {
            blocks.add("## " + title + " commands");
            commands.forEach(command -> blocks.add(describe(command)));
        });

        GeneratedDocs.assertSection(PAGE, "the help of the commands", String.join("\n\n", blocks));
    }

    /** Returns the commands that can be run, by the section of the help that lists them. */
    private static Map<String, List<CommandSpec>> sections() {
        Map<String, List<CommandLine>> listed = Likewise.sections();
        Map<String, List<CommandSpec>> sections = new LinkedHashMap<>();
        listed.forEach((title, commands) -> sections.put(
                title,
                commands.stream()
                        .flatMap(command ->
                                Stream.concat(Stream.of(command), command.getSubcommands().values().stream()))
                        .filter(command -> !(command.getCommand() instanceof CommandGroup))
                        .map(CommandLine::getCommandSpec)
                        .toList()));
        return sections;
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().replaceFirst("^likewise ", "");
    }

    private static String describe(CommandSpec command) {
        String shared = sharedOptions(command);
        return Stream.of(
                        "### " + name(command),
                        synopsis(command),
                        markdown(command.usageMessage().description()),
                        Stream.concat(
                                        command.positionalParameters().stream(),
                                        options(command).filter(option -> !isShared(option)))
                                .map(CliReferenceTest::item)
                                .collect(joining("\n")),
                        shared.isEmpty() ? "" : "Shared options: " + shared + ".",
                        markdown(command.usageMessage().footer()))
                .filter(block -> !block.isEmpty())
                .collect(joining("\n\n"));
    }

    private static String sharedOptions(CommandSpec command) {
        List<String> names = options(command)
                .filter(option -> isShared(option) && declarer(option) != BaseCommand.class)
                .map(option -> option.longestName().substring(2))
                .toList();
        boolean callsNodes = names.contains("url") || names.contains("admin");
        return names.stream()
                .filter(name -> !callsNodes || !CONNECTION.contains(name))
                .map(name -> "`--" + name + "`")
                .collect(joining(", "));
    }

    /** Returns nothing for a command that has neither parameters nor required options. */
    private static String synopsis(CommandSpec command) {
        String[] custom = command.usageMessage().customSynopsis();
        if (custom.length > 0) {
            return "```text\n" + String.join("\n", custom).formatted() + "\n```";
        }
        String arguments = Stream.concat(
                        options(command).filter(OptionSpec::required).map(CliReferenceTest::label),
                        command.positionalParameters().stream().map(CliReferenceTest::usage))
                .collect(joining(" "));
        return arguments.isEmpty() ? "" : "`likewise " + name(command) + " " + arguments + "`";
    }

    private static String usage(PositionalParamSpec parameter) {
        String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
        return parameter.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static Stream<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !(option.usageHelp() && !isShared(option)))
                .sorted(Comparator.comparing(option -> option.longestName().replaceFirst("^-+", "")));
    }

    private static boolean isShared(OptionSpec option) {
        return declarer(option).getPackage().equals(BaseCommand.class.getPackage())
                || option.longestName().startsWith("--s3-");
    }

    private static Class<?> declarer(OptionSpec option) {
        return ((Member) option.userObject()).getDeclaringClass();
    }

    private static String label(OptionSpec option) {
        return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : "=" + option.paramLabel());
    }

    private static String item(ArgSpec argument) {
        String label = argument instanceof OptionSpec option ? label(option) : argument.paramLabel();
        return "- `" + label + "`: "
                + inline(String.join(" ", argument.description()).formatted());
    }

    /** Converts help text, in which indented lines are aligned columns, or examples of which the page shows one. */
    private static String markdown(String[] help) {
        List<String> blocks = new ArrayList<>();
        List<String> lines = Stream.of(help)
                .flatMap(paragraph -> paragraph.formatted().lines())
                .toList();
        for (int from = 0, to; from < lines.size(); from = to) {
            to = from + 1;
            String line = lines.get(from);
            if (line.startsWith("  ")) {
                while (to < lines.size() && lines.get(to).startsWith("  ")) {
                    to++;
                }
                Stream<String> block = lines.subList(from, to).stream().map(indented -> indented.substring(2));
                if (line.contains("likewise ")) {
                    block.filter(example -> example.contains(" --"))
                            .findFirst()
                            .ifPresent(example -> blocks.add("```sh\n" + example + "\n```"));
                } else {
                    blocks.add(block.collect(joining("\n", "```text\n", "\n```")));
                }
            } else if (!line.isBlank() && !line.equals("Examples:")) {
                blocks.add(inline(line));
            }
        }
        return String.join("\n\n", blocks);
    }

    private static String inline(String text) {
        Matcher code = CODE.matcher(text);
        return code.replaceAll(found -> Matcher.quoteReplacement(
                code.group("page") != null
                        ? "[%s](../%s)".formatted(found.group(), code.group("page"))
                        : "`" + (code.group("quoted") != null ? code.group("quoted") : found.group()) + "`"));
    }
}
