package dev.likewise.replication.feed;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How much of all origins' logs a consumer has seen. A record has the same number at every node, so every node can go on
 * from this position. Origins appear as the hashes of their ids, to keep a cursor short. Immutable.
 *
 * @param open the position in the logs of each origin; a missing origin is at its start
 * @param closed the origins that were retired before the consumer's export. Their logs are not read.
 * @param closedDigest a digest of the ends of the closed logs, at the node of the export
 */
public record ClusterPosition(SortedMap<Long, FeedPosition> open, SortedSet<Long> closed, long closedDigest) {
    /** Before the first record of the cluster. */
    public static final ClusterPosition START = new ClusterPosition(new TreeMap<>(), new TreeSet<>(), 0);

    public ClusterPosition {
        open = Collections.unmodifiableSortedMap(new TreeMap<>(open));
        closed = Collections.unmodifiableSortedSet(new TreeSet<>(closed));
    }

    static long hash(ReplicaId origin) {
        return SubjectHash.of(origin.toString());
    }

    /** The number of the last record that is seen of one log; {@link Long#MAX_VALUE} for a closed log. */
    public long seq(ReplicaId origin, int shard) {
        long hash = hash(origin);
        if (closed.contains(hash)) {
            return Long.MAX_VALUE;
        }
        return open.containsKey(hash) ? open.get(hash).seq(shard) : 0;
    }

    /** This position, with another place in one log. */
    ClusterPosition at(ReplicaId origin, int shard, long seq, int shards) {
        SortedMap<Long, FeedPosition> moved = new TreeMap<>(open);
        moved.put(
                hash(origin),
                open.getOrDefault(hash(origin), FeedPosition.start(shards)).past(shard, seq));
        return new ClusterPosition(moved, closed, closedDigest);
    }

    /** The earlier of two positions in each open log. */
    public ClusterPosition notAfter(ClusterPosition end) {
        SortedMap<Long, FeedPosition> earlier = new TreeMap<>(open);
        earlier.keySet().removeIf(origin -> !end.open.containsKey(origin) && !end.closed.contains(origin));
        earlier.replaceAll((origin, at) -> at.orEarlier(end.open.getOrDefault(origin, at)));
        return new ClusterPosition(earlier, closed, closedDigest);
    }

    boolean isOpen(ReplicaId origin) {
        return open.containsKey(hash(origin));
    }

    boolean hasClosedLogsOf(ClusterPosition end) {
        return closed.equals(end.closed) && closedDigest == end.closedDigest;
    }

    /** Encodes the position for {@link #readFrom}: about three bytes for each open log, and eight for each origin. */
    public byte[] toBytes() {
        int positions =
                open.values().stream().mapToInt(at -> at.toBytes().length).sum();
        ByteBuffer out =
                ByteBuffer.allocate(2 * Character.BYTES + Long.BYTES * (1 + open.size() + closed.size()) + positions);
        out.putChar((char) open.size());
        open.forEach((origin, at) -> out.putLong(origin).put(at.toBytes()));
        out.putChar((char) closed.size());
        closed.forEach(out::putLong);
        return out.putLong(closedDigest).array();
    }

    /**
     * Reads what {@link #toBytes} wrote, and leaves the rest of the buffer unread.
     *
     * @throws IllegalArgumentException if the bytes are no position of a cluster with this number of shards
     */
    public static ClusterPosition readFrom(ByteBuffer in, int shards) {
        try {
            SortedMap<Long, FeedPosition> open = new TreeMap<>();
            for (int left = in.getChar(); left > 0; left--) {
                open.put(in.getLong(), FeedPosition.readFrom(in, shards));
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
}
