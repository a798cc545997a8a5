package dev.likewise.simulations.sim;

import dev.likewise.node.feature.erasure.ErasureRecoveryFilter;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Recovers the taps that exist only in the store of a previous incarnation, as soon as the node has joined. The
 * recovery of a store restarts after a crash.
 */
final class TapRecovery {
    private final World world;
    private final SimProcess process;
    private final SimNode node;
    private int inFlight;
    private boolean failed;

    /** Whether the first writes of the current store are durable. */
    private boolean isPrepared;

    TapRecovery(World world, SimProcess process) {
        this.world = world;
        this.process = process;
        this.node = process.node;
    }

    /** Starts on the next store if the node has joined and no recovered tap is in flight. */
    void proceed() {
        SimNode.DiskImage next = node.quarantinedStores().peekFirst();
        if (next != null && !node.isForeign() && inFlight == 0 && !process.isJoining() && process.isAlive()) {
            begin(next);
        }
    }

    private void begin(SimNode.DiskImage quarantined) {
        failed = false;
        List<Input.LocalWrite> taps = new ArrayList<>();
        ErasureRecoveryFilter screen = new ErasureRecoveryFilter(process.reads(), quarantined.store());
        if (!isPrepared) {
            screen.firstWrites(node.store()).forEach(write -> taps.add(new Input.LocalWrite(write)));
            isPrepared = taps.isEmpty();
        }
        Function<LostWrites.LostWrite, Optional<LostWrites.LostWrite>> withoutErased = screen.forNextBatch();
        for (int shard = 0; isPrepared && shard < quarantined.store().shards(); shard++) {
            LostWrites lost = lostTaps(quarantined, shard);
            for (Optional<List<LostWrites.LostWrite>> some = lost.next(); some.isPresent(); some = lost.next()) {
                for (LostWrites.LostWrite tap : some.get()) {
                    if (tap.finding() != LostWrites.Finding.RECOVERED) {
                        withoutErased.apply(tap).map(Input.LocalWrite::new).ifPresent(taps::add);
                    }
                }
            }
        }
        inFlight = taps.size();
        taps.forEach(process::deliver);
        if (taps.isEmpty()) {
            advance();
        }
    }

    private LostWrites lostTaps(SimNode.DiskImage quarantined, int shard) {
        ShardReader old = quarantined.store().shard(shard);
        ShardReader fresh = node.store().shard(shard);
        world.trace.log(
                node.index,
                shard,
                () -> "searches for taps that only " + quarantined.id() + " had: "
                        + EventTrace.vector(old.state().applied()) + ", here is "
                        + fresh.state().applied());
        return world.mutation.lostWrites(old, fresh, process.members().cell());
    }

    private void withheld(LostWrites.LostWrite tap) {
        world.trace.log(
                node.index, () -> "withholds " + EventTrace.key(tap.key()) + " " + EventTrace.register(tap.register()));
        world.counters.add(Counter.WITHHELD_UNREPLICATED, tap.finding() == LostWrites.Finding.UNREPLICATED ? 1 : 0);
        world.disasters.invariants.withheld(node, tap);
    }

    void responded(LostWrites.LostWrite tap, WriteResult result) {
        if (world.cells != null) {
            world.cells.invariants.recovered(tap, result);
        } else if (tap.isWithheld(result)) {
            withheld(tap);
        } else {
            world.counters.increment(Counter.RECOVERED);
            world.trace.log(
                    node.index,
                    () -> "recovers " + EventTrace.key(tap.key()) + " " + EventTrace.register(tap.register()) + " -> "
                            + EventTrace.words(result.kind()) + ": " + EventTrace.register(result.register()));
            world.disasters.invariants.recovered(node, tap, result);
        }
        ended();
    }

    void failed() {
        failed = true;
        ended();
    }

    private void ended() {
        inFlight--;
        if (inFlight == 0 && !failed) {
            advance();
        }
    }

    private void advance() {
        if (isPrepared) {
            node.quarantinedStores().removeFirst();
        }
        isPrepared = !isPrepared;
    }
}
