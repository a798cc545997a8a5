package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RelationDeclarationTest {
    @ParameterizedTest
    @CsvSource({
        "bookmarks, post, false, false",
        "shares, post, true, false",
        "follows, user, true, true",
        "follows:count=private, user, false, false",
        "follows:list=private, user, true, false",
        "reposts:list=public, post, true, true",
        "fans:count=public:target=user, user, true, false"
    })
    void omittedOptionsGetTheirDefaults(String text, String target, boolean publicCount, boolean publicList) {
        RelationDeclaration parsed = RelationDeclaration.parse(text);

        assertThat(parsed)
                .extracting(
                        RelationDeclaration::target, RelationDeclaration::publicCount, RelationDeclaration::publicList)
                .containsExactly(target, publicCount, publicList);
        assertThat(RelationDeclaration.parse(parsed.toString())).isEqualTo(parsed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "likes",
                "visitor",
                "Follows",
                "watch_later",
                "a:",
                "a:public",
                "a:target=comment",
                "a:count=private:list=public",
                "a:count=public:count=private",
                "a,a"
            })
    void invalidDeclarationNamesTheSettingAndWhatItExpects(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GatewayConfig.parse(
                        Map.of(
                                "region",
                                List.of("us"),
                                "cell-url",
                                List.of("a=http://127.0.0.1:1"),
                                "relation",
                                List.of(text)),
                        Map.of()))
                .withMessageStartingWith("relation: ")
                .withMessageContaining("expected: ");
    }
}
