package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.host.Services;
import dev.likewise.node.host.StartupChecks;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.Push;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A gateway's client for all cells. It offers the same ports as a node's engine does. Thread-safe. */
public final class CellClient implements Monitored, AutoCloseable {
    /** The interval at which the links, the map and the subscriptions are maintained. */
    private static final Duration TICK = Duration.ofMillis(50);

    /** The minimum interval between two pushes of the same part. */
    private static final long PUSH_MILLIS_MIN = 100;

    private final Cells cells;
    private final String publicUrl;
    private final PartialCounts parts;
    private final CellSubscriptions subscriptions;
    private final GatewayView view;
    private final RemoteReads reads;
    private final RemoteWrites writes;
    private final PauseWatch pauses;
    private final Worker pauseWorker;
    private final Worker ticker;

    /** @throws IOException if a file that is named in the settings cannot be used */
    public CellClient(GatewayConfig config, ApiSettings settings, Supervisor supervisor) throws IOException {
        publicUrl = config.api().ports().advertiseHttp().orElse("");
        long cacheMillis = config.cells().countCacheMillis();
        // The links need about half as much CPU time as the clients' connections.
        int linkThreads = (settings.serving().eventLoops() + 1) / 2;
        cells = new Cells(config, settings, linkThreads, this::pushed, supervisor);
        parts = new PartialCounts(cells, cacheMillis);
        subscriptions = new CellSubscriptions(
                cells,
                parts,
                Math.max(PUSH_MILLIS_MIN, Math.min(cacheMillis, settings.live().tickMillis())));
        view = new GatewayView(config, cells, supervisor);
        reads = new RemoteReads(cells, parts, subscriptions);
        pauses = new PauseWatch(System::nanoTime, settings.serving().pauseThresholdMillis());
        writes = new RemoteWrites(cells, parts, reads, view, pauses);
        pauseWorker = supervisor.worker("pauses");
        ticker = supervisor.worker("gateway");
    }

    /** Returns why a gateway that has just started must not be ready; a {@linkplain StartupChecks startup check}. */
    public Optional<String> unusableCell() {
        return view.unusableCell();
    }

    /** Starts to connect to the cells, without waiting for them. */
    public void start() {
        pauses.start(pauseWorker);
        ticker.repeat(Duration.ZERO, TICK, () -> {
            cells.mapTracker().tick();
            subscriptions.tick();
            view.tick();
        });
        ticker.repeat(Duration.ofSeconds(1), cells::rereadSettings);
    }

    private void pushed(CellLink link, Push push) {
        subscriptions.pushed(link, push);
    }

    /**
     * Creates the services with which a gateway's features read and write through this client.
     *
     * @throws IOException if the token file of the filter hook cannot be used
     */
    public SharedServices sharedServices(Services services) throws IOException {
        return new SharedServices(
                services,
                reads(),
                new ResumableReads(this, services),
                (keys, reader, reactions, bans) -> new RemoteTapExecutor(writes(), keys, reader, reactions));
    }

    public Cells cells() {
        return cells;
    }

    public ServerView view() {
        return view;
    }

    public RemoteReads reads() {
        return reads;
    }

    public RemoteWrites writes() {
        return writes;
    }

    public GatewayStatus status(Services services) {
        return view.status(services.notReady(), services.limitWarnings());
    }

    /** Returns the number of posts to which this gateway is subscribed. */
    public long subscribedPosts() {
        return subscriptions.posts();
    }

    /** Returns whether the gateway has a cell map, has subscribed under it, and every linked node has the same one. */
    public boolean isMapConverged() {
        CellMap map = cells.map();
        return map.isComplete()
                && subscriptions.areConfirmed()
                && cells.links().all().stream()
                        .allMatch(link ->
                                !link.isUp() || link.nodeState().node().map().equals(map));
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        GatewayStatus status = view.status(view.notReady(), List.of());
        out.info(
                "likewise_gateway_build_info",
                "This gateway, its version and its advertise-http.",
                "version",
                ServerView.version(),
                "region",
                status.region(),
                "gateway",
                status.gateway(),
                "url",
                publicUrl);
        out.gauge("likewise_gateway_map_version", "Version of this gateway's cell map; 0 if it has none.")
                .is(status.mapVersion());
        MetricWriter.Metric users =
                out.gauge("likewise_gateway_users_ratio", "Share of all users that the cell map assigns to a cell.");
        MetricWriter.Metric links = out.gauge(
                "likewise_gateway_links",
                "Links to a cell's nodes. A link is up if its node serves reads for the cell.");
        for (GatewayStatus.CellLinks cell : status.cells()) {
            users.is(cell.share(), "cell", cell.name());
            links.is(cell.linksUp(), "cell", cell.name(), "state", "up");
            links.is(cell.links().size() - cell.linksUp(), "cell", cell.name(), "state", "down");
        }
        out.cache("counts", parts.hits.sum(), parts.misses.sum());
        out.counter("likewise_gateway_calls_total", "Calls to cells: first attempts, and retries on another node.")
                .is(cells.calls.sum(), "attempt", "first")
                .is(cells.retries.sum(), "attempt", "repeat");
        out.gauge("likewise_gateway_subscriptions", "Posts that this gateway subscribes to at each cell.")
                .is(subscriptions.posts());
    }

    /** Makes the gateway report that it is not ready, so that load balancers avoid it. */
    public void announceStop() {
        view.stop();
    }

    @Override
    public void close() {
        ticker.cancel();
        cells.close();
        pauseWorker.cancel();
    }
}
