package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.ErasureRounds;
import dev.likewise.node.feature.erasure.ErasureRounds.PassContext;
import dev.likewise.replication.store.NodeStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Replaces the erasure thread of one process. The production {@link ErasureRounds} decides what it writes. */
final class SimEraser {
    private static final int PASS_INTERVAL_MAX_MICROS = 250_000;

    private final World world;
    private final SimProcess process;
    private NodeStore store;
    private ErasureRounds rounds;

    SimEraser(World world, SimProcess process) {
        this.world = world;
        this.process = process;
    }

    /** Makes passes until the process ends. The first request of a schedule starts them on all nodes. */
    void start() {
        process.after(process.random.between(1, PASS_INTERVAL_MAX_MICROS), this::pass);
    }

    private void pass() {
        if (!process.servesFeatures()) {
            start();
            return;
        }
        ErasureRounds current = rounds();
        boolean startsRound = current.awaited(context()).isEmpty();
        List<PendingWrite> emitted = new ArrayList<>();
        current.pass(context(), emitted::add);
        List<PendingWrite> writes = world.mutation.erasureWrites(emitted);
        if (world.erasures != null) {
            world.erasures.emitted(process.node, writes);
        }
        process.write(writes, succeeded -> {
            if (succeeded && store == process.node.store()) {
                current.passIsDurable();
                if (startsRound && !writes.isEmpty() && world.disasters != null) {
                    world.disasters.mayLose(process.node, "a round of an erasure");
                }
            }
            start();
        });
    }

    /** Requests an erasure in a cluster without cells. */
    void request(Erasure erasure) {
        world.erasures.requested(erasure);
        request(erasure, Optional.empty(), () -> {});
    }

    /** Writes a request, as {@code POST /v1/admin/erasures} does, and runs {@code accepted} on success. */
    void request(Erasure erasure, Optional<UserRange> stated, Runnable accepted) {
        world.trace.log(
                process.node.index, () -> "is asked to erase " + erasure.kind().label() + " " + erasure.id());
        if (!isForThisCell(stated)) {
            return;
        }
        if (!world.erasing) {
            world.erasing = true;
            world.nodes.stream()
                    .filter(node -> node.process() != null)
                    .forEach(node -> node.process().eraser.start());
        }
        List<PendingWrite> writes = new ArrayList<>();
        rounds().request(List.of(erasure), context(), writes::add);
        process.write(writes, succeeded -> {
            if (succeeded && isForThisCell(stated)) {
                accepted.run();
            }
        });
    }

    private boolean isForThisCell(Optional<UserRange> stated) {
        UserRange own = process.cell.range();
        return Erasure.isForCell(own, world.mutation.statedRange(stated, own));
    }

    /** Returns the members that the current round is waiting for. */
    Set<ReplicaId> awaited() {
        return rounds().awaited(context());
    }

    private ErasureRounds rounds() {
        if (store != process.node.store()) {
            store = process.node.store();
            rounds = new ErasureRounds(store, world.plan.placement());
        }
        return rounds;
    }

    private PassContext context() {
        return new PassContext(
                world.mutation.stabilityForErasures(process.stability()),
                process.cell.range(),
                process.cell.state().isSplitting(),
                process.node.clock.wallMicros());
    }
}
