package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Releases;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build runs on what each release has stored and given to clients. See {@code simulations/compatibility/README.md}. */
@Slow
class FrozenDataTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path dir;

    static List<Path> releases() {
        return Releases.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataDirectorySessionsAndCursorsStayValid(Path release) throws Exception {
        try (RunningCommand node = node(Releases.unpack(release, "data", dir))) {
            assertHolds(node, release.resolve("data.ndjson"));
            for (String line : Files.readAllLines(release.resolve("reads.ndjson"))) {
                JsonNode read = JSON.readTree(line);
                String target = read.get("target").asText();
                String body = get(
                        node,
                        target,
                        read.get("user").asText(),
                        read.get("session").asText());
                assertIncludes(target, JSON.readTree(body), read.get("response"));
            }

            ok("like", "later", "--user", "ann", "--url", node.json().text("http"));
            String cursor = Files.readString(release.resolve("feed-cursor")).strip();
            assertThat(get(node, "/v1/changes?after=" + cursor, "ann", "").lines())
                    .singleElement()
                    .asString()
                    .contains("\"post\":\"later\"");
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void backupIsRestored(Path release) throws IOException {
        String backup = Releases.unpack(release, "backup", dir).toString();
        ok("backup", "verify", backup);
        ok("restore", backup, "--data", dir + "/data", "--yes");

        try (RunningCommand node = node(dir.resolve("data"))) {
            assertHolds(node, release.resolve("backup.ndjson"));
        }
    }

    static Stream<Path> exports() {
        return Stream.concat(Stream.of(Releases.RC_1), releases().stream());
    }

    @ParameterizedTest
    @MethodSource("exports")
    void exportIsImported(Path release) throws IOException {
        try (RunningCommand node = node(dir.resolve("data"))) {
            Path export = release.resolve("data.ndjson");
            ok("import", export.toString(), "--admin", node.json().text("admin"));

            assertHolds(node, export);
        }
    }

    private static RunningCommand node(Path data) {
        String[] node = ("node --cluster ci --region us --name us-1 --shards 2 --json --data " + data
                        + " --relation follows --relation shares --gossip 127.0.0.1:0 --admin 127.0.0.1:0 --http 127.0.0.1:0")
                .split(" ");
        return Files.exists(data) ? new RunningCommand(node) : RunningCommand.founder(node);
    }

    private static void assertHolds(RunningCommand node, Path export) throws IOException {
        String admin = node.json().text("admin");
        assertThat(ok("export", "--json", "--admin", admin).lines())
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(export));
        ok("cluster", "audit", "--admin", admin);
    }

    /** A later release may add fields. */
    private static void assertIncludes(String path, JsonNode found, JsonNode frozen) {
        if (frozen.isObject()) {
            frozen.properties()
                    .forEach(field ->
                            assertIncludes(path + " " + field.getKey(), found.path(field.getKey()), field.getValue()));
        } else if (frozen.isArray()) {
            assertThat(found.size()).as(path).isEqualTo(frozen.size());
            for (int i = 0; i < frozen.size(); i++) {
                assertIncludes(path + " " + i, found.path(i), frozen.get(i));
            }
        } else {
            assertThat(found.toString()).as(path).isEqualTo(frozen.toString());
        }
    }

    private String get(RunningCommand node, String target, String user, String session) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.json().text("http") + target))
                .headers("X-User-Id", user, "Likewise-Session", session)
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static CommandRun ok(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        return run;
    }
}
