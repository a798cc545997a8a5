package dev.likewise.node.ops.console;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how the console is served. Its behavior is covered by browser tests. */
class ConsoleTest {
    private static final Path FILES =
            ROOT.resolve("node/server/src/main/resources/dev/likewise/node/ops/console/console");
    /** The transfer size for a browser with an empty cache, of which uPlot takes 22,000 bytes. */
    private static final int BYTES_MAX = 105_000;

    /** Only the runbook page loads it, which {@link RunbookPageTest} checks. */
    private static final String RUNBOOK_LIBRARY = "/console/marked.esm.js";

    private static final LocalServers NOBODY = new LocalServers() {
        @Override
        public Map<String, List<String>> regions() {
            return Map.of();
        }

        @Override
        public Optional<FeatureHost> servers(String node) {
            return Optional.empty();
        }
    };

    private final RunningNode running = new RunningNode(NOBODY);

    @AfterEach
    void stop() {
        running.close();
    }

    private HttpResponse<String> admin(String path, String... headers) {
        return running.call("GET", running.adminUri(path), "", headers);
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static Stream<String> paths() {
        Stream<String> files = Stream.concat(Console.FILES.stream(), Console.LIBRARY_FILES.keySet().stream());
        return Stream.concat(Stream.of("/"), files.map(file -> "/console/" + file));
    }

    @Test
    void runbooksMatchTheDocumentation() throws IOException {
        Path guides = ROOT.resolve("docs/how-to/operate");
        try (Stream<Path> files = Files.list(guides.resolve("runbooks"))) {
            assertThat(files).isNotEmpty().allSatisfy(file -> {
                String path = "/console/operate/" + guides.relativize(file);
                assertThat(admin(path).body()).isEqualTo(Files.readString(file));
                assertThat(admin(path.replace(".md", "")).body()).contains("data-mode=\"runbooks\"");
            });
        }
        assertThat(admin("/console/runbooks").body()).contains("data-mode=\"runbooks\"");
    }

    @Test
    void pageIdentifiesItsPort() {
        assertThat(running.get("/").body()).contains("data-mode=\"development\"");
        assertThat(admin("/").body()).contains("data-mode=\"operator\"");
    }

    @Test
    void publicPortServesTheConsoleOnlyInDevelopment() {
        try (RunningNode alone = new RunningNode()) {
            assertThat(paths().map(path -> alone.get(path).statusCode())).containsOnly(404);
            assertThat(alone.call("GET", alone.adminUri("/"), "").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void eachFileHasAStrictPolicyAndAnEtag() {
        assertThat(paths()).allSatisfy(path -> {
            HttpResponse<String> response = running.get(path);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(header(response, "Content-Security-Policy"))
                    .startsWith("default-src 'none';")
                    .contains(
                            "script-src 'self';", "style-src 'self';", "connect-src 'self';", "frame-ancestors 'none'")
                    .doesNotContain("unsafe");
            assertThat(header(response, "X-Content-Type-Options")).isEqualTo("nosniff");
            assertThat(header(response, "Cache-Control")).isEqualTo("no-cache");
            String tag = header(response, "ETag");
            assertThat(tag).matches("\"[0-9a-f]{32}\"");
            assertThat(running.get(path, "If-None-Match", tag).statusCode()).isEqualTo(304);
            assertThat(running.get(path, "If-None-Match", "\"0\"").statusCode()).isEqualTo(200);
        });
    }

    @Test
    void headIsServedToo() {
        HttpResponse<String> head = running.call("HEAD", running.uri("/console/main.js"), "");

        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(header(head, "Content-Type")).isEqualTo("text/javascript; charset=utf-8");
        assertThat(head.body()).isEmpty();
    }

    @Test
    void gzipVariantHasItsOwnEtag() {
        HttpResponse<String> plain = running.get("/console/console.css");
        HttpResponse<String> packed = running.get("/console/console.css", "Accept-Encoding", "br, gzip;q=0.8");

        assertThat(header(packed, "Content-Encoding")).isEqualTo("gzip");
        assertThat(header(packed, "Vary")).isEqualTo("Accept-Encoding");
        assertThat(header(packed, "ETag")).isNotEqualTo(header(plain, "ETag"));
        assertThat(header(running.get("/console/console.css", "Accept-Encoding", "gzip;q=0"), "Content-Encoding"))
                .isEmpty();
    }

    @Test
    void totalTransferSizeIsWithinTheLimit() {
        long bytes = paths().filter(path -> !path.equals(RUNBOOK_LIBRARY))
                .mapToLong(
                        path -> Long.parseLong(header(running.get(path, "Accept-Encoding", "gzip"), "Content-Length")))
                .sum();

        assertThat(bytes).isLessThan(BYTES_MAX);
    }

    @Test
    void everyFileIsServedAndEveryImportResolves() throws IOException {
        try (Stream<Path> files = Files.list(FILES)) {
            assertThat(files.map(file -> file.getFileName().toString()).filter(name -> !name.equals("index.html")))
                    .containsExactlyInAnyOrderElementsOf(Console.FILES);
        }
        for (String file : Console.FILES) {
            String text = Files.readString(FILES.resolve(file));
            assertThat(Pattern.compile("(?:from|import\\() ?\"\\./([^\"]+)\"")
                            .matcher(text)
                            .results())
                    .allSatisfy(match -> assertThat(paths()).contains("/console/" + match.group(1)));
        }
    }

    @Test
    void nothingIsInlineOrFromAnotherHost() throws IOException {
        assertThat(Files.readString(FILES.resolve("index.html")))
                .doesNotContainPattern("style=|\\son[a-z]+=|<script>|<style");
        for (String file : Console.FILES) {
            assertThat(Files.readString(FILES.resolve(file)).replace("http://www.w3.org/2000/svg", ""))
                    .as(file)
                    .doesNotContainPattern("https?://|innerHTML|eval\\(");
        }
    }

    @Test
    void pageNeedsNoTokenEvenIfItsDataDoes() {
        try (RunningNode guarded = TestNodes.withAdminToken()) {
            assertThat(guarded.call("GET", guarded.adminUri("/"), "").statusCode())
                    .isEqualTo(200);
            assertThat(guarded.call("GET", guarded.adminUri("/console/main.js"), "")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(guarded.call("GET", guarded.adminUri("/v1/admin/status"), "")
                            .statusCode())
                    .isEqualTo(401);
        }
    }
}
