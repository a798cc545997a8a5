package dev.likewise.node.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Waits;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A client that exposes the raw protocol. In its strings, a vertical bar represents CRLF. */
public final class RedisSocket implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;

    public RedisSocket(InetSocketAddress address) throws IOException {
        this(new Socket(address.getAddress(), address.getPort()));
    }

    public RedisSocket(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends the lines in one write. */
    public RedisSocket send(String lines) throws IOException {
        socket.getOutputStream().write((lines + "|").replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    public String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            assertThat(next).as("the connection is open").isNotNegative();
            line.append((char) next);
        }
        assertThat(line).endsWith("\r");
        return line.substring(0, line.length() - 1);
    }

    public RedisSocket expect(String lines) throws IOException {
        for (String line : lines.split("\\|", -1)) {
            assertThat(line()).isEqualTo(line);
        }
        return this;
    }

    /** Reads everything until the server closes the connection. */
    public String rest() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).replace("\r\n", "|");
    }

    public boolean isSilent() throws IOException {
        return in.available() == 0;
    }

    public RedisSocket endOutput() throws IOException {
        socket.shutdownOutput();
        return this;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
