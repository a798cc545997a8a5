package dev.likewise.node.config;

import dev.likewise.common.AddressBlock;
import dev.likewise.common.HostPort;
import dev.likewise.common.Units;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One declared setting, which can parse, validate and format its values.
 *
 * @param setting the declaration
 * @param type the Java type of one value
 * @param holder {@code List} if the setting is repeatable, {@code Optional} if it may be unset, and otherwise
 *     {@code type}
 */
record SettingItem(Setting setting, Class<?> type, Class<?> holder) {
    /** Stands for every constant in a list of enum constants. */
    private static final String ALL = "all";

    /** Defaults that depend on the machine. */
    private static final Map<String, Long> MACHINE_DEFAULTS = machineDefaults();

    private static final Map<Class<?>, String> EXPECTED_BY_TYPE = Map.of(
            boolean.class,
            "true or false",
            Path.class,
            "a file",
            InetSocketAddress.class,
            HostPort.LISTEN_EXPECTED,
            HostPort.class,
            HostPort.REMOTE_EXPECTED);

    /** Cached, because reflection parses the annotations again on every call. */
    private static final ClassValue<List<SettingItem>> BY_SECTION = new ClassValue<>() {
        @Override
        protected List<SettingItem> computeValue(Class<?> section) {
            return Stream.of(section.getRecordComponents())
                    .flatMap(component -> component.isAnnotationPresent(Setting.class)
                            ? Stream.of(of(component))
                            : get(component.getType()).stream())
                    .toList();
        }
    };

    private static Map<String, Long> machineDefaults() {
        long processors = Runtime.getRuntime().availableProcessors();
        return Map.of(
                "memory-budget", MemoryShares.defaultBudget(MemoryShares.HEAP),
                "connections-max", (long) MemoryShares.connections(false),
                "writers", Math.min(256, Math.max(1, processors / 2)),
                "event-loops", Math.min(256, processors),
                "read-threads", Math.min(256, Math.max(16, 2 * processors)));
    }

    /** Returns the settings of a section and its nested sections, in declaration order. */
    static List<SettingItem> of(Class<? extends Record> section) {
        return BY_SECTION.get(section);
    }

    /** Returns {@link #of(Class)} as a new, ordered map. */
    static Map<String, SettingItem> byName(Class<? extends Record> section) {
        Map<String, SettingItem> items = new LinkedHashMap<>();
        of(section).forEach(item -> items.put(item.name(), item));
        return items;
    }

    static SettingItem of(RecordComponent component) {
        Type type = component.getGenericType();
        Class<?> value =
                (Class<?>) (type instanceof ParameterizedType holder ? holder.getActualTypeArguments()[0] : type);
        return new SettingItem(component.getAnnotation(Setting.class), value, component.getType());
    }

    String name() {
        return setting.name();
    }

    String environmentName() {
        return "LIKEWISE_" + name().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    boolean isRepeatable() {
        return holder == List.class;
    }

    boolean isRequired() {
        return holder == type && setting.value().isEmpty();
    }

    boolean dependsOnMachine() {
        return MACHINE_DEFAULTS.containsKey(name());
    }

    /** Returns the default values, which are empty if there is no default. */
    List<?> defaults() {
        if (dependsOnMachine()) {
            long value = MACHINE_DEFAULTS.get(name());
            return List.of(type == int.class ? (Object) (int) value : (Object) value);
        }
        return Stream.of(isRepeatable() ? setting.value().split(",") : new String[] {setting.value()})
                .filter(value -> !value.isEmpty())
                .map(this::parse)
                .toList();
    }

    /** Describes the allowed values, as the continuation of "expected: " in an error message. */
    String expected() {
        if (!setting.expected().isEmpty()) {
            return setting.expected();
        }
        if (!setting.range().isEmpty()) {
            return switch (units()) {
                case COUNT -> setting.range();
                case SIZE -> "a size from " + setting.range();
                case DURATION -> "a duration from " + setting.range();
                case PERIOD -> "a duration from " + setting.range() + ", " + Units.PERIOD_EXAMPLES;
            };
        }
        if (setting.pattern().equals(Setting.ID)) {
            return "1 to 32 of the characters a-z, 0-9 and '-'";
        }
        if (type.isEnum() && isRepeatable()) {
            return ALL + ", or some of " + String.join(", ", constants());
        }
        return EXPECTED_BY_TYPE.getOrDefault(type, pattern().replace("|", " or "));
    }

    /** An enum without a pattern allows all of its constants. */
    private String pattern() {
        return type.isEnum() && setting.pattern().isEmpty() ? String.join("|", constants()) : setting.pattern();
    }

    private List<String> constants() {
        return Stream.of(type.getEnumConstants()).map(this::format).toList();
    }

    /** Returns the values that one word of a repeatable setting stands for. */
    Stream<String> expand(String word) {
        return type.isEnum() && word.equals(ALL) ? constants().stream() : Stream.of(word);
    }

    private Units units() {
        String range = setting.range();
        if (range.matches(".* to [0-9]{2,}d")) {
            return Units.PERIOD;
        }
        return range.endsWith("iB") ? Units.SIZE : range.matches(".*[0-9]") ? Units.COUNT : Units.DURATION;
    }

    /**
     * Parses one value.
     *
     * @throws IllegalArgumentException if the value is not allowed; {@link #expected} has the explanation for operators
     * @throws ArithmeticException if a number is too large
     */
    Object parse(String text) {
        if (!setting.range().isEmpty()) {
            long value = units().parse(text);
            String[] bounds = setting.range().split(" to ");
            require(value >= units().parse(bounds[0]) && value <= units().parse(bounds[1]));
            return type == int.class ? (Object) Math.toIntExact(value) : (Object) value;
        }
        if (type == boolean.class) {
            require(text.matches("true|false"));
            return Boolean.valueOf(text);
        }
        if (type == Path.class) {
            require(!text.isEmpty());
            return Path.of(text);
        }
        if (type == InetSocketAddress.class) {
            return HostPort.parse(text, 0).resolve();
        }
        if (type == HostPort.class) {
            return HostPort.parse(text, 1);
        }
        if (type == AddressBlock.class) {
            return AddressBlock.parse(text);
        }
        if (type == RelationDeclaration.class) {
            return RelationDeclaration.parse(text);
        }
        if (type == Reaction.class) {
            return Reaction.parse(text);
        }
        if (type == CorsOrigin.class) {
            return CorsOrigin.parse(text);
        }
        require(text.matches(pattern()));
        return type.isEnum() ? enumConstant(text) : text;
    }

    private Object enumConstant(String text) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> format(constant).equals(text))
                .findFirst()
                .orElseThrow();
    }

    private static void require(boolean allowed) {
        if (!allowed) {
            throw new IllegalArgumentException("not allowed");
        }
    }

    /** Formats values so that {@link #parse} reads each of them back. */
    String format(List<?> values) {
        return String.join(",", values.stream().map(this::format).toList());
    }

    private String format(Object value) {
        if (value instanceof Number number) {
            return units().format(number.longValue());
        }
        if (value instanceof Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
        return value instanceof InetSocketAddress address ? HostPort.text(address) : value.toString();
    }

    /** Converts the values to the type of the record component. */
    Object component(List<?> values) {
        if (type == MemoryShares.class) {
            return MemoryShares.of((Long) values.get(0));
        }
        return isRepeatable()
                ? values
                : holder == Optional.class ? values.stream().findFirst() : values.get(0);
    }
}
