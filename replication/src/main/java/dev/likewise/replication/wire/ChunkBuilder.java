package dev.likewise.replication.wire;

import static dev.likewise.replication.wire.Columnar.EXPLICIT_CREDITS;

import com.google.protobuf.UnsafeByteOperations;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.SnapshotChunk;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects rows of a shard and encodes them as a snapshot chunk; see {@code snapshot.proto}. */
public final class ChunkBuilder {
    /** The format that is written. */
    static final int VERSION = 1;

    private static final int ROW_BYTES = 20;

    private final SnapshotChunk.Builder chunk = SnapshotChunk.newBuilder().setVersion(VERSION);
    private final Map<Subject, Integer> subjects = new LinkedHashMap<>();
    private final Map<ReplicaId, Integer> replicas = new HashMap<>();
    private long previousMicros;
    private int bytes;

    /** Adds all counter entries of a subject. */
    public void counterEntries(Subject subject, PnVector entries) {
        entries.forEach((replica, entry) -> {
            chunk.addEntrySubjects(indexOf(subject));
            chunk.addEntryReplicas(indexOf(replica));
            chunk.addEntryPositives(entry.positive());
            chunk.addEntryNegatives(entry.negative());
            bytes += ROW_BYTES;
        });
    }

    /** The estimated size of the chunk. */
    public int bytes() {
        return bytes;
    }

    /** Adds a register. */
    public void register(RegisterKey key, LwwRegister register) {
        ReplicaId replica = register.stamp().replica();
        int flags = Columnar.flags(register);
        long micros = register.stamp().time().micros();
        if ((flags & EXPLICIT_CREDITS) != 0) {
            addCredits(chunk.getRegisterElementsCount(), register.credits());
        }
        if ((flags & Columnar.BODY) != 0) {
            chunk.addBodyRanks(register.body().rank());
            chunk.addBodyBytes(UnsafeByteOperations.unsafeWrap(register.body().bytes()));
            bytes += register.body().size() + ROW_BYTES;
        }
        if (!register.since().equals(register.stamp().time())) {
            chunk.addSinceRegisters(chunk.getRegisterElementsCount());
            chunk.addSinceTimes(register.since().packed());
            bytes += ROW_BYTES;
        }
        chunk.addRegisterElements(key.element());
        chunk.addRegisterSubjects(indexOf(key.subject()));
        chunk.addRegisterReplicas(indexOf(replica));
        chunk.addRegisterMicros(micros - previousMicros);
        chunk.addRegisterCounters(register.stamp().time().counter());
        chunk.addRegisterFlags(flags);
        previousMicros = micros;
        bytes += ROW_BYTES + key.element().length();
    }

    private void addCredits(int register, Credits credits) {
        credits.forEach((replica, amount) -> {
            chunk.addCreditRegisters(register);
            chunk.addCreditReplicas(indexOf(replica));
            chunk.addCreditAmounts(amount);
            bytes += ROW_BYTES;
        });
    }

    /** Encodes the chunk. */
    public byte[] build() {
        subjects.keySet().forEach(subject -> {
            chunk.addSubjectIds(subject.qualifiedId());
            chunk.addSubjectRelations(subject.relation().id() - 1);
        });
        omitAllZeroColumns();
        return chunk.build().toByteArray();
    }

    private void omitAllZeroColumns() {
        if (Columnar.allZero(chunk.getSubjectRelationsList())) {
            chunk.clearSubjectRelations();
        }
        if (Columnar.allZero(chunk.getRegisterSubjectsList())) {
            chunk.clearRegisterSubjects();
        }
        if (Columnar.allZero(chunk.getRegisterReplicasList())) {
            chunk.clearRegisterReplicas();
        }
        if (Columnar.allZero(chunk.getRegisterCountersList())) {
            chunk.clearRegisterCounters();
        }
        if (Columnar.allZero(chunk.getRegisterFlagsList())) {
            chunk.clearRegisterFlags();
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
