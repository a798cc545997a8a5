package dev.likewise.node.config;

import dev.likewise.node.config.Settings.Setting;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One setting: reads, checks and shows its values.
 *
 * @param setting its declaration
 * @param type the Java type of one value
 * @param holder {@code List} if it can be given several times, {@code Optional} if it may have no value, else the type
 */
record SettingItem(Setting setting, Class<?> type, Class<?> holder) {
    /** Defaults that depend on the machine. */
    private static final Map<String, Long> OF_MACHINE = ofMachine();

    /** Reflection parses the annotations again on each call. */
    private static final ClassValue<List<SettingItem>> OF_RECORD = new ClassValue<>() {
        @Override
        protected List<SettingItem> computeValue(Class<?> part) {
            return Stream.of(part.getRecordComponents()).map(SettingItem::of).toList();
        }
    };

    private static Map<String, Long> ofMachine() {
        long processors = Runtime.getRuntime().availableProcessors();
        long half = Math.min(256, Math.max(1, processors / 2));
        Map<String, Long> defaults = new HashMap<>(MemoryShares.here().defaults());
        defaults.put("writers", half);
        defaults.put("auth-threads", half);
        defaults.put("read-threads", Math.min(256, Math.max(4, processors)));
        return Map.copyOf(defaults);
    }

    /** The settings of a record, in the order of its components. */
    static List<SettingItem> of(Class<? extends Record> part) {
        return OF_RECORD.get(part);
    }

    private static SettingItem of(RecordComponent component) {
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
        return OF_MACHINE.containsKey(name());
    }

    /** The values when none is given; empty if there is no default. */
    List<?> defaults() {
        if (dependsOnMachine()) {
            long value = OF_MACHINE.get(name());
            return List.of(type == int.class ? (Object) (int) value : (Object) value);
        }
        return setting.value().isEmpty() ? List.of() : List.of(parse(setting.value()));
    }

    /** The allowed values in a few words; completes "expected: …". */
    String expected() {
        if (!setting.expected().isEmpty()) {
            return setting.expected();
        }
        if (!setting.range().isEmpty()) {
            Units units = units();
            return (units == Units.SIZE ? "a size from " : units == Units.DURATION ? "a duration from " : "")
                    + setting.range();
        }
        return type == boolean.class ? "true or false" : setting.pattern().replace("|", " or ");
    }

    private Units units() {
        String range = setting.range();
        return range.endsWith("iB") ? Units.SIZE : range.matches(".*[0-9]") ? Units.COUNT : Units.DURATION;
    }

    /**
     * Reads one value.
     *
     * @throws IllegalArgumentException if the value is not allowed; {@link #expected} has the text for operators
     * @throws ArithmeticException if a number is too large
     */
    Object parse(String text) {
        if (!setting.range().isEmpty()) {
            long value = units().parse(text);
            String[] ends = setting.range().split(" to ");
            require(value >= units().parse(ends[0]) && value <= units().parse(ends[1]));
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
        if (type == CorsOrigin.class) {
            return CorsOrigin.parse(text);
        }
        require(text.matches(setting.pattern()));
        return text;
    }

    private static void require(boolean allowed) {
        if (!allowed) {
            throw new IllegalArgumentException("not allowed");
        }
    }

    /** Formats values so that {@link #parse} reads each of them back. */
    String show(List<?> values) {
        return String.join(",", values.stream().map(this::show).toList());
    }

    private String show(Object value) {
        if (value instanceof Number number) {
            return units().format(number.longValue());
        }
        return value instanceof InetSocketAddress address ? HostPort.text(address) : value.toString();
    }

    /** The values as the record's component takes them. */
    Object component(List<?> values) {
        return isRepeatable()
                ? values
                : holder == Optional.class ? values.stream().findFirst() : values.get(0);
    }
}
