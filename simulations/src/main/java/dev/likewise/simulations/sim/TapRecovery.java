package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Recovers taps that only the store of an earlier incarnation holds, as soon as the node has joined. After a crash the
 * recovery of that store starts again.
 */
final class TapRecovery {
    /** A tap that an earlier incarnation of the node took. */
    static final class Recovered extends Input.Tap {
        private final LostTaps.Tap lost;

        private Recovered(LostTaps.Tap lost) {
            super(lost);
            this.lost = lost;
        }
    }

    private final World world;
    private final SimProcess process;
    private final SimNode node;
    private int underWay;
    private boolean failed;

    TapRecovery(World world, SimProcess process) {
        this.world = world;
        this.process = process;
        this.node = process.node;
    }

    /** Begins with the next store, if the node has joined and no tap is under way. */
    void goOn() {
        SimNode.Aside next = node.asides().peekFirst();
        if (next != null && underWay == 0 && !process.isJoining() && process.isAlive()) {
            begin(next);
        }
    }

    private void begin(SimNode.Aside aside) {
        failed = false;
        List<Input.Tap> taps = new ArrayList<>();
        for (int shard = 0; shard < aside.store().shards(); shard++) {
            LostTaps lost = lostTaps(aside, shard);
            for (Optional<List<LostTaps.Tap>> some = lost.next(); some.isPresent(); some = lost.next()) {
                some.get().forEach(tap -> taps.add(new Recovered(tap)));
            }
            if (!lost.unjudged().isEmpty()) {
                world.disasters.unjudged(keysBelowHorizon(aside));
            }
        }
        underWay = taps.size();
        taps.forEach(process::deliver);
        if (taps.isEmpty()) {
            node.asides().removeFirst();
        }
    }

    private LostTaps lostTaps(SimNode.Aside aside, int shard) {
        ShardReader old = aside.store().shard(shard);
        ShardReader fresh = node.store().shard(shard);
        world.story.tell(
                node.index,
                shard,
                () -> "looks for what only " + aside.id() + " had: "
                        + Story.vector(old.state().applied()) + " shared "
                        + old.state().shared() + ", here is " + fresh.state().applied());
        return world.mutation.unsent(old, aside.id(), fresh, fresh.state());
    }

    /** The keys whose registers may have been purged here, so that the recovery cannot tell which tap is newer. */
    private Set<RegisterKey> keysBelowHorizon(SimNode.Aside aside) {
        Set<RegisterKey> keys = new HashSet<>();
        for (int shard = 0; shard < aside.store().shards(); shard++) {
            HybridTimestamp horizon = node.store().shard(shard).state().horizon();
            aside.store().shard(shard).forEachRegister((key, stored) -> {
                if (stored.register().stamp().time().compareTo(horizon) <= 0) {
                    keys.add(key);
                }
            });
        }
        return keys;
    }

    void answered(Recovered recovered, TapResult result) {
        world.counters.increment(Counter.RECOVERED);
        world.story.tell(
                node.index,
                () -> "recovered " + recovered.lost + ": " + result.kind() + " " + Story.register(result.register()));
        world.disasters.recovered(node, recovered.lost, result);
        ended();
    }

    void failed() {
        failed = true;
        ended();
    }

    private void ended() {
        underWay--;
        if (underWay == 0 && !failed) {
            node.asides().removeFirst();
        }
    }
}
