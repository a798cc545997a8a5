package dev.likewise.simulations.bench;

import dev.likewise.cli.shell.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The figures of one workload, for each contender and round, as a table or as JSON. */
final class Result {
    static final String RATE = "per_second";
    static final String CPU = "cpu_us";
    static final String P99 = "p99_ms";
    static final String STALLS = "stalls";
    static final String ERRORS = "errors";

    private static final List<String> COMPARED = List.of(RATE, CPU, P99);
    /** The table shows the sums of these figures, because a median would hide one bad round. */
    private static final List<String> SUMMED = List.of(STALLS, ERRORS);

    /** One figure over all rounds. */
    record Spread(double median, double min, double max, List<Double> rounds) {
        /** Leaves out rounds without a value, such as the CPU time for each of no taps. */
        static Optional<Spread> of(List<Double> rounds) {
            List<Double> known = rounds.stream().filter(Double::isFinite).toList();
            List<Double> sorted = known.stream().sorted().toList();
            int size = sorted.size();
            if (size == 0) {
                return Optional.empty();
            }
            double median = (sorted.get((size - 1) / 2) + sorted.get(size / 2)) / 2;
            return Optional.of(new Spread(median, sorted.get(0), sorted.get(size - 1), known));
        }

        String text(String figure) {
            if (SUMMED.contains(figure)) {
                return Long.toString(rounds.stream().mapToLong(Math::round).sum());
            }
            return number(median) + (rounds.size() > 1 ? " (" + number(min) + " to " + number(max) + ")" : "");
        }

        private static String number(double value) {
            return String.format(Locale.ROOT, value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f", value);
        }
    }

    private final Workload workload;
    private final Map<String, String> servers = new LinkedHashMap<>();
    private final Map<String, Map<String, List<Double>>> contenders = new LinkedHashMap<>();
    private final Set<String> miscounted = new TreeSet<>();

    Result(Workload workload) {
        this.workload = workload;
    }

    void describe(String server, String about) {
        servers.put(server, about);
    }

    /** Adds a contender's next round. */
    void add(String contender, Map<String, Double> figures) {
        Map<String, List<Double>> rounds = contenders.computeIfAbsent(contender, unused -> new LinkedHashMap<>());
        figures.forEach((figure, value) ->
                rounds.computeIfAbsent(figure, unused -> new ArrayList<>()).add(value));
    }

    void miscounted(String server) {
        miscounted.add(server);
    }

    boolean has(String contender) {
        return contenders.containsKey(contender);
    }

    boolean countsAreRight() {
        return miscounted.isEmpty();
    }

    private Map<String, Spread> figures(String contender) {
        Map<String, Spread> figures = new LinkedHashMap<>();
        contenders
                .get(contender)
                .forEach((figure, rounds) -> Spread.of(rounds).ifPresent(spread -> figures.put(figure, spread)));
        return figures;
    }

    /** Divides round by round, because the turns of one round had the most similar machine. */
    private Map<String, Spread> ratios(String one, String other) {
        Map<String, Spread> ratios = new LinkedHashMap<>();
        for (String figure : COMPARED) {
            List<Double> above = contenders.get(one).getOrDefault(figure, List.of());
            List<Double> below = contenders.get(other).getOrDefault(figure, List.of());
            List<Double> rounds = IntStream.range(0, Math.min(above.size(), below.size()))
                    .mapToObj(round -> above.get(round) / below.get(round))
                    .toList();
            Spread.of(rounds).ifPresent(spread -> ratios.put(figure, spread));
        }
        return ratios;
    }

    /** The members of the JSON object, with the ratios of each pair. */
    Map<String, Object> json() {
        Map<String, Object> figures = new LinkedHashMap<>();
        Map<String, Object> ratios = new LinkedHashMap<>();
        for (String contender : contenders.keySet()) {
            figures.keySet().forEach(earlier -> ratios.put(earlier + " / " + contender, ratios(earlier, contender)));
            figures.put(contender, figures(contender));
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("workload", workload.label());
        json.put("servers", servers);
        json.put("contenders", figures);
        json.put("ratios", ratios);
        json.put("miscounted", miscounted);
        return json;
    }

    /** A column for each contender. The last rows divide the first contender by each other one. */
    List<String> lines() {
        List<String> names = List.copyOf(contenders.keySet());
        Map<String, Map<String, String>> rows = new LinkedHashMap<>();
        names.forEach(name -> fill(rows, "", name, figures(name)));
        names.stream()
                .skip(1)
                .forEach(name -> fill(rows, ", " + names.get(0) + " / this", name, ratios(names.get(0), name)));
        Table table = new Table(
                Stream.concat(Stream.of("median (range)"), names.stream()).toList());
        rows.forEach((title, cells) -> {
            List<String> row = new ArrayList<>(List.of(title));
            names.forEach(name -> row.add(cells.getOrDefault(name, "-")));
            table.row(row);
        });
        List<String> lines = new ArrayList<>(List.of("", "== " + workload.label() + ": " + workload.about()));
        servers.forEach((server, about) -> lines.add(server + ": " + about));
        lines.addAll(table.lines(false, Integer.MAX_VALUE));
        lines.add(
                countsAreRight()
                        ? "The counts agree with the acknowledged taps."
                        : "WRONG COUNTS: " + String.join(", ", miscounted));
        return lines;
    }

    private static void fill(
            Map<String, Map<String, String>> rows, String suffix, String contender, Map<String, Spread> figures) {
        figures.forEach((figure, spread) ->
                rows.computeIfAbsent(figure + suffix, unused -> new HashMap<>()).put(contender, spread.text(figure)));
    }
}
