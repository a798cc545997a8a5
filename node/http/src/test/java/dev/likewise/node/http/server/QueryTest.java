package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.api.ServiceException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryTest {
    /** As curl, URLSearchParams, Python's requests, axios and generated clients write two posts. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "posts=my%20post,b%2Bc",
                "posts=my+post%2Cb%2Bc",
                "posts=my+post&user=u&posts=b%2Bc",
                "posts=my+post%2cb%2Bc&posts=my%20post"
            })
    void allListEncodingsAreEquivalent(String query) {
        assertThat(new Query(query).ids("posts", 3)).containsExactly("my post", "b+c");
    }

    @ParameterizedTest
    @CsvSource({"user=a+b,a b", "user=a%20b,a b", "user=a%2Bb,a+b", "user=%C3%BC,ü", "x=1&user=a%26b,a&b"})
    void valuesUseFormEncoding(String query, String text) {
        assertThat(new Query(query).text("user")).isEqualTo(text);
    }

    @Test
    void listLimitAppliesToAllEncodings() {
        assertThat(new Query("p=a,b&p=c").ids("p", 3)).isEqualTo(List.of("a", "b", "c"));
        assertThatThrownBy(() -> new Query("p=a%2Cb&p=c,d").ids("p", 3)).hasMessageContaining("too many ids");
        assertThatThrownBy(() -> new Query("p=a%2C").ids("p", 3)).isInstanceOf(ServiceException.class);
        assertThatThrownBy(() -> new Query("q=a").ids("p", 3)).hasMessageContaining("missing");
    }

    @Test
    void requireOnlyRejectsUnknownParameters() {
        new Query("user=a&&post=b").requireOnly(Set.of("user", "post"), "");

        assertThatThrownBy(() -> new Query("user=a&action=unlike").requireOnly(Set.of("user"), "a like"))
                .hasMessage("action: not a parameter here (a like)");
    }
}
