package dev.likewise.node.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
    @ValueSource(
            ints = {
                0x2800, 0xfffc, 0x1d159, 0x13441, 0x13442, 0x303f, 0xfff9, 0xfffb, 0x13430, 0x115f, 0xffa0, 0x17b4,
                0x180e, 0x034f, 0x0301, 0x20e3, 0x093e, 0x16fe4, 0x2d7f, 0xe0100, 0xe0041, 0xffff, 0xfdd0
            })
    void characterThatShowsNothingByItselfIsBlank(int character) {
        String text = Character.toString(character);

        assertThat(List.of(text, text + " \u200d" + text)).allMatch(UnicodeText::isBlank);
        assertThat(Phrases.isSearchable(text)).isFalse();
        assertThat(UnicodeText.isBlank("a" + text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"⠓⠊\u2800⠁", "1\ufe0f\u20e3", "🏽", "कि", "e\u0301", "\u06dd", "\uf8ff", "𝄞", "𓀀", "ㅋ"})
    void textWithOneVisibleCharacterIsNotBlank(String text) {
        assertThat(UnicodeText.isBlank(text)).isFalse();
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
