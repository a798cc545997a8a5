package dev.likewise.node.json;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Binds JSON written by {@link JsonText}, possibly by another version, to records. Unknown members are ignored. A
 * missing string, list or map is empty, a missing number is zero, and a missing record is an error.
 */
final class RecordBinder {
    private static final JsonObject NOTHING = new JsonObject(Map.of());

    private RecordBinder() {}

    static <T extends Record> T bind(JsonObject json, Class<T> type) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = Arrays.stream(components)
                .map(component -> value(json, component))
                .toArray();
        try {
            Constructor<T> constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            throw new JsonException(e.getCause().getMessage());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " cannot be instantiated", e);
        }
    }

    private static Object value(JsonObject json, RecordComponent component) {
        String name = JsonText.name(component);
        if (!json.has(name) && name.equals("shard")) {
            return -1;
        }
        return value(name, json.members().get(name), component.getGenericType());
    }

    /**
     * @param json null if the member is null or missing
     */
    private static Object value(String name, Object json, Type type) {
        if (!(type instanceof ParameterizedType generic)) {
            return value(name, json, (Class<?>) type);
        }
        Type[] of = generic.getActualTypeArguments();
        if (generic.getRawType() == Optional.class) {
            return json == null ? Optional.empty() : Optional.of(value(name, json, of[0]));
        }
        if (generic.getRawType() == Map.class) {
            Map<Object, Object> map = new LinkedHashMap<>();
            object(name, json)
                    .members()
                    .forEach((key, element) -> map.put(value(name, key, of[0]), value(key, element, of[1])));
            return map;
        }
        List<?> list = json == null ? List.of() : JsonObject.cast(name, json, List.class);
        List<Object> elements =
                list.stream().map(element -> value(name, element, of[0])).toList();
        return generic.getRawType() == Set.class ? new LinkedHashSet<>(elements) : elements;
    }

    @SuppressWarnings("unchecked")
    private static Object value(String name, Object json, Class<?> type) {
        if (type.isRecord() && type != Subject.class) {
            return bind(JsonObject.cast(name, json, JsonObject.class), (Class<? extends Record>) type);
        }
        if (type == VersionVector.class) {
            return vector(object(name, json));
        }
        if (type == boolean.class) {
            return json != null && JsonObject.cast(name, json, Boolean.class);
        }
        if (type == Double.class) {
            return JsonObject.cast(name, json, Number.class).doubleValue();
        }
        if (type.isPrimitive() || type == Long.class) {
            Number number = json == null ? 0 : JsonObject.cast(name, json, Number.class);
            return type == int.class
                    ? (Object) number.intValue()
                    : type == double.class ? (Object) number.doubleValue() : (Object) number.longValue();
        }
        return type == String.class && json == null
                ? ""
                : parsed(name, JsonObject.cast(name, json, String.class), type);
    }

    private static JsonObject object(String name, Object json) {
        return json == null ? NOTHING : JsonObject.cast(name, json, JsonObject.class);
    }

    private static VersionVector vector(JsonObject json) {
        Map<ReplicaId, LogPosition> positions = new LinkedHashMap<>();
        for (String origin : json.members().keySet()) {
            try {
                positions.put(ReplicaId.parse(origin), new LogPosition(Long.parseLong(json.text(origin)), 0));
            } catch (IllegalArgumentException e) {
                throw new JsonException("not a version vector: " + e.getMessage());
            }
        }
        return VersionVector.of(positions);
    }

    private static Object parsed(String name, String text, Class<?> type) {
        try {
            if (type == String.class) {
                return text;
            }
            if (type == ReplicaId.class) {
                return ReplicaId.parseEntry(text);
            }
            if (type == Subject.class) {
                return Subject.post(text);
            }
            if (type == Instant.class) {
                return Instant.parse(text);
            }
            if (type == Path.class) {
                return Path.of(text);
            }
            if (type.isEnum()) {
                return Arrays.stream(type.getEnumConstants())
                        .filter(constant ->
                                constant.toString().toLowerCase(Locale.ROOT).equals(text))
                        .findFirst()
                        .orElseThrow();
            }
        } catch (RuntimeException e) {
            throw new JsonException("\"" + name + "\" is \"" + text + "\" (expected: " + type.getSimpleName() + ")");
        }
        throw new IllegalStateException(name + ": cannot bind JSON to " + type);
    }
}
