package dev.likewise.simulations.sim;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What registers and columns may hold: the state of all applied records. During a merge a row may also hold the state
 * of those records and the snapshot together.
 */
final class RowLaws {
    private final PurgeLaws purges;

    RowLaws(PurgeLaws purges) {
        this.purges = purges;
    }

    /**
     * Checks the rows of a commit.
     *
     * @param keys the registers that the commit's records change
     * @param subjects the subjects whose columns the commit's records change
     */
    void committed(SimNode node, Commit commit, Expected held, Set<RegisterKey> keys, Set<Subject> subjects) {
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
            Register now = store.registers(List.of(key)).get(0).register();
            // A snapshot may have brought a later tap already.
            if (!held.isMerging() || !now.equals(held.ahead().register(key).register())) {
                throw new LawBroken(
                        "a record's taps are in the registers when it is applied",
                        node,
                        shard,
                        key + " expected to be written as "
                                + Story.register(held.stands().register(key)));
            }
        }
        commit.columns()
                .forEach((subject, columns) ->
                        columns.forEach((replica, column) -> requireLast(node, shard, subject, replica, column, held)));
        for (Subject subject : subjects) {
            PnVector columns = store.columns(subject);
            held.stands()
                    .columnsOf(subject)
                    .keySet()
                    .forEach(replica -> requireLast(node, shard, subject, replica, columns.column(replica), held));
            audit(node, shard, subject);
        }
    }

    private static void written(SimNode node, int shard, RegisterWrite write, Expected held, boolean recorded) {
        StoredRegister after = write.after();
        StoredRegister top = held.stands().register(write.key());
        StoredRegister ahead = held.ahead().register(write.key());
        boolean fromRecord = recorded && after.equals(top);
        // A tombstone of a chunk stands at its record, or at the end of its origin's log in the snapshot.
        boolean fromChunk = held.isMerging()
                && after.register().equals(ahead.register())
                && (after.equals(ahead)
                        || after.equals(StoredRegister.of(
                                after.register(),
                                held.head()
                                        .applied()
                                        .seq(after.register().stamp().replica()))));
        if (!fromRecord && !fromChunk) {
            throw new LawBroken(
                    "a register is the applied tap with the highest rank and stamp, at the place of its record",
                    node,
                    shard,
                    write.key() + ": wrote " + Story.register(after) + ", " + expected(top, ahead, held));
        }
    }

    private static String expected(StoredRegister top, StoredRegister ahead, Expected held) {
        return "expected " + Story.register(top)
                + (held.isMerging() ? " or of the snapshot " + Story.register(ahead) : "");
    }

    private void requireLast(
            SimNode node, int shard, Subject subject, ReplicaId replica, PnCounter column, Expected held) {
        PnCounter expected = held.stands().column(subject, replica);
        boolean fromChunk = held.isMerging()
                && !replica.owner().equals(node.id)
                && column.equals(held.ahead().column(subject, replica));
        if (!column.equals(expected) && !fromChunk && !isPurged(shard, subject, replica, column, expected)) {
            throw new LawBroken(
                    "a column is what its own replica wrote last",
                    node,
                    shard,
                    subject + " of " + replica + ": " + column + ", expected " + expected);
        }
    }

    /** The own column of each kind is always the sum of the own credits of that kind. */
    static void audit(SimNode node, int shard, Subject subject) {
        ShardReader store = node.store().shard(shard);
        long[] nets = new long[Register.KINDS];
        long[] credits = new long[Register.KINDS];
        store.columns(subject)
                .forEach((id, column) -> nets[id.kind()] += id.owner().equals(node.id) ? column.net() : 0);
        store.forEachRegisterOf(
                subject,
                (key, stored) -> stored.register()
                        .credits()
                        .forEach(
                                (id, amount) -> credits[id.kind()] += id.owner().equals(node.id) ? amount : 0));
        int kind = Arrays.mismatch(nets, credits);
        if (kind >= 0) {
            throw new LawBroken(
                    "audit: the own column is the sum of the own credits",
                    node,
                    shard,
                    subject + ", kind " + kind + ": column " + nets[kind] + ", credits " + credits[kind]);
        }
    }

    /** Checks all registers and columns of a shard's store. */
    void checkStore(SimNode node, int shard, Expected held) {
        ShardReader store = node.store().shard(shard);
        Set<RegisterKey> found = new HashSet<>();
        Set<Subject> subjects = new TreeSet<>();
        store.forEachRegister((key, stored) -> {
            found.add(key);
            subjects.add(key.subject());
            register(node, shard, key, stored, held);
        });
        held.stands().forEachRegister((key, stored) -> {
            if (!found.contains(key)) {
                purges.requirePurged(node, shard, key, stored, held);
            }
        });
        subjects.forEach(subject -> audit(node, shard, subject));
        store.forEachColumns((subject, vector) ->
                vector.forEach((replica, column) -> column(node, shard, subject, replica, column, held)));
        held.stands().forEachColumns((subject, columns) -> {
            PnVector vector = store.columns(subject);
            columns.keySet().forEach(replica -> column(node, shard, subject, replica, vector.column(replica), held));
        });
    }

    private static void register(SimNode node, int shard, RegisterKey key, StoredRegister stored, Expected held) {
        Register register = stored.register();
        StoredRegister top = held.stands().register(key);
        StoredRegister ahead = held.ahead().register(key);
        if (!register.equals(top.register()) && !register.equals(ahead.register())) {
            throw new LawBroken(
                    "registers are what the applied records say",
                    node,
                    shard,
                    key + ": " + Story.register(stored) + ", " + expected(top, ahead, held));
        }
        if (register.isTombstone()) {
            ReplicaId origin = register.stamp().replica();
            long carried = register.equals(top.register()) ? top.tombstoneSeq() : ahead.tombstoneSeq();
            long applied = held.state().applied().seq(origin);
            long most =
                    held.isMerging() ? Math.max(applied, held.head().applied().seq(origin)) : applied;
            if (stored.tombstoneSeq() < carried || stored.tombstoneSeq() > most) {
                throw new LawBroken(
                        "a tombstone stands no earlier than at its record, and within the applied vector",
                        node,
                        shard,
                        key + ": " + Story.register(stored) + ", carried by " + carried + ", applied " + most);
            }
        }
    }

    private boolean isPurged(int shard, Subject subject, ReplicaId replica, PnCounter column, PnCounter expected) {
        return column.equals(PnCounter.ZERO) && purges.isPurged(shard, subject, replica, expected);
    }

    private void column(SimNode node, int shard, Subject subject, ReplicaId replica, PnCounter column, Expected held) {
        PnCounter expected = held.stands().column(subject, replica);
        if (!column.equals(expected)
                && !column.equals(held.ahead().column(subject, replica))
                && !isPurged(shard, subject, replica, column, expected)) {
            throw new LawBroken(
                    "columns are what the applied records say",
                    node,
                    shard,
                    subject + " of " + replica + ": " + column + ", expected " + expected);
        }
    }
}
