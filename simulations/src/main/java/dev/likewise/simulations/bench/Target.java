package dev.likewise.simulations.bench;

import static dev.likewise.simulations.bench.BenchOptions.KVROCKS;
import static dev.likewise.simulations.bench.BenchOptions.LIKEWISE;
import static dev.likewise.simulations.bench.BenchOptions.REDIS;

import dev.likewise.cli.shell.Table;
import dev.likewise.simulations.bench.Result.Summary;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A figure of a workload that the project holds itself to. Its median must reach the floor, and should reach the goal.
 *
 * @param rounds computes the figure of each round; empty if a contender did not take part
 * @param goal {@code null} if there is only a floor
 */
record Target(String figure, Function<Result, List<Double>> rounds, Bound bound, double floor, Double goal) {
    /** The side of the floor and the goal on which the figure must be. */
    enum Bound {
        AT_LEAST(">="),
        AT_MOST("<=");

        private final String symbol;

        Bound(String symbol) {
            this.symbol = symbol;
        }

        private boolean holds(double value, double limit) {
            return this == AT_LEAST ? value >= limit : value <= limit;
        }

        private String text(Double limit) {
            return limit == null
                    ? "-"
                    : symbol + " "
                            + BigDecimal.valueOf(limit).stripTrailingZeros().toPlainString();
        }
    }

    /** A target as measured. The components are the fields of its JSON object. */
    record Outcome(
            String workload, String figure, Summary measured, Bound bound, double floor, Double goal, String verdict) {}

    static List<Target> of(Workload workload) {
        Target kvrocks = throughput(KVROCKS, 2, 3);
        return switch (workload) {
            case SCATTERED -> List.of(throughput(REDIS, 0.6, 0.9), kvrocks);
            case SCATTERED_PIPELINED -> List.of(throughput(REDIS, 0.45, 0.7), kvrocks);
            case SADD -> List.of(throughput(REDIS, 0.85, 1.1), kvrocks);
            case HOT_POST -> List.of(throughput(REDIS, 0.85, 1.1));
            case SKEWED, MIXED -> List.of(throughput(REDIS, 0.75, 1));
            case OVERLOAD ->
                List.of(own(Result.UNAVAILABLE, Bound.AT_LEAST, 1, null), own(Result.P99, Bound.AT_MOST, 100, null));
            case FAIR_SHARE ->
                Stream.of(LIKEWISE + FairShare.RATE, LIKEWISE + FairShare.CPU)
                        .map(one -> bounded(FairShare.RECEIVED, one, Bound.AT_LEAST, 0.8))
                        .toList();
            case IDLE -> List.of(own(Result.CPU_PERCENT, Bound.AT_MOST, 1, null));
            case FEED -> List.of(throughput(LIKEWISE + " no-op", 0.3, 0.45));
            // Shedding load would otherwise be a way to reach these latencies.
            case SOAK ->
                List.of(
                        own(Result.P99, Bound.AT_MOST, 50, 10.0),
                        own(Result.MAX, Bound.AT_MOST, 300, null),
                        own(Result.ERRORS, Bound.AT_MOST, 0, null));
            case RESTART -> List.of(own(Result.FIRST_LIKE, Bound.AT_MOST, 10, null));
            case LARGE_STORE, LARGE_STORE_PIPELINED -> largeStore();
            case SAMPLE_FEED -> samplePages(LIKEWISE);
            case SAMPLE_CELLS -> samplePages(Workloads.CELLS.get(1));
            case SAMPLE_LIKES ->
                List.of(cpu(LIKEWISE + SampleWorkloads.SAMPLED, LIKEWISE + SampleWorkloads.PLAIN, 1.05, 1.02));
            case FAILOVER ->
                Stream.of(LIKEWISE + Workloads.HANG, LIKEWISE + Workloads.CRASH)
                        .flatMap(one -> Stream.of(
                                bounded(Result.MAX, one, Bound.AT_MOST, 1_000),
                                bounded(Result.ERRORS, one, Bound.AT_MOST, 0)))
                        .toList();
            case COLD_PAGE ->
                List.of(
                        cpu(Workloads.CELLS.get(0), LIKEWISE, 3, 2),
                        new Target(
                                "cpu_us, each further cell / likewise", Target::furtherCell, Bound.AT_MOST, 0.7, 0.4));
            case SPLIT ->
                List.of(
                        own(Result.RATE, Bound.AT_LEAST, 35_000, 100_000.0),
                        own(Result.ERRORS, Bound.AT_MOST, 0, null));
            case APPLY_REMOTE -> List.of(cpu(LIKEWISE, LIKEWISE + " local", 1, 0.6));
            default -> List.of();
        };
    }

    private static List<Target> samplePages(String server) {
        return Stream.of(SampleWorkloads.FROM_REQUEST, SampleWorkloads.FROM_RELATION)
                .map(follows -> cpu(server + follows, server + SampleWorkloads.PLAIN, 5, 3))
                .toList();
    }

    private static List<Target> largeStore() {
        String on = LIKEWISE + StoreWorkloads.UPKEEP;
        String off = LIKEWISE + StoreWorkloads.NO_UPKEEP;
        return Stream.concat(
                        Stream.of(
                                cpu(LIKEWISE, LIKEWISE + StoreWorkloads.SMALL, 2, 1.3),
                                ratio(Result.P99, on, off, Bound.AT_MOST, 2, 1.3),
                                bounded(Result.ERRORS, on, Bound.AT_MOST, 0)),
                        StoreWorkloads.UPKEEP_ROWS.stream()
                                .flatMap(rows -> Stream.of(
                                        bounded(rows, on, Bound.AT_LEAST, 1), bounded(rows, off, Bound.AT_MOST, 0))))
                .toList();
    }

    private static Target throughput(String other, double floor, double goal) {
        return ratio(Result.RATE, LIKEWISE, other, Bound.AT_LEAST, floor, goal);
    }

    private static Target cpu(String one, String other, double floor, double goal) {
        return ratio(Result.CPU, one, other, Bound.AT_MOST, floor, goal);
    }

    private static Target ratio(String metric, String one, String other, Bound bound, double floor, double goal) {
        return new Target(
                metric + ", " + one + " / " + other, result -> result.ratios(metric, one, other), bound, floor, goal);
    }

    private static Target own(String metric, Bound bound, double floor, Double goal) {
        return new Target(metric, result -> result.rounds(metric, LIKEWISE), bound, floor, goal);
    }

    private static Target bounded(String metric, String contender, Bound bound, double floor) {
        return new Target(metric + ", " + contender, result -> result.rounds(metric, contender), bound, floor, null);
    }

    /** Returns the mean CPU time that each cell after the first adds, relative to a node alone. */
    private static List<Double> furtherCell(Result result) {
        int further = Workloads.CELLS.size() - 1;
        List<Double> first = result.ratios(Result.CPU, Workloads.CELLS.get(0), LIKEWISE);
        List<Double> last = result.ratios(Result.CPU, Workloads.CELLS.get(further), LIKEWISE);
        return IntStream.range(0, last.size())
                .mapToObj(round -> (last.get(round) - first.get(round)) / further)
                .toList();
    }

    /** Returns nothing if the result lacks the figure, for example because {@code --with} did not name the peer. */
    Optional<Outcome> evaluate(Workload workload, Result result) {
        return Summary.of(rounds.apply(result))
                .map(measured -> new Outcome(
                        workload.label(), figure, measured, bound, floor, goal, verdict(measured.median())));
    }

    private String verdict(double median) {
        if (!bound.holds(median, floor)) {
            return "MISSED";
        }
        return goal != null && bound.holds(median, goal) ? "goal met" : "floor met";
    }

    /** Returns a table with one row per outcome. */
    static List<String> lines(List<Outcome> outcomes) {
        Table table = new Table("workload", "figure", "median (range)", "floor", "goal", "verdict");
        for (Outcome one : outcomes) {
            table.row(
                    one.workload(),
                    one.figure(),
                    one.measured().text(),
                    one.bound().text(one.floor()),
                    one.bound().text(one.goal()),
                    one.verdict());
        }
        return table.lines(false, Integer.MAX_VALUE);
    }
}
