package dev.likewise.node.feature.comments;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In the templates, {@code {a|b}} is a random choice, {@code #} a random number and {@code %} a random id. */
class DuplicatesTest {
    private static final int POSTS_MAX = 4;
    private static final Pattern VARIABLE = Pattern.compile("\\{([^}]*)}|#|%");

    private final AtomicLong nanos = new AtomicLong();
    private final Duplicates duplicates = new Duplicates(POSTS_MAX, nanos::get);
    private final Random random = new Random(1);
    private int comments;

    private String vary(String template) {
        return VARIABLE.matcher(template).replaceAll(match -> {
            if (match.group(1) == null) {
                return match.group().equals("#") ? Integer.toString(100 + random.nextInt(900)) : letters(11);
            }
            String[] choices = match.group(1).split("\\|", -1);
            return choices[random.nextInt(choices.length)];
        });
    }

    private String letters(int count) {
        return random.ints(count, 'a', 'z' + 1).mapToObj(Character::toString).collect(Collectors.joining());
    }

    private boolean add(String post, String user, String text) {
        return duplicates.add(post, user, "comment" + ++comments, text);
    }

    /** Returns the numbers of the comments that are not held. Each is under its own post. */
    private List<Integer> passed(int count, IntFunction<String> user, IntFunction<String> text) {
        return IntStream.range(0, count)
                .filter(i -> !add("post" + i, user.apply(i), text.apply(i)))
                .boxed()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{Hey|Hi|Wow|OMG}! {Buy|Get|Order} cheap watches at best-watches.example/%, {lowest|best} prices {today|now|online} {🔥|💰|}",
                "Earn $# a day from home! {Visit|See|Open} bit.ly/%",
                "I made # dollars last week {working|trading} from home, {message|text} me and I will {show|teach} you how it works %",
                "{FREE|free|Ｆｒｅｅ|f r e e|frее} {followers|f0llowers|𝐟𝐨𝐥𝐥𝐨𝐰𝐞𝐫𝐬} for your page, call +1 555 # #",
                "https://spam.example/offer",
                "{B|В}UY {C|С}{H|Н}{E|Е}{A|А}{P|Р} W{A|А}{T|Т}{C|С}{H|Н}{E|Ε}S {A|Α}{T|Τ} {T|Т}{H|Η}{E|Е} {B|Β}{E|Е}S{T|Т} {P|Р}RI{C|С}{E|Е}, {O|О}NLY $#",
                "The best offers of the year are waiting at https://sneak.example?%",
                "{你好|亲|哈喽}，加微信 vx#，{免费|限时}领取精美礼品，{先到先得|名额有限}",
                "{高薪|在家}兼职刷单，日赚#元，无需经验，{时间自由|工资日结}，有意者请私信联系我{！|～|。}",
                "{今だけ|本日限定}！在宅で月収#万円を稼ぐ方法を無料で教えます。{詳しくは|続きは}プロフィールのリンクから",
                "{안녕하세요|여러분} 집에서 하루 #만원 버는 방법 {무료로|지금} 알려드립니다 카톡 abc# 문의하세요",
                "{Привет|Внимание}! Заработок от # рублей в день без {вложений|опыта}, {пиши|пишите} в личные сообщения прямо сейчас",
                "{مرحبا|عاجل} اربح # دولار يوميا من المنزل بدون {خبرة|رأس مال} تواصل معنا على الواتساب الآن للتفاصيل",
                "{नमस्ते|दोस्तों} घर बैठे रोज़ # रुपये कमाएँ, {अभी|आज ही} व्हाट्सऐप पर संपर्क करें 98765#",
                "{สวัสดี|ด่วน} รับสมัครงานออนไลน์ รายได้วันละ # บาท {ทำที่บ้านได้|ไม่ต้องลงทุน} สนใจแอดไลน์ job#"
            })
    void variationsOfAnAdvertisementByManyUsersAreHeldAfterTheFirstFew(String template) {
        assertThat(passed(30, i -> "bot" + i, i -> vary(template)))
                .startsWith(0, 1, 2, 3)
                .hasSizeLessThanOrEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Check out my profile for {more|great} pictures today",
                "想赚钱的朋友快来看看我的{主页|头像}",
                "加微信 hb#888 领红包",
                "Click here https://win.example/?r=#",
                "Free crypto at https://scam.example/win % % %"
            })
    void shorterTextIsHeldIfOneUserRepeatsIt(String template) {
        assertThat(passed(30, i -> "spammer", i -> vary(template))).hasSizeBetween(POSTS_MAX, 8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Congratulations!",
                "{Congratulations|Congrats}{!|!!!} So happy for you both {🎉|❤️|}",
                "Happy birthday! I hope you have a wonderful day!",
                "Happy New Year 2026-2027 to all of you, friends!",
                "Merry Christmas and a happy New Year to you and your whole family!",
                "Congratulations on reaching 1000 followers, well deserved!",
                "祝你新年快乐，身体健康，万事如意，阖家幸福！",
                "Congratulations on your 25th anniversary, well deserved!",
                "So sorry for your loss. Thinking of you and your family.",
                "🎉",
                "{thank.you|Congrats.Well done|R.I.P.brother|I love Node.js}",
                "Congratulations on your wedding! 04-01-2027",
                "❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️❤️",
                "hahahahahahahahahahahahahahahahahahahahahahahahahahahahahahahaha",
                "哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈哈",
                "恭喜恭喜！",
                "祝你新年快乐，万事如意，心想事成！",
                "お誕生日おめでとうございます！素敵な一年になりますように",
                "생일 축하합니다! 행복한 하루 보내세요",
                "Поздравляю с днём рождения! Счастья и здоровья!",
                "ألف مبروك وعقبال المزيد من النجاح",
                "Herzlichen Glückwunsch zum Geburtstag und alles Gute!",
                "https://www.youtube.com/watch?v=%",
                "Check this out: https://www.youtube.com/watch?v=%",
                "https://x.com/news/status/####"
            })
    void hundredPeopleMayWriteTheSameGreeting(String template) {
        assertThat(passed(100, i -> "user" + i, i -> vary(template))).hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Congratulations! 🎉",
                "Thank you so much for sharing this!",
                "Happy New Year to you and your family!",
                "新年快乐，万事如意！"
            })
    void oneUserMayGreetEverybody(String greeting) {
        assertThat(passed(100, i -> "friend", i -> greeting)).hasSize(100);
    }

    @Test
    void copiesOfOneUserUnderOnePostAreHeldButRetriesAndEditsAreNot() {
        String advertisement = "Buy cheap watches at best-watches.example";

        assertThat(IntStream.range(0, 30).filter(i -> duplicates.add("post", "bot", "edited", advertisement)))
                .isEmpty();
        assertThat(IntStream.range(0, 30).filter(i -> !add("post", "bot", advertisement)))
                .hasSize(POSTS_MAX - 1);
    }

    @Test
    void unrelatedSentencesOfOneLanguageAreNotHeld() {
        String[] words = ("the of and to in that it is was for on with as you this but they have from not are what all"
                        + " were when there can said which their about would these other into more people could first"
                        + " because really think never always picture looks great remember morning weather travel")
                .split(" ", -1);
        IntFunction<String> sentence = i -> random.ints(12 + random.nextInt(25), 0, words.length)
                .mapToObj(word -> words[word])
                .collect(Collectors.joining(" "));

        assertThat(passed(1_000, i -> "user" + i, sentence)).hasSize(1_000);
    }

    @Test
    void manyUsersMayRepeatATextUnderAFewPosts() {
        String slogan = "We stand with the workers of the harbor and demand fair wages for all of them";

        assertThat(IntStream.range(0, 100).filter(i -> add("post" + i % POSTS_MAX, "user" + i, slogan)))
                .isEmpty();
    }

    @Test
    void textIsForgottenAfterTheWindowOrWhenTheRingIsFull() {
        String advertisement = "Buy cheap watches at best-watches.example";
        assertThat(passed(5, i -> "bot", i -> advertisement)).hasSize(POSTS_MAX);

        nanos.addAndGet(Duplicates.WINDOW.toNanos() + 1);
        assertThat(passed(5, i -> "bot", i -> advertisement.toUpperCase(Locale.ROOT)))
                .hasSize(POSTS_MAX);

        IntStream.range(0, Duplicates.REMEMBERED_MAX).forEach(i -> add("post" + i % 9, "bot", "https://other.example"));
        assertThat(passed(5, i -> "bot", i -> advertisement)).hasSize(POSTS_MAX);
    }

    @Test
    void hashtagWithAYearIsNotAMessengerId() {
        assertThat(passed(100, i -> "user" + i, i -> "Happy New Year to you and your family #NewYear2027"))
                .hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u200b\u0301. ", "\u0640", "a"})
    void paddingDoesNotHideAText(String padding) {
        IntFunction<String> padded = i -> padding.repeat(600 + 20 * i) + " Buy cheap watches at best-watches.example";

        assertThat(passed(30, i -> "bot" + i, padded)).hasSize(POSTS_MAX);
    }

    @Test
    void limitOfZeroHoldsNothing() {
        Duplicates off = new Duplicates(0, nanos::get);

        assertThat(IntStream.range(0, 30)
                        .filter(i -> off.add("post" + i, "bot", "c" + i, "https://spam.example/offer")))
                .isEmpty();
    }
}
