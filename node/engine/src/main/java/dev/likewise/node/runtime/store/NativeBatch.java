package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.node.runtime.store.Keys.Family;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.ToIntFunction;

/**
 * Builds a write batch in RocksDB's native format, so that a batch needs one JNI call instead of one per row. The
 * 12-byte header consists of 8 zero bytes and the row count, little-endian. Each row consists of a tag, the column
 * family ID, the key and the value; IDs and lengths are varints. Not thread-safe.
 *
 * <p>A malformed batch makes every later write fail until the store is reopened, so a test compares the bytes with
 * those of {@code WriteBatch}. Source: {@code db/write_batch.cc} and {@code db/dbformat.h} in RocksDB.
 */
final class NativeBatch {

    private static final int HEADER_BYTES = 12;
    private static final int COUNT_AT = 8;
    private static final int DELETE_TAG = 4;
    private static final int PUT_TAG = 5;
    private static final int DELETE_RANGE_TAG = 14;

    private final ToIntFunction<Family> familyIds;
    private final ByteWriter out;
    private int rows;

    /**
     * @param familyIds the IDs that RocksDB assigned to the column families
     * @param capacity the initial buffer size in bytes
     */
    NativeBatch(ToIntFunction<Family> familyIds, int capacity) {
        this.familyIds = familyIds;
        this.out = new ByteWriter(HEADER_BYTES + capacity).u64(0).u32(0);
    }

    /** Adds the {@link Change} at this offset. */
    void add(byte[] bytes, int at) {
        int operation = Change.operation(bytes, at);
        out.u8(operation == Change.PUT ? PUT_TAG : operation == Change.DELETE ? DELETE_TAG : DELETE_RANGE_TAG)
                .varint(familyIds.applyAsInt(Change.family(bytes, at)));
        int keyEnd = Change.keyEnd(bytes, at);
        slice(bytes, Change.keyStart(at), keyEnd);
        if (operation != Change.DELETE) {
            slice(bytes, keyEnd, Change.end(bytes, at));
        }
        rows++;
    }

    /** Adds all changes of a batch. */
    void add(Batch batch) {
        byte[] bytes = batch.changes().array();
        for (int at = 0; at < batch.changes().size(); at = Change.end(bytes, at)) {
            add(bytes, at);
        }
    }

    private void slice(byte[] bytes, int from, int to) {
        out.varint(to - from).raw(bytes, from, to - from);
    }

    /** Returns the batch built so far. */
    byte[] toBytes() {
        ByteBuffer.wrap(out.array()).order(ByteOrder.LITTLE_ENDIAN).putInt(COUNT_AT, rows);
        return out.toBytes();
    }
}
