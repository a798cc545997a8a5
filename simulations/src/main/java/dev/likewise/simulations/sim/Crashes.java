package dev.likewise.simulations.sim;

import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.StageWrite;
import java.util.Collection;
import java.util.Comparator;

/** Decides whether a node crashes at a point within a step, and crashes it. */
final class Crashes {
    /** The points at which a node may crash. */
    enum Point {
        BEFORE_COMMIT,
        AFTER_COMMIT,
        BEFORE_SYNC,
        AFTER_SYNC,
        BETWEEN_EFFECTS
    }

    /** What a step does besides taps and records. The rarest work comes last. */
    enum Doing {
        NOTHING,
        TRIMMING,
        PURGING,
        /** Takes a chunk of a snapshot, or asks for the snapshot. */
        STAGING,
        /** Merges a chunk. */
        MERGING;

        /** The last of these that some outcome does. */
        static Doing of(Collection<Outcome> outcomes) {
            return outcomes.stream()
                    .flatMap(outcome -> outcome.commit().stream())
                    .map(Doing::of)
                    .max(Comparator.naturalOrder())
                    .orElse(NOTHING);
        }

        private static Doing of(Commit commit) {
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

    /** Whether a node crashes at a point. */
    interface Decision {
        boolean crashes(SimNode node, Point point, Doing doing);
    }

    private final World world;
    private final Seeded random;
    private Decision decision;

    Crashes(World world, Seeded random) {
        this.world = world;
        this.random = random;
        int perMille = world.plan.faults().pointPerMille();
        int rarePerMille = Math.max(perMille, world.plan.faults().rarePointPerMille());
        decision = (node, point, doing) -> random.below(1_000) < (doing == Doing.NOTHING ? perMille : rarePerMille);
    }

    void decideBy(Decision other) {
        decision = other;
    }

    void heal() {
        decision = (node, point, doing) -> false;
    }

    /** Whether the node has just crashed here. It boots again later. */
    boolean isHere(SimNode node, Point point, Collection<Outcome> outcomes) {
        Doing doing = Doing.of(outcomes);
        if (!decision.crashes(node, point, doing)) {
            return false;
        }
        world.story.tell(node.index, () -> "dies " + point + (doing == Doing.NOTHING ? "" : " while " + doing));
        node.crash();
        world.time.afterMillis(random.between(1, world.plan.faults().downMaxMillis()), node::boot);
        return true;
    }
}
