package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.Limits;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawSocket;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

public class CorsTest {
    private static final String APP = "https://app.example";

    private static RunningNode allowing(String... origins) {
        return new RunningNode(TestSettings.with(Limits.DEFAULT, TestSettings.TIMEOUTS, List.of(origins)));
    }

    @Test
    void originsAreDeniedUnlessConfigured() {
        try (RunningNode running = allowing();
                RawClient client = running.raw()) {
            RawClient.ReceivedResponse response =
                    client.request("GET", "/v1/regions", "Origin: " + APP).response();

            assertThat(response.status()).isEqualTo(403);
            assertThat(response.headers()).doesNotContainKeys("access-control-allow-origin", "vary");
        }
    }

    @Test
    void allowedOriginCanReadResponsesAndProblems() {
        try (RunningNode running = allowing(APP);
                RawClient client = running.raw()) {
            for (String target : List.of("/v1/regions", "/nothing")) {
                RawClient.ReceivedResponse response =
                        client.request("GET", target, "Origin: " + APP).response();
                assertThat(response.header("access-control-allow-origin")).isEqualTo(APP);
                assertThat(response.header("access-control-expose-headers"))
                        .contains("Date", "Likewise-Session", "ETag", "Retry-After");
                assertThat(response.header("vary")).isEqualTo("Origin");
            }
            RawClient.ReceivedResponse foreign = client.request("GET", "/v1/regions", "Origin: https://evil.example")
                    .response();
            assertThat(foreign.header("access-control-allow-origin")).isNull();
            assertThat(foreign.header("vary")).isEqualTo("Origin");
        }
    }

    @Test
    void everyDocumentedHeaderCanBeSentOrRead() {
        try (RunningNode running = allowing(APP);
                RawClient client = running.raw()) {
            String readable = client.request("GET", "/v1/regions", "Origin: " + APP)
                    .response()
                    .header("access-control-expose-headers");
            String sendable = client.request(
                            "OPTIONS",
                            "/v1/regions",
                            "Origin: " + APP,
                            "Access-Control-Request-Method: GET",
                            "Access-Control-Request-Headers: Likewise-Session, Likewise-Tap-Age, Likewise-Tap-Before, Likewise-Tap-Time")
                    .response()
                    .header("access-control-allow-headers");

            assertThat(Pattern.compile("Likewise-[A-Z][A-Za-z-]*")
                            .matcher(running.get("/openapi.yaml").body())
                            .results()
                            .map(MatchResult::group))
                    .isNotEmpty()
                    .isSubsetOf((readable + ", " + sendable).split(", "));
        }
    }

    @Test
    void allowedOriginPassesPreflightWithTheHeadersOfMonitoringLibraries() {
        String names = "authorization,b3,baggage,likewise-session,likewise-tap-time,newrelic,request-id,sentry-trace,"
                + "uber-trace-id,x-amzn-trace-id,x-datadog-trace-id,x-user-id";
        try (RunningNode running = allowing(APP);
                RawClient client = running.raw()) {
            RawClient.ReceivedResponse preflight = client.request(
                            "OPTIONS",
                            "/v1/posts/p/likes",
                            "Origin: " + APP,
                            "Access-Control-Request-Method: POST",
                            "Access-Control-Request-Headers: " + names)
                    .response();

            assertThat(preflight.status()).isEqualTo(204);
            assertThat(preflight.header("access-control-allow-origin")).isEqualTo(APP);
            assertThat(preflight.header("access-control-allow-methods")).contains("POST", "DELETE");
            assertThat(preflight.header("access-control-allow-headers")).isEqualTo(names);
            assertThat(client.request(
                                    "OPTIONS",
                                    "/v1/ping",
                                    "Origin: https://other.example",
                                    "Access-Control-Request-Method: GET",
                                    "Access-Control-Request-Headers: " + names)
                            .response()
                            .headers())
                    .doesNotContainKeys("access-control-allow-headers", "access-control-allow-origin");
            assertThat(client.request(
                                    "OPTIONS",
                                    "/v1/ping",
                                    "Origin: " + APP,
                                    "Access-Control-Request-Method: GET",
                                    "Access-Control-Request-Headers: a\tb")
                            .response()
                            .status())
                    .isEqualTo(204);
        }
    }

    @Test
    void wildcardAllowsEveryOrigin() {
        try (RunningNode running = allowing("*");
                RawClient client = running.raw()) {
            RawClient.ReceivedResponse response =
                    client.request("GET", "/v1/ping", "Origin: " + APP).response();

            assertThat(response.header("access-control-allow-origin")).isEqualTo("*");
            assertThat(response.headers()).doesNotContainKey("vary");

            // A cache may serve a page the response that it stored for a request without Origin.
            RawClient.ReceivedResponse toNobody =
                    client.request("GET", "/v1/ping").response();
            assertThat(toNobody.header("access-control-allow-origin")).isEqualTo("*");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:3000,true",
        "http://127.0.0.1:5173,true",
        "http://[::1],true",
        "https://localhost,true",
        "capacitor://localhost,true",
        "http://localhost.evil.example,false",
        "http://evil.example:3000,false",
        "http://127.0.0.1.evil.example,false",
        "\u00e9://localhost,false",
        "null,false"
    })
    void localOriginsCanBeAllowedAsAGroup(String origin, boolean allowed) {
        try (RunningNode running = allowing("localhost");
                RawClient client = running.raw()) {
            RawClient.ReceivedResponse response =
                    client.request("GET", "/v1/regions", "Origin: " + origin).response();

            assertThat(response.header("access-control-allow-origin")).isEqualTo(allowed ? origin : null);
            assertThat(response.header("vary")).isEqualTo("Origin");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"capacitor://localhost", "app://.", "safari-web-extension://3F2504E0-4F89"})
    void appOriginCanCreateAVisitorAndOpenASocket(String origin) {
        NodeConfig config = NodeConfig.of("c", "us", "us-1", Path.of("unused"))
                .with(Map.of(
                        "http",
                        "127.0.0.1:0",
                        "admin",
                        "127.0.0.1:0",
                        "auth",
                        "visitor",
                        "visitor-key-file",
                        TestNodes.VISITOR_KEY.toString(),
                        "cors-origins",
                        origin));
        try (RunningNode running = new RunningNode(config.api())) {
            RawClient.ReceivedResponse visitor = from(origin, running, "POST", "/v1/visitors");
            assertThat(visitor.status()).isEqualTo(201);
            assertThat(visitor.header("access-control-allow-origin")).isEqualTo(origin);
            assertThat(from(origin, running, "GET", "/v1/live", RawSocket.handshake())
                            .status())
                    .isEqualTo(101);

            String otherScheme = "x" + origin;
            assertThat(from(otherScheme, running, "POST", "/v1/visitors").status())
                    .isEqualTo(403);
            assertThat(from(otherScheme, running, "GET", "/v1/live", RawSocket.handshake())
                            .status())
                    .isEqualTo(403);
        }
    }

    private static RawClient.ReceivedResponse from(
            String origin, RunningNode running, String method, String target, String... headers) {
        String[] all = Stream.concat(Stream.of(headers), Stream.of("Origin: " + origin, "Sec-Fetch-Site: cross-site"))
                .toArray(String[]::new);
        try (RawClient client = running.raw()) {
            return client.request(method, target, all).response();
        }
    }
}
