package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Plan.Faults;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** What holds at rest: no tap is under way, and every record has reached every node. */
final class RestLaws {
    private static final int ALL = LawBroken.ANY;

    private final World world;
    private final Workload workload;

    RestLaws(World world, Workload workload) {
        this.world = world;
        this.workload = workload;
    }

    boolean isAtRest() {
        return world.nodes.stream().allMatch(node -> node.process() != null) && isAtRest(world.nodes);
    }

    /** Whether some running nodes are at rest: nothing is under way, and their applied vectors are equal. */
    boolean isAtRest(List<SimNode> nodes) {
        if (!nodes.stream().allMatch(node -> node.process().storeWorks())) {
            return false;
        }
        for (int shard = 0; shard < world.shards(); shard++) {
            VersionVector first = nodes.get(0).process().view(shard).applied();
            for (SimNode node : nodes) {
                ShardView view = node.process().view(shard);
                boolean committed = node.store().shard(shard).state().applied().equals(view.applied());
                boolean sent = nodes.size() == 1 || view.unsentRecords() == 0;
                if (!committed || !sent || view.pending() || !view.applied().equals(first)) {
                    return false;
                }
            }
        }
        return workload.isIdle();
    }

    /**
     * Whether each node has heard of all taps of each linked node up to a moment.
     *
     * @param until by node, a moment of its own clock
     */
    boolean isFresh(List<HybridTimestamp> until) {
        for (SimNode node : world.nodes) {
            for (SimNode other : world.nodes) {
                boolean linked = node != other && !world.network.cuts.isCut(node.index, other.index);
                for (int shard = 0; linked && shard < world.shards(); shard++) {
                    HybridTimestamp heard =
                            node.process().view(shard).heardUntil().getOrDefault(other.id, HybridTimestamp.ZERO);
                    if (heard.compareTo(until.get(other.index)) < 0) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    void check() {
        world.laws.checkAll();
        for (int shard = 0; shard < world.shards(); shard++) {
            requireWholeHistory(shard);
            requireEqualRows(world.nodes, shard);
        }
        requireCounts(world.nodes);
        KindLaws.requireDeleted(
                world,
                world.node(0),
                workload.attempts().stream().filter(attempt -> attempt.state() == Attempt.State.ANSWERED));
        KindLaws.requireVerdictsWin(world, world.node(0), workload.attempts());
        requireWinners();
        requireWishes();
    }

    private void requireWholeHistory(int shard) {
        for (History.Log log : world.laws.history.logs(shard)) {
            for (SimNode node : world.nodes) {
                long seq = node.store().shard(shard).state().applied().seq(log.origin());
                if (seq != log.length()) {
                    throw new LawBroken(
                            "at rest every node has every record",
                            node,
                            shard,
                            log.origin() + ": " + seq + " of " + log.length());
                }
            }
        }
    }

    /** All nodes hold the same, except what some may have purged: tombstones without credits, columns with a net of 0. */
    static void requireEqualRows(List<SimNode> nodes, int shard) {
        NavigableMap<RegisterKey, Register> registers = registers(nodes.get(0), shard);
        NavigableMap<Subject, PnVector> columns = columns(nodes.get(0), shard);
        for (SimNode node : nodes) {
            requireEqual("registers", node, shard, registers(node, shard), registers);
            requireEqual("columns", node, shard, columns(node, shard), columns);
        }
    }

    private static <K, V> void requireEqual(String what, SimNode node, int shard, Map<K, V> here, Map<K, V> there) {
        if (!here.equals(there)) {
            Map<K, V> only = new TreeMap<>(here);
            only.entrySet().removeAll(there.entrySet());
            Map<K, V> missing = new TreeMap<>(there);
            missing.entrySet().removeAll(here.entrySet());
            throw new LawBroken(
                    "at rest " + what + " are equal", node, shard, "has " + only + ", the first has " + missing);
        }
    }

    /** Whether a register is a tombstone without credits. */
    static boolean isBare(Register register) {
        return !register.present() && register.credits().isEmpty();
    }

    private static NavigableMap<RegisterKey, Register> registers(SimNode node, int shard) {
        NavigableMap<RegisterKey, Register> all = new TreeMap<>();
        node.store().shard(shard).forEachRegister((key, stored) -> {
            if (!isBare(stored.register())) {
                all.put(key, stored.register());
            }
        });
        return all;
    }

    private static NavigableMap<Subject, PnVector> columns(SimNode node, int shard) {
        NavigableMap<Subject, PnVector> all = new TreeMap<>();
        node.store().shard(shard).forEachColumns((subject, vector) -> {
            if (!vector.counting().isEmpty()) {
                all.put(subject, vector.counting());
            }
        });
        return all;
    }

    /** On each node the count of each subject, over all shards, is the number of its members. */
    static void requireCounts(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            Map<Subject, Long> counts = new TreeMap<>();
            Map<Subject, Long> members = new TreeMap<>();
            for (int shard = 0; shard < node.store().shards(); shard++) {
                ShardReader store = node.store().shard(shard);
                store.forEachColumns((subject, vector) -> counts.merge(subject, vector.raw(), Long::sum));
                store.forEachRegister((key, stored) ->
                        members.merge(key.subject(), stored.register().present() ? 1L : 0L, Long::sum));
            }
            members.forEach((subject, present) -> {
                if (!counts.getOrDefault(subject, 0L).equals(present)) {
                    throw new LawBroken(
                            "at rest the count is the number of members",
                            node,
                            ALL,
                            subject + ": count " + counts.get(subject) + ", members " + present);
                }
            });
            for (int shard = 0; shard < node.store().shards(); shard++) {
                KindLaws.requireCounts(node, shard);
            }
        }
    }

    /** Of each pair the tap with the highest rank and stamp wins. Answered taps count, and all other taps in a log. */
    private void requireWinners() {
        Set<Attempt> inLogs = new HashSet<>();
        for (int shard = 0; shard < world.shards(); shard++) {
            world.laws.history.logs(shard).forEach(log -> inLogs.addAll(log.taps()));
        }
        Workload.winners(workload.attempts().stream()
                        .filter(attempt -> attempt.state() == Attempt.State.ANSWERED || inLogs.contains(attempt)))
                .forEach((key, winner) -> {
                    Register held = held(key);
                    Register expected = winner.result().register();
                    // An unlike may be settled, or purged.
                    if (!held.equals(expected) && !(isBare(held) && !expected.present())) {
                        throw new LawBroken(
                                "the last tap of each pair wins",
                                ALL,
                                world.shardOf(key),
                                key + " is " + Story.register(held) + ", last tap: " + winner);
                    }
                });
    }

    private void requireWishes() {
        if (!clocksAgree()) {
            return;
        }
        workload.lastWishes().forEach((key, wish) -> {
            Register held = held(key);
            if (held.present() != wish.present()
                    || (wish.deed().verb() == Deed.Verb.REACT
                            && held.kind() != wish.deed().kind())) {
                throw new LawBroken(
                        "the last tap of a user with a session wins",
                        ALL,
                        world.shardOf(key),
                        key + " is " + Story.register(held) + ", last tap: " + wish);
            }
        });
    }

    private Register held(RegisterKey key) {
        ShardReader store = world.node(0).store().shard(world.shardOf(key));
        return store.registers(List.of(key)).get(0).register();
    }

    private boolean clocksAgree() {
        Faults faults = world.plan.faults();
        return 2 * faults.skewMicros() <= world.plan.replicas().maxClockDriftMicros()
                && faults.weight(Faults.Kind.CLOCK) == 0;
    }
}
