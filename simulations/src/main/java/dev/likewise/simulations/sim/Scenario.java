package dev.likewise.simulations.sim;

import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
    private static final RetentionSettings TRIMMED = new RetentionSettings(0, 0, 0, 0, 50);
    private static final PurgeSettings PURGED = new PurgeSettings(200_000, 50, 100);
    private static final SnapshotSettings ROW_BY_ROW = chunks(1, 1);

    /** All scenarios, in the order of the command line's list. */
    static final List<Scenario> ALL = Stream.of(SnapshotScenarios.ALL, PurgeScenarios.ALL, LifeScenarios.ALL)
            .flatMap(List::stream)
            .toList();

    /** Begins when all links are up. */
    Scenario(String name, String about, Plan plan, Consumer<Cluster> play) {
        this(name, about, plan, Course.SOUND_DISKS, CALM_MILLIS, play);
    }

    /** As the others, but the scenario may destroy disks. */
    static Scenario ofLives(String name, String about, Plan plan, Consumer<Cluster> play) {
        return new Scenario(name, about, plan, Course.LIVES, CALM_MILLIS, play);
    }

    static Optional<Scenario> named(String name) {
        return ALL.stream()
                .filter(scenario -> scenario.name().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    /** Plays the scenario; returns the broken law, or empty. */
    Optional<LawBroken> run(Mutation mutation, Figures figures) {
        Cluster cluster = new Cluster(plan, course, mutation, 1, false);
        try {
            play(cluster);
            return Optional.empty();
        } catch (LawBroken broken) {
            return Optional.of(broken);
        } finally {
            figures.addAll(cluster.world.figures);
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

    // ---- calm clusters for scenarios; snapshots travel row by row ----

    /** Logs are trimmed as soon as possible. */
    static Plan trimmed(int nodes) {
        return with(Plan.calm(nodes), TRIMMED, PurgeSettings.STANDARD, ROW_BY_ROW);
    }

    /** Tombstones are purged after 200 ms; logs stay. */
    static Plan purged(int nodes) {
        return with(Plan.calm(nodes), RetentionSettings.STANDARD, PURGED, ROW_BY_ROW);
    }

    /** Logs are trimmed after each pause, and tombstones are purged after 200 ms. */
    static Plan forgetful(int nodes, long trimMillis) {
        return with(Plan.calm(nodes), new RetentionSettings(0, 0, 0, 0, trimMillis), PURGED, ROW_BY_ROW);
    }

    /** As {@link #trimmed}, with larger chunks of snapshots. */
    static Plan chunked(int nodes, int rows, int window) {
        return with(Plan.calm(nodes), TRIMMED, PurgeSettings.STANDARD, chunks(rows, window));
    }

    private static SnapshotSettings chunks(int rows, int window) {
        return new SnapshotSettings(rows, window, 300, 1_500, 2);
    }

    private static Plan with(Plan plan, RetentionSettings retention, PurgeSettings purge, SnapshotSettings snapshots) {
        ReplicaSettings now = plan.replicas();
        return plan.with(new ReplicaSettings(
                now.maxClockDriftMicros(),
                now.windowBytes(),
                now.pullBytes(),
                now.relayGraceMillis(),
                now.resendMillis(),
                now.recordBytes(),
                retention,
                purge,
                snapshots,
                CountLaneSettings.STANDARD,
                now.digestMillis()));
    }
}
