package dev.likewise.node.http;

import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings.AccessSettings;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.config.Settings.ServingSettings;
import dev.likewise.node.http.auth.AuthSettings;
import dev.likewise.node.http.auth.AuthSettings.LikersVisibility;
import dev.likewise.node.http.limit.RateSettings;
import dev.likewise.node.http.limit.RateSettings.Rate;
import dev.likewise.node.http.server.Limits;
import dev.likewise.node.http.server.Timeouts;
import dev.likewise.node.security.TlsFiles;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The HTTP side's settings.
 *
 * @param http where clients are served; port 0 for a free one
 * @param admin where operators are
 * @param tls the public port's certificate; none to serve in clear
 * @param adminTls the admin port's
 * @param corsOrigins whose pages may use the public port from a browser: origins as browsers send them, or a star; none as a
 *     rule
 * @param limits what is taken of clients
 * @param timeouts how long they are waited for
 * @param eventLoops threads for network I/O, for both ports together
 * @param readThreads threads that may wait for a disk
 * @param readQueueMax reads that may wait for one of them; more are shed
 * @param batchesMax batches of taps that are worked on at once; more are shed before they are read
 * @param live how counts are pushed
 * @param events how events are followed
 * @param drainMillis how long requests that are under way may take when the node stops
 * @param auth how callers are known
 * @param rates how often clients may call
 * @param insecure whether addresses other than loopback are taken although anyone may then claim to be anyone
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
        boolean insecure) {
    private static final Pattern ORIGIN = Pattern.compile("\\*|localhost|https?://[A-Za-z0-9.\\-\\[\\]:]{1,255}");
    private static final int THREADS_MAX = 256;
    private static final int EVENT_LOOPS =
            Math.min(THREADS_MAX, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    private static final int READ_QUEUE_MAX = 1_024;
    private static final int BATCHES_MAX = 16;
    private static final int FOLLOWERS_MAX = 100;
    private static final int RATE_BUCKETS_MAX = 100_000;

    public HttpSettings {
        corsOrigins = List.copyOf(corsOrigins);
        requireSafe("http", http, insecure || auth.jwt().isPresent(), "auth jwt");
        requireSafe("admin", admin, insecure || auth.adminTokenFile().isPresent(), "admin-token-file");
        for (String origin : corsOrigins) {
            if (!ORIGIN.matcher(origin).matches()) {
                throw new IllegalArgumentException(
                        "cors-origins: '" + origin + "' (expected: *, localhost, or like https://app.example)");
            }
        }
        Limits.requireBetween("event-loops", eventLoops, 1, THREADS_MAX);
        Limits.requireBetween("read-threads", readThreads, 1, THREADS_MAX);
        Limits.requireBetween("read-queue-max", readQueueMax, 1, 1_000_000);
        Limits.requireBetween("batches-max", batchesMax, 1, 10_000);
        Limits.requireBetween("events-followers-max", followersMax, 0, 10_000);
        Limits.requireBetween("drain-timeout", drainMillis, 0, 3_600_000);
    }

    /** What is meant to fit most: no other origins, half of the processors for event loops, reads that may wait for a disk. */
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
                false);
    }

    /** The settings of a node. */
    public static HttpSettings of(NodeConfig config) {
        AccessSettings access = config.settings().access();
        ServingSettings serving = config.settings().serving();
        Limits limits = Limits.DEFAULT;
        Timeouts timeouts = Timeouts.DEFAULT;
        return new HttpSettings(
                config.settings().node().http(),
                config.settings().node().admin(),
                config.settings().tls().http(),
                config.settings().tls().admin(),
                access.corsOrigins(),
                new Limits(
                        limits.requestLineBytesMax(),
                        limits.headerBytesMax(),
                        limits.bodyBytesMax(),
                        limits.batchBytesMax(),
                        limits.pipelinedMax(),
                        serving.connectionsMax(),
                        limits.http2StreamsMax(),
                        serving.bodiesBytesMax()),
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
                        access.adminTokenFile()),
                new RateSettings(
                        new Rate(access.userPerSecond(), access.userBurst()),
                        new Rate(access.addressPerSecond(), access.addressBurst()),
                        access.trustedProxies(),
                        RATE_BUCKETS_MAX),
                access.insecure());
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
