package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the commands of the HTTP reference pages in order against two regions, and compares their output with the page.
 * With {@code -Dregenerate=true}, writes the actual output into the page.
 */
@Slow
class HttpExamplesTest {
    private static final Path REFERENCE = Repository.ROOT.resolve("docs/reference");

    /** Patterns for values that differ on every run, and the placeholders that replace them in a comparison. */
    private static final Map<String, String> MASKS = masks();

    @TempDir
    Path dir;

    private static Map<String, String> masks() {
        Map<String, String> masks = new LinkedHashMap<>();
        masks.put("[0-9a-f]{16}@us/us-1/[0-9a-z]+", "VERSION");
        masks.put("(us|eu)/\\1-1/[0-9a-z]+", "$1/$1-1/INCARNATION");
        masks.put("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z", "TIME");
        masks.put("\"cluster_id\":\"[0-9a-f]{16}\"", "\"cluster_id\":\"ID\"");
        masks.put("Likewise-Session: \\S+", "Likewise-Session: TOKEN");
        masks.put("(X-Request-Id: |\"request_id\":\")[0-9a-f]{16}", "$1ID");
        masks.put("Content-Length: \\d+", "Content-Length: N");
        masks.put("Date: [^\\r\\n]+", "Date: DATE");
        masks.put("\"next_cursor\":\"[A-Za-z0-9_-]+\"", "\"next_cursor\":\"CURSOR\"");
        masks.put("\"cursor\":\"[A-Za-z0-9_-]+\"", "\"cursor\":\"CURSOR\"");
        masks.put("(Likewise-Cursor|id): [A-Za-z0-9_-]+", "$1: CURSOR");
        masks.put("INCARNATION\":\"\\d+\"", "INCARNATION\":\"N\"");
        masks.put("\"counter\":\\d+", "\"counter\":N");
        masks.put("\"eu\":\\d+", "\"eu\":N");
        masks.put("\\s+", " ");
        return masks;
    }

    private static String masked(String output) {
        String masked = output;
        for (Map.Entry<String, String> mask : MASKS.entrySet()) {
            masked = masked.replaceAll(mask.getKey(), mask.getValue());
        }
        return masked.strip();
    }

    @ParameterizedTest
    @CsvSource({"http-api.md,9", "http-conventions.md,10", "live-counts.md,1"})
    void documentedOutputMatchesActualOutput(String name, int commandsMin) throws Exception {
        Path page = REFERENCE.resolve(name);
        Prerequisites.program("curl", "curl");
        Prerequisites.program("h2load", "nghttp2-client");
        Prerequisites.program("wrk", "wrk");
        Transcript transcript = new Transcript(Files.readAllLines(page));
        List<String> outputs = new ArrayList<>();
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrapServingAll("us");
            Node eu = cluster.bootstrap("eu");
            await().until(() ->
                    us.view().peers().stream().anyMatch(peer -> peer.state().equals("up")));
            // A link that has just come up has not yet reported the freshness of its peer.
            for (Node node : List.of(us, eu)) {
                await().until(() -> node.view().freshness().behind().isEmpty());
            }
            for (Transcript.Step step : transcript.steps()) {
                outputs.add(run(step.command(), us, eu));
            }
        }
        if (Boolean.getBoolean("regenerate")) {
            Files.write(page, transcript.with(outputs));
        }
        List<Transcript.Step> shown = new Transcript(Files.readAllLines(page)).steps();
        assertThat(shown).hasSizeGreaterThanOrEqualTo(commandsMin);
        for (int i = 0; i < shown.size(); i++) {
            assertThat(masked(outputs.get(i)))
                    .as(shown.get(i).command())
                    .isEqualTo(masked(shown.get(i).output()));
        }
    }

    private static String run(String command, Node us, Node eu) throws IOException, InterruptedException {
        Map<String, InetSocketAddress> ports = new LinkedHashMap<>();
        ports.put("127.0.0.1:8080", us.httpAddress());
        ports.put("127.0.0.1:8081", eu.httpAddress());
        ports.put("127.0.0.1:7080", us.adminAddress());
        ports.put("127.0.0.1:7081", eu.adminAddress());
        String here = command;
        for (Map.Entry<String, InetSocketAddress> port : ports.entrySet()) {
            here = here.replace(port.getKey(), "127.0.0.1:" + port.getValue().getPort());
        }
        Process process = new ProcessBuilder("sh", "-c", here)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(command)
                .isTrue();
        for (Map.Entry<String, InetSocketAddress> port : ports.entrySet()) {
            output = output.replace("127.0.0.1:" + port.getValue().getPort(), port.getKey());
        }
        return output.replace("\r", "");
    }
}
