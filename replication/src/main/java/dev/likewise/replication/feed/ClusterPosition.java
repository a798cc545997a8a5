package dev.likewise.replication.feed;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.StoredRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeUInt32NoTag(open.size());
            for (Map.Entry<Long, List<Mark>> origin : open.entrySet()) {
                out.writeFixed64NoTag(origin.getKey());
                for (Mark mark : origin.getValue()) {
                    out.writeUInt64NoTag(mark.seq());
                    out.writeUInt32NoTag(mark.chain());
                }
            }
            out.writeUInt32NoTag(closed.size());
            for (long origin : closed) {
                out.writeFixed64NoTag(origin);
            }
            out.writeFixed64NoTag(closedDigest);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Reads what {@link #toBytes} wrote, and leaves the rest of the buffer unread.
     *
     * @throws IllegalArgumentException if the bytes are not a position of a cluster with this number of shards
     */
    public static ClusterPosition readFrom(ByteBuffer bytes, int shards) {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        try {
            SortedMap<Long, List<Mark>> open = new TreeMap<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                long origin = in.readFixed64();
                List<Mark> marks = new ArrayList<>();
                while (marks.size() < shards) {
                    marks.add(readMark(in));
                }
                open.put(origin, List.copyOf(marks));
            }
            SortedSet<Long> closed = new TreeSet<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                closed.add(in.readFixed64());
            }
            ClusterPosition position = new ClusterPosition(open, closed, in.readFixed64());
            bytes.position(bytes.position() + in.getTotalBytesRead());
            return position;
        } catch (IOException e) {
            throw new IllegalArgumentException("truncated or malformed position", e);
        }
    }

    private static Mark readMark(CodedInputStream in) throws IOException {
        long seq = in.readUInt64();
        if (seq < 0) {
            throw new IllegalArgumentException("negative sequence number");
        }
        return new Mark(seq, (char) in.readUInt32());
    }
}
