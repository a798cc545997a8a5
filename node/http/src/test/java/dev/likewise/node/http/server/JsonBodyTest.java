package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import dev.likewise.testkit.Allocations;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonBodyTest {
    enum Size {
        SMALL,
        LARGE
    }

    record Order(
            String name,
            Optional<String> note,
            @JsonSetter(nulls = Nulls.AS_EMPTY) Optional<String> parent,
            @JsonProperty(defaultValue = "7") long ageMillis,
            double loss,
            boolean dryRun,
            List<String> ids,
            @JsonProperty(defaultValue = "small") Size size) {
        Order {
            Ids.check("name", name);
        }
    }

    record Switch(@JsonProperty(required = true) boolean on) {}

    @Test
    void missingFieldsHaveTheirDefaults() {
        assertThat(read("{'name':'a','parent':null}"))
                .isEqualTo(new Order("a", Optional.empty(), Optional.empty(), 7, 0, false, List.of(), Size.SMALL));
    }

    @Test
    void numbersAreReadByValue() {
        assertThat(read("{'name':'a','age_ms':1.5e3,'loss':1}"))
                .extracting(Order::ageMillis, Order::loss)
                .containsExactly(1_500L, 1.0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                             | body: not a JSON object
            null                           | body: not a JSON object
            {'name':'a'                    | body: not JSON
            {'ids':['a',                   | body: not JSON
            {'name':'a'}{}                 | body: unexpected content after the object
            {}                             | name: missing
            {'name':'a','name':'a'}        | name: given twice
            {'nmae':'a'}                   | nmae: not known (expected: age_ms, dry_run, ids, loss, name, note, parent, size)
            {'name':null}                  | name: not a string
            {'name':1}                     | name: not a string
            {'name':1.5}                   | name: not a string
            {'name':true}                  | name: not a string
            {'name':[]}                    | name: not a string
            {'name':{}}                    | name: not a string
            {'name':'\\ud800'}             | name: is not valid Unicode at index 0
            {'note':null}                  | note: not a string
            {'note':['a']}                 | note: not a string
            {'age_ms':'1'}                 | age_ms: not a whole number
            {'age_ms':null}                | age_ms: not a whole number
            {'age_ms':1.5}                 | age_ms: not a whole number
            {'age_ms':9223372036854775808} | age_ms: not a whole number
            {'age_ms':1e999999999}         | age_ms: not a whole number
            {'age_ms':1e-999999999}        | age_ms: not a whole number
            {'loss':'1'}                   | loss: not a number
            {'loss':'NaN'}                 | loss: not a number
            {'loss':1e999}                 | loss: not a number
            {'dry_run':1}                  | dry_run: neither true nor false
            {'dry_run':'true'}             | dry_run: neither true nor false
            {'dry_run':''}                 | dry_run: neither true nor false
            {'dry_run':' '}                | dry_run: neither true nor false
            {'dry_run':null}               | dry_run: neither true nor false
            {'ids':'a'}                    | ids: not an array of strings
            {'ids':''}                     | ids: not an array of strings
            {'ids':' '}                    | ids: not an array of strings
            {'ids':null}                   | ids: not an array of strings
            {'ids':[null]}                 | ids: not an array of strings
            {'ids':[1]}                    | ids: not an array of strings
            {'ids':[{}]}                   | ids: not an array of strings
            {'size':0}                     | size: another value (expected: small, large)
            {'size':'SMALL'}               | size: another value (expected: small, large)
            {'size':' small'}              | size: another value (expected: small, large)
            """)
    void errorNamesTheField(String body, String message) {
        assertThatThrownBy(() -> read(body))
                .hasMessage(message)
                .isInstanceOfSatisfying(
                        ServiceException.class,
                        problem -> assertThat(problem.isInvalidField(message.split(":", 2)[0]))
                                .isTrue());
    }

    @Test
    void requiredPrimitiveHasNoDefault() {
        assertThatThrownBy(() -> JsonBody.read(bytes("{}"), Switch.class)).hasMessage("on: missing");
    }

    @Test
    void unknownOrRepeatedFieldIsRejectedAfterTheRecordIsComplete() {
        assertThatThrownBy(() -> JsonBody.read(bytes("{'on':true,'x':1}"), Switch.class))
                .hasMessage("x: not known (expected: on)");
        assertThatThrownBy(() -> JsonBody.read(bytes("{'on':true,'on':true}"), Switch.class))
                .hasMessage("on: given twice");
    }

    @Test
    void invalidUtf8IsRejected() {
        assertThatThrownBy(() -> read("{'name':'ÿ'}")).hasMessage("body: not JSON");
    }

    @Test
    void numberOfSkippedFieldsIsBounded() {
        String body = IntStream.range(0, 100).mapToObj(i -> "'" + i + "':0").collect(Collectors.joining(",", "{", "}"));

        assertThatThrownBy(() -> JsonBody.readPart(bytes(body), Switch.class))
                .hasMessageStartingWith("body: too many fields");
    }

    @Test
    void depthOfSkippedFieldsIsBounded() {
        assertThatThrownBy(() -> JsonBody.readPart(bytes("{'x':[[[]]],'on':true}"), Switch.class))
                .hasMessageStartingWith("body: nested too deeply");
    }

    @ParameterizedTest
    @ValueSource(strings = {"unknown", "name", "ids"})
    void largeInvalidValueIsNotBuffered(String field) {
        byte[] body = bytes("{'" + field + "':[" + "[],".repeat(300_000) + "[]]}");

        Allocations.requireProportionalTo(
                bytes(field),
                () -> assertThatThrownBy(() -> JsonBody.read(body, Order.class)).hasMessageStartingWith(field));
    }

    private static Order read(String body) {
        return JsonBody.read(bytes(body), Order.class);
    }

    private static byte[] bytes(String body) {
        return body.replace('\'', '"').getBytes(StandardCharsets.ISO_8859_1);
    }
}
