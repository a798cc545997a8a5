package dev.likewise.node.runtime.engine;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A {@link NodeStore} that also holds idempotency records and supports recovery from failures. */
public interface EngineStore extends NodeStore {
    /**
     * Like {@link #commit(List)}, but includes idempotency records in the same atomic write. Either list may be empty.
     *
     * @param wallMillis the wall-clock time from which the expiry of the records is measured
     */
    void commit(List<Commit> commits, List<IdempotencyRecord> idempotencyRecords, long wallMillis);

    /**
     * Returns a committed idempotency record, which may not be durable yet. May block, and fails like the methods of
     * {@link ShardReader}.
     */
    Optional<IdempotencyRecord> idempotencyRecord(String user, IdempotencyKey key);

    /** Returns true if memory alone proves that there is no such record. Never blocks on the disk. */
    default boolean lacksIdempotencyRecord(String user, IdempotencyKey key) {
        return false;
    }

    /** Returns the threads that read this store's disk concurrently. */
    DiskReads diskReads();

    /** Returns for how long the oldest read on any thread has been waiting for the disk, or zero. Never blocks. */
    Duration oldestRead();

    /** See {@link dev.likewise.node.api.Reads#possibleElements}. */
    default List<String> possibleElements(Subject subject, List<String> elements) {
        return elements;
    }

    /**
     * Returns up to {@code limit} committed idempotency records of one day, and the cursor of the next page. Blocks.
     *
     * @param from the cursor, or empty for the first page
     */
    IdempotencyPageFrame.Builder idempotencyRecords(ByteString from, int limit);

    /** Returns whether a failed write has left this store unable to write until it is reopened. */
    boolean needsReopen();

    /**
     * Tries to make all commits durable and to accept writes again without being reopened. Blocks.
     *
     * @return false if only reopening can help
     * @throws StoreException if the disk is still failing
     */
    default boolean resumeInPlace() {
        return false;
    }

    /**
     * Checks that this store could be reopened, without closing it, because a closed store cannot serve reads. Blocks.
     *
     * @throws StoreException if reopening would probably fail
     */
    void requireReopenable();

    /**
     * Checks that this store accepts writes, without changing any data. Blocks.
     *
     * @throws StoreException if it does not
     */
    void probe();

    /** Provides the store of an engine. */
    interface Source {
        /** Returns the store that was opened last. After a disk failure, it may be closed and replaced. */
        EngineStore current();

        /** Opens the store again after the engine has closed it. Blocks, and may throw {@link StoreException}. */
        EngineStore reopen();
    }
}
