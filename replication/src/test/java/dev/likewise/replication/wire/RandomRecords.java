package dev.likewise.replication.wire;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.laws.Seeded;
import dev.likewise.crdt.laws.Values;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Records of all kinds: few keys and many, any credits, relations, times and ids. */
final class RandomRecords {
    /** What a record should say, and the record. */
    record Sample(DecodedRecord content, long seq, long previousChain, StoredRecord stored, int estimatedBytes) {}

    private RandomRecords() {}

    static Sample draw(Seeded random) {
        ReplicaId origin = random.pick(Values.REPLICAS);
        List<RegisterKey> keys = Values.EDGE_KEY.list(1, random.coin() ? 3 : 40).draw(random);
        List<DecodedRecord.Tap> taps = new ArrayList<>();
        for (int n = random.below(30); n > 0; n--) {
            taps.add(new DecodedRecord.Tap(random.pick(keys), register(origin, random)));
        }
        NavigableMap<Subject, PnVector> columns = new TreeMap<>();
        random.some(keys).forEach(key -> columns.put(key.subject(), PnVector.of(origin, Values.COLUMN.draw(random))));
        for (int n = random.coin() ? 0 : random.below(10); n > 0; n--) {
            RegisterKey key = random.pick(keys);
            int kind = random.pick(Values.KINDS);
            columns.merge(
                    key.subject(), PnVector.of(origin.forKind(kind), Values.COLUMN.draw(random)), PnVector::merge);
        }
        columns.values().removeIf(PnVector::isEmpty);
        DecodedRecord content = new DecodedRecord(Values.TIME.draw(random), taps, columns, List.of());
        return sealed(origin, content, Math.max(1, Values.NATURAL.draw(random)), random.anyLong());
    }

    private static Sample sealed(ReplicaId origin, DecodedRecord content, long seq, long previousChain) {
        RecordBuilder builder = builder(origin, content);
        StoredRecord stored = builder.seal(seq, previousChain, content.committedAt(), content.columns());
        return new Sample(content, seq, previousChain, stored, builder.bytes());
    }

    static RecordBuilder builder(ReplicaId origin, DecodedRecord content) {
        RecordBuilder builder = new RecordBuilder(origin);
        content.taps().forEach(tap -> builder.tap(tap.key(), tap.register()));
        content.columns()
                .forEach((subject, owned) -> owned.forEach((id, column) -> builder.reserveColumn(subject, id.kind())));
        return builder;
    }

    private static Register register(ReplicaId origin, Seeded random) {
        Register any = Values.EDGE.draw(random);
        HybridTimestamp time = Values.TIME.draw(random);
        boolean repeated = any.present() && random.coin();
        HybridTimestamp since = repeated ? new HybridTimestamp(time.packed() >>> 1) : time;
        return new Register(new Stamp(time, origin), any.present(), any.credits(), since, any.body());
    }
}
