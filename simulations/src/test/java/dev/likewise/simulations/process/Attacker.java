package dev.likewise.simulations.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A hostile client at one loopback address. It writes raw bytes and never reads. {@link #close} is thread-safe. */
final class Attacker implements AutoCloseable {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int END_STREAM = 1;
    static final int END_HEADERS = 4;

    private static final int CONNECT_MILLIS = 5_000;

    private final String address;
    private final InetSocketAddress http;
    private final InetSocketAddress redis;
    private final String token;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    /** @param token a valid token without scopes, which every visitor can get */
    Attacker(String address, InetSocketAddress http, InetSocketAddress redis, String token) {
        this.address = address;
        this.http = http;
        this.redis = redis;
        this.token = token;
    }

    String address() {
        return address;
    }

    String bearer() {
        return "Bearer " + token;
    }

    /** Opens connections to the public port and sends the same bytes on each. They stay open until {@link #close}. */
    void send(int connections, byte[]... parts) {
        send(http, connections, parts);
    }

    void sendToRedis(int connections, byte[]... parts) {
        send(redis, connections, parts);
    }

    private void send(InetSocketAddress port, int connections, byte[]... parts) {
        for (int i = 0; i < connections && !Thread.currentThread().isInterrupted(); i++) {
            Socket socket = new Socket();
            sockets.add(socket);
            try {
                socket.setSoLinger(true, 0);
                socket.setReceiveBufferSize(1 << 10);
                socket.bind(new InetSocketAddress(address, 0));
                socket.connect(port, CONNECT_MILLIS);
                for (byte[] part : parts) {
                    socket.getOutputStream().write(part);
                }
            } catch (IOException disconnected) {
                // The server has defended itself, and the attack continues on the next connection.
            }
        }
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    static byte[] repeat(byte[] bytes, int times) {
        return ascii(new String(bytes, StandardCharsets.ISO_8859_1).repeat(times));
    }

    /** The preface of an HTTP/2 connection whose streams have no room for responses. */
    static byte[] prefaceWithZeroWindow() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
        out.writeBytes(frame(SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0}));
        out.writeBytes(frame(SETTINGS, 1, 0, new byte[0]));
        return out.toByteArray();
    }

    /**
     * The same HTTP/2 request on many streams.
     *
     * @param body at most 16 KiB; {@code null} for none
     * @param headers alternating names and values
     */
    static byte[] streams(int streams, String method, String path, byte[] body, String... headers) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        literals(block, ":method", method, ":scheme", "http", ":authority", "localhost", ":path", path);
        literals(block, headers);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int id = 1; id < 2 * streams; id += 2) {
            out.writeBytes(frame(HEADERS, END_HEADERS | (body == null ? END_STREAM : 0), id, block.toByteArray()));
            if (body != null) {
                out.writeBytes(frame(DATA, END_STREAM, id, body));
            }
        }
        return out.toByteArray();
    }

    /** Encodes fields without indexing or Huffman coding (RFC 7541, section 6.2.2). */
    private static void literals(ByteArrayOutputStream out, String... fields) {
        for (int i = 0; i < fields.length; i++) {
            if (i % 2 == 0) {
                out.write(0);
            }
            int length = fields[i].length();
            out.write(Math.min(length, 127));
            for (int rest = length - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
                out.write(rest < 128 ? rest : (rest & 127) | 128);
            }
            out.writeBytes(ascii(fields[i]));
        }
    }

    static byte[] frame(int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    /** Resets all connections, which also ends a blocked write. The attacker can attack again afterward. */
    @Override
    public void close() throws IOException {
        for (Socket socket = sockets.poll(); socket != null; socket = sockets.poll()) {
            socket.close();
        }
    }
}
