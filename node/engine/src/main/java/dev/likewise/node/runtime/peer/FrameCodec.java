package dev.likewise.node.runtime.peer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.likewise.replication.proto.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.MessageToByteEncoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/** The wire form of a frame: its length in 4 bytes, big-endian, then its bytes. */
final class FrameCodec {
    static final int LENGTH_BYTES = Integer.BYTES;

    private FrameCodec() {}

    /** Writes length and frame straight into the buffer that is sent. Netty's protobuf encoder would copy the frame. */
    static final class FrameEncoder extends MessageToByteEncoder<Frame> {

        FrameEncoder() {
            super(Frame.class);
        }

        @Override
        protected ByteBuf allocateBuffer(ChannelHandlerContext ctx, Frame frame, boolean preferDirect) {
            return ctx.alloc().ioBuffer(LENGTH_BYTES + frame.getSerializedSize());
        }

        @Override
        protected void encode(ChannelHandlerContext ctx, Frame frame, ByteBuf out) throws IOException {
            int size = frame.getSerializedSize();
            out.writeInt(size);
            int start = out.writerIndex();
            CodedOutputStream bytes = CodedOutputStream.newInstance(out.nioBuffer(start, size));
            frame.writeTo(bytes);
            bytes.flush();
            out.writerIndex(start + size);
        }
    }

    /**
     * Splits bytes into frames. After an invalid frame it emits one {@link MalformedFrame} and discards all further input,
     * because the frame boundaries are lost. Netty's length field decoder would skip the frame and continue. Holds at
     * most one frame and one read.
     */
    static final class FrameDecoder extends ByteToMessageDecoder {
        /** The first bytes of HTTP requests; {@code PRI} is HTTP/2. Read as a length, each exceeds the limit. */
        private static final Set<String> HTTP = Set.of("GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "PRI ");

        /** The first bytes of a TLS handshake (RFC 8446, section 5.1). They exceed the limit too. */
        private static final int TLS_HANDSHAKE = 0x1603;

        private final int frameBytesMax;
        private boolean first = true;
        private boolean discardInput;

        FrameDecoder(int frameBytesMax) {
            this.frameBytesMax = frameBytesMax;
        }

        /** Discards all further input. */
        void discardInput() {
            discardInput = true;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (discardInput) {
                in.skipBytes(in.readableBytes());
                return;
            }
            if (in.readableBytes() < LENGTH_BYTES) {
                return;
            }
            int start = in.readerIndex();
            int size = in.getInt(start);
            if (size < 0 || size > frameBytesMax) {
                out.add(tooLong(in, size));
                discardInput = true;
            } else if (in.readableBytes() - LENGTH_BYTES >= size) {
                in.skipBytes(LENGTH_BYTES + size);
                out.add(parse(in, start + LENGTH_BYTES, size));
            }
            first = false;
        }

        private MalformedFrame tooLong(ByteBuf in, int size) {
            boolean http = first && HTTP.contains(in.toString(in.readerIndex(), 4, StandardCharsets.ISO_8859_1));
            boolean tls = first && (size >>> 16) == TLS_HANDSHAKE;
            in.skipBytes(in.readableBytes());
            String detail = http
                    ? "received an HTTP request on the gossip port"
                    : tls
                            ? "received a TLS handshake on a plaintext gossip port"
                                    + " (expected: gossip-tls-cert-file and related settings on this node too)"
                            : "a frame of " + Integer.toUnsignedString(size) + " bytes (expected: at most "
                                    + frameBytesMax + ")";
            return new MalformedFrame(detail, http);
        }

        private Object parse(ByteBuf in, int start, int size) {
            try {
                CodedInputStream bytes = CodedInputStream.newInstance(in.nioBuffer(start, size));
                Frame frame = Frame.parseFrom(bytes);
                bytes.checkLastTagWas(0);
                return frame;
            } catch (IOException e) {
                discardInput = true;
                return new MalformedFrame(
                        "a frame of " + size + " bytes that cannot be read: " + e.getMessage(), false);
            }
        }
    }

    /**
     * Invalid input. It is the last message that a connection reads.
     *
     * @param detail what was wrong, for both sides' operators
     * @param http whether an HTTP client is at the wrong port
     */
    record MalformedFrame(String detail, boolean http) {}
}
