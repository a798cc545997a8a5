package dev.likewise.simulations.sim;

import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;

/** Runs many schedules, and reports the first one that breaks a law. */
public final class Swarm {
    private static final int STORY_LINES = 60;
    private static final long PROGRESS_NANOS = 10_000_000_000L;

    private final PrintStream out;
    private final Figures figures = new Figures();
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
                Optional<Failure> failure = run(seed, course, Mutation.NONE, figures);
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

    /** Runs one schedule, and adds its events to {@code figures}. */
    static Optional<Failure> run(long seed, Course course, Mutation mutation, Figures figures) {
        Simulation simulation = course.of(seed, mutation, false);
        try {
            simulation.run();
            return Optional.empty();
        } catch (LawBroken broken) {
            return Optional.of(new Failure(seed, course, broken));
        } finally {
            figures.addAll(simulation.world.figures);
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
        Optional<Scenario> scenario = Scenario.named(mutation.scenario());
        return scenario.isPresent()
                ? scenario.get().run(mutation, new Figures()).map(broken -> mutation.scenario() + ": " + broken.law())
                : firstNoticed(mutation)
                        .map(failure -> "seed " + failure.seed() + ": "
                                + failure.broken().law());
    }

    /** The first seed, from 1, in which the laws notice a mutation. */
    static Optional<Failure> firstNoticed(Mutation mutation) {
        return LongStream.rangeClosed(1, mutation.seeds())
                .mapToObj(seed -> run(seed, mutation.course(), mutation, new Figures()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private void shrink(Failure failure, long seconds) {
        Seeded random = new Seeded(failure.seed());
        Shrinker.Case whole = new Shrinker.Case(failure.seed(), Plan.draw(random.split()));
        long deadline = System.nanoTime() + seconds * 1_000_000_000;
        Shrinker.Case small = new Shrinker(Mutation.NONE, failure.broken().law(), deadline).shrink(whole);
        out.println("smaller, from seed " + small.seed() + ": " + small.plan());
        tellStory(small.simulation(Mutation.NONE, true));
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
            String where = broken.node() == LawBroken.ANY ? "" : ", at " + SimNode.regionOf(broken.node());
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
                figures);
    }
}
