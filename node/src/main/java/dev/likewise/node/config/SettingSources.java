package dev.likewise.node.config;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Collects settings from the command line, the environment and a file. The first of these that gives a setting wins, also
 * for settings that can be given several times.
 */
final class SettingSources {
    private static final String CONFIG = "config";
    private static final String PREFIX = "LIKEWISE_";

    /** Variables of the launcher and of client commands. */
    private static final Pattern NOT_SETTINGS = Pattern.compile(PREFIX + "(JAVA_OPTS|NO_BUILD|URL|TOKEN|USER|CONFIG)");

    /**
     * Variables that Kubernetes and Docker make for services whose names begin with {@code likewise}: see <a
     * href="https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables">environment variables</a>.
     */
    private static final Pattern OF_SERVICES =
            Pattern.compile(PREFIX + "([A-Z0-9_]+_)?(SERVICE_(HOST|PORT.*)|PORT(_[0-9]+_(TCP|UDP|SCTP).*)?)");

    /** Settings of earlier versions, and the values that are constants now. */
    private static final Map<String, String> CONSTANTS = Map.ofEntries(
            Map.entry("resend", "3s"),
            Map.entry("purge-rows", "500"),
            Map.entry("snapshot-window", "8"),
            Map.entry("snapshot-retry", "2s"),
            Map.entry("snapshot-give-up", "30s"),
            Map.entry("snapshots-served", "4"),
            Map.entry("lane-every", "100ms"),
            Map.entry("lane-subjects", "50000"),
            Map.entry("rate-buckets-max", "100000"),
            Map.entry("event-loops", "half of the processors"),
            Map.entry("read-queue-max", "1024"),
            Map.entry("batches-max", "16"),
            Map.entry("http2-streams-max", "128"));

    private final Map<String, Given> given = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * The text given for one setting.
     *
     * @param values at least one
     * @param origin the flag, variable or file, for messages
     */
    record Given(List<String> values, String origin) {}

    /**
     * Reads all sources.
     *
     * @param flags by name without dashes; no value means true
     * @param environment all variables of the process
     * @throws IllegalArgumentException if a name is unknown, or the file cannot be read; one sentence
     */
    SettingSources(Map<String, List<String>> flags, Map<String, String> environment) {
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

    /** What is given, by setting. */
    Map<String, Given> given() {
        return given;
    }

    /** A sentence for each given setting that has no effect any more. */
    List<String> warnings() {
        return warnings;
    }

    private void addVariable(String variable, String value) {
        if (!variable.startsWith(PREFIX) || NOT_SETTINGS.matcher(variable).matches()) {
            return;
        }
        String name = variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
        if (variable.equals(variable.toUpperCase(Locale.ROOT)) && isKnown(name)) {
            add(name, List.of(value), variable);
        } else if (!isOfService(variable, value)) {
            throw new IllegalArgumentException("environment variable " + variable
                    + ": names no setting (expected: one of docs/configuration.md)");
        }
    }

    /** {@code LIKEWISE_HTTP_PORT=8080} is an error of the operator's and not of a service: a service has a URL there. */
    private static boolean isOfService(String variable, String value) {
        return OF_SERVICES.matcher(variable).matches()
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

    /** The exceptions' own messages are often the file's name alone. */
    private static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "as there is no such file";
        }
        return e instanceof AccessDeniedException ? "as this user may not" : e.getMessage();
    }

    private static boolean isKnown(String name) {
        return NodeConfig.ITEMS.containsKey(name) || CONSTANTS.containsKey(name);
    }

    private void add(String name, List<String> values, String origin) {
        if (!isKnown(name)) {
            throw new IllegalArgumentException(
                    "setting '" + name + "' in " + origin + " is not known (expected: " + nearest(name) + ")");
        }
        SettingItem item = NodeConfig.ITEMS.get(name);
        if (item == null || item.setting().fixed()) {
            warnings.add(name + ": '" + String.join(",", values) + "' in " + origin + " has no effect (fixed now: "
                    + (item == null ? CONSTANTS.get(name) : item.setting().value()) + "): remove it");
        } else {
            given.putIfAbsent(name, new Given(values, origin));
        }
    }

    private static String nearest(String name) {
        return NodeConfig.ITEMS.values().stream()
                .filter(item -> !item.setting().fixed() && EditDistance.of(item.name(), name) <= 2)
                .findFirst()
                .map(item -> "perhaps " + item.name())
                .orElse("one of docs/configuration.md");
    }
}
