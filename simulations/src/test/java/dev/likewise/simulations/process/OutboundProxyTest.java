package dev.likewise.simulations.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose environment names a forward proxy. None of the host names resolves, so only the proxy reaches them. */
@Slow
class OutboundProxyTest {
    private static final String CREDENTIALS = "Basic YW5uOnMzY3JldA==";

    @TempDir
    Path home;

    private static String proxyUrl(int port) {
        return "http://ann:s3cret@127.0.0.1:" + port;
    }

    @Test
    void keysVerdictsAndTracesPassThroughTheProxy() throws Exception {
        ECKey key = new ECKeyGenerator(Curve.P_256).generate();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            try (exchange) {
                String host = exchange.getRequestURI().getHost();
                if (CREDENTIALS.equals(exchange.getRequestHeaders().getFirst("Proxy-Authorization"))) {
                    seen.add(host + " " + exchange.getRequestHeaders().getFirst("Authorization"));
                }
                String body = host.startsWith("id.") ? new JWKSet(key).toString() : "{\"verdict\":\"pass\"}";
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        });
        proxy.start();
        try (NodeProcess node = new NodeProcess(home, "us")
                .wrappedIn(
                        "env",
                        "http_proxy=" + proxyUrl(proxy.getAddress().getPort()),
                        "no_proxy=other.invalid",
                        "OTEL_EXPORTER_OTLP_ENDPOINT=http://collector.invalid:4318",
                        "OTEL_BSP_SCHEDULE_DELAY=100")
                .with(LenientSettings.forNode())
                .with("--jwt-issuer=shop", "--jwt-audience=likes", "--jwt-jwks-url=http://id.auth.svc/keys")
                .with("--filter-url=http://filter.invalid/check", "--filter-taps=reject")
                .with("--filter-token-file=" + Files.writeString(home.resolve("token"), "of-the-filter"))) {
            node.start(List.of());
            node.awaitReady();
            JWSObject token = new JWSObject(
                    new JWSHeader(JWSAlgorithm.ES256),
                    new Payload(Map.of("iss", "shop", "aud", "likes", "sub", "ann", "exp", 99_999_999_999L)));
            token.sign(new ECDSASigner(key));
            HttpRequest like = HttpRequest.newBuilder(URI.create(node.url() + "/v1/posts/p/likes"))
                    .header("Authorization", "Bearer " + token.serialize())
                    .POST(BodyPublishers.noBody())
                    .build();

            // The first call to the filter may time out on a busy machine.
            await().untilAsserted(() -> {
                HttpResponse<String> response = HttpClient.newHttpClient().send(like, BodyHandlers.ofString());
                assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
            });
            await().untilAsserted(() -> assertThat(seen)
                    .containsExactlyInAnyOrder(
                            "id.auth.svc null", "filter.invalid Bearer of-the-filter", "collector.invalid null"));
        } finally {
            proxy.stop(0);
        }
    }

    /** The exporter of traces is the first to use Java's HTTP client, which then reads its settings for tunnels. */
    @Test
    void tunnelToTheProviderHasTheProxysCredentials() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ChildProcess gateway = ChildProcess.run(
                        home.resolve("gateway.log"),
                        List.of(
                                "env",
                                "https_proxy=" + proxyUrl(proxy.getLocalPort()),
                                "no_proxy=",
                                "OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:1"),
                        List.of(
                                "gateway",
                                "--http=127.0.0.1:0",
                                "--admin=127.0.0.1:0",
                                "--region=us",
                                "--cell-url=a=http://127.0.0.1:1",
                                "--jwt-issuer=https://id.invalid",
                                "--jwt-audience=likes"))) {
            proxy.setSoTimeout(60_000);
            try (Socket socket = proxy.accept()) {
                List<String> head = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .toList();
                socket.getOutputStream().write("HTTP/1.1 403 No\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));

                assertThat(head).contains("CONNECT id.invalid:443 HTTP/1.1", "Proxy-Authorization: " + CREDENTIALS);
            }

            await().untilAsserted(() -> assertThat(gateway.output())
                    .contains("through the proxy 127.0.0.1:" + proxy.getLocalPort(), "status 403")
                    .doesNotContain("s3cret"));
        }
    }
}
