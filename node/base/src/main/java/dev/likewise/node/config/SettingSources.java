package dev.likewise.node.config;

import dev.likewise.common.EditDistance;
import dev.likewise.common.ProtectedFiles;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Collects settings from the command line, the environment and a file. The first source that has a setting wins; values
 * of a repeatable setting are not merged across sources.
 */
final class SettingSources {
    static final String CONFIG = "config";
    private static final String PREFIX = "LIKEWISE_";

    /** Variables that belong to the launcher and to client commands. */
    private static final Pattern NOT_SETTINGS =
            Pattern.compile(PREFIX + "(JAVA_OPTS|NO_BUILD|URL|TOKEN|ADMIN_TOKEN_FILE|CA_FILE|USER|CONFIG)");

    /**
     * Variables that Kubernetes and Docker define for services whose names begin with {@code likewise}; see
     * <a href="https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables">environment
     * variables</a>.
     */
    private static final Pattern SERVICE_VARIABLES =
            Pattern.compile(PREFIX + "([A-Z0-9_]+_)?(SERVICE_(HOST|PORT.*)|PORT(_[0-9]+_(TCP|UDP|SCTP).*)?)");

    /** Only a shell removes quotes. The settings file and Docker's --env-file keep them. */
    private static final Pattern QUOTED = Pattern.compile("\\s*([\"']).*\\1\\s*");

    /** The character that Java substitutes for bytes that it cannot decode. */
    private static final String UNDECODABLE = "\uFFFD";

    private final Map<String, SettingItem> items;
    final Map<String, RawValue> given = new TreeMap<>();

    /**
     * Reads all sources.
     *
     * @param items the settings that the command accepts
     * @param flags by name, without dashes; an empty list means {@code true}
     * @param environment all environment variables of the process
     * @throws IllegalArgumentException if a name is unknown, or the file cannot be read
     */
    SettingSources(Map<String, SettingItem> items, Map<String, List<String>> flags, Map<String, String> environment) {
        this.items = items;
        flags.forEach((name, values) -> {
            if (!name.equals(CONFIG)) {
                add(name, values.isEmpty() ? List.of("true") : List.copyOf(values), "--" + name);
            }
        });
        new TreeMap<>(environment).forEach(this::addVariable);
        List<String> file = flags.getOrDefault(CONFIG, List.of());
        if (flags.containsKey(CONFIG) && file.size() != 1) {
            throw new IllegalArgumentException("config: " + file.size() + " files are given (expected: one)");
        }
        Optional.ofNullable(file.isEmpty() ? environment.get(PREFIX + "CONFIG") : file.get(0))
                .ifPresent(name -> addFile(Path.of(name)));
    }

    private void addVariable(String variable, String value) {
        if (!variable.startsWith(PREFIX) || NOT_SETTINGS.matcher(variable).matches()) {
            return;
        }
        String name =
                variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
        if (variable.equals(variable.toUpperCase(Locale.ROOT)) && isKnown(name)) {
            add(name, List.of(value), variable);
        } else if (!isServiceVariable(variable, value)) {
            throw new IllegalArgumentException("environment variable " + variable
                    + ": names no setting (expected: one of docs/reference/configuration.md)");
        }
    }

    /** {@code LIKEWISE_HTTP_PORT=8080} is an operator's mistake, because a service variable would hold a URL. */
    private static boolean isServiceVariable(String variable, String value) {
        return SERVICE_VARIABLES.matcher(variable).matches()
                && (!variable.endsWith("_PORT") || variable.endsWith("_SERVICE_PORT") || value.contains("://"));
    }

    private void addFile(Path file) {
        ProtectedFiles.violation(file).ifPresent(violation -> {
            throw new IllegalArgumentException("config: '" + file + "' " + violation);
        });
        SettingsFile.read(file).forEach((name, values) -> {
            // Templates such as ${PEERS:-} produce an empty variable where their author means none.
            RawValue earlier = given.get(name);
            if (earlier != null
                    && earlier.origin().startsWith(PREFIX)
                    && earlier.values().get(0).isBlank()) {
                throw new IllegalArgumentException(name + ": the empty " + earlier.origin() + " would override " + file
                        + " (expected: unset the variable, or remove the line)");
            }
            add(name, values, file.toString());
        });
    }

    private boolean isKnown(String name) {
        return items.containsKey(name) && !items.get(name).setting().fixed();
    }

    private void add(String name, List<String> values, String origin) {
        if (!isKnown(name)) {
            throw new IllegalArgumentException(
                    "setting '" + name + "' in " + origin + " is not known (expected: " + suggestionFor(name) + ")");
        }
        values.forEach(value -> requireIntact(name, value, origin));
        given.putIfAbsent(name, new RawValue(values, origin));
    }

    /** Rejects a value that is valid for some settings, but is not what its author meant. */
    private static void requireIntact(String name, String value, String origin) {
        String given = name + ": " + value + " in " + origin;
        if (QUOTED.matcher(value).matches()) {
            throw new IllegalArgumentException(given + " (expected: no quotes, which would be part of the value)");
        }
        if (value.contains(UNDECODABLE)) {
            throw new IllegalArgumentException(given + " (expected: text in UTF-8, and a UTF-8 locale)");
        }
    }

    private String suggestionFor(String name) {
        if (name.equals("bootstrap")) {
            return "no such setting; to found a cluster, run 'likewise node --init' once for its first node";
        }
        return items.values().stream()
                .filter(item -> isKnown(item.name()) && EditDistance.of(item.name(), name) <= 2)
                .min(Comparator.comparingInt(item -> EditDistance.of(item.name(), name)))
                .map(item -> "perhaps " + item.name())
                .orElse("one of docs/reference/configuration.md");
    }

    /**
     * The unparsed values of one setting.
     *
     * @param values at least one
     * @param origin the flag, variable or file, for error messages
     */
    record RawValue(List<String> values, String origin) {}
}
