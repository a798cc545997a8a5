package dev.likewise.node.store;

import dev.likewise.node.store.Keys.Family;
import java.util.function.ToIntFunction;

/**
 * Builds a write batch in RocksDB's own format, so that it crosses into native code once and not for each row. The
 * header has 12 bytes: 8 zero bytes and the number of rows, little-endian. Each row has a tag, the family's number, the
 * key and the value; numbers and lengths are varints. For one thread.
 *
 * <p>A malformed batch makes every later write fail until the store is opened again. So a test compares the bytes with
 * those of {@code WriteBatch}. Source: {@code db/write_batch.cc} and {@code db/dbformat.h} in RocksDB.
 */
final class BatchWriter {
    private static final int HEADER_BYTES = 12;
    private static final int COUNT_AT = 8;
    private static final int DELETE = 4;
    private static final int PUT = 5;
    private static final int DELETE_RANGE = 14;

    private final ToIntFunction<Family> familyNumbers;
    private final ByteWriter out;
    private final ByteWriter key = new ByteWriter(Keys.CAPACITY);
    private final ByteWriter value = new ByteWriter(Keys.CAPACITY);
    private int rows;

    /**
     * @param familyNumbers the numbers RocksDB gave the families
     * @param capacity how many bytes fit before it grows
     */
    BatchWriter(ToIntFunction<Family> familyNumbers, int capacity) {
        this.familyNumbers = familyNumbers;
        this.out = new ByteWriter(Math.max(capacity, HEADER_BYTES)).u64(0).u32(0);
    }

    /** The buffer to write the next row's key to; empty. */
    ByteWriter key() {
        return key.clear();
    }

    /** The buffer to write the next row's value to; empty. */
    ByteWriter value() {
        return value.clear();
    }

    /** Adds a row with the key in {@link #key} and the value in {@link #value}. */
    void put(Family family) {
        put(family, value);
    }

    /** Adds a row with the key in {@link #key} and the value in another buffer. */
    void put(Family family, ByteWriter bytes) {
        row(PUT, family);
        out.varint(bytes.size()).raw(bytes);
    }

    /** Adds a row with the key in {@link #key} and the given value. */
    void put(Family family, byte[] bytes) {
        row(PUT, family);
        out.varint(bytes.length).raw(bytes);
    }

    /** Adds a row of {@code meta} with a fixed key. */
    void putMeta(byte[] name, byte[] bytes) {
        key().raw(name);
        put(Family.META, bytes);
    }

    /** Deletes the row with the key in {@link #key}. */
    void delete(Family family) {
        row(DELETE, family);
    }

    /** Deletes the rows from the key in {@link #key}, inclusive, to the key in {@link #value}, exclusive. */
    void deleteRange(Family family) {
        row(DELETE_RANGE, family);
        out.varint(value.size()).raw(value);
    }

    private void row(int tag, Family family) {
        out.u8(tag).varint(familyNumbers.applyAsInt(family)).varint(key.size()).raw(key);
        rows++;
    }

    /** The batch so far. */
    byte[] toBytes() {
        out.patchLittleEndian32(COUNT_AT, rows);
        return out.toBytes();
    }
}
