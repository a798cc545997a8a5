package dev.likewise.node.http;

import com.sun.net.httpserver.HttpServer;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.config.Settings.JwtSettings;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.http.auth.AuthSettings;
import dev.likewise.node.http.auth.AuthSettings.LikersVisibility;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.http.limit.RateSettings;
import dev.likewise.node.http.limit.RateSettings.Rate;
import dev.likewise.node.http.server.Limits;
import dev.likewise.node.http.server.Limits.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Nodes with settings that some answers need. */
final class TestNodes {
    private static final Path SECRET = file(TestTokens.SECRET);
    private static final Path ADMIN_TOKEN = file("a-token-without-spaces");

    static final Path VISITOR_KEY = file("v".repeat(32));
    static final JwtSettings JWT =
            new JwtSettings(Optional.of(SECRET), Optional.empty(), Optional.empty(), Optional.empty(), 0, 1, 100);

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

    /** Without links to break. */
    static RunningNode inEarnest() {
        return new RunningNode(TestSettings.usual(), false);
    }

    static RunningNode withSmallBodies() {
        Limits limits = new Limits(16 << 10, 16 << 10, 256, 256, 8, 64, 128, 64L << 20, 64L << 20, 64L << 20, 0);
        return new RunningNode(TestSettings.with(limits, Timeouts.DEFAULT, List.of()));
    }

    /** With room for 256 bytes of bodies. */
    static RunningNode withFewBodies() {
        Limits limits = new Limits(16 << 10, 16 << 10, 1 << 20, 8 << 20, 8, 64, 128, 256, 64L << 20, 64L << 20, 0);
        return new RunningNode(TestSettings.with(limits, Timeouts.DEFAULT, List.of()));
    }

    /** That lets nobody watch. */
    static RunningNode withoutWatchers() {
        return new RunningNode(TestSettings.with(new LiveSettings(100, 15_000, 0, 4, 8, 64 << 10, 4)));
    }

    /** On which a socket may watch so many posts. */
    static RunningNode withManyPosts(int posts) {
        return new RunningNode(TestSettings.with(new LiveSettings(100, 15_000, 1_000_000, posts, posts, 64 << 10, 4)));
    }

    /** That says something as often as may be. */
    static RunningNode withQuickBeats() {
        return new RunningNode(TestSettings.with(new LiveSettings(100, 100, 1_000, 4, 8, 64 << 10, 4)));
    }

    /** That lets nobody follow. */
    static RunningNode withoutFollowers() {
        return new RunningNode(TestSettings.withFollowersMax(0));
    }

    /** That believes tokens, and takes scopes for all there are. */
    static RunningNode withTokens() {
        return withTokens(Timeouts.DEFAULT);
    }

    static RunningNode withTokens(RateSettings rates, Limits limits) {
        return new RunningNode(TestSettings.with(
                new AuthSettings(Optional.of(JWT), LikersVisibility.SCOPE, Optional.empty()), rates, limits));
    }

    static RunningNode withTokens(Timeouts timeouts) {
        return new RunningNode(TestSettings.with(
                new AuthSettings(Optional.of(JWT), LikersVisibility.SCOPE, Optional.empty()), timeouts));
    }

    /** That believes the tokens of accounts and of visitors, and no names. */
    static RunningNode withTokensAndVisitors() {
        AuthSettings.Visitors visitors = new AuthSettings.Visitors(VISITOR_KEY, false, 3_600_000, 0, false);
        return with(
                new AuthSettings(Optional.of(JWT), LikersVisibility.USERS, Optional.empty(), Optional.of(visitors)),
                RateSettings.OFF);
    }

    /**
     * Whose filter never answers.
     *
     * @param late what happens to comments, as in {@code filter-late}
     */
    static RunningNode withSilentFilter(String late) {
        return withFilter("http://127.0.0.1:1/", late);
    }

    /** Whose filter refuses all likes, and all comments too if asked. */
    static RunningNode withRefusingFilter(boolean comments) {
        return withFilter(RefusingFilter.URL + (comments ? "/all" : "/likes"), "pass");
    }

    /** One server for all tests. It starts at its first use. */
    private static final class RefusingFilter {
        static final String URL = start();

        private static String start() {
            try {
                HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
                server.createContext("/", call -> {
                    String question = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                    String word =
                            call.getRequestURI().getPath().equals("/all") || !question.contains("\"type\":\"comment\"")
                                    ? "refuse"
                                    : "pass";
                    byte[] verdict = ("{\"verdict\":\"" + word + "\"}").getBytes(StandardCharsets.UTF_8);
                    call.sendResponseHeaders(200, verdict.length);
                    call.getResponseBody().write(verdict);
                    call.close();
                });
                // The server's thread inherits this, and so does not keep the JVM alive.
                Thread starter = new Thread(server::start);
                starter.setDaemon(true);
                starter.start();
                return "http://127.0.0.1:" + server.getAddress().getPort();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** That asks a filter about comments and likes. */
    static RunningNode withFilter(String url, String late) {
        CommentSettings usual = CommentSettings.DEFAULT;
        return new RunningNode(TestSettings.with(new CommentSettings(
                usual.reactions(),
                usual.editMillis(),
                0,
                0,
                Optional.of(url),
                Optional.empty(),
                2_000,
                late,
                "refuse")));
    }

    /** That believes names, and has visitors too, as under {@code dev}. */
    static RunningNode withVisitors() {
        return withVisitors(VISITOR_KEY, 0, RateSettings.OFF);
    }

    static RunningNode withVisitors(Path key, int workBits, RateSettings rates) {
        AuthSettings.Visitors visitors = new AuthSettings.Visitors(key, false, 3_600_000, workBits, true);
        return with(
                new AuthSettings(Optional.empty(), LikersVisibility.USERS, Optional.empty(), Optional.of(visitors)),
                rates);
    }

    /** Whose admin port asks for a token. */
    static RunningNode withAdminToken() {
        return with(
                new AuthSettings(Optional.empty(), LikersVisibility.USERS, Optional.of(ADMIN_TOKEN)), RateSettings.OFF);
    }

    /** That takes one call from an address, as its clock stands still. */
    static RunningNode withOneCall() {
        return with(AuthSettings.NONE, new RateSettings(Rate.OFF, new Rate(1, 1), List.of(), 100));
    }

    private static RunningNode with(AuthSettings auth, RateSettings rates) {
        return new RunningNode(TestSettings.with(auth, rates));
    }
}
