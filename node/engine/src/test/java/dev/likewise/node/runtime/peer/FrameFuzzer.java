package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.peer.FrameCodec.FrameDecoder;
import dev.likewise.node.runtime.peer.FrameCodec.MalformedFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.ChunkBuilder;
import dev.likewise.replication.wire.ChunkReader;
import dev.likewise.replication.wire.DeltaBuilder;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaScan;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.Message;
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
            assertThat(stream.get(i) instanceof Frame
                            || (stream.get(i) instanceof MalformedFrame && i == stream.size() - 1))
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
            checkDelta(input);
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
        assertThat(DeltaScan.countRegisters(frame.getDeltas())).isNotNegative();
        accepted(() -> Frames.merge(MemberTable.EMPTY, frame.getReport().getMembersList()))
                .ifPresent(members -> assertThat(
                                Frames.merge(members, frame.getReport().getMembersList()))
                        .isEqualTo(members));
        accepted(() -> Frames.forShard(frame, PEER)).flatMap(decoded -> decoded).ifPresent(decoded -> {
            Frame encoded = Frames.of(decoded.shard(), decoded.message());
            Frames.ForShard again = Frames.forShard(encoded, PEER).orElseThrow();
            assertThat(Frames.of(again.shard(), again.message())).isEqualTo(encoded);
            if (decoded.message() instanceof Message.Deltas deltas) {
                deltas.deltas().forEach(FrameFuzzer::checkDelta);
            } else if (decoded.message() instanceof Message.SnapshotPart part) {
                checkChunk(part.content());
            }
        });
    }

    private static void checkDelta(byte[] bytes) {
        accepted(() -> DeltaReader.read(new StoredDelta(PEER, 1, bytes))).ifPresent(delta -> {
            DeltaBuilder builder = new DeltaBuilder(PEER);
            delta.registers().forEach(tap -> builder.register(tap.key(), tap.register()));
            delta.idempotencyRecords().forEach(builder::idempotencyRecord);
            StoredDelta sealed = builder.seal(1, 0, delta.committedAt(), delta.counterEntries());
            DeltaReader.DecodedDelta again = DeltaReader.read(sealed);
            assertThat(again).isEqualTo(delta);
        });
    }

    private static void checkChunk(byte[] bytes) {
        accepted(() -> SnapshotHeads.read(bytes))
                .ifPresent(head -> assertThat(SnapshotHeads.read(SnapshotHeads.write(head)))
                        .isEqualTo(head));
        accepted(() -> ChunkReader.read(bytes)).ifPresent(chunk -> {
            ChunkBuilder builder = new ChunkBuilder();
            chunk.counterEntries().forEach(builder::counterEntries);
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
