package dev.likewise.simulations.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise bench}. */
@Command(
        name = "bench",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Starts nodes and the systems to compare them with on this machine, and measures them in turns. Prints each workload's"
                    + " results when it is done. The nodes get LIKEWISE_JAVA_OPTS. Exits with status 1 if a server's counts"
                    + " differ from the taps that it acknowledged, and 70 if a workload could not run. With --json, each result is one"
                    + " object with all rounds and all ratios."
        },
        footer = {
            "",
            "Examples:",
            "  likewise bench --with haproxy",
            "  likewise bench scattered --with redis,kvrocks --chart results.svg",
            "  likewise bench hot-post --with redis,postgres",
            "  likewise bench sadd scattered-pipelined --with redis --json",
            "  likewise bench hot-post --nodes 2 --before ../before",
            "  likewise bench all --soak 60s --likes 1000000",
            "  likewise bench --list"
        })
public final class BenchCommand extends BaseCommand {
    private static final String ALL = "all";
    private static final int MISCOUNTED = 1;
    private static final int FAILED = 70;

    @Parameters(
            paramLabel = "WORKLOAD",
            description = "Names from --list, or all (default: signed-in). They run in the order of that list.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private BenchOptions options = new BenchOptions();

    @Option(
            names = "--chart",
            paramLabel = "FILE",
            description = "Also draw throughput and latency into this SVG file.")
    private Path chart;

    @Option(
            names = "--results",
            paramLabel = "FILE",
            description = "Draw --chart from this saved output of --json, and measure nothing.")
    private Path saved;

    @Option(names = "--list", description = "List the workloads.")
    private boolean list;

    private final ObjectMapper mapper = new ObjectMapper();
    private final List<Result> results = new ArrayList<>();

    @Override
    protected int run(Output output) {
        try {
            return execute(output);
        } catch (IOException e) {
            throw new Failure(FAILED, e.getMessage(), e);
        }
    }

    private int execute(Output output) throws IOException {
        if (list) {
            Arrays.stream(Workload.values())
                    .forEach(one -> output.line("%-22s %s".formatted(one.label(), one.description())));
            return 0;
        }
        Deque<Workload> waiting = new ArrayDeque<>(chosen());
        options.check();
        if (options.slowDisk && !EnumSet.of(Workload.SOAK, Workload.LARGE_STORE).containsAll(waiting)) {
            throw Failure.usage("--slow-disk applies only to the workloads large-store and soak");
        }
        checkChart();
        if (saved != null) {
            Files.writeString(chart, chartOfSavedResults());
            return 0;
        }
        if (!output.isJson()) {
            output.line(
                    options.describe().entrySet().stream().map(Object::toString).collect(Collectors.joining(", ")));
        }
        int exitCode = 0;
        while (!waiting.isEmpty()) {
            exitCode = Math.max(exitCode, runOnSharedServers(waiting, output));
        }
        if (chart != null) {
            List<JsonNode> trees = results.stream()
                    .<JsonNode>map(result -> mapper.valueToTree(result.json()))
                    .toList();
            Optional<String> svg = Chart.svg(trees);
            if (svg.isPresent()) {
                Files.writeString(chart, svg.get());
            } else {
                output.warning(chart + " was not written: no result has a throughput");
            }
        }
        return exitCode;
    }

    private String chartOfSavedResults() {
        String invalid =
                "--results: " + saved + " (expected: a file with the output of --json, including a throughput)";
        try (MappingIterator<JsonNode> lines = mapper.readerFor(JsonNode.class).readValues(saved.toFile())) {
            return Chart.svg(lines.readAll()).orElseThrow(() -> Failure.usage(invalid));
        } catch (IOException e) {
            throw Failure.usage(invalid, e);
        }
    }

    private void checkChart() {
        if (saved != null && (chart == null || !names.isEmpty())) {
            throw Failure.usage("--results needs --chart, and no workload");
        }
        if (chart != null
                && (Files.isDirectory(chart)
                        || !Files.isWritable(chart.toAbsolutePath().getParent()))) {
            throw Failure.usage("--chart: " + chart + " (expected: a file in a writable directory)");
        }
    }

    private Set<Workload> chosen() {
        Map<String, Workload> known = new LinkedHashMap<>();
        Arrays.stream(Workload.values()).forEach(one -> known.put(one.label(), one));
        Set<Workload> chosen = EnumSet.noneOf(Workload.class);
        for (String name : names.isEmpty() ? List.of(Workload.SIGNED_IN.label()) : names) {
            if (!name.equals(ALL) && !known.containsKey(name)) {
                throw Failure.usage(
                        "workload: " + name + " (expected: all, or some of " + String.join(" ", known.keySet()) + ")");
            }
            chosen.addAll(name.equals(ALL) ? known.values() : List.of(known.get(name)));
        }
        return chosen;
    }

    /**
     * Runs the next workloads that share servers. A failure closes the servers, so the remaining workloads get new
     * ones.
     */
    private int runOnSharedServers(Deque<Workload> waiting, Output output) throws IOException {
        Workload first = waiting.element();
        int exitCode = 0;
        try (Testbed testbed = new Testbed(options, output::warning)) {
            while (!waiting.isEmpty() && waiting.element().sharesServersWith(first)) {
                Workload workload = waiting.remove();
                testbed.log("running " + workload.label());
                try {
                    for (Result result : Workloads.run(workload, testbed, options)) {
                        results.add(result);
                        print(result, output);
                        exitCode = result.countsAreCorrect() ? exitCode : MISCOUNTED;
                    }
                } catch (IOException | RuntimeException e) {
                    testbed.requireOpen();
                    testbed.log(workload.label() + " failed: " + (e.getMessage() == null ? e : e.getMessage()));
                    return FAILED;
                }
            }
        }
        return exitCode;
    }

    private void print(Result result, Output output) throws IOException {
        if (output.isJson()) {
            Map<String, Object> members = result.json();
            members.put("settings", options.describe());
            output.line(mapper.writeValueAsString(members));
        } else {
            result.lines().forEach(output::line);
        }
    }
}
