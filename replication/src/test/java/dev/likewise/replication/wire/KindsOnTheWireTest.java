package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Values;
import dev.likewise.replication.proto.CountLaneFrame;
import dev.likewise.replication.proto.SnapshotChunk;
import dev.likewise.replication.wire.ChunkReader.DecodedChunk;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Chunks and the count lane with kinds and bodies. {@link DeltaRoundTripTest} has the deltas. */
class KindsOnTheWireTest {
    private static final ReplicaId A = ReplicaId.of("eu", "n1", "a");

    @Test
    void everyChunkRoundTrips(TestInfo info) {
        Property.of(info).check(500, random -> {
            Map<RegisterKey, LwwRegister> registers = new TreeMap<>();
            Map<Subject, PnVector> entries = new TreeMap<>();
            for (RegisterKey key : Values.REGISTER_KEY.list(0, 20).draw(random)) {
                registers.put(key, Values.REGISTER.draw(random));
                entries.put(key.subject(), Values.VECTOR.draw(random));
            }
            entries.values().removeIf(PnVector::isEmpty);
            ChunkBuilder builder = new ChunkBuilder();
            entries.forEach(builder::counterEntries);
            registers.forEach(builder::register);

            DecodedChunk read = ChunkReader.read(builder.build());

            assertThat(read.counterEntries()).isEqualTo(entries);
            assertThat(read.registers())
                    .extracting(row -> Map.entry(row.key(), row.register()))
                    .containsExactlyElementsOf(registers.entrySet());
        });
    }

    @Test
    void aChunkWhoseBodiesOrWritersDoNotFitIsRejected() throws Exception {
        Stamp stamp = new Stamp(HybridTimestamp.ofMicros(1), A);
        ChunkBuilder builder = new ChunkBuilder();
        builder.register(
                RegisterKey.like("p", "u"),
                CountingRule.put(0, Body.ERASED).apply(LwwRegister.NEVER, stamp).orElseThrow());
        SnapshotChunk valid = SnapshotChunk.parseFrom(builder.build());

        assertRejected(valid.toBuilder().setReplicas(0, A + "#1"), "a stamp whose replica id has a kind");
        assertRejected(valid.toBuilder().clearRegisterFlags(), "a body that belongs to no register");
        assertRejected(valid.toBuilder().clearBodyRanks().clearBodyBytes(), "body is missing");
    }

    private static void assertRejected(SnapshotChunk.Builder chunk, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ChunkReader.read(chunk.build().toByteArray()))
                .withMessageContaining(reason);
    }

    @Test
    void everyCountLaneMessageRoundTrips(TestInfo info) {
        Property.of(info).check(500, random -> {
            NavigableMap<Subject, PnVector> entries = new TreeMap<>();
            Values.REGISTER_KEY
                    .list(0, 20)
                    .draw(random)
                    .forEach(key -> entries.put(
                            key.subject(), Values.VECTOR.draw(random).ownedBy(A)));
            Message.CountLane sent = new Message.CountLane(Values.POSITION.draw(random), entries);

            assertThat(Frames.message(Frames.of(0, sent).getLane(), A)).isEqualTo(sent);
        });
    }

    @Test
    void aLaneWhoseKindsDoNotFitIsRejected() {
        NavigableMap<Subject, PnVector> entries =
                new TreeMap<>(Map.of(Subject.post("p"), PnVector.of(A.forKind(1), new CounterEntry(1, 0))));
        CountLaneFrame valid = Frames.of(0, new Message.CountLane(new LogPosition(1, 1), entries))
                .getLane();

        for (CountLaneFrame.Builder lane : List.of(
                valid.toBuilder().setKindRows(0, 1),
                valid.toBuilder().setKindRows(0, -1),
                valid.toBuilder().setKindKinds(0, LwwRegister.KINDS),
                valid.toBuilder().setKindPositives(0, -1),
                valid.toBuilder().clearKindNegatives())) {
            assertThatIllegalArgumentException().isThrownBy(() -> Frames.message(lane.build(), A));
        }
    }
}
