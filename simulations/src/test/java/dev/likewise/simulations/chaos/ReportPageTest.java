package dev.likewise.simulations.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.browser.Browser;
import dev.likewise.simulations.chaos.check.Check;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import dev.likewise.simulations.chaos.check.IndexedHistory;
import dev.likewise.simulations.chaos.check.Verdict;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.interactions.Actions;

/** Opens reports of a small history in a browser. {@link ChaosCommandTest} checks the samples of a real run. */
@Slow
class ReportPageTest {
    private static final long SECOND = 1_000_000;
    private static final String PLOTTED_ENDS = "return charts.get('counts').data.slice(1).map(line => line.at(-1))";

    @RegisterExtension
    static final Browser browser = new Browser();

    @TempDir
    Path directory;

    @Test
    void linesOfAPassingRunDivergeAndEndAtTheSameValue() throws IOException {
        open(history(3));

        browser.awaitText("h1", "All tested guarantees held");
        browser.awaitText("#counts-title", "Like count in each region");
        browser.awaitText("#ending", "The counts were up to 2 apart, and converged to 3.");
        assertThat(browser.script(PLOTTED_ENDS)).isEqualTo(List.of(3L, 3L));
        assertThat(browser.script("return performance.getEntriesByType('resource').length"))
                .as("requests for other files")
                .isEqualTo(0L);
        browser.assertAccessible("passed");
    }

    @Test
    void failingRunShowsItsViolationsAboveLinesThatDoNotMeet() throws IOException {
        open(history(2));

        browser.awaitText("h1", "A guarantee was violated");
        assertThat(browser.find("main > :first-child").getText()).contains("hot in eu: counts 2, but 3 like it");
        browser.awaitText("#ending", "The counts did not converge: us counts 3, eu counts 2.");
        assertThat(browser.script(PLOTTED_ENDS)).isEqualTo(List.of(3L, 2L));
        browser.assertAccessible("failed");
    }

    @Test
    void errorsThatCancelOutInTheSumAreNotReportedAsConverged() throws IOException {
        List<HistoryEvent> events = history(3);
        events.add(sample(5, Map.of("us", counts(3), "eu", Map.of("hot", 2L, "quiet", 1L))));

        open(events);

        assertThat(browser.script(PLOTTED_ENDS)).isEqualTo(List.of(3L, 3L));
        browser.awaitText("#ending.differs", "The counts of hot did not converge: us counts 3, eu counts 2.");
    }

    @Test
    void titleNamesNodesIfARegionHasSeveral() throws IOException {
        List<String> nodes = List.of("us/us-1", "us/us-2");

        open(List.of(
                new HistoryEvent.RunStarted(
                        "likewise chaos", "2026-11-30T22:15:00.5Z", 1, 3, nodes, List.of(), HistoryEvent.Acks.REGION),
                sample(0, Map.of(nodes.get(0), counts(0), nodes.get(1), counts(0)))));

        browser.awaitText("#counts-title", "Like count at each node");
        assertThat(browser.find("#counts .plot").getDomAttribute("aria-label")).isEqualTo("Like count at each node");
    }

    @Test
    void keyboardChoosesAPostAndReadsValues() throws IOException {
        open(history(3));

        press(Keys.TAB, Keys.TAB, Keys.HOME, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT);
        assertThat(browser.driver().switchTo().activeElement().getDomAttribute("aria-valuetext"))
                .isEqualTo("at 2.0 s, us 2, eu 0, partition us and eu </script>");
        press(Keys.ARROW_RIGHT);
        assertThat(browser.find("#counts .legend").getText()).contains("at 3.0 s", "eu no response");

        browser.find("#post").sendKeys(Keys.END);
        browser.awaitText("#ending", "The counts agreed in every sample, and ended at 0.");
        assertThat(browser.script(PLOTTED_ENDS)).isEqualTo(List.of(0L, 0L));
    }

    @Test
    void pointerShowsTheValuesUnderIt() throws IOException {
        open(history(3));
        assertThat(browser.find("#counts .legend").getText()).contains("at 4.0 s");

        new Actions(browser.driver())
                .moveToElement(browser.find("#counts .u-over"))
                .perform();

        browser.awaitTrue("document.querySelector('#counts .legend').textContent.includes('at 2.0 s')");
    }

    private static void press(Keys... keys) {
        new Actions(browser.driver()).sendKeys(keys).perform();
    }

    private void open(List<HistoryEvent> events) throws IOException {
        IndexedHistory history = new IndexedHistory(events);
        List<Verdict> verdicts =
                Check.ALL.stream().map(check -> check.evaluate(history)).toList();
        browser.open(Files.writeString(directory.resolve("report.html"), new ReportPage(history, verdicts).html())
                .toUri());
    }

    /** Three users like a post in us during a partition. Afterward eu has the given count. */
    private static List<HistoryEvent> history(long finalCountInEu) {
        List<String> users = List.of("ana", "bo", "cy");
        List<HistoryEvent> events = new ArrayList<>();
        events.add(new HistoryEvent.RunStarted(
                "likewise chaos",
                "2026-11-30T22:15:00.5Z",
                1,
                3,
                List.of("us", "eu"),
                List.of("partition"),
                HistoryEvent.Acks.REGION));
        for (int n = 1; n <= users.size(); n++) {
            String user = users.get(n - 1);
            long begin = n * SECOND - SECOND / 2;
            String version = n + "@us/us-1/0";
            events.add(new HistoryEvent.Tap(
                    "us",
                    user,
                    "hot",
                    true,
                    false,
                    begin,
                    begin + 2_000,
                    OperationResult.OK,
                    201,
                    true,
                    n,
                    version,
                    "node",
                    ""));
            events.add(new HistoryEvent.FinalRegister("us", user, "hot", true, version));
        }
        events.add(new HistoryEvent.FaultInjected(
                "partition", "LINKS", "us and eu </script>", Clocks.ACCURATE, SECOND / 4, 3 * SECOND));
        for (int second = 0; second < 3; second++) {
            events.add(sample(second, Map.of("us", counts(second), "eu", counts(0))));
        }
        events.add(sample(3, Map.of("us", counts(3))));
        events.add(sample(4, Map.of("us", counts(3), "eu", counts(finalCountInEu))));
        events.add(new HistoryEvent.Converged("us", "hot", 3, users));
        events.add(new HistoryEvent.Converged("eu", "hot", finalCountInEu, users));
        return events;
    }

    private static HistoryEvent sample(int second, Map<String, Map<String, Long>> counts) {
        return new HistoryEvent.CountsSampled(second * SECOND, counts);
    }

    private static Map<String, Long> counts(long hot) {
        return Map.of("hot", hot, "quiet", 0L);
    }
}
