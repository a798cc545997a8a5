package dev.likewise.simulations.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.IndexedHistory;
import dev.likewise.simulations.chaos.check.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the HTML of a report without a browser. */
class ReportMarkupTest {
    /** {@code --check} renders histories from other people's bug reports. */
    @Test
    void stringsOfAHistoryCannotInjectMarkup() throws IOException {
        String hostile = "</script><marquee>$1{{script}}";
        List<HistoryEvent> events = List.of(
                new HistoryEvent.RunStarted(
                        hostile, hostile, 1, 1, List.of(hostile), List.of(hostile), HistoryEvent.Acks.REGION),
                new HistoryEvent.FaultInjected(hostile, "LINKS", hostile, Clocks.ACCURATE, 0, 1),
                new HistoryEvent.CountsSampled(0, Map.of(hostile, Map.of(hostile, 1L))),
                new HistoryEvent.Converged(hostile, hostile, 1, List.of(hostile)));

        String html = html(events, new Verdict(hostile, 1, hostile, List.of(hostile), 1));

        assertThat(html).doesNotContain("<marquee").contains("&lt;/script&gt;&lt;marquee&gt;$1{{script}}");
    }

    @Test
    void incompleteListOfViolationsSaysSo() throws IOException {
        HistoryEvent run =
                new HistoryEvent.RunStarted("", "", 1, 1, List.of("us"), List.of(), HistoryEvent.Acks.REGION);
        List<String> listed = List.of("first", "second");

        assertThat(html(List.of(run), new Verdict("exact", 9, "", listed, 7)))
                .contains("7 violations in 9 observations; the first 2 are listed</p>");
        assertThat(html(List.of(run), new Verdict("exact", 9, "", listed, 2)))
                .contains("2 violations in 9 observations</p>");
    }

    @Test
    void verdictDoesNotClaimThatUntestedGuaranteesHeld() throws IOException {
        List<HistoryEvent> run =
                List.of(new HistoryEvent.RunStarted("", "", 1, 1, List.of("us"), List.of(), HistoryEvent.Acks.REGION));
        Verdict held = new Verdict("exact", 9, "", List.of(), 0);
        Verdict untested = new Verdict("ordered", 0, "", List.of(), 0);

        assertThat(html(run, held, untested)).contains("All tested guarantees held", "tested 1 of 2 guarantees");
        assertThat(html(run, held)).contains("All guarantees held");
    }

    private static String html(List<HistoryEvent> events, Verdict... verdicts) throws IOException {
        return new ReportPage(new IndexedHistory(events), List.of(verdicts)).html();
    }
}
