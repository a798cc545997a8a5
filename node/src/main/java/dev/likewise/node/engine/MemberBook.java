package dev.likewise.node.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoreException;

/**
 * The member table: the durable one, and a newer one that waits while the store cannot write. Safe for all threads.
 */
final class MemberBook {
    private MemberTable known;
    private volatile MemberTable durable;

    /** @param table the table in the store */
    MemberBook(MemberTable table) {
        known = table;
        durable = table;
    }

    MemberTable durable() {
        return durable;
    }

    /**
     * Merges a table into the known one and makes the result durable. Blocks for the disk.
     *
     * @return false if the store cannot write; the recovery then saves the table
     */
    synchronized boolean save(Generation generation, MemberTable table) {
        known = MemberTable.merge(known, table);
        if (generation.failed()) {
            return false;
        }
        try {
            save(generation.store());
            return true;
        } catch (StoreException | IllegalStateException e) {
            generation.fail(Generation.Cause.WRITE, e);
            return false;
        }
    }

    /** Saves the waiting table in a store that works again. */
    synchronized void save(NodeStore store) {
        if (!known.equals(durable)) {
            store.saveMembers(known);
            durable = known;
        }
    }
}
