package dev.likewise.node.feature.likes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.feature.sample.SampleRoutesTest;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class CachingTest {
    private static final String LIKES = "/v1/posts/p/likes";

    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/posts/p/likes", "/v1/likes?posts=p", "/v1/likes?posts=p&user=u"})
    void countsReportTheirFreshness(String path) {
        running.setFreshness(
                new Freshness(Instant.parse("2026-01-01T00:00:00Z"), new TreeSet<>(List.of("ap", "eu")), Map.of()));

        String body = running.get(path).body();

        assertThat(TestJson.at(body, "as_of")).isEqualTo("2026-01-01T00:00:00.000Z");
        assertThat(TestJson.at(body, "behind")).isEqualTo(List.of("ap", "eu"));

        running.setFreshness(new Freshness(Instant.EPOCH, new TreeSet<>(), Map.of()));

        assertThat(running.get(path).body()).contains("\"as_of\":null,");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/posts/p/likes", "/v1/likes?posts=p"})
    void likesThatArriveDuringAReadDoNotMakeItsCountLookNewer(String path) {
        running.node.afterMemoryRead.set(() -> {
            running.node.setEntry("p", new CounterEntry(7, 0));
            running.node.freshness = new Freshness(Instant.parse("2026-02-01T00:00:00Z"), new TreeSet<>(), Map.of());
        });

        assertThat(running.get(path).body()).contains("\"count\":0,", "\"as_of\":\"2026-01-31T09:30:00.120Z\"");
    }

    @Test
    void countIsCacheableWhileAMemberHasNeverReported() {
        running.setFreshness(new Freshness(Instant.EPOCH, new TreeSet<>(List.of("eu")), Map.of()));

        assertThat(header(running.get(LIKES), "Cache-Control")).startsWith("public");
    }

    @Test
    void publicCountIsCacheableForOneSecond() {
        HttpResponse<String> response = running.get(LIKES);

        assertThat(header(response, "Cache-Control"))
                .isEqualTo("public, max-age=1, s-maxage=1, stale-while-revalidate=2, stale-if-error=60");
        assertThat(header(response, "Vary")).isEqualTo("Authorization, X-User-Id, Likewise-Session, Accept-Encoding");
        assertThat(header(response, "ETag")).matches("W/\"[0-9a-f]{16}\"");
    }

    @Test
    void countForAUserIsPrivate() {
        HttpResponse<String> response = running.get(LIKES, "X-User-Id", "u");

        assertThat(header(response, "Cache-Control")).isEqualTo("private, no-store");
        assertThat(header(response, "Vary")).isEqualTo("Authorization, X-User-Id, Likewise-Session, Accept-Encoding");
        assertThat(header(response, "ETag")).isEmpty();
    }

    @Test
    void unchangedCountIsNotSentAgain() {
        String tag = header(running.get(LIKES), "ETag");
        HttpResponse<String> same = running.get(LIKES, "If-None-Match", "\"x\", " + tag);
        running.like("p", "u");
        HttpResponse<String> other = running.get(LIKES, "If-None-Match", tag);

        assertThat(same.statusCode()).isEqualTo(304);
        assertThat(same.body()).isEmpty();
        assertThat(header(same, "ETag")).isEqualTo(tag);
        assertThat(header(same, "Cache-Control")).startsWith("public");
        assertThat(other.statusCode()).isEqualTo(200);
        assertThat(header(other, "ETag")).isNotEqualTo(tag);
    }

    @Test
    void convergedRegionsReturnTheSameEtagAtAnyTime() {
        running.like("p", "u");
        String tag = header(running.get(LIKES), "ETag");
        running.setFreshness(new Freshness(Instant.EPOCH, new TreeSet<>(), Map.of()));
        String later = header(running.get(LIKES), "ETag");
        running.setFreshness(new Freshness(Instant.EPOCH, new TreeSet<>(List.of("eu")), Map.of()));
        String behind = header(running.get(LIKES), "ETag");

        assertThat(later).isEqualTo(tag);
        assertThat(behind).isNotEqualTo(tag);
    }

    @Test
    void headReturnsTheSameHeadersAsGet() {
        try (RawClient client = running.raw()) {
            RawClient.ReceivedResponse whole = client.request("GET", LIKES).response();
            RawClient.ReceivedResponse head = client.request("HEAD", LIKES).headResponse();
            RawClient.ReceivedResponse next = client.request("GET", "/v1/ping").response();

            assertThat(head.status()).isEqualTo(200);
            assertThat(head.header("content-length"))
                    .isEqualTo(String.valueOf(whole.body().length()));
            assertThat(head.header("etag")).isEqualTo(whole.header("etag"));
            assertThat(next.status()).isEqualTo(204);
            assertThat(next.header("content-length")).isNull();
        }
    }

    @Test
    void countResponseHasAllDocumentedFields() {
        running.node.setEntry("p", new CounterEntry(12_345, 1));
        List.of("u9", "u4", "u5", "u1").forEach(user -> running.like("p", user));

        assertThat(running.get(LIKES).body())
                .isEqualTo("{\"post\":\"p\",\"count\":12348,\"display\":\"12.3K\",\"approx\":true,"
                        + "\"as_of\":\"2026-01-31T09:30:00.120Z\",\"behind\":[]}");
    }

    @Test
    void sampleUpdatesTogetherWithItsCount() {
        for (int i = 5; i > 0; i--) {
            running.like("p", "u" + i);
            assertThat(running.get(LIKES + "?with=sample").body()).contains("\"sample\":[{\"user\":\"u" + i + "\"");
        }
        running.unlike("p", "u1");
        assertThat(SampleRoutesTest.users(running.get(LIKES + "?with=sample"), "sample"))
                .isEqualTo(List.of("u2", "u3", "u4"));
    }

    @Test
    void negativeSumAppearsOnlyInTheRawField() {
        running.node.setEntry("p", new CounterEntry(0, 1));

        assertThat(TestJson.at(running.get(LIKES).body(), "count")).isEqualTo(0L);
        assertThat(TestJson.object(running.get("/v1/posts/p/vector").body()))
                .containsEntry("count", 0L)
                .containsEntry("raw", -1L);
    }

    @Test
    void vectorShowsTheEntryOfEachReplica() {
        running.like("p", "u");
        running.node.setEntry("p", new CounterEntry(3, 1));

        Map<String, Object> vector =
                TestJson.object(running.get("/v1/posts/p/vector").body());
        assertThat(vector).containsEntry("post", "p").containsEntry("count", 3L).containsEntry("raw", 3L);
        assertThat(vector.get("regions"))
                .isEqualTo(Map.of(
                        "eu",
                        Map.of(
                                "likes",
                                3L,
                                "unlikes",
                                1L,
                                "net",
                                2L,
                                "replicas",
                                Map.of("eu/eu-1/0bb", Map.of("likes", 3L, "unlikes", 1L, "retired", false))),
                        "us",
                        Map.of(
                                "likes",
                                1L,
                                "unlikes",
                                0L,
                                "net",
                                1L,
                                "replicas",
                                Map.of("us/us-1/0aa", Map.of("likes", 1L, "unlikes", 0L, "retired", false)))));
        assertThat((Map<?, ?>) vector.get("applied")).hasSize(1);
        assertThat(vector).containsEntry("staleness_ms", Map.of("eu", 40L));
    }

    @Test
    void regionsAreListedWithTheirUrls() {
        HttpResponse<String> response = running.get("/v1/regions");

        assertThat(header(response, "Cache-Control")).contains("max-age=30");
        assertThat(response.body())
                .isEqualTo(
                        "{\"self\":\"us\",\"regions\":["
                                + "{\"region\":\"eu\",\"http\":[\"http://127.0.0.1:8081\"],\"state\":\"up\","
                                + "\"never_seen\":[\"eu/eu-1/0bb\"]},"
                                + "{\"region\":\"us\",\"http\":[\"http://127.0.0.1:8080\"],\"state\":\"up\",\"never_seen\":[]}]}");
    }

    @Test
    void tapResponseHasAllDocumentedFields() {
        assertThat(running.like("p", "u").body())
                .matches("\\{\"post\":\"p\",\"user\":\"u\",\"liked\":true,\"changed\":true,\"count\":1,"
                        + "\"display\":\"1\",\"approx\":false,\"version\":\"[0-9a-f]{16}@us/us-1/0aa\","
                        + "\"durability\":\"node\"}");
    }
}
