package dev.likewise.node.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    record Inner(long lagMillis, Optional<Instant> checkedAt, List<String> names) {
        public boolean isLate() {
            return lagMillis > 0;
        }
    }

    record Outer(Inner inner) {}

    @Test
    void valueTypesAreStrings() {
        assertThat(Json.bytes(List.of(
                        Instant.EPOCH,
                        Path.of("a b"),
                        Subject.post("é😀"),
                        Map.of(ErrorCode.NOT_FOUND, ErrorCode.CONFLICT))))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("[\"1970-01-01T00:00:00.000Z\",\"a b\",\"é😀\",{\"not_found\":\"conflict\"}]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "{", "[]", "5", "{}{}", "{\"a\":}", "{\"a\":1", "<html>", "null", "{\"a\":[1}", "\u0000"})
    void inputMustBeExactlyOneObject(String text) {
        assertThatThrownBy(() -> Json.read(Ids.utf8(text), Inner.class)).isInstanceOf(JsonException.class);
    }

    @Test
    void depthIsBounded() {
        assertThatThrownBy(() -> outer("{\"a\":" + "[".repeat(100_000))).isInstanceOf(JsonException.class);
    }

    @Test
    void aRecordIgnoresUnknownMembersAndFillsInMissingValues() {
        Outer outer = outer("{\"inner\":{\"newer\":{},\"lag_ms\":3},\"newer\":1}");

        assertThat(Json.text(outer)).isEqualTo("{\"inner\":{\"lag_ms\":3,\"checked_at\":null,\"names\":[]}}");
        assertThat(outer(Json.text(outer))).isEqualTo(outer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"inner\":{\"checked_at\":\"noon\"}}", "{\"inner\":{\"lag_ms\":1e999}}"})
    void aMissingRecordOrAMalformedValueIsAnError(String text) {
        assertThatThrownBy(() -> outer(text)).isInstanceOf(JsonException.class);
    }

    private static Outer outer(String text) {
        return Json.read(Ids.utf8(text), Outer.class);
    }
}
