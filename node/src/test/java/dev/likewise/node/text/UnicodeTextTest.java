package dev.likewise.node.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnicodeTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "\u00a0", "\u3000", "\u200b", "\u3164", "\u200d\ufe0f", "\u2060 \u00ad"})
    void textWithoutAVisibleCharacterIsBlank(String text) {
        assertThat(UnicodeText.isBlank(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "ก", "❤️", "🏳️‍🌈", "می\u200cخواهم", "a\tb\r\n"})
    void ordinaryTextIsPlainAndNotBlank(String text) {
        assertThat(UnicodeText.isPlain(text)).isTrue();
        assertThat(UnicodeText.isBlank(text)).isFalse();
    }

    @Test
    void controlCharactersAndLoneSurrogatesAreNotPlain() {
        assertThat(new String[] {"\0", "\033[2J", "\u009b", "a" + (char) 0xd800})
                .noneMatch(UnicodeText::isPlain);
    }

    @Test
    void namesAreEqualWhateverTheKeyboardButDifferentEmojiAreNot() {
        assertThat(UnicodeText.canonical("❤\ufe0f"))
                .isEqualTo(UnicodeText.canonical("❤\ufe0e"))
                .isEqualTo("❤");
        assertThat(UnicodeText.canonical("ole\u0301")).isEqualTo("olé");
        assertThat(UnicodeText.canonical("👍🏽")).isNotEqualTo(UnicodeText.canonical("👍"));
        assertThat(UnicodeText.canonical("🏴󠁧󠁢󠁥󠁮󠁧󠁿")).isNotEqualTo(UnicodeText.canonical("🏴󠁧󠁢󠁳󠁣󠁴󠁿"));
    }
}
