package dev.likewise.node.http.audience;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Ids;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.datasketches.hll.HllSketch;
import org.apache.datasketches.hll.TgtHllType;
import org.apache.datasketches.hll.Union;

/**
 * A set of viewers that can only be counted and united: a HyperLogLog of Apache DataSketches. It holds some bits of
 * the hashes of ids, and no id. Not thread-safe.
 *
 * <p>Source: Flajolet, Fusy, Gandouet, Meunier, "HyperLogLog: the analysis of a near-optimal cardinality estimation
 * algorithm", 2007.
 */
final class ViewerSketch {
    /** 16,384 slots of 4 bits are 8 KiB. The standard error is 1.04 / √16,384 = 0.81 %. Stored sketches depend on it. */
    private static final int LOG_SLOTS = 14;

    // The header of the library's format: the bits of its first byte that tell its length, and two of its places.
    private static final int HEADER_INTS_MASK = 0x3f;
    private static final int LOG_SLOTS_AT = 3;
    private static final int LOG_TABLE_AT = 4;

    private final HllSketch hll;

    /** No viewers. */
    ViewerSketch() {
        this(new HllSketch(LOG_SLOTS, TgtHllType.HLL_4));
    }

    private ViewerSketch(HllSketch hll) {
        this.hll = hll;
    }

    /**
     * The sketch in a register; empty if the bytes are none of ours.
     *
     * @param imported whether the bytes came from a file. They may be damaged, so all slots are read and summed again.
     */
    static Optional<ViewerSketch> of(Body body, boolean imported) {
        try {
            byte[] bytes = body.bytes();
            if (!hasSoundSizes(bytes)) {
                return Optional.empty();
            }
            ViewerSketch sketch = new ViewerSketch(HllSketch.heapify(bytes));
            return Optional.of(imported ? union(List.of(sketch, sketch)) : sketch);
        } catch (RuntimeException | AssertionError unreadable) {
            // The library checks some bounds by assertions.
            return Optional.empty();
        }
    }

    /** The library takes as much memory as the header asks for. A header of more than 8 bytes ends with a count. */
    private static boolean hasSoundSizes(byte[] bytes) {
        int header = headerBytes(bytes);
        int count = header <= Long.BYTES
                ? 0
                : ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt(header - Integer.BYTES);
        return bytes[LOG_SLOTS_AT] == LOG_SLOTS
                && Byte.toUnsignedInt(bytes[LOG_TABLE_AT]) <= LOG_SLOTS
                && Integer.compareUnsigned(count, bytes.length) <= 0;
    }

    private static int headerBytes(byte[] bytes) {
        return (bytes[0] & HEADER_INTS_MASK) * Integer.BYTES;
    }

    /** All viewers of these sketches. */
    static ViewerSketch union(Collection<ViewerSketch> sketches) {
        if (sketches.size() == 1) {
            return sketches.iterator().next();
        }
        Union union = new Union(LOG_SLOTS);
        sketches.forEach(sketch -> union.update(sketch.hll));
        return new ViewerSketch(union.getResult(TgtHllType.HLL_4));
    }

    /** The post is part of the hash, so nobody can tell from two sketches that one person saw both posts. */
    void add(String post, String viewer) {
        hll.update(Ids.utf8(post + '\0' + viewer));
    }

    /** Whether a union with the other sketch would change nothing. */
    boolean covers(ViewerSketch other) {
        Union union = new Union(LOG_SLOTS);
        union.update(hll);
        byte[] before = slots(union);
        union.update(other.hll);
        return Arrays.equals(before, slots(union));
    }

    /** Leaves out the header, which tells how the sketch was made. */
    private static byte[] slots(Union union) {
        byte[] bytes = union.toCompactByteArray();
        return Arrays.copyOfRange(bytes, headerBytes(bytes), bytes.length);
    }

    /**
     * The number of viewers. It depends only on the set. The library's usual estimate (HIP) also depends on the order
     * of the views and of the unions, so the number would jump when a node unites the same viewers in another way.
     */
    long estimate() {
        return Math.round(hll.getCompositeEstimate());
    }

    /** About how much memory the slots take now. */
    int bytes() {
        return hll.getUpdatableSerializationBytes();
    }

    /** The body for a register; empty if it is too large. Only ids that were chosen for their hashes can do that. */
    Optional<Body> body() {
        byte[] bytes = hll.toCompactByteArray();
        return bytes.length > Body.BYTES_MAX ? Optional.empty() : Optional.of(Body.of(Body.UNRANKED, bytes));
    }
}
