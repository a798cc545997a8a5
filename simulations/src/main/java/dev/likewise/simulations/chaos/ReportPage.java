package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.cli.shell.Text;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.Tap;
import dev.likewise.simulations.chaos.check.IndexedHistory;
import dev.likewise.simulations.chaos.check.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The HTML report of a run: the verdict, a chart of each node's count under the faults, and then the details. Fills the
 * template {@code report.html}, and inlines all scripts and styles so that the file can be attached to a bug report.
 */
final class ReportPage {
    /** Identifies a page that an earlier run wrote. */
    static final String TITLE = "<title>Likewise chaos: ";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([a-z-]+)}}");
    private static final int VIOLATIONS_SHOWN = 3;

    /** The build of the module {@code node} copies the library here from its WebJar. */
    private static final String UPLOT = "/dev/likewise/webjars/uplot/";

    private final IndexedHistory history;
    private final List<Verdict> verdicts;
    private final List<Verdict> violated;
    private final ChartData charts;

    ReportPage(IndexedHistory history, List<Verdict> verdicts) {
        this.history = history;
        this.verdicts = verdicts;
        this.violated = verdicts.stream().filter(verdict -> !verdict.passed()).toList();
        this.charts = ChartData.of(history);
    }

    String html() throws IOException {
        HistoryEvent.RunStarted run = history.all(HistoryEvent.RunStarted.class).get(0);
        Map<String, String> parts = new HashMap<>();
        parts.put("outcome", violated.isEmpty() ? "passed" : "failed");
        parts.put("headline", headline());
        parts.put("summary", summary());
        parts.put("violations", violations());
        parts.put("command", escape(run.command()));
        parts.put("began", escape(run.began().replaceFirst("T([0-9:]+).*Z", " $1 UTC")));
        parts.put("checks", checks());
        parts.put("faults", faults());
        // Without a literal "<", no string in the data can end the script element.
        parts.put("data", new ObjectMapper().writeValueAsString(charts).replace("<", "\\u003c"));
        parts.put(
                "logo", Base64.getEncoder().encodeToString(resource("logo.svg").getBytes(StandardCharsets.UTF_8)));
        parts.put("styles", resource(UPLOT + "dist/uPlot.min.css") + "\n" + resource("report.css"));
        parts.put("uplot", "/*\n" + resource(UPLOT + "LICENSE") + "*/\n" + resource(UPLOT + "dist/uPlot.iife.min.js"));
        parts.put("script", resource("report.js"));
        return PLACEHOLDER
                .matcher(resource("report.html"))
                .replaceAll(placeholder -> Matcher.quoteReplacement(parts.get(placeholder.group(1))));
    }

    private String headline() {
        return switch (violated.size()) {
            case 0 ->
                verdicts.stream().allMatch(Verdict::tested) ? "All guarantees held" : "All tested guarantees held";
            case 1 -> "A guarantee was violated";
            default -> violated.size() + " guarantees were violated";
        };
    }

    private String summary() {
        long regions = history.nodes().stream()
                .map(IndexedHistory::regionName)
                .distinct()
                .count();
        return String.format(
                Locale.ROOT,
                "%s in %s received %s under %s in %.0f seconds. The checker tested %d of %d guarantees on %s and found %s.",
                Text.count(history.nodes().size(), "node"),
                Text.count(regions, "region"),
                Text.count(history.all(Tap.class).size(), "tap"),
                Text.count(charts.faults().size(), "fault"),
                charts.end(),
                verdicts.stream().filter(Verdict::tested).count(),
                verdicts.size(),
                Text.count(verdicts.stream().mapToLong(Verdict::observations).sum(), "observation"),
                violated.isEmpty()
                        ? "no violation"
                        : Text.count(
                                violated.stream()
                                        .mapToLong(Verdict::violationCount)
                                        .sum(),
                                "violation"));
    }

    /** The check of the run itself comes first, so an anomaly precedes the violations that it probably caused. */
    private String violations() {
        return violated.stream().map(ReportPage::violation).collect(Collectors.joining());
    }

    private static String violation(Verdict verdict) {
        List<String> all = verdict.violations();
        int shown = Math.min(VIOLATIONS_SHOWN, all.size());
        String more = all.size() == shown
                ? ""
                : "<details><summary>Show " + (all.size() - shown) + " more</summary>"
                        + codeList(all.subList(shown, all.size())) + "</details>";
        String omitted = verdict.violationCount() > all.size() ? "; the first " + all.size() + " are listed" : "";
        return "<section class=\"card violation\"><h2>Violated: " + escape(verdict.invariant()) + "</h2><p>"
                + Text.count(verdict.violationCount(), "violation") + " in "
                + Text.count(verdict.observations(), "observation") + omitted + "</p>"
                + codeList(all.subList(0, shown)) + more + "</section>\n";
    }

    private static String codeList(List<String> lines) {
        return lines.stream()
                .map(line -> "<li><code>" + escape(line) + "</code>")
                .collect(Collectors.joining("", "<ul>", "</ul>"));
    }

    private String checks() {
        StringBuilder rows = new StringBuilder();
        for (Verdict verdict : verdicts) {
            String result = verdict.passed() ? verdict.tested() ? "held" : "untested" : "violated";
            String skipped = verdict.skipped().isEmpty() ? "" : "<p>Note: " + escape(verdict.skipped()) + "</p>";
            rows.append("<tr><td><span class=\"badge " + result + "\">" + result + "</span><td>"
                    + escape(verdict.invariant()) + skipped + number(Text.grouped(verdict.observations())) + "\n");
        }
        return rows.toString();
    }

    /** Returns the table of faults, or nothing if there were none. It is focusable so that the keyboard can scroll it. */
    private String faults() {
        if (charts.faults().isEmpty()) {
            return "";
        }
        StringBuilder html = new StringBuilder("<section class=\"card\"><h2>Faults</h2>"
                + "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"Faults\"><table>"
                + "<tr><th>Fault<th>Affected<th class=\"number\">From<th class=\"number\">Until");
        for (int i = 0; i < charts.faults().size(); i++) {
            ChartData.Band fault = charts.faults().get(i);
            html.append("\n<tr><td>" + (i + 1) + ".\u00a0" + escape(fault.name()) + "<td>" + escape(fault.detail())
                    + number(Text.seconds(fault.begin())) + number(Text.seconds(fault.end())));
        }
        return html.append("</table></div></section>\n").toString();
    }

    private static String number(String formatted) {
        return "<td class=\"number\">" + formatted;
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ReportPage.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
