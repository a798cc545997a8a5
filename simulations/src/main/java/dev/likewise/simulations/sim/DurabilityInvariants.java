package dev.likewise.simulations.sim;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The promise of the strict values of {@code acks}: destroying any one node, or any one region, loses no acknowledged
 * write. At each response, it checks that the register which the response vouches for, or a newer one, has been synced
 * on two nodes or in two regions. That covers every possible loss at once, and replays as well as new writes.
 * {@link DisasterInvariants} checks the result of the losses that a schedule actually injects.
 */
final class DurabilityInvariants {
    private final World world;

    /** For each node, the newest register of each key that it has ever synced. */
    private final Map<SimNode, Map<RegisterKey, LwwRegister>> synced = new HashMap<>();

    /**
     * For each key, the newest tombstone that has been purged. All members had it then, and later ones never get it.
     */
    private final Map<RegisterKey, LwwRegister> purged = new HashMap<>();

    /** For each process, the registers that it has written and made visible. */
    private final Map<SimProcess, Map<RegisterKey, LwwRegister>> published = new HashMap<>();

    private final Map<Attempt, Map<RegisterKey, LwwRegister>> vouchedFor = new HashMap<>();

    DurabilityInvariants(World world) {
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
        for (int shard = 0; acks().isStrict() && !node.isForeign() && shard < world.shards(); shard++) {
            Map<RegisterKey, LwwRegister> held = synced.computeIfAbsent(node, first -> new HashMap<>());
            node.store()
                    .shard(shard)
                    .forEachRegister((key, stored) -> held.merge(key, stored.register(), ExpectedShard::newer));
        }
    }

    void released(SimProcess process, StepOutcome outcome) {
        if (acks().isStrict()) {
            Map<RegisterKey, LwwRegister> registers = published.computeIfAbsent(process, first -> new HashMap<>());
            outcome.commit()
                    .map(Commit::registers)
                    .orElse(List.of())
                    .forEach(write -> registers.put(write.key(), write.after().register()));
        }
    }

    /** Notes that the response to an attempt vouches for all that its process has published so far. */
    void vouchesForAll(SimProcess process, Attempt attempt) {
        vouchedFor.put(attempt, new TreeMap<>(published.getOrDefault(process, Map.of())));
    }

    void responded(SimNode node, Attempt attempt) {
        if (acks().isStrict() && !attempt.result().kind().isRejection()) {
            requireCopies(node, attempt, attempt.key(), attempt.result().register());
            vouchedFor
                    .getOrDefault(attempt, Map.of())
                    .forEach((key, register) -> requireCopies(node, attempt, key, register));
            world.counters.increment(Counters.Counter.COPIES_CONFIRMED);
        }
    }

    private void requireCopies(SimNode node, Attempt attempt, RegisterKey key, LwwRegister register) {
        boolean byRegion = acks() == Durability.TWO_REGIONS;
        long copies = synced.keySet().stream()
                .filter(holder -> includes(synced.get(holder), key, register))
                .map(holder -> byRegion ? holder.id.region() : "node " + holder.index)
                .distinct()
                .count();
        if (copies < 2 && !includes(purged, key, register)) {
            throw new InvariantViolation(
                    "an acknowledged write survives the loss of any one " + (byRegion ? "region" : "node"),
                    node,
                    world.shardOf(key),
                    EventTrace.key(key) + " " + EventTrace.register(register) + ", in the response to " + attempt);
        }
    }

    private static boolean includes(Map<RegisterKey, LwwRegister> registers, RegisterKey key, LwwRegister wanted) {
        return !ExpectedShard.beats(wanted, registers.getOrDefault(key, LwwRegister.NEVER));
    }
}
