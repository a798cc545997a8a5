package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.Writes;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.replication.store.StoreException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every status of every route, through a real socket, in both versions of HTTP. */
class StatusCodesTest {
    private static final String LIKES = "/v1/posts/{post}/likes";

    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    /**
     * A row of the table.
     *
     * @param given prepares the node
     * @param problem the problem's slug, empty for none
     */
    record Case(
            String name,
            int status,
            String problem,
            String method,
            String template,
            String target,
            Consumer<RunningNode> given,
            List<String> headers) {
        @Override
        public String toString() {
            return name + " is " + status;
        }
    }

    private static Case ok(String name, int status, String method, String template, String target, String... headers) {
        return new Case(name, status, "", method, template, target, StatusCodesTest::noSetup, List.of(headers));
    }

    private static Case after(
            String name,
            int status,
            String problem,
            String method,
            String template,
            String target,
            Consumer<RunningNode> given,
            String... headers) {
        return new Case(name, status, problem, method, template, target, given, List.of(headers));
    }

    private static Case no(
            String name, int status, String problem, String method, String template, String target, String... headers) {
        return new Case(name, status, problem, method, template, target, StatusCodesTest::noSetup, List.of(headers));
    }

    private static void noSetup(RunningNode untouched) {}

    static Stream<Case> table() {
        return Stream.of(taps(), reads(), faults(), wrong(), admin()).flatMap(cases -> cases);
    }

    private static Stream<Case> taps() {
        Consumer<RunningNode> liked = running -> running.like("p1", "u1");
        Consumer<RunningNode> older = running -> running.node.mergeRemote("p1", "u1", true, running.node.now());
        return Stream.of(
                ok("a like", 201, "POST", LIKES, "/v1/posts/p1/likes?user=u1"),
                ok("a like with the user in a header", 201, "POST", LIKES, "/v1/posts/p1/likes", "X-User-Id", "u1"),
                after("a second like", 200, "", "POST", LIKES, "/v1/posts/p1/likes?user=u1", liked),
                after("an unlike", 200, "", "DELETE", LIKES, "/v1/posts/p1/likes?user=u1", liked),
                ok("an unlike without a like", 200, "DELETE", LIKES, "/v1/posts/p1/likes?user=u1"),
                after(
                        "a late like",
                        200,
                        "",
                        "POST",
                        LIKES,
                        "/v1/posts/p1/likes?user=u1",
                        older,
                        "Likewise-Tap-Age",
                        "9"),
                after(
                        "a strict unlike",
                        200,
                        "",
                        "DELETE",
                        LIKES,
                        "/v1/posts/p1/likes?user=u1",
                        liked,
                        "Prefer",
                        "handling=strict"),
                no(
                        "a strict unlike without a like",
                        409,
                        "not-liked",
                        "DELETE",
                        LIKES,
                        "/v1/posts/p1/likes?user=u1",
                        "Prefer",
                        "respond-async, handling=\"strict\""),
                no("a tap without a user", 400, "bad-request", "POST", LIKES, "/v1/posts/p1/likes"),
                no("a tap with an empty user", 400, "bad-request", "POST", LIKES, "/v1/posts/p1/likes?user="),
                no(
                        "a tap with two different users",
                        400,
                        "bad-request",
                        "POST",
                        LIKES,
                        "/v1/posts/p1/likes?user=u1",
                        "X-User-Id",
                        "u2"),
                no("a repeated user parameter", 400, "bad-request", "POST", LIKES, "/v1/posts/p1/likes?user=a&user=a"),
                no("a broken escape", 400, "bad-request", "DELETE", LIKES, "/v1/posts/p1/likes?user=%ff"),
                no(
                        "a negative tap age",
                        400,
                        "bad-request",
                        "POST",
                        LIKES,
                        "/v1/posts/p/likes?user=u",
                        "Likewise-Tap-Age",
                        "-1"),
                no(
                        "a tap age above one day",
                        400,
                        "bad-request",
                        "POST",
                        LIKES,
                        "/v1/posts/p/likes?user=u",
                        "Likewise-Tap-Age",
                        "86400001"),
                no(
                        "a damaged session",
                        400,
                        "damaged-session",
                        "POST",
                        LIKES,
                        "/v1/posts/p/likes?user=u",
                        "Likewise-Session",
                        "AAAA"));
    }

    private static Stream<Case> reads() {
        String many = String.join(",", Collections.nCopies(201, "p"));
        String vector = "/v1/posts/{post}/vector";
        return Stream.of(
                ok("a count", 200, "GET", LIKES, "/v1/posts/p1/likes"),
                ok("a count for a user", 200, "GET", LIKES, "/v1/posts/p1/likes?user=u1"),
                ok("a count that is not modified", 304, "GET", LIKES, "/v1/posts/p1/likes", "If-None-Match", "*"),
                ok(
                        "a count with a wildcard in Accept",
                        200,
                        "GET",
                        LIKES,
                        "/v1/posts/p1/likes",
                        "Accept",
                        "text/html, */*;q=0.1"),
                no("a count with an empty post id", 400, "bad-request", "GET", LIKES, "/v1/posts//likes"),
                no(
                        "a count with a damaged session",
                        400,
                        "damaged-session",
                        "GET",
                        LIKES,
                        "/v1/posts/p/likes",
                        "Likewise-Session",
                        "!"),
                ok("counts", 200, "GET", "/v1/likes", "/v1/likes?posts=p1,p2"),
                ok("counts for a user", 200, "GET", "/v1/likes", "/v1/likes?posts=p1,p2&user=u1"),
                no("counts without posts", 400, "bad-request", "GET", "/v1/likes", "/v1/likes"),
                no("counts with an empty post id", 400, "bad-request", "GET", "/v1/likes", "/v1/likes?posts=p1,,p2"),
                no("counts of too many posts", 400, "bad-request", "GET", "/v1/likes", "/v1/likes?posts=" + many),
                ok("a user's liked posts", 200, "GET", "/v1/me/liked", "/v1/me/liked?posts=p1&user=u1"),
                no("liked posts without a user", 400, "bad-request", "GET", "/v1/me/liked", "/v1/me/liked?posts=p1"),
                no("liked posts without post ids", 400, "bad-request", "GET", "/v1/me/liked", "/v1/me/liked?user=u1"),
                ok("a vector", 200, "GET", vector, "/v1/posts/p1/vector"),
                no(
                        "a vector with a control character in the post id",
                        400,
                        "bad-request",
                        "GET",
                        vector,
                        "/v1/posts/%00/vector"),
                ok("regions", 200, "GET", "/v1/regions", "/v1/regions"),
                ok("a ping", 204, "GET", "/v1/ping", "/v1/ping"),
                ok("a ping that accepts only HTML", 204, "GET", "/v1/ping", "/v1/ping", "Accept", "text/html"),
                ok("the OpenAPI document", 200, "GET", "/openapi.yaml", "/openapi.yaml"));
    }

    private static Stream<Case> faults() {
        Consumer<RunningNode> full = running -> running.node.accepted = Writes.SubmitResult.OVERLOADED;
        Consumer<RunningNode> shut = running -> running.node.accepted = Writes.SubmitResult.NOT_WRITABLE;
        Consumer<RunningNode> clock = running -> running.node.clockWrong = true;
        Consumer<RunningNode> failing = running -> running.node.failing = true;
        Consumer<RunningNode> unreadable = running -> {
            running.node.published = false;
            running.node.readFault = new StoreException("no", null);
        };
        Consumer<RunningNode> bug = running -> {
            RuntimeException fault = new IllegalStateException("injected by the test");
            fault.setStackTrace(new StackTraceElement[0]);
            running.node.readFault = fault;
        };
        String tap = "/v1/posts/p1/likes?user=u1";
        // A gateway omits a count that its cells cannot read, and responds with the rest (ADR 0063).
        int countStatus = ThroughGateway.isOn() ? 200 : 503;
        String countProblem = ThroughGateway.isOn() ? "" : "not-readable";
        return Stream.of(
                after("a tap while the node is overloaded", 503, "overloaded", "POST", LIKES, tap, full),
                after("a tap that cannot be written", 503, "not-writable", "POST", LIKES, tap, shut),
                after("an unlike that cannot be written", 503, "not-writable", "DELETE", LIKES, tap, shut),
                after("a tap while the clock is wrong", 503, "clock-rejected", "POST", LIKES, tap, clock),
                after("a tap whose write fails", 503, "outcome-unknown", "POST", LIKES, tap, failing),
                after("a count that cannot be read", countStatus, countProblem, "GET", LIKES, tap, unreadable),
                after(
                        "counts that cannot be read",
                        countStatus,
                        countProblem,
                        "GET",
                        "/v1/likes",
                        "/v1/likes?posts=p",
                        unreadable),
                after(
                        "a vector that cannot be read",
                        503,
                        "not-readable",
                        "GET",
                        "/v1/posts/{post}/vector",
                        "/v1/posts/p/vector",
                        unreadable),
                after("an internal error", 500, "internal-error", "GET", LIKES, tap, bug));
    }

    private static Stream<Case> wrong() {
        return Stream.of(
                no("an unknown path", 404, "not-found", "GET", "", "/v1/nothing"),
                no("a path with a trailing slash", 404, "not-found", "GET", "", "/v1/posts/p1/likes/"),
                no("an unsupported method", 405, "method-not-allowed", "PATCH", "", "/v1/posts/p1/likes"),
                no("an unknown method", 405, "method-not-allowed", "LIKE", "", "/v1/posts/p1/likes"),
                no(
                        "JSON not accepted",
                        406,
                        "not-acceptable",
                        "GET",
                        LIKES,
                        "/v1/posts/p1/likes",
                        "Accept",
                        "text/html"),
                no(
                        "JSON excluded by its quality value",
                        406,
                        "not-acceptable",
                        "POST",
                        LIKES,
                        "/v1/posts/p1/likes?user=u1",
                        "Accept",
                        "application/json;q=0, */*"),
                ok("OPTIONS", 204, "OPTIONS", "", "/v1/posts/p1/likes"),
                no("OPTIONS of an unknown path", 404, "not-found", "OPTIONS", "", "/v1/nothing"),
                ok("HEAD of a count", 200, "HEAD", "", "/v1/posts/p1/likes"),
                no("HEAD of an unknown path", 404, "not-found", "HEAD", "", "/nothing"));
    }

    private static Stream<Case> admin() {
        String links = "/v1/admin/links/{peer}";
        String audit = "/v1/admin/audits/{audit}";
        Consumer<RunningNode> unready = running -> running.node.notReadable = Optional.of("the node is stopping");
        return Stream.of(
                ok("admin health", 200, "GET", "/healthz", "/healthz"),
                ok("admin readiness", 200, "GET", "/readyz", "/readyz"),
                after("admin readiness of an unready node", 503, "", "GET", "/readyz", "/readyz", unready),
                ok("admin status", 200, "GET", "/v1/admin/status", "/v1/admin/status"),
                ok("admin peers", 200, "GET", "/v1/admin/peers", "/v1/admin/peers"),
                ok("admin health", 200, "GET", "/v1/admin/health", "/v1/admin/health"),
                ok("admin stats", 200, "GET", "/v1/admin/stats", "/v1/admin/stats"),
                ok("admin members", 200, "GET", "/v1/admin/members", "/v1/admin/members"),
                ok("admin state", 200, "GET", "/v1/admin/state", "/v1/admin/state"),
                no("admin report of an unknown audit", 404, "not-found", "GET", audit, "/v1/admin/audits/k3-9"),
                no(
                        "admin audit without a body",
                        400,
                        "bad-request",
                        "POST",
                        "/v1/admin/audit",
                        "/v1/admin/audit",
                        "Content-Type",
                        "application/json"),
                ok("admin config", 200, "GET", "/v1/admin/config", "/v1/admin/config"),
                ok("admin links", 200, "GET", "/v1/admin/links", "/v1/admin/links"),
                no("admin link to an unknown peer", 404, "not-found", "DELETE", links, "/v1/admin/links/mars"),
                ok("admin clock", 200, "GET", "/v1/admin/clock", "/v1/admin/clock"),
                ok("admin heal", 200, "DELETE", links, "/v1/admin/links/eu-1", "Content-Type", "application/json"),
                ok("admin heal without a Content-Type", 200, "DELETE", links, "/v1/admin/links/eu-1"),
                no(
                        "admin fault without a body",
                        400,
                        "bad-request",
                        "PUT",
                        links,
                        "/v1/admin/links/eu",
                        "Content-Type",
                        "application/json"),
                no(
                        "admin request from a foreign origin",
                        403,
                        "foreign-request",
                        "GET",
                        "/v1/admin/status",
                        "/v1/admin/status",
                        "Origin",
                        "https://evil.example"));
    }

    /** A gateway has its own admin port, so the cases of that port do not apply to it. */
    static Stream<Arguments> bothVersions() {
        return table().filter(line -> !(ThroughGateway.isOn() && line.name().contains("admin")))
                .flatMap(line -> Stream.of(Version.values()).map(version -> Arguments.of(line, version)));
    }

    /** The version of HTTP to use. */
    enum Version {
        HTTP_1_1 {
            @Override
            RawClient.ReceivedResponse execute(InetSocketAddress server, Case line) {
                String[] lines = new String[line.headers().size() / 2];
                for (int i = 0; i < lines.length; i++) {
                    lines[i] = line.headers().get(2 * i) + ": " + line.headers().get(2 * i + 1);
                }
                try (RawClient client = new RawClient(server)) {
                    client.request(line.method(), line.target(), lines);
                    return line.method().equals("HEAD") ? client.headResponse() : client.response();
                }
            }
        },
        HTTP_2 {
            @Override
            RawClient.ReceivedResponse execute(InetSocketAddress server, Case line) {
                try (Http2Client client = Http2Client.to(server)) {
                    return client.response(client.request(
                            line.method(), line.target(), line.headers().toArray(new String[0])));
                }
            }
        };

        abstract RawClient.ReceivedResponse execute(InetSocketAddress server, Case line);
    }

    @ParameterizedTest(name = "{0} by {1}")
    @MethodSource("bothVersions")
    void eachCaseHasItsStatus(Case line, Version version) {
        line.given().accept(running);

        boolean admin = line.name().contains("admin");
        RawClient.ReceivedResponse response =
                version.execute(admin ? running.http.adminAddress() : running.http.httpAddress(), line);

        assertThat(response.status()).as(response.body()).isEqualTo(line.status());
        assertThat(response.header("Likewise-Region")).isEqualTo("us");
        assertThat(response.header("Likewise-Node")).isEqualTo("us-1");
        assertThat(response.header("Date")).isNotEmpty();
        assertContentLength(response, line.method());
        if (!line.problem().isEmpty() && !line.method().equals("HEAD")) {
            assertProblem(response, line.problem());
        }
        if (line.status() == 503 && !line.problem().isEmpty()) {
            assertThat(response.header("Retry-After")).isNotEmpty();
        }
    }

    private static void assertContentLength(RawClient.ReceivedResponse response, String method) {
        String length = response.header("Content-Length");
        if (response.status() == 204 || response.status() == 304) {
            assertThat(length).isNull();
            assertThat(response.body()).isEmpty();
        } else if (method.equals("HEAD")) {
            assertThat(Integer.parseInt(length)).isPositive();
            assertThat(response.body()).isEmpty();
        } else {
            assertThat(response.body().getBytes(StandardCharsets.UTF_8)).hasSize(Integer.parseInt(length));
        }
    }

    private static void assertProblem(RawClient.ReceivedResponse response, String slug) {
        assertThat(response.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(TestJson.object(response.body()))
                .containsEntry("type", "/problems/" + slug)
                .containsEntry("status", (long) response.status())
                .containsKeys("title", "detail");
    }

    @Test
    void problemNamesTheInvalidField() {
        assertThat(TestJson.at(running.get("/v1/likes").body(), "field")).isEqualTo("posts");
        assertThat(TestJson.at(running.get("/v1/posts/%01/likes").body(), "field"))
                .isEqualTo("post");
        assertThat(TestJson.at(running.like("p", "%01").body(), "field")).isEqualTo("user");
        assertThat(TestJson.at(running.like("p", "u", "Likewise-Tap-Age", "x").body(), "field"))
                .isEqualTo("Likewise-Tap-Age");
    }

    @Test
    void methodNotAllowedListsTheAllowedMethods() {
        assertThat(running.call("PUT", running.uri("/v1/posts/p/likes"), "")
                        .headers()
                        .firstValue("Allow"))
                .hasValue("POST, DELETE, GET, HEAD, OPTIONS");
        assertThat(running.call("OPTIONS", running.uri("/v1/ping"), "")
                        .headers()
                        .firstValue("Allow"))
                .hasValue("GET, HEAD, OPTIONS");
    }
}
