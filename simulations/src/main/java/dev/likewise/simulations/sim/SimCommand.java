package dev.likewise.simulations.sim;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Time;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code likewise sim}. */
@Command(
        name = "sim",
        description = {
            "Simulates whole clusters on virtual time, with network partitions, crashes, lost, duplicated and"
                    + " reordered messages, clock skew and joining nodes. Each seed determines two schedules: one with"
                    + " reliable disks, and one in which disks are also lost, rolled back and copied."
                    + " Exits with status 1 if an invariant is violated, or with --mutations if a mutation is not caught."
        },
        footer = {
            "",
            "Examples:",
            "  likewise sim --seeds 500",
            "  likewise sim --seed 4711 --trace",
            "  likewise sim --duration 10m --json",
            "  likewise sim --cells --seeds 50",
            "  likewise sim --scenario all",
            "  likewise sim --mutations",
            "  likewise sim --mutation no-correction --shrink"
        })
public final class SimCommand extends BaseCommand {
    private static final long FRESH_SEED_BOUND = 1L << 40;

    @Option(names = "--seeds", paramLabel = "N", description = "How many seeds (default: 1000, or 1 with --seed).")
    private Long seeds;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "The first seed (default: a fresh one, which is printed).")
    private Long seed;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Run as many seeds as fit into this time, for example 10m.")
    private Duration duration;

    @Option(
            names = "--cells",
            description = "Run another schedule of each seed instead, in which cells split behind gateways while an"
                    + " operator makes mistakes.")
    private boolean cells;

    @Option(names = "--shrink", description = "Search for a smaller schedule when one fails, for up to a minute.")
    private boolean shrink;

    @Option(names = "--mutations", description = "Break one rule at a time and check that an invariant fails.")
    private boolean mutations;

    @Option(
            names = "--mutation",
            paramLabel = "NAME",
            description = "Break this rule, a name from --mutations, to see what a failure looks like.")
    private String mutation;

    @Option(names = "--scenario", paramLabel = "NAME", description = "Run one scripted scenario, or all.")
    private String scenario;

    @Option(names = "--scenarios", description = "List the scenarios.")
    private boolean scenarios;

    @Option(names = "--trace", description = "Print every event of the seed that --seed names.")
    private boolean trace;

    @Override
    protected int run(Output output) {
        if (seeds != null && seeds < 1) {
            throw Failure.usage("--seeds: " + seeds + " (expected: 1 or more)");
        }
        if (trace
                && (seed == null
                        || seeds != null
                        || duration != null
                        || scenario != null
                        || mutations
                        || output.isJson())) {
            throw Failure.usage("--trace needs --seed, and can be combined only with --cells, --mutation and --shrink");
        }
        // A pass must never stand for a search that did not run.
        for (String mode : List.of("--scenarios", "--mutations", "--scenario")) {
            rejectUnless(
                    !isGiven(mode),
                    "with " + mode,
                    "--seed",
                    "--seeds",
                    "--duration",
                    "--cells",
                    "--shrink",
                    "--trace");
        }
        rejectUnless(!scenarios, "with --scenarios", "--scenario", "--mutation", "--mutations");
        rejectUnless(!mutations, "with --mutations", "--scenario", "--mutation");
        SimReport report = new SimReport(output);
        if (scenarios) {
            report.listScenarios();
            return 0;
        }
        if (scenario != null) {
            return report.scenarios(chosenScenarios(), chosenMutation()) ? 0 : 1;
        }
        if (mutations) {
            return report.mutations() ? 0 : 1;
        }
        return runSeeds(output, report);
    }

    private int runSeeds(Output output, SimReport report) {
        Mutation broken = chosenMutation();
        List<Mode> modes = cells ? List.of(Mode.CELLS) : Mode.USUAL;
        long count = seeds != null ? seeds : duration != null ? Long.MAX_VALUE : seed != null ? 1 : 1_000;
        long first = seed != null ? seed : ThreadLocalRandom.current().nextLong(FRESH_SEED_BOUND);
        if (seed == null) {
            output.note("Starting at seed " + first);
        }
        Swarm.Outcome outcome;
        try (SeedProgress progress = new SeedProgress(output, Time.SYSTEM, count, Optional.ofNullable(duration))) {
            outcome = Swarm.run(first, modes, broken, progress::advance);
        }
        report.seeds(outcome, modes, broken, trace, shrink);
        return outcome.failure().isPresent() ? 1 : 0;
    }

    private List<Scenario> chosenScenarios() {
        if (scenario.equals("all")) {
            return Scenario.ALL;
        }
        return List.of(Scenario.named(scenario)
                .orElseThrow(
                        () -> Failure.usage("--scenario: " + scenario + " (expected: all, or one of --scenarios)")));
    }

    private Mutation chosenMutation() {
        if (mutation == null) {
            return Mutation.NONE;
        }
        String names = Mutation.all().stream().map(Mutation::label).collect(Collectors.joining(", "));
        return Mutation.all().stream()
                .filter(one -> one.label().equals(mutation))
                .findFirst()
                .orElseThrow(() -> Failure.usage("--mutation: " + mutation + " (expected: " + names + ")"));
    }
}
