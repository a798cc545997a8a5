package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.simulations.sim.SimNode.DiskImage;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The steps from which scenarios with cells are built. Each cell has a node in two regions. */
abstract class CellSteps extends Scenarios {
    private static final long WAIT_MILLIS = 30_000;
    static final ReplicaSettings USUAL = Plan.faultFree(1).replicas();
    private static final ReplicaSettings ONE_ROW_AT_A_TIME = new ReplicaSettings(
            USUAL.maxClockDriftMicros(),
            USUAL.windowBytes(),
            USUAL.pullBytes(),
            USUAL.relayGraceMillis(),
            USUAL.resendMillis(),
            USUAL.deltaBytes(),
            USUAL.retention(),
            USUAL.purge(),
            new ReplicaSettings.SnapshotSettings(1, 8, 300, 5_000, 4),
            USUAL.lane(),
            300);
    static final Plan PLAN = Plan.faultFree(2 * CellSimulation.MACHINES_PER_REGION)
            .with(Plan.Regions.of(2))
            .with(new ShardPlacement(2, 2))
            .with(ONE_ROW_AT_A_TIME);

    CellSimulation simulation;
    CellOperator cells;
    SimGateway gateway;

    /** Starts the gateways, and machines without any cell. */
    void startCells(Plan plan) {
        startDisconnected(plan, Mode.CELLS);
        simulation = (CellSimulation) cluster.simulation;
        cells = simulation.cells;
        gateway = cells.gateways.get(0);
    }

    /** Starts an installation with these cells and the usual plan. */
    void install(String... names) {
        startCells(PLAN);
        simulation.install(List.of(names));
    }

    @Override
    void await(String what, BooleanSupplier condition) {
        cluster.await(what, WAIT_MILLIS, condition);
    }

    SimNode first(String cell) {
        return cells.machinesOf(cell).get(0);
    }

    CellState state(String cell) {
        return CellOperator.stateOf(first(cell));
    }

    static RegisterKey likeOf(UserRange users) {
        return likesOf(users).findFirst().orElseThrow();
    }

    static Stream<RegisterKey> likesOf(UserRange users) {
        return IntStream.iterate(0, user -> user + 1)
                .mapToObj(user -> RegisterKey.like("p0", "u" + user))
                .filter(users::contains);
    }

    void writeAt(SimNode node, RegisterKey like) {
        cells.invariants.write(node.process(), like, true);
        await("the like is acknowledged", () -> cells.invariants.isPromised(like));
    }

    void join(String host, String cell) {
        cells.join(cell, host);
        cluster.run(2_000);
    }

    void begin(String from, String into) {
        await("the split begins", () -> cells.begin(first(from), into));
    }

    /** Begins a split that cannot cut over until the links are healed. */
    void beginStalledSplit(String from, String into) {
        join(from, into);
        cluster.isolate(cells.machinesOf(from).get(1).index);
        begin(from, into);
        await("the new cell has users", () -> state(into).isSplitting());
    }

    void split(String from, String into) {
        join(from, into);
        begin(from, into);
        awaitSplit(from, into);
    }

    void awaitSplit(String from, String into) {
        awaitSplitAt(
                "the split ends",
                Stream.of(from, into)
                        .flatMap(cell -> cells.machinesOf(cell).stream())
                        .toList());
    }

    void awaitSplitAt(String expectation, List<SimNode> nodes) {
        await(
                expectation,
                () -> nodes.stream()
                        .allMatch(node -> CellOperator.stateOf(node).name().equals(node.cell)
                                && !CellOperator.stateOf(node).isSplitting()));
    }

    /** Loses all nodes of a cell, and restores a backup on the first. */
    void restore(String cell, DiskImage backup) {
        cells.machinesOf(cell).forEach(cells::lose);
        cells.restore(first(cell), backup, cell, true);
    }

    /** Loses all nodes of a cell, and continues with an older copy of the first one's disk as the only member. */
    void rollBack(String cell, DiskImage copy) {
        SimNode node = first(cell);
        cells.machinesOf(cell).forEach(cells::lose);
        cluster.isolate(node.index);
        cells.rollBack(node, copy);
        cells.restart(node, cell, List.of());
        node.process().members().active().stream()
                .filter(member -> !member.equals(node.id))
                .forEach(member -> cells.retire(node, member));
    }

    void recover(String cell) {
        await("the node accepts the recovery", () -> first(cell).process() != null && cells.recover(first(cell)));
    }

    void tapAndAwait(RegisterKey like) {
        gateway.tap(like, true);
        await("the like is acknowledged", () -> cells.invariants.isPromised(like));
    }

    /** Stops the messages of all shards in one direction, while the link stays up. */
    void stall(SimNode from, SimNode to) {
        for (int shard = 0; shard < cluster.world.shards(); shard++) {
            cluster.world.network.partitions.stall(from.index, to.index, shard);
        }
    }

    void hideFromGateways(List<SimNode> nodes) {
        cells.gateways.forEach(each -> nodes.forEach(node -> each.unreachable.add(node.index)));
    }

    void showToGateways() {
        cells.gateways.forEach(each -> each.unreachable.clear());
    }

    void awaitQuietCount() {
        await(
                "the gateway counts every like again",
                () -> gateway.count(CellInvariants.QUIET).equals(OptionalLong.of(CellSimulation.QUIET_LIKES)));
    }
}
