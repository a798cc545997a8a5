package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.testkit.Allocations;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;

/**
 * The input is a request body, which is read as gzip and as lines of JSON. A decoder may only reject it as the client's
 * fault, and must agree with the JDK or with Jackson's strict mode about everything that it accepts.
 */
public final class BodyFuzzer {
    private static final int INFLATED_BYTES_MAX = 16 << 10;
    private static final int LINES_MAX = 8;

    private static final ObjectMapper STRICT = new ObjectMapper()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private record Fields(Optional<String> text, boolean flag, long integer, double number, List<String> ids) {}

    private BodyFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        Allocations.requireProportionalTo(input, () -> inflate(input));
        Optional<byte[]> inflated = inflate(input);
        if (inflated.isPresent()) {
            assertThat(inflated.get().length).isLessThanOrEqualTo(INFLATED_BYTES_MAX);
            assertThat(inflated.get()).isEqualTo(new GZIPInputStream(new ByteArrayInputStream(input)).readAllBytes());
        }
        for (byte[] line : accepted(() -> JsonBody.lines(input, LINES_MAX)).orElse(List.of())) {
            Allocations.requireProportionalTo(line, () -> read(line));
            if (read(line).isPresent()
                    || accepted(() -> JsonBody.readPart(line, Fields.class)).isPresent()) {
                compare(line);
            }
        }
    }

    private static Optional<Fields> read(byte[] line) {
        return accepted(() -> JsonBody.read(line, Fields.class));
    }

    private static Optional<Fields> read(String name, JsonNode value) throws IOException {
        return read(STRICT.writeValueAsBytes(Map.of(name, value)));
    }

    private static Optional<byte[]> inflate(byte[] input) {
        return accepted(() -> Gzip.inflate(input, size -> {
            if (size > INFLATED_BYTES_MAX) {
                throw new ServiceException(ErrorCode.CONTENT_TOO_LARGE, "the decompressed body");
            }
        }));
    }

    /** Reads each value of an object as each type, so that the fuzzer need not guess the names. */
    private static void compare(byte[] line) throws IOException {
        JsonNode object;
        try {
            object = STRICT.readTree(line);
        } catch (IOException | NumberFormatException inSkippedField) {
            assertThat(read(line)).isEmpty();
            return;
        }
        assertThat(object.isObject()).isTrue();
        for (JsonNode value : object) {
            assertThat(read("text", value).map(fields -> fields.text().orElseThrow()))
                    .isEqualTo(Optional.ofNullable(value.textValue()));
            assertThat(read("flag", value).map(Fields::flag))
                    .isEqualTo(value.isBoolean() ? Optional.of(value.booleanValue()) : Optional.empty());
            read("integer", value)
                    .map(Fields::integer)
                    .ifPresent(number -> assertThat(value.decimalValue()).isEqualByComparingTo(number.toString()));
            read("number", value)
                    .map(Fields::number)
                    .ifPresent(number -> assertThat(Double.isFinite(number)).isTrue());
            read("ids", value)
                    .map(Fields::ids)
                    .ifPresent(ids ->
                            assertThat(value.equals(STRICT.valueToTree(ids))).isTrue());
        }
    }

    private static <T> Optional<T> accepted(Supplier<T> decoding) {
        try {
            return Optional.of(decoding.get());
        } catch (ServiceException rejected) {
            assertThat(rejected.code()).isIn(ErrorCode.BAD_REQUEST, ErrorCode.CONTENT_TOO_LARGE);
            return Optional.empty();
        }
    }
}
