package dev.likewise.cli.consumer.notify;

import static dev.likewise.cli.consumer.notify.Reports.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.Main;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.local.Forum;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.JavaProcess;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command in a process of its own, with real nodes and a real receiver. */
@Slow
class NotifyCommandTest {
    @TempDir
    Path dir;

    /** Starts the command, and waits for the end of its first export. */
    static JavaProcess start(Path dir, String options) {
        String line = "notify --data " + dir.resolve("data") + " " + options;
        JavaProcess notify =
                new JavaProcess(dir.resolve("notify.log"), Map.of(), Main.class.getName(), line.split(" "));
        awaitThat(notify, () -> notify.log().contains("The export is complete"));
        return notify;
    }

    static void awaitThat(JavaProcess notify, Callable<Boolean> condition) {
        await().atMost(TIMEOUT).failFast(notify::checkAlive).until(condition);
    }

    static void run(String line) {
        CommandRun run = CommandRun.withNodes(line.split(" "));
        assertThat(run.exitCode()).as(run.toString()).isZero();
    }

    static void setAuthor(String url, String post, String author) throws IOException {
        send(url, "PUT", "/v1/posts/" + post + "/settings", "{\"author\":\"" + author + "\",\"hide_count\":false}");
    }

    private static String send(String url, String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .header("X-User-Id", "ann")
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return response.body();
    }

    private static Set<String> metricsIn(String text) {
        return Pattern.compile("likewise_notify_\\w+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    @Test
    void likeCountedOnBothSidesOfAPartitionNotifiesOnceAndSurvivesAKill() throws IOException {
        try (RunningCommand dev =
                        new RunningCommand("dev", "--port", "0", "--regions", "us,eu", "--quiet-start", "--json");
                Receiver receiver = new Receiver()) {
            List<JsonObject> nodes = dev.json().list("nodes");
            String us = nodes.get(0).text("http");
            String eu = nodes.get(1).text("http");
            String euAdmin = nodes.get(1).text("admin");
            String converged = "cluster wait --converged --timeout 2m --admin " + euAdmin + " --admin "
                    + nodes.get(0).text("admin");
            String options = "--url " + us + " --hold 300ms --update-after 1ms --webhook " + receiver.url()
                    + " --secret-file " + Files.writeString(dir.resolve("secret"), Receiver.SECRET)
                    + " --off-file " + Files.writeString(dir.resolve("off"), "zoe\n");
            setAuthor(us, "p1", "ann");
            setAuthor(us, "p2", "zoe");
            send(us, "PUT", "/v1/me/blocked/mallory", "");
            run("like p1 --user early --url " + us);
            run(converged);

            try (JavaProcess notify = start(dir, options)) {
                run("fault us --partition --admin " + euAdmin);
                run("like p1 --user alice --url " + us);
                awaitThat(notify, () -> !receiver.taken.isEmpty());
                run("like p1 --user alice --url " + eu);
                run("like p1 --user mallory --url " + eu);
                run("like p2 --user alice --url " + eu);
                run("fault us --heal --admin " + euAdmin);
                run(converged);

                // Bob's like comes after Alice's second one, so its message shows what effect hers had.
                receiver.status = call -> call.id().endsWith("-1") ? 204 : 503;
                run("like p1 --user bob --url " + us);
                awaitThat(
                        notify,
                        () -> receiver.calls.stream()
                                .anyMatch(call -> call.body().contains("bob")));
                awaitThat(notify, () -> notify.log().contains("the receiver responded with status 503"));
            }
            receiver.status = call -> 204;
            String metrics = "127.0.0.1:" + FreePorts.next();
            try (JavaProcess notify = start(dir, options + " --metrics " + metrics)) {
                awaitThat(notify, () -> receiver.taken.toString().contains("bob"));
                Set<String> shown = metricsIn(send("http://" + metrics, "GET", "/metrics", ""));
                assertThat(metricsIn(Files.readString(Path.of("../docs/reference/metrics.md"))))
                        .isEqualTo(shown);
                assertThat(metricsIn(Files.readString(Path.of("../docker/prometheus/rules/notify.yml"))))
                        .isNotEmpty()
                        .isSubsetOf(shown);
                assertThat(notify.log())
                        .contains("the receiver responded with status 503")
                        .doesNotContain("alice", "team=");
            }

            assertThat(receiver.calls.stream().map(Receiver.Call::body).distinct())
                    .hasSize(2);
            assertThat(receiver.taken.stream()
                            .map(message -> message.number("revision") + " " + message.text("text"))
                            .distinct())
                    .containsExactly("1 alice liked your post", "2 bob and alice liked your post");
        }
    }

    @Test
    void anotherClusterIsFollowedOnlyWithANewDirectory(@TempDir Path newDir) throws IOException {
        try (Forum own = new Forum(Forum.config("prod", "us", dir.resolve("own")));
                Forum other = new Forum(Forum.config("prod", "us", dir.resolve("other")));
                Receiver receiver = new Receiver()) {
            String options = "--hold 0ms --webhook " + receiver.url() + " --secret-file "
                    + Files.writeString(dir.resolve("secret"), Receiver.SECRET) + " --url ";
            start(dir, options + own.url()).close();
            setAuthor(other.url(), "p1", "ann");
            other.call("alice", "POST /v1/posts/p1/likes");
            try (JavaProcess notify = start(dir, options + other.url())) {
                awaitThat(notify, () -> notify.log().contains("--data for notify"));
            }

            try (JavaProcess notify = start(newDir, options + other.url())) {
                other.call("bob", "POST /v1/posts/p1/likes");
                awaitThat(notify, () -> !receiver.taken.isEmpty());
            }
            assertThat(receiver.taken)
                    .extracting(message -> message.text("text"))
                    .containsExactly("bob liked your post");
        }
    }

    @Test
    void invalidOptOutFileIsReportedWithItsLine() throws IOException {
        Path off = Files.writeString(dir.resolve("off"), "ann\nzoe\tall\n");

        CommandRun run = CommandRun.of(
                ("notify --data " + dir.resolve("data") + " --webhook http://a --secret-file s --off-file " + off)
                        .split(" "));

        assertThat(run.err())
                .contains("--off-file: cannot use " + off + " (line 2 is invalid")
                .doesNotContain("zoe");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--hold 1s|--webhook and --secret-file are missing",
                "--webhook http://127.0.0.1:9|--secret-file is missing",
                "--webhook ftp://127.0.0.1 --secret-file none|--webhook: invalid",
                "--webhook http://127.0.0.1:9 --secret-file none|--secret-file: cannot read none (no such file)",
                "--webhook http://a --secret-file s --off-file none|--off-file: cannot use none (no such file)",
                "--webhook http://a --secret-file s --limit 1|--limit: 1 (expected: 2 to 1000)",
                "--webhook http://a --secret-file s --hold 2h|--hold: 2h (expected: at most 1h)",
                "--webhook http://a --secret-file s --first-milestone 0|--first-milestone: 0 (expected: at least 2)"
            })
    void usageErrorFailsBeforeCreatingTheDirectory(String options, String sentence) {
        CommandRun run = CommandRun.of(("notify --data " + dir.resolve("data") + " " + options).split(" "));

        assertThat(run.exitCode()).isEqualTo(sentence.contains("no such file") ? ExitCode.TEMPORARY : ExitCode.USAGE);
        assertThat(run.err()).contains(sentence);
        assertThat(dir.resolve("data")).doesNotExist();
    }
}
