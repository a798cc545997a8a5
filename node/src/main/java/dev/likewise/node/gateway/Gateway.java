package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.budget.Usage;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.HttpSettings;
import dev.likewise.node.http.Neighbours;
import dev.likewise.node.http.NodeHttp;
import dev.likewise.node.http.Observed;
import dev.likewise.node.http.likes.Admission;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.metrics.GatewayMetrics;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running gateway, from {@link #start} to {@link #close}. It serves the public API of a node over all cells, and holds
 * no data. Safe for all threads.
 */
public final class Gateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);

    /** How often the gateway looks after its links, its map and its subscriptions. */
    private static final Duration KEEP_INTERVAL = Duration.ofMillis(50);

    /** The shortest time between two pushes of one part. */
    private static final long PUSH_MILLIS_LEAST = 100;

    private final GatewayConfig config;
    private final Cells cells;
    private final Parts parts;
    private final Following following;
    private final GatewayView view;
    private final HttpBackend.Core backend;
    private final GatewayMetrics metrics;
    private final PauseWatch pauses = new PauseWatch(System::nanoTime);
    private final Supervisor supervisor = new Supervisor();
    private final Worker pauseWorker = supervisor.worker("pauses");
    private final Worker keeper = supervisor.worker("gateway");
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile NodeHttp http;
    private GatewayRole role;
    private Optional<RedisServer> redis = Optional.empty();

    private Gateway(GatewayConfig config, HttpSettings settings) throws IOException {
        this.config = config;
        long cacheMillis = config.own().countCacheMillis();
        cells = new Cells(config, settings.eventLoops(), supervisor);
        parts = new Parts(cells, cacheMillis);
        following = new Following(
                cells,
                parts,
                Math.max(
                        PUSH_MILLIS_LEAST, Math.min(cacheMillis, settings.live().tickMillis())));
        cells.pushTo(following::pushed);
        view = new GatewayView(config, Admission.rulesOf(settings), cells, supervisor);
        RemoteReads reads = new RemoteReads(cells, parts, following, cacheMillis);
        RemoteTaps taps = new RemoteTaps(cells, parts, reads, view, pauses);
        HttpCounters counters = new HttpCounters();
        metrics = new GatewayMetrics(counters, this::budgetUsage, Clock.systemUTC(), supervisor, this::figures);
        Observed observed = new Observed(counters, metrics.requests(), metrics, HotPosts.NONE, supervisor);
        backend = new HttpBackend.Core(taps, reads, reads, taps, view, Optional.empty(), observed, Clock.systemUTC());
    }

    /**
     * Opens the ports, and begins to dial the cells. It does not wait for them; see {@link NodeView#notReady}.
     *
     * @throws IOException if an address or a file of the settings cannot be used; nothing is left running then
     */
    public static Gateway start(GatewayConfig config) throws IOException {
        return start(config, HttpSettings.of(config.shared()), System::nanoTime);
    }

    /** As {@link #start(GatewayConfig)}, for development: it serves a page, and all these under its public port. */
    public static Gateway start(GatewayConfig config, Neighbours neighbours) throws IOException {
        return start(config, HttpSettings.of(config.shared()), Optional.of(neighbours), System::nanoTime);
    }

    /**
     * As {@link #start(GatewayConfig)}, with other settings for the ports.
     *
     * @param nanos the monotonic clock of the rate limits
     */
    public static Gateway start(GatewayConfig config, HttpSettings settings, LongSupplier nanos) throws IOException {
        return start(config, settings, Optional.empty(), nanos);
    }

    private static Gateway start(
            GatewayConfig config, HttpSettings settings, Optional<Neighbours> neighbours, LongSupplier nanos)
            throws IOException {
        if (config.own().cellUrls().isEmpty()) {
            throw new IOException(
                    "cell-url: is missing (expected: like a=http://a-eu:7080, for each node of each cell)");
        }
        Gateway gateway = new Gateway(config, settings);
        try {
            gateway.begin(settings, neighbours, nanos);
            return gateway;
        } catch (IOException | RuntimeException e) {
            gateway.end();
            throw e;
        }
    }

    private void begin(HttpSettings settings, Optional<Neighbours> neighbours, LongSupplier nanos) throws IOException {
        pauses.start(pauseWorker);
        http = new NodeHttp(
                settings,
                backend,
                (services, rates) -> role =
                        new GatewayRole(backend, view, config.effective(), settings, services, rates, cells, nanos),
                neighbours,
                nanos);
        Optional<InetSocketAddress> redisPort =
                config.shared().settings().node().redis();
        if (redisPort.isPresent()) {
            redis = Optional.of(new RedisServer(redisPort.get(), backend.taps(), backend.reads(), http));
        }
        keeper.repeat(Duration.ZERO, KEEP_INTERVAL, this::keep);
        LOG.info("the gateway serves {}, admin {}", httpAddress(), adminAddress());
        if (config.shared().settings().access().insecure()) {
            LOG.warn("insecure: every client that reaches this gateway's addresses can do everything");
        }
    }

    private GatewayMetrics.Figures figures() {
        // The admin port answers a moment before this field is set.
        Optional<NodeHttp> servers = Optional.ofNullable(http);
        return new GatewayMetrics.Figures(
                status(),
                cells.calls.sum(),
                cells.repeats.sum(),
                parts.hits.sum(),
                parts.misses.sum(),
                following.posts(),
                servers.map(NodeHttp::certificates).orElse(List.of()),
                servers.map(both -> both.fileTroubles().size()).orElse(0));
    }

    private void keep() {
        cells.keeper().keep();
        following.keep();
        view.keep();
        role.keep();
    }

    private List<Usage> budgetUsage() {
        return http == null ? List.of() : http.budgets().usage();
    }

    /** The public port. */
    public InetSocketAddress httpAddress() {
        return http.httpAddress();
    }

    public InetSocketAddress adminAddress() {
        return http.adminAddress();
    }

    public Optional<InetSocketAddress> redisAddress() {
        return redis.map(RedisServer::address);
    }

    /** Both HTTP servers. */
    public NodeHttp http() {
        return http;
    }

    /** The cells, as the routes see them. */
    public HttpBackend.Core backend() {
        return backend;
    }

    public HttpCounters counters() {
        return backend.observed().counters();
    }

    public NodeView view() {
        return view;
    }

    /** The number of posts that this gateway has subscribed to. */
    long followedPosts() {
        return following.posts();
    }

    Cells cells() {
        return cells;
    }

    public GatewayStatus status() {
        return view.status(budgetUsage());
    }

    /** The newest map that this gateway has heard of. */
    public CellMap map() {
        return cells.map();
    }

    /** Whether there is a map, and each linked node has it. */
    public boolean isAgreed() {
        CellMap map = cells.map();
        return map.isComplete()
                && cells.links().all().stream()
                        .allMatch(link -> !link.isUp() || link.heard().map().equals(map));
    }

    /**
     * Says that it is not ready, answers for {@code drain-notice}, answers the open requests, and stops. Blocks. A
     * second call does nothing.
     */
    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
            view.stop();
            try {
                drain();
            } catch (InterruptedException e) {
                // An interrupt makes the stop faster, but it still closes everything.
                Thread.currentThread().interrupt();
            } finally {
                end();
            }
        }
    }

    private void drain() throws InterruptedException {
        var serving = config.shared().settings().serving();
        if (serving.drainNoticeMillis() > 0) {
            http.giveNotice(serving.drainNoticeMillis());
        }
        if (redis.isPresent()) {
            redis.get().drain(serving.drainMillis());
        }
        http.drain();
    }

    /** Stops at once. The links end first, because a read thread may wait for one. */
    public void end() {
        closing.set(true);
        keeper.cancel();
        cells.close();
        redis.ifPresent(RedisServer::close);
        if (http != null) {
            http.close();
        }
        pauseWorker.cancel();
        metrics.close();
    }
}
