package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Fault.Target;
import dev.likewise.simulations.chaos.check.Entry;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import dev.likewise.simulations.chaos.check.Observed;
import dev.likewise.simulations.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The HTML report of a run: the verdicts, and charts of faults, tap rates, latencies and each node's counts. */
final class ReportPage {
    /** Identifies a page that an earlier run wrote. */
    static final String TITLE = "<title>Likewise chaos: ";

    private static final int ROW_TALL = 22;
    private static final int CHART_TALL = 150;

    private final Observed history;
    private final List<Verdict> verdicts;
    private final List<Entry.Tap> taps;
    private final double seconds;

    ReportPage(Observed history, List<Verdict> verdicts) {
        this.history = history;
        this.verdicts = verdicts;
        this.taps = history.all(Entry.Tap.class);
        double last = Math.max(
                taps.stream().mapToLong(Entry.Tap::end).max().orElse(0),
                history.all(Entry.Fault.class).stream()
                        .mapToLong(Entry.Fault::end)
                        .max()
                        .orElse(0));
        this.seconds = Math.max(1, last / 1e6);
    }

    /** The whole page. It loads no other file. */
    String html() {
        boolean good = verdicts.stream().allMatch(Verdict::isGood);
        String command = history.all(Entry.Run.class).stream()
                .map(Entry.Run::command)
                .findFirst()
                .orElse("");
        String began = history.all(Entry.Run.class).stream()
                .map(Entry.Run::began)
                .findFirst()
                .orElse("");
        return "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
                + "<meta name=\"viewport\" content=\"width=device-width\">" + TITLE
                + (good ? "good" : "broken") + "</title><style>" + STYLE + "</style></head><body>\n"
                + "<h1 class=\"" + (good ? "good" : "bad") + "\">"
                + (good ? "Every promise was kept" : "A promise was broken") + "</h1>\n"
                + "<p><code>" + Svg.escape(command) + "</code><br>" + Svg.escape(began) + ", " + summary() + "</p>\n"
                + table()
                + section("Taps at each node", nodes())
                + section("Calls for comments", writes())
                + section("Comments and reactions at rest", atRest())
                + section("Faults", faults())
                + section("Taps a second: acknowledged, and (red) refused or without an answer", rates())
                + section("How long an acknowledged tap took: median and 99th percentile (logarithmic)", latencies())
                + history.all(Entry.Rest.class).stream()
                        .map(Entry.Rest::post)
                        .distinct()
                        .map(post -> section("What nodes counted for " + post, counts(post)))
                        .collect(Collectors.joining())
                + "</body></html>\n";
    }

    private String summary() {
        Map<Outcome, Long> outcomes =
                taps.stream().collect(Collectors.groupingBy(Entry.Tap::outcome, Collectors.counting()));
        return String.format(
                Locale.ROOT,
                "%.0f s, %,d taps (%,d acknowledged, %,d refused, %,d unknown), %,d reads, %,d live values, %,d faults",
                seconds,
                taps.size(),
                outcomes.getOrDefault(Outcome.OK, 0L),
                outcomes.getOrDefault(Outcome.FAIL, 0L),
                outcomes.getOrDefault(Outcome.UNKNOWN, 0L),
                history.all(Entry.Read.class).size(),
                history.all(Entry.Push.class).size(),
                history.all(Entry.Fault.class).size());
    }

    private static String section(String title, Object chart) {
        return chart.toString().isEmpty() ? "" : "<h2>" + Svg.escape(title) + "</h2>\n" + chart + "\n";
    }

    private String table() {
        StringBuilder rows = new StringBuilder("<table><tr><th>verdict<th>promise<th>looked at<th>left out</tr>\n");
        for (Verdict verdict : verdicts) {
            rows.append(String.format(
                    Locale.ROOT,
                    "<tr class=\"%s\"><td>%s<td>%s<td class=\"number\">%,d<td>%s</tr>%n",
                    verdict.isGood() ? "good" : "bad",
                    verdict.isGood()
                            ? verdict.looked() == 0 ? "nothing to judge" : "kept"
                            : "broken " + verdict.breaches() + " times",
                    Svg.escape(verdict.law()),
                    verdict.looked(),
                    Svg.escape(verdict.left())));
            for (String line : verdict.broken()) {
                rows.append("<tr><td><td colspan=\"3\"><code>")
                        .append(Svg.escape(line))
                        .append("</code></tr>\n");
            }
        }
        return rows.append("</table>\n").toString();
    }

    private String nodes() {
        StringBuilder rows = new StringBuilder("<table><tr><th>node<th>asked<th>durability region<th>durability node"
                + "<th>stamped by another node<th>refused or unknown</tr>\n");
        for (String node : history.nodes()) {
            List<Predicate<Entry.Tap>> columns = List.of(
                    tap -> true,
                    Entry.Tap::onTwoDisks,
                    tap -> tap.outcome() == Outcome.OK && !tap.onTwoDisks(),
                    tap -> tap.outcome() == Outcome.OK && !tap.stampedBy(node),
                    tap -> tap.outcome() != Outcome.OK);
            rows.append("<tr><td>").append(Svg.escape(node));
            for (Predicate<Entry.Tap> column : columns) {
                long count = taps.stream()
                        .filter(tap -> tap.node().equals(node))
                        .filter(column)
                        .count();
                rows.append(String.format(Locale.ROOT, "<td class=\"number\">%,d", count));
            }
            rows.append("</tr>\n");
        }
        return rows.append("</table>").toString();
    }

    /** Empty if nobody commented. */
    private String writes() {
        List<Entry.Write> writes = history.all(Entry.Write.class);
        StringBuilder rows = new StringBuilder("<table><tr><th>call<th>acknowledged<th>refused<th>unknown</tr>\n");
        for (Entry.Act act : Entry.Act.values()) {
            rows.append("<tr><td>").append(act.name().toLowerCase(Locale.ROOT));
            for (Outcome outcome : List.of(Outcome.OK, Outcome.FAIL, Outcome.UNKNOWN)) {
                long count = writes.stream()
                        .filter(write -> write.act() == act && write.outcome() == outcome)
                        .count();
                rows.append(String.format(Locale.ROOT, "<td class=\"number\">%,d", count));
            }
            rows.append("</tr>\n");
        }
        return writes.isEmpty() ? "" : rows.append("</table>").toString();
    }

    /** A row for each count of comments, each status and each reaction, and a column for each node. Empty without any. */
    private String atRest() {
        Map<String, Map<String, Long>> counts = new TreeMap<>();
        Function<String, Map<String, Long>> row = name -> counts.computeIfAbsent(name, unused -> new HashMap<>());
        for (Entry.Listed list : history.all(Entry.Listed.class)) {
            String name = list.post() + (list.parent().isEmpty() ? ": counted comments" : ": counted replies");
            row.apply(name).merge(list.node(), list.count(), Long::sum);
        }
        for (Entry.Held held : history.all(Entry.Held.class)) {
            row.apply("all comments: " + held.comment().status()).merge(held.node(), 1L, Long::sum);
        }
        for (Entry.Reactions rest : history.all(Entry.Reactions.class)) {
            row.apply(rest.post() + ": count").put(rest.node(), rest.count());
            rest.counts()
                    .forEach((kind, n) -> row.apply(rest.post() + ": " + kind).put(rest.node(), n));
        }
        StringBuilder rows = new StringBuilder("<table><tr><th>what");
        history.nodes().forEach(node -> rows.append("<th class=\"number\">").append(Svg.escape(node)));
        counts.forEach((name, ofNodes) -> {
            rows.append("</tr>\n<tr><td>").append(Svg.escape(name));
            for (String node : history.nodes()) {
                rows.append(String.format(Locale.ROOT, "<td class=\"number\">%,d", ofNodes.getOrDefault(node, 0L)));
            }
        });
        return counts.isEmpty() ? "" : rows.append("</tr>\n</table>").toString();
    }

    private Svg faults() {
        Target[] targets = Target.values();
        Svg chart = new Svg(targets.length * (ROW_TALL + 6) + 20, seconds);
        for (int target = 0; target < targets.length; target++) {
            int top = target * (ROW_TALL + 6) + 4;
            chart.label(top + ROW_TALL - 6, targets[target].name().toLowerCase(Locale.ROOT));
            for (Entry.Fault fault : history.all(Entry.Fault.class)) {
                if (fault.target().equals(targets[target].name())) {
                    chart.box(
                            "fault",
                            fault.begin() / 1e6,
                            fault.end() / 1e6,
                            top,
                            ROW_TALL,
                            fault.name(),
                            fault.name() + ": " + fault.detail());
                }
            }
        }
        return chart.seconds();
    }

    private Svg shaded() {
        Svg chart = new Svg(CHART_TALL, seconds);
        for (Entry.Fault fault : history.all(Entry.Fault.class)) {
            chart.box(
                    "shade",
                    fault.begin() / 1e6,
                    fault.end() / 1e6,
                    0,
                    CHART_TALL,
                    "",
                    fault.name() + ": " + fault.detail());
        }
        return chart;
    }

    private Svg rates() {
        long[][] ok = durations(true);
        long[][] failed = durations(false);
        int most = IntStream.range(0, length())
                .map(second -> Math.max(ok[second].length, failed[second].length))
                .max()
                .orElse(0);
        return shaded().label(14, Integer.toString(most))
                .line("a", points(second -> share(ok[second].length, most)))
                .line("bad", points(second -> share(failed[second].length, most)));
    }

    private Svg latencies() {
        long[][] ok = durations(true);
        long most = Arrays.stream(ok)
                .mapToLong(sorted -> percentile(sorted, 99))
                .max()
                .orElse(0);
        return shaded().label(14, String.format(Locale.ROOT, "%.1f ms", most / 1e3))
                .line("a", points(second -> logarithmic(percentile(ok[second], 50), most)))
                .line("b", points(second -> logarithmic(percentile(ok[second], 99), most)));
    }

    private Svg counts(String post) {
        List<Entry.Read> reads = history.all(Entry.Read.class).stream()
                .filter(read -> read.post().equals(post))
                .sorted(Comparator.comparingLong(Entry.Read::end))
                .toList();
        long most = reads.stream().mapToLong(Entry.Read::count).max().orElse(0);
        Map<String, List<Svg.Point>> lines = new LinkedHashMap<>();
        history.nodes().forEach(node -> lines.put(node, new ArrayList<>()));
        for (Entry.Read read : reads) {
            lines.computeIfAbsent(read.node(), node -> new ArrayList<>())
                    .add(new Svg.Point(read.end() / 1e6, share(read.count(), most)));
        }
        Svg chart = shaded().label(14, Long.toString(most));
        String kinds = "abcdefghi";
        int next = 0;
        for (Map.Entry<String, List<Svg.Point>> line : lines.entrySet()) {
            String kind = kinds.substring(next % kinds.length(), next % kinds.length() + 1);
            chart.line(kind, line.getValue()).legend(34 + 16 * next, kind, line.getKey());
            next++;
        }
        return chart;
    }

    /** For each second of the run, the sorted durations of the taps that ended in it, in microseconds. */
    private long[][] durations(boolean acknowledged) {
        List<LongStream.Builder> bySecond =
                Stream.generate(LongStream::builder).limit(length()).toList();
        for (Entry.Tap tap : taps) {
            if ((tap.outcome() == Outcome.OK) == acknowledged) {
                int second = (int) Math.min(length() - 1L, Math.max(0, tap.end() / 1_000_000));
                bySecond.get(second).add(tap.end() - tap.begin());
            }
        }
        return bySecond.stream().map(one -> one.build().sorted().toArray()).toArray(long[][]::new);
    }

    private static long percentile(long[] sorted, int percent) {
        return sorted.length == 0 ? 0 : sorted[sorted.length * percent / 100];
    }

    private int length() {
        return (int) Math.ceil(seconds);
    }

    private List<Svg.Point> points(ToDoubleFunction<Integer> share) {
        return IntStream.range(0, length())
                .mapToObj(second -> new Svg.Point(second + 0.5, share.applyAsDouble(second)))
                .toList();
    }

    private static double share(long value, long most) {
        return most == 0 ? 0 : (double) value / (double) most;
    }

    private static double logarithmic(long value, long most) {
        return most <= 1 ? 0 : Math.log((double) Math.max(1, value)) / Math.log((double) most);
    }

    private static final String STYLE = """
            :root { color-scheme: light dark; --ink: #1b1f24; --paper: #fff; --quiet: #6a737d; --shade: #d0702022; --fault: #d07020;
              --bad: #c62828; --good: #2e7d32; --a: #1565c0; --b: #8e24aa; --c: #00897b; --d: #6d4c41; --e: #c0ca33; }
            @media (prefers-color-scheme: dark) { :root { --ink: #e6e6e6; --paper: #15181c; --quiet: #9aa4ae; --shade: #f0a04022;
              --fault: #f0a040; --bad: #ff6b6b; --good: #6fcf76; --a: #64b5f6; --b: #ce93d8; --c: #4db6ac; --d: #bcaaa4; } }
            body { font: 15px/1.45 system-ui, sans-serif; color: var(--ink); background: var(--paper); max-width: 1240px;
              margin: 2em auto; padding: 0 1em; }
            h1.good, tr.good td:first-child { color: var(--good); } h1.bad, tr.bad td:first-child { color: var(--bad); }
            h2 { font-size: 15px; margin: 1.6em 0 .3em; } code { font-size: 13px; overflow-wrap: anywhere; }
            table { border-collapse: collapse; display: block; overflow-x: auto; }
            td, th { text-align: left; padding: .2em .8em .2em 0; vertical-align: top; }
            .number { font-variant-numeric: tabular-nums; text-align: right; }
            svg { width: 100%; height: auto; display: block; border-bottom: 1px solid var(--quiet); }
            svg text { font: 11px system-ui, sans-serif; fill: var(--paper); } svg text.axis { fill: var(--quiet); }
            svg text.a { fill: var(--a); } svg text.b { fill: var(--b); } svg text.c { fill: var(--c); } svg text.d { fill: var(--d); }
            svg text.e { fill: var(--e); } .fault rect { fill: var(--fault); } .shade rect { fill: var(--shade); }
            polyline { fill: none; stroke-width: 1.6; } .a { stroke: var(--a); } .b { stroke: var(--b); } .c { stroke: var(--c); }
            .d { stroke: var(--d); } .e { stroke: var(--e); } .f, .g, .h, .i { stroke: var(--quiet); } polyline.bad { stroke: var(--bad); }
            """;

    /** Draws one chart over the time of a run as SVG. */
    private static final class Svg {
        static final int WIDTH = 1_200;
        private static final int LEFT = 70;
        private static final int RIGHT = 20;

        private final StringBuilder drawn = new StringBuilder();
        private final int height;
        private final double seconds;

        /**
         * @param height in pixels
         * @param seconds how long the run was, more than 0
         */
        Svg(int height, double seconds) {
            this.height = height;
            this.seconds = seconds;
        }

        /** A point of a line: when, in seconds, and how high, from 0 to 1. */
        record Point(double second, double share) {}

        static String escape(String text) {
            return text.replace("&", "&amp;")
                    .replace("<", "&lt;")
                    .replace(">", "&gt;")
                    .replace("\"", "&quot;");
        }

        private double x(double second) {
            return LEFT + Math.min(1, Math.max(0, second / seconds)) * (WIDTH - LEFT - RIGHT);
        }

        private void draw(String format, Object... arguments) {
            drawn.append(String.format(Locale.ROOT, format, arguments)).append('\n');
        }

        /** A box from one second to another. The title is its tooltip. */
        Svg box(String kind, double from, double to, int top, int tall, String label, String title) {
            double width = Math.max(2, x(to) - x(from));
            draw(
                    "<g class=\"%s\"><title>%s</title><rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>",
                    kind, escape(title), x(from), top, width, tall);
            if (width > label.length() * 6.5) {
                draw("<text x=\"%.1f\" y=\"%d\">%s</text>", x(from) + 4, top + tall - 6, escape(label));
            }
            draw("</g>");
            return this;
        }

        Svg line(String kind, List<Point> points) {
            if (!points.isEmpty()) {
                StringBuilder path = new StringBuilder();
                for (Point point : points) {
                    path.append(String.format(
                            Locale.ROOT,
                            "%.1f,%.1f ",
                            x(point.second()),
                            (height - 4) - point.share() * (height - 12)));
                }
                draw(
                        "<polyline class=\"%s\" points=\"%s\"/>",
                        kind, path.toString().strip());
            }
            return this;
        }

        /** A text at the left of the chart. */
        Svg label(int top, String text) {
            draw("<text class=\"axis\" x=\"4\" y=\"%d\">%s</text>", top, escape(text));
            return this;
        }

        /** The name of a line, in its colour. */
        Svg legend(int top, String kind, String text) {
            draw("<text class=\"axis %s\" x=\"4\" y=\"%d\">%s</text>", kind, top, escape(text));
            return this;
        }

        /** Labels the time axis. */
        Svg seconds() {
            double step = Math.max(1, Math.ceil(seconds / 12));
            for (double second = 0; second <= seconds; second += step) {
                draw("<text class=\"axis\" x=\"%.1f\" y=\"%d\">%.0f s</text>", x(second), height - 4, second);
            }
            return this;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT, "<svg viewBox=\"0 0 %d %d\" role=\"img\">%n%s</svg>", WIDTH, height, drawn);
        }
    }
}
