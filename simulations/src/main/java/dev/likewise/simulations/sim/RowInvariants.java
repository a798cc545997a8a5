package dev.likewise.simulations.sim;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that registers and counter entries reflect exactly the applied deltas. During a merge, a row may also reflect
 * those deltas together with the snapshot.
 */
final class RowInvariants {
    private final PurgeInvariants purges;

    RowInvariants(PurgeInvariants purges) {
        this.purges = purges;
    }

    /**
     * Checks the rows of a commit.
     *
     * @param keys the registers that the commit's deltas change
     * @param subjects the subjects whose counter entries the commit's deltas change
     */
    void committed(SimNode node, Commit commit, ExpectedShard held, Set<RegisterKey> keys, Set<Subject> subjects) {
        int shard = commit.shard();
        ShardReader store = node.store().shard(shard);
        Set<RegisterKey> unwritten = new TreeSet<>(keys);
        for (RegisterWrite write : commit.registers()) {
            unwritten.remove(write.key());
            subjects.add(write.key().subject());
            if (!write.after().isNone()) {
                written(node, shard, write, held, keys.contains(write.key()));
                purges.accepted(node, shard, write);
            }
        }
        for (RegisterKey key : unwritten) {
            LwwRegister now = store.register(key).register();
            // A snapshot may already have delivered a later tap.
            if (!held.isMerging() || !now.equals(held.mergedRows().register(key).register())) {
                throw new InvariantViolation(
                        "a delta's taps are in the registers when it is applied",
                        node,
                        shard,
                        key + " expected to be written as "
                                + EventTrace.register(held.appliedRows().register(key)));
            }
        }
        commit.counters()
                .forEach((subject, write) -> write.forEachChange(
                        (replica, entry) -> requireLast(node, shard, subject, replica, entry, held)));
        for (Subject subject : subjects) {
            PnVector entries = store.counterEntries(subject);
            held.appliedRows()
                    .entriesOf(subject)
                    .keySet()
                    .forEach(
                            replica -> requireLast(node, shard, subject, replica, entries.counterEntry(replica), held));
            audit(node, shard, subject);
        }
    }

    private static void written(SimNode node, int shard, RegisterWrite write, ExpectedShard held, boolean recorded) {
        StoredRegister after = write.after();
        StoredRegister top = held.appliedRows().register(write.key());
        StoredRegister ahead = held.mergedRows().register(write.key());
        boolean fromDelta = recorded && after.equals(top);
        // A tombstone from a chunk is positioned at its delta, or at the end of its origin's log in the snapshot.
        boolean fromChunk = held.isMerging()
                && after.register().equals(ahead.register())
                && (after.equals(ahead)
                        || after.equals(StoredRegister.of(
                                after.register(),
                                held.head()
                                        .applied()
                                        .seq(after.register().stamp().replica()))));
        if (!fromDelta && !fromChunk) {
            throw new InvariantViolation(
                    "a register is the applied tap with the highest rank and stamp, at the position of its delta",
                    node,
                    shard,
                    write.key() + ": wrote " + EventTrace.register(after) + ", " + expected(top, ahead, held));
        }
    }

    private static String expected(StoredRegister top, StoredRegister ahead, ExpectedShard held) {
        return "expected " + EventTrace.register(top)
                + (held.isMerging() ? " or of the snapshot " + EventTrace.register(ahead) : "");
    }

    private void requireLast(
            SimNode node, int shard, Subject subject, ReplicaId replica, CounterEntry entry, ExpectedShard held) {
        CounterEntry expected = held.appliedRows().counterEntry(subject, replica);
        boolean fromChunk = held.isMerging()
                && !replica.owner().equals(node.id)
                && entry.equals(held.mergedRows().counterEntry(subject, replica));
        if (!entry.equals(expected) && !fromChunk && !isPurged(shard, subject, replica, entry, expected)) {
            throw new InvariantViolation(
                    "a counter entry has the last value that its replica wrote",
                    node,
                    shard,
                    subject + " of " + replica + ": " + entry + ", expected " + expected);
        }
    }

    /** Checks that, for each kind, the node's own counter entry equals the sum of its own credits. */
    static void audit(SimNode node, int shard, Subject subject) {
        ShardReader store = node.store().shard(shard);
        long[] nets = new long[LwwRegister.KINDS];
        long[] credits = new long[LwwRegister.KINDS];
        store.counterEntries(subject)
                .forEach((id, entry) -> nets[id.kind()] += id.owner().equals(node.id) ? entry.net() : 0);
        store.forEachRegisterOf(
                subject,
                (key, stored) -> stored.register()
                        .credits()
                        .forEach(
                                (id, amount) -> credits[id.kind()] += id.owner().equals(node.id) ? amount : 0));
        int kind = Arrays.mismatch(nets, credits);
        if (kind >= 0) {
            throw new InvariantViolation(
                    "audit: the local counter entry is the sum of the local credits",
                    node,
                    shard,
                    subject + EventTrace.forKind(kind) + ": the counter entry is " + nets[kind]
                            + ", but the credits sum to " + credits[kind]);
        }
    }

    /** Checks all registers and counter entries of a shard's store. */
    void checkStore(SimNode node, int shard, ExpectedShard held) {
        ShardReader store = node.store().shard(shard);
        Set<RegisterKey> found = new HashSet<>();
        Set<Subject> subjects = new TreeSet<>();
        store.forEachRegister((key, stored) -> {
            found.add(key);
            subjects.add(key.subject());
            register(node, shard, key, stored, held);
        });
        held.appliedRows().forEachRegister((key, stored) -> {
            if (!found.contains(key)) {
                purges.requirePurged(node, shard, key, stored, held);
            }
        });
        subjects.forEach(subject -> audit(node, shard, subject));
        store.forEachCounter((subject, vector) ->
                vector.forEach((replica, entry) -> counterEntry(node, shard, subject, replica, entry, held)));
        held.appliedRows().forEachEntries((subject, entries) -> {
            PnVector vector = store.counterEntries(subject);
            entries.keySet()
                    .forEach(
                            replica -> counterEntry(node, shard, subject, replica, vector.counterEntry(replica), held));
        });
    }

    private static void register(SimNode node, int shard, RegisterKey key, StoredRegister stored, ExpectedShard held) {
        LwwRegister register = stored.register();
        StoredRegister top = held.appliedRows().register(key);
        StoredRegister ahead = held.mergedRows().register(key);
        if (!register.equals(top.register()) && !register.equals(ahead.register())) {
            throw new InvariantViolation(
                    "registers match the applied deltas",
                    node,
                    shard,
                    key + ": " + EventTrace.register(stored) + ", " + expected(top, ahead, held));
        }
        if (register.isTombstone()) {
            ReplicaId origin = register.stamp().replica();
            long carried = register.equals(top.register()) ? top.tombstoneSeq() : ahead.tombstoneSeq();
            long applied = held.state().applied().seq(origin);
            long most =
                    held.isMerging() ? Math.max(applied, held.head().applied().seq(origin)) : applied;
            if (stored.tombstoneSeq() < carried || stored.tombstoneSeq() > most) {
                throw new InvariantViolation(
                        "a tombstone's position is not before its delta, and is within the applied vector",
                        node,
                        shard,
                        key + ": " + EventTrace.register(stored) + ", carried by " + carried + ", applied " + most);
            }
        }
    }

    private boolean isPurged(int shard, Subject subject, ReplicaId replica, CounterEntry entry, CounterEntry expected) {
        return entry.equals(CounterEntry.ZERO) && purges.isPurged(shard, subject, replica, expected);
    }

    private void counterEntry(
            SimNode node, int shard, Subject subject, ReplicaId replica, CounterEntry entry, ExpectedShard held) {
        CounterEntry expected = held.appliedRows().counterEntry(subject, replica);
        if (!entry.equals(expected)
                && !entry.equals(held.mergedRows().counterEntry(subject, replica))
                && !isPurged(shard, subject, replica, entry, expected)) {
            throw new InvariantViolation(
                    "counter entries match the applied deltas",
                    node,
                    shard,
                    subject + " of " + replica + ": " + entry + ", expected " + expected);
        }
    }
}
