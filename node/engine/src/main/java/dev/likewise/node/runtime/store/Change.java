package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.node.runtime.store.Keys.Family;
import java.util.Arrays;

/**
 * The encoding of one change to a row, which is the same in a {@link Batch}, the {@link WriteAheadLog} and an
 * {@link Overlay}:
 *
 * <pre>
 * family and operation (1 byte) | key length (2 bytes) | value length (3 bytes) | key | value
 * </pre>
 *
 * <p>A change is addressed by an array and an offset {@code at}, so that pending changes need no objects.
 */
final class Change {

    static final int PUT = 0;
    static final int DELETE = 1;
    /** The key is the first deleted key, and the value is the end of the range, exclusive. */
    static final int DELETE_RANGE = 2;

    private static final int OPERATION_BITS = 2;
    private static final int HEADER_BYTES = 6;
    private static final int KEY_BYTES_MAX = (1 << 16) - 1;
    private static final int VALUE_BYTES_MAX = (1 << 24) - 1;

    private Change() {}

    static void write(ByteWriter out, int operation, Family family, ByteWriter key, byte[] value, int valueLength) {
        if (key.size() > KEY_BYTES_MAX || valueLength > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a row of " + family.label() + " is too large: " + key.size() + " + " + valueLength + " bytes");
        }
        out.u8((family.code() << OPERATION_BITS) | operation)
                .u16(key.size())
                .u8(valueLength >>> 16)
                .u16(valueLength)
                .raw(key)
                .raw(value, 0, valueLength);
    }

    static Family family(byte[] bytes, int at) {
        return Family.of((bytes[at] & 0xff) >>> OPERATION_BITS);
    }

    static int operation(byte[] bytes, int at) {
        return bytes[at] & ((1 << OPERATION_BITS) - 1);
    }

    static int keyStart(int at) {
        return at + HEADER_BYTES;
    }

    /** Returns the offset after the key, at which the value starts. */
    static int keyEnd(byte[] bytes, int at) {
        return keyStart(at) + u16(bytes, at + 1);
    }

    /** Returns the offset after the value, at which the next change starts. */
    static int end(byte[] bytes, int at) {
        return keyEnd(bytes, at) + (((bytes[at + 3] & 0xff) << 16) | u16(bytes, at + 4));
    }

    private static int u16(byte[] bytes, int at) {
        return ((bytes[at] & 0xff) << 8) | (bytes[at + 1] & 0xff);
    }

    static byte[] key(byte[] bytes, int at) {
        return Arrays.copyOfRange(bytes, keyStart(at), keyEnd(bytes, at));
    }

    static byte[] value(byte[] bytes, int at) {
        return Arrays.copyOfRange(bytes, keyEnd(bytes, at), end(bytes, at));
    }

    /** Compares the key of a change with another key, in RocksDB's order. */
    static int compareKey(byte[] bytes, int at, byte[] other) {
        return Arrays.compareUnsigned(bytes, keyStart(at), keyEnd(bytes, at), other, 0, other.length);
    }

    /** Returns whether the range deletion at this offset covers the key in {@code key[from, to)}. */
    static boolean covers(byte[] bytes, int at, byte[] key, int from, int to) {
        int keyEnd = keyEnd(bytes, at);
        return Arrays.compareUnsigned(bytes, keyStart(at), keyEnd, key, from, to) <= 0
                && Arrays.compareUnsigned(bytes, keyEnd, end(bytes, at), key, from, to) > 0;
    }
}
