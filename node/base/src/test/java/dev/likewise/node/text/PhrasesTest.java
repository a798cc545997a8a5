package dev.likewise.node.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Slow;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PhrasesTest {
    private static final Phrases WORDS = new Phrases(List.of(
            "spam", "Buy Now", "ass", "god", "idiot", "fall", "kill", "anal", "bum", "Straße", "дурак", "сука", "垃圾",
            "🍆", "88"));

    private static boolean contains(String text, String phrase) {
        return new Phrases(List.of(phrase)).occurIn(text);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # phrase | a text that contains it | a text that does not
            ขี้ | เหม็นเหมือนขี้เลย | ขอบคุณ
            ควาย | แกมันโง่เหมือนควายจริงๆ | ขอแสดงความยินดีด้วย
            หี | ไอ้ หี | หีบใบนี้สวยมาก
            ข่าว | ผมอ่านข่าวทุกวัน | ผมกินข้าวทุกวัน
            น้ำ | ผมดื่มน้ำทุกวัน | เขานำอาหารมา
            かぎ | かぎをなくした | かきが好き
            バカ | お前はﾊﾞｶだ | バカンスに行く
            ばか | お前はばかだ | 食べたばかりです
            死ね | お前なんか死ね | 死角に注意
            垃圾 | 这是垃圾啊 | 垃 x 圾
            口交 | 他们在口交 | 路口交通很拥挤
            傻逼 | 你个傻逼啊 | 别傻了，没人逼你
            바보 | 너는 바보! | 바다를 보다
            개 | 너는 개 같다 | 개발자입니다
            hell | go to hell | he'll come
            ill | he is ill | I’ll come
            μήλο | ΜΉΛΟ | μηλόπιτα
            sik | SİK | sık sık gelirim
            göt | GÖT | I got it
            şerefsiz | ŞEREFSİZ | şerefli
            scheiße | SCHEISSE | Scheibe
            böse | BÖSE | Börse
            ano | el ANO | feliz año
            coño | ¡COÑO! | un cono de helado
            pena | qué pena | la peña
            cabrón | eres un CABRÓN | carbón
            lồn | LỒN | thành phố lớn
            cặc | con cặc | chào các bạn
            buồi | đầu buồi | chào buổi sáng
            đi | ĐI | di chuyển
            كلب | يا كَلْب | قلب
            حمار | انت حمـــار | حمام
            أحمق | انت أَحْمَق | أحمد
            זונה | זוֹנָה | תזונה
            कम | यह कम है | यह काम है
            कुत्ता | तू कुत्ता है | यह कुर्ता है
            мой | МОЙ дом | мои дома
            ёлка | Ёлка | белка
            idiot | c’est l’idiot | c’est idiotique
            you're out | You’re out | your outfit
            c++ | I write C++. | vitamin c
            c# | C# is fine | plan C
            .net | asp.net | the net
            e-mail | my E-Mail | the mail
            $$$ | win $$$ now | it costs $5
            🇪🇸 | viva 🇩🇪🇪🇸 | 🇩🇪🇸🇪
            🇪🇸 | 🇪🇸🇪🇸 | 🇪🇬🇺🇸
            🖕 | you🖕🏽 | 👍🏽
            ❤️ | I ❤ you | ❤️‍🔥
            🌈 | a 🌈 | 🏳️‍🌈
            🏳️‍🌈 | pride🏳️‍🌈 | 🏳️ and 🌈
            🏴󠁧󠁢󠁥󠁮󠁧󠁿 | go 🏴󠁧󠁢󠁥󠁮󠁧󠁿 | go 🏴󠁧󠁢󠁳󠁣󠁴󠁿
            """)
    void findsWholeWordsInEveryScript(String phrase, String containing, String harmless) {
        assertThat(contains(containing, phrase)).as(containing).isTrue();
        assertThat(contains(harmless, phrase)).as(harmless).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "สวัสดีครับ วันนี้อากาศดีมาก",
                "ขอบคุณสำหรับข้อมูลดีๆ นะคะ",
                "รูปนี้สวยมากเลย ถ่ายที่ไหนครับ",
                "อาหารร้านนี้อร่อยและราคาไม่แพง",
                "พรุ่งนี้ไปเที่ยวทะเลกันไหม",
                "หมอบอกว่าต้องพักผ่อนให้มาก",
                "เขาขี่จักรยานไปโรงเรียน",
                "เป็นกำลังใจให้นะ สู้ๆ",
                "ห้าห้าห้า ตลกมาก",
                "กลับบ้านปลอดภัยนะครับ"
            })
    void aThaiListLeavesHarmlessSentencesVisible(String text) {
        Phrases thai = new Phrases(List.of(
                "ขี้", "หี", "หมา", "ควาย", "เหี้ย", "สัส", "ห่า", "กู", "มึง", "โง่", "บ้า", "ตอแหล", "ชั่ว", "เลว"));

        assertThat(thai.occurIn(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spam",
                "SPAM!",
                "eggs,spam",
                "eggs.spam",
                "_spam_",
                "spam's",
                "s\u0332p\u0332a\u0332m\u0332",
                "ｓｐａｍ",
                "𝐬𝐩𝐚𝐦",
                "ⓈⓅⒶⓂ",
                "sp\u200bam",
                "sp\u200dam",
                "sp\u00adam",
                "sp\u3164am",
                "ѕраm",
                "SP\u0410M",
                "idi\u03bft",
                "дуpак", // with a Latin p
                "buy n\u043ew",
                "buy\nnow",
                "buy   now",
                "STRASSE",
                "ДУРАК",
                "这是垃圾啊",
                "nice🍆",
                "go 88"
            })
    void findsAWordBehindItsDisguise(String text) {
        assertThat(WORDS.occurIn(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spammer",
                "class",
                "cl@ss",
                "as",
                "good",
                "fail",
                "burn",
                "burn the c\u0430ke",
                "Ana!",
                "455",
                "buy it now",
                "now buy",
                "888",
                "was sad",
                "go down",
                "",
                "!!!",
                "\u0301",
                "\u200d"
            })
    void leavesOtherWordsAlone(String text) {
        assertThat(WORDS.occurIn(text)).isFalse();
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            ass | My Galaxy A55 takes good photos
            sos | Born in the 50s
            modem | A modern kitchen
            resign | They will re-sign him
            schwul | Heute ist es schwül
            mose | Wir sammeln Moose
            mama | Te quiero, mamá
            pute | Il est député
            sale | Ce plat est trop salé
            cocô | Adoro água de coco
            hora | Kul att höra
            laska | To wielka łaska
            oldu | Kedim öldü
            sik | Sık sık gelirim
            cuong | Chào anh Cường
            cop | Не выноси сор из избы
            pot | Открой рот
            сука | Я купил сукно
            kai | Εσύ και εγώ
            시발 | 여기가 시발점입니다
            カ | 力 を合わせる
            """)
    void honestCommentThatResemblesAHiddenWordStaysVisible(String phrase, String comment) {
        assertThat(contains(comment, phrase)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5p4m", "spaaam", "s.p.a.m", "s p a m", "späm", "🍆\u200d🍆"})
    void respellingsAreLeftToTheFilterHook(String text) {
        assertThat(WORDS.occurIn(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {" ?! ", "\u200b", "\u3164", "\u0301"})
    void aPhraseWithoutALetterDigitOrSymbolMatchesNothing(String phrase) {
        assertThat(Phrases.isSearchable(phrase)).isFalse();
        assertThat(contains("a " + phrase, phrase)).isFalse();
    }

    @Test
    void aFullListIsSearchedToTheEndOfALongText() {
        List<String> openings = List.of("the", "you", "are", "buy", "click", "free", "go", "what", "stupid", "my");
        Phrases full = new Phrases(IntStream.range(0, 200)
                .mapToObj(i -> openings.get(i % 10) + " thing " + i)
                .toList());
        String text = "What a view, you are the best!!!!!!!! My friends and I should go there. ".repeat(138);

        assertThat(full.occurIn(text)).isFalse();
        assertThat(WORDS.occurIn("$".repeat(10_000))).isFalse();
        assertThat(full.occurIn(text + "my thing 199")).isTrue();
    }

    @Test
    void aRepetitiveTextIsNotAMatch() {
        Phrases hostile = new Phrases(List.of("as".repeat(30) + "x"));

        assertThat(hostile.occurIn("@$".repeat(10))).isFalse();
        assertThat(hostile.occurIn("@$".repeat(5_000))).isFalse();
    }

    static Stream<String> hostileTexts() {
        return Stream.of(
                "a ".repeat(5_000),
                "a ".repeat(4_990) + "a\u0430",
                "as".repeat(5_000),
                "@$".repeat(5_000),
                "a" + "\u0301\u0316".repeat(2_499),
                "a" + "\u0301\u200b\u0316".repeat(1_400),
                "\ufdfa".repeat(3_333),
                "㌀".repeat(3_333),
                "ก".repeat(3_333),
                "ア".repeat(3_333),
                "🇪".repeat(2_500),
                "👨\u200d".repeat(1_400),
                IntStream.range(0x100, 0x100 + 3_333)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining()),
                IntStream.range(0x4e00, 0x4e00 + 3_333)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining()));
    }

    /** Measures CPU time, so that a busy machine does not fail the test. The first search loads ICU's data. */
    @Slow
    @ParameterizedTest(name = "text {index}")
    @MethodSource("hostileTexts")
    void theLongestListAndAHostileTextCostLittleCpu(String text) {
        Phrases hostile = new Phrases(IntStream.range(0, 200)
                .mapToObj(i -> (i % 2 == 0 ? "a " : "as").repeat(22) + "b" + i)
                .toList());
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        boolean first = hostile.occurIn(text);

        long before = threads.getCurrentThreadCpuTime();
        assertThat(hostile.occurIn(text)).isEqualTo(first);

        assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - before)).isLessThan(Duration.ofMillis(500));
    }
}
