package dev.likewise.cli.tutorial;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Extracts from a Markdown page the steps that its reader takes. Every fenced block must be one of these:
 *
 * <ul>
 *   <li>{@code console}: commands after {@code $ }, each followed by its complete output.
 *   <li>{@code sh}: commands whose output the page does not show.
 *   <li>any language with {@code title="PATH"}: a file. See {@link Listing}.
 *   <li>{@code mermaid}: a diagram, which has no steps.
 * </ul>
 *
 * <p>What the prose asks the reader to do in a browser is repeated in a comment: {@code <!-- browser: click -->}.
 */
final class Tutorial {
    private static final Pattern ELEMENT = Pattern.compile(
            "^ *```(?<info>[^\\n]*)\\n(?<body>.*?)^ *```$|<!-- browser: (?<action>\\w+) ?(?<argument>.*?) -->",
            Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern TITLED = Pattern.compile("\\w+ title=\"(.+)\"");

    /** A command in the prose, or in a block that is indented or fenced with tildes. */
    private static final Pattern STRAY_COMMAND = Pattern.compile("(?m)(`|^ *)(\\$|\\./likewise|curl) .*");

    /** A line break, unless a backslash continues the command. */
    private static final String END_OF_COMMAND = "(?<!\\\\)\\n";

    private Tutorial() {}

    sealed interface Step {}

    /** A shell command, which must succeed. */
    record Command(String line, Optional<String> output) implements Step {}

    /** An excerpt of a file in {@code docs/examples}, or the whole of any other file, which the reader creates. */
    record Listing(String path, String content) implements Step {}

    record InBrowser(String action, String argument) implements Step {}

    /** @throws IllegalArgumentException if the page has a block or a command that no step would check */
    static List<Step> steps(String markdown) {
        Matcher stray = STRAY_COMMAND.matcher(ELEMENT.matcher(markdown).replaceAll(""));
        if (stray.find()) {
            throw new IllegalArgumentException("no test would run this command: " + stray.group());
        }
        List<Step> steps = new ArrayList<>();
        Matcher element = ELEMENT.matcher(markdown);
        while (element.find()) {
            if (element.group("action") != null) {
                steps.add(new InBrowser(element.group("action"), element.group("argument")));
            } else {
                steps.addAll(block(element.group("info"), element.group("body")));
            }
        }
        return steps;
    }

    private static List<? extends Step> block(String info, String body) {
        Matcher titled = TITLED.matcher(info);
        if (titled.matches()) {
            return List.of(new Listing(titled.group(1), body));
        }
        if (info.equals("console") && body.startsWith("$ ")) {
            return Arrays.stream(body.substring(2).split("(?m)^\\$ "))
                    .map(exchange -> exchange.split(END_OF_COMMAND, 2))
                    .map(parts -> new Command(parts[0], Optional.of(parts[1])))
                    .toList();
        }
        if (info.equals("sh")) {
            return Arrays.stream(body.split(END_OF_COMMAND))
                    .map(line -> new Command(line, Optional.empty()))
                    .toList();
        }
        if (info.equals("mermaid")) {
            return List.of();
        }
        throw new IllegalArgumentException("no test would check this block:\n```" + info + "\n" + body);
    }

    /** Compares an output with the page, where {@code …} stands for any text within one line. */
    static boolean matches(String documented, String actual) {
        String pattern = Arrays.stream(withoutPadding(documented).split("…", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".+"));
        return withoutPadding(actual).matches(pattern);
    }

    /** The width of a table's column depends on the values that vary. */
    private static String withoutPadding(String output) {
        return output.strip().replaceAll(" +", " ");
    }
}
