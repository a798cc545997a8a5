package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.UnknownFieldSet;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.replication.proto.Delta;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class DeltaRoundTripTest {
    private static final ReplicaId A = ReplicaId.of("a", "n", "1");

    @Test
    void everyDeltaRoundTrips(TestInfo info) {
        Property.of(info).check(2_000, random -> {
            RandomDeltas.Sample sample = RandomDeltas.draw(random);

            assertThat(DeltaReader.read(sample.stored())).isEqualTo(sample.content());
        });
    }

    @Test
    void deltaNeverExceedsTheBuildersSizeBound(TestInfo info) {
        Property.of(info).check(2_000, random -> {
            RandomDeltas.Sample sample = RandomDeltas.draw(random);

            assertThat(sample.stored().bytes().length).isLessThanOrEqualTo(sample.estimatedBytes());
        });
    }

    @Test
    void everyDeltaCarriesItsChain(TestInfo info) {
        Property.of(info).check(500, random -> {
            RandomDeltas.Sample sample = RandomDeltas.draw(random);
            byte[] bytes = sample.stored().bytes();

            assertThat(sample.stored().seq()).isEqualTo(sample.seq());
            assertThat(sample.stored().chain()).isEqualTo(Chain.next(sample.previousChain(), bytes, Long.BYTES));
        });
    }

    @Test
    void tapsOnOneKeyKeepTheirOrder() {
        RegisterKey key = RegisterKey.like("p", "u");
        DeltaBuilder builder = new DeltaBuilder(A);
        builder.register(key, register(1, true, Credits.of(A, 1)));
        builder.register(key, register(2, true, Credits.of(A, 1)));
        builder.register(key, register(3, false, Credits.NONE));
        DecodedDelta read = DeltaReader.read(builder.seal(1, 0, HybridTimestamp.ofMicros(3), Map.of()));

        assertThat(read.registers())
                .extracting(
                        tap -> tap.register().present(),
                        tap -> tap.register().stamp().time().micros())
                .containsExactly(tuple(true, 1L), tuple(true, 2L), tuple(false, 3L));
    }

    @Test
    void stampsMayDecreaseWithinADelta() {
        DeltaBuilder builder = new DeltaBuilder(A);
        builder.register(RegisterKey.like("p", "u"), register(HybridTimestamp.MAX_MICROS, true, Credits.of(A, 1)));
        builder.register(RegisterKey.like("p", "v"), register(0, true, Credits.of(A, 1)));
        DecodedDelta read = DeltaReader.read(builder.seal(1, 0, HybridTimestamp.ZERO, Map.of()));

        assertThat(read.registers())
                .extracting(tap -> tap.register().stamp().time().micros())
                .containsExactly(HybridTimestamp.MAX_MICROS, 0L);
    }

    @Test
    void oneIdInSeveralRelationsIsSeveralSubjects() {
        DeltaBuilder builder = new DeltaBuilder(A);
        List<Subject> subjects = List.of(
                new Subject(Relation.of(1), "x"), new Subject(Relation.of(2), "x"), new Subject(Relation.of(255), "x"));
        subjects.forEach(
                subject -> builder.register(new RegisterKey(subject, "m"), register(1, true, Credits.of(A, 1))));
        DecodedDelta read = DeltaReader.read(builder.seal(
                1, 0, HybridTimestamp.ZERO, Map.of(subjects.get(1), PnVector.of(A, new CounterEntry(1, 2)))));

        assertThat(read.registers()).extracting(tap -> tap.key().subject()).isEqualTo(subjects);
        assertThat(read.counterEntries())
                .containsOnly(Map.entry(subjects.get(1), PnVector.of(A, new CounterEntry(1, 2))));
    }

    @Test
    void fieldsOfALaterVersionSurviveRelayingAndKeepTheChain() throws Exception {
        byte[] body = Delta.newBuilder()
                .setVersion(DeltaBuilder.VERSION)
                .addSubjectIds("p")
                .addRegisterElements("u")
                .addRegisterMicros(7)
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                900,
                                UnknownFieldSet.Field.newBuilder()
                                        .addFixed64(42)
                                        .build())
                        .build())
                .build()
                .toByteArray();
        byte[] bytes = ByteBuffer.allocate(Long.BYTES + body.length)
                .putLong(Chain.next(0, body, 0))
                .put(body)
                .array();
        StoredDelta stored = new StoredDelta(A, 1, bytes);

        byte[] frame = Frames.of(0, Message.Deltas.of(List.of(stored))).toByteArray();
        byte[] relayed =
                Frames.message(Frame.parseFrom(frame).getDeltas()).deltas().get(0);

        assertThat(relayed).isEqualTo(bytes);
        assertThat(Chain.next(0, relayed, Long.BYTES)).isEqualTo(stored.chain());
        assertThat(DeltaReader.read(new StoredDelta(A, 1, relayed)).registers()).hasSize(1);
        assertThat(Arrays.copyOfRange(relayed, Long.BYTES, relayed.length)).isEqualTo(body);
    }

    private static LwwRegister register(long micros, boolean present, Credits credits) {
        return new LwwRegister(new Stamp(HybridTimestamp.ofMicros(micros), A), present, credits);
    }
}
