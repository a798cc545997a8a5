package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.Limits;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestSettings;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests behavior that is specific to HTTP/2. {@code StatusCodesTest} covers what both versions have in common. */
public class Http2Test {
    private static final int PROTOCOL_ERROR = 1;
    private static final int REFUSED_STREAM = 7;
    private static final byte[] LOOKUP = "{\"posts\":[\"p\"]}".getBytes(StandardCharsets.UTF_8);

    private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
    private final RunningNode running =
            new RunningNode(TestSettings.with(Limits.DEFAULT, TestSettings.TIMEOUTS, List.of("https://app.example")));

    @AfterEach
    void stop() {
        running.close();
    }

    private void holdTaps() {
        running.node.deliverBy(
                (pending, completion) -> waiting.add(() -> pending.executor().execute(completion)));
    }

    private void assertHealthy(Http2Client client) {
        assertThat(client.response(client.request("GET", "/v1/ping")).status()).isEqualTo(204);
    }

    @Test
    void eachResponseIsSentAsSoonAsItIsReady() throws InterruptedException {
        holdTaps();
        try (Http2Client client = running.http2()) {
            List<Integer> streams = new ArrayList<>();
            List<Runnable> completions = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                streams.add(client.request("POST", "/v1/posts/p" + i + "/likes?user=u"));
                completions.add(waiting.take());
            }
            List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3, 4, 5, 6, 7));
            Collections.shuffle(order, new Random(7));
            for (int i : order) {
                completions.get(i).run();
                assertThat(client.await(Http2Client.HEADERS).stream()).isEqualTo(streams.get(i));
                RawClient.ReceivedResponse response = client.response(streams.get(i));
                assertThat(response.status()).isEqualTo(201);
                assertThat(TestJson.at(response.body(), "post")).isEqualTo("p" + i);
            }
        }
    }

    @Test
    void excessStreamsAreRejectedAsRetryable() throws InterruptedException {
        holdTaps();
        try (Http2Client client = running.http2()) {
            List<Integer> streams = new ArrayList<>();
            for (int i = 0; i < 128; i++) {
                streams.add(client.request("POST", "/v1/posts/p/likes?user=u" + i));
            }
            assertThat(client.resetOf(client.request("GET", "/v1/ping"))).isEqualTo(REFUSED_STREAM);
            for (int i = 0; i < 128; i++) {
                waiting.take().run();
            }
            for (int stream : streams) {
                assertThat(client.response(stream).status()).isEqualTo(201);
            }
            assertHealthy(client);
        }
    }

    @Test
    void bodyMayBeFragmentedOmitItsLengthAndHaveTrailers() {
        String[] json = {"Content-Type", "application/json"};
        String[] withLength = {"Content-Type", "application/json", "Content-Length", "" + LOOKUP.length};
        try (Http2Client client = running.http2()) {
            int pieces = client.begin("POST", "/v1/likes:lookup", json);
            int whole = client.begin("POST", "/v1/likes:lookup", withLength);
            for (byte one : LOOKUP) {
                client.data(pieces, new byte[] {one}, false);
            }
            client.data(whole, LOOKUP, true);
            assertThat(TestJson.at(client.response(whole).body(), "posts")).isNotNull();
            Http2Headers trailer = new DefaultHttp2Headers().add("x-checksum", "1");
            client.frame(
                    Http2Client.HEADERS,
                    Http2Client.END_HEADERS | Http2Client.END_STREAM,
                    pieces,
                    client.block(pieces, trailer));
            assertThat(client.response(pieces).status()).isEqualTo(200);
        }
    }

    @Test
    void oversizedRequestFailsOnlyItsStream() {
        try (Http2Client client = running.http2()) {
            int path = client.request("GET", "/" + "a".repeat(17_000));
            int header = client.request("GET", "/v1/ping", "x", "a".repeat(17_000), "y", "a".repeat(17_000));
            assertThat(client.response(path).status()).isEqualTo(414);
            assertThat(client.response(header).status()).isEqualTo(431);

            String[] announced = {"Content-Type", "application/json", "Content-Length", "1048577"};
            int before = client.begin("POST", "/v1/likes:lookup", announced);
            assertThat(client.response(before).status()).isEqualTo(413);
            assertThat(client.resetOf(before)).isZero();

            int during = client.begin("POST", "/v1/likes:lookup", "Content-Type", "application/json");
            sendTooMuch(client, during);
            RawClient.ReceivedResponse response = client.response(during);
            assertThat(response.status()).isEqualTo(413);
            assertThat(response.header("content-type")).isEqualTo("application/problem+json");
            assertHealthy(client);
        }
    }

    @Test
    void wholeBodyFitsIntoTheInitialWindow() {
        try (Http2Client client = running.http2()) {
            int window = (1 << 16) - 1;
            while (window < 2 << 20) {
                Http2Client.Frame update = client.await(Http2Client.WINDOW_UPDATE);
                assertThat(update.stream()).isZero();
                window += update.number();
            }
            int stream = client.begin("POST", "/v1/likes:lookup", "Content-Type", "application/json");
            byte[] blanks = " ".repeat(16 << 10).getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < 63; i++) {
                client.data(stream, blanks, false);
            }
            client.data(stream, LOOKUP, true);
            assertThat(client.response(stream).status()).isEqualTo(200);
        }
    }

    private static void sendTooMuch(Http2Client client, int stream) {
        byte[] piece = new byte[16 << 10];
        for (int sent = 0; sent <= 1 << 20; sent += piece.length) {
            client.data(stream, piece, false);
        }
    }

    @Test
    void oversizedHeaderListStillGetsAResponse() {
        try (Http2Client client = running.http2()) {
            Http2Headers many = request().add("x-a", "a".repeat(12_000)).add("x-b", "b".repeat(12_000));
            many.add("x-c", "c".repeat(12_000));
            byte[] block = client.block(1, many);
            int stream = client.nextStream();
            int half = block.length / 2;
            client.frame(Http2Client.HEADERS, Http2Client.END_STREAM, stream, part(block, 0, half));
            client.frame(Http2Client.CONTINUATION, Http2Client.END_HEADERS, stream, part(block, half, block.length));

            RawClient.ReceivedResponse response = client.response(stream);
            assertThat(response.status()).isEqualTo(431);
            assertThat(response.header("likewise-node")).isEqualTo("us-1");
            assertThat(response.header("content-type")).isEqualTo("application/problem+json");
            assertHealthy(client);
        }
    }

    private static byte[] part(byte[] bytes, int from, int to) {
        return Arrays.copyOfRange(bytes, from, to);
    }

    private static Http2Headers request() {
        return new DefaultHttp2Headers(false)
                .method("GET")
                .path("/v1/ping")
                .scheme("http")
                .authority("localhost");
    }

    static Stream<Arguments> malformed() {
        return Stream.of(
                Arguments.of(
                        "no method",
                        new DefaultHttp2Headers(false)
                                .path("/v1/ping")
                                .scheme("http")
                                .authority("h")),
                Arguments.of(
                        "no path",
                        new DefaultHttp2Headers(false)
                                .method("GET")
                                .scheme("http")
                                .authority("h")),
                Arguments.of(
                        "no scheme",
                        new DefaultHttp2Headers(false)
                                .method("GET")
                                .path("/v1/ping")
                                .authority("h")),
                Arguments.of("an empty path", request().path("")),
                Arguments.of("two paths", request().add(":path", "/v1/regions")),
                Arguments.of("two methods", request().add(":method", "POST")),
                Arguments.of("a response pseudo-header", request().add(":status", "200")),
                Arguments.of("an unknown pseudo-header", request().add(":user", "u")),
                Arguments.of("an uppercase header name", request().add("X-User-Id", "u")),
                Arguments.of("a connection-specific header", request().add("connection", "close")),
                Arguments.of("a transfer coding", request().add("transfer-encoding", "chunked")),
                Arguments.of("a line break in a value", request().add("x-user-id", "a\r\nb")),
                Arguments.of("two lengths", request().add("content-length", "1").add("content-length", "2")),
                Arguments.of("an invalid Content-Length", request().add("content-length", "-1")),
                Arguments.of("a Content-Length without a body", request().add("content-length", "5")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void malformed(String name, Http2Headers fields) {
        try (Http2Client client = running.http2()) {
            assertThat(client.resetOf(client.headers(fields, Http2Client.END_STREAM)))
                    .isEqualTo(PROTOCOL_ERROR);
            assertHealthy(client);
        }
    }

    static Stream<Arguments> wrong() {
        return Stream.of(
                Arguments.of(
                        "no host",
                        400,
                        new DefaultHttp2Headers(false)
                                .method("GET")
                                .path("/v1/ping")
                                .scheme("http")),
                Arguments.of("another host", 400, request().add("host", "evil.example")),
                Arguments.of("a path without a slash", 400, request().path("v1/ping")),
                Arguments.of("an absolute URL as the path", 400, request().path("http://localhost/v1/ping")),
                Arguments.of("GET with an asterisk", 400, request().path("*")),
                Arguments.of("a method with a space", 400, request().method("G T")),
                Arguments.of(
                        "a CONNECT request",
                        400,
                        new DefaultHttp2Headers(false).method("CONNECT").authority("localhost:1")),
                Arguments.of("an unsupported expectation", 417, request().add("expect", "miracles")),
                Arguments.of("the same host twice", 204, request().add("host", "LocalHost")),
                Arguments.of(
                        "OPTIONS with an asterisk",
                        204,
                        request().method("OPTIONS").path("*")),
                Arguments.of("TE: trailers", 204, request().add("te", "trailers")));
    }

    @ParameterizedTest(name = "{0} is {1}")
    @MethodSource
    void wrong(String name, int status, Http2Headers fields) {
        try (Http2Client client = running.http2()) {
            assertThat(client.response(client.headers(fields, Http2Client.END_STREAM))
                            .status())
                    .isEqualTo(status);
            assertHealthy(client);
        }
    }

    @Test
    void expectContinueGetsContinue() {
        String[] headers = {"Expect", "100-continue", "Content-Type", "application/json"};
        try (Http2Client client = running.http2()) {
            int stream = client.begin("POST", "/v1/likes:lookup", headers);
            client.awaitContinue(stream);
            client.data(stream, LOOKUP, true);
            assertThat(client.response(stream).status()).isEqualTo(200);

            int nowhere = client.begin("POST", "/nothing", headers);
            assertThat(client.response(nowhere).status()).isEqualTo(404);
            assertHealthy(client);
        }
    }

    @Test
    void crossOriginRequestsGetCorsHeaders() {
        try (Http2Client client = running.http2()) {
            RawClient.ReceivedResponse response =
                    client.response(client.request("GET", "/nothing", "Origin", "https://app.example"));
            assertThat(response.header("access-control-allow-origin")).isEqualTo("https://app.example");
            assertThat(response.header("vary")).isEqualTo("Origin");
        }
    }

    @Test
    void canceledTapStillCountsAndItsResponseIsDropped() throws InterruptedException {
        holdTaps();
        try (Http2Client client = running.http2()) {
            int stream = client.request("POST", "/v1/posts/a/likes?user=u");
            Runnable completion = waiting.take();
            client.reset(stream, 8).ping();
            client.await(Http2Client.PING);
            completion.run();
            assertHealthy(client);
            assertThat(running.node.register("a", "u").present()).isTrue();
        }
    }

    @Test
    void largeResponseFollowsFlowControl() {
        String whole = running.get("/openapi.yaml").body();
        try (Http2Client client = running.http2().withWindow(1_000)) {
            int stream = client.request("GET", "/openapi.yaml");
            boolean ended = false;
            while (!ended) {
                Http2Client.Frame frame = client.await(Http2Client.DATA);
                assertThat(frame.length()).isLessThanOrEqualTo(1_000);
                ended = frame.has(Http2Client.END_STREAM);
                if (!ended) {
                    client.window(0, frame.length()).window(stream, frame.length());
                }
            }
            assertThat(client.response(stream).body()).isEqualTo(whole);
        }
    }

    @Test
    void sessionHeaderIsNotIndexedByHpack() {
        try (Http2Client client = running.http2()) {
            client.response(client.request("POST", "/v1/posts/a/likes?user=u"));
            client.request("POST", "/v1/posts/b/likes?user=u");

            // A header in the compression table would be sent as an index the second time.
            assertThat(client.await(Http2Client.HEADERS).text())
                    .contains("likewise-session")
                    .doesNotContain("likewise-node");
        }
    }
}
