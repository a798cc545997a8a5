package dev.likewise.node.ops.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.node.config.Limits;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests {@code likewise.js} in a browser, loaded from a node by a page of another origin. The test cases are in
 * {@code resources/likewise}, and use a fake clock, nodes and sockets so that they control the timing exactly.
 */
@Slow
class ClientModuleTest {
    @RegisterExtension
    static final Browser browser = new Browser();

    private static PageServer pages;
    private static RunningNode node;

    @BeforeAll
    static void start() {
        pages = new PageServer("likewise");
        node = new RunningNode(TestSettings.with(Limits.DEFAULT, TestSettings.TIMEOUTS, List.of(pages.origin())));
        pages.put("/display-forms", displayForms());
        pages.put("/client-files", String.join(" ", StaticResource.CLIENT_FILES));
    }

    @AfterAll
    static void stop() {
        node.close();
        pages.close();
    }

    /** Returns JSON arrays of a count, its display form, and whether that form omits digits. */
    private static String displayForms() {
        try (InputStream in = ClientModuleTest.class.getResourceAsStream("/display-forms.csv")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split("\\|", -1))
                    .map(row -> "[" + row[0] + ",\"" + row[1] + "\"," + row[2] + "]")
                    .collect(Collectors.joining(",", "[", "]"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the tests of one file in their own page. */
    private static Stream<DynamicTest> testsOf(String file) {
        browser.open(pages.put("/", """
                <!doctype html>
                <link rel=icon href=data:,>
                <script type=importmap>{"imports": {"likewise": "%s"}}</script>
                <script type=module src=/run.js></script>
                """.formatted(node.uri("/likewise.js"))));
        browser.awaitTrue("globalThis.ready");
        List<?> names = (List<?>) browser.script("return namesOf(arguments[0])", file);
        assertThat(names).isNotEmpty();
        return names.stream()
                .map(Object::toString)
                .map(name -> DynamicTest.dynamicTest(
                        name,
                        () -> assertThat(browser.script("return run(arguments[0], arguments[1])", file, name))
                                .isNull()));
    }

    @TestFactory
    Stream<DynamicTest> tapsAreRetriedUntilANodeResponds() {
        return testsOf("taps");
    }

    @TestFactory
    Stream<DynamicTest> requestsGoToTheNearestRegionThatResponds() {
        return testsOf("regions");
    }

    @TestFactory
    Stream<DynamicTest> countReadsAreCacheable() {
        return testsOf("reads");
    }

    @TestFactory
    Stream<DynamicTest> postsInFocusAreSubscribed() {
        return testsOf("live");
    }

    @TestFactory
    Stream<DynamicTest> peopleWithoutAnAccountBecomeVisitors() {
        return testsOf("visitors");
    }

    @TestFactory
    Stream<DynamicTest> countsAndButtonsAreRendered() {
        return testsOf("show");
    }

    @TestFactory
    Stream<DynamicTest> reactionsAreSentAsTaps() {
        return testsOf("reactions");
    }

    @TestFactory
    Stream<DynamicTest> relationsAreWrittenInOrderAndListed() {
        return testsOf("relations");
    }

    @TestFactory
    Stream<DynamicTest> noDraftIsLostAndNoCommentIsDuplicated() {
        return testsOf("comments");
    }

    @TestFactory
    Stream<DynamicTest> urlsInCommentsBecomeSafeLinks() {
        return testsOf("links");
    }

    @TestFactory
    Stream<DynamicTest> thePageSuppliesProfilesAndTheSignIn() {
        return testsOf("accounts");
    }

    @TestFactory
    Stream<DynamicTest> likersAreListedAndFiltered() {
        return testsOf("likers");
    }

    @TestFactory
    Stream<DynamicTest> disabledFeaturesAreReportedAndNotRequestedAgain() {
        return testsOf("features");
    }

    @TestFactory
    Stream<DynamicTest> elementsSpeakTheLanguageOfThePage() {
        return testsOf("languages");
    }

    @TestFactory
    Stream<DynamicTest> moderationSurvivesFailuresOfTheNodes() {
        return testsOf("moderation");
    }

    @Test
    void eachModuleOfThePackageIsServed() throws IOException {
        Path folder = Repository.ROOT.resolve("clients/web/likewise");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(StaticResource.CLIENT_FILES);
        }
        for (String file : StaticResource.CLIENT_FILES) {
            assertThat(node.get("/likewise/" + file).body())
                    .isEqualTo(Files.readString(folder.resolve(file)))
                    .as("user content must never become HTML")
                    .doesNotContainPattern("innerHTML|outerHTML|insertAdjacentHTML|setHTML");
        }
    }
}
