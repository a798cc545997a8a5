package dev.likewise.node.http.comments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenWordsTest {
    private static final HiddenWords WORDS = new HiddenWords(
            List.of("spam", "Buy Now", "ass", "god", "idiot", "fall", "Straße", "дурак", "垃圾", "🍆", "88"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spam",
                "SPAM!",
                "eggs,spam",
                "späm",
                "ｓｐａｍ",
                "𝐬𝐩𝐚𝐦",
                "sp\u200bam",
                "sp\u3164am",
                "ꜱᴘᴀᴍ",
                "5p4m",
                "$p@m",
                "s.p.a.m",
                "sp-am",
                "that s p a m again",
                "spaaaam",
                "ѕраm",
                "buy   now",
                "BUY, NOW",
                "a55",
                "1d10t",
                "id!ot",
                "fa11",
                "STRASSE",
                "ДУРАК",
                "这是垃圾啊",
                "nice🍆",
                "go 88"
            })
    void findsAWordBehindItsDisguise(String text) {
        assertThat(WORDS.areIn(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spammer",
                "class",
                "as",
                "good",
                "fail",
                "455",
                "buy it now",
                "now buy",
                "垃 x 圾",
                "888",
                "was sad",
                "",
                "!!!"
            })
    void leavesOtherWordsAlone(String text) {
        assertThat(WORDS.areIn(text)).isFalse();
    }

    @Test
    void punctuationIsNoWord() {
        assertThat(HiddenWords.isWord(" ?! ")).isFalse();
    }

    @Test
    void theLongestListAndTheLongestTextAreQuick() {
        HiddenWords hostile = new HiddenWords(
                IntStream.range(0, 200).mapToObj(i -> "a ".repeat(22) + "b" + i).toList());

        assertTimeoutPreemptively(
                Duration.ofSeconds(10),
                () -> assertThat(hostile.areIn("a ".repeat(5_000))).isFalse());
    }
}
