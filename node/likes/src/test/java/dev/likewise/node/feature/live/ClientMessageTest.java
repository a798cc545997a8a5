package dev.likewise.node.feature.live;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.JsonBody;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientMessageTest {
    /** Jackson replays the fields before the type from a buffer, which must not bypass any check. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                       | type: missing (expected: auth, subscribe,
            {"type":null}                            | type: missing
            {"type":["auth"]}                        | type: missing
            {"type":"java.lang.String"}              | type: another value (expected: auth, subscribe,
            {"type":"auth","type":"auth"}            | type: given twice
            {"token":"a","type":"auth","token":"a"}  | token: given twice
            {"token":{},"type":"auth"}               | token: not a string
            {"x":1,"type":"auth"}                    | x: not known (expected: token)
            {"type":"auth"}                          | token: missing
            {"post":"p","type":"like"}               | id: missing
            {"age_ms":1.5,"type":"like"}             | age_ms: not a whole number
            {"age_ms":1e99999999999,"type":"like"}   | age_ms: not a whole number
            {"posts":[null],"type":"subscribe"}      | posts: not an array of strings
            {"posts":null,"type":"subscribe"}        | posts: not an array of strings
            {"token":"a","type":"auth"} 1            | message: unexpected content
            """)
    void errorNamesTheFieldWhereverTheTypeIs(String message, String error) {
        assertThatThrownBy(() -> JsonBody.read("message", Ids.utf8(message), ClientMessage.class))
                .isInstanceOf(ServiceException.class)
                .hasMessageStartingWith(error);
    }
}
