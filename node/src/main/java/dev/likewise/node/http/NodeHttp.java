package dev.likewise.node.http;

import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.HostPort.ListenException;
import dev.likewise.node.http.auth.Auth;
import dev.likewise.node.http.auth.BrowserGates;
import dev.likewise.node.http.likes.Filter;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.live.LiveApi;
import dev.likewise.node.http.live.LiveHub;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.Dispatcher;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Dispatcher.Mount;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.HttpServer.EventLoops;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.Router;
import dev.likewise.node.http.server.Tls;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsKeyPair;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import dev.likewise.node.work.Supervisor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Both HTTP servers of a node or of a gateway. A node starts them last and stops them first: it calls {@link #drain} while the writers
 * still run, and then {@link #close}.
 */
public final class NodeHttp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHttp.class);

    private final EventLoops loops;
    private final Budgets budgets;
    private final ReadPool pool;
    private final Auth auth;
    private final RateLimits rates;
    private final LiveHub live;
    private final Role role;
    private final CountWatch watch;
    private final HttpServer publicPort;
    private final HttpServer adminPort;
    private final long drainMillis;

    /**
     * Listens on both ports. The admin port opens first, so a client that reaches the public port can ask for
     * readiness.
     *
     * @throws IOException if an address, a key file or a certificate cannot be used; nothing is left running then
     */
    public static NodeHttp start(HttpSettings settings, HttpBackend backend) throws IOException {
        return start(settings, backend, Optional.empty(), System::nanoTime);
    }

    /**
     * As {@link #start(HttpSettings, HttpBackend)}, with the console on the public port.
     *
     * @param neighbours all nodes of this process, which are then served under the public port, too
     */
    public static NodeHttp start(HttpSettings settings, HttpBackend backend, Optional<Neighbours> neighbours)
            throws IOException {
        return start(settings, backend, neighbours, System::nanoTime);
    }

    /** @param nanos the monotonic clock of the rate limits */
    static NodeHttp start(HttpSettings settings, HttpBackend backend, LongSupplier nanos) throws IOException {
        return start(settings, backend, Optional.empty(), nanos);
    }

    static NodeHttp start(
            HttpSettings settings, HttpBackend backend, Optional<Neighbours> neighbours, LongSupplier nanos)
            throws IOException {
        return new NodeHttp(
                settings,
                backend.core(),
                (services, rates) -> new NodeRole(settings, backend, services, rates),
                neighbours,
                nanos);
    }

    /**
     * As {@link #start(HttpSettings, HttpBackend, Optional)}, for any role.
     *
     * @param nanos the monotonic clock of the rate limits
     */
    public NodeHttp(
            HttpSettings settings,
            HttpBackend.Core backend,
            BiFunction<Services, RateLimits, Role> roles,
            Optional<Neighbours> neighbours,
            LongSupplier nanos)
            throws IOException {
        Filter.requireToken(settings.comments());
        budgets = settings.publicBudgets();
        Supervisor supervisor = backend.observed().supervisor();
        auth = Auth.start(settings.auth(), backend.clock(), backend.observed().counters(), budgets, supervisor);
        loops = new EventLoops(settings.eventLoops(), supervisor);
        pool = new ReadPool(settings.readThreads(), budgets.of(Resource.QUEUED_READS), budgets.workerCpu(), supervisor);
        rates = new RateLimits(settings.rates(), settings.comments(), nanos);
        drainMillis = settings.drainMillis();
        Services likes = Services.of(settings, backend, auth.credentials(), rates, pool, budgets);
        role = roles.apply(likes, rates);
        live = new LiveHub(likes, settings.live());
        Cors cors = new Cors(settings.corsOrigins());
        if (settings.auth().visitors().isPresent() && settings.corsOrigins().isEmpty()) {
            LOG.warn(
                    "cors-origins: none, so only pages of this node's own origin get visitors; for a page elsewhere, add"
                            + " --cors-origins https://THE-PAGE'S-HOST");
        }
        HttpServer admin = null;
        try {
            admin = serve(
                    loops,
                    "admin",
                    settings.admin(),
                    settings.adminTls(),
                    settings.adminBudgets(),
                    new Dispatcher(
                            new Router(role.adminRoutes()),
                            auth.adminGate().orElseGet(() -> BrowserGates.ofAdminPort(settings.admin())),
                            auth.operators(),
                            Cors.NONE,
                            settings.limits(),
                            pool,
                            Mount.NONE,
                            backend.observed().requests()),
                    settings,
                    backend);
            adminPort = admin;
            publicPort = serve(
                    loops,
                    "http",
                    settings.http(),
                    settings.tls(),
                    budgets,
                    new Dispatcher(
                            new Router(with(
                                    with(publicRoutes(settings, cors), role.routesForGateways()),
                                    neighbours.map(this::developmentRoutes).orElse(List.of()))),
                            rates.gate().and(browserGate(settings, cors)),
                            rates.users(auth.credentials()),
                            cors,
                            settings.limits(),
                            pool,
                            neighbours.<Mount>map(RegionsMount::new).orElse(Mount.NONE),
                            backend.observed().requests()),
                    settings,
                    backend);
        } catch (IOException | RuntimeException e) {
            if (admin != null) {
                admin.close();
            }
            closeParts();
            throw e;
        }
        watch = live.and(role.start(publicPort));
        backend.reads().watch(watch);
        live.start();
    }

    /**
     * Reads the files that the settings name, before anything is started. Blocks.
     *
     * @throws IOException if one cannot be used
     */
    public static void requireKeys(HttpSettings settings) throws IOException {
        Auth.requireReadable(settings.auth());
        Filter.requireToken(settings.comments());
        for (Optional<TlsFiles> tls : List.of(settings.tls(), settings.adminTls())) {
            if (tls.isPresent()) {
                TlsKeyPair.read(tls.get());
            }
        }
    }

    /** Tokens need no such gate, because a browser never adds them to the requests of a foreign page. */
    private static Gate browserGate(HttpSettings settings, Cors cors) {
        return settings.auth().needsTokens()
                ? Gate.OPEN
                : BrowserGates.ofPublicPort(settings.http(), cors, settings.insecure());
    }

    private static HttpServer serve(
            EventLoops loops,
            String setting,
            InetSocketAddress address,
            Optional<TlsFiles> tls,
            Budgets budgets,
            Dispatcher dispatcher,
            HttpSettings settings,
            HttpBackend.Core backend)
            throws IOException {
        var self = backend.view().self();
        HeaderBlock common = HeaderBlock.of("Likewise-Region", self.region(), "Likewise-Node", self.node());
        Optional<Tls> certificate = tls.isPresent()
                ? Optional.of(Tls.open(tls.get(), backend.observed().supervisor()))
                : Optional.empty();
        try {
            return new HttpServer(
                    loops, address, dispatcher, budgets, common, settings.timeouts(), backend.clock(), certificate);
        } catch (IOException e) {
            throw new ListenException(setting, address, e.getCause());
        }
    }

    private static List<RouteSpec> with(List<RouteSpec> routes, List<RouteSpec> more) {
        List<RouteSpec> all = new ArrayList<>(routes);
        all.addAll(more);
        return all;
    }

    /** The additional routes of {@code dev}: the console that shows all nodes of this process, and an example. */
    private List<RouteSpec> developmentRoutes(Neighbours neighbours) {
        return with(
                (role instanceof NodeRole ? Console.DEVELOPMENT : Console.CELLS).routes(),
                List.of(
                        RouteSpec.get(RegionsMount.ROOT, new RegionsMount(neighbours)::list),
                        StaticResource.EXAMPLE_PAGE));
    }

    /** The public port's table. A test compares it with {@code openapi.yaml}. */
    List<RouteSpec> publicRoutes(HttpSettings settings, Cors cors) {
        List<RouteSpec> routes = with(
                LikesApi.routes(
                        live.services(),
                        rates,
                        cors,
                        settings.batchesMax(),
                        role.previews(),
                        role::viewers,
                        role::warm),
                role.routes());
        routes.addAll(new LiveApi(live, rates, cors).routes());
        routes.add(StaticResource.OPEN_API);
        routes.add(StaticResource.LIVE_SCHEMA);
        routes.add(StaticResource.CLIENT_MODULE);
        routes.add(StaticResource.CLIENT_PARTS);
        return routes;
    }

    Role role() {
        return role;
    }

    /** All that must hear of changed counts. */
    public CountWatch watch() {
        return watch;
    }

    public LiveHub live() {
        return live;
    }

    public HttpServer publicPort() {
        return publicPort;
    }

    HttpServer adminPort() {
        return adminPort;
    }

    /** The address of the public port. */
    public InetSocketAddress httpAddress() {
        return publicPort.address();
    }

    /** The address of the admin port. */
    public InetSocketAddress adminAddress() {
        return adminPort.address();
    }

    /** Asks clients to leave, before {@link #drain}. Blocks; see {@link HttpServer#giveNotice}. */
    public void giveNotice(long millis) throws InterruptedException {
        publicPort.giveNotice(millis);
    }

    /** Takes no more views, and writes those that wait. Call it while the writers take taps. Blocks. */
    public void finishViews() throws InterruptedException {
        role.finish(drainMillis);
    }

    /**
     * Accepts no more clients and answers the running requests. The admin port stays open, to report that the node is
     * not ready. Blocks up to the drain timeout.
     *
     * @return whether all requests were answered in time
     */
    public boolean drain() throws InterruptedException {
        return publicPort.drain(drainMillis);
    }

    /** The validity periods of the certificates of both ports. */
    public List<CertificateTerm> certificates() {
        return tls().map(Tls::term).toList();
    }

    /** One sentence for each key or certificate file that is unusable now. Its previous content stays in use. */
    public List<String> fileTroubles() {
        return Stream.concat(auth.fileTroubles().stream(), tls().flatMap(each -> each.trouble().stream()))
                .toList();
    }

    private Stream<Tls> tls() {
        return Stream.of(publicPort, adminPort).flatMap(port -> port.tls().stream());
    }

    /** What an operator should change about limits, in a sentence; empty if nothing. */
    public Optional<String> limitsHint() {
        return rates.hint();
    }

    /** The budgets of the public port and the Redis port. */
    public Budgets budgets() {
        return budgets;
    }

    /** Stops both servers at once. Running reads finish first, so close the store after this call. */
    @Override
    public void close() {
        publicPort.close();
        adminPort.close();
        closeParts();
    }

    private void closeParts() {
        live.close();
        role.close();
        live.services().filter().close();
        auth.close();
        pool.close();
        loops.close();
    }
}
