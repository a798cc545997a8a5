package dev.likewise.replication.memory;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks the assumptions that all stores make about a commit. A real store does not check them, because each write
 * would need a read. A violation throws an {@link IllegalStateException} with the shard, the value and the expected
 * value.
 */
final class ContractCheck {
    private final Commit commit;
    private final ShardImage held;
    private final Set<ReplicaId> retired;

    private ContractCheck(Commit commit, ShardImage held, Set<ReplicaId> retired) {
        this.commit = commit;
        this.held = held;
        this.retired = retired;
    }

    static void check(Commit commit, ShardImage held, Set<ReplicaId> retired) {
        ContractCheck check = new ContractCheck(commit, held, retired);
        check.registers();
        check.columns();
        check.records();
        check.trims();
        check.state();
    }

    /** Each key appears once, and its {@code before} is the stored register. */
    private void registers() {
        Set<RegisterKey> seen = new HashSet<>();
        for (RegisterWrite write : commit.registers()) {
            require(seen.add(write.key()), write.key(), "written twice", "once a commit");
            require(
                    write.before().equals(held.register(write.key())),
                    write.key(),
                    write.before(),
                    held.register(write.key()));
        }
    }

    /** Columns never shrink, except those of retired replicas. A column whose net is 0 may be purged. */
    private void columns() {
        commit.columns().forEach((subject, written) -> {
            PnVector before = held.columnsOf(subject);
            written.forEach((replica, column) -> require(
                    retired.contains(replica.owner())
                            || commit.state().derived().contains(replica.owner())
                            || (column.equals(PnCounter.ZERO)
                                    && before.column(replica).net() == 0)
                            || column.covers(before.column(replica)),
                    subject + " of " + replica,
                    column,
                    "at least " + before.column(replica)));
        });
    }

    /** Each origin's records continue the old applied vector and end at the new one. */
    private void records() {
        SortedMap<ReplicaId, LogPosition> ends = new TreeMap<>();
        for (StoredRecord record : commit.records()) {
            ReplicaId origin = record.origin();
            LogPosition end = ends.getOrDefault(origin, held.state().applied().of(origin));
            require(record.seq() == end.seq() + 1, "record of " + origin, record.seq(), end.seq() + 1);
            ends.put(origin, record.position());
        }
        ends.forEach((origin, end) -> {
            LogPosition applied = commit.state().applied().of(origin);
            require(applied.equals(end), "applied of " + origin, applied, end);
        });
    }

    /** Only applied records are trimmed. */
    private void trims() {
        commit.trims()
                .forEach((origin, last) -> require(
                        last <= commit.state().applied().seq(origin),
                        "trim of " + origin,
                        last,
                        "at most " + commit.state().applied().seq(origin)));
    }

    /** The applied and purged vectors, the horizon and the clock never go back. */
    private void state() {
        ShardState before = held.state();
        ShardState after = commit.state();
        require(after.applied().covers(before.applied()), "applied", after.applied(), before.applied());
        require(after.purged().covers(before.purged()), "purged", after.purged(), before.purged());
        require(after.horizon().compareTo(before.horizon()) >= 0, "horizon", after.horizon(), before.horizon());
        require(after.clock().compareTo(before.clock()) >= 0, "clock", after.clock(), before.clock());
    }

    private void require(boolean kept, Object what, Object found, Object expected) {
        if (!kept) {
            throw new IllegalStateException(
                    "commit of shard " + commit.shard() + ": " + what + ": " + found + " (expected: " + expected + ")");
        }
    }
}
