package dev.likewise.simulations.sim;

import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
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
 * When a node may purge a tombstone. The disks of all nodes decide, not what the node has heard. Afterwards nothing
 * that the tombstone replaced may come back, at any node. Also when a node may settle a tombstone, or purge a column.
 */
final class PurgeLaws {
    private record Purge(int node, int shard, RegisterKey key, Stamp stamp, long carried) {}

    private record PurgedColumn(int shard, Subject subject, ReplicaId replica, PnCounter last) {}

    private final World world;
    private final Laws laws;

    /** By shard, key and stamp: the nodes that have purged this tombstone, and did not lose the purge in a crash. */
    private final List<Map<RegisterKey, NavigableMap<Stamp, TreeSet<Integer>>>> purged = new ArrayList<>();

    private final List<Purge> unsynced = new ArrayList<>();

    private final Set<PurgedColumn> purgedColumns = new HashSet<>();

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
        if (purgesColumns(node, commit, held)
                && commit.state().applied().covers(commit.state().purged())) {
            vector = VersionVector.merge(vector, commit.state().purged());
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
        requireEverywhere(
                "a tombstone is purged only when every member has it durably", node, shard, stamp.replica(), carried);
        purged.get(shard)
                .computeIfAbsent(write.key(), first -> new TreeMap<>())
                .computeIfAbsent(stamp, first -> new TreeSet<>())
                .add(node.index);
        unsynced.add(new Purge(node.index, shard, write.key(), stamp, carried));
    }

    /** Requires that all other nodes have a record. A crash of this node loses the purge together with the record. */
    private void requireEverywhere(String law, SimNode node, int shard, ReplicaId origin, long seq) {
        for (SimNode other : world.nodes) {
            VersionVector has = laws.durable(other, shard);
            // A node without any data gets a snapshot from after the record.
            boolean newcomer = other.isJoining() && has.equals(VersionVector.EMPTY);
            if (other != node && !newcomer && has.seq(origin) < seq) {
                throw new LawBroken(
                        law,
                        node,
                        shard,
                        "#" + seq + " of " + Story.name(origin) + ", " + Story.name(other.id) + " has "
                                + Story.vector(has));
            }
        }
    }

    /** A record has a register that no user has tapped. It must settle the newest tap that the node has applied. */
    void settled(SimNode node, Commit commit, DecodedRecord.Tap tap) {
        int shard = commit.shard();
        world.counters.increment(Counter.SETTLED);
        laws.messages.expectQuiet(false);
        StoredRegister before = StoredRegister.NONE;
        for (History.Log log : laws.history.logs(shard)) {
            for (Attempt attempt : log.taps()) {
                boolean applied = attempt.seq() <= commit.state().applied().seq(log.origin());
                if (applied
                        && attempt.key().equals(tap.key())
                        && Expected.beats(attempt.result().register(), before.register())) {
                    before = StoredRegister.of(attempt.result().register(), attempt.seq());
                }
            }
        }
        Stamp stamp = before.register().stamp();
        HybridTimestamp next = stamp.time().next();
        Register expected = new Register(
                new Stamp(next, node.id),
                false,
                Credits.NONE,
                next,
                before.register().body());
        if (!before.register().isUnsettled() || !tap.register().equals(expected)) {
            throw new LawBroken(
                    "settling writes a tombstone with credits again: without them, with its rank, and at the next time",
                    node,
                    shard,
                    Story.register(before) + " became " + Story.register(tap.register()));
        }
        requireEverywhere(
                "a tombstone is settled only when every member has it durably",
                node,
                shard,
                stamp.replica(),
                before.tombstoneSeq());
    }

    /** Checks the columns that a commit deletes, and returns whether there are any. */
    private boolean purgesColumns(SimNode node, Commit commit, Expected held) {
        long before = world.counters.of(Counter.COLUMNS_PURGED);
        commit.columns()
                .forEach((subject, columns) -> columns.forEach((replica, column) -> {
                    PnCounter last = held.stands().column(subject, replica);
                    if (column.equals(PnCounter.ZERO) && !last.equals(PnCounter.ZERO)) {
                        purged(node, commit, new PurgedColumn(commit.shard(), subject, replica, last));
                    }
                }));
        return world.counters.of(Counter.COLUMNS_PURGED) > before;
    }

    private void purged(SimNode node, Commit commit, PurgedColumn column) {
        world.counters.increment(Counter.COLUMNS_PURGED);
        laws.messages.expectQuiet(false);
        ReplicaId owner = column.replica().owner();
        History.Log log = laws.history.log(column.shard(), owner);
        long seq = 1;
        while (!column.last()
                .equals(log.entry(seq)
                        .decoded()
                        .columns()
                        .getOrDefault(column.subject(), PnVector.EMPTY)
                        .column(column.replica()))) {
            seq++;
        }
        if (column.last().net() != 0 || commit.state().purged().seq(owner) < seq) {
            throw new LawBroken(
                    "only a column with a net of 0 is purged, within the purged vector",
                    node,
                    column.shard(),
                    column.toString());
        }
        requireEverywhere(
                "a column is purged only when every member has its last value", node, column.shard(), owner, seq);
        purgedColumns.add(column);
    }

    /** Whether a column may be missing, because some node has purged it at this value. */
    boolean isPurged(int shard, Subject subject, ReplicaId replica, PnCounter last) {
        return purgedColumns.contains(new PurgedColumn(shard, subject, replica, last));
    }

    /** A node writes a register: it must not be older than a tombstone that any node has purged. */
    void accepted(SimNode node, int shard, RegisterWrite write) {
        NavigableMap<Stamp, TreeSet<Integer>> tombstones = purged.get(shard).get(write.key());
        if (tombstones == null || tombstones.isEmpty()) {
            return;
        }
        if (Relation.holdsComments(write.key().subject().relation())
                && Deed.isAlive(write.after().register())) {
            throw new LawBroken(
                    "a purged comment never comes back",
                    node,
                    shard,
                    Story.key(write.key()) + " " + Story.register(write.after()));
        }
        if (tombstones.lastKey().isAfter(write.after().register().stamp())) {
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
