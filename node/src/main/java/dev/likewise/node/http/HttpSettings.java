package dev.likewise.node.http;

import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.CpuBudget;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.AudienceSettings;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.config.CorsOrigin;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings.AccessSettings;
import dev.likewise.node.config.Settings.JwtSettings;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.config.Settings.ServingSettings;
import dev.likewise.node.config.Settings.VisitorSettings;
import dev.likewise.node.http.auth.AuthSettings;
import dev.likewise.node.http.auth.AuthSettings.LikersVisibility;
import dev.likewise.node.http.limit.RateSettings;
import dev.likewise.node.http.limit.RateSettings.Rate;
import dev.likewise.node.http.server.Limits;
import dev.likewise.node.http.server.Limits.Timeouts;
import dev.likewise.node.security.TlsFiles;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of the HTTP side.
 *
 * @param http the address of the public port; port 0 picks a free one
 * @param admin the address of the admin port
 * @param tls the certificate of the public port; empty for plain HTTP
 * @param adminTls the certificate of the admin port
 * @param corsOrigins origins whose pages may use the public port, as browsers send them, or a star
 * @param eventLoops threads for network I/O, for both ports together
 * @param readThreads threads that may wait for the disk
 * @param readQueueMax the most reads that wait for a read thread; more get 503
 * @param batchesMax the most batches that run at once; more get 503 before their body is read
 * @param followersMax the most clients that follow the changes at once; more get 503
 * @param drainMillis how long running requests may take when the node stops
 * @param comments reactions, comments and the filter
 * @param audience views and trending posts
 * @param insecure whether a port without authentication may listen on an address other than loopback
 */
public record HttpSettings(
        InetSocketAddress http,
        InetSocketAddress admin,
        Optional<TlsFiles> tls,
        Optional<TlsFiles> adminTls,
        List<String> corsOrigins,
        Limits limits,
        Timeouts timeouts,
        int eventLoops,
        int readThreads,
        int readQueueMax,
        int batchesMax,
        LiveSettings live,
        int followersMax,
        long drainMillis,
        AuthSettings auth,
        RateSettings rates,
        CommentSettings comments,
        AudienceSettings audience,
        boolean insecure) {
    private static final int THREADS_MAX = 256;
    private static final int EVENT_LOOPS =
            Math.min(THREADS_MAX, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    private static final int READ_QUEUE_MAX = 1_024;
    private static final int BATCHES_MAX = 16;
    private static final int FOLLOWERS_MAX = 100;
    private static final int RATE_BUCKETS_MAX =
            (int) Math.min(100_000, MemoryShares.here().heap() / (32 << 10));
    private static final int VISITOR_CHECKS_MAX = 1_024;

    private static final long FILTER_CALLS_MAX = 256;

    /** An address gets this much time of the event loops for each request that it may send, about five times the need. */
    private static final long CPU_MICROS_PER_REQUEST = 250;

    /** A request that needs a worker thread costs more than one that the event loop serves from memory. */
    private static final int WORKER_CPU_FACTOR = 2;

    /** A lower {@code rate-address} does not lower the CPU time, which also pays for TLS handshakes. */
    private static final int CPU_REQUESTS_MIN = 200;

    /** At the default rate, addresses that exceed their shares together get a quarter of the event loops' time. */
    private static final int OFFENDER_SHARES_PER_LOOP = 5;

    public HttpSettings {
        corsOrigins = List.copyOf(corsOrigins);
        requireSafe("http", http, insecure || auth.needsTokens(), "auth jwt");
        requireSafe("admin", admin, insecure || auth.adminTokenFile().isPresent(), "admin-token-file");
        Limits.requireBetween("event-loops", eventLoops, 1, THREADS_MAX);
        Limits.requireBetween("read-threads", readThreads, 1, THREADS_MAX);
        Limits.requireBetween("read-queue-max", readQueueMax, 1, 1_000_000);
        Limits.requireBetween("batches-max", batchesMax, 1, 10_000);
        Limits.requireBetween("events-followers-max", followersMax, 0, 10_000);
        Limits.requireBetween("drain-timeout", drainMillis, 0, 3_600_000);
    }

    /** The default settings: no CORS, authentication or rate limits. */
    public static HttpSettings of(InetSocketAddress http, InetSocketAddress admin) {
        int processors = Runtime.getRuntime().availableProcessors();
        return new HttpSettings(
                http,
                admin,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Limits.DEFAULT,
                Timeouts.DEFAULT,
                EVENT_LOOPS,
                Math.max(4, processors),
                READ_QUEUE_MAX,
                BATCHES_MAX,
                LiveSettings.DEFAULT,
                FOLLOWERS_MAX,
                10_000,
                AuthSettings.NONE,
                RateSettings.OFF,
                CommentSettings.DEFAULT,
                AudienceSettings.DEFAULT,
                false);
    }

    /** The settings of a node. */
    public static HttpSettings of(NodeConfig config) {
        AccessSettings access = config.settings().access();
        ServingSettings serving = config.settings().serving();
        VisitorSettings visitors = config.settings().visitors();
        Limits limits = Limits.DEFAULT;
        Timeouts timeouts = Timeouts.DEFAULT;
        return new HttpSettings(
                config.settings().node().http(),
                config.settings().node().admin(),
                config.settings().tls().http(),
                config.settings().tls().admin(),
                access.corsOrigins().stream().map(CorsOrigin::text).toList(),
                new Limits(
                        limits.requestLineBytesMax(),
                        limits.headerBytesMax(),
                        limits.bodyBytesMax(),
                        limits.batchBytesMax(),
                        limits.pipelinedMax(),
                        serving.connectionsMax(),
                        limits.http2StreamsMax(),
                        serving.bodiesBytesMax(),
                        serving.requestsBytesMax(),
                        serving.responsesBytesMax(),
                        serving.addressSharePercent()),
                new Timeouts(
                        serving.idleMillis(),
                        timeouts.requestMillis(),
                        timeouts.writeMillis(),
                        timeouts.lingerMillis()),
                EVENT_LOOPS,
                serving.readThreads(),
                READ_QUEUE_MAX,
                BATCHES_MAX,
                config.settings().live(),
                serving.eventsFollowersMax(),
                serving.drainMillis(),
                new AuthSettings(
                        access.isJwt() ? Optional.of(config.settings().jwt()) : Optional.empty(),
                        LikersVisibility.valueOf(access.likersVisibility().toUpperCase(Locale.ROOT)),
                        access.adminTokenFile(),
                        access.hasVisitors()
                                ? Optional.of(new AuthSettings.Visitors(
                                        visitors.keyFile().orElse(config.data().resolve(VisitorSettings.OWN_KEY)),
                                        visitors.keyFile().isEmpty(),
                                        visitors.ttlMillis(),
                                        visitors.workBits(),
                                        access.believesNames()))
                                : Optional.empty()),
                new RateSettings(
                        new Rate(access.userPerSecond(), access.userBurst()),
                        new Rate(access.addressPerSecond(), access.addressBurst()),
                        access.trustedProxies(),
                        RATE_BUCKETS_MAX,
                        visitors.perHour(),
                        visitors.burst(),
                        config.settings().newPosts()),
                config.settings().comments(),
                config.settings().audience(),
                access.insecure());
    }

    /** Returns new, empty budgets for the clients of the public port and the Redis port. */
    public Budgets publicBudgets() {
        Rate address = rates.address();
        return budgets(address.isOn() ? Math.max(CPU_REQUESTS_MIN, address.perSecond()) * CPU_MICROS_PER_REQUEST : 0);
    }

    /** The admin port has separate budgets, so that it works during an attack. A gateway's link may use any CPU time. */
    Budgets adminBudgets() {
        return budgets(0);
    }

    private Budgets budgets(long cpuMicrosPerSecond) {
        int offenderShares = eventLoops * OFFENDER_SHARES_PER_LOOP;
        return new Budgets(
                Map.of(
                        Resource.CONNECTIONS,
                        (long) limits.connectionsMax(),
                        Resource.REQUEST_BYTES,
                        limits.requestsBytesMax(),
                        Resource.BODY_BYTES,
                        limits.bodiesBytesMax(),
                        Resource.RESPONSE_BYTES,
                        limits.responsesBytesMax(),
                        Resource.SUBSCRIPTIONS,
                        (long) live.watchedMax(),
                        Resource.CHANGE_STREAMS,
                        (long) followersMax,
                        Resource.VIEW_BYTES,
                        audience.memoryBytes(),
                        Resource.FILTER_CALLS,
                        FILTER_CALLS_MAX,
                        Resource.QUEUED_READS,
                        (long) readQueueMax,
                        Resource.QUEUED_TOKEN_CHECKS,
                        (long) auth.jwt().map(JwtSettings::queueMax).orElse(VISITOR_CHECKS_MAX)),
                limits.addressSharePercent(),
                new CpuBudget(Resource.EVENT_LOOP_TIME, cpuMicrosPerSecond, offenderShares),
                new CpuBudget(Resource.WORKER_TIME, WORKER_CPU_FACTOR * cpuMicrosPerSecond, offenderShares),
                peer -> rates.trustedProxies().stream().anyMatch(block -> block.contains(peer)));
    }

    private static void requireSafe(String name, InetSocketAddress address, boolean anywhere, String remedy) {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException(name + ": '" + address.getHostString() + "' (expected: a known host)");
        }
        if (!anywhere && !address.getAddress().isLoopbackAddress()) {
            throw new IllegalArgumentException(name + ": " + address.getHostString()
                    + " (expected: a loopback address, or " + remedy + ", or --insecure)");
        }
    }
}
