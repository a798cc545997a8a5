package dev.likewise.replication.wire;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.crdt.invariants.Values;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Deltas of all kinds: few keys and many, any credits, relations, times and ids. */
final class RandomDeltas {
    /** A delta and its expected content. */
    record Sample(DecodedDelta content, long seq, long previousChain, StoredDelta stored, int estimatedBytes) {}

    private RandomDeltas() {}

    static Sample draw(Seeded random) {
        ReplicaId origin = random.pick(Values.REPLICAS);
        List<RegisterKey> keys =
                Values.REGISTER_KEY.list(1, random.coin() ? 3 : 40).draw(random);
        List<DecodedDelta.Register> taps = new ArrayList<>();
        for (int n = random.below(30); n > 0; n--) {
            taps.add(new DecodedDelta.Register(random.pick(keys), register(origin, random)));
        }
        NavigableMap<Subject, PnVector> entries = new TreeMap<>();
        random.some(keys)
                .forEach(key -> entries.put(key.subject(), PnVector.of(origin, Values.COUNTER_ENTRY.draw(random))));
        for (int n = random.coin() ? 0 : random.below(10); n > 0; n--) {
            RegisterKey key = random.pick(keys);
            int kind = random.pick(Values.KINDS);
            entries.merge(
                    key.subject(),
                    PnVector.of(origin.forKind(kind), Values.COUNTER_ENTRY.draw(random)),
                    PnVector::merge);
        }
        entries.values().removeIf(PnVector::isEmpty);
        DecodedDelta content = new DecodedDelta(Values.TIME.draw(random), taps, entries, List.of());
        return sealed(origin, content, Math.max(1, Values.NATURAL.draw(random)), random.anyLong());
    }

    private static Sample sealed(ReplicaId origin, DecodedDelta content, long seq, long previousChain) {
        DeltaBuilder builder = builder(origin, content);
        StoredDelta stored = builder.seal(seq, previousChain, content.committedAt(), content.counterEntries());
        return new Sample(content, seq, previousChain, stored, builder.bytes());
    }

    static DeltaBuilder builder(ReplicaId origin, DecodedDelta content) {
        DeltaBuilder builder = new DeltaBuilder(origin);
        content.registers().forEach(tap -> builder.register(tap.key(), tap.register()));
        content.counterEntries()
                .forEach((subject, owned) -> owned.forEach((id, entry) -> builder.reserveEntry(subject, id.kind())));
        return builder;
    }

    private static LwwRegister register(ReplicaId origin, Seeded random) {
        LwwRegister any = Values.REGISTER.draw(random);
        HybridTimestamp time = Values.TIME.draw(random);
        boolean repeated = any.present() && random.coin();
        HybridTimestamp since = repeated ? new HybridTimestamp(time.packed() >>> 1) : time;
        return new LwwRegister(new Stamp(time, origin), any.present(), any.credits(), since, any.body());
    }
}
