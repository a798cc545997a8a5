package dev.likewise.simulations.process;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A client of one region that retries a request only if it is certain that the request had no effect: after a rejected
 * connection, a GOAWAY that excludes the request, or a 503 with {@code Retry-After}. Each new connection goes to the
 * next node. It implements HTTP itself, because libraries silently retry in more cases. Not thread-safe.
 */
final class StrictClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** @param headers by their names in lower case */
    record Response(int status, Map<String, String> headers, String body) {}

    private final List<URI> nodes;
    private final boolean http2;
    private int at;
    private Socket socket;
    private DataInputStream in;
    private boolean ending;
    private DefaultHttp2HeadersEncoder encoder;
    private DefaultHttp2HeadersDecoder decoder;
    private int stream;

    StrictClient(List<URI> nodes, int first, boolean http2) {
        this.nodes = nodes;
        this.at = first;
        this.http2 = http2;
    }

    /** @param key the idempotency key; empty for none */
    Response send(String method, String path, String key) throws IOException, Http2Exception {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (System.nanoTime() - end < 0) {
            Optional<Response> response = Optional.empty();
            if (socket != null || connect()) {
                response = http2 ? overHttp2(method, path, key) : Optional.of(overHttp1(method, path, key));
            }
            response =
                    response.filter(got -> got.status() != 503 || !got.headers().containsKey("retry-after"));
            if (ending || response.isEmpty()) {
                close();
                at = (at + 1) % nodes.size();
            }
            if (response.isPresent()) {
                return response.get();
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new IOException("no node takes " + method + " " + path);
    }

    private boolean connect() throws IOException {
        try {
            socket = new Socket(InetAddress.getLoopbackAddress(), nodes.get(at).getPort());
        } catch (ConnectException refused) {
            return false;
        }
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        ending = false;
        if (http2) {
            encoder = new DefaultHttp2HeadersEncoder();
            decoder = new DefaultHttp2HeadersDecoder();
            stream = -1;
            socket.getOutputStream().write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
            writeFrame(Http2FrameTypes.SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
            writeFrame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, Unpooled.copyInt(1 << 30));
        }
        return true;
    }

    private Response overHttp1(String method, String path, String key) throws IOException {
        String head = method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n"
                + (key.isEmpty() ? "" : "Idempotency-Key: " + key + "\r\n") + "\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
        int status = Integer.parseInt(readLine().split(" ")[1]);
        Map<String, String> headers = new TreeMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String[] field = line.split(": ", 2);
            headers.put(field[0].toLowerCase(Locale.ROOT), field[1]);
        }
        ending = "close".equals(headers.get("connection"));
        return new Response(
                status,
                headers,
                read(Integer.parseInt(headers.get("content-length"))).toString(StandardCharsets.UTF_8));
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private ByteBuf read(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return Unpooled.wrappedBuffer(bytes);
    }

    /** Returns empty if a GOAWAY indicates that the node has not processed the request. */
    private Optional<Response> overHttp2(String method, String path, String key) throws IOException, Http2Exception {
        Http2Headers request = new DefaultHttp2Headers()
                .method(method)
                .scheme("http")
                .authority("localhost")
                .path(path);
        if (!key.isEmpty()) {
            request.add("idempotency-key", key);
        }
        stream += 2;
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(stream, request, block);
        writeFrame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, stream, block);
        Map<String, String> headers = new TreeMap<>();
        StringBuilder body = new StringBuilder();
        while (true) {
            ByteBuf head = read(Http2CodecUtil.FRAME_HEADER_LENGTH);
            ByteBuf payload = read(head.readUnsignedMedium());
            byte type = head.readByte();
            Http2Flags flags = new Http2Flags(head.readUnsignedByte());
            switch (type) {
                case Http2FrameTypes.HEADERS ->
                    decoder.decodeHeaders(stream, payload)
                            .forEach(field -> headers.put(
                                    field.getKey().toString(), field.getValue().toString()));
                case Http2FrameTypes.DATA -> body.append(payload.toString(StandardCharsets.UTF_8));
                case Http2FrameTypes.RST_STREAM -> throw new IOException("reset with code " + payload.readInt());
                case Http2FrameTypes.GO_AWAY -> {
                    ending = true;
                    if (payload.readInt() < stream) {
                        return Optional.empty();
                    }
                }
                case Http2FrameTypes.SETTINGS -> {
                    if (!flags.ack()) {
                        writeFrame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, Unpooled.EMPTY_BUFFER);
                    }
                }
                default -> {}
            }
            if (head.readInt() == stream && flags.endOfStream()) {
                return Optional.of(new Response(Integer.parseInt(headers.get(":status")), headers, body.toString()));
            }
        }
    }

    private void writeFrame(byte type, int flags, int id, ByteBuf payload) throws IOException {
        ByteBuf frame = Unpooled.buffer()
                .writeMedium(payload.readableBytes())
                .writeByte(type)
                .writeByte(flags)
                .writeInt(id)
                .writeBytes(payload);
        socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
    }

    @Override
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
