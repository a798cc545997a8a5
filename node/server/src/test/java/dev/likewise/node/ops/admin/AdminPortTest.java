package dev.likewise.node.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.NodeView.RegionStatus;
import dev.likewise.node.api.Writes;
import dev.likewise.node.testing.FakeAudits;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region.SiblingStatus;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdminPortTest {
    private static final String JSON = "application/json";

    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private Map<String, Object> read(String path) {
        return TestJson.object(running.call("GET", running.adminUri(path), "").body());
    }

    private HttpResponse<String> change(String method, String path, String body) {
        return running.call(method, running.adminUri(path), body, "Content-Type", JSON);
    }

    @Test
    void singleNodeIsReadyAndReportsReasonsWhenItIsNot() {
        assertThat(read("/readyz")).isEqualTo(Map.of("ready", true, "reasons", List.of()));
        assertThat(read("/readyz?for=writes")).isEqualTo(Map.of("ready", true, "reasons", List.of()));

        running.node.notReady = Optional.of("the node is stopping");
        running.node.accepted = Writes.SubmitResult.NOT_WRITABLE;
        assertThat(read("/readyz?for=writes"))
                .isEqualTo(Map.of("ready", false, "reasons", List.of("the node is stopping", "the disk is full")));
        assertThat(read("/readyz")).isEqualTo(Map.of("ready", true, "reasons", List.of()));
        assertThat(read("/readyz?for=reads")).isEqualTo(Map.of("ready", true, "reasons", List.of()));

        running.node.notReadable = Optional.of("the node is stopping");
        assertThat(read("/readyz")).isEqualTo(Map.of("ready", false, "reasons", List.of("the node is stopping")));
        assertThat(read("/healthz")).isEqualTo(Map.of("status", "ok"));
    }

    @Test
    void trendingPostsAreServedWhileAllReadThreadsAreBlocked() {
        int threads = TestSettings.usual().serving().readThreads();
        running.node.stallLogReads();
        List<RawClient> readers = Stream.generate(running::raw).limit(threads).toList();
        try {
            readers.forEach(reader -> reader.send("GET /v1/changes HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            await().until(() -> running.node.logReads.get() == threads);

            assertThat(read("/v1/trending")).containsKey("posts");
        } finally {
            running.node.resumeLogReads();
            readers.forEach(RawClient::close);
        }
    }

    @Test
    void statusSummarizesTheNode() {
        assertThat(read("/v1/admin/status"))
                .containsEntry("cluster", "test")
                .containsEntry("region", "us")
                .containsEntry("node", "us-1")
                .containsEntry("replica", "us/us-1/0aa")
                .containsEntry("ready", true)
                .containsEntry("shards", 4L)
                .containsEntry("spread", 1L)
                .containsEntry("as_of", "2026-01-31T09:30:00.120Z")
                .containsEntry("staleness_ms", Map.of("eu", 40L))
                .containsEntry("peers", Map.of("up", 1L, "down", 0L, "rejected", 0L))
                .containsEntry("members", Map.of("active", 2L, "retired", 0L))
                .containsEntry("unsent_deltas", 6L)
                .containsEntry("pending_shards", 1L)
                .containsEntry("tombstones", Map.of("live", 12L, "credited", 6L, "purged", 18L))
                .containsKeys("version", "started_at", "uptime_ms", "behind", "reasons");
    }

    @Test
    void durabilityIsRegionalIfTheNodeWaitsForAnInSyncSibling() {
        assertThat(read("/v1/admin/status"))
                .containsEntry("durability", "region")
                .containsEntry("siblings", List.of(Map.of("replica", "us/us-2/0cc", "serving", true, "in_sync", true)));

        running.node.region = new RegionStatus(Durability.NODE, running.node.region.siblings());
        assertThat(read("/v1/admin/status")).containsEntry("acks", "node").containsEntry("durability", "node");

        running.node.region =
                new RegionStatus(Durability.REGION, List.of(new SiblingStatus("us/us-2/0cc", true, false)));
        assertThat(read("/v1/admin/status")).containsEntry("acks", "region").containsEntry("durability", "node");
    }

    @Test
    void statusReportsIssuesThatNeedAnOperator() {
        assertThat(read("/v1/admin/status")).containsEntry("warnings", List.of());

        running.node.warnings = List.of("a certificate ends: put a new one in its place");
        assertThat(read("/v1/admin/status"))
                .containsEntry("ready", true)
                .containsEntry("warnings", running.node.warnings);
    }

    @Test
    void statusReportsAuditFindings() {
        Map<?, ?> unknown = (Map<?, ?>) read("/v1/admin/status").get("audit");
        assertThat(unknown.get("drift_posts")).isEqualTo(0L);
        assertThat(unknown.get("checked_at")).isNull();
        assertThat(unknown.get("running")).isEqualTo(false);
        assertThat(unknown.get("last")).isNull();

        running.audits.summary = FakeAudits.drift(3, "2026-01-31T09:00:00Z");
        assertThat(read("/v1/admin/status").get("audit"))
                .isEqualTo(Map.of(
                        "drift_posts",
                        3L,
                        "checked_at",
                        "2026-01-31T09:00:00.000Z",
                        "running",
                        true,
                        "last",
                        "/v1/admin/audits/k3-7"));
    }

    @Test
    void peersListsLinksWithTheirLag() {
        assertThat(read("/v1/admin/peers").get("peers"))
                .isEqualTo(List.of(Map.ofEntries(
                        Map.entry("replica", "eu/eu-1/0bb"),
                        Map.entry("region", "eu"),
                        Map.entry("address", "127.0.0.1:9081"),
                        Map.entry("state", "up"),
                        Map.entry("reason", ""),
                        Map.entry("version", "1.0.0"),
                        Map.entry("protocol", 1L),
                        Map.entry("dialed", true),
                        Map.entry("lag_deltas", 3L),
                        Map.entry("lag_seconds", 0.25),
                        Map.entry("round_trip_us", 410L),
                        Map.entry("clock_offset_us", -20L),
                        Map.entry("bytes_in", 1_000L),
                        Map.entry("bytes_out", 2_000L))));
    }

    @Test
    void membersListsAllPastAndPresentReplicas() {
        assertThat((List<?>) read("/v1/admin/members").get("members"))
                .hasSize(2)
                .first()
                .isEqualTo(Map.of(
                        "replica",
                        "eu/eu-1/0bb",
                        "region",
                        "eu",
                        "node",
                        "eu-1",
                        "incarnation",
                        "0bb",
                        "gossip",
                        List.of("127.0.0.1:9081"),
                        "http",
                        List.of("http://127.0.0.1:8081"),
                        "retired",
                        false));
    }

    @Test
    void stateHasOneDigestPerShard() {
        Map<String, Object> state = read("/v1/admin/state");

        assertThat(state).containsEntry("replica", "us/us-1/0aa");
        assertThat((List<?>) state.get("shards"))
                .hasSize(4)
                .first()
                .isEqualTo(Map.of(
                        "shard",
                        0L,
                        "vector",
                        Map.of("us/us-1/0aa", "1"),
                        "registers_digest",
                        "e0",
                        "counter_entries_digest",
                        "c0",
                        "registers",
                        5L));
    }

    @Test
    void configShowsTheEffectiveSettings() {
        assertThat(read("/v1/admin/config")).isEqualTo(Map.of("settings", Map.of("cluster", "test", "shards", "4")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu", "eu-1", "eu%2Feu-1", "eu%2Feu-1%2F0bb"})
    void linkIsPartitionedAndHealedByAnyNameOfThePeer(String peer) {
        String path = "/v1/admin/links/" + peer;
        HttpResponse<String> put =
                change("PUT", path, "{\"direction\":\"in\",\"state\":\"partitioned\",\"loss\":0.5,\"for_ms\":100}");

        assertThat(put.statusCode()).as(put.body()).isEqualTo(200);
        assertThat(running.faults.linkFaults())
                .containsEntry(
                        "eu/eu-1",
                        List.of(new LinkFault(LinkFault.Direction.IN, LinkFault.State.PARTITIONED, 0, 0, 0.5, 0, 100)));
        Map<String, Object> fault = Map.of(
                "direction", "in",
                "state", "partitioned",
                "delay_ms", 0L,
                "jitter_ms", 0L,
                "loss", 0.5,
                "bytes_per_second", 0L,
                "for_ms", 100L);
        assertThat(TestJson.at(put.body(), "faults")).isEqualTo(List.of(fault));
        assertThat(read("/v1/admin/links")).isEqualTo(Map.of("links", Map.of("eu/eu-1", List.of(fault))));

        assertThat(TestJson.at(change("DELETE", path, "").body(), "faults")).isEqualTo(List.of());
        assertThat(running.faults.linkFaults()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[]|body",
                "{|body",
                "{} {}|body",
                "{\"state\":\"closed\"}|state",
                "{\"direction\":1}|direction",
                "{\"delay_ms\":-1}|delay_ms",
                "{\"delay_ms\":1.5}|delay_ms",
                "{\"delay_ms\":1e999999999}|delay_ms",
                "{\"delay_ms\":99999999999999999999}|delay_ms",
                "{\"loss\":1.1}|loss",
                "{\"loss\":\"all\"}|loss",
                "{\"loss\":[1]}|loss",
                "{\"loss\":null}|loss",
                "{\"loss\":0,\"loss\":1}|loss",
                "{\"lost\":1}|lost"
            })
    void invalidLinkFaultNamesTheField(String body, String field) {
        HttpResponse<String> response = change("PUT", "/v1/admin/links/eu", body);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(TestJson.at(response.body(), "field")).isEqualTo(field);
        assertThat(running.faults.linkFaults()).isEmpty();
    }

    @Test
    void faultOnAnUnknownPeerIsNotFound() {
        assertThat(change("PUT", "/v1/admin/links/mars", "{}").statusCode()).isEqualTo(404);
        assertThat(change("DELETE", "/v1/admin/links/mars", "").statusCode()).isEqualTo(404);
    }

    @Test
    void clockOffsetCanBeSetAndCleared() {
        assertThat(change("PUT", "/v1/admin/clock", "{\"offset_ms\":-250}").body())
                .isEqualTo("{\"offset_ms\":-250}");
        assertThat(running.faults.clockOffsetMillis()).isEqualTo(-250);
        assertThat(read("/v1/admin/clock")).isEqualTo(Map.of("offset_ms", -250L));
        assertThat(change("PUT", "/v1/admin/clock", "{}").statusCode()).isEqualTo(400);
        assertThat(change("PUT", "/v1/admin/clock", "{\"offset_ms\":9223372036854775807}")
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void diskFaultCanBeSetAndCleared() {
        assertThat(read("/v1/admin/disk")).isEqualTo(Map.of("fsync_delay_ms", 0L, "fail", false));

        assertThat(change("PUT", "/v1/admin/disk", "{\"fsync_delay_ms\":250}").body())
                .isEqualTo("{\"fsync_delay_ms\":250,\"fail\":false}");
        assertThat(running.faults.diskFault()).isEqualTo(new DiskFault(250, false));

        change("PUT", "/v1/admin/disk", "{\"fail\":true}");
        assertThat(running.faults.diskFault()).isEqualTo(new DiskFault(0, true));
        assertThat(read("/v1/admin/disk")).isEqualTo(Map.of("fsync_delay_ms", 0L, "fail", true));

        assertThat(change("DELETE", "/v1/admin/disk", "").body()).isEqualTo("{\"fsync_delay_ms\":0,\"fail\":false}");
        assertThat(running.faults.diskFault()).isEqualTo(DiskFault.NONE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"fsync_delay_ms\":-1}|fsync_delay_ms",
                "{\"fsync_delay_ms\":5001}|fsync_delay_ms",
                "{\"fsync_delay_ms\":1.5}|fsync_delay_ms",
                "{\"fsync_delay_ms\":\"1s\"}|fsync_delay_ms",
                "{\"fail\":\"yes\"}|fail",
                "{\"fail\":1}|fail",
                "{\"full\":true}|full",
                "[]|body"
            })
    void invalidDiskFaultNamesTheField(String body, String field) {
        HttpResponse<String> response = change("PUT", "/v1/admin/disk", body);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(TestJson.at(response.body(), "field")).isEqualTo(field);
        assertThat(running.faults.diskFault()).isEqualTo(DiskFault.NONE);
    }

    @Test
    void faultRoutesAreNotFoundWithoutChaosMode() {
        try (RunningNode withoutChaos = new RunningNode(TestSettings.usual(), false)) {
            HttpResponse<String> response =
                    withoutChaos.call("PUT", withoutChaos.adminUri("/v1/admin/links/eu"), "{}", "Content-Type", JSON);
            assertThat(response.statusCode()).isEqualTo(404);
            assertThat(TestJson.at(response.body(), "detail"))
                    .isEqualTo("this node runs without chaos; start it with --chaos true");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, 200",
        "LOCALHOST:7080, 200",
        "127.0.0.1, 200",
        "127.1.2.3:1, 200",
        "[::1]:7080, 200",
        "evil.example, 403",
        "localhost.evil.example, 403",
        "127.0.0.1.evil.example, 403",
        "127.0.0.1@evil.example, 403",
        "10.0.0.1, 403",
        "'', 403"
    })
    void onlyLoopbackHostsAreServed(String host, int status) {
        try (RawClient client = running.rawAdmin()) {
            client.send("GET /v1/admin/status HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
            assertThat(client.response().status()).isEqualTo(status);
        }
    }

    /** Load balancers send their own host name, or use HTTP/1.0 without one. */
    @ParameterizedTest
    @CsvSource({"/healthz, 200", "/readyz, 200", "/v1/admin/status, 403", "/metrics, 403"})
    void healthIsServedForAnyHost(String path, int status) {
        for (String head : List.of(" HTTP/1.1\r\nHost: us-1.likewise.internal:7080\r\n\r\n", " HTTP/1.0\r\n\r\n")) {
            try (RawClient client = running.rawAdmin()) {
                client.send("GET " + path + head);
                assertThat(client.response().status()).isEqualTo(status);
            }
        }
    }

    @Test
    void absoluteUrlInTheRequestLineDeterminesTheHost() {
        try (RawClient client = running.rawAdmin()) {
            client.request("GET", "http://evil.example/v1/admin/status");
            assertThat(client.response().status()).isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:7080, 200",
        "http://127.0.0.1, 200",
        "https://evil.example, 403",
        "http://localhost.evil.example, 403",
        "null, 403",
        "'', 403"
    })
    void foreignOriginIsRejected(String origin, int status) {
        try (RawClient client = running.rawAdmin()) {
            client.request("GET", "/v1/admin/status", "Origin: " + origin);
            assertThat(client.response().status()).isEqualTo(status);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "application/x-www-form-urlencoded", "application/jsonp", ""})
    void formSubmissionIsRejected(String type) {
        try (RawClient client = running.rawAdmin()) {
            client.request("PUT", "/v1/admin/clock", "Content-Type: " + type, "Content-Length: 15")
                    .send("{\"offset_ms\":1}");
            assertThat(client.response().status()).isEqualTo(415);
            assertThat(running.faults.clockOffsetMillis()).isZero();
        }
    }

    /** Clients that are generated from {@code openapi.yaml} send no content type if a request has no body. */
    @ParameterizedTest
    @ValueSource(strings = {"/v1/admin/disk", "/v1/admin/links/eu"})
    void deleteNeedsNoContentType(String target) {
        try (RawClient client = running.rawAdmin()) {
            client.request("DELETE", target);
            assertThat(client.response().status()).isEqualTo(200);
        }
    }
}
