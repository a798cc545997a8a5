package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RunningNode;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests clients that cause work without waiting for results. Each gets ENHANCE_YOUR_CALM and is disconnected, and the
 * next client is served.
 */
class Http2FloodTest {
    private static final int CANCEL = 8;
    private static final int ENHANCE_YOUR_CALM = 11;
    /** The limits are in the hundreds or thousands. */
    private static final int FAR_TOO_MUCH = 20_000;

    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        assertThat(running.get("/v1/ping").statusCode()).isEqualTo(204);
        running.close();
    }

    /** Sends the flood, which may fit into the socket buffers, and reads until the server closes the connection. */
    private static void assertDisconnected(Http2Client client, Runnable flood) {
        try {
            for (int i = 0; i < FAR_TOO_MUCH; i++) {
                flood.run();
            }
        } catch (UncheckedIOException e) {
            // The server has closed.
        }

        Http2Client.Frame goAway = client.untilEnd();
        if (goAway != null) {
            assertThat(goAway.error()).isEqualTo(ENHANCE_YOUR_CALM);
        }
    }

    @Test
    void rapidResetFloodIsStopped() {
        try (Http2Client client = running.http2()) {
            assertDisconnected(client, () -> client.reset(client.request("GET", "/v1/ping"), CANCEL));
        }
    }

    @Test
    void serverResetFloodIsStopped() {
        try (Http2Client client = running.http2()) {
            // A window increment of zero is a stream error.
            assertDisconnected(client, () -> {
                int stream = client.begin("POST", "/v1/likes:lookup");
                client.window(stream, 0).resetOf(stream);
            });
        }
    }

    @Test
    void emptyDataFrameFloodIsStopped() {
        try (Http2Client client = running.http2()) {
            int stream = client.begin("POST", "/v1/likes:lookup");
            assertDisconnected(client, () -> client.data(stream, new byte[0], false));
        }
    }

    @Test
    void tinyContinuationFloodIsStopped() {
        try (Http2Client client = running.http2()) {
            client.frame(Http2Client.HEADERS, 0, 1);
            assertDisconnected(client, () -> client.frame(Http2Client.CONTINUATION, 0, 1));
        }
    }

    @Test
    void endlessHeadersAreStopped() {
        try (Http2Client client = running.http2()) {
            client.frame(Http2Client.HEADERS, 0, 1);
            assertDisconnected(client, () -> client.frame(Http2Client.CONTINUATION, 0, 1, new byte[16 << 10]));
        }
    }

    @Test
    void pingFloodIsStopped() {
        try (Http2Client client = Http2Client.narrow(running.http.httpAddress())) {
            byte[] pings = pings(1_000);
            assertDisconnected(client, () -> client.send(pings));
        }
    }

    private static byte[] pings(int count) {
        byte[] ping = Http2Client.bytes(Http2Client.PING, 0, 0, new byte[8]);
        byte[] all = new byte[count * ping.length];
        for (int i = 0; i < count; i++) {
            System.arraycopy(ping, 0, all, i * ping.length, ping.length);
        }
        return all;
    }
}
