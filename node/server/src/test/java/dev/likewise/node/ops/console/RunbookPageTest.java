package dev.likewise.node.ops.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Runbooks;
import dev.likewise.node.browser.Browser;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads the runbooks that a node serves, in a browser. */
@Slow
class RunbookPageTest {
    private static final String INTERNAL_LINKS = "main a:not([href^='http'])";

    @RegisterExtension
    static final Browser browser = new Browser();

    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private void open(String path) {
        browser.open(running.adminUri(path));
        browser.awaitTrue("document.querySelector('article h1')");
    }

    private static List<String> strings(String selector, String expression) {
        Object found = browser.script(
                "return [...document.querySelectorAll(arguments[0])].map((each) => " + expression + ")", selector);
        return ((List<?>) found).stream().map(String::valueOf).toList();
    }

    @Test
    void anchorOfAHealthIssueOpensItsRunbook() {
        open("/console/runbooks#likewisenotwritable");

        browser.awaitText(":target", "LikewiseNotWritable");
        assertThat(strings("pre", "each.textContent"))
                .contains("curl --cacert \"$LIKEWISE_CA_FILE\" 'https://NODE:7080/readyz?for=writes'");
        browser.assertAccessible("runbook");

        browser.click("td a[href$='#a-disk-fails']");
        browser.awaitText(":target", "A disk fails");
        assertThat(strings("li pre", "each.textContent")).anyMatch(code -> code.startsWith("likewise cluster retire"));
    }

    /** {@code AlertsTest} checks that each alert has this link. */
    @Test
    void linkOfEveryAlertOpensItsRunbookOnThePublicPort() throws IOException {
        for (Runbooks.Runbook runbook : Runbooks.all()) {
            if (runbook.title().startsWith("Likewise")) {
                browser.open(running.uri(runbook.publicPath()));
                browser.awaitText(":target", runbook.title());
            }
        }
        assertThat(strings(INTERNAL_LINKS, "each.pathname")).isNotEmpty().allMatch(path -> path.startsWith("/docs/"));
    }

    @Test
    void unknownAnchorOpensTheIndex() {
        open("/console/runbooks#unknown");

        browser.awaitText("article h1", "Runbooks");
        browser.assertAccessible("index");
    }

    @Test
    void externalLinksAreKeptAndRelativeLinksAreResolved() {
        open("/console/runbooks");

        Object rendered = browser.script(
                "return import('/console/runbooks.js').then((page) => page.render(arguments[0]).firstChild.innerHTML)",
                "[a](https://example.org/x?y#z) [b](../scaling.md#c) [d](../install.md)");

        assertThat(rendered)
                .isEqualTo("<a href=\"https://example.org/x?y#z\">a</a> <a href=\"/console/operate/scaling#c\">b</a>"
                        + " d (docs/how-to/operate/install.md)");
    }

    @Test
    void onlyTheRunbookPageLoadsTheMarkdownLibrary() {
        String loaded = "return performance.getEntriesByType('resource').some((each) => each.name.includes('marked'))";

        browser.open(running.adminUri("/"));
        browser.find("main.operator");
        assertThat(browser.script(loaded)).isEqualTo(false);

        open("/console/runbooks");
        assertThat(browser.script(loaded)).isEqualTo(true);
    }

    @Test
    void everyLinkLeadsToARenderedPageWithItsAnchor() throws IOException {
        Set<String> links = new HashSet<>();
        Set<String> targets = new HashSet<>();
        Deque<String> pages = new ArrayDeque<>(List.of("/console/runbooks"));
        while (!pages.isEmpty()) {
            String page = pages.remove();
            if (targets.add(page)) {
                open(page);
                assertThat(strings("article", "each.innerText").get(0))
                        .as("unrendered Markdown in %s", page)
                        .doesNotContain("**", "](", "`", "|---");
                targets.addAll(strings("article [id]", "location.pathname + '#' + each.id"));
                links.addAll(strings(INTERNAL_LINKS, "each.pathname + each.hash"));
                pages.addAll(strings(INTERNAL_LINKS, "each.pathname"));
            }
        }

        assertThat(targets).containsAll(links);
        assertThat(links)
                .containsAll(Runbooks.all().stream()
                        .map(runbook ->
                                "/console/operate/runbooks/" + runbook.link().replace(".md", ""))
                        .toList());
    }
}
