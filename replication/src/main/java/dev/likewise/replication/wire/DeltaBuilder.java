package dev.likewise.replication.wire;

import static dev.likewise.replication.wire.Columnar.EXPLICIT_CREDITS;

import com.google.protobuf.UnsafeByteOperations;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.Delta;
import dev.likewise.replication.proto.IdempotencyEntry;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.StoredDelta;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects the content of one delta and encodes it once. {@code delta.proto} describes the format. */
public final class DeltaBuilder {
    /** The version of the format. Readers reject any other. */
    static final int VERSION = 1;

    /** The maximum number of replicas with credits in one register. Writes and deltas that exceed it are rejected. */
    public static final int CREDITS_MAX = 256;

    /** An upper bound on how much one write, its idempotency record and its counter entries add to {@link #bytes}. */
    public static final int ROW_BYTES_MAX = 1 << 16;

    // Upper bounds for each part without its strings: tags, lengths, and all numbers at their longest.
    private static final int FRAME_BYTES = 128;
    private static final int ROW_BYTES = 24;
    private static final int SUBJECT_BYTES = 32;
    private static final int REPLICA_BYTES = 2;

    private final ReplicaId origin;
    private final Delta.Builder delta = Delta.newBuilder().setVersion(VERSION);
    private final Map<Subject, Integer> subjects = new LinkedHashMap<>();
    private final Map<ReplicaId, Integer> replicas = new HashMap<>();
    private Stamp previous = Stamp.NEVER;
    private int bytes = FRAME_BYTES;

    /** Starts a delta of the origin's log. */
    public DeltaBuilder(ReplicaId origin) {
        this.origin = origin;
    }

    /** Adds a register that the origin has written, so its stamp must name the origin. */
    public void register(RegisterKey key, LwwRegister register) {
        int flags = Columnar.flags(register);
        long micros = register.stamp().time().micros();
        if ((flags & EXPLICIT_CREDITS) != 0) {
            addCredits(delta.getRegisterElementsCount(), register.credits());
        }
        if ((flags & Columnar.BODY) != 0) {
            delta.addBodyRanks(register.body().rank());
            delta.addBodyBytes(UnsafeByteOperations.unsafeWrap(register.body().bytes()));
            bytes += register.body().size() + ROW_BYTES;
        }
        if (!register.since().equals(register.stamp().time())) {
            delta.addSinceRegisters(delta.getRegisterElementsCount());
            delta.addSinceTimes(register.since().packed());
            bytes += ROW_BYTES;
        }
        delta.addRegisterElements(key.element());
        delta.addRegisterSubjects(indexOf(key.subject()));
        delta.addRegisterMicros(micros - previous.time().micros());
        delta.addRegisterCounters(register.stamp().time().counter());
        delta.addRegisterFlags(flags);
        previous = register.stamp();
        bytes += utf8Length(key.element()) + ROW_BYTES;
    }

    private void addCredits(int register, Credits credits) {
        credits.forEach((replica, amount) -> {
            delta.addCreditRegisters(register);
            delta.addCreditReplicas(indexOf(replica));
            delta.addCreditAmounts(amount);
            bytes += ROW_BYTES;
        });
    }

    /** Adds an idempotency record. It is smaller right after its write, because it can refer to that row. */
    public void idempotencyRecord(IdempotencyRecord idempotencyRecord) {
        IdempotencyEntry.Builder entry = IdempotencyEntries.entry(idempotencyRecord);
        int rows = delta.getRegisterElementsCount();
        if (rows > 0
                && previous.equals(idempotencyRecord.outcome().version())
                && delta.getRegisterElements(rows - 1).equals(idempotencyRecord.user())) {
            entry.setRegister(rows)
                    .clearUser()
                    .getOutcomeBuilder()
                    .clearVersionTime()
                    .clearVersionReplica();
        }
        IdempotencyEntry built = entry.build();
        delta.addIdempotencyRecords(built);
        bytes += built.getSerializedSize() + ROW_BYTES;
    }

    /** Reserves room for a counter entry that will be passed to {@link #seal}. Call it once per entry and delta. */
    public void reserveEntry(Subject subject, int kind) {
        indexOf(subject);
        // The room for a subject includes its entry for kind 0.
        bytes += kind == 0 ? 0 : SUBJECT_BYTES;
    }

    /** Whether there is nothing to seal. */
    public boolean isEmpty() {
        return subjects.isEmpty() && delta.getIdempotencyRecordsCount() == 0;
    }

    /** Returns an upper bound of the delta's size, including the chain. */
    public int bytes() {
        return bytes;
    }

    /**
     * Completes and encodes the delta.
     *
     * @param seq its sequence number
     * @param previousChain the chain of the previous delta, or 0 if there is none
     * @param committedAt the origin's current clock
     * @param entries the current values of the origin's changed counter entries
     */
    public StoredDelta seal(long seq, long previousChain, HybridTimestamp committedAt, Map<Subject, PnVector> entries) {
        delta.setCommittedAt(committedAt.packed());
        entries.forEach((subject, owned) -> owned.forEach((id, entry) -> {
            delta.addEntrySubjects(indexOf(subject));
            delta.addEntryKinds(id.kind());
            delta.addEntryPositives(entry.positive());
            delta.addEntryNegatives(entry.negative());
        }));
        subjects.keySet().forEach(subject -> {
            delta.addSubjectIds(subject.qualifiedId());
            delta.addSubjectRelations(subject.relation().id() - 1);
        });
        omitAllZeroColumns();
        return chained(seq, previousChain, delta.build());
    }

    private StoredDelta chained(long seq, long previousChain, Delta built) {
        byte[] body = built.toByteArray();
        ByteBuffer chained = ByteBuffer.allocate(Long.BYTES + body.length)
                .putLong(Chain.next(previousChain, body, 0))
                .put(body);
        return new StoredDelta(origin, seq, chained.array());
    }

    private void omitAllZeroColumns() {
        if (Columnar.allZero(delta.getSubjectRelationsList())) {
            delta.clearSubjectRelations();
        }
        if (Columnar.allZero(delta.getRegisterSubjectsList())) {
            delta.clearRegisterSubjects();
        }
        if (Columnar.allZero(delta.getRegisterCountersList())) {
            delta.clearRegisterCounters();
        }
        if (Columnar.allZero(delta.getRegisterFlagsList())) {
            delta.clearRegisterFlags();
        }
        if (Columnar.allZero(delta.getEntrySubjectsList())) {
            delta.clearEntrySubjects();
        }
        if (Columnar.allZero(delta.getEntryKindsList())) {
            delta.clearEntryKinds();
        }
    }

    private int indexOf(Subject subject) {
        Integer known = subjects.get(subject);
        if (known != null) {
            return known;
        }
        subjects.put(subject, subjects.size());
        bytes += utf8Length(subject.qualifiedId()) + SUBJECT_BYTES;
        return subjects.size() - 1;
    }

    private int indexOf(ReplicaId replica) {
        if (replica.equals(origin)) {
            return 0;
        }
        return replicas.computeIfAbsent(replica, added -> {
            delta.addReplicas(added.toString());
            bytes += added.toString().length() + REPLICA_BYTES;
            return delta.getReplicasCount();
        });
    }

    private static int utf8Length(String id) {
        int length = 0;
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            // A surrogate is half of a character of four bytes.
            length += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
        }
        return length;
    }
}
