package dev.likewise.node.http.server;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES;
import static com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.PropertyBindingException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a client's JSON into a flat record, and turns each of Jackson's errors into a 400 that names the field. A record
 * validates its values in its constructor, by throwing a {@link ServiceException}, or an
 * {@link IllegalArgumentException} whose message begins with the field and a colon.
 */
public final class JsonBody {
    /** The body of a request without parameters. */
    public record NoFields() {}

    private static final String BODY = "body";

    /** Jackson keeps thousands of field names in a table that all parsers share, so their length needs a limit. */
    private static final int TOKEN_BYTES_MAX = 128;

    /** One level more than a body has, so that the error for an object in an array can name its field. */
    private static final int DEPTH_MAX = 3;

    private static final JsonFactory PARSERS = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(TOKEN_BYTES_MAX)
                    .maxNumberLength(TOKEN_BYTES_MAX)
                    .maxNestingDepth(DEPTH_MAX)
                    .build())
            .build();

    /** Unknown fields are rejected, so that a typo does not silently select a default. */
    private static final ClassValue<ObjectReader> READERS = new ClassValue<>() {
        @Override
        protected ObjectReader computeValue(Class<?> type) {
            return Json.reader(type).with(FAIL_ON_IGNORED_PROPERTIES, FAIL_ON_NULL_CREATOR_PROPERTIES);
        }
    };

    private JsonBody() {}

    /** Loads Jackson's classes, which would otherwise stall an event loop for most of a second. */
    static void warmUp() {
        record Sample(
                @JsonProperty(required = true) ErrorCode code,
                Optional<Long> number,
                List<String> ids,
                @JsonInclude(NON_DEFAULT) boolean flag,
                Map<String, Instant> times) {}
        read(
                Json.bytes(new Sample(
                        ErrorCode.BAD_REQUEST, Optional.of(1L), List.of(BODY), true, Map.of(BODY, Instant.EPOCH))),
                Sample.class);
    }

    /** Reads a request's body, or one of its {@link #lines}. */
    public static <T> T read(byte[] body, Class<T> type) {
        return read(BODY, body, type);
    }

    /** @param what the name of the whole input in error messages */
    public static <T> T read(String what, byte[] json, Class<T> type) {
        return type.cast(bind(what, json, READERS.get(type)));
    }

    /** Reads some fields of a body, and skips the others. */
    public static <T> T readPart(byte[] body, Class<T> type) {
        return type.cast(bind(BODY, body, READERS.get(type).without(FAIL_ON_IGNORED_PROPERTIES)));
    }

    private static Object bind(String what, byte[] json, ObjectReader reader) {
        try (JsonParser parser = new UniqueFields(what, PARSERS.createParser(json))) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw invalid(what, "not a JSON object");
            }
            try {
                return reader.readValue(parser);
            } catch (MismatchedInputException e) {
                throw mismatch(what, e);
            }
        } catch (InvalidDefinitionException e) {
            throw new IllegalStateException(e);
        } catch (ValueInstantiationException e) {
            throw rejectedByConstructor(e.getCause());
        } catch (IOException e) {
            throw malformed(what, e instanceof JsonMappingException ? e.getCause() : e);
        }
    }

    private static RuntimeException rejectedByConstructor(Throwable cause) {
        if (cause instanceof IllegalArgumentException) {
            return ServiceException.field(cause.getMessage().split(":", 2)[0], cause.getMessage());
        }
        return cause instanceof ServiceException problem ? problem : new IllegalStateException(cause);
    }

    private static ServiceException malformed(String what, Throwable cause) {
        if (cause instanceof StreamConstraintsException) {
            return invalid(
                    what,
                    "nested too deeply, or a name or number is too long (expected: a flat object, and up to "
                            + TOKEN_BYTES_MAX + " bytes for each)");
        }
        return cause instanceof ServiceException problem ? problem : invalid(what, "not JSON");
    }

    /** Must be called while the parser is open. */
    private static ServiceException mismatch(String what, MismatchedInputException e) {
        if (e instanceof PropertyBindingException unknown) {
            return invalid(
                    unknown.getPropertyName(),
                    "not known"
                            + expected(unknown.getKnownPropertyIds().stream()
                                    .map(Object::toString)
                                    .sorted()));
        }
        if (e instanceof InvalidTypeIdException unknown) {
            JsonSubTypes known = unknown.getBaseType().getRawClass().getAnnotation(JsonSubTypes.class);
            return invalid(
                    "type",
                    (unknown.getTypeId() == null ? "missing" : "another value")
                            + expected(Stream.of(known.value()).map(JsonSubTypes.Type::name)));
        }
        if (e.getPath().isEmpty()) {
            return invalid(what, "unexpected content after the object");
        }
        String field = e.getPath().get(0).getFieldName();
        if (e.getProcessor() instanceof JsonParser parser && parser.hasToken(JsonToken.END_OBJECT)) {
            return invalid(field, "missing");
        }
        return invalid(field, wrongType(e.getPath().size() > 1 ? List.class : e.getTargetType()));
    }

    private static String wrongType(Class<?> wanted) {
        if (wanted.isEnum()) {
            return "another value"
                    + expected(Stream.of(wanted.getEnumConstants())
                            .map(name -> name.toString().toLowerCase(Locale.ROOT)));
        }
        return switch (wanted.getSimpleName()) {
            case "String" -> "not a string";
            case "boolean", "Boolean" -> "neither true nor false";
            case "long", "Long" -> "not a whole number";
            case "double", "Double" -> "not a number";
            case "List", "ArrayList" -> "not an array of strings";
            default -> "a value of the wrong type";
        };
    }

    private static String expected(Stream<String> names) {
        String all = names.collect(Collectors.joining(", "));
        return " (expected: " + (all.isEmpty() ? "none" : all) + ")";
    }

    private static ServiceException invalid(String field, String reason) {
        return ServiceException.field(Query.shown(field), Query.shown(field) + ": " + reason);
    }

    /** Returns the value of a field that is required only in some requests, such as this one. */
    public static <T> T require(String field, Optional<T> value) {
        return value.orElseThrow(() -> invalid(field, "missing"));
    }

    /** Validates an array of at most {@code max} ids with {@link Query#checkedId}. */
    public static List<String> checkedIds(String field, List<String> ids, int max) {
        requireAtMost(field, ids, max);
        ids.forEach(id -> Query.checkedId(field, id));
        return ids;
    }

    /** Rejects an array with more than {@code max} elements. */
    public static void requireAtMost(String field, List<String> values, int max) {
        if (values.size() > max) {
            throw invalid(field, values.size() + " of them (expected: at most " + max + ")");
        }
    }

    /**
     * Splits a body into lines, without terminators. Blank lines are kept, so that line numbers stay correct.
     *
     * @throws ServiceException 413 if there are more than {@code max}
     */
    public static List<byte[]> lines(byte[] body, int max) {
        List<byte[]> lines = new ArrayList<>();
        int from = 0;
        while (from < body.length) {
            int to = from;
            while (to < body.length && body[to] != '\n') {
                to++;
            }
            if (lines.size() == max) {
                throw new ServiceException(
                        ErrorCode.CONTENT_TOO_LARGE, "the batch has more lines than " + max + ": send it in parts");
            }
            int end = to > from && body[to - 1] == '\r' ? to - 1 : to;
            lines.add(Arrays.copyOfRange(body, from, end));
            from = to + 1;
        }
        return lines;
    }

    /**
     * Rejects duplicate fields. Jackson's own check allocates a hash set for each line of a batch, which
     * {@code CostsTest} does not allow.
     */
    private static final class UniqueFields extends JsonParserDelegate {
        private static final int FIELDS_MAX = 32;

        private final String what;
        private final List<String> names = new ArrayList<>(4);

        UniqueFields(String what, JsonParser parser) {
            super(parser);
            this.what = what;
        }

        @Override
        public JsonToken nextToken() throws IOException {
            JsonToken token = super.nextToken();
            if (token == JsonToken.FIELD_NAME) {
                if (names.contains(currentName())) {
                    throw invalid(currentName(), "given twice");
                }
                if (names.size() == FIELDS_MAX) {
                    throw invalid(what, "too many fields (expected: only the documented ones)");
                }
                names.add(currentName());
            }
            return token;
        }
    }
}
