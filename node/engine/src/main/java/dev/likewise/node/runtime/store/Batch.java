package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.node.runtime.store.Keys.Family;

/**
 * Changes to rows that are written atomically, as a sequence of encoded {@link Change}s. Of two changes to the same
 * row, the later one wins. Not thread-safe.
 */
final class Batch {

    private static final byte[] NO_VALUE = {};

    private final ByteWriter changes;
    private final ByteWriter key = Keys.buffer();
    private final ByteWriter value = Keys.buffer();
    private int size;

    Batch() {
        this(Keys.CAPACITY);
    }

    /** @param capacity the initial buffer size in bytes */
    Batch(int capacity) {
        this.changes = new ByteWriter(capacity);
    }

    /** Clears and returns the buffer for the next change's key. */
    ByteWriter key() {
        return key.clear();
    }

    /** Clears and returns the buffer for the next change's value. */
    ByteWriter value() {
        return value.clear();
    }

    /** Writes the row with the key in {@link #key} and the value in {@link #value}. */
    void put(Family family) {
        add(Change.PUT, family, value.array(), value.size());
    }

    /** Writes the row with the key in {@link #key} and the given value. */
    void put(Family family, byte[] bytes) {
        add(Change.PUT, family, bytes, bytes.length);
    }

    /** Writes a row of {@code meta} with a fixed key. */
    Batch putMeta(byte[] name, byte[] bytes) {
        key().raw(name);
        put(Family.META, bytes);
        return this;
    }

    /** Deletes the row with the key in {@link #key}. */
    void delete(Family family) {
        add(Change.DELETE, family, NO_VALUE, 0);
    }

    /** Deletes the rows from the key in {@link #key}, inclusive, to the key in {@link #value}, exclusive. */
    void deleteRange(Family family) {
        add(Change.DELETE_RANGE, family, value.array(), value.size());
    }

    private void add(int operation, Family family, byte[] bytes, int length) {
        Change.write(changes, operation, family, key, bytes, length);
        size++;
    }

    /** Returns the number of changes. */
    int size() {
        return size;
    }

    /** Returns the encoded changes. */
    ByteWriter changes() {
        return changes;
    }
}
