package dev.likewise.cli.client;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** An unparsed HTTP response. */
public final class RawResponse {
    private final int status;
    private final Map<String, String> headers;
    private final byte[] body;

    /** @param headers by lower-case name */
    RawResponse(int status, Map<String, String> headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    public int status() {
        return status;
    }

    public boolean isSuccess() {
        return status >= 200 && status < 300;
    }

    /** @param name in any case */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** The array itself, not a copy. */
    public byte[] body() {
        return body;
    }

    /** Whether the server keeps the connection open. */
    boolean keepsConnection() {
        return !"close".equalsIgnoreCase(headers.get("connection"));
    }

    /** Reads responses from one connection, each before a deadline. */
    static final class ResponseReader {
        /** Enough for the longest change feed cursor that a node accepts. */
        private static final int LINE_BYTES_MAX = 1 << 20;

        private static final int HEADERS_MAX = 100;
        /** A growing buffer briefly needs twice this much memory, which the heap of a client command allows. */
        private static final int BODY_BYTES_MAX = 64 << 20;

        private final Socket socket;
        private final InputStream in;
        private final byte[] buffer = new byte[8192];
        private int position;
        private int limit;
        private long deadlineNanos;

        ResponseReader(Socket socket) throws IOException {
            this.socket = socket;
            this.in = socket.getInputStream();
        }

        /**
         * Reads the next response.
         *
         * @param deadlineNanos of {@link System#nanoTime}
         * @throws NoResponseException if the connection ends before the first byte
         */
        RawResponse read(String method, long deadlineNanos) throws IOException {
            this.deadlineNanos = deadlineNanos;
            int status = status(firstLine());
            while (status >= 100 && status < 200) {
                headers();
                status = status(line());
            }
            Map<String, String> headers = headers();
            return new RawResponse(status, headers, body(method, status, headers));
        }

        private String firstLine() throws IOException {
            try {
                if (position == limit) {
                    fill();
                }
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException e) {
                throw new NoResponseException(e);
            }
            return line();
        }

        private static int status(String line) throws ProtocolException {
            if (line.length() >= 12 && line.startsWith("HTTP/1.")) {
                try {
                    return Integer.parseInt(line.substring(9, 12));
                } catch (NumberFormatException e) {
                    // Not a status line.
                }
            }
            throw new ProtocolException("the response is not HTTP/1.1");
        }

        private Map<String, String> headers() throws IOException {
            Map<String, String> headers = new HashMap<>();
            for (String line = line(); !line.isEmpty(); line = line()) {
                int colon = line.indexOf(':');
                // RFC 9110, section 5.5, forbids control characters, which a terminal would interpret.
                boolean isText = line.chars().noneMatch(c -> c != '\t' && Character.isISOControl(c));
                if (colon <= 0 || !isText || headers.size() == HEADERS_MAX) {
                    throw new ProtocolException("the response has a bad header");
                }
                headers.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).trim());
            }
            return headers;
        }

        private byte[] body(String method, int status, Map<String, String> headers) throws IOException {
            if (method.equals("HEAD") || status == 204 || status == 304) {
                return new byte[0];
            }
            if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
                return chunks();
            }
            String length = headers.get("content-length");
            if (length != null) {
                return bytes(number(length, 10));
            }
            headers.put("connection", "close");
            return rest();
        }

        private byte[] chunks() throws IOException {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            for (int size = chunkSize(); size > 0; size = chunkSize()) {
                if (body.size() > BODY_BYTES_MAX - size) {
                    throw new ProtocolException("the response is too long");
                }
                body.writeBytes(bytes(size));
                line();
            }
            while (!line().isEmpty()) {
                // Skip the trailers.
            }
            return body.toByteArray();
        }

        private int chunkSize() throws IOException {
            String line = line();
            int end = line.indexOf(';');
            return number((end < 0 ? line : line.substring(0, end)).trim(), 16);
        }

        private static int number(String text, int radix) throws ProtocolException {
            try {
                int number = Integer.parseInt(text, radix);
                if (number >= 0 && number <= BODY_BYTES_MAX) {
                    return number;
                }
            } catch (NumberFormatException e) {
                // Not a length.
            }
            throw new ProtocolException("the response has a bad length");
        }

        private byte[] bytes(int count) throws IOException {
            byte[] bytes = new byte[count];
            int done = 0;
            while (done < count) {
                if (position == limit) {
                    fill();
                }
                int part = Math.min(limit - position, count - done);
                System.arraycopy(buffer, position, bytes, done, part);
                position += part;
                done += part;
            }
            return bytes;
        }

        private byte[] rest() throws IOException {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            try {
                while (body.size() <= BODY_BYTES_MAX) {
                    if (position == limit) {
                        fill();
                    }
                    body.write(buffer, position, limit - position);
                    position = limit;
                }
            } catch (EOFException e) {
                return body.toByteArray();
            }
            throw new ProtocolException("the response is too long");
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder(64);
            while (true) {
                if (position == limit) {
                    fill();
                }
                int start = position;
                while (position < limit && buffer[position] != '\n') {
                    position++;
                }
                line.append(new String(buffer, start, position - start, StandardCharsets.UTF_8));
                if (line.length() > LINE_BYTES_MAX) {
                    throw new ProtocolException("the response has a line that is too long");
                }
                if (position < limit) {
                    position++;
                    int end = line.length();
                    return end > 0 && line.charAt(end - 1) == '\r' ? line.substring(0, end - 1) : line.toString();
                }
            }
        }

        private void fill() throws IOException {
            long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (left <= 0) {
                throw new SocketTimeoutException("no response in time");
            }
            socket.setSoTimeout((int) Math.min(left, Integer.MAX_VALUE));
            position = 0;
            limit = 0;
            int count = in.read(buffer);
            if (count < 0) {
                throw new EOFException("the connection was closed");
            }
            limit = count;
        }
    }

    /** The connection closed before the first byte of a response, perhaps because it was idle for too long. */
    static final class NoResponseException extends IOException {
        private static final long serialVersionUID = 1L;

        NoResponseException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }
}
