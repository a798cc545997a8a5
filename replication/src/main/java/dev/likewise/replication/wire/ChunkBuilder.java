package dev.likewise.replication.wire;

import static dev.likewise.replication.wire.Columnar.EXPLICIT_CREDITS;

import com.google.protobuf.UnsafeByteOperations;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.SnapshotChunk;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects rows of a shard and encodes them, see {@code snapshot.proto}. */
public final class ChunkBuilder {
    /** The format that is written. */
    static final int VERSION = 1;

    private static final int ROW_BYTES = 20;

    private final SnapshotChunk.Builder chunk = SnapshotChunk.newBuilder().setVersion(VERSION);
    private final Map<Subject, Integer> subjects = new LinkedHashMap<>();
    private final Map<ReplicaId, Integer> replicas = new HashMap<>();
    private long previousMicros;
    private int bytes;

    /** Adds all columns of a subject. */
    public void columns(Subject subject, PnVector columns) {
        columns.forEach((replica, column) -> {
            chunk.addColumnSubjects(indexOf(subject));
            chunk.addColumnReplicas(indexOf(replica));
            chunk.addColumnPositives(column.positive());
            chunk.addColumnNegatives(column.negative());
            bytes += ROW_BYTES;
        });
    }

    /** The estimated size of the chunk. */
    public int bytes() {
        return bytes;
    }

    /** Adds a register. */
    public void register(RegisterKey key, Register register) {
        ReplicaId replica = register.stamp().replica();
        int flags = Columnar.flags(register);
        long micros = register.stamp().time().micros();
        if ((flags & EXPLICIT_CREDITS) != 0) {
            addCredits(chunk.getEdgeMembersCount(), register.credits());
        }
        if ((flags & Columnar.BODY) != 0) {
            chunk.addBodyRanks(register.body().rank());
            chunk.addBodyBytes(UnsafeByteOperations.unsafeWrap(register.body().bytes()));
            bytes += register.body().size() + ROW_BYTES;
        }
        if (!register.since().equals(register.stamp().time())) {
            chunk.addSinceEdges(chunk.getEdgeMembersCount());
            chunk.addSinceTimes(register.since().packed());
            bytes += ROW_BYTES;
        }
        chunk.addEdgeMembers(key.member());
        chunk.addEdgeSubjects(indexOf(key.subject()));
        chunk.addEdgeReplicas(indexOf(replica));
        chunk.addEdgeMicros(micros - previousMicros);
        chunk.addEdgeCounters(register.stamp().time().counter());
        chunk.addEdgeFlags(flags);
        previousMicros = micros;
        bytes += ROW_BYTES + key.member().length();
    }

    private void addCredits(int register, Credits credits) {
        credits.forEach((replica, amount) -> {
            chunk.addCreditEdges(register);
            chunk.addCreditReplicas(indexOf(replica));
            chunk.addCreditAmounts(amount);
            bytes += ROW_BYTES;
        });
    }

    /** Encodes the chunk. */
    public byte[] build() {
        subjects.keySet().forEach(subject -> {
            chunk.addSubjectIds(subject.id());
            chunk.addSubjectRelations(subject.relation() - 1);
        });
        dropZeroColumns();
        return chunk.build().toByteArray();
    }

    private void dropZeroColumns() {
        if (Columnar.allZero(chunk.getSubjectRelationsList())) {
            chunk.clearSubjectRelations();
        }
        if (Columnar.allZero(chunk.getEdgeSubjectsList())) {
            chunk.clearEdgeSubjects();
        }
        if (Columnar.allZero(chunk.getEdgeReplicasList())) {
            chunk.clearEdgeReplicas();
        }
        if (Columnar.allZero(chunk.getEdgeCountersList())) {
            chunk.clearEdgeCounters();
        }
        if (Columnar.allZero(chunk.getEdgeFlagsList())) {
            chunk.clearEdgeFlags();
        }
    }

    private int indexOf(Subject subject) {
        return subjects.computeIfAbsent(subject, added -> {
            bytes += added.id().length();
            return subjects.size();
        });
    }

    private int indexOf(ReplicaId replica) {
        return replicas.computeIfAbsent(replica, added -> {
            chunk.addReplicas(added.toString());
            bytes += added.toString().length();
            return chunk.getReplicasCount() - 1;
        });
    }
}
