package dev.likewise.replication.wire;

import static dev.likewise.replication.wire.Columnar.cell;
import static dev.likewise.replication.wire.Columnar.require;
import static dev.likewise.replication.wire.Columnar.requireLength;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.SnapshotChunk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/** Reads a chunk of a snapshot and refuses what {@link ChunkBuilder} could not have written. */
public final class ChunkReader {
    private final SnapshotChunk chunk;
    private final List<Subject> subjects;
    private final List<ReplicaId> replicas;

    private ChunkReader(SnapshotChunk chunk) {
        this.chunk = chunk;
        require(chunk.getVersion() == ChunkBuilder.VERSION, "a version that is not known; update this node");
        subjects = Columnar.subjects(chunk.getSubjectIdsList(), chunk.getSubjectRelationsList());
        replicas = chunk.getReplicasList().stream().map(ReplicaId::parseColumn).toList();
    }

    /**
     * Reads a chunk.
     *
     * @throws IllegalArgumentException if it cannot be read; the message says why
     */
    public static DecodedChunk read(byte[] content) {
        try {
            ChunkReader reader = new ChunkReader(SnapshotChunk.parseFrom(content));
            return new DecodedChunk(reader.columns(), reader.registers());
        } catch (InvalidProtocolBufferException | ArithmeticException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("a chunk of a snapshot: " + e.getMessage(), e);
        }
    }

    private NavigableMap<Subject, PnVector> columns() {
        int n = chunk.getColumnPositivesCount();
        requireLength("column_subjects", chunk.getColumnSubjectsCount(), n, false);
        requireLength("column_replicas", chunk.getColumnReplicasCount(), n, false);
        requireLength("column_negatives", chunk.getColumnNegativesCount(), n, false);
        NavigableMap<Subject, PnVector> columns = new TreeMap<>();
        for (int i = 0; i < n; i++) {
            Subject subject = subjects.get(chunk.getColumnSubjects(i));
            ReplicaId replica = replicas.get(chunk.getColumnReplicas(i));
            PnVector known = columns.getOrDefault(subject, PnVector.EMPTY);
            require(known.column(replica).equals(PnCounter.ZERO), "a column given twice");
            PnCounter column = new PnCounter(chunk.getColumnPositives(i), chunk.getColumnNegatives(i));
            columns.put(subject, known.with(replica, column));
        }
        return columns;
    }

    private List<DecodedChunk.Row> registers() {
        int n = chunk.getEdgeMembersCount();
        requireLength("edge_subjects", chunk.getEdgeSubjectsCount(), n, true);
        requireLength("edge_replicas", chunk.getEdgeReplicasCount(), n, true);
        requireLength("edge_micros", chunk.getEdgeMicrosCount(), n, false);
        requireLength("edge_counters", chunk.getEdgeCountersCount(), n, true);
        requireLength("edge_flags", chunk.getEdgeFlagsCount(), n, true);
        NavigableMap<Integer, Credits> explicit = Columnar.credits(
                chunk.getCreditEdgesList(), chunk.getCreditReplicasList(), chunk.getCreditAmountsList(), replicas);
        NavigableMap<Integer, HybridTimestamp> since =
                Columnar.since(chunk.getSinceEdgesList(), chunk.getSinceTimesList());
        List<DecodedChunk.Row> registers = new ArrayList<>(n);
        Set<RegisterKey> seen = new HashSet<>();
        Queue<Body> bodies = Columnar.bodies(chunk.getBodyRanksList(), chunk.getBodyBytesList());
        long micros = 0;
        for (int i = 0; i < n; i++) {
            micros = Math.addExact(micros, chunk.getEdgeMicros(i));
            RegisterKey key = new RegisterKey(
                    subjects.get(cell(chunk.getEdgeSubjectsList(), i)), Ids.check("member", chunk.getEdgeMembers(i)));
            require(seen.add(key), "a register given twice");
            registers.add(new DecodedChunk.Row(key, register(key, i, micros, explicit, since, bodies)));
        }
        require(explicit.isEmpty(), "listed credits that belong to no register");
        require(since.isEmpty(), "a since time that belongs to no register");
        require(bodies.isEmpty(), "a body that belongs to no register");
        return registers;
    }

    private Register register(
            RegisterKey key,
            int i,
            long micros,
            NavigableMap<Integer, Credits> explicit,
            NavigableMap<Integer, HybridTimestamp> since,
            Queue<Body> bodies) {
        int flags = cell(chunk.getEdgeFlagsList(), i);
        require((flags & ~Columnar.FLAGS) == 0, "unknown register flags; update this node");
        ReplicaId replica = replicas.get(cell(chunk.getEdgeReplicasList(), i));
        require(replica.kind() == 0, "a stamp that names a column");
        HybridTimestamp time = HybridTimestamp.of(micros, cell(chunk.getEdgeCountersList(), i));
        return Columnar.register(key, i, flags, new Stamp(time, replica), explicit, since, bodies);
    }

    /**
     * A chunk of a snapshot that was read.
     *
     * @param columns all columns of some subjects
     * @param registers some registers, each key once
     */
    public record DecodedChunk(NavigableMap<Subject, PnVector> columns, List<Row> registers) {
        /**
         * Checks that the sender has applied records of each register's writer.
         *
         * @throws IllegalArgumentException if not, because a correct sender cannot have such a register
         */
        public void checkWriters(VersionVector applied) {
            for (Row row : registers) {
                if (applied.seq(row.register().stamp().replica()) == 0) {
                    throw new IllegalArgumentException("a register whose writer is not in the applied vector");
                }
            }
        }

        /** One register and its key. */
        public record Row(RegisterKey key, Register register) {}
    }
}
