package dev.likewise.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.peer.FrameCodec.FrameDecoder;
import dev.likewise.node.peer.FrameCodec.Garbled;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.ChunkBuilder;
import dev.likewise.replication.wire.ChunkReader;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.RecordBuilder;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordScan;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.testkit.Allocations;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The input is a peer's byte stream, and also the content of one frame, one log record and one snapshot chunk. Decoders
 * may only throw {@link IllegalArgumentException}, and whatever they accept must survive a round trip.
 */
public final class FrameFuzzer {
    private static final ReplicaId PEER = ReplicaId.of("eu", "eu-1", "k3");
    private static final int FRAME_BYTES_MAX = 16 << 20;

    private FrameFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        List<Object> stream = decode(input, input.length);
        assertThat(decode(input, 5)).isEqualTo(stream);
        for (int i = 0; i < stream.size(); i++) {
            assertThat(stream.get(i) instanceof Frame || (stream.get(i) instanceof Garbled && i == stream.size() - 1))
                    .isTrue();
        }
        byte[] framed = ByteBuffer.allocate(Integer.BYTES + input.length)
                .putInt(input.length)
                .put(input)
                .array();
        Allocations.requireProportionalTo(input, () -> {
            if (decode(framed, framed.length).get(0) instanceof Frame frame) {
                checkFrame(frame);
            }
            // Inside a frame, most mutations of these would only break an enclosing length.
            checkRecord(input);
            checkChunk(input);
        });
    }

    private static List<Object> decode(byte[] bytes, int piece) {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(FRAME_BYTES_MAX));
        for (int at = 0; at < bytes.length; at += piece) {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes, at, Math.min(piece, bytes.length - at)));
        }
        channel.finish();
        return new ArrayList<>(channel.inboundMessages());
    }

    private static void checkFrame(Frame frame) {
        // Metrics count registers before the frame is validated.
        assertThat(RecordScan.countRegisters(frame.getRecords())).isNotNegative();
        accepted(() -> Frames.merge(MemberTable.EMPTY, frame.getReport().getMembersList()))
                .ifPresent(members -> assertThat(
                                Frames.merge(members, frame.getReport().getMembersList()))
                        .isEqualTo(members));
        accepted(() -> Frames.forShard(frame, PEER)).flatMap(decoded -> decoded).ifPresent(decoded -> {
            Frame encoded = Frames.of(decoded.shard(), decoded.message());
            Frames.ForShard again = Frames.forShard(encoded, PEER).orElseThrow();
            assertThat(Frames.of(again.shard(), again.message())).isEqualTo(encoded);
            if (decoded.message() instanceof Message.Records records) {
                records.records().forEach(FrameFuzzer::checkRecord);
            } else if (decoded.message() instanceof Message.SnapshotPart part) {
                checkChunk(part.content());
            }
        });
    }

    private static void checkRecord(byte[] bytes) {
        accepted(() -> RecordReader.read(new StoredRecord(PEER, 1, bytes))).ifPresent(record -> {
            RecordBuilder builder = new RecordBuilder(PEER);
            record.taps().forEach(tap -> builder.tap(tap.key(), tap.register()));
            record.receipts().forEach(builder::receipt);
            StoredRecord sealed = builder.seal(1, 0, record.committedAt(), record.columns());
            RecordReader.DecodedRecord again = RecordReader.read(sealed);
            assertThat(again).isEqualTo(record);
            assertThat(RecordScan.movedSubjects(sealed))
                    .isEqualTo(again.columns().keySet());
        });
    }

    private static void checkChunk(byte[] bytes) {
        accepted(() -> SnapshotHeads.read(bytes))
                .ifPresent(head -> assertThat(SnapshotHeads.read(SnapshotHeads.write(head)))
                        .isEqualTo(head));
        accepted(() -> ChunkReader.read(bytes)).ifPresent(chunk -> {
            ChunkBuilder builder = new ChunkBuilder();
            chunk.columns().forEach(builder::columns);
            chunk.registers().forEach(row -> builder.register(row.key(), row.register()));
            assertThat(ChunkReader.read(builder.build())).isEqualTo(chunk);
        });
    }

    private static <T> Optional<T> accepted(Supplier<T> decoding) {
        try {
            return Optional.of(decoding.get());
        } catch (IllegalArgumentException malformed) {
            assertThat(malformed.getMessage()).isNotBlank();
            return Optional.empty();
        }
    }
}
