package dev.likewise.node.cost;

import java.util.List;

/** The maximum cost of one tap or one page. See "Costs" in {@code docs/internals/testing.md}. */
final class CostLimits {
    /** Lower a limit when a cost is gone. Raise a limit only in a commit that says why. */
    private static final String TABLE = """
            workload   bytes   reads   rows    syncs   calls   wake-ups
            single     18500   0       5       1       13      3
            batch      3400    0       2.01    0.003   0.05    0.015
            pipeline   2600    0       2.1     0.032   0.41    0.1
            scattered  4300    0       3.25    0.032   0.41    0.1
            page       20500   1       0       0       4       1
            """;

    private static final List<List<String>> CELLS =
            TABLE.lines().map(line -> List.of(line.split(" +"))).toList();

    static final List<String> COUNTS = CELLS.get(0).stream().skip(1).toList();
    static final List<String> WORKLOADS =
            CELLS.stream().skip(1).map(row -> row.get(0)).toList();

    private CostLimits() {}

    static double of(String workload, String count) {
        return Double.parseDouble(CELLS.get(1 + WORKLOADS.indexOf(workload)).get(1 + COUNTS.indexOf(count)));
    }
}
