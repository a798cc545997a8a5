package dev.likewise.replication.wire;

import static dev.likewise.replication.wire.Columnar.require;
import static dev.likewise.replication.wire.Columnar.requireLength;
import static dev.likewise.replication.wire.Columnar.valueAt;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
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
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;

/** Decodes one delta, rejecting anything that {@link DeltaBuilder} could not have written. */
public final class DeltaReader {
    private final ReplicaId origin;
    private final Delta delta;
    private List<Subject> subjects = List.of();

    private DeltaReader(ReplicaId origin, Delta delta) {
        this.origin = origin;
        this.delta = delta;
    }

    /**
     * Decodes a delta.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static DecodedDelta read(StoredDelta stored) {
        try {
            byte[] bytes = stored.bytes();
            Delta body = Delta.parser().parseFrom(bytes, Long.BYTES, bytes.length - Long.BYTES);
            return new DeltaReader(stored.origin(), body).decode();
        } catch (IOException | ArithmeticException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("delta " + stored + ": " + e.getMessage(), e);
        }
    }

    private DecodedDelta decode() {
        if (delta.getVersion() != DeltaBuilder.VERSION) {
            throw new IllegalArgumentException("delta of version " + delta.getVersion() + " (expected: "
                    + DeltaBuilder.VERSION + "); update this node");
        }
        subjects = Columnar.subjects(delta.getSubjectIdsList(), delta.getSubjectRelationsList());
        List<DecodedDelta.Register> taps = readTaps();
        return new DecodedDelta(
                new HybridTimestamp(delta.getCommittedAt()), taps, readEntries(), readIdempotencyRecords(taps));
    }

    private List<IdempotencyRecord> readIdempotencyRecords(List<DecodedDelta.Register> taps) {
        List<IdempotencyRecord> idempotencyRecords = new ArrayList<>();
        for (IdempotencyEntry entry : delta.getIdempotencyRecordsList()) {
            if (entry.getRegister() == 0) {
                idempotencyRecords.add(IdempotencyEntries.idempotencyRecord(entry));
            } else {
                DecodedDelta.Register tap = taps.get(entry.getRegister() - 1);
                idempotencyRecords.add(IdempotencyEntries.idempotencyRecord(
                        entry, tap.key().element(), tap.register().stamp()));
            }
        }
        return idempotencyRecords;
    }

    private List<DecodedDelta.Register> readTaps() {
        int n = delta.getRegisterElementsCount();
        requireLength("register_subjects", delta.getRegisterSubjectsCount(), n, true);
        requireLength("register_micros", delta.getRegisterMicrosCount(), n, false);
        requireLength("register_counters", delta.getRegisterCountersCount(), n, true);
        requireLength("register_flags", delta.getRegisterFlagsCount(), n, true);
        NavigableMap<Integer, Credits> explicit = readCredits();
        NavigableMap<Integer, HybridTimestamp> since =
                Columnar.since(delta.getSinceRegistersList(), delta.getSinceTimesList());
        List<DecodedDelta.Register> taps = new ArrayList<>(n);
        Queue<Body> bodies = Columnar.bodies(delta.getBodyRanksList(), delta.getBodyBytesList());
        long micros = 0;
        for (int i = 0; i < n; i++) {
            micros = Math.addExact(micros, delta.getRegisterMicros(i));
            taps.add(readTap(i, micros, explicit, since, bodies));
        }
        require(explicit.isEmpty(), "listed credits that belong to no register");
        require(since.isEmpty(), "a since time that belongs to no register");
        require(bodies.isEmpty(), "a body that belongs to no register");
        return taps;
    }

    private DecodedDelta.Register readTap(
            int i,
            long micros,
            Map<Integer, Credits> explicit,
            Map<Integer, HybridTimestamp> since,
            Queue<Body> bodies) {
        int flags = valueAt(delta.getRegisterFlagsList(), i);
        require((flags & ~Columnar.FLAGS) == 0, "unknown register flags; update this node");
        HybridTimestamp time = HybridTimestamp.of(micros, valueAt(delta.getRegisterCountersList(), i));
        RegisterKey key = new RegisterKey(
                subjects.get(valueAt(delta.getRegisterSubjectsList(), i)),
                Ids.check("member", delta.getRegisterElements(i)));
        LwwRegister register = Columnar.register(key, i, flags, new Stamp(time, origin), explicit, since, bodies);
        return new DecodedDelta.Register(key, register);
    }

    private NavigableMap<Integer, Credits> readCredits() {
        List<ReplicaId> replicas = new ArrayList<>();
        replicas.add(origin);
        delta.getReplicasList().forEach(text -> replicas.add(ReplicaId.parseEntry(text)));
        return Columnar.credits(
                delta.getCreditRegistersList(), delta.getCreditReplicasList(), delta.getCreditAmountsList(), replicas);
    }

    private Map<Subject, PnVector> readEntries() {
        int n = delta.getEntryPositivesCount();
        requireLength("entry_subjects", delta.getEntrySubjectsCount(), n, true);
        requireLength("entry_negatives", delta.getEntryNegativesCount(), n, false);
        requireLength("entry_kinds", delta.getEntryKindsCount(), n, true);
        Map<Subject, PnVector> entries = new LinkedHashMap<>();
        for (int i = 0; i < n; i++) {
            Subject subject = subjects.get(valueAt(delta.getEntrySubjectsList(), i));
            CounterEntry entry = new CounterEntry(delta.getEntryPositives(i), delta.getEntryNegatives(i));
            ReplicaId id = origin.forKind(valueAt(delta.getEntryKindsList(), i));
            PnVector known = entries.getOrDefault(subject, PnVector.EMPTY);
            require(known.counterEntry(id).equals(CounterEntry.ZERO), "a duplicate counter entry");
            entries.put(subject, known.with(id, entry));
        }
        return entries;
    }

    /**
     * A decoded delta: the fragment of the origin's state that changed.
     *
     * @param committedAt the origin's clock when it sealed the delta
     * @param registers the registers that the origin wrote, in order
     * @param counterEntries the origin's changed counter entries, with their values after the delta
     * @param idempotencyRecords the outcomes of taps with an idempotency key, for the origin's siblings
     */
    public record DecodedDelta(
            HybridTimestamp committedAt,
            List<Register> registers,
            Map<Subject, PnVector> counterEntries,
            List<IdempotencyRecord> idempotencyRecords) {

        /** One write of a register. */
        public record Register(RegisterKey key, LwwRegister register) {}
    }
}
