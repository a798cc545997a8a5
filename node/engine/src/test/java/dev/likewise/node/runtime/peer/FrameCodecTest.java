package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.likewise.node.runtime.peer.FrameCodec.FrameDecoder;
import dev.likewise.node.runtime.peer.FrameCodec.FrameEncoder;
import dev.likewise.node.runtime.peer.FrameCodec.MalformedFrame;
import dev.likewise.replication.proto.AckFrame;
import dev.likewise.replication.proto.DeltasFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.Position;
import dev.likewise.replication.proto.PullFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FrameCodecTest {
    private static final int LIMIT = 10_000;
    private static final long SEED = 20_251;

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    void framesRoundTripUnderAnyFragmentation() {
        for (int round = 0; round < 200; round++) {
            List<Frame> frames = new ArrayList<>();
            for (int i = random.nextInt(1, 20); i > 0; i--) {
                frames.add(randomFrame());
            }

            List<Object> read = decode(encode(frames));

            assertThat(read).as("seed %s, round %s", SEED, round).isEqualTo(frames);
        }
    }

    @Test
    void aFrameOfTheLargestSizePasses() {
        Frame frame = deltas(LIMIT - 6);
        assertThat(frame.getSerializedSize()).isEqualTo(LIMIT);

        assertThat(decode(encode(List.of(frame)))).containsExactly(frame);
    }

    @Test
    void aFrameAboveTheLimitEndsTheStreamWithoutWaitingForIt() {
        byte[] length = {0, 0, 0x27, 0x11};

        assertThat(decode(length))
                .containsExactly(new MalformedFrame("a frame of 10001 bytes (expected: at most 10000)", false));
    }

    @Test
    void inputAfterAnInvalidFrameIsDiscarded() {
        byte[] good = encode(List.of(deltas(10)));
        byte[] bad = {0, 0, 0, 2, 8, -1};

        List<Object> read = decode(concat(good, bad, good));

        assertThat(read).hasSize(2);
        assertThat(read.get(0)).isEqualTo(deltas(10));
        assertThat(((MalformedFrame) read.get(1)).detail()).startsWith("a frame of 2 bytes that cannot be read: ");
    }

    @Test
    void httpRequestIsRecognized() {
        byte[] request = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

        assertThat(decode(request))
                .containsExactly(new MalformedFrame("received an HTTP request on the gossip port", true));
    }

    private byte[] encode(List<Frame> frames) {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameEncoder());
        frames.forEach(channel::writeOutbound);
        List<byte[]> parts = new ArrayList<>();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            byte[] bytes = new byte[part.readableBytes()];
            part.readBytes(bytes).release();
            parts.add(bytes);
        }
        channel.finishAndReleaseAll();
        return concat(parts.toArray(new byte[0][]));
    }

    /** Feeds the bytes in pieces of random size. */
    private List<Object> decode(byte[] bytes) {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(LIMIT));
        int most = random.nextInt(4) == 0 ? 5 : 5_000;
        for (int at = 0; at < bytes.length; ) {
            int piece = Math.min(bytes.length - at, random.nextInt(1, most));
            channel.writeInbound(Unpooled.wrappedBuffer(bytes, at, piece));
            at += piece;
        }
        channel.finish();
        List<Object> read = new ArrayList<>();
        for (Object next = channel.readInbound(); next != null; next = channel.readInbound()) {
            read.add(next);
        }
        return read;
    }

    private Frame randomFrame() {
        return switch (random.nextInt(4)) {
            case 0 -> Frame.getDefaultInstance();
            case 1 ->
                Frame.newBuilder()
                        .setPull(PullFrame.newBuilder()
                                .setShard(1)
                                .setOrigin("eu/eu-1/a")
                                .setAfterSeq(random.nextLong()))
                        .build();
            case 2 ->
                Frame.newBuilder()
                        .setAck(AckFrame.newBuilder()
                                .addApplied(Position.newBuilder()
                                        .setOrigin("us/us-1/b")
                                        .setChain(random.nextLong())))
                        .build();
            default -> deltas(random.nextInt(2_000));
        };
    }

    private Frame deltas(int bytes) {
        byte[] delta = new byte[bytes];
        return Frame.newBuilder()
                .setDeltas(DeltasFrame.newBuilder().addDeltas(ByteString.copyFrom(delta)))
                .build();
    }

    private static byte[] concat(byte[]... parts) {
        ByteBuf all = Unpooled.wrappedBuffer(parts);
        byte[] bytes = new byte[all.readableBytes()];
        all.readBytes(bytes).release();
        return bytes;
    }
}
