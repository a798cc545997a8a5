package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.replica.ShardView;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A schedule in which cells split behind two gateways, while {@link ClumsyOperator} makes mistakes. */
final class CellSimulation extends Simulation {
    static final List<Subject> POSTS =
            List.of(CellInvariants.QUIET, Subject.post("p0"), Subject.post("p1"), CellErasures.POST);

    /** Enough for four cells and one spare in each region. */
    static final int MACHINES_PER_REGION = 5;

    static final int QUIET_LIKES = 12;

    private static final int USERS = 60;
    private static final int TAPS = 80;
    private static final int TAPPED_POSTS = 2;
    private static final int KEYED_LIKES = 8;
    private static final int KEYED_ATTEMPTS = 4;
    private static final int PROMPT_MAX_MILLIS = 3_000;
    private static final int DELAY_MAX_MICROS = 50_000;
    private static final int LIKE_ATTEMPTS_MAX = 1_000;
    private static final int BOUND_FACTOR = 4;
    private static final long PATIENCE_MILLIS = 3_000;

    final CellOperator cells;
    final CellDiscussions discussions = new CellDiscussions(world);
    final CellErasures erasures = new CellErasures(world, discussions.invariants);
    private final ClumsyOperator operator;
    private boolean isInstalled;
    private final SeededRandom random;

    CellSimulation(Plan plan, Mutation mutation, SeededRandom random, boolean traced) {
        super(plan, mutation, random, traced);
        world.nodes.forEach(SimNode::destroy);
        this.random = random.split();
        cells = new CellOperator(world, random.split());
        world.cells = cells;
        world.checker = cells.invariants;
        operator = new ClumsyOperator(world, random.split());
    }

    /**
     * Adapts a plan to cells. A split needs all members for several heartbeats in a row, so heartbeats are frequent and
     * faults are rarer than in the other modes.
     */
    static Plan planFrom(Plan drawn, SeededRandom random) {
        int regions = random.pick(1, 2, 2);
        Plan.Faults faults = drawn.faults();
        Plan.Network network = drawn.network();
        return drawn.withInitialNodes(MACHINES_PER_REGION * regions)
                .withJoiners(0)
                .with(Plan.Regions.of(regions))
                .with(new Plan.Faults(
                        random.pick(300, 1_000, 3_000),
                        faults.weights(),
                        faults.downMaxMillis(),
                        0,
                        faults.rarePointPerMille(),
                        faults.skewMicros(),
                        false,
                        false,
                        faults.movePercent()))
                .with(new Plan.Network(
                        network.ordered(),
                        Math.min(network.delayMaxMicros(), DELAY_MAX_MICROS),
                        network.lossPercent() / 2,
                        network.duplicatePercent(),
                        network.bufferBytes()))
                .with(new Plan.Links(100, random.pick(400, 1_000), 50, 400, 50, false))
                .with(
                        new Plan.Work(TAPS, USERS, TAPPED_POSTS, 85, 0, 0, 0, 0, 0, 1, 0, Plan.WriteMix.NONE),
                        random.pick(4_000, 8_000, 12_000));
    }

    @Override
    void run() {
        world.network.heal();
        // A node that never stops crashing may never complete its initial sync.
        world.time.afterMillis(world.plan.faultPhaseMillis(), () -> {
            if (!isInstalled) {
                world.crashes.heal();
            }
        });
        install(operator.firstCells());
        isInstalled = true;
        world.crashes.followPlan();
        world.network.degrade();
        Plan.Work work = world.plan.work();
        for (int i = 0; i < work.taps(); i++) {
            RegisterKey key = anyLike();
            boolean like = random.chance(work.likePercent());
            atAnyTime(() -> random.pick(cells.gateways).tap(key, like));
        }
        cells.gateways.forEach(gateway -> gateway.delayMaxMillis = random.pick(1, 20, 500, 2_000));
        scheduleKeyedLikes();
        scheduleErasures();
        discussions.start(random.split());
        faults.start();
        operator.start();
        runFor(world.plan.faultPhaseMillis());
        heal();
        converge();
    }

    private RegisterKey anyLike() {
        Plan.Work work = world.plan.work();
        return RegisterKey.like("p" + random.below(work.posts()), "u" + random.below(work.users()));
    }

    private void atAnyTime(Runnable action) {
        world.time.afterMillis(random.between(0, world.plan.faultPhaseMillis()), action);
    }

    /** One gateway is in a region with nodes, and the other is not. */
    private void scheduleKeyedLikes() {
        cells.gateways.get(0).region = random.pick(world.nodes).id.region();
        for (int i = 0; i < KEYED_LIKES; i++) {
            SimGateway gateway = random.pick(cells.gateways);
            TapRequest like = SimGateway.keyedLike(anyLike(), "k" + i);
            for (int attempt = 0; attempt < KEYED_ATTEMPTS; attempt++) {
                atAnyTime(() -> gateway.tap(like));
            }
        }
    }

    /** Each caller reads the map first, and may then wait at a prompt while a cell splits. */
    private void scheduleErasures() {
        long phaseMillis = world.plan.faultPhaseMillis();
        CellErasures.LIKES.forEach(like -> world.time.afterMillis(
                random.between(0, phaseMillis / 2),
                () -> random.pick(cells.gateways).tap(like, true)));
        for (int left = random.pick(0, 2, 6); left > 0; left--) {
            long promptMillis = random.coin() ? 0 : random.between(0, PROMPT_MAX_MILLIS);
            world.time.afterMillis(random.between(0, phaseMillis - promptMillis), () -> {
                CellMap map = cells.latestMap();
                world.time.afterMillis(promptMillis, () -> erase(map));
            });
        }
    }

    private void erase(CellMap map) {
        Erasure erasure =
                random.chance(25) ? CellErasures.OF_POST : CellErasures.ofUser(random.pick(CellErasures.LIKES));
        if (random.chance(25)) {
            erasures.requestAt(
                    random.pick(cells.machinesOf(random.pick(map.cells()).name())), erasure);
        } else {
            erasures.requestEverywhere(erasure, map, cell -> random.pick(cells.machinesOf(cell)));
        }
    }

    /** Starts the first cells, likes the quiet post, and backs up each cell. */
    void install(List<String> names) {
        cells.install(names);
        SimGateway gateway = cells.gateways.get(0);
        long bound = 10 * world.plan.healMillis(0);
        await(() -> cells.gateways.stream().allMatch(SimGateway::isHealthy), bound);
        cells.installed();
        // Until the gateways know this, regions are still being added to the cells.
        await(() -> names.stream().allMatch(this::knowsAllAreSynced), bound);
        runFor(SimGateway.TICK_MAX_MILLIS);
        List<RegisterKey> likes = IntStream.range(0, QUIET_LIKES)
                .mapToObj(user -> RegisterKey.like(CellInvariants.QUIET.id(), "u" + user))
                .toList();
        for (int attempts = 0; !likes.stream().allMatch(cells.invariants::isPromised); attempts++) {
            if (attempts == LIKE_ATTEMPTS_MAX) {
                throw new InvariantViolation("a new installation accepts likes", state());
            }
            likes.stream().filter(like -> !cells.invariants.isPromised(like)).forEach(like -> gateway.tap(like, true));
            runFor(gateway.delayMaxMillis + 2 * world.plan.driver().roundTripMillis());
        }
        await(this::hasConverged, 10 * bound);
        cells.invariants.fixQuietCount();
        names.forEach(cell -> cells.backUp(cells.machinesOf(cell).get(0)));
    }

    private boolean knowsAllAreSynced(String cell) {
        List<SimNode> nodes = cells.machinesOf(cell);
        return nodes.stream()
                .allMatch(node -> nodes.stream()
                        .allMatch(
                                other -> node.process().members().get(other.id).synced()));
    }

    @Override
    void heal() {
        operator.stop();
        // Calls from gateways may still be on their way.
        long delayMillis = cells.gateways.stream()
                .mapToLong(gateway -> gateway.delayMaxMillis)
                .max()
                .orElseThrow();
        cells.gateways.forEach(gateway -> gateway.delayMaxMillis = 20);
        faults.heal();
        runFor(delayMillis);
    }

    /** The operator gives the nodes time to sort themselves out before replacing any of them. */
    @Override
    void converge() {
        long deadline = world.time.millis() + BOUND_FACTOR * world.plan.healMillis(2L * TAPS);
        for (long patience = PATIENCE_MILLIS; !settles(patience); patience += patience / 2) {
            if (world.time.millis() > deadline) {
                throw new InvariantViolation("the cells converge after the repairs", state());
            }
            if (cells.invariants.isDisturbed()) {
                operator.replaceStragglers();
            }
        }
        for (CellMap.Cell cell : cells.latestMap().cells()) {
            cells.invariants.checkConverged(cell, membersOf(cell));
            membersOf(cell).forEach(erasures::checkConverged);
        }
        discussions.invariants.checkConverged(cells.latestMap(), this::membersOf);
        CompletableFuture<?> compared = discussions.compareAllPages();
        await(compared::isDone, world.plan.healMillis(0));
        if (compared.isCompletedExceptionally()) {
            throw new InvariantViolation("a gateway serves every discussion after the repairs", state());
        }
        countEvents();
    }

    /** Returns whether the cells have converged, or false after a while. */
    private boolean settles(long patienceMillis) {
        long until = world.time.millis() + patienceMillis;
        int stableRounds = 0;
        while (stableRounds < 2 && world.time.millis() < until) {
            operator.correctSettings();
            runFor(500);
            stableRounds = hasConverged() ? stableRounds + 1 : 0;
        }
        return stableRounds > 0;
    }

    private List<SimNode> membersOf(CellMap.Cell cell) {
        return cells.running().stream()
                .filter(node -> CellOperator.stateOf(node).name().equals(cell.name()))
                .toList();
    }

    private boolean hasConverged() {
        CellMap map = cells.latestMap();
        return cells.cells().stream()
                        .flatMap(cell -> cells.machinesOf(cell).stream())
                        .allMatch(operator::isInPlace)
                && cells.gateways.stream()
                        .allMatch(
                                gateway -> gateway.isHealthy() && gateway.map().equals(map))
                && map.cells().stream().allMatch(cell -> hasConverged(membersOf(cell)));
    }

    private boolean hasConverged(List<SimNode> members) {
        Set<ReplicaId> ids = members.stream().map(node -> node.id).collect(Collectors.toSet());
        return !members.isEmpty()
                && members.stream()
                        .allMatch(node -> !CellOperator.stateOf(node).isSplitting()
                                && node.quarantinedStores().isEmpty()
                                && !CellErasures.isOpenAt(node)
                                && node.store().members().active().equals(ids)
                                && IntStream.range(0, world.shards())
                                        .allMatch(shard -> isLevel(node, members.get(0), shard)));
    }

    private static boolean isLevel(SimNode node, SimNode other, int shard) {
        ShardView view = node.process().view(shard);
        ShardView theirs = other.process().view(shard);
        return !view.pending()
                && view.applied().equals(node.store().shard(shard).state().applied())
                && view.forks().equals(theirs.forks())
                && node.store()
                        .shard(shard)
                        .state()
                        .derived()
                        .containsAll(node.store().members().retired())
                && view.applied().equals(theirs.applied());
    }

    @Override
    String state() {
        StringBuilder state = new StringBuilder("the map is " + cells.latestMap() + "; ");
        cells.gateways.forEach(gateway -> state.append(gateway.isHealthy() ? "healthy" : "unhealthy")
                .append(" gateway with ")
                .append(gateway.map())
                .append("; "));
        for (SimNode node : cells.running()) {
            state.append(node.id + " --cell " + node.cell + " of " + CellOperator.stateOf(node))
                    .append(operator.isInPlace(node) ? "" : " out of place")
                    .append(CellErasures.isOpenAt(node) ? " erasing" : "")
                    .append(" with " + node.store().members().active() + " "
                            + node.process().cell.progress().waitsFor());
            node.process().views().forEach(view -> state.append(' ').append(EventTrace.vector(view.applied())));
            state.append("; ");
        }
        return state.toString();
    }
}
