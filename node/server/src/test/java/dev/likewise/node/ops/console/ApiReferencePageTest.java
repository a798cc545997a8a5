package dev.likewise.node.ops.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.browser.Browser;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;

/** Tests {@code /docs} in a browser. A violation of its content security policy fails a test as a console error. */
@Slow
class ApiReferencePageTest {
    @RegisterExtension
    static final Browser browser = new Browser();

    private static final String LIKE = "#operations-Likes-like ";

    private final RunningNode node = new RunningNode();

    @BeforeEach
    void open() {
        browser.open(node.uri("/docs"));
        browser.find(LIKE);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void listsEveryOperationAndLoadsNothingFromAnotherOrigin() {
        ApiDocument document = ApiDocument.parse(node.get("/openapi.yaml").body());

        assertThat(browser.all(".opblock")).hasSameSizeAs(document.operations());
        assertThat((List<?>) browser.script("return performance.getEntriesByType('resource').map(each => each.name)"))
                .isNotEmpty()
                .allSatisfy(url ->
                        assertThat(url.toString()).startsWith(node.uri("/").toString()));
        browser.assertAccessible("overview");
    }

    @Test
    void postCanBeLikedWithTheKeyboard() {
        browser.find(LIKE + ".opblock-summary-control").sendKeys(Keys.ENTER);
        browser.find(LIKE + "input[aria-label=post]").sendKeys(Keys.chord(Keys.CONTROL, "a"), "tried");
        browser.awaitTrue("document.querySelector('input[aria-label=post]').value === 'tried'");
        browser.find(LIKE + ".execute").sendKeys(Keys.ENTER);

        browser.awaitText(LIKE + ".live-responses-table tbody .response-col_status", "201");
        assertThat(node.get("/v1/posts/tried/likes").body()).contains("\"count\":1");
        browser.assertAccessible("operation");
    }

    @Test
    void likingAPostFitsOnOneScreenUntilTheDetailsAreUnfolded() {
        browser.driver().manage().window().setSize(new Dimension(1280, 800));
        browser.find(LIKE + ".opblock-summary-control").sendKeys(Keys.ENTER);
        browser.find(LIKE + ".execute");
        List<String> details = List.of(LIKE + "input[aria-label=Idempotency-Key]", LIKE + ".headers");

        assertThat(browser.find(LIKE).getSize().height).isLessThan(800);
        assertThat(details).allMatch(selector -> browser.all(selector).isEmpty());

        browser.all(LIKE + ".fold").forEach(button -> button.sendKeys(Keys.ENTER));

        details.forEach(browser::find);
        browser.assertAccessible("unfolded");
    }

    @Test
    void linkToAnOperationShowsTheParametersOfItsPath() {
        browser.open(URI.create("about:blank"));
        browser.open(node.uri("/docs#/Likes/like"));

        assertThat(browser.find(LIKE + "input[aria-label=post]").getDomProperty("value"))
                .isEqualTo("sunrise");
    }

    @Test
    void adminOperationsAndStreamsCannotBeExecuted() {
        for (String id : List.of("retire", "stream", "live")) {
            String operation = ".opblock[id$='-" + id + "'] ";
            browser.find(operation + ".opblock-summary-control").sendKeys(Keys.ENTER);
            browser.find(operation + ".responses-table");

            assertThat(browser.all(operation + ".execute")).as(id).isEmpty();
        }
    }

    @Test
    void navigationMovesTheFocusToASection() {
        browser.script("document.querySelector('nav details').open = true");
        browser.find("nav a[href='#/Comments']").sendKeys(Keys.ENTER);

        assertThat(browser.driver().switchTo().activeElement().getText()).isEqualTo("Comments");
        browser.awaitTrue("Math.abs(document.activeElement.getBoundingClientRect().top) < 100");
    }

    @Test
    void authorizationDialogIsAccessible() {
        browser.find(".btn.authorize").sendKeys(Keys.ENTER);
        browser.find(".modal-ux");

        browser.assertAccessible("dialog");
    }
}
