package dev.likewise.simulations.sim;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.cells.CellIdentity;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.cells.Split;
import dev.likewise.replication.cells.SplitProgress;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.replication.wire.Frames;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The part that one process plays in its cell: it drives the production split, and serves gateways. */
final class SimCell {
    private final World world;
    private final SimProcess process;
    private final SimNode node;
    private final Gossip gossip;
    private final Split split;
    private SplitProgress progress = SplitProgress.NONE;

    /** The last map that a gateway has sent. */
    private Optional<Offer> offer = Optional.empty();

    SimCell(World world, SimProcess process, Gossip gossip) {
        this.world = world;
        this.process = process;
        this.node = process.node;
        this.gossip = gossip;
        this.split = new Split(gossip);
    }

    void poll() {
        if (world.cells != null
                && world.mutation.announcesSynced(process.acceptsWrites())
                && !gossip.members().get(node.id).synced()) {
            gossip.merge(node.clock.now(), gossip.members().withSynced(node.id));
        }
        if (state().isNone()) {
            return;
        }
        boolean recovering = !node.quarantinedStores().isEmpty();
        SplitProgress next = split.poll(node.clock.now(), process.stability(), recovering);
        if (!next.step().equals(progress.step())) {
            world.trace.log(node.index, () -> "split of " + state() + ": " + next.step());
        }
        progress = next;
    }

    /** Lets a mutation distort the cell state in a frame from a peer. */
    Frame received(Frame frame) {
        ReportFrame report = frame.hasHello() ? frame.getHello().getReport() : frame.getReport();
        if (!report.hasCell() || world.mutation == Mutation.NONE) {
            return frame;
        }
        CellState seen = world.mutation.cellOfPeer(Frames.cell(report), gossip.members());
        Frame.Builder changed = frame.toBuilder();
        (frame.hasHello() ? changed.getHelloBuilder().getReportBuilder() : changed.getReportBuilder())
                .setCell(CellFrames.bytes(Canonical.CELL_STATE, seen));
        return changed.build();
    }

    SplitProgress progress() {
        return progress;
    }

    /** Returns the durable cell state. */
    CellState state() {
        return node.store().members().cell();
    }

    /** Returns the users that the node serves. */
    UserRange range() {
        return state().rangeOf(node.cell);
    }

    /** Returns what the node reports to gateways. */
    CellNode status(CellMap known) {
        return new CellNode(
                node.cell, node.id, world.mutation.membersForMap(node.store().members(), node.cell, known), isReady());
    }

    boolean servesGateways() {
        return isReady()
                && world.mutation.servesGateway(status(state().map()).members().ownsCell());
    }

    boolean isReady() {
        return process.acceptsWrites() && process.storeHealthy() && !state().hasMissedCutover();
    }

    /** Returns whether the node executes a gateway's request for a range of users. */
    boolean serves(UserRange range) {
        return servesGateways() && (state().isNone() || range().equals(range));
    }

    /** Returns this node's part of a count. As in production, it counts registers during a split. */
    long count(Subject post) {
        if (state().isSplitting()) {
            UserRange range = range();
            return CellInvariants.likesIn(node.store()).stream()
                    .filter(key -> key.subject().equals(post) && range.contains(key))
                    .count();
        }
        return process.reads().counterEntries(post).raw();
    }

    void mergeMap(Offer sent) {
        CellMap map = world.mutation.mapFromGateway(sent.map(), node.id);
        if (state().isNone() && !isReady()) {
            return;
        }
        CellIdentity identity =
                new CellIdentity(node.id, world.mutation.membersForMap(gossip.members(), node.cell, map));
        if (identity.mayRecoverInto(map)) {
            offer = Optional.of(new Offer(
                    map,
                    world.mutation.isCellServed(sent.isCellServed()),
                    world.mutation.otherCells(sent.otherCells())));
        }
        try {
            gossip.merge(
                    node.clock.now(),
                    gossip.members().with(identity.accept(map, hasData()).cell()));
        } catch (IllegalStateException e) {
            world.trace.log(node.index, () -> "rejects the map " + map);
        }
    }

    boolean hasData() {
        return !CellInvariants.registersIn(node.store()).isEmpty();
    }

    /** Runs {@code likewise cells recover --allow-empty}, and returns whether the node has accepted it. */
    boolean recover() {
        CellIdentity identity = new CellIdentity(node.id, gossip.members());
        return (isReady() || state().hasMissedCutover())
                && command("recover", () -> {
                    CellIdentity.requireWritesOfPeers(gossip.stability());
                    gossip.merge(node.clock.now(), identity.recover(offer));
                });
    }

    /** Passes an operator's request to the split, and returns whether the node has accepted it. */
    boolean request(String name, BiConsumer<Split, Now> request) {
        return isReady() && command(name, () -> request.accept(split, node.clock.now()));
    }

    private boolean command(String name, Runnable command) {
        try {
            command.run();
            world.trace.log(node.index, () -> "OPERATOR: " + name);
            return true;
        } catch (IllegalStateException e) {
            world.trace.log(node.index, () -> "does not " + name + ": " + e.getMessage());
            return false;
        }
    }
}
