package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.laws.Property;
import dev.likewise.crdt.laws.Values;
import dev.likewise.replication.proto.Lane;
import dev.likewise.replication.proto.SnapshotChunk;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.wire.ChunkReader.DecodedChunk;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Chunks and the count lane with kinds and bodies. {@link RecordRoundTripTest} has the records. */
class KindsOnTheWireTest {
    private static final ReplicaId A = ReplicaId.of("eu", "n1", "a");

    @Test
    void everyChunkReadsAsItWasBuilt(TestInfo info) {
        Property.of(info).check(500, random -> {
            Map<RegisterKey, Register> registers = new TreeMap<>();
            Map<Subject, PnVector> columns = new TreeMap<>();
            for (RegisterKey key : Values.EDGE_KEY.list(0, 20).draw(random)) {
                registers.put(key, Values.EDGE.draw(random));
                columns.put(key.subject(), Values.VECTOR.draw(random));
            }
            columns.values().removeIf(PnVector::isEmpty);
            ChunkBuilder builder = new ChunkBuilder();
            columns.forEach(builder::columns);
            registers.forEach(builder::register);

            DecodedChunk read = ChunkReader.read(builder.build());

            assertThat(read.columns()).isEqualTo(columns);
            assertThat(read.registers())
                    .extracting(row -> Map.entry(row.key(), row.register()))
                    .containsExactlyElementsOf(registers.entrySet());
        });
    }

    @Test
    void aChunkWhoseBodiesOrWritersDoNotFitIsRefused() throws Exception {
        Stamp stamp = new Stamp(HybridTimestamp.ofMicros(1), A);
        ChunkBuilder builder = new ChunkBuilder();
        builder.register(
                RegisterKey.like("p", "u"),
                CountingRule.put(0, Body.ERASED).apply(Register.NEVER, stamp).orElseThrow());
        SnapshotChunk sound = SnapshotChunk.parseFrom(builder.build());

        assertRefused(sound.toBuilder().setReplicas(0, A + "#1"), "a stamp that names a column");
        assertRefused(sound.toBuilder().clearEdgeFlags(), "a body that belongs to no register");
        assertRefused(sound.toBuilder().clearBodyRanks().clearBodyBytes(), "body is missing");
    }

    private static void assertRefused(SnapshotChunk.Builder chunk, String why) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ChunkReader.read(chunk.build().toByteArray()))
                .withMessageContaining(why);
    }

    @Test
    void everyMessageOfTheCountLaneReadsAsItWasBuilt(TestInfo info) {
        Property.of(info).check(500, random -> {
            NavigableMap<Subject, PnVector> columns = new TreeMap<>();
            Values.EDGE_KEY
                    .list(0, 20)
                    .draw(random)
                    .forEach(key -> columns.put(
                            key.subject(), Values.VECTOR.draw(random).ownedBy(A)));
            Message.CountLane sent = new Message.CountLane(Values.POSITION.draw(random), columns);

            assertThat(Frames.message(Frames.of(0, sent).getLane(), A)).isEqualTo(sent);
        });
    }

    @Test
    void aLaneWhoseKindsDoNotFitIsRefused() {
        NavigableMap<Subject, PnVector> columns =
                new TreeMap<>(Map.of(Subject.post("p"), PnVector.of(A.forKind(1), new PnCounter(1, 0))));
        Lane sound = Frames.of(0, new Message.CountLane(new LogPosition(1, 1), columns))
                .getLane();

        for (Lane.Builder lane : List.of(
                sound.toBuilder().setKindRows(0, 1),
                sound.toBuilder().setKindRows(0, -1),
                sound.toBuilder().setKindKinds(0, Register.KINDS),
                sound.toBuilder().setKindPositives(0, -1),
                sound.toBuilder().clearKindNegatives())) {
            assertThatIllegalArgumentException().isThrownBy(() -> Frames.message(lane.build(), A));
        }
    }
}
