package dev.likewise.replication.feed;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.StoredDelta;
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
 * A consumer's position in the delta logs of all origins. A delta has the same sequence number at every node, so any
 * node can resume from this position. Origins are represented by the hashes of their ids to keep cursors short.
 * Immutable.
 *
 * @param open for each origin, the position in the log of each shard; a missing origin is at its start
 * @param closed the origins that were retired before the consumer's export, whose logs are not read
 * @param closedDigest a digest of the ends of the closed logs, at the node that served the export
 * @param closedAt a time by which that node had stored their retirements; zero if there are none
 * @param marks what the consumer may have read that only its origin is known to have
 */
public record ClusterPosition(
        SortedMap<Long, List<OriginPosition>> open,
        SortedSet<Long> closed,
        long closedDigest,
        HybridTimestamp closedAt,
        HighWaterMarks marks) {
    /** The position before the first delta of the cluster. */
    public static final ClusterPosition START = new ClusterPosition(new TreeMap<>(), new TreeSet<>(), 0);

    /**
     * The last delta that the consumer has seen in one log.
     *
     * @param chain 16 bits of its chain, needed because sequence numbers are reused after a disk is rolled back
     */
    public record OriginPosition(long seq, char chain) {
        static final OriginPosition NONE = new OriginPosition(0, (char) 0);

        static OriginPosition of(LogPosition position) {
            return new OriginPosition(position.seq(), (char) position.chain());
        }
    }

    public ClusterPosition {
        open = Collections.unmodifiableSortedMap(new TreeMap<>(open));
        closed = Collections.unmodifiableSortedSet(new TreeSet<>(closed));
    }

    /** Creates a position without a time and marks. */
    public ClusterPosition(SortedMap<Long, List<OriginPosition>> open, SortedSet<Long> closed, long closedDigest) {
        this(open, closed, closedDigest, HybridTimestamp.ZERO, HighWaterMarks.NONE);
    }

    static long hash(ReplicaId origin) {
        return SubjectHash.of(origin.toString());
    }

    /** Returns the position in one log. For a closed log, it is after all deltas. */
    public OriginPosition positionIn(ReplicaId origin, int shard) {
        long hash = hash(origin);
        if (closed.contains(hash)) {
            return new OriginPosition(Long.MAX_VALUE, (char) 0);
        }
        return open.containsKey(hash) ? open.get(hash).get(shard) : OriginPosition.NONE;
    }

    /** Returns this position advanced past a delta. */
    ClusterPosition after(StoredDelta delta, int shard, int shards) {
        long origin = hash(delta.origin());
        List<OriginPosition> positions =
                new ArrayList<>(open.getOrDefault(origin, Collections.nCopies(shards, OriginPosition.NONE)));
        positions.set(shard, OriginPosition.of(delta.position()));
        SortedMap<Long, List<OriginPosition>> moved = new TreeMap<>(open);
        moved.put(origin, Collections.unmodifiableList(positions));
        return new ClusterPosition(moved, closed, closedDigest, closedAt, marks);
    }

    /** Returns the earlier of the two positions in each open log, with the marks of this one. */
    public ClusterPosition notAfter(ClusterPosition end) {
        SortedMap<Long, List<OriginPosition>> earlier = new TreeMap<>(open);
        earlier.keySet().removeIf(origin -> !end.open.containsKey(origin) && !end.closed.contains(origin));
        earlier.replaceAll((origin, positions) -> {
            List<OriginPosition> ends = end.open.getOrDefault(origin, positions);
            return IntStream.range(0, positions.size())
                    .mapToObj(shard ->
                            (ends.get(shard).seq() < positions.get(shard).seq() ? ends : positions).get(shard))
                    .toList();
        });
        return new ClusterPosition(earlier, closed, closedDigest, closedAt, marks);
    }

    /** Whether this position includes deltas that a node whose logs end at {@code end} lacks. */
    public boolean isAheadOf(ClusterPosition end) {
        return !notAfter(end).equals(this);
    }

    /** Whether this position tracks the logs of an origin. */
    public boolean isOpen(ReplicaId origin) {
        return open.containsKey(hash(origin));
    }

    boolean isClosed(ReplicaId origin) {
        return closed.contains(hash(origin));
    }

    boolean hasClosedLogsOf(ClusterPosition end) {
        return closed.equals(end.closed) && closedDigest == end.closedDigest;
    }

    /**
     * Encodes the position for {@link #readFrom}: about five bytes for each open log, eleven for each marked log, and
     * eight for each origin.
     */
    public byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeUInt32NoTag(open.size());
            for (Map.Entry<Long, List<OriginPosition>> origin : open.entrySet()) {
                out.writeFixed64NoTag(origin.getKey());
                for (OriginPosition position : origin.getValue()) {
                    out.writeUInt64NoTag(position.seq());
                    out.writeUInt32NoTag(position.chain());
                }
            }
            out.writeUInt32NoTag(closed.size());
            for (long origin : closed) {
                out.writeFixed64NoTag(origin);
            }
            out.writeFixed64NoTag(closedDigest);
            if (!closed.isEmpty()) {
                out.writeFixed64NoTag(closedAt.packed());
            }
            marks.writeTo(out);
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
            SortedMap<Long, List<OriginPosition>> open = new TreeMap<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                long origin = in.readFixed64();
                List<OriginPosition> positions = new ArrayList<>();
                while (positions.size() < shards) {
                    positions.add(readPosition(in));
                }
                open.put(origin, List.copyOf(positions));
            }
            SortedSet<Long> closed = new TreeSet<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                closed.add(in.readFixed64());
            }
            ClusterPosition position = new ClusterPosition(
                    open,
                    closed,
                    in.readFixed64(),
                    closed.isEmpty() ? HybridTimestamp.ZERO : new HybridTimestamp(in.readFixed64()),
                    HighWaterMarks.readFrom(in, shards));
            bytes.position(bytes.position() + in.getTotalBytesRead());
            return position;
        } catch (IOException e) {
            throw new IllegalArgumentException("truncated or malformed position", e);
        }
    }

    private static OriginPosition readPosition(CodedInputStream in) throws IOException {
        long seq = in.readUInt64();
        if (seq < 0) {
            throw new IllegalArgumentException("negative sequence number");
        }
        return new OriginPosition(seq, (char) in.readUInt32());
    }
}
