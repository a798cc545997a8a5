package dev.likewise.replication.memory;

import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.store.Commit.MemberRowWrite;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.StoredRegister;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The rows that follow from the registers of one shard: each present register in its member's list, each tombstone queued. */
final class DerivedRows {
    private static final RegisterKey FIRST_KEY = RegisterKey.like("\1", "\1");

    private final NavigableSet<MemberRow> members;
    private final NavigableSet<TombstoneRow> tombstones;

    DerivedRows() {
        members = new TreeSet<>();
        tombstones = new TreeSet<>();
    }

    private DerivedRows(DerivedRows other) {
        members = new TreeSet<>(other.members);
        tombstones = new TreeSet<>(other.tombstones);
    }

    DerivedRows copy() {
        return new DerivedRows(this);
    }

    void replace(RegisterKey key, StoredRegister before, StoredRegister after) {
        drop(key, before);
        add(key, after);
    }

    private void drop(RegisterKey key, StoredRegister stored) {
        if (stored.register().present()) {
            members.remove(MemberRow.of(key, stored.register().since()));
        } else if (stored.register().isTombstone()) {
            tombstones.remove(tombstone(key, stored));
        }
    }

    private void add(RegisterKey key, StoredRegister stored) {
        if (stored.register().present()) {
            members.add(MemberRow.of(key, stored.register().since()));
        } else if (stored.register().isTombstone()) {
            tombstones.add(tombstone(key, stored));
        }
    }

    private static TombstoneRow tombstone(RegisterKey key, StoredRegister stored) {
        Register register = stored.register();
        return new TombstoneRow(register.stamp().replica(), stored.tombstoneSeq(), key);
    }

    /** Those that one origin's log brought, up to a record; a view. */
    SortedSet<TombstoneRow> tombstonesOf(ReplicaId origin, Optional<Tombstone> after, long lastSeq) {
        TombstoneRow from = after.map(row -> new TombstoneRow(origin, row.seq(), row.key()))
                .orElse(new TombstoneRow(origin, 0, FIRST_KEY));
        TombstoneRow to = new TombstoneRow(origin, lastSeq + 1, FIRST_KEY);
        return from.compareTo(to) < 0 ? tombstones.subSet(from, after.isEmpty(), to, false) : new TreeSet<>();
    }

    /** Writes one row whatever the registers say; returns what takes that back. */
    MemberRowWrite write(MemberRowWrite write) {
        boolean changed = write.there() ? members.add(write.row()) : members.remove(write.row());
        return new MemberRowWrite(write.row(), changed != write.there());
    }

    /** A view. */
    SortedSet<MemberRow> membersAfter(Optional<MemberRow> after) {
        return after.<SortedSet<MemberRow>>map(row -> members.tailSet(row, false))
                .orElse(members);
    }

    NavigableSet<MemberRow> members() {
        return new TreeSet<>(members);
    }

    NavigableSet<TombstoneRow> tombstones() {
        return new TreeSet<>(tombstones);
    }

    /**
     * A derived row: a tombstone in the queue of those to be purged. Sorted by origin and the record that brought it.
     *
     * @param origin whose log brought it
     * @param seq the number of the record in that log
     * @param key where it stands
     */
    public record TombstoneRow(ReplicaId origin, long seq, RegisterKey key) implements Comparable<TombstoneRow> {
        private static final Comparator<TombstoneRow> ORDER = Comparator.comparing(TombstoneRow::origin)
                .thenComparingLong(TombstoneRow::seq)
                .thenComparing(TombstoneRow::key);

        @Override
        public int compareTo(TombstoneRow other) {
            return ORDER.compare(this, other);
        }
    }
}
