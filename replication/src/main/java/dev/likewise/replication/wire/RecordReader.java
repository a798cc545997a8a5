package dev.likewise.replication.wire;

import static dev.likewise.replication.wire.Columnar.cell;
import static dev.likewise.replication.wire.Columnar.require;
import static dev.likewise.replication.wire.Columnar.requireLength;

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
import dev.likewise.replication.proto.LogRecord;
import dev.likewise.replication.proto.ReceiptEntry;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.StoredRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;

/** Reads one log record and refuses what {@link RecordBuilder} could not have written. */
public final class RecordReader {
    private final ReplicaId origin;
    private final LogRecord record;
    private List<Subject> subjects = List.of();

    private RecordReader(ReplicaId origin, LogRecord record) {
        this.origin = origin;
        this.record = record;
    }

    /**
     * Reads a record.
     *
     * @throws IllegalArgumentException if it cannot be read; the message says why
     */
    public static DecodedRecord read(StoredRecord stored) {
        try {
            byte[] bytes = stored.bytes();
            LogRecord body = LogRecord.parser().parseFrom(bytes, Long.BYTES, bytes.length - Long.BYTES);
            return new RecordReader(stored.origin(), body).decode();
        } catch (IOException | ArithmeticException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("record " + stored + ": " + e.getMessage(), e);
        }
    }

    private DecodedRecord decode() {
        if (record.getVersion() != RecordBuilder.VERSION) {
            throw new IllegalArgumentException("record of version " + record.getVersion() + " (expected: "
                    + RecordBuilder.VERSION + "); update this node");
        }
        subjects = Columnar.subjects(record.getSubjectIdsList(), record.getSubjectRelationsList());
        List<DecodedRecord.Tap> taps = readTaps();
        return new DecodedRecord(new HybridTimestamp(record.getCommittedAt()), taps, readColumns(), readReceipts(taps));
    }

    private List<Receipt> readReceipts(List<DecodedRecord.Tap> taps) {
        List<Receipt> receipts = new ArrayList<>();
        for (ReceiptEntry entry : record.getReceiptsList()) {
            if (entry.getEdge() == 0) {
                receipts.add(ReceiptEntries.receipt(entry));
            } else {
                DecodedRecord.Tap tap = taps.get(entry.getEdge() - 1);
                receipts.add(ReceiptEntries.receipt(
                        entry, tap.key().member(), tap.register().stamp()));
            }
        }
        return receipts;
    }

    private List<DecodedRecord.Tap> readTaps() {
        int n = record.getEdgeMembersCount();
        requireLength("edge_subjects", record.getEdgeSubjectsCount(), n, true);
        requireLength("edge_micros", record.getEdgeMicrosCount(), n, false);
        requireLength("edge_counters", record.getEdgeCountersCount(), n, true);
        requireLength("edge_flags", record.getEdgeFlagsCount(), n, true);
        NavigableMap<Integer, Credits> explicit = readCredits();
        NavigableMap<Integer, HybridTimestamp> since =
                Columnar.since(record.getSinceEdgesList(), record.getSinceTimesList());
        List<DecodedRecord.Tap> taps = new ArrayList<>(n);
        Queue<Body> bodies = Columnar.bodies(record.getBodyRanksList(), record.getBodyBytesList());
        long micros = 0;
        for (int i = 0; i < n; i++) {
            micros = Math.addExact(micros, record.getEdgeMicros(i));
            taps.add(readTap(i, micros, explicit, since, bodies));
        }
        require(explicit.isEmpty(), "listed credits that belong to no register");
        require(since.isEmpty(), "a since time that belongs to no register");
        require(bodies.isEmpty(), "a body that belongs to no register");
        return taps;
    }

    private DecodedRecord.Tap readTap(
            int i,
            long micros,
            Map<Integer, Credits> explicit,
            Map<Integer, HybridTimestamp> since,
            Queue<Body> bodies) {
        int flags = cell(record.getEdgeFlagsList(), i);
        require((flags & ~Columnar.FLAGS) == 0, "unknown register flags; update this node");
        HybridTimestamp time = HybridTimestamp.of(micros, cell(record.getEdgeCountersList(), i));
        RegisterKey key = new RegisterKey(
                subjects.get(cell(record.getEdgeSubjectsList(), i)), Ids.check("member", record.getEdgeMembers(i)));
        Register register = Columnar.register(key, i, flags, new Stamp(time, origin), explicit, since, bodies);
        return new DecodedRecord.Tap(key, register);
    }

    private NavigableMap<Integer, Credits> readCredits() {
        List<ReplicaId> replicas = new ArrayList<>();
        replicas.add(origin);
        record.getReplicasList().forEach(text -> replicas.add(ReplicaId.parseColumn(text)));
        return Columnar.credits(
                record.getCreditEdgesList(), record.getCreditReplicasList(), record.getCreditAmountsList(), replicas);
    }

    private Map<Subject, PnVector> readColumns() {
        int n = record.getColumnPositivesCount();
        requireLength("column_subjects", record.getColumnSubjectsCount(), n, true);
        requireLength("column_negatives", record.getColumnNegativesCount(), n, false);
        requireLength("column_kinds", record.getColumnKindsCount(), n, true);
        Map<Subject, PnVector> columns = new TreeMap<>();
        for (int i = 0; i < n; i++) {
            Subject subject = subjects.get(cell(record.getColumnSubjectsList(), i));
            PnCounter column = new PnCounter(record.getColumnPositives(i), record.getColumnNegatives(i));
            ReplicaId id = origin.forKind(cell(record.getColumnKindsList(), i));
            PnVector known = columns.getOrDefault(subject, PnVector.EMPTY);
            require(known.column(id).equals(PnCounter.ZERO), "two columns of one subject");
            columns.put(subject, known.with(id, column));
        }
        return columns;
    }

    /**
     * A decoded log record.
     *
     * @param committedAt the origin's clock when it made the record
     * @param taps the origin's taps, in order
     * @param columns the origin's changed columns, with their values after the record
     * @param receipts the answers to taps with an idempotency key, for the origin's siblings
     */
    public record DecodedRecord(
            HybridTimestamp committedAt, List<Tap> taps, Map<Subject, PnVector> columns, List<Receipt> receipts) {

        /** One write of a register. */
        public record Tap(RegisterKey key, Register register) {}
    }
}
