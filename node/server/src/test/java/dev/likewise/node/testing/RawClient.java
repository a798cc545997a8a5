package dev.likewise.node.testing;

import dev.likewise.testkit.Waits;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** An HTTP/1 client that sends exactly the given bytes, however malformed they are. */
public final class RawClient implements AutoCloseable {

    /** Small, so that a client that stops reading exerts back pressure soon. */
    private static final int BUFFER_BYTES = 1_024;

    private static final String EVENTS = "text/event-stream";

    private final Socket socket;
    private final InputStream in;
    /** The part of a chunked body that was read beyond the last event. */
    private final StringBuilder unread = new StringBuilder();

    public RawClient(InetSocketAddress address) {
        this(connected(address));
    }

    private RawClient(Socket connected) {
        socket = connected;
        try {
            socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Socket connected(InetSocketAddress address) {
        try {
            return new Socket(address.getAddress(), address.getPort());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Uses an existing socket. */
    public static RawClient over(Socket socket) {
        return new RawClient(socket);
    }

    /** A response, with header names in lower case. */
    public record ReceivedResponse(int status, Map<String, String> headers, String body) {
        public String header(String name) {
            return headers.get(name.toLowerCase(Locale.ROOT));
        }

        /** Returns whether the server announces that it will close the connection. */
        public boolean closes() {
            return "close".equals(header("connection"));
        }
    }

    public RawClient send(String latin1) {
        return send(latin1.getBytes(StandardCharsets.ISO_8859_1));
    }

    public RawClient send(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            socket.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** Sends a request without a body; lines are header fields. */
    public RawClient request(String method, String target, String... lines) {
        StringBuilder text = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n");
        for (String line : lines) {
            text.append(line).append("\r\n");
        }
        return send(text.append("\r\n").toString());
    }

    /** Half-closes the connection. */
    public RawClient endOutput() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** Reads the next response, including its body. */
    public ReceivedResponse response() {
        return response(true);
    }

    /** Reads the next response, which must belong to a HEAD request. */
    public ReceivedResponse headResponse() {
        return response(false);
    }

    private ReceivedResponse response(boolean withBody) {
        try {
            String[] lines = head().split("\r\n");
            Map<String, String> headers = new LinkedHashMap<>();
            for (int i = 1; i < lines.length; i++) {
                String[] parts = lines[i].split(": ", 2);
                headers.merge(parts[0].toLowerCase(Locale.ROOT), parts[1], (a, b) -> a + ", " + b);
            }
            if (withBody && EVENTS.equals(headers.get("content-type"))) {
                // The stream does not end, but everything up to its first event is enough to check it.
                String first = nextEvent();
                return new ReceivedResponse(200, headers, first.contains("data:") ? first : first + nextEvent());
            }
            int length = withBody ? Integer.parseInt(headers.getOrDefault("content-length", "0")) : 0;
            byte[] body = in.readNBytes(length);
            if (body.length < length) {
                throw new EOFException("in a body");
            }
            int status =
                    Integer.parseInt(lines[0].substring("HTTP/1.1 ".length()).substring(0, 3));
            return new ReceivedResponse(status, headers, new String(body, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String head() throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int matched = 0;
        while (matched < 4) {
            int b = in.read();
            if (b < 0) {
                throw new EOFException("in a head, after: " + head);
            }
            head.write(b);
            matched = b == "\r\n\r\n".charAt(matched) ? matched + 1 : b == '\r' ? 1 : 0;
        }
        return head.toString(StandardCharsets.ISO_8859_1);
    }

    /** Reads the next server-sent event of a chunked body, including its blank line. */
    public String nextEvent() {
        int end;
        while ((end = unread.indexOf("\n\n")) < 0) {
            unread.append(nextChunk());
        }
        String event = unread.substring(0, end + 2);
        unread.delete(0, end + 2);
        return event;
    }

    /** Reads the next chunk of a body, or throws {@link EOFException} after the last one. */
    String nextChunk() {
        try {
            StringBuilder size = new StringBuilder();
            for (int b = in.read(); b != '\n'; b = in.read()) {
                if (b < 0) {
                    throw new EOFException("between chunks");
                }
                size.append((char) b);
            }
            int length = Integer.parseInt(size.toString().trim(), 16);
            byte[] chunk = in.readNBytes(length + 2);
            if (length == 0 || chunk.length < length + 2) {
                throw new EOFException("of the chunks");
            }
            return new String(chunk, 0, length, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the next bytes, regardless of framing. */
    public byte[] bytes(int length) {
        try {
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new EOFException("after " + bytes.length + " of " + length + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads until the server closes the connection. */
    public String rest() {
        try {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the connection with a TCP reset, which leaves no port in TIME_WAIT. */
    public void reset() {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
