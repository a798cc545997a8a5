package dev.likewise.simulations.sim;

import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Simulation.Mode;
import dev.likewise.simulations.sim.Swarm.Failure;
import dev.likewise.simulations.sim.Swarm.Outcome;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The output of {@code likewise sim}, as text or as one JSON object. Text ends with a verdict, and a failure begins with
 * the command that reproduces it. The simulator is deterministic, so a trace comes from running a schedule again.
 */
final class SimReport {
    private static final int TRACE_LINES = 40;
    private static final int LINE_WIDTH = 100;
    private static final Duration SHRINK_LIMIT = Duration.ofMinutes(1);

    private final Output output;

    SimReport(Output output) {
        this.output = output;
    }

    /**
     * Prints the result of a run of seeds.
     *
     * @param trace whether to print every event of the first seed
     * @param shrink whether to search for a smaller schedule after a failure
     */
    void seeds(Outcome outcome, List<Mode> modes, Mutation mutation, boolean trace, boolean shrink) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("first_seed", outcome.firstSeed());
        json.put("seeds", outcome.seeds());
        json.put("schedules", outcome.schedules());
        json.put("elapsed_ms", outcome.elapsed().toMillis());
        json.put("failure", outcome.failure().map(this::failure).orElse(null));
        if (trace) {
            trace(outcome.firstSeed(), modes, mutation);
        }
        if (shrink) {
            json.put("shrunk", outcome.failure().flatMap(this::shrink).orElse(null));
        }
        json.put("counters", outcome.counters().byName());
        json.put("faults", outcome.counters().faultsByName());
        if (outcome.failure().isPresent()) {
            finish(false, outcome.failure().get().toString(), json);
            return;
        }
        summary(outcome);
        if (modes.contains(Mode.CELLS)) {
            cellSummary(outcome.counters());
        }
        finish(true, "all invariants held in " + Text.count(outcome.schedules(), "schedule"), json);
    }

    private void summary(Outcome outcome) {
        Counters all = outcome.counters();
        String last = outcome.seeds() == 1 ? "" : " to " + (outcome.firstSeed() + outcome.seeds() - 1);
        field("Seeds", "%s%s, in %s", outcome.firstSeed(), last, Text.seconds(outcome.elapsed()));
        field("Simulated", "%s, %,d events", Text.span(all.of(Counter.VIRTUAL_MILLIS)), all.of(Counter.EVENTS));
        field(
                "Workload",
                "%s, %s, %s",
                Text.count(all.of(Counter.TAPS), "tap"),
                Text.count(all.of(Counter.REACTIONS), "reaction"),
                Text.count(all.of(Counter.COMMENT_CHANGES), "comment change"));
        field(
                "Faults",
                "%s, %s, %s",
                Text.count(all.of(Counter.PARTITIONS), "partition"),
                Text.grouped(all.of(Counter.CRASHES)) + (all.of(Counter.CRASHES) == 1 ? " crash" : " crashes"),
                Text.count(all.of(Counter.FRAMES_LOST), "lost frame"));
        field(
                "Disks",
                "%s, %,d lost, %,d rolled back, %,d restored, %,d copied, %,d damaged",
                Text.count(all.of(Counter.STORE_FAULTS), "error"),
                all.of(Counter.LOST),
                all.of(Counter.ROLLED_BACK),
                all.of(Counter.RESTORED),
                all.of(Counter.COPIED),
                all.of(Counter.DAMAGED));
        field(
                "Recovery",
                "%s, %s, %s",
                Text.count(all.of(Counter.CORRECTIONS), "count correction"),
                Text.count(all.of(Counter.SNAPSHOTS_MERGED), "snapshot"),
                Text.count(all.of(Counter.REBOOTSTRAPS), "re-bootstrap"));
    }

    private void cellSummary(Counters all) {
        field(
                "Cells",
                "%s, %s, %s recovered",
                Text.count(all.of(Counter.CUTOVERS), "split"),
                Text.count(all.of(Counter.MISTAKES), "operator mistake"),
                Text.count(all.of(Counter.CELLS_RECOVERED), "cell"));
    }

    /** Prints a failure, and returns it as JSON. */
    private Map<String, Object> failure(Failure failure) {
        String command = command(
                (failure.mode() == Mode.CELLS ? "--cells " : "") + "--seed " + failure.seed(), failure.mutation());
        line("Seed " + failure.seed() + " failed. Reproduce it with: " + command);
        line("");
        violation(failure.violation());
        Simulation again = failure.mode().of(failure.seed(), failure.mutation(), true);
        plan(failure.mode(), again.world.plan);
        lastEvents(again);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("seed", failure.seed());
        json.put("mode", failure.mode().name().toLowerCase(Locale.ROOT));
        json.putAll(json(failure.violation(), command));
        return json;
    }

    private static String command(String selection, Mutation mutation) {
        return Shell.program() + " sim " + selection
                + (mutation == Mutation.NONE ? "" : " --mutation " + mutation.label());
    }

    private static Map<String, Object> json(InvariantViolation violation, String command) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("reproduce", command);
        json.put("invariant", violation.invariant());
        json.put("found", violation.getMessage());
        return json;
    }

    private void violation(InvariantViolation violation) {
        field("Invariant", "%s", violation.invariant());
        field("Found", "%s", violation.getMessage());
        if (violation.getCause() != null) {
            StringWriter stack = new StringWriter();
            violation.getCause().printStackTrace(new PrintWriter(stack));
            stack.toString().lines().forEach(this::line);
        }
    }

    private void plan(Mode mode, Plan plan) {
        List<String> nodes = new ArrayList<>();
        for (int node = 0; node < plan.nodes(); node++) {
            nodes.add(EventTrace.name(plan.regions().idOf(node)));
        }
        String joiners = nodes.stream().skip(plan.initialNodes()).collect(Collectors.joining(", "));
        Plan.Work work = plan.work();
        Plan.Network network = plan.network();
        field("Schedule", "%s, fault phase of %s", mode.label(), Text.seconds(plan.faultPhaseMillis() / 1e3));
        field(
                "Cluster",
                "%s%s; %s",
                String.join(", ", nodes.subList(0, plan.initialNodes())),
                joiners.isEmpty() ? "" : " (may join later: " + joiners + ")",
                Text.count(plan.placement().shards(), "shard"));
        field(
                "Workload",
                "%s by %s on %s",
                Text.count(work.taps(), "tap"),
                Text.count(work.users(), "user"),
                Text.count(work.posts(), "post"));
        field(
                "Network",
                "%s, base delay up to %.1f ms",
                network.ordered()
                        ? "keeps frames in order"
                        : "reorders frames, loses " + network.lossPercent() + "%, duplicates "
                                + network.duplicatePercent() + "%",
                network.delayMaxMicros() / 1e3);
    }

    private void lastEvents(Simulation traced) {
        try {
            traced.run();
            output.warning("the failure did not recur: the simulator is not deterministic");
        } catch (InvariantViolation violation) {
            if (violation.node() != InvariantViolation.ANY) {
                field("Detected", "at node %s", EventTrace.name(traced.world.node(violation.node()).id));
            }
            events(traced.world.trace.lastEvents(violation.shard(), TRACE_LINES));
        }
    }

    private void events(List<String> last) {
        line("");
        line("The last events before the violation:");
        line(EventTrace.HEADINGS);
        last.forEach(this::line);
        line("");
    }

    /** Prints all events of the seed's schedules, or up to the first violation. */
    private void trace(long seed, List<Mode> modes, Mutation mutation) {
        for (Mode mode : modes) {
            Simulation simulation = mode.of(seed, mutation, true);
            plan(mode, simulation.world.plan);
            line("");
            line(EventTrace.HEADINGS);
            simulation.world.trace.follow(this::line);
            try {
                simulation.run();
            } catch (InvariantViolation violation) {
                line("VIOLATED: " + violation.invariant() + "\n");
                return;
            }
            line("CONVERGED: all invariants held\n");
        }
    }

    /** Prints a smaller schedule with the same violation, and returns it as JSON. */
    private Optional<Map<String, Object>> shrink(Failure failure) {
        if (failure.mode() != Mode.RELIABLE_DISKS) {
            output.note("A schedule with disasters or cells cannot be shrunk.");
            return Optional.empty();
        }
        output.note("Searching for a smaller schedule, for up to a minute");
        Swarm.Case smallest = Swarm.shrink(failure, SHRINK_LIMIT);
        line("The smallest schedule found:");
        plan(failure.mode(), smallest.plan());
        field("Full plan", "seed %d, %s", smallest.seed(), smallest.plan());
        lastEvents(smallest.simulation(true));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("seed", smallest.seed());
        json.put("plan", smallest.plan().toString());
        return Optional.of(json);
    }

    void listScenarios() {
        Map<String, String> descriptions = new LinkedHashMap<>();
        for (Scenario scenario : Scenario.ALL) {
            descriptions.put(scenario.name(), scenario.description());
            line(String.format(Locale.ROOT, "%-44s %s", scenario.name(), scenario.description()));
        }
        if (output.isJson()) {
            output.json(Map.of("scenarios", descriptions));
        }
    }

    /** Runs scenarios, prints a line for each, and returns whether all passed. */
    boolean scenarios(List<Scenario> scenarios, Mutation mutation) {
        List<Map<String, Object>> results = new ArrayList<>();
        int failed = 0;
        for (Scenario scenario : scenarios) {
            Optional<InvariantViolation> violation = scenario.run(mutation);
            String command = command("--scenario " + scenario.name(), mutation);
            if (violation.isPresent()) {
                failed++;
                line("Scenario " + scenario.name() + " failed. Reproduce it with: " + command);
                line("");
                violation(violation.get());
                events(scenario.trace(mutation, TRACE_LINES));
            } else {
                line("ok     " + scenario.name());
            }
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("name", scenario.name());
            result.put("failure", violation.map(found -> json(found, command)).orElse(null));
            results.add(result);
        }
        String all = Text.count(scenarios.size(), "scenario");
        return finish(
                failed == 0,
                failed == 0 ? "all invariants held in " + all : "an invariant was violated in " + failed + " of " + all,
                Map.of("scenarios", results));
    }

    /** Runs each {@link Mutation}, prints where it is detected, and returns whether all of them were. */
    boolean mutations() {
        List<Map<String, Object>> results = new ArrayList<>();
        int missed = 0;
        for (Mutation mutation : Mutation.all()) {
            Optional<String> detection = Swarm.detection(mutation);
            missed += detection.isPresent() ? 0 : 1;
            line(String.format(Locale.ROOT, "%-36s %s", mutation.label(), detection.orElse("NOT DETECTED")));
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("name", mutation.label());
            result.put("detected_by", detection.orElse(null));
            results.add(result);
        }
        return finish(
                missed == 0,
                missed == 0
                        ? "all " + results.size() + " mutations were detected"
                        : missed + " of " + results.size() + " mutations went undetected",
                Map.of("mutations", results));
    }

    private boolean finish(boolean passed, String verdict, Map<String, Object> details) {
        if (output.isJson()) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("passed", passed);
            json.putAll(details);
            output.json(json);
        } else {
            output.verdict(passed, (passed ? "PASSED: " : "FAILED: ") + verdict);
        }
        return passed;
    }

    private void field(String name, String format, Object... arguments) {
        String label = name;
        for (String part : Text.wrapped(String.format(Locale.ROOT, format, arguments), LINE_WIDTH)) {
            line(String.format(Locale.ROOT, "%-10s %s", label, part));
            label = "";
        }
    }

    private void line(String text) {
        if (!output.isJson()) {
            output.line(text);
        }
    }
}
