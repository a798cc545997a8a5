package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Failure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The conditions of {@code --where} on one column, and what they have matched. Not thread-safe. */
final class Filter {
    private static final Pattern SYNTAX = Pattern.compile("([^=!]+)(!?=)(.*)");
    private static final Pattern ZERO_FRACTION = Pattern.compile("[.,]0+$");

    /** @param value compared exactly, except that the empty string matches every missing value */
    private record Condition(String text, boolean excludes, String value) {
        boolean matches(String field) {
            return value.isEmpty() ? Column.isMissing(field) : value.equals(field);
        }
    }

    private final List<Condition> conditions = new ArrayList<>();
    private final Set<Condition> matched = new HashSet<>();
    private final Map<Condition, String> otherSpellings = new HashMap<>();

    /** Parses the values of {@code --where} into filters by column name, or throws a {@link Failure}. */
    static Map<String, Filter> parse(List<String> options) {
        Map<String, Filter> filters = new LinkedHashMap<>();
        for (String option : options) {
            Matcher parts = SYNTAX.matcher(option);
            if (!parts.matches()) {
                throw Failure.usage("--where: '" + option + "' (expected: NAME=VALUE or NAME!=VALUE)");
            }
            filters.computeIfAbsent(parts.group(1), name -> new Filter())
                    .conditions
                    .add(new Condition(option, parts.group(2).equals("!="), parts.group(3)));
        }
        return filters;
    }

    /** The values of the conditions {@code NAME=VALUE}. */
    List<String> selected() {
        return conditions.stream()
                .filter(one -> !one.excludes())
                .map(Condition::value)
                .toList();
    }

    /** @throws Rejection if only its spelling keeps the field from being excluded, as an import cannot be undone */
    boolean accepts(String field) {
        List<Condition> matching =
                conditions.stream().filter(one -> one.matches(field)).toList();
        if (!matching.isEmpty()) {
            matched.addAll(matching);
            return matching.stream().noneMatch(Condition::excludes);
        }
        for (Condition condition : conditions) {
            if (normalized(condition.value()).equals(normalized(field))) {
                if (condition.excludes()) {
                    throw new Rejection(
                            Rejection.shown(field) + " almost matches --where " + condition.text(),
                            "--where compares exactly, so specify each spelling that occurs in the file");
                }
                otherSpellings.putIfAbsent(condition, field);
            }
        }
        return selected().isEmpty();
    }

    private static String normalized(String value) {
        String plain = ZERO_FRACTION.matcher(value.strip()).replaceFirst("");
        return Column.isTrue(plain) ? "1" : Column.isFalse(plain) ? "0" : plain.toLowerCase(Locale.ROOT);
    }

    /** After the last row, warns about each condition that is probably misspelled. */
    void report(Findings findings) {
        for (Condition condition : conditions) {
            String other = otherSpellings.get(condition);
            if (other != null || !matched.contains(condition)) {
                findings.warn("--where " + condition.text()
                        + (matched.contains(condition) ? " misses some rows: " : " matches no row: ")
                        + (other == null ? "check its value" : "the file has the spelling " + Rejection.shown(other)));
            }
        }
    }

    /** Such as {@code = Post, = Article}. */
    String describe() {
        return conditions.stream()
                .map(one -> (one.excludes() ? "!= " : "= ") + (one.value().isEmpty() ? "(empty)" : one.value()))
                .collect(Collectors.joining(", "));
    }
}
