package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.store.Keys.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/**
 * Maps replica IDs to the small numbers that represent them in this store. The numbers are local to the store and are
 * never compared. Thread-safe.
 *
 * <p>A number is assigned in memory. Every batch that uses it also writes the mapping until one such batch is known to
 * be written, so no row refers to an unknown number, wherever a crash truncates the WAL.
 */
final class ReplicaTable {
    private final Map<ReplicaId, Entry> byId = new ConcurrentHashMap<>();
    private volatile ReplicaId[] byNumber = new ReplicaId[1];

    /** One replica's number. */
    static final class Entry {
        private final ReplicaId id;
        private final int number;
        private volatile boolean written;

        private Entry(ReplicaId id, int number, boolean written) {
            this.id = id;
            this.number = number;
            this.written = written;
        }

        ReplicaId id() {
            return id;
        }

        int number() {
            return number;
        }
    }

    /** Reads the table of a store. */
    static ReplicaTable read(Database database) {
        ReplicaTable replicas = new ReplicaTable();
        database.scan(Family.META, Keys.REPLICAS, Keys.after(Keys.REPLICAS), false, (key, value) -> {
            replicas.load(key, value);
            return true;
        });
        return replicas;
    }

    /** Adds the entry in a row. */
    void load(byte[] key, byte[] value) {
        load(Keys.lastNumber(key), Family.META.decode(key, () -> ReplicaId.parseEntry(new ByteReader(value).text())));
    }

    /** Adds a stored entry. Call this before any number is assigned. */
    synchronized void load(int number, ReplicaId id) {
        if (number < 1 || byId.containsKey(id)) {
            throw new IllegalArgumentException("replica number " + number + " for " + id);
        }
        add(new Entry(id, number, true));
    }

    private void add(Entry entry) {
        ReplicaId[] grown = Arrays.copyOf(byNumber, Math.max(byNumber.length, entry.number + 1));
        grown[entry.number] = entry.id;
        byNumber = grown;
        byId.put(entry.id, entry);
    }

    /** Returns a replica's number, or 0 if it has none and therefore no rows. */
    int find(ReplicaId id) {
        Entry entry = byId.get(id);
        return entry == null ? 0 : entry.number;
    }

    private Entry findOrAdd(ReplicaId id) {
        Entry entry = byId.get(id);
        return entry != null ? entry : allocate(id);
    }

    private synchronized Entry allocate(ReplicaId id) {
        if (!byId.containsKey(id)) {
            add(new Entry(id, byNumber.length, false));
        }
        return byId.get(id);
    }

    /** The replica of a number; throws {@link IllegalArgumentException} if the number is unknown. */
    ReplicaId replica(int number) {
        ReplicaId[] known = byNumber;
        ReplicaId id = number > 0 && number < known.length ? known[number] : null;
        if (id == null) {
            throw new IllegalArgumentException("unknown replica number " + number);
        }
        return id;
    }

    /** Assigns the numbers for one batch. Not thread-safe. */
    final class ForBatch implements ToIntFunction<ReplicaId> {
        private final List<Entry> unwritten = new ArrayList<>();

        @Override
        public int applyAsInt(ReplicaId id) {
            Entry entry = findOrAdd(id);
            if (!entry.written && !unwritten.contains(entry)) {
                unwritten.add(entry);
            }
            return entry.number;
        }

        /** The entries that this batch must write. */
        List<Entry> unwritten() {
            return unwritten;
        }

        /** Call this after the batch was written. */
        void written() {
            unwritten.forEach(entry -> entry.written = true);
        }
    }
}
