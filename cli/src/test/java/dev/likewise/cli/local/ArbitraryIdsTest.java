package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.CommandJson;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Any id is either rejected by every write route, or survives export, recovery, import and erasure unchanged. The
 * expected rows come from a model of the requests, not from the node.
 */
@Slow
class ArbitraryIdsTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String COMMENT = "015b5a3c-7e21-7a40-8c55-0d1f6b2e9a11";
    private static final String LAST = Character.toString(Character.MAX_CODE_POINT);
    private static final int RANDOM_IDS = 8;

    /** Each run has all of these. Most mean something in a URL, in JSON, in a dump or in the store. */
    private static final List<String> NOTORIOUS = List.of(
            "~comment:",
            "~comment:" + COMMENT,
            "~wrote:" + COMMENT,
            "~visitor:",
            LAST,
            "a\0b",
            "x".repeat(129),
            "~comment",
            "~Comment:",
            COMMENT,
            "yes",
            "proofs",
            "NULL",
            "\\N",
            " a,\"b\"; ",
            "\uFEFFa/%2F+?#&=",
            "=1+1",
            "x".repeat(128),
            LAST.repeat(32));

    private static final List<String> PIECES = List.of(
            "~",
            "~comment:",
            "comment",
            "visitor",
            ":",
            "post",
            "user",
            "user-",
            "import-",
            "likes:",
            "0",
            "-1",
            " ",
            ",",
            ";",
            "\"",
            "'",
            "\\",
            "\\.",
            "/",
            "..",
            "%",
            "{",
            "[",
            "--",
            "@",
            "*",
            "é",
            "e\u0301",
            "İ",
            "\u00a0",
            "\u2028",
            "\u200b",
            "\uFEFF",
            "\uFFFD",
            "\uFFFF",
            "😀",
            LAST,
            "y".repeat(60));

    /** What an exported line names, without its date, its value and the id of its comment. */
    private record Row(String recordType, String post, String user, String other) {
        Row(String recordType, String post, String user) {
            this(recordType, post, user, "");
        }

        static Row of(DumpLine line) {
            boolean namesOther =
                    line.recordType().equals("block") || line.recordType().equals("restrict");
            return new Row(line.recordType(), line.post(), line.user(), namesOther ? line.recordKey() : "");
        }
    }

    @TempDir
    Path dir;

    @Test
    void idsSurviveExportRecoveryImportAndErasure(TestInfo info) {
        Property.of(info).check(1, random -> {
            try {
                check(random, Files.createTempDirectory(dir, "run"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void check(Seeded random, Path run) throws IOException {
        List<String> ids = ids(random);
        Path key = Files.writeString(run.resolve("visitor.key"), "k".repeat(32));
        Path auth = Files.writeString(run.resolve("auth.properties"), "auth=none,visitor\nvisitor-key-file=" + key);
        try (Forum us = new Forum(config(Forum.config("old", "us", run.resolve("us")), auth));
                Forum eu = new Forum(config(Forum.config("old", "eu", run.resolve("eu"), us), auth))) {
            eu.node().faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            Set<Row> expected = new HashSet<>();
            for (int i = 0; i < ids.size(); i++) {
                new Writer(eu, ids.get(i), "plain-" + i, expected).writeEverywhere();
            }
            awaitRows(eu, expected, "export");

            // Only the retired replica has the rows, so its successor must recover each of them.
            ReplicaId retired = eu.node().view().self();
            us.node().retirements().retire(retired).toCompletableFuture().join();
            eu.node().faults().orElseThrow().healLink("us");
            awaitRows(us, expected, "recovery");

            for (String name : List.of("all.csv", "all.ndjson")) {
                String file = run.resolve(name).toString();
                us.ok("export", file);
                try (Forum target = new Forum(Forum.config("new", "ap", run.resolve(name + ".data")))) {
                    target.ok("import", file, "--strict");
                    assertThat(rows(target)).as("import of " + name).containsExactlyInAnyOrderElementsOf(expected);
                }
            }
            erase(us, ids.stream().filter(ArbitraryIdsTest::isValid).toList(), expected);
        }
    }

    /** Erases every second id and then the others, so that an erasure must also leave similar ids alone. */
    private static void erase(Forum forum, List<String> ids, Set<Row> expected) {
        for (List<String> some : List.of(everySecond(ids, 0), everySecond(ids, 1))) {
            String order = CommandJson.text(Map.of("users", some, "posts", some));
            assertThat(send(forum.admin(), "POST /v1/admin/erasures", order).statusCode())
                    .isEqualTo(200);
            // An erased comment leaves a marker without a user, unless its post is erased, too.
            List<Row> markers = expected.stream()
                    .filter(row -> row.recordType().equals("comment")
                            && some.contains(row.user())
                            && !some.contains(row.post()))
                    .map(row -> new Row("comment", row.post(), ""))
                    .toList();
            expected.removeIf(
                    row -> Stream.of(row.post(), row.user(), row.other()).anyMatch(some::contains));
            expected.addAll(markers);
            awaitRows(forum, expected, "erasure");
        }
    }

    private static List<String> everySecond(List<String> ids, int first) {
        return Stream.iterate(first, i -> i < ids.size(), i -> i + 2)
                .map(ids::get)
                .toList();
    }

    private static NodeConfig config(NodeConfig usual, Path auth) {
        return usual.with("config", auth.toString())
                .with("redis", "127.0.0.1:0")
                .with("chaos", "true")
                .with("heartbeat", "100ms")
                .with("views-interval", "100ms");
    }

    private static List<String> ids(Seeded random) {
        Set<String> ids = new LinkedHashSet<>(NOTORIOUS);
        while (ids.size() < NOTORIOUS.size() + RANDOM_IDS) {
            ids.add(Stream.generate(() -> random.pick(PIECES))
                    .limit(random.between(1, 4))
                    .collect(Collectors.joining()));
        }
        return List.copyOf(ids);
    }

    /** The documented rule, independent of {@link Ids}. */
    private static boolean isValid(String id) {
        return id.getBytes(StandardCharsets.UTF_8).length <= 128
                && id.chars().noneMatch(Character::isISOControl)
                && !id.matches("(?s)~[a-z]+:.*")
                && !id.equals(LAST);
    }

    /** Omits erasure proofs and adoption markers, which have hashes and visitors in place of ids. */
    private static Set<Row> rows(Forum forum) {
        return forum.lines().stream()
                .filter(line -> !line.recordType().equals("erased")
                        && !line.recordType().equals("adopted"))
                .map(Row::of)
                .collect(Collectors.toSet());
    }

    private static void awaitRows(Forum forum, Set<Row> expected, String stage) {
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(rows(forum)).as(stage).hasSameElementsAs(expected));
    }

    private static HttpResponse<String> send(String url, String request, String body, String... headers) {
        String[] parts = request.split(" ", 2);
        boolean lines = parts[1].startsWith("/v1/views") || parts[1].startsWith("/v1/likes:batch");
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url + parts[1]))
                .header("Content-Type", lines ? "application/x-ndjson" : "application/json")
                .method(parts[0], BodyPublishers.ofString(body));
        if (headers.length > 0) {
            builder.headers(headers);
        }
        return HTTP.sendAsync(builder.build(), BodyHandlers.ofString()).join();
    }

    private static String encoded(String id) {
        return URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Sends one id through every write route, as a post and as a user, and records the rows that must result. */
    private static final class Writer {
        private final Forum forum;
        private final String id;
        private final String plain;
        private final Set<Row> expected;
        private final boolean valid;

        /** @param plain an ordinary id that no other writer uses */
        Writer(Forum forum, String id, String plain, Set<Row> expected) {
            this.forum = forum;
            this.id = id;
            this.plain = plain;
            this.expected = expected;
            this.valid = isValid(id);
        }

        void writeEverywhere() throws IOException {
            String post = "/v1/posts/" + encoded(id);
            call(id, "POST " + post + "/likes", "", new Row("", id, id));
            call("path", "POST " + post + "/likes", "", new Row("", id, "path"));
            call("query", "POST /v1/me/likes?post=" + encoded(id), "", new Row("", id, "query"));
            call(id, "PUT /v1/me/relations/shares/" + plain, "", new Row("relation:shares", plain, id));
            call(plain, "PUT /v1/me/relations/saves/" + encoded(id), "", new Row("relation:saves", id, plain));
            call(id, "PUT /v1/me/settings", "{\"hide_counts\":true}", new Row("hide_counts", "", id));
            call(id, "PUT /v1/me/hidden-words", "{\"words\":[\"spam\"]}", new Row("hidden_words", "", id));
            call(id, "PUT /v1/me/blocked/" + plain, "", new Row("block", "", id, plain));
            call(plain, "PUT /v1/me/restricted/" + encoded(id), "", new Row("restrict", "", plain, id));
            call(
                    "app",
                    "POST /v1/views",
                    CommandJson.text(Map.of("post", id, "viewer", id)),
                    new Row("viewers", id, ""));
            call(
                    "app",
                    "PUT " + post + "/settings",
                    CommandJson.text(Map.of("author", id, "hide_count", true)),
                    new Row("author", id, id),
                    new Row("hide_count", id, ""));
            batch();
            socket();
            redis();
            adopt();
            call(
                    "app",
                    "PUT " + post + "/comment-settings",
                    "{\"comments\":\"on\"}",
                    new Row("comment_settings", id, ""));
            call(id, "POST /v1/posts/" + plain + "/comments", "{\"text\":\"hi\"}", new Row("comment", plain, id));
            discuss(post + "/comments");
        }

        private void discuss(String comments) {
            String added = call(id, "POST " + comments, "{\"text\":\"hi\"}", new Row("comment", id, id));
            String top = valid ? JsonObject.read(Ids.utf8(added)).text("id") : COMMENT;
            String comment = comments + "/" + top;
            call(
                    "replier",
                    "POST " + comments,
                    CommandJson.text(Map.of("text", "re", "parent", top)),
                    new Row("comment", id, "replier"));
            call(id, "PATCH " + comment, "{\"text\":\"edited\"}");
            call(id, "PUT " + comment + "/like", "", new Row("comment_like", id, id));
            call(
                    "app",
                    "PUT " + comment + "/status",
                    CommandJson.text(Map.of("status", "filtered", "version", Comment.versionOf("edited"))));
            call(
                    id,
                    "POST " + comment + "/appeal",
                    "{\"reason\":\"why\"}",
                    new Row("report", id, id),
                    new Row("reported_text", id, id));
            String other =
                    call("replier", "POST " + comments, "{\"text\":\"pinned\"}", new Row("comment", id, "replier"));
            String pinned =
                    comments + "/" + (valid ? JsonObject.read(Ids.utf8(other)).text("id") : COMMENT);
            call(id, "PUT " + pinned + "/pin", "", new Row("pin", id, ""));
            call("app", "PUT /v1/moderation/bans/" + encoded(id), "{}", new Row("ban", "", id));
        }

        private String call(String user, String request, String body, Row... rows) {
            HttpResponse<String> response =
                    send(forum.url(), request + (request.contains("?") ? "&" : "?") + "user=" + encoded(user), body);
            assertThat(response.statusCode())
                    .as(request + ": " + response.body())
                    .isBetween(valid ? 200 : 400, valid ? 299 : 400);
            recordExpected(valid, request, rows);
            return response.body();
        }

        private void recordExpected(boolean accepted, String route, Row... rows) {
            assertThat(accepted).as("%s accepts '%s'", route, id).isEqualTo(valid);
            if (valid) {
                expected.addAll(List.of(rows));
            }
        }

        private void batch() {
            String lines = CommandJson.text(Map.of("post", id, "user", "batch", "action", "like")) + "\n"
                    + CommandJson.text(Map.of("post", plain, "user", id, "action", "like"));
            long accepted = JsonObject.read(Ids.utf8(
                            send(forum.url(), "POST /v1/likes:batch", lines).body()))
                    .number("accepted");
            recordExpected(accepted > 0, "a batch", new Row("", id, "batch"), new Row("", plain, id));
        }

        private void redis() throws IOException {
            String word = new String(Ids.utf8(id), StandardCharsets.ISO_8859_1);
            try (RedisSocket redis = new RedisSocket(forum.node().redisAddress().orElseThrow())) {
                String reply = redis.send("*3|$4|SADD|$" + word.length() + "|" + word + "|$5|redis")
                        .line();
                recordExpected(reply.equals(":1"), "Redis", new Row("", id, "redis"));
            }
        }

        private void socket() {
            CompletableFuture<String> reply = new CompletableFuture<>();
            WebSocket.Listener listener = new WebSocket.Listener() {
                private final StringBuilder message = new StringBuilder();

                @Override
                public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                    message.append(text);
                    if (last) {
                        String type =
                                JsonObject.read(Ids.utf8(message.toString())).text("type");
                        message.setLength(0);
                        if (!type.equals("hello")) {
                            reply.complete(type);
                        }
                    }
                    from.request(1);
                    return null;
                }
            };
            WebSocket socket = HTTP.newWebSocketBuilder()
                    .buildAsync(URI.create(forum.url().replace("http", "ws") + "/v1/live?user=socket"), listener)
                    .join();
            try {
                socket.sendText(CommandJson.text(Map.of("type", "like", "post", id, "id", plain)), true)
                        .join();
                recordExpected(
                        reply.orTimeout(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                .join()
                                .equals("ack"),
                        "a socket",
                        new Row("", id, "socket"));
            } finally {
                socket.abort();
            }
        }

        private void adopt() {
            String token = JsonObject.read(
                            Ids.utf8(send(forum.url(), "POST /v1/visitors", "").body()))
                    .text("token");
            int status = send(
                            forum.url(),
                            "POST /v1/posts/" + encoded(id) + "/likes",
                            "",
                            "Authorization",
                            "Bearer " + token)
                    .statusCode();
            recordExpected(status == 201, "a visitor's like");
            call(
                    "heir",
                    "POST /v1/me/adopt",
                    CommandJson.text(Map.of("visitor_token", token, "posts", List.of(id))),
                    new Row("", id, "heir"));
        }
    }
}
