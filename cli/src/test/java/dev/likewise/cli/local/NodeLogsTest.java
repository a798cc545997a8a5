package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.JsonObject;
import dev.likewise.node.Node;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.Condition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log output of a node's process, with the production logback.xml. */
@Slow
class NodeLogsTest {
    @TempDir
    Path dir;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Initializes the node's store, because an empty node whose peers do not respond never becomes ready. */
    @BeforeEach
    void init() {
        Node.initialize(NodeConfig.of("c", "eu", "eu-1", dir.resolve("data")));
    }

    /** Runs a node until its log contains a string, and returns the whole log as lines. */
    private List<String> logUntil(String wanted, String... settings) throws IOException, InterruptedException {
        Path log = dir.resolve("log");
        Process process = new ProcessBuilder(command(settings))
                .redirectError(log.toFile())
                .start();
        try (BufferedReader out = process.inputReader()) {
            assertThat(out.readLine()).isEqualTo("ready");
            Awaitility.await().until(() -> Files.readString(log).contains(wanted));
            // Uses the handle, because Process.destroy would also close the output that is still unread.
            process.toHandle().destroy();
            assertThat(process.waitFor(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(out.readLine())
                    .as("nothing but ready on standard output")
                    .isNull();
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(log);
    }

    private List<String> command(String... settings) {
        List<String> command = Jvm.command("dev.likewise.cli.Main", "-Dlogback.configurationFile=logback.xml");
        command.add("node");
        for (String address : List.of("http", "admin", "gossip")) {
            command.addAll(List.of("--" + address, "127.0.0.1:0"));
        }
        command.addAll(List.of("--cluster", "c", "--region", "eu", "--name", "eu-1"));
        command.addAll(List.of("--data", dir.resolve("data").toString()));
        command.addAll(List.of(settings));
        return command;
    }

    @Test
    void jsonLogHasOneObjectPerLineAndCountsRepeats() throws Exception {
        String peers = IntStream.rangeClosed(1, 11)
                .mapToObj(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(","));
        List<String> lines = logUntil("suppressed", "--log-format=json", "--peer=" + peers);

        assertThat(lines).isNotEmpty();
        List<String> messages = new ArrayList<>();
        assertThat(lines.get(lines.size() - 2))
                .contains("\"message\":\"eu/eu-1/")
                .contains(" is shutting down\"");
        assertThat(lines.get(lines.size() - 1)).contains(" has stopped\"");
        for (String line : lines) {
            JsonObject object = JsonObject.read(line.getBytes(StandardCharsets.UTF_8));
            assertThat(object.text("time")).matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z");
            assertThat(object.text("level")).isIn("INFO", "WARN", "ERROR");
            assertThat(object.text("logger")).startsWith("dev.likewise.");
            assertThat(object.text("region")).isEqualTo("eu");
            assertThat(object.text("node")).isEqualTo("eu-1");
            messages.add(object.text("message"));
        }
        assertThat(messages)
                .haveExactly(
                        10,
                        new Condition<>(
                                message -> message.matches("Dialing 127\\.0\\.0\\.1:[0-9]+ failed: .*"), "of a dial"))
                .contains("1 more line within 10 s was suppressed: Dialing ... failed: ...");
    }

    /** Runs a node while a client calls its URL, and returns its log, which nobody reads until the node is stopped. */
    private List<String> logOfRequests(Client client, String... settings) throws Exception {
        List<String> command = command(settings);
        command.add("--json");
        Process process = new ProcessBuilder(command).start();
        try (BufferedReader out = process.inputReader();
                BufferedReader log = process.errorReader(StandardCharsets.UTF_8)) {
            client.call(JsonObject.read(out.readLine().getBytes(StandardCharsets.UTF_8))
                    .text("http"));
            process.toHandle().destroy();
            return log.lines().toList();
        } finally {
            process.destroyForcibly();
        }
    }

    private interface Client {
        void call(String url) throws Exception;
    }

    private int post(String url, String body, String... headers) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Waits.TIMEOUT)
                .headers("X-User-Id", "ann", "Content-Type", "application/json")
                .headers(headers)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Test
    void nodeServesWhileNobodyReadsItsAccessLogAndLosesNoEntryWhenItStops() throws Exception {
        // The entries are several times as large as a pipe's buffer.
        int likes = 1_000;
        List<String> lines = logOfRequests(
                url -> {
                    for (int i = 0; i < likes; i++) {
                        assertThat(post(url + "/v1/posts/p" + i + "/likes", "", "X-Request-Id", "like-" + i))
                                .isEqualTo(201);
                    }
                },
                "--access-log",
                "--log-level=error",
                "--log-format=json");

        assertThat(lines).hasSize(likes).allMatch(line -> line.contains("\"logger\":\"access\""));
        assertThat(lines.get(likes - 1))
                .contains("\"request_id\":\"like-999\"", "\"route\":\"/v1/posts/{post}/likes\"", "\"status\":201");
    }

    @Test
    void debugLevelShowsNeitherLibrariesNorTokensNorComments() throws Exception {
        List<String> lines = logOfRequests(
                url -> {
                    String comments = url + "/v1/posts/p/comments";
                    assertThat(post(comments, "{\"text\":\"zq7-words\"}", "Authorization", "Bearer zq7-token"))
                            .isEqualTo(201);
                    assertThat(post(comments + "?access_token=zq7-token", "{\"text\":zq7-words}", "Cookie", "zq7"))
                            .isEqualTo(400);
                },
                "--features=comments",
                "--log-level=debug",
                "--log-format=json");

        assertThat(lines)
                .isNotEmpty()
                .allMatch(line -> line.contains("\"logger\":\"dev.likewise."))
                .noneMatch(line -> line.contains("zq7"));
    }

    @Test
    void textLogIsHumanReadable() throws Exception {
        assertThat(logUntil("Dialing", "--peer=127.0.0.1:1"))
                .allMatch(line -> line.matches("\\d{4}-\\d\\d-\\d\\dT\\S+ (INFO |WARN |ERROR) [A-Za-z]+ .*"));
    }
}
