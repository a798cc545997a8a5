package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.http.auth.DevelopmentToken;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawClient.ReceivedResponse;
import dev.likewise.node.testing.TestCertificate;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The counterpart of {@link AbuseTest}: heavy clients that resemble attackers, but are honest. They use TLS against
 * processes with the default limits, and none of their requests may be rejected or reset.
 */
@Slow
class HonestClientsTest {
    private static final String HOST = "127.0.0.1";
    private static final String PROXY = "127.77.255.1";
    private static final AtomicInteger NETWORKS = new AtomicInteger();
    private static final AtomicInteger CONNECTIONS = new AtomicInteger();

    enum Server {
        NODE,
        GATEWAY
    }

    private record Ports(int http, int redis, int admin) {}

    private interface Step {
        void run(int number) throws IOException;
    }

    @TempDir
    static Path home;

    private static TestCertificate certificate;
    private static NodeProcess node;
    private static ChildProcess gateway;
    private static Ports nodePorts;
    private static Ports gatewayPorts;

    private final String address = "127.77." + NETWORKS.incrementAndGet() + ".1";
    private final Queue<RawClient> clients = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void start() throws IOException {
        TlsFiles files = TestCertificate.files(home);
        certificate = TestCertificate.make(Algorithm.rsa2048).write(files);
        String[] access = {
            "--auth=jwt,visitor",
            "--jwt-secret-file=" + Files.writeString(home.resolve("secret"), "s".repeat(32)),
            "--visitor-key-file=" + Files.writeString(home.resolve("key"), "v".repeat(32)),
            "--tls-cert-file=" + files.certificates().path(),
            "--tls-key-file=" + files.key().path(),
            "--trusted-proxies=" + PROXY,
            "--drain-notice=0ms"
        };
        node = new NodeProcess(home, "us").with(LenientSettings.forNode(access));
        nodePorts = new Ports(
                URI.create(node.url()).getPort(),
                freePort(),
                URI.create(node.adminUrl()).getPort());
        node.with("--redis=" + HOST + ":" + nodePorts.redis()).start(List.of());

        gatewayPorts = new Ports(freePort(), freePort(), freePort());
        List<String> command = new ArrayList<>(List.of(
                "gateway",
                "--region=us",
                "--http=" + HOST + ":" + gatewayPorts.http(),
                "--redis=" + HOST + ":" + gatewayPorts.redis(),
                "--admin=" + HOST + ":" + gatewayPorts.admin(),
                "--cell-url=main=" + node.adminUrl()));
        command.addAll(List.of(LenientSettings.forGateway(access)));
        gateway = ChildProcess.run(home.resolve("gateway.log"), List.of(), command);
        node.awaitReady();
        gateway.awaitLine("ready", 1);
        await().until(() -> admin(Server.GATEWAY, "/readyz").status() == 200);
    }

    @AfterAll
    static void stop() {
        node.close();
        if (gateway != null) {
            gateway.close();
        }
    }

    @AfterEach
    void disconnect() {
        clients.forEach(RawClient::close);
    }

    @ParameterizedTest
    @EnumSource
    void scriptMakesAFullHandshakeForEveryRead(Server server) throws Exception {
        repeat(800, 60, 30, number -> {
            try (RawClient client = connect(address, ports(server).http())) {
                assertStatus(client.request("GET", "/v1/posts/p/likes").response(), 200);
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void redisPoolOpensAllItsConnectionsAtOnce(Server server) throws Exception {
        String token = token("pool", "likes:batch");
        repeat(100, 1_000, 100, number -> {
            RawClient client = connect(address, ports(server).redis());
            client.send("*2\r\n$4\r\nAUTH\r\n$" + token.length() + "\r\n" + token + "\r\n");
            assertThat(client.bytes(5)).asString(StandardCharsets.US_ASCII).isEqualTo("+OK\r\n");
        });

        assertThat(clients)
                .hasSize(100)
                .allSatisfy(
                        client -> assertThat(client.send("*1\r\n$4\r\nPING\r\n").bytes(7))
                                .asString(StandardCharsets.US_ASCII)
                                .isEqualTo("+PONG\r\n"));
    }

    @ParameterizedTest
    @EnumSource
    void officeKeepsItsSocketsWhileMorePeopleArrive(Server server) throws Exception {
        repeat(10, 20, 1, number -> openSocket(server, "early-" + number));
        repeat(100, 20, 100, number -> openSocket(server, "late-" + number));

        assertThat(clients).hasSize(110).allSatisfy(client -> {
            byte[] message = Attacker.ascii("{\"type\":\"subscribe\",\"posts\":[\"p\"]}");
            client.send(new byte[] {(byte) 0x81, (byte) (0x80 | message.length), 0, 0, 0, 0})
                    .send(message);
            assertThat(nextMessage(client)).contains("\"count\"");
        });
    }

    @ParameterizedTest
    @EnumSource
    void backEndSendsLargeBatches(Server server) throws Exception {
        sendBatches(server, 150, 10_000, 2);
    }

    @ParameterizedTest
    @EnumSource
    void backEndExceedsTheRatesOfAUserAndOfAnAddress(Server server) throws Exception {
        sendBatches(server, 3_000, 1, 10);
    }

    @ParameterizedTest
    @EnumSource
    void signedInUsersLikeManyNewPosts(Server server) throws Exception {
        List<String> tokens = new ArrayList<>();
        for (int user = 0; user < 1_400; user++) {
            tokens.add(token(server + "-" + user));
        }
        int connections = 20;
        repeat(connections, 1_000, connections, first -> {
            RawClient proxy = connect(PROXY, ports(server).http());
            for (int post = first; post < 13_500; post += connections) {
                int user = post % tokens.size();
                proxy.request(
                        "POST",
                        "/v1/posts/" + server + post + "/likes",
                        "Authorization: Bearer " + tokens.get(user),
                        "X-Forwarded-For: 198.18." + user / 250 + "." + user % 250);
                assertStatus(proxy.response(), 201);
            }
        });
    }

    /** These visitors are rejected, because only the operator can tell a CDN from a script. */
    @ParameterizedTest
    @EnumSource
    void statusNamesACdnThatIsNotATrustedProxy(Server server) throws Exception {
        RawClient proxy = connect(PROXY, ports(server).http());
        for (int visitor = 0; visitor < 400; visitor++) {
            proxy.request("POST", "/v1/visitors", "X-Forwarded-For: 2001:db8:" + visitor + "::1, 203.0.113.7")
                    .response();
        }

        await().untilAsserted(() -> assertThat(admin(server, "/v1/admin/status").body())
                .contains("203.0.113.7", "trusted-proxies", "rate-visitors"));
    }

    private void sendBatches(Server server, int batches, int lines, int connections) throws Exception {
        String authorization = "Authorization: Bearer " + token("shop", "likes:batch");
        String body = IntStream.range(0, lines)
                .mapToObj(user -> "{\"user\":\"u" + user + "\",\"post\":\"batch\",\"action\":\"like\"}\n")
                .collect(Collectors.joining());
        repeat(connections, 1_000, connections, first -> {
            RawClient client = connect(address, ports(server).http());
            for (int batch = first; batch < batches; batch += connections) {
                client.request(
                        "POST",
                        "/v1/likes:batch",
                        authorization,
                        "Content-Type: application/x-ndjson",
                        "Content-Length: " + body.length());
                assertThat(client.send(body).response().body()).contains("\"accepted\":" + lines + ",");
            }
        });
    }

    private void openSocket(Server server, String user) throws IOException {
        RawClient client = connect(address, ports(server).http());
        client.request(
                "GET",
                "/v1/live",
                "Authorization: Bearer " + token(user),
                "Connection: Upgrade",
                "Upgrade: websocket",
                "Sec-WebSocket-Protocol: likewise.v1",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==");
        assertStatus(client.headResponse(), 101);
        assertThat(nextMessage(client)).contains("\"hello\"");
    }

    /** Skips pings, which are empty. */
    private static String nextMessage(RawClient client) {
        int length = client.bytes(2)[1];
        if (length == 126) {
            length = ByteBuffer.wrap(client.bytes(2)).getChar();
        }
        return length == 0 ? nextMessage(client) : new String(client.bytes(length), StandardCharsets.UTF_8);
    }

    private static void repeat(int times, int perSecond, int concurrency, Step step) throws Exception {
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(concurrency);
        try {
            List<? extends Future<?>> runs = IntStream.range(0, times)
                    .mapToObj(number -> threads.schedule(
                            () -> {
                                step.run(number);
                                return null;
                            },
                            1_000L * number / perSecond,
                            TimeUnit.MILLISECONDS))
                    .toList();
            for (Future<?> run : runs) {
                run.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private RawClient connect(String from, int port) throws IOException {
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(from), 0);
        plain.setTcpNoDelay(true);
        plain.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        // The JDK caches sessions by host name, so a new name prevents resumption.
        RawClient client = RawClient.over(certificate
                .trusting()
                .getSocketFactory()
                .createSocket(plain, "client-" + CONNECTIONS.incrementAndGet(), port, true));
        clients.add(client);
        return client;
    }

    private static ReceivedResponse admin(Server server, String path) {
        try (RawClient client = new RawClient(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), ports(server).admin()))) {
            return client.request("GET", path).response();
        }
    }

    private static void assertStatus(ReceivedResponse response, int status) {
        assertThat(response.status()).as(response.body()).isEqualTo(status);
    }

    private static Ports ports(Server server) {
        return server == Server.NODE ? nodePorts : gatewayPorts;
    }

    private static int freePort() {
        return NodeProcess.freePort(HOST);
    }

    private static String token(String user, String... scopes) throws IOException {
        return new DevelopmentToken(
                        user, List.of(scopes), Optional.empty(), Optional.empty(), Instant.now(), Duration.ofHours(1))
                .signed(home.resolve("secret"));
    }
}
