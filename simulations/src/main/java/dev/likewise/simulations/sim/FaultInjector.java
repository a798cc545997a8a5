package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Plan.Faults;
import dev.likewise.simulations.sim.Plan.Faults.Kind;

/** Injects the faults of a {@link Faults}, and ends them all at the heal. */
final class FaultInjector {
    private static final long WRONG_CENTURY_MICROS = -40L * 365 * 86_400 * 1_000_000;

    private final World world;
    private final Faults plan;
    private final Seeded random;
    private boolean over;

    FaultInjector(World world, Seeded random) {
        this.world = world;
        this.plan = world.plan.faults();
        this.random = random;
    }

    void start() {
        if (plan.everyMillis() > 0) {
            world.time.afterMillis(random.between(1, 2L * plan.everyMillis()), () -> {
                if (!over) {
                    plan.pick(random)
                            .ifPresent(kind -> strike(kind, random.pick(world.nodes), random.pick(world.nodes)));
                    start();
                }
            });
        }
    }

    private void strike(Kind kind, SimNode node, SimNode other) {
        world.counters.increment(kind);
        switch (kind) {
            case CUT_PAIR, CUT_ONE_WAY, HEAL_ONE, SLOW -> strikeLinks(kind, node, other);
            case ISOLATE, HEAL_ALL, BREAK -> strikeNetwork(kind, node, other);
            case CLOCK -> {
                node.clock.setSkew(skew());
                world.story.tell(node.index, () -> "clock is off by " + node.clock.skewMicros() + " µs now");
            }
            default -> {
                if (node.process() != null) {
                    strikeProcess(kind, node);
                }
            }
        }
    }

    /** Strikes the link between two nodes, or all links between their regions. */
    private void strikeLinks(Kind kind, SimNode node, SimNode other) {
        if (world.plan.hasSiblings() && !world.plan.regions().together(node.index, other.index) && random.coin()) {
            world.regionOf(node).forEach(from -> world.regionOf(other).forEach(to -> strikeNetwork(kind, from, to)));
        } else {
            strikeNetwork(kind, node, other);
        }
    }

    private void strikeNetwork(Kind kind, SimNode node, SimNode other) {
        world.story.tell(LawBroken.ANY, () -> kind + " " + Story.name(node.id) + " " + Story.name(other.id));
        SimNetwork.Cuts cuts = world.network.cuts;
        switch (kind) {
            case CUT_PAIR -> cuts.cutBoth(node.index, other.index);
            case CUT_ONE_WAY -> cuts.cut(node.index, other.index);
            case ISOLATE -> cuts.isolate(node.index);
            case HEAL_ONE -> cuts.heal(node.index, other.index);
            case HEAL_ALL -> cuts.healAll();
            case SLOW -> cuts.slow(node.index, other.index, random.between(1_000, 2_000_000));
            default -> world.network.breakOne(random);
        }
        if (kind == Kind.CUT_PAIR || kind == Kind.CUT_ONE_WAY || kind == Kind.ISOLATE) {
            world.counters.increment(Counter.CUTS);
        }
    }

    private void strikeProcess(Kind kind, SimNode node) {
        switch (kind) {
            case CRASH -> {
                node.crash();
                world.time.afterMillis(random.between(1, plan.downMaxMillis()), node::boot);
            }
            case STOP -> {
                node.stop();
                world.time.afterMillis(random.between(1, plan.downMaxMillis()), node::boot);
            }
            case PAUSE -> node.process().pause(random.between(1_000, 1_500_000));
            case WRITE_FAILS -> node.faults.failNextWrite();
            default -> node.faults.failNextSync();
        }
    }

    private long skew() {
        if (random.chance(10)) {
            return WRONG_CENTURY_MICROS;
        }
        long most = Math.max(plan.skewMicros(), 1_000);
        return random.between(-most, most);
    }

    /** Ends all faults and boots all nodes. Only a cut for good and the {@link #absentee} outlast this. */
    void heal() {
        over = true;
        world.story.tell(LawBroken.ANY, () -> "HEALED");
        SimNode absentee = absentee();
        if (absentee != null && absentee.process() != null) {
            absentee.crash();
        }
        world.network.heal();
        world.crashes.heal();
        cutForGood();
        for (SimNode node : world.nodes) {
            node.faults.heal();
            if (node.clock.skewMicros() == WRONG_CENTURY_MICROS) {
                node.clock.setSkew(0);
            }
            boolean joinsLater = node.isJoining() && !node.hasBooted();
            if (node != absentee && !joinsLater) {
                node.boot();
            }
        }
    }

    /** The node that stays down until the others are at rest; null if there is none. */
    SimNode absentee() {
        return plan.absentee() && world.plan.founders() > 1 ? world.node(world.plan.founders() / 2) : null;
    }

    /** With three founders or more one link stays cut. The other nodes must relay what it would carry. */
    private void cutForGood() {
        if (plan.cutForGood() && world.plan.founders() > 2) {
            int a = random.below(world.plan.founders());
            int b = (a + random.between(1, world.plan.founders() - 1)) % world.plan.founders();
            world.story.tell(
                    LawBroken.ANY,
                    () -> "cut for good: " + Story.name(world.node(a).id) + " " + Story.name(world.node(b).id));
            world.network.cuts.cutForGood(a, b);
        }
    }
}
