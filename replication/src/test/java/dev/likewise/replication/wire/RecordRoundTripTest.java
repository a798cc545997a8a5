package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.UnknownFieldSet;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.laws.Property;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.LogRecord;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class RecordRoundTripTest {
    private static final ReplicaId A = ReplicaId.of("a", "n", "1");

    @Test
    void everyRecordReadsAsItWasBuilt(TestInfo info) {
        Property.of(info).check(2_000, random -> {
            RandomRecords.Sample sample = RandomRecords.draw(random);

            assertThat(RecordReader.read(sample.stored())).isEqualTo(sample.content());
        });
    }

    @Test
    void noRecordIsLargerThanItsBuilderSaid(TestInfo info) {
        Property.of(info).check(2_000, random -> {
            RandomRecords.Sample sample = RandomRecords.draw(random);

            assertThat(sample.stored().bytes().length).isLessThanOrEqualTo(sample.estimatedBytes());
        });
    }

    @Test
    void everyRecordCarriesItsChain(TestInfo info) {
        Property.of(info).check(500, random -> {
            RandomRecords.Sample sample = RandomRecords.draw(random);
            byte[] bytes = sample.stored().bytes();

            assertThat(sample.stored().seq()).isEqualTo(sample.seq());
            assertThat(sample.stored().chain()).isEqualTo(Chain.next(sample.previousChain(), bytes, Long.BYTES));
        });
    }

    @Test
    void severalTapsOnOneKeyStandInTheirOrder() {
        RegisterKey key = RegisterKey.like("p", "u");
        RecordBuilder builder = new RecordBuilder(A);
        builder.tap(key, register(1, true, Credits.of(A, 1)));
        builder.tap(key, register(2, true, Credits.of(A, 1)));
        builder.tap(key, register(3, false, Credits.NONE));
        DecodedRecord read = RecordReader.read(builder.seal(1, 0, HybridTimestamp.ofMicros(3), Map.of()));

        assertThat(read.taps())
                .extracting(
                        tap -> tap.register().present(),
                        tap -> tap.register().stamp().time().micros())
                .containsExactly(tuple(true, 1L), tuple(true, 2L), tuple(false, 3L));
    }

    @Test
    void lateTapMayBeBeforeTheOneBeforeIt() {
        RecordBuilder builder = new RecordBuilder(A);
        builder.tap(RegisterKey.like("p", "u"), register(HybridTimestamp.MAX_MICROS, true, Credits.of(A, 1)));
        builder.tap(RegisterKey.like("p", "v"), register(0, true, Credits.of(A, 1)));
        DecodedRecord read = RecordReader.read(builder.seal(1, 0, HybridTimestamp.ZERO, Map.of()));

        assertThat(read.taps())
                .extracting(tap -> tap.register().stamp().time().micros())
                .containsExactly(HybridTimestamp.MAX_MICROS, 0L);
    }

    @Test
    void oneIdInSeveralRelationsIsSeveralSubjects() {
        RecordBuilder builder = new RecordBuilder(A);
        List<Subject> subjects = List.of(new Subject(1, "x"), new Subject(2, "x"), new Subject(255, "x"));
        subjects.forEach(subject -> builder.tap(new RegisterKey(subject, "m"), register(1, true, Credits.of(A, 1))));
        DecodedRecord read = RecordReader.read(builder.seal(
                1, 0, HybridTimestamp.ZERO, Map.of(subjects.get(1), PnVector.of(A, new PnCounter(1, 2)))));

        assertThat(read.taps()).extracting(tap -> tap.key().subject()).isEqualTo(subjects);
        assertThat(read.columns()).containsOnly(Map.entry(subjects.get(1), PnVector.of(A, new PnCounter(1, 2))));
    }

    @Test
    void fieldsOfALaterVersionSurviveRelayingAndKeepTheChain() throws Exception {
        byte[] body = LogRecord.newBuilder()
                .setVersion(RecordBuilder.VERSION)
                .addSubjectIds("p")
                .addEdgeMembers("u")
                .addEdgeMicros(7)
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
        StoredRecord stored = new StoredRecord(A, 1, bytes);

        byte[] frame = Frames.of(0, Message.Records.of(List.of(stored))).toByteArray();
        byte[] relayed =
                Frames.message(Frame.parseFrom(frame).getRecords()).records().get(0);

        assertThat(relayed).isEqualTo(bytes);
        assertThat(Chain.next(0, relayed, Long.BYTES)).isEqualTo(stored.chain());
        assertThat(RecordReader.read(new StoredRecord(A, 1, relayed)).taps()).hasSize(1);
        assertThat(Arrays.copyOfRange(relayed, Long.BYTES, relayed.length)).isEqualTo(body);
    }

    private static Register register(long micros, boolean present, Credits credits) {
        return new Register(new Stamp(HybridTimestamp.ofMicros(micros), A), present, credits);
    }
}
