package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.StoredRecord;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.IntStream;

/** A message between the replicas of one shard, in both directions. Messages may be lost, repeated or reordered. */
public sealed interface Message {
    /** Calls the visitor's method for this kind. */
    <R> R accept(Visitor<R> visitor);

    /** One method for each kind of message. Java 17 has no switch that checks all cases of a sealed type. */
    interface Visitor<R> {
        R records(Records records);

        R ack(Ack ack);

        R pull(Pull pull);

        R trimmed(Trimmed trimmed);

        R snapshotPull(SnapshotPull pull);

        R snapshotPart(SnapshotPart part);

        R snapshotGone(SnapshotGone gone);

        R lane(CountLane lane);

        R digest(Digest digest);

        R digestRows(DigestRows rows);
    }

    /**
     * Consecutive records of one origin: the sender's own, or relayed ones.
     *
     * @param firstSeq the number of the first record
     * @param records each is 8 bytes of chain and a record; the arrays must not be changed
     */
    record Records(ReplicaId origin, long firstSeq, List<byte[]> records) implements Message {
        /** A message with these records, at least one. */
        public static Records of(List<StoredRecord> stored) {
            StoredRecord first = stored.get(0);
            return new Records(
                    first.origin(),
                    first.seq(),
                    stored.stream().map(StoredRecord::bytes).toList());
        }

        /** The records with their origin and numbers. */
        public List<StoredRecord> stored() {
            return IntStream.range(0, records.size())
                    .mapToObj(i -> new StoredRecord(origin, firstSeq + i, records.get(i)))
                    .toList();
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.records(this);
        }
    }

    /** The sender's durable positions in the logs from which it has just received records. */
    record Ack(VersionVector applied) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.ack(this);
        }
    }

    /** Asks for records of one origin. */
    record Pull(ReplicaId origin, long afterSeq) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pull(this);
        }
    }

    /** The sender has trimmed an origin's log before this record. */
    record Trimmed(ReplicaId origin, long firstSeq) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.trimmed(this);
        }
    }

    /** Asks for one chunk of a snapshot. A request for chunk 1 begins the snapshot. */
    record SnapshotPull(long id, int chunk) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.snapshotPull(this);
        }
    }

    /** One chunk of a snapshot; the content is never changed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record SnapshotPart(long id, int chunk, boolean last, byte[] content) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.snapshotPart(this);
        }
    }

    /** The sender does not serve this snapshot, or no longer does. */
    record SnapshotGone(long id) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.snapshotGone(this);
        }
    }

    /** The sender's own columns of some subjects, as they are after its record {@code end}. */
    record CountLane(LogPosition end, NavigableMap<Subject, PnVector> columns) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.lane(this);
        }
    }

    /**
     * One hash for each bucket of the registers at an applied vector. A digest without hashes asks for a comparison. A
     * digest with an empty vector means "not now".
     */
    record Digest(VersionVector applied, List<ByteString> buckets) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.digest(this);
        }
    }

    /** Registers of a bucket in which two peers differ. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record DigestRows(int bucket, boolean wants, boolean last, byte[] content) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.digestRows(this);
        }
    }
}
