package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One schedule. First a phase with faults, in which nothing acknowledged may be lost. Then all faults are healed, and
 * the cluster must converge.
 */
class Simulation {
    private static final long STEP_MILLIS = 50;
    private static final long SETTLE_MILLIS = 1_000;
    private static final long QUIET_MILLIS = 1_000;

    private static final int FORGOTTEN_POSTS = 40;

    final World world;
    final Workload workload;
    final FaultInjector faults;
    private final RestLaws rest;
    private final Seeded joins;
    private final List<FeedPageChecker> pageCheckers;
    final List<FeedMirror> mirrors;

    Simulation(Plan plan, Mutation mutation, Seeded random, boolean told) {
        world = new World(plan, mutation, random.split(), told);
        workload = new Workload(world, random.split());
        faults = new FaultInjector(world, random.split());
        rest = new RestLaws(world, workload);
        joins = random.split();
        pageCheckers = world.nodes.stream()
                .map(node -> new FeedPageChecker(world, node))
                .toList();
        mirrors = List.of(new FeedMirror(world, false), new FeedMirror(world, true));
    }

    /**
     * Runs the schedule to its end.
     *
     * @throws LawBroken if a law does not hold
     */
    void run() {
        boot();
        bootLater(world.nodes.stream().filter(SimNode::isJoining).toList(), joins);
        Seeded reading = joins.split();
        pageCheckers.forEach(checker -> checker.start(reading.split()));
        forgetPosts(joins.split());
        mirrors.forEach(mirror -> mirror.start(joins.split()));
        workload.start();
        faults.start();
        runFor(world.plan.safetyMillis());
        heal();
        converge();
    }

    /** Starts the founders. */
    final void boot() {
        world.nodes.stream().filter(node -> !node.isJoining()).forEach(node -> world.time.afterMillis(0, node::boot));
        runFor(0);
    }

    final void bootLater(List<SimNode> nodes, Seeded random) {
        nodes.forEach(node -> world.time.afterMillis(random.between(0, world.plan.safetyMillis()), node::boot));
    }

    /**
     * Asks nodes at random times to delete the columns of a post. They must know themselves when that is safe. No node
     * can wait for a founder that nobody has named to it (ADR 0009), so schedules with such founders forget nothing.
     */
    final void forgetPosts(Seeded random) {
        int requests = random.chance(50) && world.foundersKnowEachOther() ? FORGOTTEN_POSTS : 0;
        for (int i = 0; i < requests; i++) {
            SimNode node = random.pick(world.nodes);
            Subject post = Subject.post("p" + random.below(world.plan.work().posts()));
            world.time.afterMillis(random.between(0, world.plan.safetyMillis()), () -> {
                if (node.process() != null) {
                    node.process().purgeColumns(post);
                    if (world.plan.work().talk().commentPercent() > 0) {
                        node.process().purgeColumns(Subject.comments(post.id()));
                    }
                }
            });
        }
    }

    final void runFor(long millis) {
        try {
            world.time.runUntil(world.time.now() + 1_000 * millis);
        } catch (LawBroken broken) {
            throw broken;
        } catch (RuntimeException thrown) {
            LawBroken broken = new LawBroken("the code does not throw", thrown.toString());
            broken.initCause(thrown);
            throw broken;
        }
    }

    /** Ends all faults. */
    void heal() {
        workload.stopRetrying();
        faults.heal();
    }

    /**
     * Runs until the cluster is at rest, and checks the laws of rest.
     *
     * @throws LawBroken if one does not hold, or if the cluster does not converge in time
     */
    void converge() {
        SimNode absentee = faults.absentee();
        if (absentee != null) {
            List<SimNode> present = world.nodes.stream()
                    .filter(node -> node != absentee && node.process() != null)
                    .toList();
            awaitRest(() -> rest.isAtRest(present));
            absentee.boot();
        }
        // Settling and purging columns write records without a tap. Each of them ends a rest.
        long chores;
        do {
            awaitRest(rest::isAtRest);
            chores = world.laws.chores();
            rest.check();
            awaitFreshness();
            awaitHomes();
            expectQuiet(chores);
        } while (chores != world.laws.chores());
        rest.check();
        pageCheckers.forEach(FeedPageChecker::finish);
        mirrors.forEach(FeedMirror::finish);
        countEvents();
    }

    private void awaitRest(BooleanSupplier atRest) {
        long bound = world.plan.healMillis(world.laws.history.records());
        long took = await(atRest, bound);
        world.counters.add(Counter.HEAL_MILLIS, took);
        world.counters.max(Counter.HEAL_PERCENT_MAX, 100 * took / bound);
    }

    /** Runs until the cluster is at rest, and returns how many virtual milliseconds that took. */
    final long await(BooleanSupplier atRest, long boundMillis) {
        long began = world.time.millis();
        while (!atRest.getAsBoolean()) {
            if (world.time.millis() - began > boundMillis) {
                throw new LawBroken(
                        "after the heal everything comes to rest", "not within " + boundMillis + " ms: " + state());
            }
            runFor(STEP_MILLIS);
        }
        return world.time.millis() - began;
    }

    final void countEvents() {
        world.counters.add(Counter.EVENTS, world.time.count());
        world.counters.add(Counter.VIRTUAL_MILLIS, world.time.millis());
    }

    /** A dead link may have to time out first, and a sibling that was silent needs its next heartbeat. */
    final void awaitHomes() {
        long bound = world.time.millis() + world.plan.healMillis(0);
        while (!world.regionLaws.homesAgree()) {
            if (world.time.millis() > bound) {
                throw new LawBroken("after the heal the homes agree", state());
            }
            runFor(STEP_MILLIS);
        }
    }

    /** Within a few heartbeats every node knows that it is up to date. */
    private void awaitFreshness() {
        List<HybridTimestamp> until = world.nodes.stream()
                .map(node -> HybridTimestamp.ofMicros(node.clock.wallMicros()))
                .toList();
        long bound = world.time.millis() + 3 * world.plan.links().heartbeatMillis() + 5_000;
        while (!rest.isFresh(until)) {
            if (world.time.millis() > bound) {
                throw new LawBroken("after the heal every node knows that it is up to date", state());
            }
            runFor(STEP_MILLIS);
        }
    }

    /**
     * Waits for the last acknowledgements, for dials from before the heal, and for one more dial to each dead address.
     * After the next heartbeat every node knows what every other node has, and only heartbeats and digests may be sent.
     */
    private void expectQuiet(long chores) {
        Plan.Links links = world.plan.links();
        runFor(SETTLE_MILLIS
                + SimNetwork.TIMEOUT_MAX_MICROS / 1_000
                + 2 * links.heartbeatMillis()
                + links.redialMaxMillis());
        if (chores == world.laws.chores()) {
            world.laws.messages.expectQuiet(true);
            runFor(QUIET_MILLIS);
        }
    }

    /** What each shard of each node holds, for a failure's report. */
    String state() {
        StringBuilder state = new StringBuilder();
        for (SimNode node : world.nodes) {
            for (int shard = 0; shard < world.plan.placement().shards(); shard++) {
                state.append(Story.name(node.id)).append('/').append(shard).append(' ');
                if (node.process() == null) {
                    state.append("down");
                } else {
                    ShardView view = node.process().view(shard);
                    state.append(Story.vector(view.applied()))
                            .append(view.pending() ? " pending" : "")
                            .append(" unsent ")
                            .append(view.unsentRecords())
                            .append(" waiting ")
                            .append(node.process().waiting(shard));
                }
                state.append("; ");
            }
        }
        workload.attempts().stream()
                .filter(attempt -> attempt.state() == Attempt.State.PENDING)
                .forEach(attempt -> state.append(attempt).append("; "));
        return state.toString();
    }

    /** The two kinds of schedules. Each seed is played as both. */
    enum Course {
        /** Disks keep what was synced. {@link Laws} judge by what the disks hold. */
        SOUND_DISKS,
        /** Disks are lost, rolled back, restored and copied, and replicas are retired. {@link DisasterLaws} judge. */
        DISASTERS;

        /** The schedule of a seed. */
        Simulation of(long seed, Mutation mutation, boolean told) {
            Seeded random = new Seeded(seed);
            Plan plan = Plan.draw(random.split());
            return this == SOUND_DISKS
                    ? new Simulation(plan, mutation, random, told)
                    : new WithDisasters(
                            plan.with(plan.faults().withoutAbsence()),
                            Disasters.Plan.draw(random.split()),
                            mutation,
                            random,
                            told);
        }

        /** A schedule in which nothing happens by itself, for a scenario. */
        Simulation of(Plan plan, Mutation mutation, Seeded random, boolean told) {
            return this == SOUND_DISKS
                    ? new Simulation(plan, mutation, random, told)
                    : new WithDisasters(plan, Disasters.Plan.NOTHING, mutation, random, told);
        }
    }

    /** A schedule in which {@link Disasters} destroys disks and retires replicas, besides all other faults. */
    private static final class WithDisasters extends Simulation {
        private static final int BOUND_FACTOR = 4;

        private final Disasters.Plan plan;
        private final DisasterLaws laws;
        private final Seeded boots;

        WithDisasters(Plan drawn, Disasters.Plan disasters, Mutation mutation, Seeded random, boolean told) {
            super(drawn.withJoiners(drawn.joiners() + disasters.spares()), mutation, random, told);
            plan = disasters;
            laws = new DisasterLaws(world, workload);
            world.judge = laws;
            world.disasters = new Disasters(world, disasters, laws, random.split());
            boots = random.split();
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
            bootLater(world.nodes.subList(world.plan.founders(), machines), boots);
            forgetPosts(boots.split());
            mirrors.forEach(mirror -> mirror.start(boots.split()));
            workload.start();
            faults.start();
            world.disasters.start();
            runFor(world.plan.safetyMillis());
            heal();
            converge();
        }

        @Override
        void heal() {
            world.disasters.heal();
            super.heal();
        }

        @Override
        void converge() {
            await(laws::isAtRest, BOUND_FACTOR * world.plan.healMillis(laws.commits()));
            laws.checkRest();
            mirrors.forEach(FeedMirror::finish);
            awaitHomes();
            countEvents();
        }

        @Override
        String state() {
            return super.state() + world.disasters.state();
        }
    }
}
