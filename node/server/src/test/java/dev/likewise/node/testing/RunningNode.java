package dev.likewise.node.testing;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Features;
import dev.likewise.node.Gateway;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.feature.live.LiveCounters;
import dev.likewise.node.feature.live.LiveFeature;
import dev.likewise.node.feature.trending.HotPosts;
import dev.likewise.node.host.Backend;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.ops.console.LocalServers;
import dev.likewise.node.redis.RedisCounters;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.service.NewPostOutcome;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapCounters;
import dev.likewise.node.telemetry.CacheCounters;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.work.Supervisor;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Waits;
import io.netty.util.LeakPresenceDetector;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/**
 * Runs both servers over a {@link MemoryNode}, on free ports. Closing the last instance fails if a buffer has leaked.
 *
 * <p>Under {@link ThroughGateway}, the servers are those of a real gateway, whose two cells each have a replica of their
 * own, and share the node's faults.
 */
public final class RunningNode implements AutoCloseable {
    /** The number of running instances. Buffers cannot be attributed to one, so the last to close checks for leaks. */
    private static final AtomicInteger OPEN = new AtomicInteger();

    private static final CellMap TWO_CELLS =
            CellMap.even(Map.of("a", List.of(), "b", List.of()), cell -> ClusterId.foundedBy(MemoryNode.SELF));

    public final MemoryNode node;
    public final FakeFaults faults = new FakeFaults();
    public final FakeAudits audits = new FakeAudits();
    public final FakeRetirements retirements = new FakeRetirements();
    public final FakeBackups backups = new FakeBackups();
    public final FakeSplits splits = new FakeSplits();
    public final FakeErasures erasures = new FakeErasures();
    public final FakeCell cell;
    /** The counters of the servers. */
    public final Counters counters;

    public final FakeMetrics metrics = new FakeMetrics();
    /** The monotonic clock. Until {@link #startTimers}, rate limits do not refill and timeouts do not expire by themselves. */
    public final AtomicLong nanos = new AtomicLong();

    private volatile LongSupplier elapsedNanos = () -> 0;
    private volatile InstantSource time = InstantSource.system();
    private final Clock clock = ((InstantSource) () -> time.instant()).withZone(ZoneOffset.UTC);

    public final FeatureHost http;
    private final List<FeatureHost> cells = new ArrayList<>();
    private final Optional<Gateway> gateway;
    private final UnaryOperator<Feature> replacement;
    /** Created on first use: it starts a thread, and thousands of cases use only raw sockets. */
    private HttpClient client;

    public RunningNode() {
        this(TestSettings.usual(), true);
    }

    public RunningNode(ApiSettings settings) {
        this(settings, true);
    }

    public RunningNode(ApiSettings settings, boolean withFaults) {
        this(settings, withFaults, Optional.empty(), ThroughGateway.isOn(), 1, UnaryOperator.identity());
    }

    /** Mounts all these nodes below its own. */
    public RunningNode(LocalServers neighbors) {
        this(TestSettings.usual(), true, Optional.of(neighbors), ThroughGateway.isOn(), 1, UnaryOperator.identity());
    }

    /** Starts a gateway whose cells run the replacement of each feature, for example to imitate another version. */
    public static RunningNode gateway(UnaryOperator<Feature> replacement) {
        return new RunningNode(TestSettings.usual(), true, Optional.empty(), true, 1, replacement);
    }

    /** Starts a node that distributes the likes of each post over this many shards. */
    public static RunningNode withSpread(int spread) {
        return new RunningNode(
                TestSettings.usual(), true, Optional.empty(), ThroughGateway.isOn(), spread, UnaryOperator.identity());
    }

    private RunningNode(
            ApiSettings settings,
            boolean withFaults,
            Optional<LocalServers> neighbors,
            boolean isGateway,
            int spread,
            UnaryOperator<Feature> replacement) {
        this.replacement = replacement;
        node = new MemoryNode(
                spread,
                isGateway ? TWO_CELLS.cells().stream().map(CellMap.Cell::range).toList() : List.of(UserRange.ALL));
        cell = new FakeCell(node.replicas().get(0));
        try {
            if (isGateway) {
                gateway = Optional.of(startGateway(settings));
                http = gateway.get().http();

                ThroughGateway.running().add(this);
            } else {
                gateway = Optional.empty();
                http = serve(settings, node.replicas().get(0), cell, metrics, withFaults, neighbors);
            }
            counters = Counters.of(http);
            OPEN.incrementAndGet();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The tests change the node without the gateway's knowledge, so the gateway must not cache counts. */
    private Gateway startGateway(ApiSettings settings) throws IOException {
        List<String> urls = new ArrayList<>();
        for (CellMap.Cell one : TWO_CELLS.cells()) {
            MemoryReplica half = node.replicas().get(cells.size());
            FakeCell own = new FakeCell(one.name(), half);
            own.mergeMap(TWO_CELLS);
            FeatureHost servers =
                    serve(TestSettings.behindGateway(settings), half, own, new FakeMetrics(), false, Optional.empty());
            cells.add(servers);
            urls.add(one.name() + "=http://127.0.0.1:" + servers.adminAddress().getPort());
        }
        GatewayConfig config = GatewayConfig.of(MemoryNode.SELF.region())
                .with("name", MemoryNode.SELF.node())
                .with("cell-url", urls.toArray(String[]::new))
                .with("region-url", "us=http://127.0.0.1:8080", "eu=http://127.0.0.1:8081")
                .with(LenientSettings.GATEWAY)
                .with("count-cache", "0ms");
        Gateway started = Gateway.start(config, settings, Optional.empty(), clock, this::nanoTime);
        ThroughGateway.awaitReady(started);
        awaitGatewayStatus(started);
        return started;
    }

    private long nanoTime() {
        return nanos.get() + elapsedNanos.getAsLong();
    }

    /** Lets the monotonic clock run. Call this once, after the steps that must not time out. */
    public void startTimers() {
        long start = System.nanoTime();
        elapsedNanos = () -> System.nanoTime() - start;
    }

    /** Stops the servers' wall clock at this time. */
    public void setTime(Instant now) {
        time = InstantSource.fixed(now);
    }

    /** Drains the public port. Starts the timers, because the linger timeout ends connections that clients keep open. */
    public boolean drain() {
        startTimers();
        try {
            return http.drain();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** How much of a resource all clients hold. */
    public long used(Resource resource) {
        return http.services().budgets().of(resource).used();
    }

    /** Sets the node's freshness. A gateway receives it with the next status. */
    public void setFreshness(Freshness freshness) {
        node.freshness = freshness;
        gateway.ifPresent(this::awaitGatewayStatus);
    }

    private void awaitGatewayStatus(Gateway by) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .until(() -> by.view().freshness().equals(node.freshness));
    }

    private FeatureHost serve(
            ApiSettings settings,
            MemoryReplica replica,
            OwnCell own,
            FakeMetrics observed,
            boolean withFaults,
            Optional<LocalServers> neighbors)
            throws IOException {
        NodeView view = own == cell ? node : viewOf(own);
        Backend backend = new Backend(
                view,
                replica,
                WriteSubmitter.inCell(replica, own),
                new Supervisor(),
                observed.counters,
                observed,
                clock,
                this::nanoTime);
        return FeatureHost.start(settings, backend, services -> {
            Features.OfNode features = new Features.OfNode(services, view, own);
            HotPosts posts = observed == metrics ? metrics : HotPosts.NONE;
            List<Feature> all = new ArrayList<>(features.forClients(replica, node, replica, posts, neighbors));
            all.addAll(features.forOperators(
                    audits,
                    retirements,
                    backups,
                    erasures,
                    splits,
                    observed,
                    withFaults ? Optional.of(faults) : Optional.empty(),
                    new TreeMap<>(Map.of("cluster", "test", "shards", "4"))));
            all.replaceAll(replacement);
            return all;
        });
    }

    /** Returns the node as a member of a cell. */
    private NodeView viewOf(OwnCell own) {
        CellState state = new CellState(own.map(), own.name(), own.range(), own.range(), own.range());
        return (NodeView) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {NodeView.class}, (proxy, method, args) -> {
                    try {
                        return method.getName().equals("members")
                                ? node.members().with(state)
                                : method.invoke(node, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Opens a port for the Redis protocol. The caller closes it. */
    public RedisServer startRedis() throws IOException {
        RedisServer redis = http.feature(RedisServer.class);
        redis.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return redis;
    }

    /** A connection to the public port. */
    public RawClient raw() {
        return new RawClient(http.httpAddress());
    }

    /** A connection to the admin port. */
    public RawClient rawAdmin() {
        return new RawClient(http.adminAddress());
    }

    /** A connection to the public port that speaks HTTP/2. */
    public Http2Client http2() {
        return Http2Client.to(http.httpAddress());
    }

    public URI uri(String pathAndQuery) {
        return URI.create("http://127.0.0.1:" + http.httpAddress().getPort() + pathAndQuery);
    }

    public URI adminUri(String pathAndQuery) {
        return URI.create("http://127.0.0.1:" + http.adminAddress().getPort() + pathAndQuery);
    }

    /** Sends a request. The headers alternate between names and values. */
    public HttpResponse<String> call(String method, URI uri, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .timeout(Waits.TIMEOUT)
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

    public HttpResponse<String> get(String pathAndQuery, String... headers) {
        return call("GET", uri(pathAndQuery), "", headers);
    }

    /** Sends a user's request to the public port. The body is JSON, or empty. */
    public HttpResponse<String> send(String method, String path, String user, String json) {
        return call(method, uri(path), json, "X-User-Id", user, "Content-Type", "application/json");
    }

    public HttpResponse<String> like(String post, String user, String... headers) {
        return tap("POST", post, user, headers);
    }

    public HttpResponse<String> unlike(String post, String user, String... headers) {
        return tap("DELETE", post, user, headers);
    }

    private HttpResponse<String> tap(String method, String post, String user, String... headers) {
        return call(method, uri("/v1/posts/" + post + "/likes?user=" + user), "", headers);
    }

    @Override
    public void close() {
        ThroughGateway.running().remove(this);
        gateway.ifPresentOrElse(Gateway::stopNow, http::close);
        cells.forEach(FeatureHost::close);
        if (OPEN.decrementAndGet() == 0) {
            LeakPresenceDetector.check();
        }
    }

    /** The counters of the host and its features. */
    public record Counters(
            TapCounters taps,
            EnumCounters<NewPostOutcome> newPosts,
            LiveCounters live,
            RedisCounters redis,
            EnumCounters<ShedReason> sheds,
            EnumCounters<HttpCounters.TokenFault> rejected,
            CacheCounters tokens) {
        public static Counters of(FeatureHost host) {
            SharedServices shared = host.feature(SharedServices.class);
            HttpCounters http = host.services().counters();
            return new Counters(
                    shared.counters(),
                    shared.admission().newPostCounters(),
                    host.feature(LiveFeature.class).counters(),
                    host.feature(RedisServer.class).counters(),
                    http.sheds(),
                    http.rejected(),
                    http.tokens());
        }
    }
}
