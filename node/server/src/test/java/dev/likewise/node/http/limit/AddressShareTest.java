package dev.likewise.node.http.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.AddressBlock;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Limits;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A greedy address is rejected with a reason, another address is served meanwhile, and all charges are returned. */
@Slow
class AddressShareTest {
    private static final String GREEDY = "127.0.0.2";
    private static final String PROXY = "127.0.0.3";
    private static final String LOOKUP = "/v1/likes:lookup";
    private static final String JSON = "Content-Type: application/json";
    private static final String NDJSON = "Content-Type: application/x-ndjson";
    private static final String GZIP = "Content-Encoding: gzip";
    private static final String POSTS =
            IntStream.range(0, 200).mapToObj(i -> "p" + i).collect(Collectors.joining(","));
    private static final int BUDGET_BYTES = 1 << 20;

    private final RunningNode running = TestNodes.withTokens(
            TestSettings.addressShares(AddressBlock.parse(PROXY)),
            new Limits(1 << 20, 128, 50),
            TestSettings.memory(BUDGET_BYTES, 4 * BUDGET_BYTES, BUDGET_BYTES, TestSettings.SUBSCRIPTIONS_MAX));
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void allChargesAreReturned() throws IOException {
        try (running) {
            for (Socket socket : sockets) {
                socket.close();
            }
            await().untilAsserted(() -> assertThat(
                            running.http.services().budgets().usage())
                    .allSatisfy(
                            usage -> assertThat(usage.used()).as("%s", usage).isZero()));
        }
    }

    private Socket from(String address) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                running.http.httpAddress().getPort(),
                InetAddress.getByName(address),
                0);
        sockets.add(socket);
        return socket;
    }

    private RawClient honest() throws IOException {
        return RawClient.over(from("127.0.0.1"));
    }

    private void awaitRejection(Resource resource) {
        await().until(() ->
                running.http.services().budgets().of(resource).usage().rejectedByShare() > 0);
    }

    private static String bearer(String scopes) {
        return "Authorization: Bearer " + TestTokens.longLived("ann", scopes);
    }

    private static RawClient.ReceivedResponse post(RawClient client, String path, byte[] body, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("Content-Length: " + body.length);
        return client.request("POST", path, all.toArray(String[]::new))
                .send(body)
                .response();
    }

    private static byte[] gzippedBlanks(int length) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(" ".repeat(length).getBytes(StandardCharsets.US_ASCII));
        }
        return bytes.toByteArray();
    }

    @Test
    void forgedTokenIsRejectedBeforeTheBodyIsDecompressed() throws IOException {
        // Decompressing this would produce a 400.
        assertThat(post(honest(), "/v1/views", new byte[100], "Authorization: Bearer forged", NDJSON, GZIP)
                        .status())
                .isEqualTo(401);
    }

    @Test
    void largeBodyNeedsTheScopeOfItsRoute() throws IOException {
        RawClient.ReceivedResponse inflated =
                post(honest(), "/v1/views", gzippedBlanks(200 << 10), bearer(""), NDJSON, GZIP);
        RawClient.ReceivedResponse announced = honest().request(
                        "POST", "/v1/views", bearer(""), NDJSON, "Content-Length: 200000")
                .response();

        assertThat(List.of(inflated, announced)).allSatisfy(response -> {
            assertThat(response.status()).isEqualTo(413);
            assertThat(response.body()).contains("131072 bytes, or the scope views:write");
        });
    }

    @Test
    void backEndHasNoShareButItsDecompressedBytesAreCharged() throws IOException {
        String batch = "/v1/likes:batch";

        assertThat(post(honest(), batch, gzippedBlanks(BUDGET_BYTES / 2), bearer("likes:batch"), NDJSON, GZIP)
                        .status())
                .isEqualTo(200);
        RawClient.ReceivedResponse tooMuch =
                post(honest(), batch, gzippedBlanks(2 * BUDGET_BYTES), bearer("likes:batch"), NDJSON, GZIP);
        assertThat(tooMuch.status()).isEqualTo(503);
        assertThat(tooMuch.body()).contains("request bodies (memory-budget");
    }

    @Test
    void idleConnectionsGiveWayToNewcomersButAStreamAndABackEndStay() throws IOException {
        RawClient stream = RawClient.over(from(GREEDY)).request("GET", "/v1/likes/stream?posts=p");
        assertThat(stream.headResponse().status()).isEqualTo(200);
        RawClient backEnd = RawClient.over(from(GREEDY));
        backEnd.request("GET", "/v1/ping", bearer("likes:batch")).response();
        for (int i = 0; i < 50; i++) {
            from(GREEDY);
        }
        awaitRejection(Resource.CONNECTIONS);
        // This is the last connection that fits, so all others have been set up before it responds.
        RawClient.over(sockets.get(49)).request("GET", "/v1/ping").response();

        assertThat(honest().request("GET", "/v1/ping").response().status()).isEqualTo(204);
        for (int i = 0; i < 30; i++) {
            assertThat(RawClient.over(from(PROXY))
                            .request("GET", "/v1/ping")
                            .response()
                            .status())
                    .isEqualTo(204);
        }
        assertThat(backEnd.request("GET", "/v1/ping").response().status()).isEqualTo(204);
        assertThat(running.used(Resource.SUBSCRIPTIONS)).isOne();
    }

    @Test
    void unreadResponsesOfManyNetworksGiveWayToANewcomer() throws IOException {
        for (int network = 1; network <= 36; network++) {
            Http2Client greedy =
                    Http2Client.over(from("127.0." + network + ".1")).withWindow(0);
            List<Integer> streams = IntStream.range(0, 60)
                    .mapToObj(i -> greedy.request("GET", "/v1/likes?posts=" + POSTS))
                    .toList();
            streams.forEach(greedy::awaitHeadersOrReset);
        }
        awaitRejection(Resource.RESPONSE_BYTES);

        RawClient.ReceivedResponse response =
                honest().request("GET", "/v1/likes?posts=" + POSTS).response();
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    @Test
    void lookupBeyondTheShareIsNotAServerError() throws IOException {
        Budget.Lease unread = running.http
                .services()
                .budgets()
                .of(Resource.RESPONSE_BYTES)
                .lease(Client.of(InetAddress.getByName(GREEDY)));
        unread.grow(BUDGET_BYTES / 2);
        byte[] lookup = ("{\"posts\":[\"" + POSTS.replace(",", "\",\"") + "\"]}").getBytes(StandardCharsets.US_ASCII);

        int status = post(RawClient.over(from(GREEDY)), LOOKUP, lookup, JSON).status();

        unread.release();
        assertThat(status).isEqualTo(429);
    }

    @Test
    void unfinishedBodiesLeaveRoomForOthers() throws IOException {
        Http2Client greedy = Http2Client.over(from(GREEDY));
        for (int i = 0; i < 64; i++) {
            greedy.data(greedy.begin("POST", LOOKUP, "Content-Type", "application/json"), new byte[16 << 10], false);
        }
        awaitRejection(Resource.BODY_BYTES);

        byte[] lookup = "{\"posts\":[\"p\"]}".getBytes(StandardCharsets.US_ASCII);
        assertThat(post(honest(), LOOKUP, lookup, JSON).status()).isEqualTo(200);
    }

    @Test
    void unreadResponsesLeaveRoomForOthers() throws IOException {
        Http2Client greedy = Http2Client.over(from(GREEDY)).withWindow(0);
        for (int i = 0; i < 8; i++) {
            greedy.request("GET", "/openapi.yaml");
        }
        awaitRejection(Resource.RESPONSE_BYTES);

        assertThat(running.used(Resource.RESPONSE_BYTES)).isLessThan(BUDGET_BYTES * 2 / 3);
        assertThat(honest().request("GET", "/v1/likes?posts=" + POSTS)
                        .response()
                        .status())
                .isEqualTo(200);
    }

    @Test
    void incompleteHeadsAreCharged() throws IOException {
        for (int i = 0; i < 8; i++) {
            RawClient.over(from(GREEDY)).send("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(3_000));
        }
        awaitRejection(Resource.REQUEST_BYTES);

        assertThat(honest().request("GET", "/v1/ping").response().status()).isEqualTo(204);
    }

    @Test
    void subscriptionsBehindAProxyAreChargedToEachClient() throws IOException {
        String stream = "/v1/likes/stream?posts=" + POSTS;
        String greedy = "X-Forwarded-For: 203.0.113.1";
        long streams = running.http
                        .services()
                        .budgets()
                        .of(Resource.SUBSCRIPTIONS)
                        .usage()
                        .limit()
                / 200;
        for (int i = 0; i < streams; i++) {
            assertThat(RawClient.over(from(PROXY))
                            .request("GET", stream, greedy)
                            .headResponse()
                            .status())
                    .isEqualTo(200);
        }
        await().until(() -> running.used(Resource.SUBSCRIPTIONS) == 200 * streams);

        RawClient.ReceivedResponse second =
                RawClient.over(from(PROXY)).request("GET", stream, greedy).response();

        assertThat(second.status()).isEqualTo(429);
        assertThat(second.body()).contains("its share of subscriptions");
        assertThat(RawClient.over(from(PROXY))
                        .request("GET", stream, "X-Forwarded-For: 203.0.113.2")
                        .headResponse()
                        .status())
                .isEqualTo(200);
    }
}
