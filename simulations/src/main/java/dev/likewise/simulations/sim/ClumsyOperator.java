package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.link.MembershipStatus.Conflict;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.SimNode.DiskImage;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Splits cells at random times, makes mistakes meanwhile, and afterward repairs the installation by following the
 * runbooks.
 */
final class ClumsyOperator {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");

    private enum Mistake {
        WRONG_PEER,
        WRONG_NAME,
        EMPTY_RESTART,
        LOSE_CELL,
        OLD_BACKUP,
        RESTORED_COPY,
        ROLL_BACK,
        RETIRE_LIVE_NODE,
        NEEDLESS_RECOVERY,
        WRONG_URL,
        REHEARSAL
    }

    private final World world;
    private final CellOperator cells;
    private final SeededRandom random;

    private boolean stopped;

    ClumsyOperator(World world, SeededRandom random) {
        this.world = world;
        this.cells = world.cells;
        this.random = random;
    }

    List<String> firstCells() {
        return NAMES.subList(0, random.pick(1, 1, 2, 3));
    }

    /** Schedules the routine work, and a few mistakes. A third of all schedules have none. */
    void start() {
        work();
        for (int left = random.pick(0, 0, 1, 1, 2, 4); left > 0; left--) {
            world.time.afterMillis(random.between(0, world.plan.faultPhaseMillis() - 1), () -> {
                world.counters.increment(Counter.MISTAKES);
                make(random.pick(List.of(Mistake.values())), random.pick(List.copyOf(cells.cells())));
            });
        }
    }

    /** Ends the routine work. A split that could not begin so far is not attempted again. */
    void stop() {
        stopped = true;
        cells.endRehearsals();
    }

    /** Runs commands at any node, whether or not they have run before, and whether or not the last one has finished. */
    private void work() {
        if (stopped) {
            return;
        }
        List<SimNode> running = cells.running();
        if (!running.isEmpty()) {
            SimNode node = random.pick(running);
            SimGateway gateway = random.pick(cells.gateways);
            switch (random.weighted(List.of(15, 50, 2, 6, 1, 3, 6, 6))) {
                case 0 -> addCell();
                case 1 -> split(node);
                case 2 -> cells.abort(node);
                case 3 -> backUp(node);
                case 4 -> gateway.restart();
                case 5 -> gateway.unreachable.add(node.index);
                case 6 -> gateway.unreachable.clear();
                default -> world.network.partitions.healAll();
            }
        }
        world.time.afterMillis(random.between(10, 100), this::work);
    }

    private void addCell() {
        CellMap committed = cells.latestMap().committed();
        String host = random.pick(committed.cells()).name();
        boolean isBusy = cells.hosts.entrySet().stream()
                .anyMatch(guest -> guest.getValue().equals(host)
                        && committed.entry(guest.getKey()).isEmpty());
        boolean hasMachines = IntStream.range(0, world.plan.regions().count())
                .allMatch(region -> cells.spare(region).isPresent());
        if (!isBusy && hasMachines && cells.cells().size() < NAMES.size()) {
            String name = NAMES.get(cells.cells().size());
            cells.join(name, host);
        }
    }

    private void split(SimNode node) {
        cells.hosts.forEach((into, host) -> {
            if (CellOperator.stateOf(node).name().equals(host) && cells.announce(node, into) && random.chance(70)) {
                cells.begin(node, into);
                if (random.coin()) {
                    cells.configureGateways(into);
                }
            }
        });
    }

    private void backUp(SimNode node) {
        if (!node.isJoining() && !cells.hasRehearsed(node.cluster())) {
            cells.backUp(node);
        }
    }

    // ---- mistakes ----

    private void make(Mistake mistake, String cell) {
        world.trace.log(InvariantViolation.ANY, () -> "MISTAKE in cell " + cell + ": " + EventTrace.words(mistake));
        cells.invariants.disturbed();
        List<SimNode> own = cells.machinesOf(cell);
        SimNode node = random.pick(own);
        String otherCell = random.pick(List.copyOf(cells.cells()));
        List<SimNode> others = cells.machinesOf(otherCell);
        switch (mistake) {
            case WRONG_PEER ->
                startWithWrongPeer(random.coin() ? node : cells.spare(0).orElse(node), cell, others);
            case WRONG_NAME -> {
                cells.restart(node, random.coin() ? otherCell : "typo", own);
                later(() -> cells.restart(node, cell, own));
            }
            case EMPTY_RESTART -> cells.startEmpty(node, cell, own, random.pick(List.of(StartMode.values())));
            case LOSE_CELL -> cells.found(cell);
            case OLD_BACKUP ->
                any(cells.backups(backup -> true)).ifPresent(backup -> cells.restore(node, backup, cell, false));
            case RESTORED_COPY ->
                any(cells.backups(backup -> true)).ifPresent(backup -> cells.restore(node, backup, cell, true));
            case ROLL_BACK ->
                any(cells.backups(copy -> copy.id().equals(node.id))).ifPresent(copy -> cells.rollBack(node, copy));
            case RETIRE_LIVE_NODE ->
                any(cells.running())
                        .filter(at -> at != node && at.process().members().isActive(node.id))
                        .ifPresent(at -> cells.retire(at, node.id));
            case NEEDLESS_RECOVERY -> any(cells.running()).filter(this::isSound).ifPresent(cells::recover);
            case WRONG_URL -> {
                SimGateway gateway = random.pick(cells.gateways);
                gateway.configured.put(cell, List.of(SimGateway.urlOf(random.pick(others))));
                gateway.restart();
            }
            case REHEARSAL -> rehearse();
        }
    }

    /** Rehearses the recovery of all cells from backups of any age, and then opens the firewall. */
    private void rehearse() {
        List<DiskImage> images = cells.cells().stream()
                .flatMap(cell ->
                        any(cells.backups(backup ->
                                        backup.store().members().cell().name().equals(cell)))
                                .stream())
                .toList();
        later(cells.rehearse(images, random.coin()).unreachable::clear);
    }

    private void startWithWrongPeer(SimNode node, String cell, List<SimNode> wrong) {
        List<SimNode> own = cells.machinesOf(cell);
        List<SimNode> peers = random.coin()
                ? wrong
                : Stream.concat(wrong.stream(), own.stream()).distinct().toList();
        if (node.isAbsent() || random.coin()) {
            cells.startEmpty(node, cell, peers, StartMode.JOINING);
        } else {
            cells.restart(node, cell, peers);
        }
        later(() -> cells.restart(node, cell, own));
    }

    private void later(Runnable correction) {
        world.time.afterMillis(random.between(100, 4_000), () -> {
            if (!stopped) {
                correction.run();
            }
        });
    }

    private <T> Optional<T> any(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(random.pick(all));
    }

    // ---- repairs ----

    /** Returns the committed cell to which a new cell's machines belong until their split commits. */
    String clusterOf(String cell) {
        return cells.latestMap().committed().entry(cell).isPresent() ? cell : clusterOf(cells.hosts.get(cell));
    }

    /** Whether a node is ready and has current data of a cell of this installation. */
    private boolean isSound(SimNode node) {
        CellState state = CellOperator.stateOf(node);
        return node.process() != null && node.process().cell.servesGateways() && cells.isOfInstallation(state.map());
    }

    /** Whether a node is sound, and is where the operator has meant it to be. */
    boolean isInPlace(SimNode node) {
        return isSound(node)
                && cells.machinesOf(node.cell).contains(node)
                && CellOperator.stateOf(node).name().equals(clusterOf(node.cell));
    }

    /** Corrects all settings, removes the machines that belong to no cell, and retires lost replicas. Idempotent. */
    void correctSettings() {
        for (SimGateway gateway : cells.gateways) {
            gateway.unreachable.clear();
            if (gateway.map().isComplete() && !cells.isOfInstallation(gateway.map())) {
                gateway.restart();
            }
        }
        cells.cells().forEach(cells::configureGateways);
        // A gateway that waits for a cell which has never had users asks for its removal from the settings.
        cells.gateways.stream()
                .filter(gateway -> !gateway.map().isComplete())
                .forEach(gateway -> gateway.configured
                        .keySet()
                        .removeIf(cell -> !clusterOf(cell).equals(cell)));
        world.nodes.stream().filter(node -> !cells.isInProduction(node)).forEach(cells::lose);
        for (String cell : cells.cells()) {
            List<SimNode> peers = peersOf(cell);
            cells.machinesOf(cell).stream()
                    .filter(node -> !node.cell.equals(cell) || !cells.hasPeers(node, peers))
                    .forEach(node -> cells.restart(node, cell, peers));
        }
        cells.retireLost();
    }

    private List<SimNode> peersOf(String cell) {
        String cluster = clusterOf(cell);
        return cells.cells().stream()
                .filter(other -> clusterOf(other).equals(cluster))
                .flatMap(other -> cells.machinesOf(other).stream())
                .toList();
    }

    /** Replaces the nodes that have not found their way back by themselves, and recovers a cell that has no node left. */
    void replaceStragglers() {
        for (SimNode node : cells.running()) {
            node.process().membershipStatus().conflicts().stream()
                    .filter(conflict -> conflict.kind() == Conflict.Kind.OWN_IS_COPY && conflict.shouldJoin())
                    .findFirst()
                    .ifPresent(conflict -> node.process().join(conflict.cluster(), conflict.undoesRemovals()));
        }
        for (String cell : cells.cells()) {
            List<SimNode> peers = peersOf(cell);
            if (peers.stream().anyMatch(this::isInPlace)) {
                for (SimNode node : cells.machinesOf(cell)) {
                    if (!isInPlace(node)) {
                        cells.startEmpty(node, cell, peers, StartMode.JOINING);
                    }
                }
            } else if (clusterOf(cell).equals(cell)) {
                recover(cell, peers);
            }
        }
    }

    /** Recovers a lost cell from any backup that has its users, however old. */
    private void recover(String cell, List<SimNode> machines) {
        SimNode node = cells.machinesOf(cell).get(0);
        if (node.process() == null || !cells.recover(node)) {
            UserRange users = cells.latestMap().committed().rangeOf(cell);
            machines.forEach(cells::lose);
            cells.restore(
                    node,
                    random.pick(cells.backups(backup -> {
                        CellState state = backup.store().members().cell();
                        return cells.isOfThisOrFormerInstallation(state.map())
                                && state.held().encloses(users);
                    })),
                    cell,
                    true);
        }
    }
}
