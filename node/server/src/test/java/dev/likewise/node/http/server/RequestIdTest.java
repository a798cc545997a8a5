package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestSettings;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The header {@code X-Request-Id}. */
public class RequestIdTest {
    private static final String HEADER = "X-Request-Id";
    private static final String GENERATED = "[0-9a-f]{16}";
    private static final String LIKES = "/v1/posts/p/likes";
    private static final String ORIGIN = "https://shop.example";

    private final RunningNode running =
            new RunningNode(TestSettings.with(TestSettings.LIMITS, TestSettings.TIMEOUTS, List.of(ORIGIN)));

    @AfterEach
    void stop() {
        running.close();
    }

    private static String idOf(HttpResponse<String> response) {
        assertThat(response.headers().allValues(HEADER)).hasSize(1);
        return response.headers().allValues(HEADER).get(0);
    }

    @Test
    void idsOfProxiesAreKeptAndAnythingElseIsReplaced() {
        for (String id : List.of(
                "9b2f6c1e-4a57-4d0b-8f3e-2c1d7a6b5e40",
                "7F000001:8296_7F00001E:1F90_4F7B0A69_0003:790A",
                "K1l-Hv_3mQ+/a.Zg==",
                "x".repeat(64))) {
            assertThat(idOf(running.like("p", "ann", HEADER, id))).isEqualTo(id);
        }
        for (String id : List.of("", "a b", "a\tb", "a\"b", "a,b", "<b>", "%0a", "x".repeat(65))) {
            assertThat(idOf(running.like("p", "ann", HEADER, id))).matches(GENERATED);
        }
        assertThat(idOf(running.like("p", "ann"))).matches(GENERATED).isNotEqualTo(idOf(running.like("p", "ann")));
    }

    @Test
    void problemsRepeatTheId() {
        for (HttpResponse<String> response : List.of(
                running.get("/nowhere"),
                running.get("/v1/posts/p/comments?limit=0", HEADER, "mine"),
                running.send("POST", "/v1/posts/p/comments", "ann", "{}"),
                running.unlike("p", "ann", "Prefer", "handling=strict"),
                running.call("GET", running.adminUri("/nowhere"), ""))) {
            assertThat(response.body()).endsWith(",\"request_id\":\"" + idOf(response) + "\"}");
        }
    }

    @Test
    void malformedRequestsAndHttp2HaveIdsToo() {
        try (RawClient client = running.raw()) {
            assertThat(client.send("nonsense\r\n\r\n").response().header(HEADER))
                    .matches(GENERATED);
        }
        try (Http2Client client = running.http2()) {
            int stream = client.request("GET", "/nowhere", "x-request-id", "mine");
            assertThat(client.response(stream).header(HEADER)).isEqualTo("mine");
        }
    }

    @Test
    void callersIdNeverEntersASharedCacheOrAnEntityTag() {
        running.like("p", "ann");
        HttpResponse<String> plain = running.get(LIKES);
        HttpResponse<String> chosen = running.get(LIKES, HEADER, "mine");
        String tag = plain.headers().firstValue("ETag").orElseThrow();
        HttpResponse<String> unchanged = running.get(LIKES, HEADER, "mine", "If-None-Match", tag);

        assertThat(idOf(plain)).matches(GENERATED);
        assertThat(chosen.headers().firstValue("Cache-Control").orElseThrow()).startsWith("public");
        assertThat(chosen.headers().allValues(HEADER)).isEmpty();
        assertThat(unchanged.statusCode()).isEqualTo(304);
        assertThat(unchanged.headers().allValues(HEADER)).isEmpty();
        assertThat(idOf(running.get(LIKES, HEADER, "mine", "X-User-Id", "ann"))).isEqualTo("mine");
    }

    @Test
    void pagesOfOtherOriginsCanSendAndReadIt() {
        HttpResponse<String> preflight = running.call(
                "OPTIONS",
                running.uri(LIKES),
                "",
                "Origin",
                ORIGIN,
                "Access-Control-Request-Method",
                "POST",
                "Access-Control-Request-Headers",
                HEADER);

        assertThat(preflight
                        .headers()
                        .firstValue("Access-Control-Allow-Headers")
                        .orElseThrow())
                .contains(HEADER);
        assertThat(running.get(LIKES, "Origin", ORIGIN)
                        .headers()
                        .firstValue("Access-Control-Expose-Headers")
                        .orElseThrow())
                .contains(HEADER);
    }
}
