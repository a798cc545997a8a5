package dev.likewise.node.api;

import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import java.util.Optional;

/** The receipts of this region. Each is kept for at least the setting {@code receipt-ttl}. Safe for all threads. */
public interface Receipts {
    /**
     * Finds a receipt; may block for the disk. It is durable on some node, unless a tap with this key is under way.
     *
     * @throws dev.likewise.replication.store.StoreException if the store cannot tell
     */
    Optional<Receipt> find(String user, ReceiptKey key);

    /** Whether memory alone shows that there is no such receipt. Never blocks, never throws. */
    default boolean isSurelyAbsent(String user, ReceiptKey key) {
        return false;
    }
}
