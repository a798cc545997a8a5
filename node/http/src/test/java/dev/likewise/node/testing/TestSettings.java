package dev.likewise.node.testing;

import dev.likewise.common.AddressBlock;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.config.ApiSettings.PortSettings;
import dev.likewise.node.config.ApiSettings.ServingSettings;
import dev.likewise.node.config.ApiSettings.TlsSettings;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.ClaimSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.config.AuthSettings.VisitorSettings;
import dev.likewise.node.config.CorsOrigin;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.config.FeatureSettings;
import dev.likewise.node.config.Limits;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.testkit.Waits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** API settings for tests, with free loopback ports. They bypass validation, so that limits can be tiny. */
public final class TestSettings {

    /** Small enough for a test to exceed. */
    public static final Limits LIMITS = new Limits(1 << 20, 8, 64);

    /** A time in milliseconds that no test waits for. */
    public static final long LONG = 3_600_000;

    /** Long, so that no timeout closes a connection that a test expects to be closed for another reason. */
    public static final Timeouts TIMEOUTS = new Timeouts(LONG, LONG, LONG, Timeouts.DEFAULT.lingerMillis());

    public static final int SUBSCRIPTIONS_MAX = 1_000;

    private static final long AMPLE_BYTES = 64L << 20;
    private static final InetSocketAddress FREE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /** Uses the shortest allowed tick, and no heartbeats, which would repeat counts at arbitrary points of a test. */
    private static final LiveSettings QUICK = new LiveSettings(100, LONG, 4);

    private static final ServingSettings SERVING = ApiSettings.DEFAULT.serving();

    private TestSettings() {}

    /** Returns the production defaults, with these addresses and event loops. */
    public static ApiSettings of(InetSocketAddress http, InetSocketAddress admin, int eventLoops) {
        return replace(
                ApiSettings.DEFAULT,
                ports(http, admin, List.of()),
                new ServingSettings(
                        eventLoops,
                        SERVING.readThreads(),
                        SERVING.readQueueMax(),
                        SERVING.eventsFollowersMax(),
                        SERVING.pauseThresholdMillis(),
                        SERVING.drainNoticeMillis(),
                        SERVING.drainMillis()));
    }

    /** Returns the defaults for tests: few threads, short queues and fast ticks. */
    public static ApiSettings usual() {
        return replace(
                ApiSettings.DEFAULT,
                new FeatureSettings(List.of(FeatureName.values())),
                ports(FREE, FREE, List.of()),
                serving(2, 64, SERVING.eventsFollowersMax()),
                QUICK,
                subscriptions(SUBSCRIPTIONS_MAX),
                TIMEOUTS);
    }

    /** Returns {@link #usual} with these sections in place of those of the same type. */
    public static ApiSettings with(Record... sections) {
        return replace(usual(), sections);
    }

    public static ApiSettings with(Limits limits, Timeouts timeouts, List<String> corsOrigins) {
        return with(limits, timeouts, corsOrigins, 2, 64);
    }

    public static ApiSettings with(
            Limits limits, Timeouts timeouts, List<String> corsOrigins, int readThreads, int readQueueMax) {
        return with(
                limits,
                timeouts,
                ports(FREE, FREE, corsOrigins),
                serving(readThreads, readQueueMax, SERVING.eventsFollowersMax()));
    }

    public static ApiSettings withFollowersMax(int followersMax) {
        return with(serving(2, 64, followersMax));
    }

    /** Enables TLS on both ports. */
    public static ApiSettings withTls(TlsFiles files, Timeouts timeouts) {
        Optional<Path> certificate = Optional.of(files.certificates().path());
        Optional<Path> key = Optional.of(files.key().path());
        return with(new TlsSettings(certificate, key, certificate, key, files.checkMillis()), timeouts);
    }

    /** Returns the settings of a cell behind a gateway that has the given settings. */
    static ApiSettings behindGateway(ApiSettings gateway) {
        AuthSettings auth = gateway.auth();
        return with(
                new AuthSettings(
                        auth.mode(),
                        auth.privateReads(),
                        auth.likersVisibility(),
                        Optional.empty(),
                        auth.jwtSettings(),
                        auth.visitorSettings()),
                new RateSettings(0, 0, List.of(), 0, gateway.rates().newPosts()),
                gateway.features(),
                gateway.comments(),
                gateway.relations(),
                gateway.viewers());
    }

    /** Returns the default settings of {@code auth jwt} with these key files. */
    public static JwtSettings jwt(Optional<Path> secretFile, Optional<Path> jwksFile) {
        return jwt(secretFile, jwksFile, Optional.empty(), List.of());
    }

    public static JwtSettings jwt(
            Optional<Path> secretFile, Optional<Path> jwksFile, Optional<String> issuer, List<String> audiences) {
        JwtSettings usual = AuthSettings.NONE.jwtSettings();
        return new JwtSettings(
                new ClaimSettings(
                        issuer,
                        audiences,
                        usual.claims().userClaims(),
                        usual.claims().scopeClaims(),
                        false),
                Optional.of("disabled"),
                Optional.empty(),
                Optional.empty(),
                usual.refreshMillis(),
                jwksFile,
                secretFile);
    }

    public static AuthSettings auth(JwtSettings jwt) {
        return auth(Optional.of(jwt), LikersVisibility.USERS, Optional.empty());
    }

    /** Returns {@code auth jwt}, or {@code auth none} if {@code jwt} is empty. */
    public static AuthSettings auth(
            Optional<JwtSettings> jwt, LikersVisibility likers, Optional<Path> adminCredentialsFile) {
        return new AuthSettings(
                jwt.isPresent() ? "jwt" : "none",
                false,
                likers,
                adminCredentialsFile,
                jwt.orElse(AuthSettings.NONE.jwtSettings()),
                AuthSettings.NONE.visitorSettings());
    }

    /** Returns {@code auth jwt,visitor}, or {@code auth none,visitor} if {@code jwt} is empty. */
    public static AuthSettings authWithVisitors(Optional<JwtSettings> jwt, Path keyFile, int workBits) {
        return new AuthSettings(
                jwt.isPresent() ? "jwt,visitor" : "none,visitor",
                false,
                LikersVisibility.USERS,
                Optional.empty(),
                jwt.orElse(AuthSettings.NONE.jwtSettings()),
                new VisitorSettings(Optional.of(keyFile), Optional.empty(), workBits));
    }

    /** Returns rate limits that do not restrict new visitors or new posts. */
    public static RateSettings rates(int userPerSecond, int addressPerSecond, List<AddressBlock> trustedProxies) {
        return new RateSettings(userPerSecond, addressPerSecond, trustedProxies, 0, NewPostSettings.OFF);
    }

    /** Returns rates that no test reaches, but that enable the shares of addresses. */
    public static RateSettings addressShares(AddressBlock... trustedProxies) {
        return rates(0, 1_000_000, List.of(trustedProxies));
    }

    public static MemoryShares bodyBudget(long bytes) {
        return memory(bytes, AMPLE_BYTES, AMPLE_BYTES, SUBSCRIPTIONS_MAX);
    }

    public static MemoryShares subscriptions(long max) {
        return memory(AMPLE_BYTES, AMPLE_BYTES, AMPLE_BYTES, max);
    }

    public static MemoryShares memory(long bodies, long requests, long responses, long subscriptions) {
        MemoryShares usual = ApiSettings.DEFAULT.memory();
        return new MemoryShares(
                usual.store(),
                usual.samples(),
                usual.views(),
                bodies,
                requests,
                responses,
                subscriptions,
                usual.direct());
    }

    private static PortSettings ports(InetSocketAddress http, InetSocketAddress admin, List<String> corsOrigins) {
        List<CorsOrigin> origins = corsOrigins.stream().map(CorsOrigin::new).toList();
        return new PortSettings(http, admin, Optional.empty(), Optional.empty(), origins, false);
    }

    private static ServingSettings serving(int readThreads, int readQueueMax, int followersMax) {
        return new ServingSettings(
                2,
                readThreads,
                readQueueMax,
                followersMax,
                Waits.TIMEOUT.toMillis(),
                SERVING.drainNoticeMillis(),
                Waits.TIMEOUT.toMillis());
    }

    private static ApiSettings replace(ApiSettings base, Record... sections) {
        return new ApiSettings(
                pick(base.ports(), sections),
                pick(base.features(), sections),
                pick(base.auth(), sections),
                pick(base.rates(), sections),
                pick(base.tls(), sections),
                pick(base.limits(), sections),
                pick(base.timeouts(), sections),
                pick(base.serving(), sections),
                pick(base.live(), sections),
                pick(base.comments(), sections),
                pick(base.relations(), sections),
                pick(base.viewers(), sections),
                pick(base.memory(), sections));
    }

    @SuppressWarnings("unchecked") // Records are final, so an instance of the same class is a T.
    private static <T extends Record> T pick(T fallback, Record... sections) {
        return (T) Stream.of(sections)
                .filter(fallback.getClass()::isInstance)
                .findFirst()
                .orElse(fallback);
    }
}
