package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Plan.Faults;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The invariants that hold after convergence, when no tap is in flight and every delta has reached every node. */
final class ConvergenceInvariants {
    private static final int ALL = InvariantViolation.ANY;

    private final World world;
    private final Workload workload;

    ConvergenceInvariants(World world, Workload workload) {
        this.world = world;
        this.workload = workload;
    }

    boolean hasConverged() {
        return world.nodes.stream().allMatch(node -> node.process() != null) && hasConverged(world.nodes);
    }

    /**
     * Returns whether the given running nodes have converged: nothing is in flight, and their applied vectors are
     * equal.
     */
    boolean hasConverged(List<SimNode> nodes) {
        if (!nodes.stream().allMatch(node -> node.process().storeHealthy())) {
            return false;
        }
        for (int shard = 0; shard < world.shards(); shard++) {
            VersionVector first = nodes.get(0).process().view(shard).applied();
            for (SimNode node : nodes) {
                ShardView view = node.process().view(shard);
                boolean committed = node.store().shard(shard).state().applied().equals(view.applied());
                boolean sent = nodes.size() == 1 || view.unsentDeltas() == 0;
                if (!committed || !sent || view.pending() || !view.applied().equals(first)) {
                    return false;
                }
            }
        }
        // Purging the counter entries of other replicas changes the store without advancing a vector.
        return workload.isIdle()
                && nodes.stream().noneMatch(node -> node.process().steps.hasUnpublishedCounts());
    }

    /**
     * Returns whether each node has received all taps of each linked node up to a given time.
     *
     * @param until for each node, a time on its own clock
     */
    boolean isFresh(List<HybridTimestamp> until) {
        for (SimNode node : world.nodes) {
            for (SimNode other : world.nodes) {
                boolean linked = node != other && !world.network.partitions.isPartitioned(node.index, other.index);
                for (int shard = 0; linked && shard < world.shards(); shard++) {
                    HybridTimestamp receivedUntil =
                            node.process().view(shard).receivedUntil().getOrDefault(other.id, HybridTimestamp.ZERO);
                    if (receivedUntil.compareTo(until.get(other.index)) < 0) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    void check() {
        world.invariants.checkAll();
        for (int shard = 0; shard < world.shards(); shard++) {
            requireWholeHistory(shard);
            requireEqualRows(world.nodes, shard);
        }
        requireCounts(world.nodes);
        KindInvariants.requireDeleted(
                world,
                world.node(0),
                workload.attempts().stream().filter(attempt -> attempt.state() == Attempt.State.RESPONDED));
        KindInvariants.requireVerdictsWin(world, world.node(0), workload.attempts());
        requireWinners();
        requireSessionWinners();
        requireStatedWinners();
    }

    private void requireWholeHistory(int shard) {
        for (History.Log log : world.invariants.history.logs(shard)) {
            for (SimNode node : world.nodes) {
                long seq = node.store().shard(shard).state().applied().seq(log.origin());
                if (seq != log.length()) {
                    throw new InvariantViolation(
                            "after convergence every node has every delta",
                            node,
                            shard,
                            log.origin() + ": " + seq + " of " + log.length());
                }
            }
        }
    }

    /**
     * Checks that all nodes hold the same rows, ignoring those that may be purged: tombstones without credits, and
     * counter entries whose net value is 0.
     */
    static void requireEqualRows(List<SimNode> nodes, int shard) {
        NavigableMap<RegisterKey, LwwRegister> registers = registers(nodes.get(0), shard);
        NavigableMap<Subject, PnVector> entries = counterEntries(nodes.get(0), shard);
        for (SimNode node : nodes) {
            requireEqual("registers", node, shard, registers(node, shard), registers);
            requireEqual("counter entries", node, shard, counterEntries(node, shard), entries);
        }
    }

    private static <K, V> void requireEqual(String what, SimNode node, int shard, Map<K, V> here, Map<K, V> there) {
        if (!here.equals(there)) {
            Map<K, V> only = new TreeMap<>(here);
            only.entrySet().removeAll(there.entrySet());
            Map<K, V> missing = new TreeMap<>(there);
            missing.entrySet().removeAll(here.entrySet());
            throw new InvariantViolation(
                    "after convergence " + what + " are equal",
                    node,
                    shard,
                    "has " + only + ", the first has " + missing);
        }
    }

    /** Whether a register is a tombstone without credits. */
    static boolean isSettledTombstone(LwwRegister register) {
        return !register.present() && register.credits().isEmpty();
    }

    private static NavigableMap<RegisterKey, LwwRegister> registers(SimNode node, int shard) {
        NavigableMap<RegisterKey, LwwRegister> all = new TreeMap<>();
        node.store().shard(shard).forEachRegister((key, stored) -> {
            if (!isSettledTombstone(stored.register())) {
                all.put(key, stored.register());
            }
        });
        return all;
    }

    private static NavigableMap<Subject, PnVector> counterEntries(SimNode node, int shard) {
        NavigableMap<Subject, PnVector> all = new TreeMap<>();
        node.store().shard(shard).forEachCounter((subject, vector) -> {
            if (!vector.withNonZeroNet().isEmpty()) {
                all.put(subject, vector.withNonZeroNet());
            }
        });
        return all;
    }

    /** Checks on each node that each subject's count, summed over all shards, equals the number of its elements. */
    static void requireCounts(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            Map<Subject, Long> counts = new TreeMap<>();
            Map<Subject, Long> members = new TreeMap<>();
            for (int shard = 0; shard < node.store().shards(); shard++) {
                ShardReader store = node.store().shard(shard);
                store.forEachCounter((subject, vector) -> counts.merge(subject, vector.raw(), Long::sum));
                store.forEachRegister((key, stored) ->
                        members.merge(key.subject(), stored.register().present() ? 1L : 0L, Long::sum));
            }
            members.forEach((subject, present) -> {
                if (!counts.getOrDefault(subject, 0L).equals(present)) {
                    throw new InvariantViolation(
                            "after convergence the count is the number of elements",
                            node,
                            ALL,
                            subject + ": count " + counts.get(subject) + ", elements " + present);
                }
            });
            for (int shard = 0; shard < node.store().shards(); shard++) {
                KindInvariants.requireCounts(node, shard);
            }
        }
    }

    /** Checks that the tap with the highest rank and stamp wins for each key, among acknowledged and logged taps. */
    private void requireWinners() {
        Set<Attempt> inLogs = new HashSet<>();
        for (int shard = 0; shard < world.shards(); shard++) {
            world.invariants.history.logs(shard).forEach(log -> inLogs.addAll(log.taps()));
        }
        Workload.winners(workload.attempts().stream()
                        .filter(attempt -> attempt.state() == Attempt.State.RESPONDED || inLogs.contains(attempt)))
                .forEach((key, winner) -> {
                    LwwRegister held = world.node(0).register(key);
                    LwwRegister expected = winner.result().register();
                    // An unlike may have been settled or purged.
                    if (!held.equals(expected) && !(isSettledTombstone(held) && !expected.present())) {
                        throw new InvariantViolation(
                                "the last tap of each pair wins",
                                ALL,
                                world.shardOf(key),
                                key + " is " + EventTrace.register(held) + ", last tap: " + winner);
                    }
                });
    }

    private void requireSessionWinners() {
        if (!clocksAgree()) {
            return;
        }
        workload.lastSessionTaps().forEach((key, lastTap) -> {
            LwwRegister held = world.node(0).register(key);
            if (held.present() != lastTap.present()
                    || (lastTap.operation().verb() == Operation.Verb.REACT
                            && held.kind() != lastTap.operation().kind())) {
                throw new InvariantViolation(
                        "the last tap of a user with a session wins",
                        ALL,
                        world.shardOf(key),
                        key + " is " + EventTrace.register(held) + ", last tap: " + lastTap);
            }
        });
    }

    /** Of the taps that state their times, the latest acknowledged one wins, or a later one that was also written. */
    private void requireStatedWinners() {
        Map<RegisterKey, List<Attempt>> byKey = workload.attempts().stream()
                .filter(attempt -> attempt.statedMicros() > 0)
                .sorted(Comparator.comparingLong(Attempt::statedMicros).reversed())
                .collect(Collectors.groupingBy(Attempt::key, TreeMap::new, Collectors.toList()));
        byKey.forEach((key, newestFirst) -> {
            LwwRegister held = world.node(0).register(key);
            for (Attempt attempt : newestFirst) {
                boolean acknowledged = attempt.state() == Attempt.State.RESPONDED && !attempt.isRejected();
                if ((acknowledged || attempt.isWritten()) && attempt.present() == held.present()) {
                    return;
                }
                if (acknowledged) {
                    throw new InvariantViolation(
                            "the tap with the latest stated time wins",
                            ALL,
                            world.shardOf(key),
                            key + " is " + EventTrace.register(held) + ", latest tap: " + attempt);
                }
            }
        });
    }

    private boolean clocksAgree() {
        Faults faults = world.plan.faults();
        return 2 * faults.skewMicros() <= world.plan.replicas().maxClockDriftMicros()
                && faults.weight(Faults.Kind.CLOCK) == 0;
    }
}
