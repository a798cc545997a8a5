package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Subject;

/**
 * The parts of one subject that one read has collected. They all belong to the same cell map, so their sum includes
 * each user once. While a fetch is in progress, each cell's reply writes only that cell's part.
 */
final class Total {
    /** What happens to the cache when a part of this subject arrives. */
    enum Caching {
        /** The part is cached, and concurrent reads share the call that fetches it. */
        STORE,
        /** The subject is no longer read often, so its stale part is removed. */
        EVICT,
        /** The subject is not cached. */
        BYPASS
    }

    final Subject subject;
    CellMap map;
    Caching caching;

    /** By the index of the cell in the map; {@code null} where a part is missing. */
    Part[] parts;

    /** Whether the next fetch must get the missing parts. */
    boolean needsAllParts;

    /** Whether the next fetch must get the part of the user's cell, even if it is cached. */
    boolean needsOwnPart;

    Total(Subject subject) {
        this.subject = subject;
    }

    boolean isComplete() {
        for (Part part : parts) {
            if (part == null) {
                return false;
            }
        }
        return map.isComplete();
    }

    /** Returns the counter over all cells. Cells own disjoint users, so their parts are added rather than merged. */
    PnVector counterEntries() {
        PnVector sum = PnVector.EMPTY;
        for (Part part : parts) {
            sum = PnVector.sum(sum, part.counterEntries());
        }
        return sum;
    }

    /** Returns the register of a flag, which only one cell holds. */
    LwwRegister flag() {
        for (Part part : parts) {
            if (!part.flag().isNever()) {
                return part.flag();
            }
        }
        return LwwRegister.NEVER;
    }
}
