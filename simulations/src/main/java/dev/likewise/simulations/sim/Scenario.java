package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.CrashInjector.Activity;
import dev.likewise.simulations.sim.CrashInjector.Point;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A scripted schedule. All invariants are enabled, and the script also asserts that the situation under test actually
 * occurred.
 *
 * @param name its name on the command line
 * @param description a one-sentence description
 * @param group creates the instance on which the script runs
 */
record Scenario(String name, String description, Supplier<Scenarios> group, Consumer<Scenarios> script) {
    private static final List<Supplier<Scenarios>> GROUPS = List.of(
            SnapshotScenarios::new,
            PurgeScenarios::new,
            ForkScenarios::new,
            RestoreScenarios::new,
            IdentityScenarios::new,
            CopyScenarios::new,
            DamageScenarios::new,
            AntiEntropyScenarios::new,
            FeedScenarios::new,
            ErasureScenarios::new,
            DiscussionScenarios::new,
            BlockScenarios::new,
            RegionScenarios::new,
            DurabilityScenarios::new,
            CommentScenarios::new,
            CellPeerScenarios::new,
            CellRecoveryScenarios::new,
            CellSplitScenarios::new,
            CellDiscussionScenarios::new);

    /** All scenarios, in the order in which the command line lists them. */
    static final List<Scenario> ALL = Stream.concat(crashes(), GROUPS.stream().flatMap(Scenario::scriptsOf))
            .toList();

    static Optional<Scenario> named(String name) {
        return ALL.stream().filter(one -> one.name.equalsIgnoreCase(name)).findFirst();
    }

    private static Stream<Scenario> scriptsOf(Supplier<Scenarios> group) {
        return Stream.of(group.get().getClass().getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Scenarios.Script.class))
                .sorted(Comparator.comparing(Method::getName))
                .map(method -> new Scenario(
                        method.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT),
                        method.getAnnotation(Scenarios.Script.class).value(),
                        group,
                        instance -> invoke(method, instance)));
    }

    private static void invoke(Method script, Scenarios instance) {
        try {
            script.invoke(instance);
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
        }
    }

    /** The receiver of a snapshot crashes at each point of a step that stages or merges a chunk. */
    private static Stream<Scenario> crashes() {
        return Stream.of(Point.values())
                .flatMap(point -> Stream.of(Activity.STAGING, Activity.MERGING)
                        .map(activity -> new Scenario(
                                ("crash-" + point + "-while-" + activity)
                                        .toLowerCase(Locale.ROOT)
                                        .replace('_', '-'),
                                "the receiver of a snapshot crashes at this point, for one chunk after another",
                                SnapshotScenarios::new,
                                instance -> ((SnapshotScenarios) instance).crash(point, activity))));
    }

    /** Runs the scenario, and returns the violation if there is one. */
    Optional<InvariantViolation> run(Mutation mutation) {
        Scenarios instance = group.get();
        return instance.play(() -> script.accept(instance), mutation, false);
    }

    /** Runs the scenario again with tracing, and returns the last events that are relevant to the violation. */
    List<String> trace(Mutation mutation, int lines) {
        Scenarios instance = group.get();
        int shard = instance.play(() -> script.accept(instance), mutation, true)
                .map(InvariantViolation::shard)
                .orElse(InvariantViolation.ANY);
        return instance.cluster.world.trace.lastEvents(shard, lines);
    }
}
