package dev.likewise.node.ops.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.testing.EventWatcher;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests serving all nodes of a process on one port. {@code eu} is a different node from the one that receives the
 * requests, and {@code ap} is not running.
 */
class RegionsMountTest {
    private static final String JSON = "application/json";

    private static final class Nodes implements LocalServers {
        private final Map<String, FeatureHost> running = new ConcurrentHashMap<>();

        @Override
        public Map<String, List<String>> regions() {
            Map<String, List<String>> regions = new LinkedHashMap<>();
            List.of("us", "eu", "ap").forEach(region -> regions.put(region, List.of(region + "-1")));
            return regions;
        }

        @Override
        public Optional<FeatureHost> servers(String node) {
            return Optional.ofNullable(running.get(node));
        }
    }

    private final Nodes nodes = new Nodes();
    private final RunningNode us = new RunningNode(nodes);
    private final RunningNode eu = TestNodes.withSmallBodies();

    RegionsMountTest() {
        nodes.running.put("us-1", us.http);
        nodes.running.put("eu-1", eu.http);
    }

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    @Test
    void pathsBelowARegionAreServedByItsNode() {
        HttpResponse<String> tap = us.call("POST", us.uri("/_dev/eu/v1/posts/p%2F1/likes?user=u1"), "");

        assertThat(tap.statusCode()).isEqualTo(201);
        assertThat(us.get("/_dev/eu/v1/posts/p%2F1/likes").body()).contains("\"count\":1");
        assertThat(eu.get("/v1/posts/p%2F1/likes").body()).contains("\"count\":1");
        assertThat(us.get("/_dev/us/v1/posts/p%2F1/likes").body()).contains("\"count\":0");
    }

    @Test
    void queriesHeadersAndBodiesAreForwarded() {
        eu.like("p1", "u1");

        HttpResponse<String> looked =
                us.call("POST", us.uri("/_dev/eu/v1/likes:lookup"), "{\"posts\":[\"p1\"]}", "Content-Type", JSON);
        assertThat(looked.body()).contains("\"count\":1");
        assertThat(us.get("/_dev/eu/v1/me/liked?posts=p1", "X-User-Id", "u1").body())
                .isEqualTo("{\"liked\":{\"p1\":true}}");
    }

    @Test
    void bothVersionsOfHttpAreServed() {
        eu.like("p1", "u1");
        try (Http2Client client = us.http2()) {
            var response = client.response(client.request("GET", "/_dev/eu/v1/posts/p1/likes"));
            assertThat(response.body()).contains("\"count\":1");
        }
    }

    @Test
    void streamsAreServedByTheMountedNode() {
        try (EventWatcher watcher =
                EventWatcher.Version.HTTP_1_1.watch(us.http.httpAddress(), "/_dev/eu/v1/posts/p1/likes/stream")) {
            assertThat(watcher.nextCount()).isZero();
            eu.like("p1", "u1");
            assertThat(watcher.nextCount()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/healthz", "/readyz", "/v1/admin/status"})
    void adminPortIsMountedToo(String path) {
        assertThat(us.get("/_dev/eu" + path).statusCode()).isEqualTo(200);
    }

    @Test
    void faultsApplyToTheMountedNode() {
        us.call("PUT", us.uri("/_dev/eu/v1/admin/clock"), "{\"offset_ms\":250}", "Content-Type", JSON);

        assertThat(eu.faults.clockOffsetMillis()).isEqualTo(250);
        assertThat(us.faults.clockOffsetMillis()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "evil.example, application/json, '', 403",
        "127.0.0.1, text/plain, '', 415",
        "127.0.0.1, application/json, https://evil.example, 403",
        "127.0.0.1, application/json, http://127.0.0.1:8080, 200"
    })
    void adminAccessChecksApply(String host, String type, String origin, int status) {
        try (RawClient client = new RawClient(us.http.httpAddress())) {
            client.send("PUT /_dev/eu/v1/admin/clock HTTP/1.1\r\nHost: " + host + "\r\nContent-Type: " + type
                    + (origin.isEmpty() ? "" : "\r\nOrigin: " + origin)
                    + "\r\nContent-Length: 15\r\n\r\n{\"offset_ms\":1}");
            assertThat(client.response().status()).isEqualTo(status);
            assertThat(eu.faults.clockOffsetMillis()).isEqualTo(status == 200 ? 1 : 0);
        }
    }

    @Test
    void limitsOfTheMountedNodeApply() {
        String body =
                "{\"posts\":[\"" + "p".repeat(100) + "\",\"" + "q".repeat(100) + "\",\"" + "r".repeat(100) + "\"]}";

        assertThat(us.call("POST", us.uri("/_dev/eu/v1/likes:lookup"), body, "Content-Type", JSON)
                        .statusCode())
                .isEqualTo(413);
        assertThat(us.call("POST", us.uri("/_dev/us/v1/likes:lookup"), body, "Content-Type", JSON)
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void mountedNodeAuthenticatesTheCaller() {
        try (RunningNode careful = TestNodes.withTokens()) {
            nodes.running.put("ap-1", careful.http);
            assertThat(us.get("/_dev/ap/v1/me/liked?posts=p1", "X-User-Id", "u1")
                            .statusCode())
                    .isEqualTo(401);
            assertThat(us.get("/_dev/eu/v1/me/liked?posts=p1", "X-User-Id", "u1")
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void anUnknownRegionIsNotFound() {
        HttpResponse<String> response = us.get("/_dev/mars/v1/ping");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).contains("expected: us, eu, ap");
        assertThat(us.get("/_dev/eu").statusCode()).isEqualTo(404);
        assertThat(us.get("/_dev/").statusCode()).isEqualTo(404);
    }

    @Test
    void stoppedNodeIsReportedAsNotRunning() {
        HttpResponse<String> response = us.get("/_dev/ap/v1/posts/p1/likes");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.headers().firstValue("Retry-After")).hasValue("1");
        assertThat(response.body()).contains("the node ap-1 is not running");
    }

    @Test
    void mountedNodesAreListed() {
        assertThat(us.get("/_dev").body())
                .isEqualTo("{\"regions\":[{\"region\":\"us\",\"node\":\"us-1\","
                        + "\"running\":true,\"http\":\"http://127.0.0.1:"
                        + us.http.httpAddress().getPort() + "\",\"admin\":\"http://127.0.0.1:"
                        + us.http.adminAddress().getPort()
                        + "\"},{\"region\":\"eu\",\"node\":\"eu-1\","
                        + "\"running\":true,\"http\":\"http://127.0.0.1:"
                        + eu.http.httpAddress().getPort() + "\",\"admin\":\"http://127.0.0.1:"
                        + eu.http.adminAddress().getPort()
                        + "\"},{\"region\":\"ap\",\"node\":\"ap-1\","
                        + "\"running\":false,\"http\":null,\"admin\":null}]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/_dev", "/_dev/us/v1/ping", "/_dev/us/v1/admin/status"})
    void standaloneNodeHasNoMount(String path) {
        assertThat(eu.get(path).statusCode()).isEqualTo(404);
    }

    @Test
    void adminRoutesAreServedOnlyLocally() throws UnknownHostException {
        RegionsMount mount = new RegionsMount(nodes);
        InetAddress elsewhere = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});

        assertThatThrownBy(() -> mount.find("/_dev/eu/v1/admin/status", elsewhere))
                .isInstanceOfSatisfying(
                        ServiceException.class,
                        problem -> assertThat(problem.code()).isEqualTo(ErrorCode.FOREIGN_REQUEST));
        assertThat(mount.find("/_dev/eu/v1/posts/p1/likes", elsewhere).server()).isSameAs(eu.http.publicPort());
    }
}
