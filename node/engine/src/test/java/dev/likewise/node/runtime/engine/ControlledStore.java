package dev.likewise.node.runtime.engine;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Relation;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** An in-memory store whose syncs can be blocked and whose disk can fail. */
final class ControlledStore implements EngineStore {
    /** The disk that this store shares with the stores that are opened after it. */
    static final class Disk implements MemoryFaults {
        private final Semaphore syncPermits = new Semaphore(Integer.MAX_VALUE);
        private final AtomicInteger syncsWaiting = new AtomicInteger();
        final AtomicInteger opened = new AtomicInteger();
        final ColdPosts cold = new ColdPosts();
        final DiskReads reads = new DiskReads();
        volatile Duration oldestRead = Duration.ZERO;
        volatile boolean writesFail;
        volatile boolean syncsFail;
        volatile boolean writesNeedReopen;
        /** Syncs are rejected rather than attempted, so the store can resume without reopening once there is space. */
        volatile boolean syncsWait;
        /** No store can be opened. */
        volatile boolean opensFail;

        final AtomicInteger trials = new AtomicInteger();
        private volatile ControlledStore last;

        /** Blocks all further syncs. */
        void holdSyncs() {
            syncPermits.drainPermits();
        }

        void releaseSyncs() {
            syncPermits.release(Integer.MAX_VALUE - syncPermits.availablePermits());
        }

        /** Opens a store with the content that would have survived a power failure. */
        EngineStore reopen() {
            requireRoom();
            return last.crash();
        }

        private void requireRoom() {
            if (opensFail) {
                throw new StoreException("no room to open", null);
            }
        }

        boolean aSyncWaits() {
            return syncsWaiting.get() > 0;
        }

        @Override
        public boolean writeFails() {
            return writesFail;
        }

        @Override
        public OptionalInt syncFails(int unsynced) {
            return syncsFail ? OptionalInt.of(0) : OptionalInt.empty();
        }
    }

    /** Provides an empty store, and its successors after failures. */
    static final class Source implements EngineStore.Source {
        private final Disk disk;
        private EngineStore current;

        Source(int shards, Disk disk) {
            this.disk = disk;
            current = new ControlledStore(disk, MemoryNodeStore.create(shards, disk));
        }

        @Override
        public EngineStore current() {
            return current;
        }

        @Override
        public EngineStore reopen() {
            current = disk.reopen();
            return current;
        }
    }

    private record UserKey(String user, IdempotencyKey key) {}

    private final Disk disk;
    private final MemoryNodeStore inner;
    private final Map<UserKey, IdempotencyRecord> idempotencyRecords = new ConcurrentHashMap<>();
    private volatile boolean syncFailed;

    private ControlledStore(Disk disk, MemoryNodeStore inner) {
        this.disk = disk;
        this.inner = inner;
        disk.opened.incrementAndGet();
        disk.last = this;
    }

    private ControlledStore crash() {
        return new ControlledStore(disk, inner.crash(0));
    }

    @Override
    public int shards() {
        return inner.shards();
    }

    @Override
    public ShardReader shard(int shard) {
        return disk.cold.over(inner.shard(shard));
    }

    @Override
    public DiskReads diskReads() {
        return disk.reads;
    }

    @Override
    public Duration oldestRead() {
        return disk.oldestRead;
    }

    @Override
    public void commit(List<Commit> commits) {
        inner.commit(commits);
    }

    @Override
    public void commit(List<Commit> commits, List<IdempotencyRecord> responded, long wallMillis) {
        inner.commit(commits);
        responded.forEach(record -> idempotencyRecords.put(new UserKey(record.user(), record.key()), record));
    }

    @Override
    public Optional<IdempotencyRecord> idempotencyRecord(String user, IdempotencyKey key) {
        return Optional.ofNullable(idempotencyRecords.get(new UserKey(user, key)));
    }

    @Override
    public IdempotencyPageFrame.Builder idempotencyRecords(ByteString from, int limit) {
        throw new UnsupportedOperationException("an engine under test has no siblings");
    }

    @Override
    public void sync() {
        disk.syncsWaiting.incrementAndGet();
        disk.syncPermits.acquireUninterruptibly();
        disk.syncPermits.release();
        disk.syncsWaiting.decrementAndGet();
        if (disk.syncsWait) {
            throw new StoreException("no sync as long as there is no room", null);
        }
        try {
            inner.sync();
        } catch (StoreException e) {
            syncFailed = true;
            throw e;
        }
    }

    @Override
    public boolean needsReopen() {
        return disk.writesNeedReopen || syncFailed;
    }

    @Override
    public void requireReopenable() {
        disk.trials.incrementAndGet();
        disk.requireRoom();
    }

    @Override
    public void probe() {
        saveMembers(members());
    }

    @Override
    public List<ElementRow> elementRows(Optional<ElementRow> after, int limit) {
        return inner.elementRows(after, limit);
    }

    @Override
    public List<ElementRow> elementRows(String element, Relation relation, Optional<ElementRow> after, int limit) {
        return inner.elementRows(element, relation, after, limit);
    }

    @Override
    public MemberTable members() {
        return inner.members();
    }

    @Override
    public void saveMembers(MemberTable members) {
        inner.saveMembers(members);
    }

    @Override
    public void close() {
        inner.close();
    }
}
