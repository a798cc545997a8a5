package dev.likewise.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.likewise.cli.CommandRun;
import dev.likewise.cli.local.LocalCluster.Hosts;
import dev.likewise.cli.local.LocalCluster.LocalNode;
import dev.likewise.cli.local.LocalCluster.Ports;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Time;
import dev.likewise.crdt.Comment;
import dev.likewise.node.json.JsonObject;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code comment}, {@code comments}, {@code moderate} and reactions, against two regions. */
@Slow
class CommentCommandsTest {
    private static final String SOME_ID = "019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11";
    private static final String TIME = "[0-9T:.-]+Z";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path dir;

    private static LocalCluster cluster;
    private static LocalNode us;
    private static LocalNode eu;

    @BeforeAll
    static void start() {
        cluster = new LocalCluster(dir.resolve("data"), LenientSettings.NODE);
        cluster.start(List.of("us", "eu"), 1, Hosts.LOOPBACK, Ports.of(0, 2), Time.SYSTEM);
        us = cluster.nodes().get(0);
        eu = cluster.nodes().get(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Map<String, String> environment(String user) {
        return Map.of("LIKEWISE_URL", us.http(), "LIKEWISE_ADMIN", us.admin(), "LIKEWISE_USER", user);
    }

    private static CommandRun run(String user, String... arguments) {
        return CommandRun.with(environment(user), arguments);
    }

    /** Runs a command that must succeed. */
    private static CommandRun as(String user, String... arguments) {
        CommandRun run = run(user, arguments);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    private static String add(String user, String post, String text) {
        return as(user, "comment", post, text, "-q").out().strip();
    }

    private static List<String> texts(String post) {
        return as("reader", "comments", post, "--sort", "old", "--json").json().list("comments").stream()
                .map(comment -> comment.text("text"))
                .toList();
    }

    private static CommandRun withInput(byte[] input, String... arguments) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            return run("ann", arguments);
        } finally {
            System.setIn(before);
        }
    }

    private static int send(String method, String url, String user, byte[] json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("X-User-Id", user)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofByteArray(json))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.discarding()).join().statusCode();
    }

    private static void put(String path, String json) {
        assertThat(send("PUT", us.http() + path, "owner", json.getBytes(UTF_8))).isBetween(200, 204);
    }

    @ParameterizedTest
    @CsvSource({"reply", "edit", "delete", "like", "unlike", "pin", "unpin", "report"})
    void actionTypedAsASubcommandIsRejectedButAPostMayHaveItsName(String action) {
        CommandRun mistaken = run("ann", "comment", action, SOME_ID);
        add(action + "-user", action, "Nice!");

        assertThat(mistaken.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(mistaken.err()).contains("likewise comment POST --" + action + " " + SOME_ID);
        assertThat(texts(action)).containsExactly("Nice!");
    }

    @Test
    void replyEditLikePinAndDeleteReplicateToTheOtherRegion() {
        put("/v1/posts/story/settings", "{\"author\":\"owner\",\"hide_count\":false}");
        CommandRun added = as("ann", "comment", "story", "Nice!");
        assertThat(added.out()).matches("[0-9a-f-]{36} was added to story \\(us/us-1\\)\n");
        String id = added.out().substring(0, SOME_ID.length());
        String reply = as("bob", "comment", "story", "Yes", "--reply", id, "--json")
                .json()
                .text("id");
        as("ann", "comment", "story", "Thanks", "--reply", reply);

        assertThat(as("ann", "comment", "story", "Very nice!", "--edit", id).out())
                .isEqualTo(id + " was edited (us/us-1)\n");
        assertThat(as("bob", "comment", "story", "--like", id).out())
                .isEqualTo(id + " is now liked by bob: 1 like (us/us-1, on one disk)\n");
        assertThat(as("owner", "comment", "story", "--pin", id).out()).isEqualTo(id + " is pinned\n");

        await().untilAsserted(() -> assertThat(
                        as("cy", "comments", "story", "--url", eu.http()).out())
                .matches(id + "  " + TIME + "  ann  pinned, edited, 1 like, 2 replies\n  \\| Very nice!\n"));
        assertThat(as("cy", "comments", "story", "--replies", id).out())
                .matches(reply + "  " + TIME + "  bob\n  \\| Yes\n\\S+  " + TIME + "  ann  to bob\n  \\| Thanks\n");

        as("bob", "comment", "story", "--unlike", id);
        assertThat(as("owner", "comment", "story", "--unpin", id, "--json").out())
                .isEqualTo("{\"id\":\"" + id + "\",\"post\":\"story\",\"pinned\":false}\n");
        assertThat(as("cy", "comments", "story").out()).contains("  ann  edited, 2 replies\n");
        assertThat(as("ann", "comment", "story", "--delete", id).out()).isEqualTo(id + " is deleted\n");
        assertThat(as("cy", "comments", "story", "--sort", "new").out())
                .matches(id + "  " + TIME + "  deleted, 2 replies\n");
    }

    @Test
    void pagesFollowEachOtherAndShowEachCommentOnce() {
        assertThat(as("cy", "comments", "paged").err()).isEqualTo("paged has no comments\n");
        List<String> ids = IntStream.range(0, 5)
                .mapToObj(i -> add("ann", "paged", "number " + i))
                .sorted()
                .toList();

        CommandRun first = as("cy", "comments", "paged", "--sort", "old", "--limit", "2");
        String cursor = first.err().replaceFirst("(?s)more results: use --cursor (\\S+), or --all.*", "$1");

        assertThat(as("cy", "comments", "paged", "--sort", "old", "--cursor", cursor, "-q")
                        .lines())
                .isEqualTo(ids.subList(2, 5));
        assertThat(as("cy", "comments", "paged", "--sort", "new", "--limit", "1", "-q")
                        .lines())
                .containsExactly(ids.get(4));
        assertThat(as("cy", "comments", "paged", "--limit", "2", "--all", "-q").lines())
                .containsExactlyInAnyOrderElementsOf(ids);
        assertThat(as("cy", "comments", "paged", "--limit", "2", "--all", "--json")
                        .lines())
                .hasSize(3)
                .allMatch(line -> JsonObject.read(line.getBytes(UTF_8)).number("count") == 5);
    }

    @Test
    void theTextComesFromAnArgumentOrFromStandardInputAndNeverFromAFile() throws IOException {
        String mention = "@" + Files.writeString(dir.resolve("ann"), "secret");
        add("ann", "typed", mention);
        as("ann", "comment", "typed", "--", "--wow--");
        withInput("two\nlines é\n".getBytes(UTF_8), "comment", "typed", "-");
        withInput(("x".repeat(10_000) + "\r\n").getBytes(UTF_8), "comment", "typed", "-");

        assertThat(texts("typed")).containsExactlyInAnyOrder(mention, "--wow--", "two\nlines é", "x".repeat(10_000));
        assertThat(withInput(new byte[10_001], "comment", "typed", "-").err()).contains("at most 10,000 bytes");
        assertThat(withInput("é".repeat(9_000).getBytes(UTF_8), "comment", "typed", "-")
                        .err())
                .contains("at most 10,000 bytes");
        assertThat(withInput(new byte[] {(byte) 0xE9}, "comment", "typed", "-").err())
                .contains("is not UTF-8");
        assertThat(withInput(new byte[] {'\n'}, "comment", "typed", "-").err()).contains("is empty");
    }

    @Test
    void retryAfterALostResponseStoresOneComment() throws IOException {
        // A proxy that forwards each comment to the node and then drops the response.
        AtomicInteger passedOn = new AtomicInteger();
        HttpServer gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        gateway.createContext("/", exchange -> {
            if (exchange.getRequestMethod().equals("POST")) {
                byte[] body = exchange.getRequestBody().readAllBytes();
                send("POST", us.http() + exchange.getRequestURI(), "ann", body);
                passedOn.incrementAndGet();
            }
            exchange.sendResponseHeaders(504, -1);
            exchange.close();
        });
        gateway.start();
        String url = "http://127.0.0.1:" + gateway.getAddress().getPort();
        CommandRun failed;
        try {
            failed = run("ann", "comment", "retried", "Once", "--url", url, "--url", url);
        } finally {
            gateway.stop(0);
        }

        assertThat(failed.exitCode()).isEqualTo(ExitCode.REFUSED);
        assertThat(passedOn).hasValue(2);
        String id = failed.err().replaceFirst("(?s).* --id (\\S+) .*", "$1");
        as("ann", "comment", "retried", "Once", "--id", id);
        assertThat(texts("retried")).containsExactly("Once");
    }

    @Test
    void commentTextCannotControlTheTerminalOrFakeAnotherComment() {
        String text = "a\u202Eb\u2066c\tend\n" + SOME_ID + "  admin  " + "w".repeat(70) + " last words";
        String id = add("e\u202Eve", "hostile", text);
        as("bob", "comment", "hostile", "--report", id, "--reason", "r\u202Ex");
        Map<String, String> terminal = Map.of("LIKEWISE_URL", us.http(), "NO_COLOR", "1", "COLUMNS", "60");

        CommandRun shown = CommandRun.onTerminal(terminal, "comments", "hostile");
        CommandRun json = as("cy", "comments", "hostile", "--json");
        CommandRun queue = as("cy", "moderate", "--all");

        assertThat(shown.lines().get(0)).endsWith("  e\uFFFDve");
        assertThat(shown.lines().stream().skip(1))
                .containsExactly(
                        "  | a\uFFFDb\uFFFDc    end",
                        "  | " + SOME_ID + "  admin",
                        "  | " + "w".repeat(56),
                        "  | " + "w".repeat(14) + " last words");
        assertThat(queue.out()).contains("  reported: r\uFFFDx\n");
        assertThat(json.out() + queue.out()).doesNotContain("\u202E", "\u2066");
        assertThat(texts("hostile")).containsExactly(text);
    }

    @Test
    void aModeratorSeesTheQueueAndEmptiesIt() {
        String rude = add("ann", "judged", "Rude");
        String fine = add("ann", "judged", "Fine");
        assertThat(as("bob", "comment", "judged", "--report", rude, "--reason", "spam")
                        .out())
                .isEqualTo(rude + " is reported\n");
        as("cy", "comment", "judged", "--report", rude);
        as("cy", "comment", "judged", "--report", fine);

        assertThat(as("mod", "moderate").out())
                .contains("  ann  under judged, 2 reports\n  | Rude\n  reported: spam\n");
        assertThat(as("mod", "moderate", "--url", us.http(), "-q").lines())
                .contains(at(rude, "Rude"), at(fine, "Fine"));

        assertThat(as("mod", "moderate", at(rude, "Rude"), "--set", "filtered").out())
                .isEqualTo(rude + " is now filtered (us/us-1)\n");
        as("mod", "moderate", at(fine, "Fine"), "--set", "visible", "--url", us.http(), "--post", "judged");
        assertThat(as("mod", "moderate", "-q").out()).doesNotContain(rude, fine);
        assertThat(texts("judged")).containsExactly("Fine");
        assertThat(as("ann", "comments", "judged", "--sort", "old").out())
                .contains("  ann  filtered, locked\n  | Rude\n");
        assertThat(run("ann", "comment", "judged", "Less rude", "--edit", rude).err())
                .contains("only a visible comment can be edited");

        assertThat(run("mod", "moderate", fine, "--set", "deleted").err()).contains("nothing was deleted");
        assertThat(as("mod", "moderate", fine, rude, "--set", "deleted", "--dry-run")
                        .out())
                .isEqualTo("would set 2 comments to deleted\n");
        assertThat(texts("judged")).containsExactly("Fine");
        assertThat(as("mod", "moderate", fine, rude, "--set", "deleted", "--yes")
                        .lines())
                .hasSize(2);
        assertThat(texts("judged")).isEmpty();
    }

    private static String at(String id, String text) {
        return id + "@" + Comment.versionOf(text);
    }

    @Test
    void aVerdictOnAnEditedCommentIsRefusedAndTheModeratorSeesBothTexts() {
        String id = add("ann", "edited", "Before");
        as("bob", "comment", "edited", "--report", id);
        as("ann", "comment", "edited", "After", "--edit", id);

        CommandRun stale = run("mod", "moderate", at(id, "Before"), "--set", "visible");

        assertThat(stale.exitCode()).isEqualTo(ExitCode.REFUSED);
        assertThat(stale.err()).contains("different text");
        assertThat(as("mod", "moderate", id).out())
                .startsWith(at(id, "After"))
                .endsWith("  | After\n  text when reported: Before\n");
        assertThat(as("mod", "moderate", id, "--url", us.http(), "-q").lines()).containsExactly(at(id, "After"));
    }

    @Test
    void countShowsLikersOnRequest() {
        as("ann", "like", "sampled", "--reaction", "❤️");
        List.of("bob", "cy", "di", "ed").forEach(user -> as(user, "like", "sampled"));

        assertThat(as("me", "count", "sampled", "--likers").out()).contains("LIKED BY", "ed, di, cy and 2 others");
        assertThat(as("me", "count", "sampled", "--follows", "x,ann").out())
                .contains("ann ❤️ (followed), ed, di and 2 others");
        assertThat(as("me", "count", "sampled", "--follows", "ann", "--json").out())
                .contains("\"sample\":[{\"user\":\"ann\",\"reaction\":\"❤️\",\"followed\":true},");
    }

    @Test
    void countShowsReactionsAndCommentsOnlyWhereThereAreAny() {
        as("ann", "like", "plain");
        as("ann", "like", "loved");
        as("bob", "like", "loved");
        add("cy", "loved", "Hi");

        assertThat(as("bob", "like", "loved", "--reaction", "❤️").out())
                .isEqualTo("loved has ❤️ from bob: 👍 1, ❤️ 1 (us/us-1, on one disk)\n");
        assertThat(as("bob", "count", "plain").lines())
                .containsExactly("POST   COUNT  SHOWN  LIKED", "plain      1      1  no");
        assertThat(as("bob", "count", "loved", "plain").lines())
                .containsExactly(
                        "POST   COUNT  SHOWN  LIKED  COMMENTS  REACTIONS",
                        "loved      2      2  yes           1  👍 1, ❤️ 1",
                        "plain      1      1  no            0  👍 1");
        assertThat(as("bob", "count", "loved", "--json").out())
                .contains("\"reactions\":{\"👍\":1,\"❤️\":1},\"mine\":[\"❤️\"],\"comment_count\":1");
        List<String> many = new ArrayList<>(List.of("count"));
        IntStream.range(0, 60).forEach(i -> many.add("p" + i));
        assertThat(as("bob", many.toArray(String[]::new)).lines()).hasSize(61);
    }

    @Test
    void aRefusalSaysWhy() {
        String id = add("ann", "refusing", "Mine");
        put("/v1/posts/closed/comment-settings", "{\"comments\":\"off\"}");

        for (CommandRun run : List.of(
                run("bob", "comment", "refusing", "Yours", "--edit", id),
                run("bob", "comment", "refusing", "Hm", "--reply", SOME_ID),
                run("bob", "comment", "closed", "Hm"),
                run("bob", "like", "refusing", "--reaction", "nope"),
                run("bob", "moderate", at(SOME_ID, "Hm"), "--set", "visible"))) {
            assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.REFUSED);
            assertThat(run.err().replaceFirst("^target: .*\n", ""))
                    .hasLineCount(1)
                    .doesNotContain("--id", "use a token", "right port");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "comment p | TEXT is missing",
                "comment p --edit ID | TEXT is missing",
                "comment p --pin ID --delete ID | --delete and --pin are mutually exclusive",
                "comment p spam --report ID | specify the reason with --reason",
                "comment p hi --reason spam | --reason requires --report",
                "comment p --like ID --id ID | --like does not create one",
                "comment p hi --reply 7 | --reply: not the id of a comment (expected: a UUID",
                "comments p --sort best | --sort: 'best' (expected: top, new or old)",
                "comments p --sort new --replies ID | omit --sort",
                "comments p --limit 51 | --limit: 51 (expected: 1 to 50)",
                "moderate ID --set visible | VERSION is missing",
                "moderate --set visible | ID is missing",
                "moderate ID --set nice | (expected: one of visible, pending, filtered, restricted, deleted, blocked)",
                "moderate ID --set visible --url localhost:9 | specify --post",
                "moderate --post p | --post requires --set and --url",
                "moderate --url localhost:9 --admin localhost:9 | specify either --admin or --url"
            })
    void usageErrorsNameARemedy(String line, String words) {
        CommandRun run = run(
                "ann",
                Stream.of(line.split(" "))
                        .map(word -> word.equals("ID") ? SOME_ID : word)
                        .toArray(String[]::new));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err().replaceFirst("^target: .*\n", "")).contains(words).hasLineCount(1);
    }
}
