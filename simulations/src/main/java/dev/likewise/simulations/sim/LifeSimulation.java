package dev.likewise.simulations.sim;

import java.util.List;
import java.util.stream.IntStream;

/** A schedule in which {@link Lives} destroys disks and retires replicas, besides all other faults. */
final class LifeSimulation extends Simulation {
    private static final int BOUND_FACTOR = 4;

    private final Lives.Plan plan;
    private final LifeLaws laws;
    private final Seeded joins;

    LifeSimulation(Plan drawn, Lives.Plan lives, Mutation mutation, Seeded random, boolean told) {
        super(drawn.withJoiners(drawn.joiners() + lives.spares()), mutation, random, told);
        plan = lives;
        laws = new LifeLaws(world, workload);
        world.judge = laws;
        world.lives = new Lives(world, lives, laws, random.split());
        joins = random.split();
        // A new node must find a peer, whichever nodes are gone by then.
        List<String> all = IntStream.range(0, world.plan.nodes())
                .mapToObj(SimNode::addressOf)
                .toList();
        world.nodes.forEach(node -> node.peers = all);
    }

    @Override
    void run() {
        int machines = world.nodes.size() - plan.spares();
        world.nodes.subList(machines, world.nodes.size()).forEach(SimNode::vanish);
        boot();
        bootLater(world.nodes.subList(world.plan.founders(), machines), joins);
        workload.start();
        faults.start();
        world.lives.start();
        runFor(world.plan.safetyMillis());
        heal();
        converge();
    }

    @Override
    void heal() {
        world.lives.heal();
        super.heal();
    }

    @Override
    void converge() {
        await(laws::isAtRest, BOUND_FACTOR * world.plan.healMillis(laws.commits()));
        laws.checkRest();
        countEvents();
    }

    @Override
    String state() {
        return super.state() + world.lives.state();
    }
}
