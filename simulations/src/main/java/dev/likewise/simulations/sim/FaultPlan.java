package dev.likewise.simulations.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Which faults come, and how often.
 *
 * @param everyMillis the mean pause between two faults; 0 for no faults
 * @param weights how often each {@link Kind} comes, in the order of the enum
 * @param downMaxMillis the longest time that a crashed node stays down
 * @param pointPerMille of 1,000 passages of a {@link Crashes.Point}, those at which the node crashes
 * @param rarePointPerMille the same in steps that stage, merge, purge or trim
 * @param skewMicros the largest clock skew at the start
 * @param cutForGood whether one cut outlasts the heal. All nodes still reach each other through others
 * @param absentee whether one node stays down after the heal, until the others are at rest without it
 * @param movePercent restarts after which a node announces another address. The configured address works as well
 */
record FaultPlan(
        int everyMillis,
        List<Integer> weights,
        int downMaxMillis,
        int pointPerMille,
        int rarePointPerMille,
        long skewMicros,
        boolean cutForGood,
        boolean absentee,
        int movePercent) {
    /** The kinds of faults. */
    enum Kind {
        CUT_PAIR,
        CUT_ONE_WAY,
        ISOLATE,
        HEAL_ONE,
        HEAL_ALL,
        SLOW,
        BREAK,
        CRASH,
        STOP,
        PAUSE,
        CLOCK,
        WRITE_FAILS,
        SYNC_FAILS
    }

    static final FaultPlan NONE = new FaultPlan(0, List.of(), 1, 0, 0, 0, false, false, 0);

    private static final List<Kind> KINDS = List.of(Kind.values());

    FaultPlan {
        weights = List.copyOf(weights);
    }

    static FaultPlan draw(Seeded random) {
        List<Integer> weights =
                KINDS.stream().map(kind -> random.pick(0, 0, 1, 3, 10)).toList();
        boolean cutForGood = random.chance(30);
        return new FaultPlan(
                random.pick(50, 200, 500, 2_000),
                weights,
                random.pick(10, 500, 3_000),
                random.pick(0, 0, 1, 5),
                random.pick(0, 0, 10, 50),
                random.pick(0, 0, 20_000, 400_000, 3_000_000),
                cutForGood,
                !cutForGood && random.chance(30),
                random.pick(0, 0, 30));
    }

    /** One of the kinds by their weights; empty if all weights are 0. */
    Optional<Kind> pick(Seeded random) {
        int index = random.weighted(weights);
        return index < 0 ? Optional.empty() : Optional.of(KINDS.get(index));
    }

    int weight(Kind kind) {
        return weights.isEmpty() ? 0 : weights.get(KINDS.indexOf(kind));
    }

    FaultPlan without(Kind kind) {
        if (weight(kind) == 0) {
            return this;
        }
        List<Integer> fewer = new ArrayList<>(weights);
        fewer.set(KINDS.indexOf(kind), 0);
        return with(fewer, cutForGood, absentee);
    }

    /** Without crashes within a step, without clock skew, and without faults that outlast the heal. */
    FaultPlan withoutPoints() {
        return new FaultPlan(everyMillis, weights, downMaxMillis, 0, 0, 0, false, false, 0);
    }

    /** Without faults that outlast the heal. */
    FaultPlan withoutAbsence() {
        return with(weights, false, false);
    }

    private FaultPlan with(List<Integer> otherWeights, boolean cut, boolean absent) {
        return new FaultPlan(
                everyMillis,
                otherWeights,
                downMaxMillis,
                pointPerMille,
                rarePointPerMille,
                skewMicros,
                cut,
                absent,
                movePercent);
    }

    /** Whether all nodes must know all others from the start, because the node that could tell them may never meet them. */
    boolean needsAllPeers() {
        return cutForGood || absentee;
    }
}
