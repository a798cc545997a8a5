package dev.likewise.simulations.sim;

import dev.likewise.crdt.ShardPlacement;
import dev.likewise.simulations.sim.Plan.Faults;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** Runs many schedules to find one that violates an invariant, and shrinks it. */
final class Swarm {
    private static final int SEEDS_PER_REDUCTION = 12;

    private Swarm() {}

    /** A schedule that violates an invariant. */
    record Failure(long seed, Mode mode, Mutation mutation, InvariantViolation violation) {
        @Override
        public String toString() {
            return "seed " + seed + " (" + mode.label() + ") violates the invariant \"" + violation.invariant() + "\"";
        }
    }

    /**
     * The result of consecutive seeds.
     *
     * @param seeds how many were started, including the one that failed
     */
    record Outcome(
            long firstSeed,
            long seeds,
            long schedules,
            Duration elapsed,
            Counters counters,
            Optional<Failure> failure) {}

    /**
     * Runs consecutive seeds in both modes, until the first failure. Runs at least one.
     *
     * @param proceed receives the number of seeds that have passed, and decides whether to run another
     */
    static Outcome run(long firstSeed, List<Mode> modes, Mutation mutation, LongPredicate proceed) {
        long began = System.nanoTime();
        Counters counters = new Counters();
        Optional<Failure> failure = Optional.empty();
        long seeds = 0;
        long schedules = 0;
        do {
            for (Mode mode : modes) {
                if (failure.isEmpty()) {
                    failure = run(firstSeed + seeds, mode, mutation, counters);
                    schedules++;
                }
            }
            seeds++;
        } while (failure.isEmpty() && proceed.test(seeds));
        return new Outcome(firstSeed, seeds, schedules, Duration.ofNanos(System.nanoTime() - began), counters, failure);
    }

    /** Runs one schedule, and adds its events to {@code counters}. */
    static Optional<Failure> run(long seed, Mode mode, Mutation mutation, Counters counters) {
        Simulation simulation = mode.of(seed, mutation, false);
        try {
            simulation.run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(new Failure(seed, mode, mutation, violation));
        } finally {
            counters.addAll(simulation.world.counters);
        }
    }

    /** Returns where a mutation is detected and by which invariant, or empty if it survives. */
    static Optional<String> detection(Mutation mutation) {
        Optional<Scenario> scenario = Scenario.named(mutation.detector().scenario());
        return scenario.isPresent()
                ? scenario.get().run(mutation).map(violation -> scenario.get().name() + ": " + violation.invariant())
                : firstDetection(mutation)
                        .map(failure -> "seed " + failure.seed() + ": "
                                + failure.violation().invariant());
    }

    /** Returns the failure of the first seed, from 1, that detects a mutation. */
    static Optional<Failure> firstDetection(Mutation mutation) {
        return LongStream.rangeClosed(1, mutation.detector().lastSeed())
                .mapToObj(seed -> run(seed, mutation.detector().mode(), mutation, new Counters()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    // ---- shrinking ----

    /** A seed with an explicit plan, which replaces the plan that the seed would draw. */
    record Case(long seed, Plan plan, Mutation mutation) {
        Simulation simulation(boolean tracing) {
            SeededRandom random = new SeededRandom(seed);
            random.split();
            return new Simulation(plan, mutation, random, tracing);
        }

        boolean violates(String invariant) {
            try {
                simulation(false).run();
                return false;
            } catch (InvariantViolation violation) {
                return violation.invariant().equals(invariant);
            }
        }
    }

    /**
     * Searches for a smaller schedule that violates the same invariant, by removing nodes, shards, kinds of faults,
     * taps and time in turn. Any change to the plan changes all random draws, so it tries several seeds for each.
     */
    static Case shrink(Failure failure, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        Case smallest =
                new Case(failure.seed(), Plan.draw(new SeededRandom(failure.seed()).split()), failure.mutation());
        Case before;
        do {
            before = smallest;
            for (UnaryOperator<Plan> reduction : reductions()) {
                smallest = reduce(
                        smallest,
                        reduction.apply(smallest.plan()),
                        failure.violation().invariant(),
                        deadline);
            }
        } while (!smallest.equals(before));
        return smallest;
    }

    /** Returns a case with the smaller plan that violates the invariant, or {@code now} if none is found. */
    private static Case reduce(Case now, Plan smaller, String invariant, long deadlineNanos) {
        for (int i = 0;
                i < SEEDS_PER_REDUCTION && !smaller.equals(now.plan()) && System.nanoTime() < deadlineNanos;
                i++) {
            Case candidate = new Case(now.seed() + i, smaller, now.mutation());
            if (candidate.violates(invariant)) {
                return candidate;
            }
        }
        return now;
    }

    private static List<UnaryOperator<Plan>> reductions() {
        List<UnaryOperator<Plan>> all = new ArrayList<>();
        all.add(now -> now.with(Faults.NONE));
        all.add(now -> now.with(Plan.Regions.ONE_NODE_EACH));
        all.add(now -> now.withJoiners(0));
        all.add(now -> now.withJoiners(Math.max(0, now.joiners() - 1)));
        all.add(now -> now.withInitialNodes(2));
        all.add(now -> now.withInitialNodes(Math.max(1, now.initialNodes() - 1)));
        all.add(now -> now.with(new ShardPlacement(1, 1)));
        all.add(now -> now.with(Plan.Network.RELIABLE));
        all.add(now -> now.with(Plan.Driver.QUICK));
        all.add(now -> now.with(now.work(), Math.max(100, now.faultPhaseMillis() / 2)));
        all.add(now -> now.with(now.work().withTaps(now.work().taps() / 2), now.faultPhaseMillis()));
        all.add(now -> now.with(now.work().withTaps(Math.max(0, now.work().taps() - 1)), now.faultPhaseMillis()));
        all.add(now -> now.with(now.work().plain(), now.faultPhaseMillis()));
        all.add(now -> now.with(now.work().with(Plan.WriteMix.NONE), now.faultPhaseMillis()));
        all.add(now -> now.with(now.faults().withoutPoints()));
        for (Faults.Kind kind : Faults.Kind.values()) {
            all.add(now -> now.with(now.faults().without(kind)));
        }
        return all;
    }
}
