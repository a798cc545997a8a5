package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.node.runtime.store.Keys.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The changes of consecutive batches that are not in RocksDB yet. Thread-safe; a batch becomes visible atomically.
 *
 * <p>Adding a batch only copies its bytes. Reads build the indexes that they need: a lookup brings a hash table up to
 * date, and a scan sorts the changes that have arrived since the previous one.
 */
final class Overlay {

    private final Map<Family, FamilyChanges> families = new EnumMap<>(Family.class);
    private long lastRecord;
    private long bytes;

    Overlay() {
        for (Family family : Family.values()) {
            families.put(family, new FamilyChanges());
        }
    }

    /** Adds the changes in {@code batch[0, length)}, which have this number in the write-ahead log. */
    synchronized void add(long record, byte[] batch, int length) {
        for (int at = 0; at < length; at = Change.end(batch, at)) {
            families.get(Change.family(batch, at)).add(batch, at);
        }
        lastRecord = record;
        bytes += length;
    }

    /** Returns the number of the last batch. */
    synchronized long lastRecord() {
        return lastRecord;
    }

    /** Returns the encoded size of all changes. */
    synchronized long bytes() {
        return bytes;
    }

    /** Returns the encoded size of one family's changes. */
    synchronized long bytes(Family family) {
        return families.get(family).changes.size();
    }

    synchronized Lookup find(Family family, byte[] key) {
        return families.get(family).find(key);
    }

    /** Returns one family's changes, oldest run first. Sorts without blocking {@link #add} or {@link #find}. */
    List<SortedRun> runs(Family family) {
        return families.get(family).runs(false);
    }

    /** Adds the net changes to a batch for RocksDB, in key order. */
    void addTo(NativeBatch batch) {
        families.values().forEach(changes -> changes.runs(true).forEach(run -> run.addTo(batch)));
    }

    /** The changes to one family. The overlay's lock guards everything but the runs. */
    private final class FamilyChanges {

        private static final int NONE = -1;
        /** Each run is this many times larger than the next, which keeps their number logarithmic. */
        private static final int RUN_RATIO = 4;

        /** Append-only, so a run may keep reading an array that has since been replaced by a larger one. */
        private final ByteWriter changes = new ByteWriter(0);

        private int count;

        // The index of the changes before `indexedEnd`: an open-addressing table of each key's last change.
        private int[] slots = {};
        private final List<Integer> rangeDeletions = new ArrayList<>();
        private int indexedEnd;

        private final Object runsLock = new Object();
        private final List<SortedRun> runs = new ArrayList<>();

        void add(byte[] batch, int at) {
            changes.raw(batch, at, Change.end(batch, at) - at);
            count++;
        }

        Lookup find(byte[] key) {
            if (count == 0) {
                return Lookup.UNKNOWN;
            }
            updateIndex();
            byte[] bytes = changes.array();
            int at = slots[slotOf(key, 0, key.length)];
            for (int deletion : rangeDeletions) {
                if (deletion > at && Change.covers(bytes, deletion, key, 0, key.length)) {
                    return Lookup.ABSENT;
                }
            }
            if (at == NONE) {
                return Lookup.UNKNOWN;
            }
            return Change.operation(bytes, at) == Change.PUT ? Lookup.of(Change.value(bytes, at)) : Lookup.ABSENT;
        }

        private void updateIndex() {
            if (slots.length < 2 * count) {
                slots = new int[Integer.highestOneBit(count) * 8];
                Arrays.fill(slots, NONE);
                rangeDeletions.clear();
                indexedEnd = 0;
            }
            byte[] bytes = changes.array();
            for (int at = indexedEnd; at < changes.size(); at = Change.end(bytes, at)) {
                if (Change.operation(bytes, at) == Change.DELETE_RANGE) {
                    rangeDeletions.add(at);
                } else {
                    slots[slotOf(bytes, Change.keyStart(at), Change.keyEnd(bytes, at))] = at;
                }
            }
            indexedEnd = changes.size();
        }

        /** Returns the slot of the key in {@code key[from, to)}, or the free slot in which it belongs. */
        private int slotOf(byte[] key, int from, int to) {
            byte[] bytes = changes.array();
            int mask = slots.length - 1;
            for (int slot = Keys.hash(key, from, to) & mask; ; slot = (slot + 1) & mask) {
                int at = slots[slot];
                if (at == NONE || Arrays.equals(bytes, Change.keyStart(at), Change.keyEnd(bytes, at), key, from, to)) {
                    return slot;
                }
            }
        }

        /** @param single whether to combine all changes into one run */
        List<SortedRun> runs(boolean single) {
            synchronized (runsLock) {
                byte[] bytes;
                int end;
                synchronized (Overlay.this) {
                    bytes = changes.array();
                    end = changes.size();
                }
                int start = runs.isEmpty() ? 0 : lastRun().end();
                if (start < end || (single && runs.size() > 1)) {
                    while (!runs.isEmpty()
                            && (single || start - lastRun().start() < RUN_RATIO * (long) (end - start))) {
                        start = runs.remove(runs.size() - 1).start();
                    }
                    runs.add(new SortedRun(bytes, start, end));
                }
                return List.copyOf(runs);
            }
        }

        private SortedRun lastRun() {
            return runs.get(runs.size() - 1);
        }
    }
}
