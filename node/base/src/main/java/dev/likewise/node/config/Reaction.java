package dev.likewise.node.config;

import dev.likewise.node.text.UnicodeText;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One entry of the setting {@code reactions}. A like stores only the position of its reaction in that list, so a
 * position must keep its meaning: two entries for the same position agree if they have a name in common.
 *
 * @param former the name before the operator changed it with {@code FORMER=NAME}; otherwise equal to {@code name}
 * @param name what clients see. If an earlier entry has it too, this reaction is merged into that one
 */
public record Reaction(String former, String name) {
    private static final String NAME = "[^,=\\s\\p{Cntrl}]{1,32}";

    /** Parses {@code NAME} or {@code FORMER=NAME}, and throws {@link IllegalArgumentException} for anything else. */
    static Reaction parse(String text) {
        if (!text.matches(NAME + "(=" + NAME + ")?")) {
            throw new IllegalArgumentException("not a reaction");
        }
        String[] names = text.split("=");
        return new Reaction(names[0], names[names.length - 1]);
    }

    /** Parses the result of {@link #format}. */
    public static List<Reaction> parseList(String text) {
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.split(",")).map(Reaction::parse).toList();
    }

    /** Returns a list as the value of the setting. */
    public static String format(List<Reaction> reactions) {
        return reactions.stream().map(Reaction::toString).collect(Collectors.joining(","));
    }

    /** Returns whether every position of {@code earlier} has the same meaning in {@code later}. */
    public static boolean continues(List<Reaction> earlier, List<Reaction> later) {
        return earlier.size() <= later.size()
                && IntStream.range(0, earlier.size())
                        .noneMatch(kind -> Collections.disjoint(
                                earlier.get(kind).canonicalNames(),
                                later.get(kind).canonicalNames()));
    }

    /** Returns its one or two names, in the form in which names are compared. */
    List<String> canonicalNames() {
        return Stream.of(former, name).map(UnicodeText::canonical).distinct().toList();
    }

    @Override
    public String toString() {
        return former.equals(name) ? name : former + "=" + name;
    }
}
