package dev.likewise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.likewise.cli.shell.CommandJson;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A JSON object whose accessors fail the test if a member is missing or has another type. */
public record JsonObject(@JsonValue Map<String, Object> members) {
    public static JsonObject read(byte[] utf8) {
        try {
            return (JsonObject) wrap(CommandJson.read(utf8, Map.class));
        } catch (IOException e) {
            throw new AssertionError("not one JSON object", e);
        }
    }

    private static Object wrap(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> members = new LinkedHashMap<>();
            map.forEach((name, member) -> members.put((String) name, wrap(member)));
            return new JsonObject(members);
        }
        return value instanceof List<?> list
                ? list.stream().map(JsonObject::wrap).toList()
                : value;
    }

    public boolean has(String name) {
        return members.get(name) != null;
    }

    public String text(String name) {
        return member(name, String.class);
    }

    public Optional<String> optionalText(String name) {
        return has(name) ? Optional.of(text(name)) : Optional.empty();
    }

    public long number(String name) {
        return member(name, Number.class).longValue();
    }

    public double decimal(String name) {
        return member(name, Number.class).doubleValue();
    }

    public boolean flag(String name) {
        return member(name, Boolean.class);
    }

    public JsonObject object(String name) {
        return member(name, JsonObject.class);
    }

    public List<JsonObject> list(String name) {
        return elements(name, JsonObject.class);
    }

    public List<String> texts(String name) {
        return elements(name, String.class);
    }

    /** A missing array is empty. */
    private <T> List<T> elements(String name, Class<T> type) {
        List<?> elements = has(name) ? member(name, List.class) : List.of();
        return elements.stream().map(type::cast).toList();
    }

    private <T> T member(String name, Class<T> type) {
        assertThat(members.get(name)).as("%s in %s", name, this).isInstanceOf(type);
        return type.cast(members.get(name));
    }

    @Override
    public String toString() {
        return CommandJson.text(members);
    }
}
