package dev.likewise.simulations.sim;

import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.StageWrite;
import java.util.Collection;
import java.util.Comparator;

/** Injects crashes at defined points within a step. */
final class CrashInjector {
    /** The points at which a node may crash. */
    enum Point {
        BEFORE_COMMIT,
        AFTER_COMMIT,
        BEFORE_SYNC,
        AFTER_SYNC,
        BETWEEN_EFFECTS
    }

    /** The work that a step performs besides taps and deltas, ordered from most to least frequent. */
    enum Activity {
        NOTHING,
        TRIMMING,
        PURGING,
        /** Requests a snapshot or stages one of its chunks. */
        STAGING,
        /** Merges a chunk. */
        MERGING;

        /** Returns the rarest activity among the outcomes. */
        static Activity of(Collection<StepOutcome> outcomes) {
            return outcomes.stream()
                    .flatMap(outcome -> outcome.commit().stream())
                    .map(Activity::of)
                    .max(Comparator.naturalOrder())
                    .orElse(NOTHING);
        }

        private static Activity of(Commit commit) {
            if (!commit.stage().isEmpty()) {
                boolean puts = commit.stage().stream().anyMatch(StageWrite.Put.class::isInstance);
                return puts ? STAGING : MERGING;
            }
            if (commit.registers().stream().anyMatch(write -> write.after().isNone())) {
                return PURGING;
            }
            return commit.trims().isEmpty() ? NOTHING : TRIMMING;
        }
    }

    /** Decides whether a node crashes at a point. */
    interface Decision {
        boolean crashes(SimNode node, Point point, Activity activity);
    }

    private final World world;
    private final SeededRandom random;
    private Decision decision;

    CrashInjector(World world, SeededRandom random) {
        this.world = world;
        this.random = random;
        followPlan();
    }

    /** Crashes nodes at the rates of the plan, as at the beginning. */
    void followPlan() {
        int perMille = world.plan.faults().pointPerMille();
        int rarePerMille = Math.max(perMille, world.plan.faults().rarePointPerMille());
        decision = (node, point, activity) ->
                random.below(1_000) < (activity == Activity.NOTHING ? perMille : rarePerMille);
    }

    void decideBy(Decision other) {
        decision = other;
    }

    void heal() {
        decision = (node, point, activity) -> false;
    }

    /** Possibly crashes the node at this point and schedules its restart. Returns whether it crashed. */
    boolean maybeCrash(SimNode node, Point point, Collection<StepOutcome> outcomes) {
        Activity activity = Activity.of(outcomes);
        if (!decision.crashes(node, point, activity)) {
            return false;
        }
        world.trace.log(
                node.index,
                () -> "crashes " + EventTrace.words(point)
                        + (activity == Activity.NOTHING ? "" : " while " + EventTrace.words(activity)));
        node.crash();
        world.time.afterMillis(random.between(1, world.plan.faults().downMaxMillis()), node::boot);
        return true;
    }
}
