package dev.likewise.simulations.sim;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the effects of a commit on the logs, the applied vector and a staged snapshot. {@link RowInvariants} checks
 * its registers and counter entries, and {@link PurgeInvariants} checks its purges.
 */
final class CommitInvariants {
    final PurgeInvariants purges;
    private final World world;
    private final Invariants invariants;
    private final RowInvariants rows;
    private final List<List<ExpectedShard>> expected = new ArrayList<>();
    private final List<Map<Integer, MemberTable>> members = new ArrayList<>();

    CommitInvariants(World world, Invariants invariants) {
        this.world = world;
        this.invariants = invariants;
        purges = new PurgeInvariants(world, invariants);
        rows = new RowInvariants(purges);
        for (int node = 0; node < world.plan.nodes(); node++) {
            List<ExpectedShard> shards = new ArrayList<>();
            for (int shard = 0; shard < world.shards(); shard++) {
                shards.add(new ExpectedShard(
                        invariants.history, shard, world.plan.regions().idOf(node)));
            }
            expected.add(shards);
            members.add(new HashMap<>());
        }
    }

    ExpectedShard expected(SimNode node, int shard) {
        return expected.get(node.index).get(shard);
    }

    /** Records the member table that a shard has received. */
    void members(SimNode node, int shard, MemberTable table) {
        members.get(node.index).put(shard, table);
    }

    void committed(SimNode node, Commit commit) {
        int shard = commit.shard();
        ExpectedShard held = expected(node, shard);
        checkJoiningNode(node, commit, held);
        Set<RegisterKey> keys = new TreeSet<>();
        Set<Subject> subjects = new TreeSet<>();
        for (StoredDelta delta : commit.deltas()) {
            held.apply(entry(node, shard, delta), keys::add, subjects::add);
        }
        invariants.requireHistory(node, shard, commit.state().applied(), "a commit's vector");
        boolean endsMerge = checkAppliedVector(node, commit, held);
        commit.trims().forEach((origin, last) -> checkTrim(node, shard, origin, last));
        purges.committed(node, commit, held, endsMerge);
        rows.committed(node, commit, held, keys, subjects);
        checkStagedSnapshot(node, commit, held, endsMerge);
        if (endsMerge) {
            held.finishMerge();
        }
        held.committed(node.store().shard(shard), !commit.stage().isEmpty());
        if (endsMerge) {
            checkStore(node, shard);
        }
    }

    /** Called after the store has been reopened. */
    void reloaded(SimNode node, int shard) {
        ShardReader store = node.store().shard(shard);
        invariants.requireHistory(node, shard, store.state().applied(), "the vector of a reopened store");
        expected(node, shard).reloaded(store);
        purges.reloaded(node, shard);
        checkStore(node, shard);
    }

    /** Checks the entire contents of a shard's store. */
    void checkStore(SimNode node, int shard) {
        ExpectedShard held = expected(node, shard);
        rows.checkStore(node, shard, held);
        held.state().applied().asMap().keySet().forEach(origin -> checkLog(node, shard, origin, held));
    }

    // ---- logs ----

    private History.Entry entry(SimNode node, int shard, StoredDelta delta) {
        world.counters.increment(Counter.DELTAS);
        History.Log log = invariants.history.log(shard, delta.origin());
        if (!delta.origin().equals(node.id)) {
            invariants.requireHistory(node, shard, delta);
            return log.entry(delta.seq());
        }
        if (delta.seq() != log.length() + 1) {
            throw new InvariantViolation(
                    "a log has no gaps", node, shard, "delta " + delta.seq() + " after " + log.length());
        }
        History.Entry entry = log.append(delta);
        world.trace.log(
                node.index, shard, () -> "commits " + EventTrace.delta(delta.origin(), delta.seq(), entry.decoded()));
        entry.decoded().counterEntries().forEach((subject, owned) -> checkOwnEntries(node, shard, subject, owned));
        return entry;
    }

    /** Checks that no counter entry in a local delta is below its previous value. */
    private void checkOwnEntries(SimNode node, int shard, Subject subject, PnVector written) {
        written.forEach((id, entry) -> {
            CounterEntry before = expected(node, shard).appliedRows().counterEntry(subject, id);
            if (!entry.covers(before)) {
                throw new InvariantViolation(
                        "counter entries never decrease", node, shard, subject + ": was " + before);
            }
        });
    }

    /** A trim may remove a prefix of a log, but never a local delta that no other node has stored durably. */
    private void checkTrim(SimNode node, int shard, ReplicaId origin, long last) {
        world.trace.log(node.index, shard, () -> "trims the log of " + EventTrace.name(origin) + " up to #" + last);
        long first = node.store().shard(shard).logExtent(origin).firstSeq();
        if (first != 0 && first <= last) {
            throw new InvariantViolation(
                    "trimmed deltas are deleted",
                    node,
                    shard,
                    origin + ": trimmed to " + last + ", begins with " + first);
        }
        if (!origin.equals(node.id)) {
            return;
        }
        MemberTable known = members.get(node.index).getOrDefault(shard, MemberTable.EMPTY);
        boolean alone = known.active().stream().allMatch(node.id::equals);
        boolean others = world.nodes.stream()
                .anyMatch(other ->
                        other != node && invariants.durable(other, shard).seq(origin) >= last);
        if (!others && !alone) {
            throw new InvariantViolation(
                    "a local delta is trimmed only after a peer has stored it durably",
                    node,
                    shard,
                    "trimmed to " + last);
        }
    }

    /** Checks that the retained log ends at the applied position, has no gaps, and matches what its origin wrote. */
    private void checkLog(SimNode node, int shard, ReplicaId origin, ExpectedShard held) {
        ShardReader store = node.store().shard(shard);
        long end = held.state().applied().seq(origin);
        long first = store.logExtent(origin).firstSeq();
        if (first == 0) {
            return;
        }
        List<StoredDelta> deltas = store.deltas(origin, first - 1, Integer.MAX_VALUE);
        if (first + deltas.size() - 1 != end) {
            throw new InvariantViolation(
                    "the retained part of a log has no gaps",
                    node,
                    shard,
                    origin + ": " + deltas.size() + " deltas from " + first + ", applied " + end);
        }
        deltas.forEach(delta -> invariants.requireHistory(node, shard, delta));
    }

    // ---- the applied vector ----

    /**
     * Checks that each delta advances the applied vector by one. The vector may jump only at the end of a merge, and
     * only to the snapshot's head.
     *
     * @return whether this commit ends a merge
     */
    private boolean checkAppliedVector(SimNode node, Commit commit, ExpectedShard held) {
        VersionVector claimed = commit.state().applied();
        Map<ReplicaId, Long> ends = new TreeMap<>();
        held.state().applied().asMap().forEach((origin, position) -> ends.put(origin, position.seq()));
        commit.deltas().forEach(delta -> ends.merge(delta.origin(), 1L, Long::sum));
        if (!held.isMerging() || !erasesStage(commit)) {
            if (!isAt(claimed, ends)) {
                throw new InvariantViolation(
                        "the applied vector never over-claims: each delta advances it by one",
                        node,
                        commit.shard(),
                        "applied " + EventTrace.vector(claimed) + " after " + ends);
            }
            return false;
        }
        VersionVector head = held.head().applied();
        if (!claimed.equals(held.vectorAfterMerge(claimed))) {
            throw new InvariantViolation(
                    "the applied vector jumps to the head of the merged snapshot",
                    node,
                    commit.shard(),
                    "applied " + EventTrace.vector(claimed) + ", head " + EventTrace.vector(head));
        }
        head.asMap().forEach((origin, position) -> {
            if (!origin.equals(node.id)) {
                ends.merge(origin, position.seq(), Math::max);
            }
        });
        if (!isAt(claimed, ends)) {
            throw new InvariantViolation(
                    "the applied vector never over-claims: it jumps no further than the merged snapshot's head",
                    node,
                    commit.shard(),
                    "applied " + EventTrace.vector(claimed) + ", expected " + ends);
        }
        return true;
    }

    private static boolean isAt(VersionVector vector, Map<ReplicaId, Long> ends) {
        return vector.asMap().size() == ends.size()
                && ends.entrySet().stream().allMatch(end -> vector.seq(end.getKey()) == end.getValue());
    }

    // ---- snapshots: staged chunk by chunk, then merged in order and to completion ----

    /** Whether a commit erases the whole staged snapshot. */
    static boolean erasesStage(Commit commit) {
        return commit.stage().stream().anyMatch(write -> write instanceof StageWrite.Erase erase && erase.first() == 0);
    }

    private static void checkJoiningNode(SimNode node, Commit commit, ExpectedShard held) {
        boolean applies = !commit.deltas().isEmpty() || (!commit.registers().isEmpty() && !held.isMerging());
        if (node.beginning() == StartMode.JOINING && held.isEmpty() && applies && !held.isMerged()) {
            throw new InvariantViolation(
                    "a joining node applies nothing before its snapshot",
                    node,
                    commit.shard(),
                    commit.deltas() + ", " + commit.registers());
        }
    }

    private void checkStagedSnapshot(SimNode node, Commit commit, ExpectedShard held, boolean endsMerge) {
        if (commit.stage().isEmpty()) {
            return;
        }
        countSnapshots(node, commit, held, endsMerge);
        ShardReader store = node.store().shard(commit.shard());
        Optional<StagedSnapshot> staged = store.staged();
        if (erasesStage(commit)) {
            boolean requestsAgain =
                    commit.stage().stream().anyMatch(write -> write instanceof StageWrite.Put put && put.chunk() == 0);
            if (staged.isPresent() && !requestsAgain) {
                throw new InvariantViolation(
                        "a staged snapshot is deleted once it is merged or abandoned",
                        node,
                        commit.shard(),
                        "staged " + staged);
            }
        } else if (staged.isPresent() && !isInOrder(store, staged.get(), held)) {
            throw new InvariantViolation(
                    "chunks are staged and merged in order",
                    node,
                    commit.shard(),
                    "chunks " + staged.get().first() + " to " + staged.get().last() + ", complete " + held.isMerging());
        }
    }

    private static boolean isInOrder(ShardReader store, StagedSnapshot staged, ExpectedShard held) {
        for (int chunk = staged.first(); chunk > 0 && chunk <= staged.last(); chunk++) {
            if (store.stagedChunk(staged.id(), chunk) == null) {
                return false;
            }
        }
        return held.isMerging()
                ? staged.last() == 0
                        || staged.last()
                                == held.staged().orElseThrow().metadata().lastChunk()
                : staged.first() <= 1;
    }

    private void countSnapshots(SimNode node, Commit commit, ExpectedShard held, boolean endsMerge) {
        int shard = commit.shard();
        for (StageWrite write : commit.stage()) {
            if (write instanceof StageWrite.Put put
                    && put.chunk() == 0
                    && held.staged().stream().noneMatch(before -> before.id() == put.id())) {
                world.trace.log(node.index, shard, () -> "requests a snapshot");
            }
        }
        if (endsMerge) {
            world.counters.add(Counter.SNAPSHOTS_MERGED, node.isJoining() && held.isEmpty() ? 0 : 1);
            world.trace.log(
                    node.index,
                    shard,
                    () -> "has merged a snapshot, applied "
                            + EventTrace.vector(commit.state().applied()));
        } else if (erasesStage(commit)) {
            world.counters.increment(Counter.SNAPSHOTS_ABANDONED);
            world.trace.log(node.index, shard, () -> "abandons a snapshot");
        }
        world.trace.log(node.index, shard, () -> "stage: " + EventTrace.stage(commit.stage()));
    }
}
