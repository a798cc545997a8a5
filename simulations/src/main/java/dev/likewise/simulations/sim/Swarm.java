package dev.likewise.simulations.sim;

import dev.likewise.crdt.ShardPlacement;
import dev.likewise.simulations.sim.Plan.Faults;
import dev.likewise.simulations.sim.Simulation.Course;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** Runs many schedules, and reports the first one that breaks a law. */
public final class Swarm {
    static final int STORY_LINES = 60;
    private static final int SEEDS_PER_REDUCTION = 12;
    private static final long PROGRESS_NANOS = 10_000_000_000L;

    private final PrintStream out;
    private final Counters counters = new Counters();
    private long schedules;

    public Swarm(PrintStream out) {
        this.out = out;
    }

    /** A schedule that breaks a law. */
    record Failure(long seed, Course course, LawBroken broken) {}

    /**
     * Plays each seed as both courses.
     *
     * @param first the first seed
     * @param count the number of seeds
     * @param deadlineNanos when to stop in any case, in {@link System#nanoTime}
     * @param shrinkSeconds how long to look for a smaller schedule after a failure; 0 for not at all
     * @return whether all laws held
     */
    public boolean run(long first, long count, long deadlineNanos, long shrinkSeconds) {
        long began = System.nanoTime();
        long shown = began;
        for (long seed = first; seed < first + count && System.nanoTime() < deadlineNanos; seed++) {
            for (Course course : Course.values()) {
                schedules++;
                Optional<Failure> failure = run(seed, course, Mutation.NONE, counters);
                if (failure.isPresent()) {
                    tell(failure.get(), Mutation.NONE);
                    if (shrinkSeconds > 0 && course == Course.SOUND_DISKS) {
                        shrink(failure.get(), shrinkSeconds);
                    }
                    return false;
                }
            }
            if (System.nanoTime() - shown >= PROGRESS_NANOS) {
                shown = System.nanoTime();
                out.println(summary(began));
            }
        }
        out.println(summary(began));
        return true;
    }

    /** Runs one schedule, and adds its events to {@code counters}. */
    static Optional<Failure> run(long seed, Course course, Mutation mutation, Counters counters) {
        Simulation simulation = course.of(seed, mutation, false);
        try {
            simulation.run();
            return Optional.empty();
        } catch (LawBroken broken) {
            return Optional.of(new Failure(seed, course, broken));
        } finally {
            counters.addAll(simulation.world.counters);
        }
    }

    /** Breaks one rule at a time; returns whether the laws notice every one where its {@link Mutation} says. */
    boolean runMutations() {
        boolean all = true;
        for (Mutation mutation : Mutation.values()) {
            if (mutation != Mutation.NONE) {
                Optional<String> noticed = noticed(mutation);
                all &= noticed.isPresent();
                String by = mutation.seeds() > 0 ? "in " + mutation.seeds() + " seeds" : "by its scenario";
                out.println(String.format(Locale.ROOT, "%-26s %-16s %s", mutation, by, noticed.orElse("NOT NOTICED")));
            }
        }
        return all;
    }

    /** Where the laws notice a mutation, and which law does; empty if none does. */
    static Optional<String> noticed(Mutation mutation) {
        Optional<Scenario> scenario = Scenarios.named(mutation.scenario());
        return scenario.isPresent()
                ? scenario.get().run(mutation, new Counters()).map(broken -> mutation.scenario() + ": " + broken.law())
                : firstNoticed(mutation)
                        .map(failure -> "seed " + failure.seed() + ": "
                                + failure.broken().law());
    }

    /** The first seed, from 1, in which the laws notice a mutation. */
    static Optional<Failure> firstNoticed(Mutation mutation) {
        return LongStream.rangeClosed(1, mutation.seeds())
                .mapToObj(seed -> run(seed, mutation.course(), mutation, new Counters()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Prints the seed, the law, the story, and the command that runs the seed again. */
    void tell(Failure failure, Mutation mutation) {
        out.println("seed " + failure.seed() + ", " + failure.course() + ", breaks a law: "
                + failure.broken().law());
        out.println("  " + failure.broken().getMessage());
        Simulation again = failure.course().of(failure.seed(), mutation, true);
        out.println("  with " + again.world.plan);
        tellStory(again);
        out.println("again with: ./likewise sim --seed " + failure.seed());
    }

    private void tellStory(Simulation again) {
        try {
            again.run();
            out.println("  and not when run again: the simulator is not deterministic");
        } catch (LawBroken broken) {
            String where =
                    broken.node() == LawBroken.ANY ? "" : ", at " + Story.name(again.world.node(broken.node()).id);
            out.println("what led to it" + where + ":");
            again.world.story.about(broken.shard(), STORY_LINES).forEach(out::println);
            if (broken.getCause() != null) {
                broken.getCause().printStackTrace(out);
            }
        }
    }

    private String summary(long began) {
        double seconds = (System.nanoTime() - began) / 1e9;
        return String.format(
                Locale.ROOT,
                "%d schedules in %.1f s (%.0f a minute): %s",
                schedules,
                seconds,
                schedules * 60 / seconds,
                counters);
    }

    // ---- shrinking ----

    /** A seed with a plan of its own, in place of the plan that the seed would draw. */
    private record Case(long seed, Plan plan) {
        Simulation simulation(boolean told) {
            Seeded random = new Seeded(seed);
            random.split();
            return new Simulation(plan, Mutation.NONE, random, told);
        }

        boolean breaks(String law) {
            try {
                simulation(false).run();
                return false;
            } catch (LawBroken broken) {
                return broken.law().equals(law);
            }
        }
    }

    /**
     * Looks for a smaller schedule that breaks the same law. It removes nodes, shards, kinds of faults, taps and time,
     * one after the other. Each change of the plan changes all random numbers, so it tries a few seeds for each.
     */
    private void shrink(Failure failure, long seconds) {
        long deadline = System.nanoTime() + seconds * 1_000_000_000;
        Case smallest = new Case(failure.seed(), Plan.draw(new Seeded(failure.seed()).split()));
        Case before;
        do {
            before = smallest;
            for (UnaryOperator<Plan> reduction : reductions()) {
                smallest = reduce(
                        smallest,
                        reduction.apply(smallest.plan()),
                        failure.broken().law(),
                        deadline);
            }
        } while (!smallest.equals(before));
        out.println("smaller, from seed " + smallest.seed() + ": " + smallest.plan());
        tellStory(smallest.simulation(true));
    }

    /** A case with the smaller plan that breaks the law; {@code now} if the search finds none. */
    private static Case reduce(Case now, Plan smaller, String law, long deadlineNanos) {
        for (int i = 0;
                i < SEEDS_PER_REDUCTION && !smaller.equals(now.plan()) && System.nanoTime() < deadlineNanos;
                i++) {
            Case candidate = new Case(now.seed() + i, smaller);
            if (candidate.breaks(law)) {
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
        all.add(now -> now.withFounders(2));
        all.add(now -> now.withFounders(Math.max(1, now.founders() - 1)));
        all.add(now -> now.with(new ShardPlacement(1, 1)));
        all.add(now -> now.with(Plan.Network.CALM));
        all.add(now -> now.with(Plan.Driver.QUICK));
        all.add(now -> now.with(now.work(), Math.max(100, now.safetyMillis() / 2)));
        all.add(now -> now.with(now.work().withTaps(now.work().taps() / 2), now.safetyMillis()));
        all.add(now -> now.with(now.work().withTaps(Math.max(0, now.work().taps() - 1)), now.safetyMillis()));
        all.add(now -> now.with(now.work().plain(), now.safetyMillis()));
        all.add(now -> now.with(now.work().with(Plan.Talk.NONE), now.safetyMillis()));
        all.add(now -> now.with(now.faults().withoutPoints()));
        for (Faults.Kind kind : Faults.Kind.values()) {
            all.add(now -> now.with(now.faults().without(kind)));
        }
        return all;
    }
}
