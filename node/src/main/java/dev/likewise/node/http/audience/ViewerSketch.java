package dev.likewise.node.http.audience;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Ids;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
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
     * @param imported whether the bytes came from a file. Such bytes are checked before the library sees them.
     */
    static Optional<ViewerSketch> of(Body body, boolean imported) {
        byte[] bytes = body.bytes();
        try {
            return imported && !Format.isSound(bytes)
                    ? Optional.empty()
                    : Optional.of(new ViewerSketch(HllSketch.heapify(bytes)));
        } catch (RuntimeException unreadable) {
            return Optional.empty();
        }
    }

    /** Reads what a node's {@link #toBytes} wrote. */
    static ViewerSketch fromBytes(byte[] bytes) {
        return new ViewerSketch(HllSketch.heapify(bytes));
    }

    byte[] toBytes() {
        return hll.toCompactByteArray();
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
        return Arrays.copyOfRange(bytes, Format.headerBytes(bytes), bytes.length);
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
        byte[] bytes = toBytes();
        return bytes.length > Body.BYTES_MAX ? Optional.empty() : Optional.of(Body.of(Body.UNRANKED, bytes));
    }

    /**
     * The library's compact format. The library believes a header, and writes to memory without checking bounds. So a
     * header that does not fit its slots can end the process.
     */
    private static final class Format {
        private static final int SLOTS = 1 << LOG_SLOTS;

        // Places in the header. The count of a set, and that of the large slots, is its last number.
        private static final int LOG_SLOTS_AT = 3;
        private static final int LOG_TABLE_AT = 4;
        private static final int FLAGS_AT = 5;
        /** In a list: its length. Else: the lowest slot. */
        private static final int SMALL_NUMBER_AT = 6;

        private static final int MODE_AT = 7;
        private static final int SUMS_AT = 16;
        private static final int LOWEST_COUNT_AT = 32;

        private static final int COMPACT = 8;
        private static final int OUT_OF_ORDER = 16;
        private static final int LIST_MAX = 7;
        private static final int SET_MAX = 1_536;

        /** A pair is a slot in the low bits, and its value above them. */
        private static final int VALUE_SHIFT = 26;

        /** Four bits with this value say that a pair has the slot's value. */
        private static final int LARGE = 15;

        static int headerBytes(byte[] bytes) {
            return (bytes[0] & 0x3f) * Integer.BYTES;
        }

        /** @throws IndexOutOfBoundsException if the bytes end too soon */
        static boolean isSound(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            int header = headerBytes(bytes);
            if (bytes[LOG_SLOTS_AT] != LOG_SLOTS
                    || Byte.toUnsignedInt(bytes[LOG_TABLE_AT]) > LOG_SLOTS
                    || (bytes[FLAGS_AT] & ~OUT_OF_ORDER) != COMPACT) {
                return false;
            }
            int count = header == 8 ? bytes[SMALL_NUMBER_AT] : in.getInt(header - Integer.BYTES);
            int pairsAt = header == 40 ? header + SLOTS / 2 : header;
            if (count < 0 || bytes.length != pairsAt + (long) count * Integer.BYTES) {
                return false;
            }
            int[] pairs = IntStream.range(0, count)
                    .map(i -> in.getInt(pairsAt + i * Integer.BYTES))
                    .filter(pair -> pair >>> VALUE_SHIFT > 0)
                    .distinct()
                    .toArray();
            return pairs.length == count
                    && switch (bytes[MODE_AT]) {
                        case 0 -> header == 8 && count <= LIST_MAX;
                        case 1 -> header == 12 && count > LIST_MAX && count <= SET_MAX;
                        case 2 -> header == 40 && fitsSlots(in, header, pairs);
                        default -> false;
                    };
        }

        /** Whether the pairs are exactly the large slots, and the header has the right count and sums. */
        private static boolean fitsSlots(ByteBuffer in, int header, int[] pairs) {
            int lowest = in.get(SMALL_NUMBER_AT);
            Map<Integer, Integer> large = new HashMap<>();
            Arrays.stream(pairs).forEach(pair -> large.put(pair & ((1 << VALUE_SHIFT) - 1), pair >>> VALUE_SHIFT));
            int largeSeen = 0;
            int lowestSeen = 0;
            double[] sums = new double[2];
            for (int slot = 0; slot < SLOTS; slot++) {
                int bits = (in.get(header + slot / 2) >> (slot % 2 * 4)) & LARGE;
                int value = bits == LARGE ? large.getOrDefault(slot, -1) : lowest + bits;
                if (lowest < 0 || value < lowest + bits || value >= Long.SIZE) {
                    return false;
                }
                largeSeen += bits == LARGE ? 1 : 0;
                lowestSeen += bits == 0 ? 1 : 0;
                sums[value / Integer.SIZE] += Math.scalb(1.0, -value);
            }
            return largeSeen == pairs.length
                    && lowestSeen > 0
                    && lowestSeen == in.getInt(LOWEST_COUNT_AT)
                    && sums[0] == in.getDouble(SUMS_AT)
                    && sums[1] == in.getDouble(SUMS_AT + Double.BYTES);
        }
    }
}
