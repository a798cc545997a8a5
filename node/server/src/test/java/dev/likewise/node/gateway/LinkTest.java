package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.cells.link.PartFrames;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.ElementsCall;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.ReadCall;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.proto.SubscribeCall;
import dev.likewise.replication.proto.SubscriptionChange;
import dev.likewise.replication.proto.WriteCall;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.testkit.Waits;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node's end of a link with calls that a correct gateway does not send. */
class LinkTest implements WebSocket.Listener {
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();
    private WebSocket socket;
    private volatile long pushedCount;

    @Override
    public CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean last) {
        while (data.hasRemaining()) {
            message.write(data.get());
        }
        if (last) {
            messages.add(message.toByteArray());
            message.reset();
        }
        from.request(1);
        return null;
    }

    private Replies next() throws Exception {
        Replies replies = Replies.parseFrom(messages.poll(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        for (Push push : replies.getPushesList()) {
            if (PartFrames.subjects(push.getSubjects()).contains(Subject.post("p"))) {
                pushedCount = new PartFrames.Decoder(push.getParts(), ReplicaId::parseEntry)
                        .nextCounter()
                        .count();
            }
        }
        return replies;
    }

    private CallReply call(long untilNanos, Call.Builder call) throws Exception {
        Calls calls = Calls.newBuilder()
                .setProtocol(Build.current("test").maxProtocol())
                .setUntilNanos(untilNanos)
                .addCalls(call)
                .build();
        socket.sendBinary(ByteBuffer.wrap(calls.toByteArray()), true).join();
        Replies replies = next();
        while (replies.getRepliesCount() == 0) {
            replies = next();
        }
        return replies.getReplies(0);
    }

    @Test
    void nodeClosesTheLinkOfAGatewayThatChoosesAnUnknownProtocol(@TempDir Path dir) throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            Node node = cells.cell("a", "us").get("us");
            URI uri = URI.create(TestCells.adminUrl(node).replace("http", "ws") + CellFrames.PATH);
            socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(uri, this)
                    .join();
            int unknown = next().getStatus().getProtocol() + 1;

            socket.sendBinary(
                            ByteBuffer.wrap(Calls.newBuilder()
                                    .setProtocol(unknown)
                                    .build()
                                    .toByteArray()),
                            true)
                    .join();

            Awaitility.await().until(socket::isInputClosed);
        }
    }

    @Test
    void nodeRejectsLateMisdirectedAndMalformedCalls(@TempDir Path dir) throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            Node node = cells.cell("a", "us").get("us");
            URI uri = URI.create(TestCells.adminUrl(node).replace("http", "ws") + CellFrames.PATH);
            socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(uri, this)
                    .join();
            long now = next().getStatus().getNanos();
            Call.Builder like = Call.newBuilder()
                    .setTo(UserRange.POSITIONS)
                    .setWrite(WriteCall.newBuilder()
                            .setKey(CellFrames.bytes(RegisterKey.like("p", "ann")))
                            .setTap(ForwardedTap.newBuilder().setLike(true)));
            Call.Builder look = Call.newBuilder()
                    .setRead(ReadCall.newBuilder().setSubjects(PartFrames.names(List.of(Subject.post("p")))));

            assertThat(call(now + HOUR_NANOS, like).getProblem().getType())
                    .as("before the first map")
                    .isEqualTo("MISDIRECTED");
            node.cell().mergeMap(TestCells.firstMap(node.view().self(), "a"));
            assertThat(call(now, like).getProblem().getType()).isEqualTo("NOT_WRITABLE");
            assertThat(TestCluster.count(node, "p")).isZero();
            assertThat(call(now + HOUR_NANOS, like).getResultKind()).isEqualTo("CHANGED");

            assertThat(call(now, look.setTo(UserRange.ALL.middle()))
                            .getProblem()
                            .getType())
                    .isEqualTo("MISDIRECTED");
            assertThat(call(now, look.setTo(-1)).getProblem().getType()).isEqualTo("BAD_REQUEST");
            assertThat(call(now, Call.newBuilder()).getProblem().getType()).isEqualTo("NOT_READABLE");
            assertThat(call(now, look.setTo(UserRange.POSITIONS)).getParts().getCountersList())
                    .as("one entry, of the first replica, with one increment")
                    .containsExactly(1L, 0L, 1L, 0L);
            look.getReadBuilder().setElement("ann").addRegisters(1);
            assertThat(call(now, look).getProblem().getType()).isEqualTo("BAD_REQUEST");
            socket.abort();
        }
    }

    private Node nodeWithGatewayLink(TestCells cells, Path dir, String auth) throws Exception {
        Path token = Files.writeString(dir.resolve("gateway.token"), "the-token-of-a-gateway");
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        Node node = cells.cell(
                        "a",
                        config -> (auth.equals("jwt") ? config.with("jwt-secret-file", secret.toString()) : config)
                                .with("admin-credentials-file", TestCredentials.of(token, "gateway")),
                        "us")
                .get("us");
        node.cell().mergeMap(TestCells.firstMap(node.view().self(), "a"));
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .header("Authorization", "Bearer " + Files.readString(token))
                .buildAsync(URI.create(TestCells.adminUrl(node).replace("http", "ws") + CellFrames.PATH), this)
                .join();
        return node;
    }

    private CallReply call(Call.Builder call) throws Exception {
        return call(System.nanoTime() + HOUR_NANOS, call.setTo(UserRange.POSITIONS));
    }

    private static Call.Builder write(RegisterKey key) {
        return Call.newBuilder()
                .setWrite(WriteCall.newBuilder()
                        .setKey(CellFrames.bytes(key))
                        .setTap(ForwardedTap.newBuilder().setLike(true)));
    }

    /** Otherwise a node that pauses before its next push leaves the gateway with an old count under a new date. */
    @Test
    void asOfNeverOvertakesAPush(@TempDir Path dir) throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            nodeWithGatewayLink(cells, dir, "none");
            call(Call.newBuilder()
                    .setId(1)
                    .setSubscribe(SubscribeCall.newBuilder()
                            .setIntervalMillis(3_000)
                            .addTopics(SubscriptionChange.newBuilder()
                                    .setTopic("POST")
                                    .setId("p")
                                    .setSubscribed(true))));
            // The first change is pushed at once, and the second waits for the end of the interval.
            call(write(RegisterKey.like("p", "ann")));
            while (pushedCount < 1) {
                next();
            }
            call(write(RegisterKey.like("p", "bob")));
            long likedMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());

            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> next().getStatus().getAsOfMicros() > likedMicros);

            assertThat(pushedCount).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jwt", "none"})
    void gatewayCredentialCanNeitherExportNorErase(String auth, @TempDir Path dir) throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            Node node = nodeWithGatewayLink(cells, dir, auth);
            assertThat(call(write(RegisterKey.like("p", "ann"))).getResultKind())
                    .isEqualTo("CHANGED");

            List<RouteSpec> routes =
                    TestCells.adminRoutes(node).filter(spec -> !spec.open()).toList();
            assertThat(routes).extracting(RouteSpec::template).contains("/v1/export", "/v1/admin/erasures");
            for (RouteSpec spec : routes) {
                for (List<String> headers :
                        List.of(List.<String>of(), List.of("authorization", "Bearer the-token-of-a-gateway"))) {
                    ForwardedRead.Builder read = ForwardedRead.newBuilder()
                            .setMethod(spec.method().name())
                            .setTarget(spec.template().replaceAll("[{}]", ""))
                            .setTrusted(true)
                            .addAllScopes(Role.FEED.scopes())
                            .addAllHeaders(headers);
                    CallReply reply = call(Call.newBuilder()
                            .setRequest(ForwardFrame.newBuilder().setRead(read)));
                    if (!spec.template().equals("/v1/trending")) {
                        assertThat(reply.getProblem().getType())
                                .as(spec.method() + " " + spec.template())
                                .isIn("UNAUTHORIZED", "INSUFFICIENT_SCOPE", "NOT_READABLE");
                    }
                }
            }

            RegisterKey erasure = new Erasure(Erasure.Kind.USER, "ann").requestKey();
            Call.Builder asTap = Call.newBuilder()
                    .setTap(ForwardFrame.newBuilder()
                            .setUser("ann")
                            .setTap(ForwardedTap.newBuilder()
                                    .setLike(true)
                                    .setRelation(Relation.ERASURE.id() - 1)
                                    .setSubject(erasure.subject().id())));
            Call.Builder listing = Call.newBuilder()
                    .setElements(ElementsCall.newBuilder().setSubject(CellFrames.name(erasure.subject())));
            Call.Builder comment = write(new RegisterKey(new Subject(Relation.COMMENT, "p"), "c1"));
            for (Call.Builder forbidden : List.of(write(erasure), asTap, listing, comment)) {
                assertThat(call(forbidden).getProblem().getType()).isEqualTo("NOT_ALLOWED");
            }
            assertThat(TestCluster.count(node, "p")).isOne();
            socket.abort();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"invented", "a"})
    void forgedSplitDeletesNothing(String into, @TempDir Path dir) throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            Node node = nodeWithGatewayLink(cells, dir, "none");
            CellMap proposed = node.cell().map().propose(into, UserRange.ALL.middle(), TestCells.DEAD_URLS);
            CellMap committed = proposed.commit(
                    proposed.cellOf(UserRange.ALL.middle()).name(),
                    Set.of(node.view().self()),
                    1);
            HttpRequest progress = HttpRequest.newBuilder(URI.create(TestCells.adminUrl(node) + "/v1/admin/split"))
                    .header("Authorization", "Bearer " + TestCredentials.ADMIN)
                    .build();
            HttpClient client = HttpClient.newHttpClient();

            call(Call.newBuilder().setMergeMap(CellFrames.bytes(Canonical.CELL_MAP, proposed)));
            await().untilAsserted(() -> assertThat(
                            client.send(progress, BodyHandlers.ofString()).body())
                    .contains("cell " + into + " has no member"));
            call(Call.newBuilder().setMergeMap(CellFrames.bytes(Canonical.CELL_MAP, committed)));

            assertThat(node.cell().map()).isEqualTo(committed);
            assertThat(node.view().members().cell().held()).isEqualTo(UserRange.ALL);
            socket.abort();
        }
    }
}
