package dev.likewise.node.http;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.gateway.Gateway;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.redis.RedisServer;
import io.netty.util.LeakPresenceDetector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * Both servers over a fake node, on free ports. Closing the last one fails if a buffer was left behind.
 *
 * <p>{@link ThroughGateway}, the servers are those of a real gateway. Its two cells each have a half of the fake node.
 */
final class RunningNode implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    /** How many are running: buffers are told apart by nothing, so leaks are looked for when the last one is closed. */
    private static final AtomicInteger OPEN = new AtomicInteger();

    final FakeNode node = new FakeNode();
    final FakeFaults faults = new FakeFaults();
    final FakeAudits audits = new FakeAudits();
    final FakeRetirements retirements = new FakeRetirements();
    final FakeBackups backups = new FakeBackups();
    final FakeDivisions divisions = new FakeDivisions();
    final FakeErasures erasures = new FakeErasures();
    final FakeCell cell = new FakeCell(node);
    /** What was counted. */
    final HttpCounters counters;

    final FakeMetrics metrics = new FakeMetrics(new HttpCounters());
    /** Stands still, so that a slow machine gives nobody more calls. */
    final AtomicLong nanos = new AtomicLong();

    final NodeHttp http;
    private final List<NodeHttp> cells = new ArrayList<>();
    private final Optional<Gateway> gateway;
    /** Created on first use: it starts a thread, and thousands of cases use only raw sockets. */
    private HttpClient client;

    RunningNode() {
        this(TestSettings.usual(), true);
    }

    RunningNode(HttpSettings settings) {
        this(settings, true);
    }

    RunningNode(HttpSettings settings, boolean withFaults) {
        this(settings, withFaults, Optional.empty());
    }

    /** With all these nodes below it. */
    RunningNode(Neighbours neighbours) {
        this(TestSettings.usual(), true, Optional.of(neighbours));
    }

    private RunningNode(HttpSettings settings, boolean withFaults, Optional<Neighbours> neighbours) {
        try {
            if (ThroughGateway.isOn()) {
                gateway = Optional.of(startGateway(settings));
                http = gateway.get().http();
                counters = gateway.get().counters();
                ThroughGateway.running().add(this);
            } else {
                gateway = Optional.empty();
                http = NodeHttp.start(
                        settings, backend(node, node, cell, metrics.observed(), withFaults), neighbours, nanos::get);
                counters = metrics.observed().counters();
            }
            OPEN.incrementAndGet();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The tests change the fake node behind the gateway's back, so the gateway keeps no counts. */
    private Gateway startGateway(HttpSettings settings) throws IOException {
        CellMap map = CellMap.even(Map.of("a", List.of(), "b", List.of()));
        List<String> urls = new ArrayList<>();
        for (CellMap.Cell one : map.cells()) {
            FakeHalf half = new FakeHalf(node, one.range());
            FakeCell own = new FakeCell(one.name(), half);
            own.learn(map);
            NodeHttp servers = NodeHttp.start(
                    TestSettings.behindGateway(settings),
                    backend(half, half, own, Observed.nothing(), false),
                    nanos::get);
            cells.add(servers);
            urls.add(one.name() + "=http://127.0.0.1:" + servers.adminAddress().getPort());
        }
        GatewayConfig config = GatewayConfig.of(FakeNode.SELF.region())
                .with("name", FakeNode.SELF.node())
                .with("cell-url", urls.toArray(String[]::new))
                .with("region-url", "us=http://127.0.0.1:8080", "eu=http://127.0.0.1:8081")
                .with("link-timeout", "60s")
                .with("count-cache", "0ms");
        Gateway started = Gateway.start(config, settings, nanos::get);
        ThroughGateway.awaitReady(started);
        awaitHeard(started);
        return started;
    }

    /** How much of a resource all clients hold. */
    long used(Resource resource) {
        return http.budgets().of(resource).used();
    }

    /** Changes how fresh the node is. A gateway hears of that with the next status. */
    void setFreshness(Freshness freshness) {
        node.freshness = freshness;
        gateway.ifPresent(this::awaitHeard);
    }

    private void awaitHeard(Gateway by) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .until(() -> by.view().freshness().equals(node.freshness));
    }

    private HttpBackend backend(Taps taps, Reads reads, OwnCell own, Observed observed, boolean withFaults) {
        return new HttpBackend(
                taps,
                reads,
                node,
                node,
                node.events,
                node,
                audits,
                retirements,
                backups,
                erasures,
                own,
                divisions,
                withFaults ? Optional.of(faults) : Optional.empty(),
                new TreeMap<>(Map.of("cluster", "test", "shards", "4")),
                observed,
                Clock.systemUTC());
    }

    /** Opens a port for the Redis protocol. The caller closes it. */
    RedisServer startRedis() throws IOException {
        return new RedisServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                gateway.map(one -> one.backend().taps()).orElse(node),
                gateway.map(one -> one.backend().reads()).orElse(node),
                http);
    }

    /** A connection to the public port. */
    RawClient raw() {
        return new RawClient(http.httpAddress());
    }

    /** A connection to the admin port. */
    RawClient rawAdmin() {
        return new RawClient(http.adminAddress());
    }

    /** A connection to the public port that speaks HTTP/2. */
    Http2Client http2() {
        return Http2Client.to(http.httpAddress());
    }

    URI uri(String pathAndQuery) {
        return URI.create("http://127.0.0.1:" + http.httpAddress().getPort() + pathAndQuery);
    }

    URI adminUri(String pathAndQuery) {
        return URI.create("http://127.0.0.1:" + http.adminAddress().getPort() + pathAndQuery);
    }

    /** Headers are names and values in turn. */
    HttpResponse<String> call(String method, URI uri, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .timeout(PATIENCE)
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return client().send(request.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new AssertionError(method + " " + uri, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private synchronized HttpClient client() {
        if (client == null) {
            client =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        }
        return client;
    }

    HttpResponse<String> get(String pathAndQuery, String... headers) {
        return call("GET", uri(pathAndQuery), "", headers);
    }

    /** A user's call of the public port. The body is JSON, or empty. */
    HttpResponse<String> send(String method, String path, String user, String json) {
        return call(method, uri(path), json, "X-User-Id", user, "Content-Type", "application/json");
    }

    HttpResponse<String> like(String post, String user, String... headers) {
        return tap("POST", post, user, headers);
    }

    HttpResponse<String> unlike(String post, String user, String... headers) {
        return tap("DELETE", post, user, headers);
    }

    private HttpResponse<String> tap(String method, String post, String user, String... headers) {
        return call(method, uri("/v1/posts/" + post + "/likes?user=" + user), "", headers);
    }

    @Override
    public void close() {
        ThroughGateway.running().remove(this);
        gateway.ifPresentOrElse(Gateway::end, http::close);
        cells.forEach(NodeHttp::close);
        if (OPEN.decrementAndGet() == 0) {
            LeakPresenceDetector.check();
        }
    }
}
