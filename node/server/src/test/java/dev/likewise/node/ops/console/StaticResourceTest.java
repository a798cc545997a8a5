package dev.likewise.node.ops.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the public port serves files from the jar. */
public class StaticResourceTest {
    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void apiReferenceMayOnlyContactItsOwnOrigin() {
        assertThat(header(running.get("/docs"), "Content-Security-Policy"))
                .contains("default-src 'none'", "script-src 'self';", "style-src 'self';", "connect-src 'self';");
    }

    @Test
    void largeLibraryIsCompressedEvenIfTheClientDoesNotAskForIt() {
        HttpResponse<String> response = running.get("/docs/swagger-ui-bundle.js");

        assertThat(header(response, "Content-Encoding")).isEqualTo("gzip");
        assertThat(Integer.parseInt(header(response, "Content-Length"))).isLessThan(512 << 10);
    }

    @ParameterizedTest
    @CsvSource({
        "/docs,text/html; charset=utf-8",
        "/docs/swagger-ui-bundle.js,text/javascript; charset=utf-8",
        "/openapi.yaml,application/yaml",
        "/likewise.js,text/javascript; charset=utf-8",
        "/live.schema.json,application/schema+json"
    })
    void fileHasItsMediaTypeAndAStrongEtag(String path, String type) {
        HttpResponse<String> response = running.get(path);

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(header(response, "Content-Type")).isEqualTo(type);
        assertThat(header(response, "Cache-Control")).isEqualTo("public, max-age=300");
        assertThat(header(response, "ETag")).matches("\"[0-9a-f]{32}\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/openapi.yaml", "/likewise.js", "/live.schema.json"})
    void cachedFileIsNotSentAgain(String path) {
        String tag = header(running.get(path), "ETag");
        HttpResponse<String> again = running.get(path, "If-None-Match", tag);
        HttpResponse<String> weakly = running.get(path, "If-None-Match", "W/" + tag);
        HttpResponse<String> other = running.get(path, "If-None-Match", "\"0123456789abcdef0123456789abcdef\"");

        assertThat(again.statusCode()).isEqualTo(304);
        assertThat(again.body()).isEmpty();
        assertThat(header(again, "ETag")).isEqualTo(tag);
        assertThat(weakly.statusCode()).isEqualTo(304);
        assertThat(other.statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/openapi.yaml", "/likewise.js", "/live.schema.json"})
    void headReturnsTheSameHeadersAsGet(String path) {
        try (RawClient client = running.raw()) {
            RawClient.ReceivedResponse whole = client.request("GET", path).response();
            RawClient.ReceivedResponse head = client.request("HEAD", path).headResponse();

            assertThat(head.status()).isEqualTo(200);
            assertThat(head.header("content-length")).isEqualTo(whole.header("content-length"));
            assertThat(head.header("etag")).isEqualTo(whole.header("etag"));
        }
    }
}
