package dev.likewise.simulations.sim;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The laws where disks are lost, rolled back, restored and copied. Two disks may then hold different logs of one
 * origin, so logs cannot judge. What remains is what users and operators see. At any time the own columns are the sum
 * of the own credits. At rest all nodes hold the same likes and counts, each count is the number of its members, and of
 * each pair the last acknowledged tap counts, unless all disks that held it are gone.
 */
final class DisasterLaws implements World.Judge {
    private final World world;
    private final Workload workload;

    /** Pairs whose newest tap was only on lost disks. */
    private final Set<RegisterKey> lostPairs = new HashSet<>();

    /** For each attempt, how many disks were destroyed after its step. */
    private final Map<Attempt, Integer> losses = new HashMap<>();

    /** Pairs with a tap that was recovered with a later time, or that the recovery could not judge. */
    private final Set<RegisterKey> exempt = new HashSet<>();

    private long commits;

    DisasterLaws(World world, Workload workload) {
        this.world = world;
        this.workload = workload;
    }

    // ---- at any time ----

    @Override
    public void stepped(SimNode node, int shard, Now now, List<Input> inputs, Outcome outcome) {
        for (Outcome.Reply reply : outcome.replies()) {
            if (reply.tap() instanceof Attempt attempt) {
                attempt.stepped(reply.result());
                losses.put(attempt, 0);
                world.story.tell(node.index, shard, () -> "takes " + attempt);
            }
        }
        KindLaws.stepped(world, node, outcome);
    }

    @Override
    public void committed(SimNode node, Outcome outcome) {
        outcome.commit().ifPresent(commit -> {
            int shard = commit.shard();
            commits++;
            commit.records()
                    .forEach(record -> world.story.tell(
                            node.index,
                            shard,
                            () -> "commits " + Story.record(record.seq(), RecordReader.read(record))));
            world.counters.add(Counter.TRIMS, commit.trims().isEmpty() ? 0 : 1);
            Set<Subject> touched = new HashSet<>();
            for (RegisterWrite write : commit.registers()) {
                touched.add(write.key().subject());
                if (write.after().isNone()) {
                    world.counters.increment(Counter.PURGES);
                    world.story.tell(
                            node.index,
                            shard,
                            () -> "purges " + Story.key(write.key()) + " " + Story.register(write.before()));
                }
            }
            touched.forEach(subject -> RowLaws.audit(node, shard, subject));
        });
    }

    @Override
    public void released(SimNode node, Outcome outcome) {
        int shard = outcome.view().shard();
        outcome.counts().forEach((subject, columns) -> CountLaws.requireNotNegative(node, shard, subject, columns));
        outcome.faults().forEach(fault -> world.story.tell(node.index, shard, () -> "notes " + fault));
    }

    @Override
    public void written(SimNetwork.End end, Frame frame) {
        world.counters.add(Counter.DIGESTS, frame.getDigest().getBucketsCount() > 0 ? 1 : 0);
    }

    /** Roughly the number of records. */
    long commits() {
        return commits;
    }

    // ---- lost taps ----

    /** Destroys disks. Taps that only they held may be lost. */
    void destroy(Runnable destruction) {
        Map<RegisterKey, StoredRegister> before = newest();
        destruction.run();
        losses.replaceAll((attempt, disks) -> disks + 1);
        Map<RegisterKey, StoredRegister> after = newest();
        before.forEach((key, stored) -> {
            StoredRegister left = after.getOrDefault(key, StoredRegister.NONE);
            boolean lost = Expected.beats(stored.register(), left.register());
            if (lost && !(left.isNone() && isPurged(key, stored))) {
                lostPairs.add(key);
            }
        });
    }

    /** Whether a remaining node has held this tombstone, and may have purged it. */
    private boolean isPurged(RegisterKey key, StoredRegister stored) {
        Stamp stamp = stored.register().stamp();
        return RestLaws.isBare(stored.register())
                && members().stream()
                        .map(node ->
                                node.store().copy().shard(world.shardOf(key)).state())
                        .anyMatch(state -> state.horizon().compareTo(stamp.time()) >= 0
                                && state.applied().seq(stamp.replica()) >= stored.tombstoneSeq());
    }

    /** The newest register of each key on any disk. */
    private Map<RegisterKey, StoredRegister> newest() {
        Map<RegisterKey, StoredRegister> newest = new HashMap<>();
        for (SimNode node : members()) {
            newest(node.store(), newest);
            node.asides().forEach(aside -> newest(aside.store(), newest));
        }
        return newest;
    }

    private static void newest(MemoryNodeStore store, Map<RegisterKey, StoredRegister> newest) {
        // The store may be closed; its copy is open.
        MemoryNodeStore copy = store.copy();
        for (int shard = 0; shard < copy.shards(); shard++) {
            copy.shard(shard)
                    .forEachRegister((key, stored) ->
                            newest.merge(key, stored, (a, b) -> Expected.beats(b.register(), a.register()) ? b : a));
        }
    }

    /**
     * A tap was recovered. It keeps its time, or gets the next free one if another tap has that time. At or below the
     * horizon it gets a later time, and then it may win over a newer tap. A comment whose id is at or below
     * the horizon is not recovered.
     */
    void recovered(SimNode node, LostTaps.Tap tap, TapResult result) {
        HybridTimestamp before = tap.stamp().time();
        HybridTimestamp time = result.register().stamp().time();
        if (result.kind() == TapResult.Kind.SUPERSEDED && result.before().isNever() && Deed.isAlive(tap.register())) {
            requireBelowHorizon(node, tap, result, tap.register().since());
            return;
        }
        if (result.kind() == TapResult.Kind.SUPERSEDED
                || time.equals(before)
                || time.equals(CountingRule.lastTime(result.before()).next())) {
            return;
        }
        requireBelowHorizon(node, tap, result, before);
    }

    private void requireBelowHorizon(SimNode node, LostTaps.Tap tap, TapResult result, HybridTimestamp time) {
        int shard = world.shardOf(tap.key());
        if (time.compareTo(node.store().shard(shard).state().horizon()) > 0) {
            throw new LawBroken(
                    "a recovered tap keeps its time, unless that is below the horizon",
                    node,
                    shard,
                    tap + " became " + Story.register(result.register()));
        }
        exempt.add(tap.key());
    }

    /** The recovery could not tell whether taps of these keys are lost. */
    void unjudged(Set<RegisterKey> keys) {
        exempt.addAll(keys);
    }

    // ---- at rest ----

    private List<SimNode> members() {
        return world.nodes.stream().filter(node -> !node.isAbsent()).toList();
    }

    boolean isAtRest() {
        List<SimNode> members = members();
        boolean work = members.stream()
                .allMatch(node -> node.process() != null && node.process().storeWorks());
        if (!work || !world.disasters.isSound() || !workload.isIdle()) {
            return false;
        }
        for (int shard = 0; shard < world.shards(); shard++) {
            ShardView first = members.get(0).process().view(shard);
            for (SimNode node : members) {
                ShardView view = node.process().view(shard);
                boolean same =
                        view.applied().equals(first.applied()) && view.forks().equals(first.forks());
                boolean sent = members.size() == 1 || view.unsentRecords() == 0;
                if (!same || !sent || view.pending() || !isSettled(node, shard, view)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean isSettled(SimNode node, int shard, ShardView view) {
        ShardState state = node.store().shard(shard).state();
        Set<ReplicaId> retired = new HashSet<>(node.process().members().retired());
        retired.remove(node.id);
        return state.applied().equals(view.applied())
                && state.derived().containsAll(retired)
                && state.unproven().origins().isEmpty();
    }

    void checkRest() {
        List<SimNode> members = members();
        for (int shard = 0; shard < world.shards(); shard++) {
            RestLaws.requireEqualRows(members, shard);
            for (SimNode node : members) {
                int audited = shard;
                node.store().shard(shard).forEachColumns((subject, columns) -> RowLaws.audit(node, audited, subject));
            }
        }
        RestLaws.requireCounts(members);
        requireLastTaps(
                members.get(0),
                "no tap with the durability region is lost with one disk",
                attempt -> attempt.durability() == Durability.REGION && losses.get(attempt) <= 1);
        requireLastTaps(
                members.get(0),
                "the last acknowledged tap of each pair counts",
                attempt -> attempt.state() == Attempt.State.ANSWERED && !lostPairs.contains(attempt.key()));
    }

    /** Of each pair the last safe tap counts, or a later tap. */
    private void requireLastTaps(SimNode node, String law, Predicate<Attempt> safe) {
        Map<RegisterKey, Attempt> last =
                Workload.winners(workload.attempts().stream().filter(safe));
        last.keySet().removeAll(exempt);
        KindLaws.requireDeleted(
                world,
                node,
                workload.attempts().stream().filter(safe).filter(attempt -> !exempt.contains(attempt.key())));
        last.forEach((key, winner) -> {
            ShardReader store = node.store().shard(world.shardOf(key));
            Register held = store.registers(List.of(key)).get(0).register();
            boolean explained = saysTheSame(held, winner)
                    || workload.attempts().stream()
                            .anyMatch(other -> other.key().equals(key)
                                    && other.isWritten()
                                    && saysTheSame(held, other)
                                    && Expected.beats(
                                            other.result().register(),
                                            winner.result().register()));
            if (!explained) {
                throw new LawBroken(law, key + " is " + Story.register(held) + ", last tap: " + winner);
            }
        });
    }

    /** Leaves out stamp and credits, because a recovery changes them. */
    private static boolean saysTheSame(Register held, Attempt attempt) {
        Register written = attempt.result().register();
        return held.present() == written.present()
                && held.kind() == written.kind()
                && (!held.present() || held.body().equals(written.body()));
    }
}
