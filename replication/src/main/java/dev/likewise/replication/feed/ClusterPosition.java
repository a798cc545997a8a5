package dev.likewise.replication.feed;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.StoredRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * How much of all origins' logs a consumer has seen. A record has the same number at every node, so every node can go on
 * from this position. Origins appear as the hashes of their ids, to keep a cursor short. Immutable.
 *
 * @param open the place in the log of each shard, for each origin; a missing origin is at its start
 * @param closed the origins that were retired before the consumer's export. Their logs are not read.
 * @param closedDigest a digest of the ends of the closed logs, at the node of the export
 */
public record ClusterPosition(SortedMap<Long, List<Mark>> open, SortedSet<Long> closed, long closedDigest) {
    /** Before the first record of the cluster. */
    public static final ClusterPosition START = new ClusterPosition(new TreeMap<>(), new TreeSet<>(), 0);

    /** The longest number of a record, in groups of seven bits. */
    private static final int NUMBER_BYTES_MAX = 9;

    private static final int SEVEN_BITS = 0x7f;
    private static final int MORE = 0x80;

    /**
     * The last record that is seen of one log.
     *
     * @param chain 16 bits of its chain. After an older disk is put back, another record gets the same number.
     */
    public record Mark(long seq, char chain) {
        static final Mark NONE = new Mark(0, (char) 0);

        static Mark of(LogPosition position) {
            return new Mark(position.seq(), (char) position.chain());
        }
    }

    public ClusterPosition {
        open = Collections.unmodifiableSortedMap(new TreeMap<>(open));
        closed = Collections.unmodifiableSortedSet(new TreeSet<>(closed));
    }

    static long hash(ReplicaId origin) {
        return SubjectHash.of(origin.toString());
    }

    /** The place in one log. In a closed log it is after all records. */
    public Mark mark(ReplicaId origin, int shard) {
        long hash = hash(origin);
        if (closed.contains(hash)) {
            return new Mark(Long.MAX_VALUE, (char) 0);
        }
        return open.containsKey(hash) ? open.get(hash).get(shard) : Mark.NONE;
    }

    /** This position, moved to the end of a record. */
    ClusterPosition after(StoredRecord record, int shard, int shards) {
        long origin = hash(record.origin());
        List<Mark> marks = new ArrayList<>(open.getOrDefault(origin, Collections.nCopies(shards, Mark.NONE)));
        marks.set(shard, Mark.of(record.position()));
        SortedMap<Long, List<Mark>> moved = new TreeMap<>(open);
        moved.put(origin, Collections.unmodifiableList(marks));
        return new ClusterPosition(moved, closed, closedDigest);
    }

    /** The earlier of two positions in each open log. */
    public ClusterPosition notAfter(ClusterPosition end) {
        SortedMap<Long, List<Mark>> earlier = new TreeMap<>(open);
        earlier.keySet().removeIf(origin -> !end.open.containsKey(origin) && !end.closed.contains(origin));
        earlier.replaceAll((origin, marks) -> {
            List<Mark> ends = end.open.getOrDefault(origin, marks);
            return IntStream.range(0, marks.size())
                    .mapToObj(shard -> (ends.get(shard).seq() < marks.get(shard).seq() ? ends : marks).get(shard))
                    .toList();
        });
        return new ClusterPosition(earlier, closed, closedDigest);
    }

    /** Whether this position has seen records that the node with this end lacks. */
    public boolean isAheadOf(ClusterPosition end) {
        return !notAfter(end).equals(this);
    }

    /** Whether this position has a place in the logs of an origin. */
    public boolean isOpen(ReplicaId origin) {
        return open.containsKey(hash(origin));
    }

    boolean hasClosedLogsOf(ClusterPosition end) {
        return closed.equals(end.closed) && closedDigest == end.closedDigest;
    }

    /** Encodes the position for {@link #readFrom}: about five bytes for each open log, and eight for each origin. */
    public byte[] toBytes() {
        int marks = open.values().stream().mapToInt(List::size).sum();
        ByteBuffer out = ByteBuffer.allocate(2 * Character.BYTES
                + Long.BYTES * (1 + open.size() + closed.size())
                + marks * (NUMBER_BYTES_MAX + Character.BYTES));
        out.putChar((char) open.size());
        open.forEach((origin, ofOrigin) -> {
            out.putLong(origin);
            ofOrigin.forEach(mark -> writeVarint(out, mark.seq()).putChar(mark.chain()));
        });
        out.putChar((char) closed.size());
        closed.forEach(out::putLong);
        return Arrays.copyOf(out.putLong(closedDigest).array(), out.position());
    }

    /**
     * Reads what {@link #toBytes} wrote, and leaves the rest of the buffer unread.
     *
     * @throws IllegalArgumentException if the bytes are no position of a cluster with this number of shards
     */
    public static ClusterPosition readFrom(ByteBuffer in, int shards) {
        try {
            SortedMap<Long, List<Mark>> open = new TreeMap<>();
            for (int left = in.getChar(); left > 0; left--) {
                long origin = in.getLong();
                List<Mark> marks = new ArrayList<>();
                while (marks.size() < shards) {
                    marks.add(new Mark(readVarint(in), in.getChar()));
                }
                open.put(origin, List.copyOf(marks));
            }
            SortedSet<Long> closed = new TreeSet<>();
            for (int left = in.getChar(); left > 0; left--) {
                closed.add(in.getLong());
            }
            return new ClusterPosition(open, closed, in.getLong());
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a position that ends too soon", e);
        }
    }

    private static ByteBuffer writeVarint(ByteBuffer out, long value) {
        long rest = value;
        for (; rest > SEVEN_BITS; rest >>>= 7) {
            out.put((byte) ((rest & SEVEN_BITS) | MORE));
        }
        return out.put((byte) rest);
    }

    private static long readVarint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte part = in.get();
            value |= (long) (part & SEVEN_BITS) << shift;
            if (part >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number that does not end");
    }
}
