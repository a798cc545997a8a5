package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Simulation.Course;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A schedule with a fixed course. All laws are on, and the scenario also requires that its subject really happened.
 *
 * @param name its name on the command line
 * @param about its course, as a sentence
 * @param plan the cluster
 * @param course whether disks are sound
 * @param calmMillis how long the nodes may connect before the scenario begins; 0 to begin before they have met
 * @param play the scenario itself
 */
record Scenario(String name, String about, Plan plan, Course course, long calmMillis, Consumer<Cluster> play) {
    private static final long CALM_MILLIS = 1_000;

    /** Begins when all links are up. */
    Scenario(String name, String about, Plan plan, Consumer<Cluster> play) {
        this(name, about, plan, Course.SOUND_DISKS, CALM_MILLIS, play);
    }

    /** A scenario that may destroy disks. */
    static Scenario ofDisasters(String name, String about, Plan plan, Consumer<Cluster> play) {
        return new Scenario(name, about, plan, Course.DISASTERS, CALM_MILLIS, play);
    }

    /** Plays the scenario; returns the broken law, or empty. */
    Optional<LawBroken> run(Mutation mutation, Counters counters) {
        Cluster cluster = new Cluster(plan, course, mutation, 1, false);
        try {
            play(cluster);
            return Optional.empty();
        } catch (LawBroken broken) {
            return Optional.of(broken);
        } finally {
            counters.addAll(cluster.world.counters);
        }
    }

    private void play(Cluster cluster) {
        cluster.run(calmMillis);
        play.accept(cluster);
    }

    /** Plays the scenario again, and returns the last events that concern the broken law. */
    List<String> story(Mutation mutation, int lines) {
        Cluster cluster = new Cluster(plan, course, mutation, 1, true);
        int shard = LawBroken.ANY;
        try {
            play(cluster);
        } catch (LawBroken broken) {
            shard = broken.shard();
        }
        return cluster.world.story.about(shard, lines);
    }
}
