package dev.likewise.simulations.sim;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks tombstone garbage collection: when a node may settle or purge a tombstone or purge a counter entry, and that
 * nothing that a purged tombstone replaced reappears on any node. The checks read the disks of all nodes instead of
 * relying on what the node has been told.
 */
final class PurgeInvariants {
    private record Purge(int node, int shard, RegisterKey key, Stamp stamp, long carried) {}

    private record PurgedCounterEntry(int shard, Subject subject, ReplicaId replica, CounterEntry last) {}

    private final World world;
    private final Invariants invariants;

    /** For each shard, key and stamp, the nodes that have purged this tombstone and not lost the purge in a crash. */
    private final List<Map<RegisterKey, NavigableMap<Stamp, TreeSet<Integer>>>> purged = new ArrayList<>();

    private final List<Purge> unsynced = new ArrayList<>();

    private final Set<PurgedCounterEntry> purgedEntries = new HashSet<>();

    PurgeInvariants(World world, Invariants invariants) {
        this.world = world;
        this.invariants = invariants;
        for (int shard = 0; shard < world.shards(); shard++) {
            purged.add(new HashMap<>());
        }
    }

    /** Checks all purges of a commit. Only a purge or a snapshot may raise the purged vector and the horizon. */
    void committed(SimNode node, Commit commit, ExpectedShard held, boolean endsMerge) {
        VersionVector vector = held.state().purged();
        HybridTimestamp horizon = held.state().horizon();
        for (RegisterWrite write : commit.registers()) {
            if (write.after().isNone()) {
                purged(node, commit.shard(), write, held, endsMerge || !CommitInvariants.erasesStage(commit));
                Stamp stamp = write.before().register().stamp();
                LogPosition position = new LogPosition(write.before().tombstoneSeq(), 0);
                vector = VersionVector.merge(vector, VersionVector.EMPTY.with(stamp.replica(), position));
                horizon = HybridTimestamp.max(horizon, stamp.time());
            }
        }
        if (endsMerge) {
            vector = VersionVector.merge(vector, held.head().purged());
            horizon = HybridTimestamp.max(horizon, held.head().horizon());
        }
        if (purgesEntries(node, commit, held)
                && commit.state().applied().covers(commit.state().purged())) {
            vector = VersionVector.merge(vector, commit.state().purged());
        }
        if (!commit.state().purged().equals(vector) || !commit.state().horizon().equals(horizon)) {
            throw new InvariantViolation(
                    "a purge raises the purged vector and the horizon in the same commit",
                    node,
                    commit.shard(),
                    "purged vector " + EventTrace.vector(commit.state().purged()) + ", expected "
                            + EventTrace.vector(vector));
        }
    }

    private void purged(SimNode node, int shard, RegisterWrite write, ExpectedShard held, boolean keepsStage) {
        LwwRegister register = write.before().register();
        Stamp stamp = register.stamp();
        world.counters.increment(Counter.PURGES);
        world.trace.log(
                node.index,
                shard,
                () -> "purges " + EventTrace.key(write.key()) + " " + EventTrace.register(write.before()));
        if (!register.isTombstone() || !register.credits().isEmpty()) {
            throw new InvariantViolation("only a tombstone without credits is purged", node, shard, write.toString());
        }
        HybridTimestamp clock = held.state().clock();
        if (clock.micros() - world.plan.replicas().purge().ageMicros()
                <= stamp.time().micros()) {
            throw new InvariantViolation(
                    "a tombstone is purged only when no late tap can precede it",
                    node,
                    shard,
                    EventTrace.register(write.before()) + ", clock " + EventTrace.time(clock));
        }
        if ((keepsStage && held.staged().isPresent()) || (node.isJoining() && held.isEmpty())) {
            throw new InvariantViolation(
                    "nothing is purged while a snapshot is pending", node, shard, write.toString());
        }
        long carried = held.appliedRows().register(write.key()).tombstoneSeq();
        requireEverywhere(
                "a tombstone is purged only when every member has it durably", node, shard, stamp.replica(), carried);
        purged.get(shard)
                .computeIfAbsent(write.key(), first -> new TreeMap<>())
                .computeIfAbsent(stamp, first -> new TreeSet<>())
                .add(node.index);
        unsynced.add(new Purge(node.index, shard, write.key(), stamp, carried));
    }

    /**
     * Requires that all other nodes have a delta durably. If this node crashes, it loses the purge along with the
     * delta.
     */
    private void requireEverywhere(String invariant, SimNode node, int shard, ReplicaId origin, long seq) {
        for (SimNode other : world.nodes) {
            VersionVector has = invariants.durable(other, shard);
            // An empty node will receive a snapshot that already includes the delta.
            boolean emptyJoiner = other.isJoining() && has.equals(VersionVector.EMPTY);
            if (other != node && !emptyJoiner && has.seq(origin) < seq) {
                throw new InvariantViolation(
                        invariant,
                        node,
                        shard,
                        "#" + seq + " of " + EventTrace.name(origin) + ", " + EventTrace.name(other.id) + " has "
                                + EventTrace.vector(has));
            }
        }
    }

    /**
     * Checks a register in a delta that no user has written. It must settle the newest tap that the node has applied.
     */
    void settled(SimNode node, Commit commit, DecodedDelta.Register tap) {
        int shard = commit.shard();
        world.counters.increment(Counter.SETTLED);
        invariants.messages.expectQuiet(false);
        StoredRegister before = StoredRegister.NONE;
        for (History.Log log : invariants.history.logs(shard)) {
            for (Attempt attempt : log.taps()) {
                boolean applied = attempt.seq() <= commit.state().applied().seq(log.origin());
                if (applied
                        && attempt.key().equals(tap.key())
                        && ExpectedShard.beats(attempt.result().register(), before.register())) {
                    before = StoredRegister.of(attempt.result().register(), attempt.seq());
                }
            }
        }
        Stamp stamp = before.register().stamp();
        HybridTimestamp next = stamp.time().next();
        LwwRegister expected = new LwwRegister(
                new Stamp(next, node.id),
                false,
                Credits.NONE,
                next,
                before.register().body());
        if (!before.register().isUnsettled() || !tap.register().equals(expected)) {
            throw new InvariantViolation(
                    "settling rewrites a tombstone without its credits, with the same rank and the next timestamp",
                    node,
                    shard,
                    EventTrace.register(before) + " became " + EventTrace.register(tap.register()));
        }
        requireEverywhere(
                "a tombstone is settled only when every member has it durably",
                node,
                shard,
                stamp.replica(),
                before.tombstoneSeq());
    }

    /** Checks the counter entries that a commit deletes, and returns whether there are any. */
    private boolean purgesEntries(SimNode node, Commit commit, ExpectedShard held) {
        long before = world.counters.of(Counter.ENTRIES_PURGED);
        commit.counters()
                .forEach((subject, write) -> write.forEachChange((replica, entry) -> {
                    CounterEntry last = held.appliedRows().counterEntry(subject, replica);
                    if (entry.equals(CounterEntry.ZERO) && !last.equals(CounterEntry.ZERO)) {
                        purged(node, commit, new PurgedCounterEntry(commit.shard(), subject, replica, last));
                    }
                }));
        return world.counters.of(Counter.ENTRIES_PURGED) > before;
    }

    private void purged(SimNode node, Commit commit, PurgedCounterEntry entry) {
        world.counters.increment(Counter.ENTRIES_PURGED);
        invariants.messages.expectQuiet(false);
        ReplicaId owner = entry.replica().owner();
        History.Log log = invariants.history.log(entry.shard(), owner);
        long seq = 1;
        while (!entry.last()
                .equals(log.entry(seq)
                        .decoded()
                        .counterEntries()
                        .getOrDefault(entry.subject(), PnVector.EMPTY)
                        .counterEntry(entry.replica()))) {
            seq++;
        }
        if (entry.last().net() != 0 || commit.state().purged().seq(owner) < seq) {
            throw new InvariantViolation(
                    "only a counter entry with a net of 0 is purged, within the purged vector",
                    node,
                    entry.shard(),
                    entry.toString());
        }
        requireEverywhere(
                "a counter entry is purged only when every member has its last value", node, entry.shard(), owner, seq);
        purgedEntries.add(entry);
    }

    /** Whether a counter entry may be missing, because some node has purged it at this value. */
    boolean isPurged(int shard, Subject subject, ReplicaId replica, CounterEntry last) {
        return purgedEntries.contains(new PurgedCounterEntry(shard, subject, replica, last));
    }

    /** Checks that a written register is not older than a tombstone that any node has purged. */
    void accepted(SimNode node, int shard, RegisterWrite write) {
        NavigableMap<Stamp, TreeSet<Integer>> tombstones = purged.get(shard).get(write.key());
        if (tombstones == null || tombstones.isEmpty()) {
            return;
        }
        if (write.key().subject().relation().holdsComments()
                && Operation.isAlive(write.after().register())) {
            throw new InvariantViolation(
                    "a purged comment never reappears",
                    node,
                    shard,
                    EventTrace.key(write.key()) + " " + EventTrace.register(write.after()));
        }
        if (tombstones.lastKey().isAfter(write.after().register().stamp())) {
            throw new InvariantViolation(
                    "a register older than a purged tombstone never reappears",
                    node,
                    shard,
                    EventTrace.key(write.key()) + " " + EventTrace.register(write.after())
                            + ", purged tombstone stamped " + tombstones.lastKey());
        }
    }

    /** Checks that a missing register is a purged tombstone, covered by the purged vector and the horizon. */
    void requirePurged(SimNode node, int shard, RegisterKey key, StoredRegister missing, ExpectedShard held) {
        Stamp stamp = missing.register().stamp();
        NavigableMap<Stamp, TreeSet<Integer>> tombstones = purged.get(shard).get(key);
        boolean known = tombstones != null && tombstones.containsKey(stamp);
        boolean covered = held.state().purged().seq(stamp.replica()) >= missing.tombstoneSeq()
                && held.state().horizon().compareTo(stamp.time()) >= 0;
        if (!known || !covered || !missing.register().isTombstone()) {
            throw new InvariantViolation(
                    "a register is missing only if it is a purged tombstone, within the purged vector and the horizon",
                    node,
                    shard,
                    EventTrace.key(key) + " " + EventTrace.register(missing) + (known ? ", purged" : ", never purged")
                            + ", purged vector "
                            + EventTrace.vector(held.state().purged()));
        }
    }

    /** Marks the purges of a node as durable. */
    void synced(SimNode node) {
        unsynced.removeIf(purge -> purge.node() == node.index);
    }

    /** Discards unsynced purges that a crash has undone, possibly along with the tombstone's delta. */
    void reloaded(SimNode node, int shard) {
        ShardReader store = node.store().shard(shard);
        unsynced.removeIf(purge -> {
            if (purge.node() != node.index || purge.shard() != shard) {
                return false;
            }
            Stamp stored = store.register(purge.key()).register().stamp();
            boolean deltaLost = store.state().applied().seq(purge.stamp().replica()) < purge.carried();
            if (deltaLost || stored.equals(purge.stamp())) {
                NavigableMap<Stamp, TreeSet<Integer>> tombstones =
                        purged.get(shard).get(purge.key());
                tombstones.get(purge.stamp()).remove(node.index);
                tombstones.values().removeIf(TreeSet::isEmpty);
            }
            return true;
        });
    }
}
