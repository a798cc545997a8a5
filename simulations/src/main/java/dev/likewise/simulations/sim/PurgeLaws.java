package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * When a node may purge a tombstone. The disks of all nodes decide, not what the node has heard. Afterwards nothing
 * that the tombstone replaced may come back, at any node.
 */
final class PurgeLaws {
    private record Purge(int node, int shard, RegisterKey key, Stamp stamp, long carried) {}

    private final World world;
    private final Laws laws;

    /** By shard, key and stamp: the nodes that have purged this tombstone, and did not lose the purge in a crash. */
    private final List<Map<RegisterKey, NavigableMap<Stamp, TreeSet<Integer>>>> purged = new ArrayList<>();

    private final List<Purge> unsynced = new ArrayList<>();

    PurgeLaws(World world, Laws laws) {
        this.world = world;
        this.laws = laws;
        for (int shard = 0; shard < world.shards(); shard++) {
            purged.add(new HashMap<>());
        }
    }

    /** Checks all purges of a commit. Only they, or a snapshot, raise the purged vector and the horizon. */
    void committed(SimNode node, Commit commit, Expected held, boolean raises) {
        VersionVector vector = held.state().purged();
        HybridTimestamp horizon = held.state().horizon();
        for (RegisterWrite write : commit.registers()) {
            if (write.after().isNone()) {
                purged(node, commit.shard(), write, held, raises || !CommitLaws.erasesStage(commit));
                Stamp stamp = write.before().register().stamp();
                LogPosition position = new LogPosition(write.before().tombstoneSeq(), 0);
                vector = VersionVector.merge(vector, VersionVector.EMPTY.with(stamp.replica(), position));
                horizon = HybridTimestamp.max(horizon, stamp.time());
            }
        }
        if (raises) {
            vector = VersionVector.merge(vector, held.head().purged());
            horizon = HybridTimestamp.max(horizon, held.head().horizon());
        }
        if (!commit.state().purged().equals(vector) || !commit.state().horizon().equals(horizon)) {
            throw new LawBroken(
                    "a purge raises the purged vector and the horizon in the same commit",
                    node,
                    commit.shard(),
                    "purged vector " + Story.vector(commit.state().purged()) + ", expected " + Story.vector(vector));
        }
    }

    private void purged(SimNode node, int shard, RegisterWrite write, Expected held, boolean keepsStage) {
        Register register = write.before().register();
        Stamp stamp = register.stamp();
        world.counters.increment(Counter.PURGES);
        world.story.tell(
                node.index, shard, () -> "purges " + Story.key(write.key()) + " " + Story.register(write.before()));
        if (!register.isTombstone() || !register.credits().isEmpty()) {
            throw new LawBroken("only a tombstone without credits is purged", node, shard, write.toString());
        }
        HybridTimestamp clock = held.state().clock();
        if (clock.micros() - world.plan.replicas().purge().ageMicros()
                <= stamp.time().micros()) {
            throw new LawBroken(
                    "a tombstone is purged only when no late tap can come before it",
                    node,
                    shard,
                    Story.register(write.before()) + ", clock " + Story.time(clock));
        }
        if ((keepsStage && held.staged().isPresent()) || (node.isJoining() && held.isEmpty())) {
            throw new LawBroken("nothing is purged while a snapshot is pending", node, shard, write.toString());
        }
        long carried = held.stands().register(write.key()).tombstoneSeq();
        for (SimNode other : world.nodes) {
            // A crash of this node loses the purge together with its unsynced records.
            VersionVector has = other == node ? held.state().applied() : laws.durable(other, shard);
            // A node without any data gets a snapshot from after the tombstone.
            boolean newcomer = other.isJoining() && has.equals(VersionVector.EMPTY);
            if (!newcomer && has.seq(stamp.replica()) < carried) {
                throw new LawBroken(
                        "a tombstone is purged only when every member has it durably",
                        node,
                        shard,
                        Story.register(register) + " in #" + carried + ", " + Story.name(other.id) + " has "
                                + Story.vector(has));
            }
        }
        purged.get(shard)
                .computeIfAbsent(write.key(), first -> new TreeMap<>())
                .computeIfAbsent(stamp, first -> new TreeSet<>())
                .add(node.index);
        unsynced.add(new Purge(node.index, shard, write.key(), stamp, carried));
    }

    /** A node writes a register: it must not be older than a tombstone that any node has purged. */
    void accepted(SimNode node, int shard, RegisterWrite write) {
        NavigableMap<Stamp, TreeSet<Integer>> tombstones = purged.get(shard).get(write.key());
        if (tombstones != null
                && !tombstones.isEmpty()
                && tombstones.lastKey().isAfter(write.after().register().stamp())) {
            throw new LawBroken(
                    "a register older than a purged tombstone never comes back",
                    node,
                    shard,
                    Story.key(write.key()) + " " + Story.register(write.after()) + ", purged was one of "
                            + tombstones.lastKey());
        }
    }

    /** An applied register is missing. It must be a purged tombstone that the purged vector and the horizon cover. */
    void requirePurged(SimNode node, int shard, RegisterKey key, StoredRegister missing, Expected held) {
        Stamp stamp = missing.register().stamp();
        NavigableMap<Stamp, TreeSet<Integer>> tombstones = purged.get(shard).get(key);
        boolean known = tombstones != null && tombstones.containsKey(stamp);
        boolean covered = held.state().purged().seq(stamp.replica()) >= missing.tombstoneSeq()
                && held.state().horizon().compareTo(stamp.time()) >= 0;
        if (!known || !covered || !missing.register().isTombstone()) {
            throw new LawBroken(
                    "a register is missing only if it is a purged tombstone, within the purged vector and the horizon",
                    node,
                    shard,
                    Story.key(key) + " " + Story.register(missing) + (known ? ", purged" : ", never purged")
                            + ", purged vector " + Story.vector(held.state().purged()));
        }
    }

    /** The purges of a node are durable. */
    void synced(SimNode node) {
        unsynced.removeIf(purge -> purge.node() == node.index);
    }

    /** A crash may have undone a purge that was not synced, or may have lost the tombstone's record too. */
    void reloaded(SimNode node, int shard) {
        ShardReader store = node.store().shard(shard);
        unsynced.removeIf(purge -> {
            if (purge.node() != node.index || purge.shard() != shard) {
                return false;
            }
            Stamp stored =
                    store.registers(List.of(purge.key())).get(0).register().stamp();
            boolean recordLost = store.state().applied().seq(purge.stamp().replica()) < purge.carried();
            if (recordLost || stored.equals(purge.stamp())) {
                NavigableMap<Stamp, TreeSet<Integer>> tombstones =
                        purged.get(shard).get(purge.key());
                tombstones.get(purge.stamp()).remove(node.index);
                tombstones.values().removeIf(TreeSet::isEmpty);
            }
            return true;
        });
    }
}
