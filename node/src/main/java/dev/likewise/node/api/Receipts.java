package dev.likewise.node.api;

import java.util.Optional;

/**
 * The receipts of this node. They stay here: no other node gets them. Each is kept for at least the setting {@code receipt-ttl}.
 * Safe for all threads; both methods may block for the disk.
 */
public interface Receipts {
    /**
     * Finds a receipt. It is durable unless a tap with this key is under way.
     *
     * @throws dev.likewise.replication.store.StoreException if the store cannot tell
     */
    Optional<Receipt> find(String user, ReceiptKey key);

    /**
     * Writes a receipt without a tap; durable on return.
     *
     * @throws dev.likewise.replication.store.StoreException if it may not be durable
     */
    void save(Receipt receipt);
}
