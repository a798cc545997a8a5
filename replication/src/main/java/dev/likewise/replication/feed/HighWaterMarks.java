package dev.likewise.replication.feed;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The part of a cursor that records what a consumer may have read from a node's own logs, and that no other node is
 * known to have. If that node's disk is rolled back, no peer notices the loss of these deltas, so the marks are the
 * only evidence (ADR 0035). They can be ahead of the position at which the consumer resumes, because exports and counts
 * are read from the current state. Immutable.
 *
 * @param byOrigin the marks, by the hash of the replica that served the consumer
 * @param expired whether a mark was discarded unverified because its deltas were trimmed. An export can still continue,
 *     but no changes can follow it.
 */
public record HighWaterMarks(SortedMap<Long, Mark> byOrigin, boolean expired) {
    /** The marks of a consumer that has read nothing. */
    public static final HighWaterMarks NONE = new HighWaterMarks(new TreeMap<>(), false);

    /**
     * The ends of one node's own logs after it served a request.
     *
     * @param time the node's clock, no earlier than any time up to which it has reported a shorter log as complete
     * @param ends by shard; {@link LogPosition#START} once another node has been seen to have that position
     */
    public record Mark(HybridTimestamp time, List<LogPosition> ends) {
        public Mark {
            ends = List.copyOf(ends);
        }

        boolean isEmpty() {
            return ends.stream().allMatch(LogPosition.START::equals);
        }
    }

    public HighWaterMarks {
        byOrigin = Collections.unmodifiableSortedMap(new TreeMap<>(byOrigin));
    }

    void writeTo(CodedOutputStream out) throws IOException {
        out.writeBoolNoTag(expired);
        out.writeUInt32NoTag(byOrigin.size());
        for (Map.Entry<Long, Mark> origin : byOrigin.entrySet()) {
            out.writeFixed64NoTag(origin.getKey());
            out.writeFixed64NoTag(origin.getValue().time().packed());
            for (LogPosition end : origin.getValue().ends()) {
                out.writeUInt64NoTag(end.seq());
                if (end.seq() > 0) {
                    out.writeFixed64NoTag(end.chain());
                }
            }
        }
    }

    /** @throws IllegalArgumentException if a time or a sequence number is negative */
    static HighWaterMarks readFrom(CodedInputStream in, int shards) throws IOException {
        boolean expired = in.readBool();
        SortedMap<Long, Mark> byOrigin = new TreeMap<>();
        for (int left = in.readUInt32(); left > 0; left--) {
            long origin = in.readFixed64();
            HybridTimestamp time = new HybridTimestamp(in.readFixed64());
            List<LogPosition> ends = new ArrayList<>();
            while (ends.size() < shards) {
                long seq = in.readUInt64();
                ends.add(seq == 0 ? LogPosition.START : new LogPosition(seq, in.readFixed64()));
            }
            byOrigin.put(origin, new Mark(time, ends));
        }
        return new HighWaterMarks(byOrigin, expired);
    }
}
