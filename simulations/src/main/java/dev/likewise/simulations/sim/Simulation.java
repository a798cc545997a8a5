package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One schedule. It begins with a fault phase, in which no acknowledged write may be lost. All faults are then healed,
 * and the cluster must converge.
 */
class Simulation {
    private static final long STEP_MILLIS = 50;
    private static final long SETTLE_MILLIS = 1_000;
    private static final long QUIET_MILLIS = 1_000;

    private static final int PURGE_REQUESTS = 40;

    final World world;
    final Workload workload;
    final FaultInjector faults;
    private final ConvergenceInvariants convergence;
    private final SeededRandom joins;
    private final List<FeedPageChecker> pageCheckers;
    final List<FeedMirror> mirrors;
    final FeedMirror sliceMirror;

    Simulation(Plan plan, Mutation mutation, SeededRandom random, boolean traced) {
        world = new World(plan, mutation, random.split(), traced);
        workload = new Workload(world, random.split());
        faults = new FaultInjector(world, random.split());
        convergence = new ConvergenceInvariants(world, workload);
        joins = random.split();
        pageCheckers = world.nodes.stream()
                .map(node -> new FeedPageChecker(world, node))
                .toList();
        mirrors = List.of(new FeedMirror(world, false, ShardSlice.ALL), new FeedMirror(world, true, ShardSlice.ALL));
        sliceMirror = new FeedMirror(world, false, new ShardSlice(0, 2));
    }

    /**
     * Runs the schedule to its end.
     *
     * @throws InvariantViolation if an invariant does not hold
     */
    void run() {
        boot();
        bootLater(world.nodes.subList(world.plan.initialNodes(), world.nodes.size()), joins);
        SeededRandom reading = joins.split();
        pageCheckers.forEach(checker -> checker.start(reading.split()));
        purgeCounterEntries(joins.split());
        mirrors.forEach(mirror -> mirror.start(joins.split()));
        sliceMirror.start(joins.split());
        workload.start();
        faults.start();
        runFor(world.plan.faultPhaseMillis());
        heal();
        converge();
    }

    /** Starts the initial nodes. */
    final void boot() {
        world.nodes.subList(0, world.plan.initialNodes()).forEach(node -> world.time.afterMillis(0, node::boot));
        runFor(0);
    }

    final void bootLater(List<SimNode> nodes, SeededRandom random) {
        nodes.forEach(node -> world.time.afterMillis(random.between(0, world.plan.faultPhaseMillis()), node::boot));
    }

    /** Requests at random times that nodes purge a post's counter entries; the nodes must decide when that is safe. */
    final void purgeCounterEntries(SeededRandom random) {
        int requests = random.chance(50) ? PURGE_REQUESTS : 0;
        for (int i = 0; i < requests; i++) {
            SimNode node = random.pick(world.nodes);
            Subject post = Subject.post("p" + random.below(world.plan.work().posts()));
            world.time.afterMillis(random.between(0, world.plan.faultPhaseMillis()), () -> {
                if (node.process() != null) {
                    node.process().purgeEntries(post);
                    if (world.plan.work().mix().commentPercent() > 0) {
                        node.process().purgeEntries(Subject.comments(post.id()));
                    }
                }
            });
        }
    }

    final void runFor(long millis) {
        try {
            world.time.runUntil(world.time.now() + 1_000 * millis);
        } catch (InvariantViolation violation) {
            throw violation;
        } catch (RuntimeException thrown) {
            InvariantViolation violation = new InvariantViolation("the code does not throw", thrown.toString());
            violation.initCause(thrown);
            throw violation;
        }
    }

    /** Ends all faults. */
    void heal() {
        workload.stopRetrying();
        faults.heal();
    }

    /**
     * Runs until the cluster has converged, and checks the convergence invariants.
     *
     * @throws InvariantViolation if one is violated, or if the cluster does not converge in time
     */
    void converge() {
        SimNode absentee = faults.absentee();
        if (absentee != null) {
            List<SimNode> present = world.nodes.stream()
                    .filter(node -> node != absentee && node.process() != null)
                    .toList();
            awaitConvergence(() -> convergence.hasConverged(present));
            absentee.boot();
        }
        // Garbage collection writes deltas without any tap, so the cluster has to converge again after each one.
        long gcOperations;
        do {
            awaitConvergence(convergence::hasConverged);
            gcOperations = world.invariants.gcOperations();
            convergence.check();
            awaitFreshness();
            awaitHomes();
            expectQuiet(gcOperations);
        } while (gcOperations != world.invariants.gcOperations());
        convergence.check();
        pageCheckers.forEach(FeedPageChecker::finish);
        mirrors.forEach(mirror -> mirror.finish(this::runFor));
        sliceMirror.finish(this::runFor);
        countEvents();
    }

    private void awaitConvergence(BooleanSupplier converged) {
        await(converged, world.plan.healMillis(world.invariants.history.deltas()));
    }

    /** Runs until the cluster has converged. */
    final void await(BooleanSupplier converged, long boundMillis) {
        long began = world.time.millis();
        while (!converged.getAsBoolean()) {
            if (world.time.millis() - began > boundMillis) {
                throw new InvariantViolation(
                        "the cluster converges after the heal", "not within " + boundMillis + " ms: " + state());
            }
            runFor(STEP_MILLIS);
        }
    }

    final void countEvents() {
        world.counters.add(Counter.EVENTS, world.time.count());
        world.counters.add(Counter.VIRTUAL_MILLIS, world.time.millis());
    }

    /** A dead link may have to time out first, and an unresponsive sibling must send its next heartbeat. */
    final void awaitHomes() {
        long bound = world.time.millis() + world.plan.healMillis(0);
        while (!world.regionInvariants.homesAgree()) {
            if (world.time.millis() > bound) {
                throw new InvariantViolation("after the heal the homes agree", state());
            }
            runFor(STEP_MILLIS);
        }
    }

    /** Requires that every node reports itself as up to date within a few heartbeats. */
    private void awaitFreshness() {
        List<HybridTimestamp> until = world.nodes.stream()
                .map(node -> HybridTimestamp.ofMicros(node.clock.wallMicros()))
                .toList();
        long bound = world.time.millis() + 3 * world.plan.links().heartbeatMillis() + 5_000;
        while (!convergence.isFresh(until)) {
            if (world.time.millis() > bound) {
                throw new InvariantViolation("after the heal every node reports that it is up to date", state());
            }
            runFor(STEP_MILLIS);
        }
    }

    /**
     * Waits for the last acknowledgments, for connection attempts from before the heal, and for one more attempt to
     * each dead address. After the next heartbeat, every node has every peer's current state, so only heartbeats and
     * digests may be sent.
     */
    private void expectQuiet(long gcOperations) {
        Plan.Links links = world.plan.links();
        runFor(SETTLE_MILLIS
                + SimNetwork.TIMEOUT_MAX_MICROS / 1_000
                + 2 * links.heartbeatMillis()
                + links.redialMaxMillis());
        if (gcOperations == world.invariants.gcOperations()) {
            world.invariants.messages.expectQuiet(true);
            runFor(QUIET_MILLIS);
        }
    }

    /** Describes each shard of each node, for a failure report. */
    String state() {
        StringBuilder state = new StringBuilder();
        for (SimNode node : world.nodes) {
            for (int shard = 0; shard < world.plan.placement().shards(); shard++) {
                state.append(EventTrace.name(node.id)).append('/').append(shard).append(' ');
                if (node.process() == null) {
                    state.append("down");
                } else {
                    ShardView view = node.process().view(shard);
                    state.append(EventTrace.vector(view.applied()))
                            .append(view.pending() ? " pending" : "")
                            .append(" unsent ")
                            .append(view.unsentDeltas())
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

    /** The kinds of schedules. Each seed is run in the first two modes, unless the last is selected. */
    enum Mode {
        /** Disks retain synced data, and {@link Invariants} checks their contents. */
        RELIABLE_DISKS,
        /**
         * Disks are lost, rolled back, restored and copied, and replicas are retired. Checked by
         * {@link DisasterInvariants}.
         */
        DISASTERS,
        /** Cells split behind gateways, while an operator makes mistakes. Checked by {@link CellInvariants}. */
        CELLS;

        /** The modes with a single cluster, whose schedules take a fraction of the time. */
        static final List<Mode> USUAL = List.of(RELIABLE_DISKS, DISASTERS);

        String label() {
            return EventTrace.words(this);
        }

        /** The schedule of a seed. */
        Simulation of(long seed, Mutation mutation, boolean traced) {
            SeededRandom random = new SeededRandom(seed);
            Plan plan = Plan.draw(random.split());
            if (this == CELLS) {
                return new CellSimulation(CellSimulation.planFrom(plan, random), mutation, random, traced);
            }
            return this == RELIABLE_DISKS
                    ? new Simulation(plan, mutation, random, traced)
                    : new WithDisasters(
                            plan.with(plan.faults().withoutAbsence())
                                    .with(plan.links().withoutDiscovery()),
                            Disasters.Plan.draw(random.split()),
                            mutation,
                            random,
                            traced);
        }

        /** Returns a schedule without spontaneous events, for a scenario. */
        Simulation of(Plan plan, Mutation mutation, SeededRandom random, boolean traced) {
            if (this == CELLS) {
                return new CellSimulation(plan, mutation, random, traced);
            }
            return this == RELIABLE_DISKS
                    ? new Simulation(plan, mutation, random, traced)
                    : new WithDisasters(plan, Disasters.Plan.NOTHING, mutation, random, traced);
        }
    }

    /** A schedule in which {@link Disasters} destroys disks and retires replicas, in addition to all other faults. */
    private static final class WithDisasters extends Simulation {
        private static final int BOUND_FACTOR = 4;
        private static final int ERASURES_PERCENT = 40;

        private final Disasters.Plan plan;
        private final DisasterInvariants invariants;
        private final SeededRandom boots;

        WithDisasters(Plan drawn, Disasters.Plan disasters, Mutation mutation, SeededRandom random, boolean traced) {
            super(drawn.withJoiners(drawn.joiners() + disasters.spares()), mutation, random, traced);
            plan = disasters;
            invariants = new DisasterInvariants(world, workload);
            world.checker = invariants;
            world.erasures = new ErasureInvariants(world, invariants);
            world.disasters = new Disasters(world, disasters, invariants, random.split());
            boots = random.split();
            // A new node must find a peer, whichever nodes are gone by then. A spare would block purging while absent.
            List<String> all = IntStream.range(0, world.plan.nodes() - disasters.spares())
                    .mapToObj(SimNode::addressOf)
                    .toList();
            world.nodes.forEach(node -> node.peers = all);
        }

        @Override
        void run() {
            int machines = world.nodes.size() - plan.spares();
            world.nodes.subList(machines, world.nodes.size()).forEach(SimNode::destroy);
            boot();
            bootLater(world.nodes.subList(world.plan.initialNodes(), machines), boots);
            purgeCounterEntries(boots.split());
            mirrors.forEach(mirror -> mirror.start(boots.split()));
            if (boots.chance(ERASURES_PERCENT)) {
                new FeatureWorkload(world).start(boots.split());
            }
            sliceMirror.start(boots.split());
            workload.start();
            faults.start();
            world.disasters.start();
            runFor(world.plan.faultPhaseMillis());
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
            await(invariants::hasConverged, BOUND_FACTOR * world.plan.healMillis(invariants.commits()));
            invariants.checkConverged();
            mirrors.forEach(mirror -> mirror.finish(this::runFor));
            sliceMirror.finish(this::runFor);
            awaitHomes();
            countEvents();
        }

        @Override
        String state() {
            return super.state() + world.disasters.state();
        }
    }
}
