package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.DigestFrame.Phase;
import dev.likewise.replication.proto.DigestFrame.Purpose;
import dev.likewise.replication.store.StoredDelta;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.IntStream;

/** A message between two replicas of one shard. Messages may be lost, duplicated or reordered. */
public sealed interface Message {
    /** Calls the visitor's method for this type of message. */
    <R> R accept(Visitor<R> visitor);

    /** One method for each type of message, because Java 17 has no exhaustive switch over a sealed type. */
    interface Visitor<R> {
        R deltas(Deltas deltas);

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
     * Consecutive deltas of one origin, which are either the sender's own or relayed. A message without deltas only asks
     * for an {@link Ack}.
     *
     * @param firstSeq the sequence number of the first delta
     * @param deltas each is 8 bytes of chain followed by the delta; the arrays must not be modified
     */
    record Deltas(ReplicaId origin, long firstSeq, List<byte[]> deltas) implements Message {
        /** Creates a message from at least one delta. */
        public static Deltas of(List<StoredDelta> stored) {
            StoredDelta first = stored.get(0);
            return new Deltas(
                    first.origin(),
                    first.seq(),
                    stored.stream().map(StoredDelta::bytes).toList());
        }

        /** Returns the deltas with their origin and sequence numbers. */
        public List<StoredDelta> stored() {
            return IntStream.range(0, deltas.size())
                    .mapToObj(i -> new StoredDelta(origin, firstSeq + i, deltas.get(i)))
                    .toList();
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.deltas(this);
        }
    }

    /** The sender's durable positions in the logs from which it has just received deltas. */
    record Ack(VersionVector applied) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.ack(this);
        }
    }

    /** Requests deltas of one origin. */
    record Pull(ReplicaId origin, long afterSeq) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pull(this);
        }
    }

    /** The sender has trimmed an origin's log before this sequence number. */
    record Trimmed(ReplicaId origin, long firstSeq) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.trimmed(this);
        }
    }

    /** Requests one chunk of a snapshot. A request for chunk 1 starts the snapshot. */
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

    /** The sender's own counter entries for some subjects, as of its log position {@code end}. */
    record CountLane(LogPosition end, NavigableMap<Subject, PnVector> counterEntries) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.lane(this);
        }
    }

    /**
     * One phase of an anti-entropy session.
     *
     * @param session the id that the initiator has chosen
     * @param applied the initiator's applied vector in a request, and afterward the cut at which both sides compare
     * @param buckets one hash for each bucket in the phase {@code HASHES}, and otherwise empty
     * @param scope what to compare in a request, and what was hashed in the phase {@code HASHES}
     */
    record Digest(long session, Phase phase, VersionVector applied, List<ByteString> buckets, DigestScope scope)
            implements Message {
        /** Creates a message about the whole shard. */
        public Digest(long session, Phase phase, VersionVector applied, List<ByteString> buckets) {
            this(session, phase, applied, buckets, DigestScope.PROOF);
        }

        /** Declines or abandons a session. */
        public static Digest abort(long session) {
            return new Digest(session, Phase.ABORT, VersionVector.EMPTY, List.of());
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.digest(this);
        }
    }

    /**
     * The subjects that an anti-entropy session compares.
     *
     * @param first empty for the start of the shard
     * @param end the first subject after the range; empty for the end of the shard
     * @param rows if not 0, the range ends with the subject in which it reaches this many registers
     */
    record DigestScope(Purpose purpose, Optional<Subject> first, Optional<Subject> end, int rows) {
        /** The whole shard. */
        public static final DigestScope PROOF = new DigestScope(Purpose.PROOF, Optional.empty(), Optional.empty(), 0);

        /** Returns this scope with a fixed end. */
        public DigestScope endingAt(Optional<Subject> newEnd) {
            return new DigestScope(purpose, first, newEnd, 0);
        }

        /** Whether a subject precedes the end. */
        public boolean reaches(Subject subject) {
            return end.isEmpty() || subject.compareTo(end.get()) < 0;
        }
    }

    /** Rows of a bucket in which two peers differ. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record DigestRows(long session, int bucket, boolean last, byte[] content) implements Message {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.digestRows(this);
        }
    }
}
