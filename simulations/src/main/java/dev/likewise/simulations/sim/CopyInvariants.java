package dev.likewise.simulations.sim;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The promise of the strict values of {@code acks}: destroying any one node, or any one region, loses no acknowledged
 * write. At each response, it checks that the register which the response vouches for, or a newer one, has been synced on
 * two nodes or in two regions. That covers every possible loss at once, and replays as well as new writes. {@link
 * DisasterInvariants} checks the result of the losses that a schedule actually injects.
 */
final class CopyInvariants {
    private final World world;

    /** For each node, the newest register of each key that it has ever synced. */
    private final Map<SimNode, Map<RegisterKey, LwwRegister>> synced = new HashMap<>();

    /** For each key, the newest tombstone that has been purged. All members had it then, and later ones never get it. */
    private final Map<RegisterKey, LwwRegister> purged = new HashMap<>();

    CopyInvariants(World world) {
        this.world = world;
    }

    private Durability acks() {
        return world.plan.regions().acks();
    }

    void stepped(StepOutcome outcome) {
        if (acks().isStrict()) {
            outcome.commit().map(Commit::registers).orElse(List.of()).stream()
                    .filter(write -> write.after().isNone())
                    .forEach(write -> purged.merge(write.key(), write.before().register(), ExpectedShard::newer));
        }
    }

    /** Marks everything in a node's store as durable. */
    void synced(SimNode node) {
        for (int shard = 0; acks().isStrict() && !node.isStranger() && shard < world.shards(); shard++) {
            Map<RegisterKey, LwwRegister> held = synced.computeIfAbsent(node, first -> new HashMap<>());
            node.store()
                    .shard(shard)
                    .forEachRegister((key, stored) -> held.merge(key, stored.register(), ExpectedShard::newer));
        }
    }

    void responded(SimNode node, Attempt attempt) {
        LwwRegister register = attempt.result().register();
        RegisterKey key = attempt.key();
        if (!acks().isStrict() || attempt.result().kind().isRejection() || includes(purged, key, register)) {
            return;
        }
        boolean byRegion = acks() == Durability.TWO_REGIONS;
        long copies = synced.keySet().stream()
                .filter(holder -> includes(synced.get(holder), key, register))
                .map(holder -> byRegion ? holder.id.region() : "node " + holder.index)
                .distinct()
                .count();
        if (copies < 2) {
            throw new InvariantViolation(
                    "an acknowledged write survives the loss of any one " + (byRegion ? "region" : "node"),
                    node,
                    world.shardOf(key),
                    attempt.toString());
        }
        world.counters.increment(Counters.Counter.COPIES_CONFIRMED);
    }

    private static boolean includes(Map<RegisterKey, LwwRegister> registers, RegisterKey key, LwwRegister wanted) {
        return !ExpectedShard.beats(wanted, registers.getOrDefault(key, LwwRegister.NEVER));
    }
}
