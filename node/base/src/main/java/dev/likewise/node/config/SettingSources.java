package dev.likewise.node.config;

import dev.likewise.common.EditDistance;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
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
        Optional.ofNullable(file.isEmpty() ? environment.get(PREFIX + "CONFIG") : file.get(file.size() - 1))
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
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            properties.load(reader);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "config: '" + file + "' cannot be read, " + reason(e) + " (expected: a properties file)", e);
        }
        for (String name : properties.stringPropertyNames()) {
            add(name, List.of(properties.getProperty(name)), file.toString());
        }
    }

    /** Describes the cause, because the message of these exceptions is often only the file name. */
    private static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "as there is no such file";
        }
        return e instanceof AccessDeniedException ? "as permission is denied" : e.getMessage();
    }

    private boolean isKnown(String name) {
        return items.containsKey(name) && !items.get(name).setting().fixed();
    }

    private void add(String name, List<String> values, String origin) {
        if (!isKnown(name)) {
            throw new IllegalArgumentException(
                    "setting '" + name + "' in " + origin + " is not known (expected: " + suggestionFor(name) + ")");
        }
        given.putIfAbsent(name, new RawValue(values, origin));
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
