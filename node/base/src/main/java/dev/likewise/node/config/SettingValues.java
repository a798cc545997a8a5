package dev.likewise.node.config;

import dev.likewise.node.config.SettingSources.RawValue;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The parsed values of all settings of a node or gateway, from which the records that declare them are created.
 * Immutable.
 */
final class SettingValues {

    private final Map<String, SettingItem> items;
    private final Map<String, RawValue> given;
    private final Map<String, List<?>> values = new TreeMap<>();
    private final SortedMap<String, String> effective = new TreeMap<>();

    /**
     * Parses the given values and applies the defaults.
     *
     * @param items the settings that the process has, by name
     * @throws IllegalArgumentException if a value is invalid, or a required one is missing
     */
    SettingValues(Map<String, SettingItem> items, Map<String, RawValue> given) {
        this.items = items;
        this.given = given;
        items.forEach((name, item) -> values.put(name, parse(item, given.get(name))));
        applyDependentDefaults();
        items.values().stream()
                .filter(item -> !item.setting().fixed())
                .forEach(item -> effective.put(item.name(), item.format(values.get(item.name()))));
    }

    /** Returns a section as it is when no setting is given. The section must not have required settings. */
    static <T extends Record> T defaults(Class<T> section) {
        return new SettingValues(SettingItem.byName(ApiSettings.class), Map.of()).create(section);
    }

    /** Applies the defaults that depend on other settings. */
    private void applyDependentDefaults() {
        if (jwtSetting().isPresent()) {
            setDefault("jwt", "auth");
        }
        if (values.get("auth").get(0).toString().contains("none")) {
            // Development and load tests send all requests as one user from one address.
            setDefault(0, "rate-user", "rate-address", "rate-visitors", "rate-comments");
        }
        if (values.get("rate-address").equals(List.of(0))) {
            setDefault(0, "rate-new-posts");
        }
        values.getOrDefault("keys-dir", List.of()).forEach(keys -> applyKeysDirectory((Path) keys));
        if (!values.get("tls-cert-file").isEmpty()) {
            setDefault(MemoryShares.connections(true), "connections-max");
        }
        if (values.containsKey("data")) {
            Path data = (Path) values.get("data").get(0);
            setDefault(data.resolve(AuthSettings.VisitorSettings.OWN_KEY), "visitor-generated-key-file");
            jwtSetting()
                    .ifPresent(name -> setDefault(data.resolve(AuthSettings.JwtSettings.OWN_CACHE), "jwt-cache-file"));
        }
    }

    /** A missing file never leaves a port unprotected: it is either replaced by the node's own, or an error later. */
    private void applyKeysDirectory(Path keys) {
        setDefault(keys.resolve("ca.pem"), "gossip-tls-ca-file");
        setDefault(keys.resolve("node.pem"), "gossip-tls-cert-file", "admin-tls-cert-file");
        setDefault(keys.resolve("node.key"), "gossip-tls-key-file", "admin-tls-key-file");
        setDefault(keys.resolve("admin.credentials"), "admin-credentials-file");
        boolean hasPublic = Stream.of("public.pem", "public.key")
                .anyMatch(file -> Files.exists(keys.resolve(file), LinkOption.NOFOLLOW_LINKS));
        setDefault(keys.resolve(hasPublic ? "public.pem" : "node.pem"), "tls-cert-file");
        setDefault(keys.resolve(hasPublic ? "public.key" : "node.key"), "tls-key-file");
        InetSocketAddress gossip = (InetSocketAddress) values.get("gossip").get(0);
        InetSocketAddress admin = (InetSocketAddress) values.get("admin").get(0);
        setDefault(new InetSocketAddress(gossip.getAddress(), admin.getPort()), "admin");
    }

    /** Returns the name of a setting for {@code auth jwt} that was changed from its default. */
    Optional<String> jwtSetting() {
        return given.keySet().stream()
                .filter(name -> name.startsWith("jwt-")
                        && !values.get(name).equals(items.get(name).defaults()))
                .findFirst();
    }

    private void setDefault(Object value, String... names) {
        Stream.of(names).filter(name -> !given.containsKey(name)).forEach(name -> values.put(name, List.of(value)));
    }

    private static List<?> parse(SettingItem item, RawValue given) {
        if (given == null) {
            if (item.isRequired()) {
                throw new IllegalArgumentException(item.name() + ": is missing (expected: " + item.expected()
                        + ", as --" + item.name() + " or " + item.environmentName() + ")");
            }
            return item.defaults();
        }
        if (item.isRepeatable()) {
            return given.values().stream()
                    .flatMap(value -> Stream.of(value.split(",")))
                    .map(String::strip)
                    .filter(value -> !value.isEmpty())
                    .flatMap(item::expand)
                    .map(value -> parse(item, value, given.origin()))
                    .toList();
        }
        if (given.values().size() > 1) {
            throw new IllegalArgumentException(item.name() + ": given "
                    + given.values().size() + " times in " + given.origin() + " (expected: once)");
        }
        return List.of(parse(item, given.values().get(0), given.origin()));
    }

    private static Object parse(SettingItem item, String text, String origin) {
        try {
            return item.parse(text.strip());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    item.name() + ": '" + text + "' in " + origin + " (expected: " + item.expected() + ")", e);
        }
    }

    /** Creates a section and its nested sections. A setting that the process does not have gets its default. */
    <T extends Record> T create(Class<T> section) {
        RecordComponent[] components = section.getRecordComponents();
        Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] arguments = Stream.of(components).map(this::argument).toArray();
        try {
            return section.getDeclaredConstructor(types).newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + section, e);
        }
    }

    private Object argument(RecordComponent component) {
        if (!component.isAnnotationPresent(Setting.class)) {
            return create(component.getType().asSubclass(Record.class));
        }
        SettingItem item = SettingItem.of(component);
        return item.component(values.containsKey(item.name()) ? values.get(item.name()) : item.defaults());
    }

    /** Returns the values that were given explicitly, by name. */
    Map<String, RawValue> given() {
        return Collections.unmodifiableMap(given);
    }

    /** Returns {@link #given} with one setting replaced, or removed if {@code changed} is empty. */
    Map<String, RawValue> givenWith(String name, String... changed) {
        if (!items.containsKey(name)) {
            throw new IllegalArgumentException("setting '" + name + "' is not known");
        }
        Map<String, RawValue> copy = new TreeMap<>(given);
        if (changed.length == 0) {
            copy.remove(name);
        } else {
            copy.put(name, new RawValue(List.of(changed), "--" + name));
        }
        return copy;
    }

    /** Returns the given values with several changes, whose names are checked like those of flags. */
    Map<String, RawValue> givenWith(Map<String, String> changes) {
        Map<String, List<String>> flags = new TreeMap<>();
        changes.forEach((name, value) -> flags.put(name, List.of(value)));
        Map<String, RawValue> copy = new TreeMap<>(given);
        copy.putAll(new SettingSources(items, flags, Map.of()).given);
        return copy;
    }

    /** Returns the formatted value of every setting that is not fixed; an empty string if it has no value. */
    SortedMap<String, String> effective() {
        return Collections.unmodifiableSortedMap(effective);
    }

    boolean has(String name) {
        return !effective.get(name).isEmpty();
    }

    /** @throws IllegalArgumentException unless {@code valid}, naming the setting, its value and what was expected */
    void require(boolean valid, String name, String expected) {
        if (!valid) {
            throw new IllegalArgumentException(name + ": " + effective.get(name) + " (expected: " + expected + ")");
        }
    }

    /** Runs a check whose {@link IllegalArgumentException} says what was expected, and adds the setting to it. */
    void require(String name, Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            require(false, name, e.getMessage());
        }
    }

    /** Requires that both settings have a value, or neither. */
    void requireTogether(String one, String other) {
        require(!has(one) || has(other), one, "with " + other);
        require(!has(other) || has(one), other, "with " + one);
    }

    /** Reports a port conflict early, because the error from binding the port would not name the other setting. */
    void requireDifferentPorts(String name, String other) {
        if (has(name)) {
            InetSocketAddress one = (InetSocketAddress) values.get(name).get(0);
            InetSocketAddress two = (InetSocketAddress) values.get(other).get(0);
            boolean hasWildcard =
                    one.getAddress().isAnyLocalAddress() || two.getAddress().isAnyLocalAddress();
            boolean overlaps = one.equals(two) || (hasWildcard && one.getPort() == two.getPort());
            require(one.getPort() == 0 || !overlaps, name, "another port than " + other);
        }
    }
}
