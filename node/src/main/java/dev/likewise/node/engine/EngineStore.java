package dev.likewise.node.engine;

import com.google.protobuf.ByteString;
import dev.likewise.replication.proto.ReceiptsPage;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.util.List;
import java.util.Optional;

/** A store that also keeps receipts and can recover from failures. */
public interface EngineStore extends NodeStore {
    /**
     * Like {@link #commit(List)}, with receipts in the same atomic write; either list may be empty.
     *
     * @param wallMillis the time of day, from which the receipts' expiry counts
     */
    void commit(List<Commit> commits, List<Receipt> receipts, long wallMillis);

    /** A committed receipt, durable or not. May block, and fails like the methods of {@link ShardReader}. */
    Optional<Receipt> receipt(String user, ReceiptKey key);

    /** Whether memory alone shows that there is no such receipt. Never waits for the disk. */
    default boolean lacksReceipt(String user, ReceiptKey key) {
        return false;
    }

    /**
     * Up to {@code limit} committed receipts of one day, and the place of the next page. Blocks.
     *
     * @param from empty for the first page
     */
    ReceiptsPage.Builder receipts(ByteString from, int limit);

    /** Whether this store, after a failed write, never writes again until it is closed and opened. */
    boolean needsReopen();

    /**
     * Tests whether this store could be opened again if it were closed now. It stays open, because a closed store
     * serves no reads. Blocks.
     *
     * @throws StoreException if opening would probably fail
     */
    void requireReopenable();

    /**
     * Tests whether this store takes writes, without changing data. Blocks.
     *
     * @throws StoreException if it does not
     */
    void probe();
}
