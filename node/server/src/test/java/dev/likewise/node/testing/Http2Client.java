package dev.likewise.node.testing;

import dev.likewise.testkit.Waits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A frame-level HTTP/2 client that can follow the protocol or violate it. Not thread-safe. */
public final class Http2Client implements AutoCloseable {
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GOAWAY = 7;
    public static final int WINDOW_UPDATE = 8;
    public static final int CONTINUATION = 9;
    public static final int END_STREAM = 1;
    static final int ACK = 1;
    public static final int END_HEADERS = 4;
    static final int WINDOW_SIZE = 4;
    public static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private static final long LIST_BYTES_MAX = 1 << 20;

    private final Socket socket;
    private final DataInputStream in;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false, LIST_BYTES_MAX);
    private final Map<Integer, PartialResponse> responses = new HashMap<>();
    private int nextStream = 1;
    /** Whether the client replenishes the flow-control window for the data that it has read. */
    private boolean replenishesWindow = true;

    /** A received frame. */
    public static final class Frame {
        private final int type;
        private final int flags;
        private final int stream;
        private final byte[] payload;

        public Frame(int type, int flags, int stream, byte[] payload) {
            this.type = type;
            this.flags = flags;
            this.stream = stream;
            this.payload = payload;
        }

        int type() {
            return type;
        }

        public int stream() {
            return stream;
        }

        public int length() {
            return payload.length;
        }

        /** Returns the payload with one character per byte. */
        public String text() {
            return new String(payload, StandardCharsets.ISO_8859_1);
        }

        public boolean has(int flag) {
            return (flags & flag) != 0;
        }

        /** Returns the error code of RST_STREAM or GOAWAY. */
        public int error() {
            return ByteBuffer.wrap(payload).getInt(type == GOAWAY ? 4 : 0);
        }

        /** Returns the last stream id of GOAWAY, or the increment of WINDOW_UPDATE. */
        public int number() {
            return ByteBuffer.wrap(payload).getInt();
        }
    }

    private static final class PartialResponse {
        private int status;
        private final Map<String, String> headers = new LinkedHashMap<>();
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private boolean whole;
        private int reset = -1;
        private int interim;
        private int consumed;

        /** Returns whether a streaming response has delivered its first event, which is enough to check it. */
        private boolean isBegun() {
            return "text/event-stream".equals(headers.get("content-type"))
                    && body.toString(StandardCharsets.UTF_8).contains("\ndata:");
        }
    }

    private Http2Client(Socket socket) {
        try {
            this.socket = socket;
            socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
            socket.setTcpNoDelay(true);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1_024));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Connects without sending anything. */
    public static Http2Client silent(InetSocketAddress address) {
        try {
            return new Http2Client(new Socket(address.getAddress(), address.getPort()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Connects with a small receive buffer, and sends the preface and the default settings. */
    public static Http2Client narrow(InetSocketAddress address) {
        Socket socket = new Socket();
        try {
            socket.setReceiveBufferSize(4_096);
            socket.connect(new InetSocketAddress(address.getAddress(), address.getPort()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return over(socket);
    }

    /** Connects, and sends the preface and the default settings. */
    public static Http2Client to(InetSocketAddress address) {
        return silent(address).preface();
    }

    /** Uses an existing socket, and sends the preface. */
    public static Http2Client over(Socket socket) {
        return new Http2Client(socket).preface();
    }

    private Http2Client preface() {
        return send(PREFACE).frame(SETTINGS, 0, 0);
    }

    /** Accepts no more data than the initial window allows. */
    public Http2Client withWindow(int bytes) {
        replenishesWindow = false;
        byte[] setting = ByteBuffer.allocate(6)
                .putShort((short) WINDOW_SIZE)
                .putInt(bytes)
                .array();
        return frame(SETTINGS, 0, 0, setting);
    }

    public Http2Client send(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            socket.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    public Http2Client frame(int type, int flags, int stream, byte... payload) {
        return send(bytes(type, flags, stream, payload));
    }

    public static byte[] bytes(int type, int flags, int stream, byte... payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .put((byte) (payload.length >> 16))
                .putShort((short) payload.length)
                .put((byte) type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    /** Sends a request without a body and returns its stream id. The headers alternate between names and values. */
    public int request(String method, String path, String... headers) {
        return begin(method, path, END_STREAM, headers);
    }

    /** Starts a request whose body follows later. */
    public int begin(String method, String path, String... headers) {
        return begin(method, path, 0, headers);
    }

    private int begin(String method, String path, int flags, String... headers) {
        Http2Headers fields = new DefaultHttp2Headers(false)
                .method(method)
                .path(path)
                .scheme("http")
                .authority("localhost");
        for (int i = 0; i < headers.length; i += 2) {
            fields.add(headers[i].toLowerCase(Locale.ROOT), headers[i + 1]);
        }
        return headers(fields, flags);
    }

    /** Sends arbitrary header fields in one frame. */
    public int headers(Http2Headers fields, int flags) {
        int stream = nextStream();
        byte[] block = block(stream, fields);
        int from = 0;
        do {
            int to = Math.min(block.length, from + Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
            frame(
                    from == 0 ? HEADERS : CONTINUATION,
                    (from == 0 ? flags : 0) | (to == block.length ? END_HEADERS : 0),
                    stream,
                    Arrays.copyOfRange(block, from, to));
            from = to;
        } while (from < block.length);
        return stream;
    }

    public int nextStream() {
        int stream = nextStream;
        nextStream += 2;
        return stream;
    }

    /** Returns the compressed header block. */
    public byte[] block(int stream, Http2Headers fields) {
        ByteBuf block = Unpooled.buffer();
        try {
            encoder.encodeHeaders(stream, fields, block);
        } catch (Http2Exception e) {
            throw new AssertionError(e);
        }
        byte[] bytes = new byte[block.readableBytes()];
        block.readBytes(bytes);
        return bytes;
    }

    public Http2Client data(int stream, byte[] part, boolean last) {
        return frame(DATA, last ? END_STREAM : 0, stream, part);
    }

    public Http2Client reset(int stream, int error) {
        return frame(RST_STREAM, 0, stream, ByteBuffer.allocate(4).putInt(error).array());
    }

    public Http2Client ping() {
        return frame(PING, 0, 0, new byte[8]);
    }

    public Http2Client window(int stream, int bytes) {
        return frame(
                WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(4).putInt(bytes).array());
    }

    /** Reads the next frame and updates the client's state with it. */
    public Frame next() {
        try {
            int length = (in.readUnsignedByte() << 16) | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            int stream = in.readInt() & Integer.MAX_VALUE;
            byte[] payload = in.readNBytes(length);
            if (payload.length < length) {
                throw new EOFException("in a frame");
            }
            Frame frame = new Frame(type, flags, stream, payload);
            track(frame);
            return frame;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void track(Frame frame) {
        PartialResponse response = responses.computeIfAbsent(frame.stream(), s -> new PartialResponse());
        switch (frame.type()) {
            case HEADERS -> trackHeaders(response, frame);
            case DATA -> {
                response.body.writeBytes(frame.payload);
                replenishWindow(frame);
            }
            case RST_STREAM -> response.reset = frame.error();
            case SETTINGS -> {
                if (!frame.has(ACK) && !socket.isOutputShutdown()) {
                    frame(SETTINGS, ACK, 0);
                }
            }
            default -> {}
        }
        response.whole |= (frame.type() == HEADERS || frame.type() == DATA) && frame.has(END_STREAM);
    }

    private void replenishWindow(Frame frame) {
        if (replenishesWindow && frame.length() > 0 && !socket.isOutputShutdown()) {
            window(0, frame.length());
            if (!frame.has(END_STREAM)) {
                window(frame.stream(), frame.length());
            }
        }
    }

    private void trackHeaders(PartialResponse response, Frame frame) {
        Http2Headers fields;
        try {
            fields = decoder.decodeHeaders(frame.stream(), Unpooled.wrappedBuffer(frame.payload));
        } catch (Http2Exception e) {
            throw new AssertionError(e);
        }
        int status = Integer.parseInt(fields.status().toString());
        if (status < 200) {
            response.interim = status;
            return;
        }
        response.status = status;
        fields.forEach(field -> {
            if (field.getKey().charAt(0) != ':') {
                response.headers.merge(
                        field.getKey().toString(), field.getValue().toString(), (a, b) -> a + ", " + b);
            }
        });
    }

    /** Reads the complete response on a stream. */
    public RawClient.ReceivedResponse response(int stream) {
        PartialResponse response = responses.computeIfAbsent(stream, s -> new PartialResponse());
        while (!response.whole && !response.isBegun()) {
            if (response.reset >= 0) {
                throw new AssertionError("stream " + stream + " was reset with " + response.reset);
            }
            next();
        }
        return new RawClient.ReceivedResponse(
                response.status, response.headers, response.body.toString(StandardCharsets.UTF_8));
    }

    /** Returns the next server-sent event on a stream, including its blank line, or {@code null} at the end. */
    public String nextEvent(int stream) {
        PartialResponse response = responses.computeIfAbsent(stream, s -> new PartialResponse());
        while (true) {
            String body = response.body.toString(StandardCharsets.UTF_8);
            int end = body.indexOf("\n\n", response.consumed);
            if (end >= 0) {
                String event = body.substring(response.consumed, end + 2);
                response.consumed = end + 2;
                return event;
            }
            if (response.whole || response.reset >= 0) {
                return null;
            }
            next();
        }
    }

    /** Returns the statuses of all responses that have started. */
    public List<Integer> statuses() {
        return responses.values().stream().map(response -> response.status).toList();
    }

    /** Returns the error codes of all stream resets. */
    public List<Integer> resets() {
        return responses.values().stream().map(response -> response.reset).toList();
    }

    /** Waits until the server has begun a response on a stream, or has reset it. */
    public void awaitHeadersOrReset(int stream) {
        PartialResponse response = responses.computeIfAbsent(stream, s -> new PartialResponse());
        while (response.status == 0 && response.reset < 0) {
            next();
        }
    }

    /** Waits for {@code 100 Continue}. */
    public void awaitContinue(int stream) {
        PartialResponse response = responses.computeIfAbsent(stream, s -> new PartialResponse());
        while (response.interim != 100) {
            next();
        }
    }

    /** Returns the error code with which a stream is reset. */
    public int resetOf(int stream) {
        PartialResponse response = responses.computeIfAbsent(stream, s -> new PartialResponse());
        while (response.reset < 0) {
            next();
        }
        return response.reset;
    }

    /** Waits for the next frame of a type. */
    public Frame await(int type) {
        Frame frame = next();
        while (frame.type() != type) {
            frame = next();
        }
        return frame;
    }

    /**
     * Reads until the server ends the connection in any way, and returns the last GOAWAY, or {@code null} if none came.
     */
    public Frame untilEnd() {
        Frame goAway = null;
        try {
            while (true) {
                Frame frame = next();
                goAway = frame.type() == GOAWAY ? frame : goAway;
            }
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof SocketTimeoutException) {
                throw e;
            }
            return goAway;
        }
    }

    public Http2Client endOutput() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** Closes the connection with a TCP reset. */
    public void reset() {
        close();
    }

    @Override
    public void close() {
        if (socket.isClosed()) {
            return;
        }
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
