package dev.likewise.node.testing;

import static dev.likewise.node.testing.TestSettings.LONG;

import com.sun.net.httpserver.HttpServer;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.Limits;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.http.auth.TestTokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Creates nodes with the settings that particular responses require. */
public final class TestNodes {
    private static final Path SECRET = file(TestTokens.SECRET);
    private static final Path ADMIN_TOKEN = file(TestCredentials.line("ops", "admin", "a-token-without-spaces"));

    public static final Path VISITOR_KEY = file("v".repeat(32));
    public static final JwtSettings JWT = TestSettings.jwt(Optional.of(SECRET), Optional.empty());

    private TestNodes() {}

    private static Path file(String text) {
        try {
            Path file = Files.createTempFile("likewise-secret-", "");
            file.toFile().deleteOnExit();
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates a node that declares the relation {@code follows}. */
    public static RunningNode withFollows() {
        return new RunningNode(TestSettings.with(
                GatewayConfig.of("us").with("relation", "follows").api().relations()));
    }

    /** Creates a node with the default features. */
    public static RunningNode withOnlyLikes() {
        return new RunningNode(TestSettings.with(ApiSettings.DEFAULT.features()));
    }

    /** Creates a node that is not in chaos mode. */
    public static RunningNode withoutChaos() {
        return new RunningNode(TestSettings.usual(), false);
    }

    public static RunningNode withSmallBodies() {
        Limits limits = new Limits(256, 8, 64);
        return new RunningNode(TestSettings.with(limits, TestSettings.TIMEOUTS, List.of()));
    }

    /** Creates a node with a budget of 256 bytes for all request bodies. */
    public static RunningNode withSmallBodyBudget() {
        return new RunningNode(TestSettings.with(TestSettings.LIMITS, TestSettings.bodyBudget(256)));
    }

    /** Creates a node that allows no live subscribers. */
    public static RunningNode withoutWatchers() {
        return new RunningNode(TestSettings.with(TestSettings.subscriptions(0)));
    }

    /** Creates a node on which a socket may subscribe to this many posts. */
    public static RunningNode withManyPosts(int posts) {
        return new RunningNode(
                TestSettings.with(new LiveSettings(100, LONG, posts), TestSettings.subscriptions(1_000_000)));
    }

    /** Creates a node with the shortest heartbeat interval. */
    public static RunningNode withFastHeartbeats() {
        return new RunningNode(TestSettings.with(new LiveSettings(100, 100, 4)));
    }

    /** Creates a node that allows no change streams. */
    public static RunningNode withoutFollowers() {
        return new RunningNode(TestSettings.withFollowersMax(0));
    }

    /** Creates a node that authenticates by token, and requires a scope wherever one can be required. */
    public static RunningNode withTokens() {
        return withTokens(TestSettings.TIMEOUTS);
    }

    public static RunningNode withTokens(RateSettings rates, Limits limits, MemoryShares memory) {
        return new RunningNode(TestSettings.with(
                TestSettings.auth(Optional.of(JWT), LikersVisibility.SCOPE, Optional.empty()), rates, limits, memory));
    }

    public static RunningNode withTokens(Timeouts timeouts) {
        return new RunningNode(TestSettings.with(
                TestSettings.auth(Optional.of(JWT), LikersVisibility.SCOPE, Optional.empty()), timeouts));
    }

    /** Creates a node that accepts the tokens of accounts and of visitors, but no plain user names. */
    public static RunningNode withTokensAndVisitors() {
        return with(TestSettings.authWithVisitors(Optional.of(JWT), VISITOR_KEY, 0), RateSettings.OFF);
    }

    /**
     * Creates a node whose filter never responds.
     *
     * @param late what happens to comments, as in {@code filter-on-timeout}
     */
    public static RunningNode withSilentFilter(String late) {
        return withFilter("http://127.0.0.1:1/", late);
    }

    /** Creates a node whose filter rejects all likes, and optionally all comments. */
    public static RunningNode withRejectingFilter(boolean comments) {
        return withFilter(RejectingFilter.URL + (comments ? "/all" : "/likes"), "pass");
    }

    /** One server for all tests. It starts at its first use. */
    private static final class RejectingFilter {
        static final String URL = start();

        private static String start() {
            try {
                HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
                server.createContext("/", call -> {
                    String hookRequest = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                    String word = call.getRequestURI().getPath().equals("/all")
                                    || !hookRequest.contains("\"type\":\"comment\"")
                            ? "reject"
                            : "pass";
                    byte[] verdict = ("{\"verdict\":\"" + word + "\"}").getBytes(StandardCharsets.UTF_8);
                    call.sendResponseHeaders(200, verdict.length);
                    call.getResponseBody().write(verdict);
                    call.close();
                });
                // The server's thread inherits the daemon flag, so it does not keep the JVM alive.
                Thread starter = new Thread(server::start);
                starter.setDaemon(true);
                starter.start();
                return "http://127.0.0.1:" + server.getAddress().getPort();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Creates a node that sends comments and likes to a filter. */
    public static RunningNode withFilter(String url, String late) {
        CommentSettings usual = CommentSettings.DEFAULT;
        return new RunningNode(TestSettings.with(new CommentSettings(
                usual.reactions(),
                usual.editMillis(),
                0,
                usual.duplicatePosts(),
                Optional.of(url),
                Optional.empty(),
                LONG,
                late,
                "reject")));
    }

    /** Creates a node that accepts plain user names and visitors, as under {@code dev}. */
    public static RunningNode withVisitors() {
        return withVisitors(VISITOR_KEY, 0, RateSettings.OFF);
    }

    public static RunningNode withVisitors(Path key, int workBits, RateSettings rates) {
        return with(TestSettings.authWithVisitors(Optional.empty(), key, workBits), rates);
    }

    /** Creates a node whose admin port requires a token. */
    public static RunningNode withAdminToken() {
        return with(
                TestSettings.auth(Optional.empty(), LikersVisibility.USERS, Optional.of(ADMIN_TOKEN)),
                RateSettings.OFF);
    }

    /** Creates a node that allows only two requests per address, because its clock is frozen. */
    public static RunningNode withTwoRequestsPerAddress() {
        return with(AuthSettings.NONE, TestSettings.rates(0, 1, List.of()));
    }

    public static RunningNode withTwoRequestsPerUser() {
        return with(
                TestSettings.auth(Optional.of(JWT), LikersVisibility.SCOPE, Optional.empty()),
                TestSettings.rates(1, 0, List.of()));
    }

    private static RunningNode with(AuthSettings auth, RateSettings rates) {
        return new RunningNode(TestSettings.with(auth, rates));
    }
}
