package dev.likewise.node.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The node's one JSON mapper. Thread-safe.
 *
 * <p>A record is an object with names in snake case, in which {@code lagMillis} becomes {@code lag_ms} and
 * {@code roundTripMicros} becomes {@code round_trip_us}. Enum constants are in lowercase. Reading never converts a
 * value to another type, and {@link StrictRecords} says which fields may be missing.
 */
public final class Json {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    static final JsonMapper MAPPER = JsonMapper.builder()
            .propertyNamingStrategy(new Names())
            .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
            .withCoercionConfigDefaults(all -> Stream.of(CoercionInputShape.values())
                    .forEach(shape -> all.setCoercion(shape, CoercionAction.Fail)))
            .addModules(new Jdk8Module(), StrictRecords.module(), valueTypes())
            .build();

    private Json() {}

    /** Serializes a value on one line. */
    public static String text(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(value.getClass() + " cannot be serialized", e);
        }
    }

    /** Serializes a value as UTF-8. Jackson's own encoder would escape every emoji, which triples its size. */
    public static byte[] bytes(Object value) {
        return text(value).getBytes(StandardCharsets.UTF_8);
    }

    /** Serializes records or trees as NDJSON in UTF-8. */
    public static byte[] lines(List<?> values) {
        return values.stream()
                .map(value -> text(value) + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Reads what a node or another service has written. Unknown fields are skipped, because a newer version may add
     * some.
     *
     * @throws JsonException if it does not have this type; the message quotes none of the input
     */
    public static <T> T read(byte[] json, Class<T> type) {
        try {
            return Optional.ofNullable(MAPPER.readValue(json, type)).orElseThrow(IOException::new);
        } catch (IOException e) {
            throw new JsonException("not the expected JSON");
        }
    }

    /** Returns a reader that skips unknown fields, unless {@code FAIL_ON_IGNORED_PROPERTIES} is enabled. */
    public static ObjectReader reader(Class<?> type) {
        return MAPPER.readerFor(type);
    }

    /** Formats a time like {@code 2026-01-31T09:30:00.120Z}, always with three fractional digits. */
    public static String time(Instant instant) {
        return TIME.format(instant);
    }

    private static SimpleModule valueTypes() {
        return new SimpleModule()
                .addSerializer(Instant.class, as(Json::time))
                .addSerializer(Path.class, as(Path::toString))
                .addSerializer(ClusterId.class, as(ClusterId::toString))
                .addSerializer(ReplicaId.class, as(ReplicaId::toString))
                .addSerializer(Subject.class, as(Subject::localId))
                .addSerializer(VersionVector.class, as(Json::positions))
                .addDeserializer(Instant.class, new FromStringDeserializer<Instant>(Instant.class) {
                    @Override
                    protected Instant _deserialize(String text, DeserializationContext context) throws IOException {
                        try {
                            return Instant.parse(text);
                        } catch (DateTimeParseException e) {
                            throw context.weirdStringException(text, Instant.class, "not a time");
                        }
                    }
                });
    }

    /** The positions are strings, because JavaScript rounds large numbers. */
    private static Map<ReplicaId, String> positions(VersionVector vector) {
        Map<ReplicaId, String> positions = new LinkedHashMap<>();
        vector.asMap().forEach((origin, position) -> positions.put(origin, Long.toString(position.seq())));
        return positions;
    }

    private static <T> JsonSerializer<T> as(Function<T, Object> representation) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(T value, JsonGenerator out, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(representation.apply(value), out);
            }
        };
    }

    private static final class Names extends PropertyNamingStrategies.SnakeCaseStrategy {
        private static final long serialVersionUID = 1L;

        @Override
        public String translate(String name) {
            return super.translate(name.replaceFirst("Millis$", "Ms").replaceFirst("Micros$", "Us"));
        }
    }
}
