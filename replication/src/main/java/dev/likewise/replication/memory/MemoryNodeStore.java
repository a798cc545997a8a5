package dev.likewise.replication.memory;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Relation;
import dev.likewise.replication.memory.ShardImage.Change;
import dev.likewise.replication.memory.ShardImage.DerivedRows.TombstoneRow;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An in-memory store that can simulate crashes. {@link #crash} and {@link #reopen} close this store and return a new
 * one with the surviving data. As with a write-ahead log, a crash preserves a prefix of the unsynced commits, each of
 * them atomically. All data in a newly opened store is durable.
 *
 * <p>The cost of a crash or sync depends only on the unsynced data. One lock guards all shards.
 *
 * <p>A commit that violates the driver's contract throws an {@link IllegalStateException} and changes nothing. Examples
 * are a wrong old register, a duplicate key, a gap in a log, and a counter entry or state that regresses.
 */
public final class MemoryNodeStore implements NodeStore {
    private final Disk disk;
    private final MemoryFaults faults;
    private volatile boolean open = true;
    private boolean handedOver;
    private boolean syncFailed;

    private MemoryNodeStore(Disk disk, MemoryFaults faults) {
        this.disk = disk;
        this.faults = faults;
    }

    /** Creates a store that never fails. */
    public static MemoryNodeStore create(int shards) {
        return create(shards, MemoryFaults.NONE);
    }

    /**
     * Creates a store.
     *
     * @param shards the number of shards, at least 1
     * @param faults the failures of this store and of its successors
     */
    public static MemoryNodeStore create(int shards, MemoryFaults faults) {
        if (shards < 1) {
            throw new IllegalArgumentException("shards: " + shards + " (expected: >= 1)");
        }
        return new MemoryNodeStore(new Disk(shards), faults);
    }

    /**
     * Simulates a crash that loses all but the oldest unsynced commits.
     *
     * @param keep how many unsynced calls of {@link #commit} survive, 0 to {@link #unsynced}
     * @return the new store; this one is closed
     */
    public MemoryNodeStore crash(int keep) {
        synchronized (disk) {
            if (keep < 0 || keep > disk.unsynced()) {
                throw new IllegalArgumentException("keep: " + keep + " (expected: 0 to " + disk.unsynced() + ")");
            }
            handOver();
            disk.crash(keep);
            return new MemoryNodeStore(disk, faults);
        }
    }

    /**
     * Opens the store again without any loss. After a failed sync, a real store may behave like this or like
     * {@link #crash(int)}.
     *
     * @return the new store; this one is closed
     */
    public MemoryNodeStore reopen() {
        synchronized (disk) {
            return crash(disk.unsynced());
        }
    }

    /** Copies the disk: returns another store with the durable data. This store may be open or closed. */
    public MemoryNodeStore copy() {
        synchronized (disk) {
            requireNotHandedOver();
            return new MemoryNodeStore(disk.copyDurable(), faults);
        }
    }

    /** How many calls of {@link #commit} a crash would lose. */
    public int unsynced() {
        return read(Disk::unsynced);
    }

    /** Returns a copy of a shard's element index, with each element's rows newest first. */
    public NavigableSet<ElementRow> elementRows(int shard) {
        return read(image -> image.shard(shard).derived.elementRows());
    }

    /** Returns a copy of a shard's purge queue, sorted by origin and sequence number. */
    NavigableSet<TombstoneRow> tombstoneRows(int shard) {
        return read(image -> image.shard(shard).derived.tombstones());
    }

    @Override
    public int shards() {
        return disk.shards();
    }

    @Override
    public ShardReader shard(int shard) {
        if (shard < 0 || shard >= shards()) {
            throw new IllegalArgumentException("shard: " + shard + " (expected: 0 to " + (shards() - 1) + ")");
        }
        return new MemoryReader(this, shard);
    }

    @Override
    public void commit(List<Commit> commits) {
        synchronized (disk) {
            requireWritable("commit");
            disk.commit(commits);
        }
    }

    @Override
    public void sync() {
        synchronized (disk) {
            requireOpen();
            requireNoSyncFailed();
            int unsynced = disk.unsynced();
            OptionalInt kept = faults.syncFails(unsynced);
            disk.sync(kept.orElse(unsynced));
            if (kept.isPresent()) {
                syncFailed = true;
                throw new StoreException("sync: failed; open the store again", null);
            }
        }
    }

    @Override
    public List<ElementRow> elementRows(Optional<ElementRow> after, int limit) {
        return read(image -> image.elementRows(after, row -> true, limit));
    }

    @Override
    public List<ElementRow> elementRows(String element, Relation relation, Optional<ElementRow> after, int limit) {
        return read(image -> image.elementRows(
                after, row -> row.element().equals(element) && row.subject().relation() == relation, limit));
    }

    @Override
    public MemberTable members() {
        return read(Disk::members);
    }

    @Override
    public void saveMembers(MemberTable members) {
        synchronized (disk) {
            requireWritable("members");
            disk.saveMembers(members);
        }
    }

    @Override
    public void close() {
        synchronized (disk) {
            open = false;
        }
    }

    <T> T read(Function<Disk, T> reading) {
        synchronized (disk) {
            requireOpen();
            return reading.apply(disk);
        }
    }

    void requireOpen() {
        if (!open) {
            throw new IllegalStateException("the store is closed");
        }
    }

    private void requireWritable(String what) {
        requireOpen();
        requireNoSyncFailed();
        if (faults.writeFails()) {
            throw new StoreException(what + ": not written; try again", null);
        }
    }

    private void requireNoSyncFailed() {
        if (syncFailed) {
            throw new StoreException("a sync has failed; open the store again", null);
        }
    }

    private void handOver() {
        requireNotHandedOver();
        handedOver = true;
        open = false;
    }

    private void requireNotHandedOver() {
        if (handedOver) {
            throw new IllegalStateException("another store holds this one's content");
        }
    }

    /**
     * The data that outlives a store: the current shards, and an undo log since the last sync. Not thread-safe: the
     * store holds this object's monitor during each call.
     */
    static final class Disk {
        private final List<ShardImage> shards;

        /** Oldest first. Each entry is one call of commit, which a crash keeps or loses atomically. */
        private final Deque<List<Change>> unsynced = new ArrayDeque<>();

        private MemberTable members;

        Disk(int shards) {
            this(new ArrayList<>(), MemberTable.EMPTY);
            for (int i = 0; i < shards; i++) {
                this.shards.add(new ShardImage());
            }
        }

        private Disk(List<ShardImage> shards, MemberTable members) {
            this.shards = shards;
            this.members = members;
        }

        /** Copies the durable data. */
        Disk copyDurable() {
            Disk copy = new Disk(new ArrayList<>(), members);
            shards.forEach(shard -> copy.shards.add(shard.copy()));
            unsynced.descendingIterator().forEachRemaining(copy::undo);
            return copy;
        }

        int shards() {
            return shards.size();
        }

        ShardImage shard(int shard) {
            return shards.get(shard);
        }

        /** The matching rows after the given one, see {@link NodeStore#elementRows}. */
        List<ElementRow> elementRows(Optional<ElementRow> after, Predicate<ElementRow> wanted, int limit) {
            return shards.stream()
                    .flatMap(shard -> shard.derived.elementsAfter(after).stream()
                            .filter(wanted)
                            .limit(limit))
                    .sorted()
                    .limit(limit)
                    .toList();
        }

        MemberTable members() {
            return members;
        }

        void saveMembers(MemberTable table) {
            members = table;
        }

        int unsynced() {
            return unsynced.size();
        }

        /** Applies all commits, or none if one violates the contract. */
        void commit(List<Commit> commits) {
            List<Change> changes = new ArrayList<>(commits.size());
            try {
                for (Commit commit : commits) {
                    changes.add(shard(commit.shard()).apply(commit, members.retired()));
                }
            } catch (RuntimeException e) {
                undo(changes);
                throw e;
            }
            unsynced.addLast(changes);
        }

        /** Makes the oldest unsynced commits durable. */
        void sync(int commits) {
            for (int i = 0; i < commits; i++) {
                unsynced.removeFirst();
            }
        }

        /** Discards all but the oldest unsynced commits, and makes the rest durable. */
        void crash(int keep) {
            while (unsynced.size() > keep) {
                undo(unsynced.removeLast());
            }
            unsynced.clear();
        }

        private void undo(List<Change> changes) {
            for (int i = changes.size() - 1; i >= 0; i--) {
                Change change = changes.get(i);
                shard(change.shard()).undo(change);
            }
        }
    }

    /** Injects failures. The store calls it under its lock, so it must not call the store. */
    public interface MemoryFaults {
        /** No failures. */
        MemoryFaults NONE = new MemoryFaults() {};

        /** Whether this write of commits or of the member table fails. A failed write changes nothing. */
        default boolean writeFails() {
            return false;
        }

        /**
         * Decides whether this sync fails.
         *
         * @param unsynced the number of commits to make durable
         * @return empty for success; for a failure, how many of the oldest commits still become durable, 0 to
         *     {@code unsynced}
         */
        default OptionalInt syncFails(int unsynced) {
            return OptionalInt.empty();
        }
    }
}
