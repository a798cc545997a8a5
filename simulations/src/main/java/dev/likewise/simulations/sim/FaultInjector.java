package dev.likewise.simulations.sim;

import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Plan.Faults;
import dev.likewise.simulations.sim.Plan.Faults.Kind;

/** Injects the faults that a {@link Faults} describes, until {@link #heal} ends them. */
final class FaultInjector {
    static final long WRONG_CENTURY_MICROS = -40L * 365 * 86_400 * 1_000_000;

    private final World world;
    private final Faults plan;
    private final SeededRandom random;
    private boolean stopped;

    FaultInjector(World world, SeededRandom random) {
        this.world = world;
        this.plan = world.plan.faults();
        this.random = random;
    }

    void start() {
        if (plan.everyMillis() > 0) {
            world.time.afterMillis(random.between(1, 2L * plan.everyMillis()), () -> {
                if (!stopped) {
                    plan.pick(random)
                            .ifPresent(kind -> inject(kind, random.pick(world.nodes), random.pick(world.nodes)));
                    start();
                }
            });
        }
    }

    private void inject(Kind kind, SimNode node, SimNode other) {
        world.counters.increment(kind);
        switch (kind) {
            case PARTITION_PAIR, PARTITION_ONE_WAY, HEAL_ONE, SLOW -> injectIntoLinks(kind, node, other);
            case ISOLATE, HEAL_ALL, BREAK -> injectIntoNetwork(kind, node, other);
            case STALL_SHARD -> {
                int shard = random.below(world.shards());
                world.network.partitions.stall(node.index, other.index, shard);
                world.trace.log(node.index, shard, () -> "FAULT: no message reaches " + EventTrace.name(other.id));
            }
            case CLOCK -> {
                node.clock.setSkew(skew());
                world.trace.log(node.index, () -> "clock is off by " + node.clock.skewMicros() + " µs now");
            }
            default -> {
                if (node.process() != null) {
                    injectIntoProcess(kind, node);
                }
            }
        }
    }

    /** Injects a fault into the link between two nodes, or into all links between their regions. */
    private void injectIntoLinks(Kind kind, SimNode node, SimNode other) {
        if (world.plan.hasSiblings() && !world.plan.regions().together(node.index, other.index) && random.coin()) {
            world.regionOf(node)
                    .forEach(from -> world.regionOf(other).forEach(to -> injectIntoNetwork(kind, from, to)));
        } else {
            injectIntoNetwork(kind, node, other);
        }
    }

    private void injectIntoNetwork(Kind kind, SimNode node, SimNode other) {
        world.trace.log(
                InvariantViolation.ANY, () -> describe(kind, EventTrace.name(node.id), EventTrace.name(other.id)));
        SimNetwork.Partitions partitions = world.network.partitions;
        switch (kind) {
            case PARTITION_PAIR -> partitions.partitionBoth(node.index, other.index);
            case PARTITION_ONE_WAY -> partitions.block(node.index, other.index);
            case ISOLATE -> partitions.isolate(node.index);
            case HEAL_ONE -> partitions.heal(node.index, other.index);
            case HEAL_ALL -> partitions.healAll();
            case SLOW -> partitions.slow(node.index, other.index, random.between(1_000, 2_000_000));
            default -> world.network.breakOne(random);
        }
        if (kind == Kind.PARTITION_PAIR || kind == Kind.PARTITION_ONE_WAY || kind == Kind.ISOLATE) {
            world.counters.increment(Counter.PARTITIONS);
        }
    }

    private static String describe(Kind kind, String node, String other) {
        return switch (kind) {
            case PARTITION_PAIR -> "FAULT: partition between " + node + " and " + other;
            case PARTITION_ONE_WAY -> "FAULT: one-way partition from " + node + " to " + other;
            case ISOLATE -> "FAULT: " + node + " is isolated";
            case HEAL_ONE -> "HEAL: the link between " + node + " and " + other;
            case HEAL_ALL -> "HEAL: all links";
            case SLOW -> "FAULT: slow link between " + node + " and " + other;
            default -> "FAULT: a connection breaks";
        };
    }

    private void injectIntoProcess(Kind kind, SimNode node) {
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

    /** Ends all faults and boots all nodes. Only a permanent partition and the {@link #absentee} remain. */
    void heal() {
        stopped = true;
        world.trace.log(InvariantViolation.ANY, () -> "HEAL: the fault phase ends, and the cluster must converge");
        SimNode absentee = absentee();
        if (absentee != null && absentee.process() != null) {
            absentee.crash();
        }
        world.network.heal();
        world.crashes.heal();
        partitionPermanently();
        for (SimNode node : world.nodes) {
            node.faults.heal();
            if (node.clock.skewMicros() == WRONG_CENTURY_MICROS) {
                node.clock.setSkew(0);
            }
            boolean joinsLater = !node.hasBooted();
            if (node != absentee && !joinsLater) {
                node.boot();
            }
        }
    }

    /** Returns the node that stays down until the others have converged, or null if there is none. */
    SimNode absentee() {
        return plan.absentee() && world.plan.initialNodes() > 1 ? world.node(world.plan.initialNodes() / 2) : null;
    }

    /** With three or more initial nodes, one link stays partitioned, so that other nodes must relay its deltas. */
    private void partitionPermanently() {
        if (plan.partitionPermanently() && world.plan.initialNodes() > 2) {
            int a = random.below(world.plan.initialNodes());
            int b = (a + random.between(1, world.plan.initialNodes() - 1)) % world.plan.initialNodes();
            world.trace.log(
                    InvariantViolation.ANY,
                    () -> "FAULT: permanent partition between " + EventTrace.name(world.node(a).id) + " and "
                            + EventTrace.name(world.node(b).id));
            world.network.partitions.partitionPermanently(a, b);
        }
    }
}
