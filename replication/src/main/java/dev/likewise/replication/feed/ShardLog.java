package dev.likewise.replication.feed;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Iterates over the unseen, durable records of one origin's log in one shard. */
final class ShardLog {
    private final ReplicaId origin;
    private final ShardReader store;
    private final int shard;
    private final long end;
    private final Deque<StoredRecord> held = new ArrayDeque<>();
    private long readTo;
    private int holdBytes = 1;
    private StoredRecord at;
    private DecodedRecord decoded;

    /**
     * @param after the number of the record before the first one wanted
     * @param end the number of the last one, above {@code after}
     */
    ShardLog(ReplicaId origin, ShardReader store, int shard, long after, long end) {
        this.origin = origin;
        this.store = store;
        this.shard = shard;
        this.readTo = after;
        this.end = end;
    }

    /** Sets about how many bytes one read fetches. */
    void holdAtMost(int bytes) {
        holdBytes = Math.max(1, bytes);
    }

    /**
     * Moves to the next record. Returns false at the end.
     *
     * @throws GoneException if that record is trimmed or unreadable. An export has the registers that it wrote
     */
    boolean advance() {
        if (held.isEmpty() && readTo < end) {
            List<StoredRecord> read = store.records(origin, readTo, holdBytes);
            if (read.isEmpty()) {
                throw new GoneException("record " + (readTo + 1) + " of shard " + shard + " is not kept any more");
            }
            held.addAll(read);
            readTo = read.get(read.size() - 1).seq();
        }
        at = held.pollFirst();
        if (at == null || at.seq() > end) {
            return false;
        }
        try {
            decoded = RecordReader.read(at);
        } catch (IllegalArgumentException e) {
            throw new GoneException(at, shard);
        }
        return true;
    }

    ReplicaId origin() {
        return origin;
    }

    int shard() {
        return shard;
    }

    long seq() {
        return at.seq();
    }

    int bytes() {
        return at.bytes().length;
    }

    /** The origin's clock when it made the record. It never falls from one record to the next. */
    HybridTimestamp committedAt() {
        return decoded.committedAt();
    }

    StoredRecord stored() {
        return at;
    }

    DecodedRecord record() {
        return decoded;
    }
}
