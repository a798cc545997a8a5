package dev.likewise.node.host;

import dev.likewise.common.HostPort.ListenException;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.CorsOrigin;
import dev.likewise.node.http.auth.AuditLog;
import dev.likewise.node.http.auth.Auth;
import dev.likewise.node.http.auth.BrowserGates;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.Dispatcher;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Dispatcher.Mount;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.HttpServer.EventLoops;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.RequestReporter;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.Router;
import dev.likewise.node.http.server.Tls;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Tracing;
import dev.likewise.node.work.Supervisor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public port and the admin port of a node or a gateway, and the features that run behind them. To stop it, call
 * {@link #drainFeatures} and {@link #drain} while writes are still accepted, and then {@link #close}.
 */
public final class FeatureHost implements Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureHost.class);

    private final Auth auth;
    private final EventLoops loops;
    private final Services services;
    private List<Feature> features = List.of();
    private HttpServer publicPort;
    private HttpServer adminPort;

    /** Creates the features, in the order in which they start. */
    @FunctionalInterface
    public interface FeatureFactory {
        List<Feature> create(Services services) throws IOException;
    }

    private FeatureHost(ApiSettings settings, Backend backend) throws IOException {
        Budgets budgets = PortBudgets.create(settings);
        Supervisor supervisor = backend.supervisor();
        HttpCounters counters = backend.counters();
        Tracing tracing = Tracing.start(Map.of(
                "service.name", backend.view() instanceof NodeView ? "likewise" : "likewise-gateway",
                "service.version", ServerView.version(),
                "likewise.region", backend.view().regionName(),
                "likewise.node", backend.view().name()));
        RateLimits rates = new RateLimits(settings.rates(), backend.nanos());
        auth = Auth.start(settings, backend.clock(), counters, budgets, supervisor, new AuditLog(rates::clientOf));
        loops = new EventLoops(settings.serving().eventLoops(), supervisor);
        services = new Services(
                settings,
                backend.view(),
                backend.reads(),
                backend.writes(),
                auth.credentials(),
                auth.readiness(),
                new StartupChecks(),
                rates,
                new Cors(
                        settings.ports().corsOrigins().stream()
                                .map(CorsOrigin::text)
                                .toList(),
                        auth.readiness()::recordOrigin),
                new ReadPool(
                        settings.serving().readThreads(),
                        budgets.of(Resource.QUEUED_READS),
                        backend.nanos(),
                        supervisor),
                budgets,
                counters,
                tracing,
                supervisor,
                backend.clock(),
                backend.nanos());
    }

    /**
     * Opens both ports and starts the features. The admin port opens first, so that a client that reaches the public
     * port can always check readiness.
     *
     * @throws IOException if an address, a key file or a certificate cannot be used, in which case nothing is left
     *     running
     */
    public static FeatureHost start(ApiSettings settings, Backend backend, FeatureFactory features) throws IOException {
        FeatureHost host = new FeatureHost(settings, backend);
        try {
            host.features = List.copyOf(features.create(host.services));
            host.open(backend.requests());
            return host;
        } catch (IOException | RuntimeException e) {
            host.close();
            throw e;
        }
    }

    private void open(RequestObserver requests) throws IOException {
        ApiSettings settings = services.settings();
        RateLimits rates = services.rates();
        if (settings.auth().visitors().isPresent()
                && settings.ports().corsOrigins().isEmpty()) {
            LOG.warn("cors-origins is not set, so only pages on this server's own origin can create visitors;"
                    + " for a page elsewhere, add --cors-origins https://THE-PAGE'S-HOST");
        }
        features.stream()
                .flatMap(feature -> feature.countWatch().stream())
                .reduce(CountWatch::and)
                .ifPresent(services.reads()::watch);
        adminPort = listen(
                "admin",
                settings.ports().admin(),
                settings.tls().admin(),
                PortBudgets.create(settings),
                new Dispatcher(
                        new Router(routes(Feature::adminRoutes)
                                .map(auth::onAdminPort)
                                .toList()),
                        auth.adminGate()
                                .orElseGet(() -> BrowserGates.ofAdminPort(
                                        settings.ports().admin())),
                        auth.operators(),
                        Cors.NONE,
                        settings.limits(),
                        services.pool(),
                        Mount.NONE,
                        requests));
        publicPort = listen(
                "http",
                settings.ports().http(),
                settings.tls().http(),
                services.budgets(),
                new Dispatcher(
                        new Router(Stream.concat(routes(Feature::routes), routes(Feature::gatewayRoutes))
                                .map(auth::onPublicPort)
                                .toList()),
                        rates.gate(auth.credentials()::isKnownBackEnd).and(publicGate(settings, services.cors())),
                        rates.users(
                                settings.auth().privateReads()
                                        ? auth.credentials().rejectingAnonymous()
                                        : auth.credentials()),
                        services.cors(),
                        settings.limits(),
                        services.pool(),
                        features.stream()
                                .flatMap(feature -> feature.mount().stream())
                                .findFirst()
                                .orElse(Mount.NONE),
                        requests));
        services.startup().require(auth.readiness()::notReady);
        publicPort
                .tls()
                .ifPresent(tls -> services.startup()
                        .require(() -> tls.whyInvalid(services.clock().instant())));
        for (Feature feature : features) {
            feature.start(publicPort);
        }
        services.startup().complete();
    }

    /** Returns one kind of route of all features, for example {@code routes(Feature::adminRoutes)}. */
    public Stream<RouteSpec> routes(Function<Feature, List<RouteSpec>> kind) {
        return features.stream().map(kind).flatMap(List::stream);
    }

    private HttpServer listen(
            String setting, InetSocketAddress address, Optional<TlsFiles> tls, Budgets budgets, Dispatcher dispatcher)
            throws IOException {
        HeaderBlock common = HeaderBlock.of(
                Response.REGION_HEADER,
                services.view().regionName(),
                Response.NODE_HEADER,
                services.view().name());
        Optional<Tls> certificate =
                tls.isPresent() ? Optional.of(Tls.open(tls.get(), services.supervisor())) : Optional.empty();
        try {
            return new HttpServer(
                            loops,
                            dispatcher,
                            budgets,
                            common,
                            services.settings().timeouts(),
                            services.clock(),
                            services.nanos(),
                            certificate)
                    .reportingTo(new RequestReporter(setting, services.rates()::clientOf, services.tracing()))
                    .bind(address);
        } catch (IOException e) {
            throw new ListenException(setting, address, e.getCause());
        }
    }

    /** @throws java.util.NoSuchElementException if this host runs no such feature */
    public <F extends Feature> F feature(Class<F> type) {
        return features.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    public Services services() {
        return services;
    }

    public HttpServer publicPort() {
        return publicPort;
    }

    public HttpServer adminPort() {
        return adminPort;
    }

    /** Calls {@link Feature#drain} on all features. Blocks. */
    public void drainFeatures() throws InterruptedException {
        for (Feature feature : features) {
            feature.drain(services.settings().serving().drainMillis());
        }
    }

    /** Token authentication needs no gate against browsers, because they never add tokens to cross-site requests. */
    private Gate publicGate(ApiSettings settings, Cors cors) {
        return settings.auth().needsTokens()
                ? auth.publicGate()
                : BrowserGates.ofPublicPort(
                        settings.ports().http(), cors, settings.ports().insecure());
    }

    /** Returns the address of the public port. */
    public InetSocketAddress httpAddress() {
        return publicPort.address();
    }

    /** Returns the address of the admin port. */
    public InetSocketAddress adminAddress() {
        return adminPort.address();
    }

    /** Tells clients to reconnect elsewhere, before {@link #drain}. Blocks; see {@link HttpServer#announceShutdown}. */
    public void announceShutdown(long millis) throws InterruptedException {
        publicPort.announceShutdown(millis);
    }

    /**
     * Stops accepting connections and completes the pending requests. The admin port stays open to report that the
     * process is not ready. Blocks up to the drain timeout.
     *
     * @return whether all requests completed in time
     */
    public boolean drain() throws InterruptedException {
        return publicPort.drain(services.settings().serving().drainMillis());
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        components().forEach(component -> component.writeMetrics(out));
    }

    @Override
    public void checkHealth(HealthCheck check) {
        components().forEach(component -> component.checkHealth(check));
    }

    private List<Monitored> components() {
        List<Monitored> all = new ArrayList<>(List.of(
                services.counters(),
                services.budgets(),
                auth,
                services.rates(),
                services.tracing(),
                services.startup()));
        publicPort.tls().ifPresent(all::add);
        adminPort.tls().ifPresent(all::add);
        all.addAll(features);
        return all;
    }

    /** Stops both servers and all features. Running reads finish first, so close the store after this call. */
    @Override
    public void close() {
        Stream.of(publicPort, adminPort).filter(Objects::nonNull).forEach(HttpServer::close);
        for (int i = features.size() - 1; i >= 0; i--) {
            features.get(i).close();
        }
        auth.close();
        services.pool().close();
        loops.close();
        services.tracing().close();
    }
}
