package dev.likewise.node.runtime.store;

import dev.likewise.node.runtime.store.RowCursor.Range;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * The net effect of consecutive changes to one column family: some range deletions, followed by at most one put or
 * delete per key, in key order. Immutable.
 */
final class SortedRun {

    // A sort entry consists of four bytes of a key, how many of them exist, and the position of its change.
    private static final int DIGIT_BYTES = 4;
    private static final int POSITION_BITS = 28;
    private static final int LENGTH_BITS = 3;
    private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;
    private static final long LENGTH_MASK = (1L << LENGTH_BITS) - 1;

    private final byte[] bytes;
    private final int start;
    private final int end;
    private final int[] rangeDeletions;
    private final int[] rows;

    /**
     * Sorts the changes in {@code bytes[start, end)}, which must not be modified afterward.
     *
     * @param end less than 256 MiB
     */
    SortedRun(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.start = start;
        this.end = end;
        this.rangeDeletions = offsets(true);
        long[] entries = Arrays.stream(offsets(false)).asLongStream().toArray();
        sort(entries, 0, entries.length, 0);
        this.rows = Arrays.stream(entries)
                .filter(entry -> entry >= 0)
                .mapToInt(SortedRun::offset)
                .filter(at -> !isDeletedLater(at))
                .toArray();
    }

    private int[] offsets(boolean ofRangeDeletions) {
        int[] offsets = new int[16];
        int count = 0;
        for (int at = start; at < end; at = Change.end(bytes, at)) {
            if ((Change.operation(bytes, at) == Change.DELETE_RANGE) == ofRangeDeletions) {
                if (count == offsets.length) {
                    offsets = Arrays.copyOf(offsets, 2 * count);
                }
                offsets[count++] = at;
            }
        }
        return Arrays.copyOf(offsets, count);
    }

    /**
     * Sorts entries whose keys agree in the first {@code depth} bytes, and replaces superseded ones with -1. This is a
     * most-significant-digit sort, which compares only primitives and reads each byte of a key at most once.
     */
    private void sort(long[] entries, int from, int to, int depth) {
        for (int i = from; i < to; i++) {
            int at = offset(entries[i]);
            entries[i] = (digit(at, depth) << POSITION_BITS) | at;
        }
        Arrays.sort(entries, from, to);
        for (int first = from, next; first < to; first = next) {
            long digit = entries[first] >>> POSITION_BITS;
            next = first + 1;
            while (next < to && (entries[next] >>> POSITION_BITS) == digit) {
                next++;
            }
            if ((digit & LENGTH_MASK) < DIGIT_BYTES) {
                // These keys are equal, and the last change wins.
                Arrays.fill(entries, first, next - 1, -1);
            } else if (next - first > 1) {
                sort(entries, first, next, depth + DIGIT_BYTES);
            }
        }
    }

    private long digit(int at, int depth) {
        int first = Change.keyStart(at) + depth;
        int length = Math.min(DIGIT_BYTES, Change.keyEnd(bytes, at) - first);
        long digit = 0;
        for (int i = 0; i < DIGIT_BYTES; i++) {
            digit = (digit << Byte.SIZE) | (i < length ? bytes[first + i] & 0xff : 0);
        }
        return (digit << LENGTH_BITS) | length;
    }

    private static int offset(long entry) {
        return (int) (entry & POSITION_MASK);
    }

    private boolean isDeletedLater(int at) {
        for (int deletion : rangeDeletions) {
            if (deletion > at && Change.covers(bytes, deletion, bytes, Change.keyStart(at), Change.keyEnd(bytes, at))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the offset of the first change. */
    int start() {
        return start;
    }

    /** Returns the offset after the last change. */
    int end() {
        return end;
    }

    /** Adds the net changes to a batch for RocksDB. */
    void addTo(NativeBatch batch) {
        IntConsumer add = at -> batch.add(bytes, at);
        Arrays.stream(rangeDeletions).forEach(add);
        Arrays.stream(rows).forEach(add);
    }

    /** Returns the encoded size of the puts and deletes in a range. */
    long bytesIn(Range range) {
        long sum = 0;
        for (int i = indexOf(range.from()), last = indexOf(range.to()); i < last; i++) {
            sum += Change.end(bytes, rows[i]) - rows[i];
        }
        return sum;
    }

    /** Returns the index of the first row at or after a key. */
    private int indexOf(byte[] key) {
        int low = 0;
        int high = rows.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Change.compareKey(bytes, rows[middle], key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns a cursor that shows older rows with this run applied to them. */
    RowCursor over(RowCursor older, Range range) {
        int first = indexOf(range.from());
        int last = indexOf(range.to());
        return first >= last && rangeDeletions.length == 0 ? older : new Merge(older, range.descending(), first, last);
    }

    /** Merges the rows from {@code first}, inclusive, to {@code last}, exclusive, with older rows. */
    private final class Merge implements RowCursor {

        private final RowCursor older;
        private final boolean descending;
        private final int step;
        private final int first;
        private final int last;
        private int index;
        /** The current key if the current row is from this run, and otherwise null. */
        private byte[] ownKey;

        Merge(RowCursor older, boolean descending, int first, int last) {
            this.older = older;
            this.descending = descending;
            this.step = descending ? -1 : 1;
            this.first = first;
            this.last = last;
        }

        @Override
        public void seek(byte[] key) {
            index = descending ? indexOf(key) - 1 : indexOf(key);
            older.seek(key);
            settle();
        }

        @Override
        public void next() {
            if (ownKey != null) {
                index += step;
            } else {
                older.next();
            }
            settle();
        }

        /** Skips replaced and deleted rows, and decides which of the two sources has the current row. */
        private void settle() {
            ownKey = null;
            for (skipDeletedRanges(); index >= first && index < last; index += step) {
                int at = rows[index];
                int order = older.key() == null ? -1 : step * Change.compareKey(bytes, at, older.key());
                if (order > 0) {
                    return;
                }
                if (order == 0) {
                    older.next();
                    skipDeletedRanges();
                }
                if (Change.operation(bytes, at) == Change.PUT) {
                    ownKey = Change.key(bytes, at);
                    return;
                }
            }
        }

        private void skipDeletedRanges() {
            int i = 0;
            while (i < rangeDeletions.length && older.key() != null) {
                int at = rangeDeletions[i++];
                if (Change.covers(bytes, at, older.key(), 0, older.key().length)) {
                    older.seek(descending ? Change.key(bytes, at) : Change.value(bytes, at));
                    i = 0;
                }
            }
        }

        @Override
        public byte[] key() {
            return ownKey != null ? ownKey : older.key();
        }

        @Override
        public byte[] value() {
            return ownKey != null ? Change.value(bytes, rows[index]) : older.value();
        }
    }
}
