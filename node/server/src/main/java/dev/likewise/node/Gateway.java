package dev.likewise.node;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.gateway.CellClient;
import dev.likewise.node.host.Backend;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.ops.console.LocalServers;
import dev.likewise.node.ops.metrics.ProcessMetrics;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.telemetry.Components;
import dev.likewise.node.work.Supervisor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running gateway, from {@link #start} to {@link #close}. It serves the same public API as a node, across all cells,
 * and stores no data. Thread-safe.
 */
public final class Gateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);

    private final GatewayConfig config;
    private final CellClient client;
    private final Components monitored = new Components();
    private final ProcessMetrics metrics;
    private final Supervisor supervisor = new Supervisor();
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile FeatureHost http;

    private Gateway(GatewayConfig config, ApiSettings settings) throws IOException {
        this.config = config;
        client = new CellClient(config, settings, supervisor);
        metrics = new ProcessMetrics(monitored, client.cells()::requiresSecondCopy, Clock.systemUTC());
        monitored.add(supervisor, client);
    }

    /**
     * Opens the ports and starts connecting to the cells, without waiting for them; see {@link ServerView#notReady}.
     *
     * @throws IOException if a configured address or file cannot be used, in which case nothing is left running
     * @throws IllegalArgumentException if no cell is configured
     */
    public static Gateway start(GatewayConfig config) throws IOException {
        return start(config, config.api(), Optional.empty(), Clock.systemUTC(), System::nanoTime);
    }

    /**
     * Like {@link #start(GatewayConfig)}, but for development: the public port also serves the console and the given
     * servers.
     */
    public static Gateway start(GatewayConfig config, LocalServers localServers) throws IOException {
        return start(config, config.api(), Optional.of(localServers), Clock.systemUTC(), System::nanoTime);
    }

    /** The general form of the other {@code start} methods, with which a test can set the API settings and clocks. */
    public static Gateway start(
            GatewayConfig config,
            ApiSettings settings,
            Optional<LocalServers> localServers,
            Clock clock,
            LongSupplier nanos)
            throws IOException {
        config.requireCells();
        Preflight.requireKeys(settings, Optional.empty());
        Gateway gateway = new Gateway(config, settings);
        try {
            gateway.startComponents(settings, localServers, clock, nanos);
            return gateway;
        } catch (IOException | RuntimeException e) {
            gateway.stopNow();
            throw e;
        }
    }

    private void startComponents(
            ApiSettings settings, Optional<LocalServers> localServers, Clock clock, LongSupplier nanos)
            throws IOException {
        WriteSubmitter writes =
                new WriteSubmitter(client.writes(), () -> WriteErrors.notWritable("no cell owns this user"));
        http = FeatureHost.start(
                settings,
                new Backend(
                        client.view(),
                        client.reads(),
                        writes,
                        supervisor,
                        metrics.counters(),
                        metrics.requests(),
                        clock,
                        nanos),
                services -> Features.ofGateway(services, client, metrics, config, localServers));
        monitored.add(http);
        client.start();
        LOG.info("Gateway is listening: http {}, admin {}", httpAddress(), adminAddress());
        if (config.api().ports().insecure()) {
            LOG.warn("insecure: any client that can reach this gateway has full access");
        }
    }

    /** Returns the address of the public port. */
    public InetSocketAddress httpAddress() {
        return http.httpAddress();
    }

    public InetSocketAddress adminAddress() {
        return http.adminAddress();
    }

    public Optional<InetSocketAddress> redisAddress() {
        return http.feature(RedisServer.class).address();
    }

    /** Returns the host of both HTTP servers. */
    public FeatureHost http() {
        return http;
    }

    public ServerView view() {
        return client.view();
    }

    public CellClient client() {
        return client;
    }

    public GatewayStatus status() {
        return client.status(http.services());
    }

    /** Returns the latest cell map that this gateway has received. */
    public CellMap map() {
        return client.cells().map();
    }

    /**
     * Shuts down gracefully: reports that it is not ready, keeps serving for {@code drain-notice}, and completes the
     * pending requests. Blocks; a second call does nothing.
     */
    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
            client.announceStop();
            try {
                drain();
            } catch (InterruptedException e) {
                // An interrupt skips the rest of the drain, but everything is still closed.
                Thread.currentThread().interrupt();
            } finally {
                stopNow();
            }
        }
    }

    private void drain() throws InterruptedException {
        var serving = config.api().serving();
        if (serving.drainNoticeMillis() > 0) {
            http.announceShutdown(serving.drainNoticeMillis());
        }
        http.drainFeatures();
        http.drain();
    }

    /** Stops immediately. The links are closed first, because a read thread may be waiting on one. */
    public void stopNow() {
        closing.set(true);
        client.close();
        if (http != null) {
            http.close();
        }

        metrics.close();
    }
}
