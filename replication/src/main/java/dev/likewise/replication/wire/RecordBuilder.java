package dev.likewise.replication.wire;

import static dev.likewise.replication.wire.Columnar.EXPLICIT_CREDITS;

import com.google.protobuf.UnsafeByteOperations;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.LogRecord;
import dev.likewise.replication.proto.ReceiptEntry;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.StoredRecord;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects the content of one log record and encodes it once. {@code record.proto} describes the format. */
public final class RecordBuilder {
    /** The version of the format. Readers refuse any other. */
    static final int VERSION = 1;

    /** The most replicas with credits in one register. Taps and records that exceed it are refused. */
    public static final int CREDITS_MAX = 256;

    /** No tap with its receipt and its columns makes {@link #bytes} grow by more than this. */
    public static final int ROW_BYTES_MAX = 1 << 16;

    // Upper bounds for each part without its texts: tags, lengths, and all numbers at their longest.
    private static final int FRAME_BYTES = 128;
    private static final int ROW_BYTES = 24;
    private static final int SUBJECT_BYTES = 32;
    private static final int REPLICA_BYTES = 2;

    private final ReplicaId origin;
    private final LogRecord.Builder record = LogRecord.newBuilder().setVersion(VERSION);
    private final Map<Subject, Integer> subjects = new LinkedHashMap<>();
    private final Map<ReplicaId, Integer> replicas = new HashMap<>();
    private Stamp previous = Stamp.NEVER;
    private int bytes = FRAME_BYTES;

    /** Begins a record of the origin's log. */
    public RecordBuilder(ReplicaId origin) {
        this.origin = origin;
    }

    /** Adds a tap that the origin took; the stamp's replica is the origin. */
    public void tap(RegisterKey key, Register register) {
        int flags = Columnar.flags(register);
        long micros = register.stamp().time().micros();
        if ((flags & EXPLICIT_CREDITS) != 0) {
            addCredits(record.getEdgeMembersCount(), register.credits());
        }
        if ((flags & Columnar.BODY) != 0) {
            record.addBodyRanks(register.body().rank());
            record.addBodyBytes(UnsafeByteOperations.unsafeWrap(register.body().bytes()));
            bytes += register.body().size() + ROW_BYTES;
        }
        if (!register.since().equals(register.stamp().time())) {
            record.addSinceEdges(record.getEdgeMembersCount());
            record.addSinceTimes(register.since().packed());
            bytes += ROW_BYTES;
        }
        record.addEdgeMembers(key.member());
        record.addEdgeSubjects(indexOf(key.subject()));
        record.addEdgeMicros(micros - previous.time().micros());
        record.addEdgeCounters(register.stamp().time().counter());
        record.addEdgeFlags(flags);
        previous = register.stamp();
        bytes += utf8Length(key.member()) + ROW_BYTES;
    }

    private void addCredits(int register, Credits credits) {
        credits.forEach((replica, amount) -> {
            record.addCreditEdges(register);
            record.addCreditReplicas(indexOf(replica));
            record.addCreditAmounts(amount);
            bytes += ROW_BYTES;
        });
    }

    /** Adds a receipt. Right after its tap it is small, because it can refer to the tap's row. */
    public void receipt(Receipt receipt) {
        ReceiptEntry.Builder entry = ReceiptEntries.entry(receipt);
        int rows = record.getEdgeMembersCount();
        if (rows > 0
                && previous.equals(receipt.outcome().version())
                && record.getEdgeMembers(rows - 1).equals(receipt.user())) {
            entry.setEdge(rows)
                    .clearUser()
                    .getOutcomeBuilder()
                    .clearVersionTime()
                    .clearVersionReplica();
        }
        ReceiptEntry built = entry.build();
        record.addReceipts(built);
        bytes += built.getSerializedSize() + ROW_BYTES;
    }

    /** Reserves room for a column that will be passed to {@link #seal}. Call it once for each column of a record. */
    public void reserveColumn(Subject subject, int kind) {
        indexOf(subject);
        // The room for a subject includes its column of kind 0.
        bytes += kind == 0 ? 0 : SUBJECT_BYTES;
    }

    /** Whether there is nothing to seal. */
    public boolean isEmpty() {
        return subjects.isEmpty() && record.getReceiptsCount() == 0;
    }

    /** An upper bound of the record's size, including the chain. */
    public int bytes() {
        return bytes;
    }

    /**
     * Ends the record.
     *
     * @param seq its number
     * @param previousChain the chain of the record before, 0 if there is none
     * @param committedAt the origin's clock now
     * @param columns those of the origin's columns that have changed, as they are now
     */
    public StoredRecord seal(
            long seq, long previousChain, HybridTimestamp committedAt, Map<Subject, PnVector> columns) {
        record.setCommittedAt(committedAt.packed());
        columns.forEach((subject, owned) -> owned.forEach((id, column) -> {
            record.addColumnSubjects(indexOf(subject));
            record.addColumnKinds(id.kind());
            record.addColumnPositives(column.positive());
            record.addColumnNegatives(column.negative());
        }));
        subjects.keySet().forEach(subject -> {
            record.addSubjectIds(subject.id());
            record.addSubjectRelations(subject.relation() - 1);
        });
        dropZeroColumns();
        return chained(seq, previousChain, record.build());
    }

    private StoredRecord chained(long seq, long previousChain, LogRecord built) {
        byte[] body = built.toByteArray();
        ByteBuffer chained = ByteBuffer.allocate(Long.BYTES + body.length)
                .putLong(Chain.next(previousChain, body, 0))
                .put(body);
        return new StoredRecord(origin, seq, chained.array());
    }

    private void dropZeroColumns() {
        if (Columnar.allZero(record.getSubjectRelationsList())) {
            record.clearSubjectRelations();
        }
        if (Columnar.allZero(record.getEdgeSubjectsList())) {
            record.clearEdgeSubjects();
        }
        if (Columnar.allZero(record.getEdgeCountersList())) {
            record.clearEdgeCounters();
        }
        if (Columnar.allZero(record.getEdgeFlagsList())) {
            record.clearEdgeFlags();
        }
        if (Columnar.allZero(record.getColumnSubjectsList())) {
            record.clearColumnSubjects();
        }
        if (Columnar.allZero(record.getColumnKindsList())) {
            record.clearColumnKinds();
        }
    }

    private int indexOf(Subject subject) {
        Integer known = subjects.get(subject);
        if (known != null) {
            return known;
        }
        subjects.put(subject, subjects.size());
        bytes += utf8Length(subject.id()) + SUBJECT_BYTES;
        return subjects.size() - 1;
    }

    private int indexOf(ReplicaId replica) {
        if (replica.equals(origin)) {
            return 0;
        }
        return replicas.computeIfAbsent(replica, added -> {
            record.addReplicas(added.toString());
            bytes += added.toString().length() + REPLICA_BYTES;
            return record.getReplicasCount();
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
