package dev.likewise.node.feature.viewers;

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
 * A set of viewers that supports only cardinality estimates and unions, implemented as an Apache DataSketches
 * HyperLogLog. It stores a few bits of each id's hash, never the id. Not thread-safe.
 *
 * <p>Source: Flajolet, Fusy, Gandouet, Meunier, "HyperLogLog: the analysis of a near-optimal cardinality estimation
 * algorithm", 2007.
 */
final class ViewerSketch {
    /**
     * 16,384 slots of 4 bits take 8 KiB, for a standard error of 1.04 / √16,384 = 0.81 %. Part of the storage format.
     */
    private static final int LOG_SLOTS = 14;

    private final HllSketch hll;

    /** Creates an empty sketch. */
    ViewerSketch() {
        this(new HllSketch(LOG_SLOTS, TgtHllType.HLL_4));
    }

    private ViewerSketch(HllSketch hll) {
        this.hll = hll;
    }

    /**
     * Decodes the sketch in a register, or returns empty if the bytes are not a valid sketch.
     *
     * @param imported whether the bytes came from an import, in which case they are validated before the library reads
     *     them
     */
    static Optional<ViewerSketch> of(Body body, boolean imported) {
        byte[] bytes = body.bytes();
        try {
            return imported && !Format.isValid(bytes)
                    ? Optional.empty()
                    : Optional.of(new ViewerSketch(HllSketch.heapify(bytes)));
        } catch (RuntimeException unreadable) {
            return Optional.empty();
        }
    }

    /** Decodes the output of a node's {@link #toBytes}. */
    static ViewerSketch fromBytes(byte[] bytes) {
        return new ViewerSketch(HllSketch.heapify(bytes));
    }

    byte[] toBytes() {
        return hll.toCompactByteArray();
    }

    /** Returns the union of these sketches. */
    static ViewerSketch union(Collection<ViewerSketch> sketches) {
        if (sketches.size() == 1) {
            return sketches.iterator().next();
        }
        Union union = new Union(LOG_SLOTS);
        sketches.forEach(sketch -> union.update(sketch.hll));
        return new ViewerSketch(union.getResult(TgtHllType.HLL_4));
    }

    /** Hashes the post along with the viewer, so that two sketches do not reveal that one person saw both posts. */
    void add(String post, String viewer) {
        hll.update(Ids.utf8(post + '\0' + viewer));
    }

    /** Returns whether a union with the other sketch would change nothing. */
    boolean covers(ViewerSketch other) {
        Union union = new Union(LOG_SLOTS);
        union.update(hll);
        byte[] before = slots(union);
        union.update(other.hll);
        return Arrays.equals(before, slots(union));
    }

    /** Omits the header, which depends on how the sketch was built. */
    private static byte[] slots(Union union) {
        byte[] bytes = union.toCompactByteArray();
        return Arrays.copyOfRange(bytes, Format.headerBytes(bytes), bytes.length);
    }

    /**
     * Returns the estimated number of viewers, which depends only on the set and never falls when the set grows.
     *
     * <p>No estimator of the library has both properties: HIP depends on the order of updates and unions, and the
     * composite one can fall where it switches formulas. This is the single formula of Ertl, "New cardinality estimation
     * algorithms for HyperLogLog sketches", 2017, without its correction for saturated slots, which are out of reach.
     */
    long estimate() {
        if (hll.getCompactSerializationBytes() < Format.SLOTS / 2) {
            // The sketch is still a set of hashes, whose size is nearly exact.
            return Math.round(hll.getCompositeEstimate());
        }
        ByteBuffer header = ByteBuffer.wrap(toBytes()).order(ByteOrder.LITTLE_ENDIAN);
        double slots = Format.SLOTS;
        int empty = header.get(Format.LENGTH_OR_MIN_AT) == 0 ? header.getInt(Format.LOWEST_COUNT_AT) : 0;
        // The sum of 2^-value over all slots, followed by the series that corrects it for the empty ones.
        double sum = header.getDouble(Format.SUMS_AT) + header.getDouble(Format.SUMS_AT + Double.BYTES);
        double power = empty / slots;
        for (int k = 0; k < Integer.SIZE; k++) {
            power *= power;
            sum += slots * Math.scalb(power, k);
        }
        // A sketch has slots only after it has outgrown the set.
        return Math.max(Format.SET_MAX + 1, Math.round(slots * slots / (2 * Math.log(2) * sum)));
    }

    /** Returns the approximate memory that the slots currently use. */
    int bytes() {
        return hll.getUpdatableSerializationBytes();
    }

    /** Returns the register body, or empty if it is too large, which only ids crafted for their hashes can cause. */
    Optional<Body> body() {
        byte[] bytes = toBytes();
        return bytes.length > Body.BYTES_MAX ? Optional.empty() : Optional.of(Body.of(Body.UNRANKED, bytes));
    }

    /**
     * Validates the library's compact format. The library trusts the header and writes to memory without bounds checks,
     * so a header that is inconsistent with its slots can crash the process.
     */
    private static final class Format {
        private static final int SLOTS = 1 << LOG_SLOTS;

        // Header offsets. The header's last integer is the size of a set, or the number of overflow slots.
        private static final int LOG_SLOTS_AT = 3;
        private static final int LOG_TABLE_AT = 4;
        private static final int FLAGS_AT = 5;
        /** The length in list mode, and otherwise the minimum slot value. */
        private static final int LENGTH_OR_MIN_AT = 6;

        private static final int MODE_AT = 7;
        private static final int SUMS_AT = 16;
        private static final int LOWEST_COUNT_AT = 32;

        private static final int COMPACT = 8;
        private static final int OUT_OF_ORDER = 16;
        private static final int LIST_MAX = 7;
        private static final int SET_MAX = 1_536;

        /** A pair has a slot index in the low bits and its value above them. */
        private static final int VALUE_SHIFT = 26;

        /** A 4-bit slot with this value has overflowed, and its real value is in a pair. */
        private static final int OVERFLOW = 15;

        static int headerBytes(byte[] bytes) {
            return (bytes[0] & 0x3f) * Integer.BYTES;
        }

        /**
         * @throws IndexOutOfBoundsException if the bytes are truncated
         */
        static boolean isValid(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            int header = headerBytes(bytes);
            if (bytes[LOG_SLOTS_AT] != LOG_SLOTS
                    || Byte.toUnsignedInt(bytes[LOG_TABLE_AT]) > LOG_SLOTS
                    || (bytes[FLAGS_AT] & ~OUT_OF_ORDER) != COMPACT) {
                return false;
            }
            int count = header == 8 ? bytes[LENGTH_OR_MIN_AT] : in.getInt(header - Integer.BYTES);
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
                        case 2 -> header == 40 && matchesSlots(in, header, pairs);
                        default -> false;
                    };
        }

        /** Returns whether the pairs match the overflow slots exactly, and the header's count and sums are correct. */
        private static boolean matchesSlots(ByteBuffer in, int header, int[] pairs) {
            int lowest = in.get(LENGTH_OR_MIN_AT);
            Map<Integer, Integer> overflows = new HashMap<>();
            Arrays.stream(pairs).forEach(pair -> overflows.put(pair & ((1 << VALUE_SHIFT) - 1), pair >>> VALUE_SHIFT));
            int overflowsSeen = 0;
            int lowestSeen = 0;
            double[] sums = new double[2];
            for (int slot = 0; slot < SLOTS; slot++) {
                int bits = (in.get(header + slot / 2) >> (slot % 2 * 4)) & OVERFLOW;
                int value = bits == OVERFLOW ? overflows.getOrDefault(slot, -1) : lowest + bits;
                if (lowest < 0 || value < lowest + bits || value >= Long.SIZE) {
                    return false;
                }
                overflowsSeen += bits == OVERFLOW ? 1 : 0;
                lowestSeen += bits == 0 ? 1 : 0;
                sums[value / Integer.SIZE] += Math.scalb(1.0, -value);
            }
            return overflowsSeen == pairs.length
                    && lowestSeen > 0
                    && lowestSeen == in.getInt(LOWEST_COUNT_AT)
                    && sums[0] == in.getDouble(SUMS_AT)
                    && sums[1] == in.getDouble(SUMS_AT + Double.BYTES);
        }
    }
}
