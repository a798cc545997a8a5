package dev.likewise.simulations.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code likewise bench}. */
@Command(
        name = "bench",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Starts nodes and their peers on this machine, and measures them in turns. Prints each workload's"
                    + " figures when it is done. The nodes get LIKEWISE_JAVA_OPTS. Exit code 1 if a server's counts"
                    + " differ from the taps that it acknowledged, and 70 if a workload could not run."
        },
        footer = {
            "",
            "Examples:",
            "  likewise bench hot-post --with redis,postgres",
            "  likewise bench sadd sadd-pipelined batch --with redis --json",
            "  likewise bench hot-post --nodes 2 --before ../before",
            "  likewise bench all --soak-seconds 60 --likes 1000000",
            "  likewise bench --list"
        })
public final class BenchCommand implements Callable<Integer> {
    private static final String ALL = "all";
    private static final int MISCOUNTED = 1;
    private static final int FAILED = 70;

    @Parameters(paramLabel = "WORKLOAD", description = "Names of --list, or all. They run in the order of that list.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private Plan plan = new Plan();

    @Option(names = "--json", description = "Print one JSON object a workload, with all rounds and all ratios.")
    private boolean json;

    @Option(names = "--list", description = "List the workloads.")
    private boolean list;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "This text.")
    boolean help;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (list) {
            Arrays.stream(Workload.values()).forEach(one -> out.printf("%-15s %s%n", one.label(), one.about()));
            return 0;
        }
        Deque<Workload> waiting;
        try {
            waiting = new ArrayDeque<>(chosen());
            plan.check();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        if (!json) {
            out.println(
                    plan.describe().entrySet().stream().map(Object::toString).collect(Collectors.joining(", ")));
        }
        int exitCode = 0;
        while (!waiting.isEmpty()) {
            exitCode = Math.max(exitCode, runStage(waiting, out));
        }
        return exitCode;
    }

    private Set<Workload> chosen() {
        Map<String, Workload> known = new LinkedHashMap<>();
        Arrays.stream(Workload.values()).forEach(one -> known.put(one.label(), one));
        Set<Workload> chosen = EnumSet.noneOf(Workload.class);
        for (String name : names.isEmpty() ? List.of("none") : names) {
            if (!name.equals(ALL) && !known.containsKey(name)) {
                throw new IllegalArgumentException(
                        "workload: " + name + " (expected: all, or some of " + String.join(" ", known.keySet()) + ")");
            }
            chosen.addAll(name.equals(ALL) ? known.values() : List.of(known.get(name)));
        }
        return chosen;
    }

    /** Runs the next workloads that share servers. A failure ends the lab, so the other workloads get new servers. */
    private int runStage(Deque<Workload> waiting, PrintWriter out) throws IOException {
        Workload.Stage stage = waiting.element().stage();
        int exitCode = 0;
        try (Lab lab = new Lab(plan, words -> spec.commandLine().getErr().println("likewise: " + words))) {
            while (!waiting.isEmpty() && waiting.element().stage() == stage) {
                Workload workload = waiting.remove();
                lab.note("running " + workload.label());
                try {
                    Result result = Workloads.run(workload, lab, plan);
                    print(result, out);
                    exitCode = result.countsAreRight() ? exitCode : MISCOUNTED;
                } catch (IOException | RuntimeException e) {
                    lab.requireOpen();
                    lab.note(workload.label() + " failed: " + (e.getMessage() == null ? e : e.getMessage()));
                    return FAILED;
                }
            }
        }
        return exitCode;
    }

    private void print(Result result, PrintWriter out) throws IOException {
        if (json) {
            Map<String, Object> members = result.json();
            members.put("settings", plan.describe());
            out.println(new ObjectMapper().writeValueAsString(members));
        } else {
            result.lines().forEach(out::println);
        }
    }
}
