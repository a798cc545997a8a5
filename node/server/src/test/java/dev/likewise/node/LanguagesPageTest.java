package dev.likewise.node;

import dev.likewise.node.browser.Browser;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.chrome.ChromeDriver;

/** Shows every element in three scripts and both directions, and leaves screenshots for a person to look at. */
@Slow
class LanguagesPageTest {
    private static final String READERS = """
            <p><like-button post=sunrise likers></like-button>
            <p><like-button post=sunrise reactions likers></like-button>
            <liker-list post=sunrise></liker-list>
            <comment-list post=sunrise sort=old></comment-list>""";

    @RegisterExtension
    static final Browser browser = new Browser();

    private static TokenSite site;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        site = new TokenSite(browser, dir);
        site.call("layla", "POST", "/v1/posts/sunrise/likes", Map.of());
        site.call("ben", "POST", "/v1/posts/sunrise/likes", Map.of());
        site.call("u7", "POST", "/v1/posts/sunrise/likes", Map.of("reaction", "❤️"));
        String comment = site.comment("layla", "sunrise", "يا له من منظر جميل!");
        site.report("ann", site.reply("ben", comment, "2 out of 10, I have seen better!"), "Rude");
        site.comment("yuki", "sunrise", "きれいな朝日ですね。");
        for (int i = 0; i < 7; i++) {
            site.comment("bot" + i, "p" + i, "Cheap watches at https://watches.example/" + i);
        }
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    /** Waits for the text of the first match, without the marks that isolate its direction. */
    private static void awaitText(String selector, String expected) {
        site.awaitValue("all('" + selector + "')[0].textContent.replace(/\\p{Cf}/gu, '')", expected);
    }

    @ParameterizedTest
    @CsvSource({
        "en, ltr, 3 comments, 1 report, Delete 7 comments",
        "ar, rtl, 3 تعليقات, بلاغ واحد, حذف 7 تعليقات",
        "ja, ltr, 3件のコメント, 報告1件, 7件のコメントを削除"
    })
    void everyElementIsTranslatedAndAccessible(String lang, String dir, String title, String reports, String deletion) {
        String attributes = "lang=" + lang + " dir=" + dir;
        site.open("ann", attributes, READERS);
        awaitText("[part=title]", title);
        site.click("[part=replies] > button");
        site.awaitValue("['liked-by', 'liker', 'comment'].map((part) => all(`[part=${part}]`).length).join()", "2,3,3");
        site.assertAccessible("readers-" + lang);

        site.open("mod", attributes, "<moderation-queue></moderation-queue>");
        awaitText("[part~=reason]", reports);
        site.assertAccessible("queue-" + lang);
        site.click("li:last-child [part~=action][part~=copies]");
        awaitText("[part~=confirm]", deletion);
        site.click("dialog label");
        site.assertAccessible("copies-" + lang);
    }

    private static void block(String... patterns) {
        ChromeDriver driver = (ChromeDriver) browser.driver();
        driver.executeCdpCommand("Network.enable", Map.of());
        driver.executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of(patterns)));
    }

    /** The list imports {@code links.js} indirectly. */
    @ParameterizedTest
    @ValueSource(strings = {"messages-en.js", "languages.js", "comments.js", "links.js"})
    void listAppearsOnceAFailedDownloadSucceeds(String file) {
        browser.expectError(file);
        block("*/" + file);
        try {
            site.open("ann", "lang=en", READERS);
            browser.awaitTrue(
                    "performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('/%s')).length > 2"
                            .formatted(file));
            site.awaitValue("all('[part=title]').length", 0L);
        } finally {
            block();
        }

        awaitText("[part=title]", "3 comments");
    }

    @Test
    void englishReplacesACatalogThatFailsToLoad() {
        browser.expectError("messages-ar");
        block("*messages-ar.js");
        try {
            site.open("ann", "lang=ar dir=rtl", READERS);

            awaitText("[part=title]", "3 comments");
            site.assertAccessible("fallback");
        } finally {
            block();
        }
    }
}
